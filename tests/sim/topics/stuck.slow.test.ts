// SPDX-License-Identifier: Apache-2.0
/**
 * What an operator sees of a consumer that is stuck, and what unblocks it. See
 * docs/internals/typed-services.md#consumers.
 */
import * as v from 'valibot';
import { oldPublisherOf } from '../../support/topics/old-publisher.ts';
import { variants } from '../../support/variants.ts';
import { follow, run, tool } from './fixture.ts';

const HOUR_MS = 3_600_000;
const NEVER = new Promise<never>(() => undefined);
const QUIET = { backoff: '1h', onError: () => undefined };

it('shows a waiting retry with its key, attempt, error and time, and as no overdue message', () =>
  run(async ({ client, cluster }) => {
    const topic = await client.topic('hooks');
    const stop = new AbortController();
    const gone = topic.work('gone', { signal: stop.signal }, () => undefined);
    void topic.work('sender', QUIET, () => Promise.reject(new Error('503'))).catch(() => undefined);
    await cluster.advance(500);
    stop.abort();
    await gone;
    await (await oldPublisherOf(client, 'hooks'))('later', { key: 'b', delay: '2h' });
    await cluster.advance(3000);
    expect(await topic.consumers()).toMatchObject([{ overdueMs: 0 }, { overdueMs: 0, delayedCount: 1 }]);
    await topic.publish('secret', { key: 'a' });
    await topic.publish('secret', { key: 'a' });
    await cluster.advance(5000);

    const [abandoned, sender] = await topic.consumers();
    expect(abandoned).toMatchObject({ instanceCount: 0, lagMessages: 3 });
    expect(Math.floor((abandoned?.overdueMs ?? 0) / 1000)).toBe(5);
    expect(sender).toMatchObject({ instanceCount: 1, lagMessages: 3, retryingCount: 1, delayedCount: 1, overdueMs: 0 });
    const found = await client.admin.inspect('hooks', 'sender');
    expect(found).toMatchObject({
      instances: [{ host: expect.stringMatching(/./), pid: expect.any(Number), inFlightCount: 0 }],
      messages: [
        { offset: 0, key: 'b', state: 'delayed', deliveryCount: 0 },
        { offset: 1, key: 'a', state: 'retry', deliveryCount: 1, lastError: expect.stringContaining('503') },
        { offset: 2, key: 'a', state: 'behind', deliveryCount: 0, nextAttemptMs: null },
      ],
    });
    const waits = found.messages.slice(0, 2).map((each) => ((each.nextAttemptMs ?? 0) - (each.timeMs ?? 0)) / HOUR_MS);
    expect(waits.map(Math.floor)).toEqual([2, 1]);
    expect(JSON.stringify(found)).not.toContain('secret');
    expect((await client.admin.inspect('hooks', 'gone')).messages).toMatchObject([
      { state: 'delayed' },
      { state: 'ready' },
      { state: 'ready' },
    ]);
  }));

it('counts the backlog of one slow key as overdue @weekly', () =>
  run(async ({ client, cluster }) => {
    const topic = await client.topic('hooks');
    await Promise.all(Array.from({ length: 20 }, () => topic.publish('x', { key: 'a' })));
    void topic.work('sender', () => cluster.advance(1000)).catch(() => undefined);
    await cluster.advance(5000);
    expect((await topic.consumers())[0]?.overdueMs).toBeGreaterThanOrEqual(5000);
  }));

it('retries now and skips, without a dead letter', () =>
  run(async ({ client, cluster }) => {
    const { admin } = client;
    const topic = await client.topic('hooks');
    const seen: number[] = [];
    const after = async (action: Promise<unknown>) => [
      await action,
      await cluster.advance(500).then(() => seen.splice(0).sort()),
    ];
    const handle = ({ offset }: { offset: number }) =>
      seen.push(offset) && offset < 2 && Promise.reject(new Error('503'));
    void topic.work('sender', QUIET, handle).catch(() => undefined);
    const publish = await oldPublisherOf(client, 'hooks');
    for (const options of [{ key: 'a' }, { key: 'b' }, { key: 'a' }, { delay: '1h' }, { delay: '1h' }]) {
      await publish('x', options);
    }
    expect(await after(cluster.advance(0))).toEqual([undefined, [0, 1]]);
    expect(await after(admin.retryNow('hooks', 'sender', { offset: 1 }))).toEqual([1, [1]]);
    expect(await after(admin.retryNow('hooks', 'sender'))).toEqual([2, [0, 1]]);
    expect(await after(admin.retryNow('hooks', 'sender', { offset: 3 }))).toEqual([1, [3]]);
    for (const offset of [2, 3, 5]) {
      await expect(admin.retryNow('hooks', 'sender', { offset })).rejects.toMatchObject({ code: 'INVALID_INPUT' });
      await expect(admin.skip('hooks', 'sender', offset)).rejects.toMatchObject({ code: 'INVALID_INPUT' });
    }
    expect(await after(admin.skip('hooks', 'sender', 0))).toEqual([undefined, [2]]);
    await admin.skip('hooks', 'sender', 1);
    expect(await after(admin.skip('hooks', 'sender', 4))).toEqual([undefined, []]);
    expect(await topic.consumers()).toMatchObject([{ lagMessages: 0, deadLetterCount: 0 }]);
  }));

it('evicts a worker that hangs, whose message goes to another immediately', () =>
  run(async ({ client, connect, cluster }) => {
    const topic = await client.topic('hooks');
    await topic.publish('x', { key: 'a' });
    let release = (): void => undefined;
    const hanging = topic
      .work('sender', { deadline: '1h', ...QUIET }, () => new Promise<void>((resolve) => (release = resolve)))
      .catch((error) => error);
    await cluster.advance(500);
    const seen: number[] = [];
    const other = await (await connect()).topic('hooks');
    void other.work('sender', ({ offset }) => void seen.push(offset)).catch(() => undefined);
    await cluster.advance(500);
    const { instances, messages } = await client.admin.inspect('hooks', 'sender');
    const id = instances[0]?.id ?? 0;
    expect([instances, messages]).toMatchObject([
      [{ inFlightCount: 1 }, { inFlightCount: 0 }],
      [{ state: 'held', instance: id }],
    ]);
    await client.admin.evict('hooks', 'sender', id);
    await cluster.advance(1000);
    expect(seen).toEqual([0]);
    release();
    expect(await hanging).toMatchObject({ code: 'FENCED', message: expect.stringContaining('evicted') });
    expect(await topic.consumers()).toMatchObject([{ instanceCount: 1, lagMessages: 0 }]);
    await expect(client.admin.evict('hooks', 'sender', id)).rejects.toMatchObject({ code: 'INVALID_INPUT' });
  }));

it('why reports that a worker is lost, while the worker still holds its message', () =>
  run(
    async ({ client, connect, cluster }) => {
      const topic = await client.topic('hooks');
      await topic.publish('x');
      const lost = await connect();
      const work = (each: typeof topic) => each.work('sender', { deadline: '1h', ...QUIET }, () => NEVER);
      void work(await lost.topic('hooks')).catch(() => undefined);
      await cluster.advance(500);
      void work(topic).catch(() => undefined);
      await cluster.advance(500);
      const why = () => tool(client, 'why hooks', {}, false);
      expect(await why()).toMatch(/: active\n.*\n.* 1 +connected\n.* 0 +connected\n/);
      await lost.cluster.close();
      await cluster.advance(500);
      expect(await why()).toMatch(/: a disconnected worker holds messages.*\n.*\n.* 1 +lost\n.* 0 +connected\n/);
    },
    { nodes: 1 },
  ));

it.each([-HOUR_MS, HOUR_MS])("aeron-topics measures ages by the cluster's clock, which is off by %d ms", (offsetMs) =>
  run(
    async ({ client, cluster }) => {
      const [node] = cluster.nodes;
      // The log's time never goes back, so the clock that is behind must be that of the client.
      const host = offsetMs > 0 ? node?.host : cluster.world.host('clients');
      await node?.stop();
      host?.setClockBy(HOUR_MS);
      node?.start();
      const topic = await client.topic('hooks');
      await topic.publish('old');
      await cluster.advance(4000);
      await topic.publish('new');
      expect(await tool(client, 'tail hooks', { from: '2s', end: 'now' }, false)).toMatch(/^1 .* new$/);
      expect(await tool(client, 'tail hooks', { from: 'start', end: '2s' }, false)).toMatch(/^0 .* old$/);
      void topic.work('sender', { from: { ageMs: 2000 }, ...QUIET }, () => NEVER).catch(() => undefined);
      await cluster.advance(1500);
      expect(await tool(client, 'why hooks sender', {}, false)).toMatch(/\n +1 +- +1(\.\d+)? ?s +held by [^\n]*$/);
      expect(await tool(client, 'reset hooks sender 10s', { force: true }, false)).toContain('offset=0');
    },
    { nodes: 1 },
  ),
);

it("an age counts the time in which the log was idle, and does not follow the leader's skewed clock", () =>
  run(
    async ({ client, cluster }) => {
      const topic = await client.topic('hooks');
      await topic.publish('old');
      await cluster.advance(4000);
      await topic.publish('new');
      cluster.leader?.stepClock(HOUR_MS);
      expect(await tool(client, 'tail hooks', { from: '2s', end: 'now' }, false)).toMatch(/^1 .* new$/);
      await cluster.advance(3000);
      expect(await tool(client, 'tail hooks', { from: '2s', end: 'now' }, false)).toBe('');
    },
    { nodes: 3 },
  ));

it('a message that is skipped while it hangs is not redelivered @weekly', () =>
  run(async ({ client, cluster }) => {
    const topic = await client.topic('hooks');
    const seen: number[] = [];
    await topic.publish('x', { key: 'a' });
    await topic.publish('y', { key: 'a' });
    const options = { ...QUIET, deadline: '2s', backoff: 0 };
    void topic
      .work('sender', options, ({ offset }) => seen.push(offset) && offset === 0 && NEVER)
      .catch(() => undefined);
    await cluster.advance(500);
    await client.admin.skip('hooks', 'sender', 0);
    await cluster.advance(8000);
    expect(seen).toEqual([0, 1]);
  }));

it('evicts the instance of an exclusive consumer, and skips its next message @weekly', () =>
  run(async ({ client, cluster }) => {
    const topic = await client.topic('hooks');
    const first = follow((signal) => topic.consume('journal', { signal }));
    await cluster.advance(500);
    const { instances } = await client.admin.inspect('hooks', 'journal');
    await client.admin.evict('hooks', 'journal', instances[0]?.id ?? 0);
    expect(await first.ended).toMatchObject({ code: 'FENCED', message: expect.stringContaining('evicted') });
    await topic.publish('x', { key: 'a' });
    await topic.publish('y');
    expect(await client.admin.inspect('hooks', 'journal')).toMatchObject({
      instances: [],
      messages: [{ key: 'a', state: 'ready' }, { state: 'behind' }],
    });
    await expect(client.admin.skip('hooks', 'journal', 1)).rejects.toThrow('is waiting for an earlier message');
    await expect(client.admin.skip('hooks', 'journal', 9999)).rejects.toThrow('no such message yet');
    await client.admin.skip('hooks', 'journal', 0);
    await expect(client.admin.skip('hooks', 'journal', 0)).rejects.toThrow('this message is already acknowledged');
    const second = follow((signal) => topic.consume('journal', { signal }));
    await cluster.advance(500);
    expect(second.items).toMatchObject([{ offset: 1 }]);
    await second.stop();
  }));

const CHECKPOINTS = [
  ['the cluster stores', [1, 4]],
  ['its program stores', [1, 4]],
  ['its program has not stored yet', [1, 1, 1, 4]],
] as const;
const checkpoints = variants(CHECKPOINTS, ([kind]) => kind === 'its program stores');

it.each(checkpoints)('shows what has stopped a consumer whose checkpoint %s, and skip unblocks it', (kind, expected) =>
  run(async ({ client, cluster }) => {
    const unchecked = await client.topic('orders', { schema: v.unknown() });
    const orders = await client.topic('orders', { schema: v.number() });
    await Promise.all([1, 'two', 'three', 4].map((value) => unchecked.publish(value)));
    const seen: number[] = [];
    let stored: string | undefined;
    const consume = async (): Promise<void> => {
      const options = kind === 'the cluster stores' ? {} : { checkpoint: () => stored };
      for await (const { value, checkpoint } of orders.consume('books', options)) {
        seen.push(value);
        stored = kind === 'its program stores' ? checkpoint : undefined;
        if (value === 4) {
          throw new Error('a bug of the program');
        }
      }
    };
    const expectStop = async (offset: number, text: string): Promise<void> => {
      const [first] = (await client.admin.inspect('orders', 'books')).messages;
      expect(first).toMatchObject({ offset, state: 'stopped', lastError: expect.stringContaining(text) });
    };
    for (const offset of [1, 2]) {
      await expect(consume()).rejects.toThrow(`aeron-topics skip orders CONSUMER ${offset}`);
      await expectStop(offset, 'does not match the schema');
      await client.admin.skip('orders', 'books', offset);
    }
    await cluster.snapshot();
    await Promise.all(cluster.nodes.map((node) => node.stop()));
    await cluster.recover();
    await expect(consume()).rejects.toThrow('a bug of the program');
    await expectStop(3, 'left its consume loop');
    expect(seen).toEqual(expected);

    const force = kind !== 'the cluster stores';
    if (force) {
      await expect(orders.resetConsumer('books', 'start')).rejects.toThrow('delete its checkpoint');
    }
    stored = undefined;
    await orders.resetConsumer('books', { offset: 2 }, { force });
    await expect(consume()).rejects.toMatchObject({ code: 'INVALID_VALUE', data: { offset: 2 } });
  }),
);
