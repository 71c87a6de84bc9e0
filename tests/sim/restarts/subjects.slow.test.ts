// SPDX-License-Identifier: Apache-2.0
import { testRows } from './run-cell.ts';
import { SUBJECT_ROWS } from './stream-rows.ts';

testRows(SUBJECT_ROWS);
