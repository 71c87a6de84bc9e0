// SPDX-License-Identifier: Apache-2.0
/** Jobs that each connect, publish once and close. */
import { range, run, texts } from './fixture.ts';

export function testShortProducers(count: number): void {
  it(
    `gives a new consumer the messages of ${count} short jobs, in order and within a second`,
    () =>
      run(async ({ client, connect }) => {
        for (const n of range(count)) {
          const job = await connect();
          await (await job.topic('jobs')).publish(String(n));
          await job.close();
        }
        const { clock } = client.cluster.config.platform;
        const startNs = clock.nanoTime();
        expect(await texts((await client.topic('jobs')).consume('db'), count)).toEqual(range(count).map(String));
        expect(clock.nanoTime() - startNs).toBeLessThan(1e9);
      }),
    600_000,
  );
}
