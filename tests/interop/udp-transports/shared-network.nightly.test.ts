// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by the other files of the folder, and interop/threading-modes.
import { describeWays } from './suite.ts';

describeWays('in SHARED_NETWORK');
