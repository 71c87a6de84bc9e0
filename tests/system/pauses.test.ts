// SPDX-License-Identifier: Apache-2.0
/**
 * A breakpoint or a long callback does not terminate an application whose driver is in its own process.
 * pauses.weekly.test.ts has the default timeouts.
 */

import { describeOnLinux, expectToSurvivePauses } from '../support/starts.ts';
import { withFixture } from '../support/system-fixture.ts';
import { SHORT_TIMEOUT_MS, SHORT_TIMEOUTS } from '../support/timeouts.ts';

const SHORT = { ...SHORT_TIMEOUTS.client, 'aeron.timer.interval': '100ms' };

describeOnLinux('a pause beyond the liveness timeout', () => {
  it('terminates neither an archiving driver nor a member', async () => {
    const starts = ['ArchivingMediaDriver.launchEmbedded', 'serve and connect'] as const;
    await withFixture(async (fixture) => {
      await Promise.all(starts.map((start) => expectToSurvivePauses(fixture, start, SHORT_TIMEOUT_MS + 700, SHORT)));
    });
  }, 120_000);
});
