// SPDX-License-Identifier: Apache-2.0
/** Runs before each test file that uses real time, so that no test has to remember to set long timeouts. */
import { LONG_TIMEOUTS, useTimeouts } from '../../tests/support/timeouts.ts';

useTimeouts(LONG_TIMEOUTS);
