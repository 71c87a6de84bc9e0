// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by interop/threading-modes and interop/udp-loss.
import { describeWays } from './suite.ts';

describeWays('in DEDICATED');
