// SPDX-License-Identifier: Apache-2.0
/**
 * Misbehaving clients: whatever they put into the ring, the logs and the counters, the conductor keeps serving the
 * others.
 */

import { seedOf } from '../../../../tests/support/seed.ts';
import { ClientFuzzer, expectStillServing } from '../testing/client-fuzzer.ts';

const COMMANDS_PER_SEED = 1000;
const SEEDS = [1, 2].map(seedOf);
const SYSTEM_COUNTERS = 46;
describe.each(SEEDS)('a crowd of clients, seed %d', (seed) => {
  it('does not stop the conductor and leaves no resources behind', () => {
    const mob = new ClientFuzzer(seed);
    const { driver } = mob;
    for (let i = 0; i < COMMANDS_PER_SEED; i++) {
      mob.act();
      if (i % 4 === 0) {
        mob.work();
      }
    }
    mob.work();
    const silence = () => {
      for (const image of driver.agents.images) {
        image.isDeactivated = true; // no more packets
      }
    };
    driver.elapse(40_000, silence); // all clients time out, and counters can be reused
    driver.events();
    expectStillServing(driver);
    driver.elapse(60_000);
    const left: number[] = [];
    driver.counters.forEachMetadata((counterId) => {
      if (counterId >= SYSTEM_COUNTERS && driver.counters.getCounterOwnerId(counterId) !== -1) {
        left.push(counterId);
      }
    });
    expect(left).toEqual([]);
    expect(driver.logFiles()).toEqual([]);
    expect(driver.platform.files.list(`${driver.directory}/images`)).toEqual([]);
    expect(driver.systemCounters.get('BYTES_CURRENTLY_MAPPED').get()).toBe(0);
  });
});
