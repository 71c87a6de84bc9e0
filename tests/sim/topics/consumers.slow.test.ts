// SPDX-License-Identifier: Apache-2.0
/** Named consumers: one active instance, and shared work. */
import { as, authenticator, follow, range, run, texts } from './fixture.ts';

describe('an exclusive consumer', () => {
  it('has one active instance, and the next continues after the last message that was done @weekly', () =>
    run(async ({ client, cluster, connect }) => {
      const topic = await client.topic('t');
      const instances = await Promise.all(range(2).map(async () => (await connect()).topic('t')));
      const loops = instances.map((each) => follow((signal) => each.consume('journal', { signal })));
      await Promise.all(range(100).map((n) => topic.publish(`${n}`)));
      await cluster.poll(async () => (await topic.consumers())[0]?.lagMessages === 0);
      const [idle, active] = loops.sort((a, b) => a.items.length - b.items.length);
      expect([idle?.items.length, active?.items.length]).toEqual([0, 100]);
      (await cluster.awaitLeader()).kill();
      await topic.publish('100');
      await cluster.until(() => active?.items.length === 101);
      await active?.stop();
      await topic.publish('101');
      await cluster.until(() => idle?.items.length === 1, 500);
      expect(idle?.items[0]?.offset).toBe(101);
    }));

  it('fences an instance whose session has ended, and gives the next one a higher epoch and its own checkpoint', () =>
    run(async ({ client, cluster, connect, reports }) => {
      const topic = await client.topic('t');
      await Promise.all(range(10).map((n) => topic.publish(`${n}`)));
      const store = { checkpoint: undefined as string | undefined, epochs: [] as number[], offsets: [] as number[] };
      const checkpoint = ({ epoch }: { epoch: number }) => store.epochs.push(epoch) && store.checkpoint;
      const record = (message: { offset: number; checkpoint: string }): void => {
        store.offsets.push(message.offset);
        store.checkpoint = message.checkpoint;
      };
      const [first, second] = await Promise.all([connect(), connect()]);
      const open = async (each: typeof first) => {
        const own = await each.topic('t');
        return (signal: AbortSignal) => own.consume('journal', { checkpoint: checkpoint as never, signal });
      };
      let resume = (): void => undefined;
      const stuck = follow(await open(first), (message) => {
        record(message);
        return message.offset === 3 && new Promise<void>((resolve) => (resume = resolve));
      });
      await cluster.until(() => stuck.items.length === 4);
      const next = follow(await open(second), record);
      await cluster.throughout(2000, () => expect(next.items).toEqual([]));
      // The client reconnects automatically, as it does after a pause of its process.
      first.cluster.poller.link.session?.egressSubscription.close();
      await cluster.until(() => next.items.length === 6);
      resume();
      await cluster.until(() => reports.some((text) => text.includes('lost its consumer')));
      await next.stop();
      await topic.publish('10');
      await cluster.until(() => stuck.items.length === 5);
      expect(store.offsets).toEqual(range(11));
      expect(store.epochs).toEqual([...new Set(store.epochs)].sort());
      expect(store.epochs).toHaveLength(3);
    }));

  it('ends if its client is closed during a slow message @weekly', () =>
    run(
      async ({ client, cluster }) => {
        const topic = await client.topic('t');
        await Promise.all([topic.publish('slow'), topic.publish('next')]);
        const loop = follow(
          () => topic.consume('journal'),
          () => cluster.advance(1500).then(() => client.close()),
        );
        expect([await loop.ended, loop.items.length]).toEqual([undefined, 1]);
      },
      { nodes: 1 },
    ));

  it('belongs to its topic, keeps its kind, and can be reset and dropped @weekly', () =>
    run(async ({ client, cluster }) => {
      const [orders, refunds] = await Promise.all([client.topic('orders'), client.topic('refunds')]);
      await Promise.all([orders.publish('o0'), orders.publish('o1'), refunds.publish('r0')]);
      expect(await texts(orders.consume('books'), 2)).toEqual(['o0', 'o1']);
      expect(await texts(refunds.consume('books'), 1)).toEqual(['r0']);
      expect(await texts(orders.consume('books'), 1)).toEqual(['o1']);
      await expect(orders.work('books', () => undefined)).rejects.toThrow(/was created by consume/);
      const { checkpoint } = (await orders.last()) as { checkpoint: string };
      expect(() => orders.consume('books', { from: checkpoint as never })).toThrow(/with the option checkpoint/);
      await expect(texts(refunds.consume('books', { checkpoint: () => checkpoint }))).rejects.toMatchObject({
        code: 'INCARNATION_CHANGED',
      });
      const loop = follow(() => orders.consumeBatches('books'));
      await cluster.until(() => loop.items.length === 1);
      await orders.resetConsumer('books', 'start', { force: true });
      await cluster.until(() => loop.items.length === 2);
      expect(loop.items.map((batch) => batch.map(({ offset }) => offset))).toEqual([[1], [0, 1]]);
      expect([await orders.dropConsumer('books'), await orders.dropConsumer('books')]).toEqual([true, false]);
      expect(await loop.ended).toMatchObject({ code: 'UNKNOWN_CONSUMER' });
    }));
});

describe('shared work', () => {
  it('is spread over four workers, in order and one at a time for each key, through a failover and a restart', () =>
    run(async ({ client, cluster, connect, reports }) => {
      const topic = await client.topic('t');
      const abort = new AbortController();
      const [held, handled, counts] = [new Set<string>(), new Map<string, number[]>(), [0, 0, 0, 0]];
      const workers = range(4).map(async (index) =>
        (await (await connect()).topic('t')).work('billing', { signal: abort.signal }, async ({ key = '', offset }) => {
          expect(held.has(key)).toBe(false);
          held.add(key);
          await cluster.advance(50 + cluster.random.nextInt(100));
          handled.set(key, [...(handled.get(key) ?? []), offset]);
          held.delete(key);
          (counts[index] as number)++;
        }),
      );
      await cluster.poll(async () => (await topic.consumers()).length === 1);
      await Promise.all(range(1500).map((n) => topic.publish('', { key: `k${n % 50}` })));
      await cluster.snapshot();
      const leader = await cluster.awaitLeader();
      leader.kill();
      leader.start();
      await cluster.poll(async () => (await topic.consumers())[0]?.lagMessages === 0);
      expect(Object.fromEntries(handled)).toEqual(
        Object.fromEntries(range(50).map((key) => [`k${key}`, range(30).map((n) => 50 * n + key)])),
      );
      expect(Math.min(...counts)).toBeGreaterThan(50);
      expect(reports).toEqual([]);
      abort.abort();
      await Promise.all(workers);
      await cluster.snapshot();
    }));

  it('retries with back-off, blocks only the key that fails, and keeps dead letters that can be redriven', () =>
    run(async ({ client, cluster, reports }) => {
      const topic = await client.topic('t');
      await topic.publish('poison', { key: 'a', id: 'p', headers: { source: 'x' } });
      await Promise.all(['a', 'b', 'b'].map((key, index) => topic.publish(`${key}${index}`, { key })));
      const [seen, times] = [[] as string[], [] as number[]];
      let isRepaired = false;
      const working = topic.work('billing', { maxDeliveries: 3, backoff: '1s' }, ({ value, offset, deliveryCount }) => {
        seen.push(`${value}@${offset}#${deliveryCount}`);
        if (`${value}` === 'poison' && !isRepaired) {
          times.push(cluster.nowMs);
          throw new Error('no such\naccount');
        }
      });
      await cluster.until(() => seen.length === 6);
      expect(seen).toEqual(['poison@0#1', 'b1@2#1', 'b2@3#1', 'poison@0#2', 'poison@0#3', 'a0@1#1']);
      expect(times.slice(1).map((timeMs, index) => Math.floor((timeMs - (times[index] as number)) / 1000))).toEqual([
        1, 2,
      ]);
      expect(reports.map((text) => /it will be redelivered|it becomes a dead letter/.exec(text)?.[0])).toHaveLength(3);
      expect(reports[0]).toContain('reason=failed: no such\\u000aaccount');
      const letter = await topic.deadLetters('billing').last();
      const headers = { source: 'x', 'aeron-offset': '0', 'aeron-deliveries': '3', 'aeron-error': 'no such\naccount' };
      expect(letter).toMatchObject({ key: 'a', id: 'p', value: Buffer.from('poison'), headers });
      await cluster.poll(async () => (await topic.consumers())[0]?.lagMessages === 0);
      expect(await topic.consumers()).toMatchObject([{ kind: 'shared', deadLetterCount: 1 }]);

      isRepaired = true;
      expect([await topic.redrive('billing'), await topic.redrive('billing')]).toEqual([1, 0]);
      await cluster.until(() => seen.length === 7);
      expect(seen.at(-1)).toBe('poison@0#1');
      await cluster.snapshot();
      expect(await topic.consumers()).toMatchObject([{ lagMessages: 0, deadLetterCount: 0 }]);
      expect(await topic.info()).toMatchObject({ nextOffset: 4 });
      await client.close();
      await working;
    }));

  it('gives a message to the next worker at its deadline, unless that was extended', () =>
    run(async ({ client, cluster, reports }) => {
      const topic = await client.topic('t');
      await Promise.all([topic.publish('hangs'), topic.publish('slow')]);
      const seen: string[] = [];
      let late: Promise<unknown> | undefined;
      void topic.work('w', { deadline: '1s', backoff: 0 }, async (message) => {
        const text = `${message.value}#${message.deliveryCount}`;
        seen.push(text);
        if (text === 'hangs#1') {
          message.signal.addEventListener('abort', () => seen.push('aborted'));
          await cluster.advance(2000);
          late = message.extend().catch(({ code }) => code);
        } else if (text === 'slow#1') {
          await message.extend('4s');
          await cluster.advance(3000);
        }
      });
      await cluster.poll(async () => (await topic.consumers())[0]?.lagMessages === 0);
      expect(seen).toEqual(['hangs#1', 'slow#1', 'aborted', 'hangs#2']);
      expect(await late).toBe('FENCED');
      expect(reports).toEqual([expect.stringMatching(/offset=0 delivery=1\/5.*Raise the deadline/)]);
    }));

  it('resolves an extend that is on its way when its handler ends @weekly', () =>
    run(async ({ client, cluster }) => {
      const topic = await client.topic('t');
      await Promise.all(range(4).map((n) => topic.publish(`${n}`)));
      const results: unknown[] = [];
      void topic.work('w', { onError: () => undefined }, ({ extend, fail, offset }) => {
        void extend()
          .catch(String)
          .then((result) => results.push(result));
        return offset < 2 ? undefined : fail('no');
      });
      await cluster.until(() => results.length === 4);
      expect(results.filter(Boolean)).toEqual([]);
    }));

  it('releases immediately what a worker that stops has not started, and ends when retention has passed it @weekly', () =>
    run(async ({ client, cluster }) => {
      const topic = await client.topic('t');
      await Promise.all(range(500).map((n) => topic.publish(`${n}`)));
      const seen: string[] = [];
      for (const count of [200, 500]) {
        const abort = new AbortController();
        await topic.work('w', { concurrency: 2, signal: abort.signal }, ({ offset, deliveryCount }) => {
          if (seen.push(`${offset}#${deliveryCount}`) === count) {
            abort.abort();
          }
        });
      }
      expect(seen.sort()).toEqual(
        range(500)
          .map((n) => `${n}#1`)
          .sort(),
      );
      await topic.configure({ maxAge: '1s' });
      await topic.publish('missed');
      await cluster.poll(async () => (await topic.info()).bytes === 0);
      await expect(topic.work('w', () => undefined)).rejects.toMatchObject({ code: 'MESSAGES_DELETED' });
      expect(await topic.resetConsumer('w', 'start')).toMatchObject({ offset: 501, hasLostMessages: false });
    }));
});

it('each topic defines who may publish, read, consume and manage it', () => {
  return run(
    async ({ client, cluster, connect }) => {
      await client.admin.grant('ann', ['create'], 'pay');
      const [ann, bob, eve] = await Promise.all([connect(as('ann')), connect(as('bob')), connect(as('eve'))]);
      const own = await ann.topic('pay', { access: { publish: ['eve'], read: ['bob'], consume: ['*'] } });
      const [read, written] = await Promise.all([bob.topic('pay'), eve.topic('pay')]);
      await written.publish('1');
      const options = { maxDeliveries: 1, onError: () => undefined };
      const worker = read.work('w', options, () => Promise.reject(new Error('no'))).catch(({ code }) => code);
      await cluster.poll(async () => (await own.consumers())[0]?.deadLetterCount === 1);
      const forbidden = [
        read.publish('2'),
        read.configure({ maxAge: '1s' }),
        read.delete(),
        written.last(),
        written.consumers(),
        texts(written.read()),
        texts(written.consume('c')),
        written.work('w', () => undefined),
        written.resetConsumer('w', 'now'),
        written.dropConsumer('w'),
        written.redrive('w'),
        written.deadLetters('w').last(),
        (own.deadLetters('w') as unknown as typeof own).publish('forged'),
      ];
      const codes = await Promise.all(forbidden.map((call) => call.catch(({ code }) => code)));
      expect(codes).toEqual(forbidden.map(() => 'FORBIDDEN'));
      const loop = follow(() => read.read());
      await cluster.until(() => loop.items.length === 1);
      await own.configure({ access: { read: [] } });
      await own.publish('secret');
      expect(await loop.ended).toMatchObject({ code: 'FORBIDDEN' });
      expect([loop.items.length, await bob.topics(), await worker]).toEqual([1, [], 'FORBIDDEN']);
    },
    { ...as('member'), module: () => ({ authenticator: authenticator() }) },
  );
});

it('transfers the name of an instance that has crashed together with the leader, in spite of bursts and snapshots @weekly', () =>
  run(async ({ client, cluster, connect }) => {
    const [first, second] = [await connect(), await connect()];
    const orders = await client.topic('orders');
    await orders.publish('first');
    const open = async (each: typeof client) => {
      const topic = await each.topic('orders');
      return follow((signal) => topic.consume('books', { signal }));
    };
    const active = await open(first);
    await cluster.until(() => active.items.length === 1);
    const waiting = await open(second);
    const topics = await Promise.all(range(40).map((n) => client.topic(`t${n}`)));
    (await cluster.awaitLeader()).kill();
    void first.cluster.close(); // the next leader never learns of this session
    await orders.publish('second');
    for (const endMs = cluster.nowMs + 20_000; waiting.items.length === 0; await cluster.advance(1000)) {
      expect(cluster.nowMs).toBeLessThan(endMs);
      await Promise.all(topics.map((topic) => topic.publish('burst')));
      cluster.requestSnapshot();
    }
    await waiting.stop();
  }));

it('logs each change of permissions and each deleted topic, and nothing that is rejected or changes nothing', () => {
  const lines: string[] = [];
  return run(
    async ({ client, connect }) => {
      await client.admin.grant('ann', ['create', 'read'], 'pay');
      const ann = await connect(as('ann'));
      await expect(ann.admin.grant('ann', ['manage'], '*')).rejects.toMatchObject({ code: 'FORBIDDEN' });
      const own = await ann.topic('pay', { access: { read: ['bob'] } });
      await ann.topic('pay', { access: { read: ['bob'] } });
      await own.configure({ maxAge: '1h' });
      await own.configure({ access: { read: [] } });
      await own.delete();
      await client.admin.revoke('ann', ['read'], 'pay');
      await client.admin.removeCaller('ann');
      expect(
        lines.flatMap((line) => / (by=.* \[(?:PERMISSIONS_CHANGED|TOPIC_DELETED)\])/.exec(line)?.[1] ?? []),
      ).toEqual([
        'by=member caller=ann permissions=create,read topics=pay [PERMISSIONS_CHANGED]',
        'by=ann topic=pay access={"read":["bob"]} [PERMISSIONS_CHANGED]',
        'by=ann topic=pay access={"read":[]} [PERMISSIONS_CHANGED]',
        'by=ann topic=pay [TOPIC_DELETED]',
        'by=member caller=ann permissions=read topics=pay [PERMISSIONS_CHANGED]',
        'by=member caller=ann newOwner=null grantCount=1 topicCount=0 [PERMISSIONS_CHANGED]',
      ]);
    },
    { ...as('member'), nodes: 1, module: () => ({ authenticator: authenticator() }), log: (line) => lines.push(line) },
  );
});
