// SPDX-License-Identifier: Apache-2.0

import { testScripts } from './power-cuts.ts';
import { STORAGE_SCRIPTS } from './storage-scripts.ts';

testScripts(STORAGE_SCRIPTS);
