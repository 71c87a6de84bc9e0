// SPDX-License-Identifier: Apache-2.0
import { RECORDING_ROWS } from './archive-rows.ts';
import { testRows } from './run-cell.ts';

testRows(RECORDING_ROWS);
