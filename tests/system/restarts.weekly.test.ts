// SPDX-License-Identifier: Apache-2.0

import { expectToSurviveRestarts, itWithMounts } from '../support/private-mounts.ts';
import { withFixture } from '../support/system-fixture.ts';
import { useShippedTimeouts } from '../support/timeouts.ts';

useShippedTimeouts();

itWithMounts(
  'an embedded driver survives 50 restarts by node --watch in 64 MiB',
  () => withFixture((fixture) => expectToSurviveRestarts(fixture, 50)),
  400_000,
);
