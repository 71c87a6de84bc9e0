// SPDX-License-Identifier: Apache-2.0
/** As pauses.test.ts, with default settings and a pause that is longer than their timeouts for liveness. */

import { onStage } from '../support/stage.ts';
import { describeOnLinux, expectToSurvivePauses, STARTS } from '../support/starts.ts';
import { useShippedTimeouts } from '../support/timeouts.ts';

useShippedTimeouts();

describeOnLinux('a pause of 20 s', () => {
  it.concurrent.each(STARTS)(
    'does not end %s',
    (start) => onStage((stage) => expectToSurvivePauses(stage, start, 20_000)),
    200_000,
  );
});
