// SPDX-License-Identifier: Apache-2.0
import { TOPIC_ROWS } from './cluster-rows.ts';
import { testRows } from './run-cell.ts';

testRows(TOPIC_ROWS);
