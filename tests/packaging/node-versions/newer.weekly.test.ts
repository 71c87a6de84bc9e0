// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by packaging/install on this Node.
import { variants } from '../../support/variants.ts';
import { testOnNode } from './suite.ts';

describe.each(variants([24, 26], (major) => major === 26))('Node %i', testOnNode);
