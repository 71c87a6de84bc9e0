// SPDX-License-Identifier: Apache-2.0
/** A topic server whose wall clock is ahead for a while. See docs/internals/typed-services.md#clock-skew. */
import { oldPublisherOf } from '../../support/topics/old-publisher.ts';
import { range, run, type TopicsFixture, texts } from './fixture.ts';

const DAY_MS = 86_400_000;

async function restartWith({ cluster }: TopicsFixture, stepMs: number, hasSnapshot = false): Promise<void> {
  await (hasSnapshot ? cluster.snapshot() : undefined);
  for (const node of cluster.nodes) {
    node.kill();
    node.stepClock(stepMs);
  }
  await cluster.recover();
  await cluster.advance(1000);
}

it.each([1, 3])('starts with a clock that is 30 days ahead delete nothing, and are logged: nodes=%i', (nodes) => {
  const lines: string[] = [];
  return run(
    async (fixture) => {
      const orders = await fixture.client.topic('orders', { maxAge: '7d' });
      await Promise.all(range(10).map((index) => orders.publish(`order ${index}`)));
      await restartWith(fixture, 30 * DAY_MS);
      expect(lines.filter((line) => /jumped ahead by more than a day: stepMs=25920\d{5} /.test(line))).toHaveLength(1);
      const count = async (): Promise<number> => {
        const topic = await (await fixture.connect()).topic('orders');
        // A change of the limit makes the topic check the age of its messages.
        await topic.configure({ maxAge: `${10 + lines.length}h` as '1h' });
        return (await texts(topic.read({ from: 'start', end: 'now' }))).length;
      };
      expect(await count()).toBe(10);
      await restartWith(fixture, 0, true);
      expect(await count()).toBe(10);
      await restartWith(fixture, -30 * DAY_MS);
      expect(await count()).toBe(10);
    },
    { nodes, stepMs: 8, log: (line) => void lines.push(line) },
  );
});

it('a job with `at` runs at its time once the clock is right again', () =>
  run(
    async (fixture) => {
      const { cluster } = fixture;
      const { clock } = cluster.world.platform('clients');
      const ranMs = new Map<string, number>();
      const open = async () => (await fixture.connect()).topic('jobs');
      const work = async () => {
        const stop = new AbortController();
        const done = (await open()).work(
          'mailer',
          { signal: stop.signal },
          ({ value }) => void ranMs.set(String(value), clock.epochMs()),
        );
        return () => {
          stop.abort();
          return done;
        };
      };
      const atMs = clock.epochMs() + 45_000;
      const stopFirst = await work();
      // A current client's message would be due by the wrong clock, and could not be taken out of the topic again.
      await (await oldPublisherOf(await fixture.connect(), 'jobs'))('taken in before', { at: new Date(atMs) });
      await cluster.advance(500);
      await stopFirst();
      await restartWith(fixture, DAY_MS / 12);
      await (await open()).publish('during', { at: new Date(atMs) });
      await restartWith(fixture, -DAY_MS / 12);
      await restartWith(fixture, 0, true);
      await work();
      const jobs = await open();
      await jobs.publish('after', { at: new Date(atMs) });
      await jobs.publish('delayed', { delay: atMs - clock.epochMs() });
      expect(clock.epochMs()).toBeLessThan(atMs - 10_000);
      await cluster.until(() => ranMs.size === 4, 60_000);
      expect([...ranMs].filter(([, timeMs]) => timeMs < atMs - 50 || timeMs > atMs + 1000)).toEqual([]);
    },
    { nodes: 1, stepMs: 8 },
  ));
