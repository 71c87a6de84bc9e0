// SPDX-License-Identifier: Apache-2.0
/** Property tests draw the same values in each run, unless AERON_SIM_SEED is set, as `npm run models` does. */
import * as fc from 'fast-check';
import { SEED } from '../../tests/support/seed.ts';

fc.configureGlobal({ seed: SEED });
