// SPDX-License-Identifier: Apache-2.0
import { testOnNode } from './suite.ts';

describe.each([24, 26])('Node %i', testOnNode);
