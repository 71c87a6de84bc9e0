// SPDX-License-Identifier: Apache-2.0
/** Restores, resets and wake-ups that hit a loop or a worker at the worst moment. */
import { BACKUP, BackupFixture, VAULT } from '../cluster-nodes/backup/backup-fixture.ts';
import { follow, range, run } from './fixture.ts';

it('a live read does not skip silently after a restore', () =>
  run(
    async ({ client, cluster, connect }) => {
      const fixture = new BackupFixture(cluster as never);
      const topic = await client.topic('t');
      await topic.publish('old0');
      await fixture.tool(VAULT, BACKUP, ['backup', fixture.endpoints]);
      const loop = follow((signal) => topic.read({ signal }));
      let end: unknown = 'runs';
      void loop.ended.then((error) => {
        end = error?.code;
      });
      await cluster.until(() => loop.items.length === 1);
      await cluster.advance(100);
      await Promise.all(['lost1', 'lost2', 'lost3'].map((text) => topic.publish(text)));
      await cluster.until(() => loop.items.length === 4);
      await cluster.advance(100);
      cluster.permitLoss();
      await fixture.restoreAll();
      const other = await (await connect()).topic('t');
      await Promise.all(range(5, 1).map((n) => other.publish(`new${n}`)));
      await cluster.until(() => end !== 'runs');
      expect({ end, seen: loop.items.map(({ value }) => `${value}`).join() }).toEqual({
        end: 'INCARNATION_CHANGED',
        seen: 'old0,lost1,lost2,lost3',
      });
    },
    { nodes: 1, stepMs: 1 },
  ));

it('the first publish after a restore survives a crash, although the backup does not know its client', () =>
  run(
    async ({ client, cluster, connect }) => {
      const fixture = new BackupFixture(cluster as never);
      await client.topic('t');
      await fixture.tool(VAULT, BACKUP, ['backup', fixture.endpoints]);
      const late = await connect();
      const topic = await late.topic('t');
      const { incarnationId } = late.cluster;
      cluster.permitLoss();
      await fixture.restoreAll();
      await cluster.until(() => late.cluster.isConnected && late.cluster.incarnationId !== incarnationId);
      const published = topic.publish('once', { timeoutMs: 60_000 });
      cluster.nodes[0]?.kill();
      await cluster.advance(100);
      cluster.nodes[0]?.start();
      expect(await published).toEqual({ offset: 0, isDuplicate: false });
    },
    { nodes: 1, stepMs: 1 },
  ));

it('admission learns what the queries about topics cost, so that many share a round with the followers @weekly', () =>
  run(
    async ({ client, cluster }) => {
      const topic = await client.topic('t');
      const timeQueries = async (count: number): Promise<number> => {
        const startMs = cluster.nowMs;
        await Promise.all(range(count).map(() => topic.info()));
        return cluster.nowMs - startMs;
      };
      await timeQueries(300);
      const roundMs = await timeQueries(1);
      // Admission counts a call without a cost estimate as 50 ms. It would then let only about three queries into each
      // round.
      expect((await timeQueries(300)) / roundMs).toBeLessThan(30);
    },
    { stepMs: 1 },
  ));

it('a read continues at a leader whose terms are shorter than those of the one before @weekly', () =>
  run(async ({ client, cluster, connect }) => {
    const first = await cluster.awaitLeader();
    for (const node of cluster.nodes) {
      await node.stop();
      node.properties['aeron.term.buffer.length'] = node === first ? '256k' : '64k';
    }
    await cluster.recover();
    for (let leader = await cluster.awaitLeader(); leader !== first; leader = await cluster.awaitLeader()) {
      await leader.stop();
      await cluster.awaitLeader();
      leader.start();
      await cluster.settle();
    }
    const topic = await client.topic('t');
    await Promise.all(range(100).map(() => topic.publish('x'.repeat(1000))));
    const own = await (await connect()).topic('t');
    const offsets: number[] = [];
    for await (const { offset } of own.read({ end: 'now' })) {
      if (offsets.push(offset) === 20) {
        first.kill(); // the next reads are in flight
      }
    }
    expect(offsets).toEqual(range(100));
  }));

it('a message does not wait while a worker is idle, after another was woken without space @weekly', () =>
  run(
    async ({ client, cluster, connect }) => {
      const topic = await client.topic('t');
      const begun: string[] = [];
      const ends = new Map<string, () => void>();
      const startWorker = async (name: string, concurrency: number) => {
        const own = await (await connect()).topic('t');
        void own.work('w', { concurrency, deadline: '1h' }, ({ value }) => {
          begun.push(`${name}:${value}`);
          return new Promise<void>((resolve) => ends.set(`${value}`, resolve));
        });
        await cluster.advance(300);
      };
      await startWorker('A', 2);
      await topic.publish('first');
      await cluster.advance(300);
      await startWorker('B', 10);
      await topic.publish('b'); // wakes A ...
      await cluster.advance(300);
      ends.get('b')?.(); // ... which then waits behind B
      await cluster.advance(300);
      const published = Promise.all([topic.publish('long1'), topic.publish('long2')]); // wakes B
      await cluster.advance(1);
      ends.get('first')?.(); // A's report takes both before B does
      await published;
      await cluster.advance(1000);
      await topic.publish('urgent');
      await cluster.until(() => begun.join().includes('urgent'), 1000);
    },
    { nodes: 1 },
  ));

it.each([12, 32])('the third instance takes over if the second stops %d ms after the first @weekly', (delay) =>
  run(
    async ({ client, cluster, connect }) => {
      const topic = await client.topic('t');
      await Promise.all(range(5).map((n) => topic.publish(`${n}`)));
      const open = async () => (await connect()).topic('t');
      const [a, b, c] = [await open(), await open(), await open()];
      const first = a.consume('j');
      await first.next();
      const second = follow(
        (signal) => b.consume('j', { signal }),
        () => cluster.advance(1000),
      );
      await cluster.advance(200);
      const third = follow((signal) => c.consume('j', { signal }));
      await cluster.advance(200);
      void first.return();
      await cluster.advance(delay);
      await second.stop();
      await cluster.poll(async () => (await topic.consumers())[0]?.lagMessages === 0);
      expect({ got: third.items.length > 0, info: (await topic.consumers())[0] }).toMatchObject({
        got: true,
        info: { isActive: true, lagMessages: 0 },
      });
    },
    { nodes: 1 },
  ),
);

it.each([
  ['reset', 0],
  ['reset', 70],
  ['reconnect', 35],
] as const)('at most one instance starts messages after a %s, phase %d', (kind, phaseMs) =>
  run(
    async ({ client, cluster, connect }) => {
      const topic = await client.topic('t');
      await Promise.all(range(300).map((n) => topic.publish(`${n}`)));
      const begun: string[] = [];
      const clients = [await connect(), await connect()];
      for (const [index, each] of clients.entries()) {
        const own = await each.topic('t');
        follow(
          (signal) => own.consume('j', { signal }),
          ({ offset }) => begun.push(`${'AB'[index]}${offset}`) && cluster.advance(10),
        );
        await cluster.advance(210);
      }
      await cluster.advance(phaseMs);
      await (kind === 'reset'
        ? topic.resetConsumer('j', 'start')
        : clients[0]?.cluster.poller.link.session?.egressSubscription.close());
      await cluster.advance(2000);
      const firstB = begun.findIndex((each) => each[0] === 'B');
      const lateA = firstB < 0 ? [] : begun.slice(firstB, firstB + 20).filter((each) => each[0] === 'A');
      expect(lateA.length === 0 ? '' : begun.slice(firstB - 1, firstB + 14).join()).toBe('');
    },
    { nodes: 1, stepMs: 1 },
  ),
);

it('after a reset no two workers hold one key within the deadline', () =>
  run(
    async ({ client, cluster, connect }) => {
      const topic = await client.topic('t');
      await topic.publish('m', { key: 'k' });
      const holders: AbortSignal[] = [];
      for (const _ of range(2)) {
        const own = await (await connect()).topic('t');
        void own.work(
          'w',
          { concurrency: 1, deadline: '7s' },
          ({ signal }) => holders.push(signal) && new Promise(() => undefined),
        );
      }
      await cluster.advance(500);
      await topic.resetConsumer('w', 'start');
      await cluster.advance(5000);
      expect(holders.map(({ aborted }) => aborted)).toEqual([false]);
      await cluster.until(() => holders.length === 2);
      expect(holders.map(({ aborted }) => aborted)).toEqual([true, false]);
    },
    { nodes: 1 },
  ));

it('dead letters that were redriven are not dropped silently', () =>
  run(
    async ({ client, cluster }) => {
      const topic = await client.topic('t');
      await topic.publish('m');
      const abort = new AbortController();
      const options = { maxDeliveries: 1, onError: () => undefined, signal: abort.signal };
      const failing = topic.work('w', options, () => Promise.reject(new Error('no')));
      await cluster.poll(async () => (await topic.consumers())[0]?.deadLetterCount === 1);
      abort.abort();
      await failing;
      await topic.deadLetters('w').configure({ maxAge: '10s', keepUnread: false });
      expect(await topic.redrive('w')).toBe(1);
      await cluster.advance(12_000);
      const [info] = await topic.consumers();
      const outcomes: string[] = [];
      topic.work('w', ({ value }) => outcomes.push(`${value}`)).catch(({ code }) => outcomes.push(code));
      await cluster.until(() => outcomes.length > 0);
      expect([outcomes, info?.lagMessages]).toEqual([['m'], 1]);
    },
    { nodes: 1 },
  ));

it('publishes are acknowledged in the order of the calls, also if the first one was made when the event loop iteration was over', () =>
  run(
    async ({ client }) => {
      const topic = await client.topic('t');
      const { yielder: turns } = client.cluster.aeron.waitSchedule;
      const confirmed: number[] = [];
      const publish = () => topic.publish('m').then(({ offset }) => confirmed.push(offset));
      const due = jest.spyOn(turns, 'yieldIfDue').mockReturnValue(Promise.resolve());
      const first = publish();
      due.mockRestore();
      await Promise.all([first, publish(), publish()]);
      expect(confirmed).toEqual([0, 1, 2]);
    },
    { nodes: 1 },
  ));
