// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by interop/udp/to-java and from-java.
import { describeWays } from './suite.ts';

describeWays('over');
