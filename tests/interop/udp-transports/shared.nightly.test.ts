// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by interop/udp/to-reference and from-reference.
import { describeWays } from './suite.ts';

describeWays('over');
