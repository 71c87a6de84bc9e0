// SPDX-License-Identifier: Apache-2.0
import { testRows } from './run-cell.ts';
import { STREAM_ROWS } from './stream-rows.ts';

testRows(STREAM_ROWS);
