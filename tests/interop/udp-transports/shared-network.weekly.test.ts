// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by interop/threading-modes.
import { describeWays } from './suite.ts';

describeWays('in SHARED_NETWORK');
