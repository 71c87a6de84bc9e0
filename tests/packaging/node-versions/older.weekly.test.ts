// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by packaging/install on this Node.
import { testOnNode } from './suite.ts';

describe.each([20, 22])('Node %i', testOnNode);
