// SPDX-License-Identifier: Apache-2.0
import { SEGMENT_SCRIPTS } from './archive-scripts.ts';
import { testScripts } from './power-cuts.ts';

testScripts(SEGMENT_SCRIPTS);
