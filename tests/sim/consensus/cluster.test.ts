// SPDX-License-Identifier: Apache-2.0
/** Some seeds of whole clusters; `npm run sim -- --scenario cluster` runs many. */
import { runSeed } from '../run-seed.ts';

const SEEDS = 100;
const ELECTION_SEEDS = 30;

it('agrees on one log and goes on serving clients, whatever crashes or is cut off', async () => {
  const actions = new Map<string, number>();
  for (let seed = 1; seed <= SEEDS; seed++) {
    const summary = await runSeed('cluster', seed);
    for (const [name, count] of summary.actions) {
      actions.set(name, (actions.get(name) ?? 0) + count);
    }
  }
  // That must have meant something.
  for (const name of ['LEADER_REPLAY', 'FOLLOWER_LOG_REPLICATION', 'FOLLOWER_CATCHUP', 'log cut', 'SNAPSHOT']) {
    expect([name, (actions.get(name) ?? 0) > 0]).toEqual([name, true]);
  }
});

it('loses nothing in storms of broken elections', async () => {
  for (let seed = 1; seed <= ELECTION_SEEDS; seed++) {
    await runSeed('elections', seed);
  }
});

it('lives the same life again for the same seed', async () => {
  expect(await runSeed('cluster', 7)).toEqual(await runSeed('cluster', 7));
});
