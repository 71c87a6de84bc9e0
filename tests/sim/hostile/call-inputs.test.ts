// SPDX-License-Identifier: Apache-2.0
/** A row of the table that gets no valid input would be attacked only at its validation. */

import { SeededRandom } from '@aeron/core/internal-testing';
import { BUILT_IN_CALLS, fieldProblemOf } from '@aeron/service-protocol/internal';
import { seedOf } from '../../support/seed.ts';
import { CALL_NAMES, chooseInput, GUESSES } from './call-inputs.ts';

it.each(CALL_NAMES)('makes valid inputs for %s', (name) => {
  for (let seed = 1; seed <= 20; seed++) {
    expect(
      fieldProblemOf(BUILT_IN_CALLS[name].fields, chooseInput(new SeededRandom(seedOf(seed)), name)(GUESSES)),
    ).toBeUndefined();
  }
});
