// SPDX-License-Identifier: Apache-2.0
/** Some seeds of whole clusters; `npm run sim -- --scenario cluster` runs many. */

import { seedOf } from '../../support/seed.ts';
import { variants } from '../../support/variants.ts';
import { runSeed } from '../run-seed.ts';

const SEEDS = variants(
  Array.from({ length: 100 }, (_, index) => index + 1),
  (seed) => seed <= 30,
);
const ELECTION_SEEDS = variants(
  Array.from({ length: 30 }, (_, index) => index + 1),
  (seed) => seed <= 10,
);

it('agrees on one log and keeps serving clients, whatever crashes or is partitioned', async () => {
  const actions = new Map<string, number>();
  for (const seed of SEEDS) {
    const summary = await runSeed('cluster', seedOf(seed));
    for (const [name, count] of summary.actions) {
      actions.set(name, (actions.get(name) ?? 0) + count);
    }
  }
  // That must have meant something.
  for (const name of [
    'LEADER_REPLAY',
    'FOLLOWER_LOG_REPLICATION',
    'FOLLOWER_CATCHUP',
    'log cut',
    'SNAPSHOT',
    'slow disk',
  ]) {
    expect([name, (actions.get(name) ?? 0) > 0]).toEqual([name, true]);
  }
});

it('loses nothing in storms of broken elections', async () => {
  for (const seed of ELECTION_SEEDS) {
    await runSeed('elections', seedOf(seed));
  }
});

it('repeats a run exactly for the same seed', async () => {
  expect(await runSeed('cluster', 7)).toEqual(await runSeed('cluster', 7));
});
