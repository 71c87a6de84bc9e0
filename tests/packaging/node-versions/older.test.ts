// SPDX-License-Identifier: Apache-2.0
import { testOnNode } from './suite.ts';

describe.each([20, 22])('Node %i', testOnNode);
