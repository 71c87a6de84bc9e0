// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by interop/udp/to-java and from-java.
import { describeVariants } from './suite.ts';

describeVariants('over');
