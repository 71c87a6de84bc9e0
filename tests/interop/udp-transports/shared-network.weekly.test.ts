// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by interop/threading-modes.
import { describeVariants } from './suite.ts';

describeVariants('in SHARED_NETWORK');
