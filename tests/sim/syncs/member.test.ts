// SPDX-License-Identifier: Apache-2.0
import { MEMBER_SCRIPTS } from './member-scripts.ts';
import { testScripts } from './power-cuts.ts';

testScripts(MEMBER_SCRIPTS);
