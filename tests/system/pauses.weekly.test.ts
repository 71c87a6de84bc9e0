// SPDX-License-Identifier: Apache-2.0
/** As pauses.test.ts, with default settings and a pause that is longer than their timeouts for liveness. */

import { describeOnLinux, expectToSurvivePauses, STARTS } from '../support/starts.ts';
import { withFixture } from '../support/system-fixture.ts';
import { useShippedTimeouts } from '../support/timeouts.ts';

useShippedTimeouts();

describeOnLinux('a pause of 20 s', () => {
  it.concurrent.each(STARTS)(
    'does not terminate %s',
    (start) => withFixture((fixture) => expectToSurvivePauses(fixture, start, 20_000)),
    200_000,
  );
});
