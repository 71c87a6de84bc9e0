// SPDX-License-Identifier: Apache-2.0
import { REPLAY_ROWS } from './archive-rows.ts';
import { testRows } from './run-cell.ts';

testRows(REPLAY_ROWS);
