// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by interop/threading-modes and interop/udp-loss.
import { describeVariants } from './suite.ts';

describeVariants('in DEDICATED');
