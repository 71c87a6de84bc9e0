// SPDX-License-Identifier: Apache-2.0
import { SERVICE_ROWS } from './cluster-rows.ts';
import { testRows } from './run-cell.ts';

testRows(SERVICE_ROWS);
