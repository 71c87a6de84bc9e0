// SPDX-License-Identifier: Apache-2.0
import { NODE_SCRIPTS } from './node-scripts.ts';
import { testScripts } from './power-cuts.ts';

testScripts(NODE_SCRIPTS);
