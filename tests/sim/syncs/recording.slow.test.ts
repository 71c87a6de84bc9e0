// SPDX-License-Identifier: Apache-2.0
import { RECORDING_SCRIPTS } from './archive-scripts.ts';
import { testScripts } from './power-cuts.ts';

testScripts(RECORDING_SCRIPTS);
