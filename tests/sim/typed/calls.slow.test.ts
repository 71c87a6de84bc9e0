// SPDX-License-Identifier: Apache-2.0
import type { Aeron } from '@aeron/client';
import type { ClusteredService } from '@aeron/cluster';
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { defineService, table } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { openClient } from '../../../packages/typed/src/client/open-client.ts';
import { bankV1, bankWith, pay } from './bank.ts';

/** Only stops a test that hangs. */

const notApplied = (code: string) => ({ code, outcome: 'not-applied' });

/** Lets the next command commit while no response reaches a client. */
function muteCluster(cluster: SimulatedCluster): void {
  for (const node of cluster.nodes) {
    cluster.partitionOneWay(node, 'clients');
  }
}

/** Waits until all members have applied this many more entries. */
async function untilApplied(cluster: SimulatedCluster, count: number): Promise<void> {
  const goal = cluster.entryCount + count;
  await cluster.until(() => cluster.entryCount >= goal);
  await cluster.settle();
}

describe('a command', () => {
  it('of a batch whose responses are larger than their memory gets a response, because the batch acknowledges them as it goes', () => {
    const service = defineService({ version: 1, limits: { responseMemoryBytes: 1024 ** 2 } }).command(
      'echo',
      v.string(),
      (_, text) => text,
    );
    return simulateService({ service, nodes: 1 }, async ({ cluster, connect }) => {
      const client = await connect();
      const texts = Array.from({ length: 2000 }, (_, index) => String(index).padEnd(1500));
      expect(await Promise.all(texts.map((text) => client.echo(text)))).toEqual(texts);
      expect(cluster.leader?.errors.join()).not.toMatch(/responseMemoryBytes/);
    });
  });

  it('gives typed results and errors, and leaves nothing behind when it fails', async () => {
    await simulateService({ service: bankV1, nodes: 1 }, async ({ connect }) => {
      const client = await connect();
      const { fee }: { fee: bigint } = await client.transfer(pay(1, 400n));
      const error = await client.transfer(pay(2, 601n)).catch((thrown: unknown) => thrown);
      expect(fee).toBe(0n);
      expect(error).toMatchObject(notApplied('NO_FUNDS'));
      expect(bankV1.isError(error, 'NO_FUNDS') && error.data.balance).toBe(600n);
      // @ts-expect-error the amount is a bigint
      await expect(client.transfer({ ...pay(3), amount: 1 })).rejects.toThrow(/amount: Invalid type.*INVALID_INPUT/);
      expect([await client.balance('b'), await client.applied(2), await client.balance('z')]).toEqual([
        1400n,
        0,
        undefined,
      ]);
      expect((await client.events.info()).nextOffset).toBe(1);
    });
  });

  it('that throws loses its changes, timers and events, and only that call fails', async () => {
    const service = defineService({ version: 1, state: { rows: table<number>() }, events: { seen: v.void() } })
      .timer('late', v.void(), ({ state }) => state.rows.set('late', 1))
      .command('put', v.string(), ({ state }, key) => state.rows.set(key, 1))
      .command('crash', v.void(), ({ state, emit, after }) => {
        state.rows.delete('a');
        state.rows.set('b', 2);
        state.rows.set('new', 2);
        emit('seen');
        after(1).late();
        throw new Error('a bug');
      })
      .query('all', v.void(), ({ state }) => [...state.rows].join(' '));
    await simulateService({ service, allowsServiceErrors: true }, async ({ cluster, connect }) => {
      const client = await connect();
      const results = await Promise.allSettled([client.put('a'), client.put('b'), client.crash(), client.put('c')]);
      await cluster.advance(100); // the timer of the failed call would have fired
      expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'fulfilled', 'rejected', 'fulfilled']);
      expect(results[2]).toMatchObject({ reason: notApplied('HANDLER_FAILED') });
      expect(await client.all()).toBe('a,1 b,1 c,1');
      expect((await client.events.info()).nextOffset).toBe(0);
      expect(cluster.leader?.errors.join()).toMatch(/the call crash failed.*a bug/);
    });
  });

  it('runs once if its response is lost with the leader, and with the whole cluster', async () => {
    await simulateService({ service: bankV1 }, async ({ cluster, connect }) => {
      const client = await connect();
      const firstSessionId = client.cluster.session?.clusterSessionId;
      muteCluster(cluster);
      const first = client.transfer(pay(1));
      await untilApplied(cluster, 1);
      await cluster.advance(1); // so that the command is older than the kill
      const killedAtMs = client.cluster.config.platform.clock.epochMs();
      cluster.leader?.kill();
      cluster.heal();
      expect((await first).timeMs).toBeLessThan(killedAtMs);
      await cluster.recover();

      muteCluster(cluster);
      const second = client.transfer(pay(2));
      await untilApplied(cluster, 1);
      await cluster.snapshot();
      cluster.nodes.forEach((node) => void node.losePower());
      await cluster.recover();
      await second;
      expect(client.cluster.session?.clusterSessionId).not.toBe(firstSessionId);
      expect([await client.applied(1), await client.applied(2)]).toEqual([1, 1]);
    });
  });

  it('shares an entry of the log with those that are called with it, and keeps its order, response and timeout', async () => {
    const service = defineService({ version: 1, state: { rows: table<number>() } })
      .command('next', v.number(), ({ state }, length) => {
        state.rows.set('n', (state.rows.get('n') ?? 0) + 1);
        return [state.rows.get('n'), 'x'.repeat(length)] as const;
      })
      .query('count', v.void(), ({ state }) => state.rows.get('n'));
    await simulateService({ service }, async ({ cluster, connect }) => {
      const client = await connect();
      const call = () => Promise.all(Array.from({ length: 50 }, () => client.next(1000).then(([count]) => count)));
      const counts = (first: number) => Array.from({ length: 50 }, (_, index) => first + index);
      // Admission divides the lists of a client until it knows that its calls are cheap.
      expect([await call(), await call()]).toEqual([counts(1), counts(51)]);
      const { entryCount } = cluster;
      expect(await Promise.all([call(), client.count()])).toEqual([counts(101), 150]);
      expect(cluster.entryCount - entryCount).toBe(1);

      muteCluster(cluster);
      const [before, hurried, after] = [call(), client.next(0, { timeoutMs: 100 }), call()];
      await expect(hurried).rejects.toMatchObject({ code: 'TIMEOUT', outcome: 'unknown' });
      cluster.leader?.kill();
      cluster.heal();
      expect([await before, await after, await client.count()]).toEqual([counts(151), counts(202), 251]);
    });
  });

  it('reports "unknown" once it was sent, and "not applied" before', async () => {
    await simulateService({ service: bankV1, nodes: 1 }, async ({ cluster, connect }) => {
      const client = await connect();
      muteCluster(cluster);
      await expect(client.transfer(pay(1), { timeoutMs: 200 })).rejects.toMatchObject({
        code: 'TIMEOUT',
        outcome: 'unknown',
      });
      await cluster.until(() => !client.cluster.isConnected);
      await expect(client.transfer(pay(2), { timeoutMs: 200 })).rejects.toMatchObject(notApplied('TIMEOUT'));
      await expect(client.transfer(pay(3), { signal: AbortSignal.abort() })).rejects.toMatchObject(
        notApplied('ABORTED'),
      );
      cluster.heal();
      expect(await Promise.all([1, 2, 3].map((id) => client.applied(id)))).toEqual([1, 0, 0]);
    });
  });

  it('of an expired client is sent again only if no earlier copy can have run', async () => {
    await simulateService({ service: bankWith({ responseMemoryBytes: 6000 }) }, async ({ cluster, connect }) => {
      const client = await connect();
      const other = await connect();
      await client.transfer(pay(1));
      await other.transfer(pay(2));
      muteCluster(cluster);
      const outstanding = other.transfer(pay(3));
      // Two clients have no order, and this command must run before its client's registration expires.
      await untilApplied(cluster, 1);
      void client.transfer(pay(4), { timeoutMs: 1 }).catch(() => undefined);
      await client.cluster.offerAsync(Uint8Array.of(0x94, 0, 99, 1, 42));
      await untilApplied(cluster, 2);
      cluster.leader?.kill();
      cluster.heal();
      await expect(outstanding).rejects.toMatchObject({ code: 'CLIENT_EXPIRED', outcome: 'unknown' });
      expect(await Promise.all([1, 2, 3].map((id) => client.applied(id)))).toEqual([1, 1, 1]);
    });
  });
});

describe('an idempotency key', () => {
  it('gives another client the first result, also from a snapshot, until it expires', async () => {
    const service = bankWith({ keyTtlMs: 20_000, keyMemoryBytes: 4096 + 150 });
    await simulateService({ service, nodes: 1 }, async ({ cluster, connect }) => {
      const client = await connect();
      const first = await client.transfer(pay(1), { idempotencyKey: 'one' });
      await expect(client.transfer(pay(2, 5000n), { idempotencyKey: 'two' })).rejects.toMatchObject({
        code: 'NO_FUNDS',
      });
      await client.close();
      await cluster.snapshot();
      cluster.leader?.kill();
      await cluster.recover();

      const next = await connect();
      const reordered = { amount: 1n, to: 'b', from: 'a', id: 1 };
      expect(await next.transfer(reordered, { idempotencyKey: 'one' })).toEqual(first);
      await expect(next.transfer(pay(2, 5000n), { idempotencyKey: 'two' })).rejects.toMatchObject({
        data: { balance: 999n },
      });
      await expect(next.transfer(pay(3), { idempotencyKey: 'one' })).rejects.toMatchObject(notApplied('KEY_REUSED'));
      await expect(next.transfer(pay(3), { idempotencyKey: 'new' })).rejects.toMatchObject(notApplied('LIMIT_REACHED'));
      expect(await next.applied(1)).toBe(1);
      await cluster.advance(21_000);
      await next.transfer(pay(1), { idempotencyKey: 'one' });
      expect(await next.applied(1)).toBe(2);
    });
  });
});

describe('a query', () => {
  it('does not grow the log', async () => {
    await simulateService({ service: bankV1 }, async ({ cluster, connect }) => {
      const client = await connect();
      await client.transfer(pay(1));
      await cluster.advance(500);
      const { entryCount } = cluster;
      expect(await Promise.all(Array.from({ length: 50 }, () => client.applied(1)))).toEqual(Array(50).fill(1));
      expect(cluster.entryCount).toBe(entryCount);
    });
  });

  it('is not served from the old state by a deposed leader that still believes it leads', async () => {
    await simulateService({ service: bankV1 }, async ({ cluster, connect }) => {
      const deposed = cluster.leader as SimulatedNode;
      deposed.properties['aeron.cluster.leader.heartbeat.timeout'] = '9s';
      deposed.kill();
      await cluster.recover();
      while (cluster.leader !== deposed) {
        await cluster.leader?.stop();
        await cluster.awaitLeader();
        await cluster.recover();
      }
      // The reader runs on the leader's machine, so it is partitioned with it.
      const aeron = deposed.aeron as Aeron;
      const reader = await connect({
        aeron,
        platform: aeron.platform,
        egressChannel: `aeron:udp?endpoint=node${deposed.id}:0`,
      });
      const writer = await connect();
      cluster.partition(deposed);
      await writer.transfer(pay(2));
      const read = reader.applied(2);
      await cluster.throughout(500, () =>
        expect([deposed.role, reader.cluster.session?.leaderMemberId]).toEqual(['LEADER', deposed.id]),
      );
      cluster.heal();
      expect(await read).toBe(1);
    });
  });
});

it('a client reports what it has got from a cluster that runs another kind of service', async () => {
  const echo = (): ClusteredService => ({
    onSessionMessage: (session) => session?.send(Uint8Array.of(0xca, 0, 0xfe)),
    onTakeSnapshot: () => [],
  });
  await simulate({ service: echo, nodes: 1 }, async (cluster) => {
    const opening = openClient(bankV1.rules, {
      open: (attempt) => cluster.connect(attempt),
      nowMs: () => cluster.nowMs,
      timeoutMs: 1000,
      signal: undefined,
      batchLength: 1000,
    });
    await expect(opening).rejects.toThrow(/typed service: length=3 firstBytes=ca00fe. Check that the members option/);
  });
});

describe('events', () => {
  async function take<Event>(events: AsyncIterable<Event>, count: number): Promise<Event[]> {
    const taken: Event[] = [];
    for await (const event of events) {
      if (taken.push(event) === count) {
        break;
      }
    }
    return taken;
  }
  const offsets = async (events: AsyncIterable<{ offset: number }>, count: number) =>
    (await take(events, count)).map(({ offset }) => offset);

  it('come from timers that outlive a restart, except for cancelled ones', async () => {
    await simulateService({ service: bankV1, nodes: 1 }, async ({ cluster, connect }) => {
      const client = await connect();
      await client.forget(await client.remind([4000, 'cancelled']));
      await client.remind([5000, 'kept']);
      await cluster.snapshot();
      cluster.leader?.kill();
      await cluster.recover();
      expect(await take(client.events.read({ from: { offset: 0 } }), 1)).toMatchObject([
        { name: 'reminded', data: 'kept' },
      ]);
    });
  });

  it('reach several waiting loops across a failover, and a name continues after the last finished one', async () => {
    await simulateService({ service: bankV1 }, async ({ cluster, connect }) => {
      const client = await connect();
      await client.transfer(pay(0));
      const abort = new AbortController();
      const loops = [offsets(client.events.read({ from: 'now' }), 3), offsets(client.events.consume('journal'), 3)];
      const aborted = offsets(client.events.read({ from: 'now', signal: abort.signal }), 1).catch((reason) => reason);
      await cluster.poll(async () => (await client.events.consumers())[0]?.lagMessages === 0);
      await cluster.settle();
      const { entryCount } = cluster;
      abort.abort('enough');
      await cluster.throughout(500, () => expect(cluster.entryCount).toBe(entryCount));
      expect(await aborted).toBe('enough');
      await client.transfer(pay(1));
      cluster.leader?.kill();
      await Promise.all([client.transfer(pay(2)), client.transfer(pay(3))]);
      expect(await Promise.all(loops)).toEqual([
        [1, 2, 3],
        [0, 1, 2],
      ]);
      expect(await offsets((await connect()).events.consume('journal'), 2)).toEqual([2, 3]);
      const ended = take(client.events.read({ from: 'now' }), 1);
      await cluster.advance(100);
      await client.close();
      expect(await ended).toEqual([]);
    });
  });

  it.each([undefined, 'new'])('start at the oldest while each command drops one: consumer=%s', (name) =>
    simulateService(
      { service: bankWith({ eventDiskBytes: 3000, whenEventsFull: 'drop' }), nodes: 1 },
      async ({ connect }) => {
        const client = await connect();
        await Promise.all(Array.from({ length: 100 }, (_, id) => client.transfer(pay(id))));
        let isOver = false;
        const write = async (): Promise<void> => {
          while (!isOver) {
            await client.transfer(pay(0, 0n));
          }
        };
        const read = offsets(name === undefined ? client.events.read() : client.events.consume(name), 30).finally(
          () => {
            isOver = true;
          },
        );
        const [seen] = await Promise.all([read, write()]);
        expect(seen).toEqual(seen.map((_, index) => (seen[0] as number) + index));
        expect(seen[0]).toBeGreaterThan(0);
      },
    ),
  );

  it('do not wait for a slow consumer, which then gets an error', async () => {
    await simulateService(
      { service: bankWith({ eventDiskBytes: 3000, whenEventsFull: 'drop' }), nodes: 1 },
      async ({ connect }) => {
        const client = await connect();
        await client.transfer(pay(0));
        const slow = client.events.consume('slow');
        await slow.next();
        await Promise.all(Array.from({ length: 100 }, (_, id) => client.transfer(pay(id + 1))));
        await expect(slow.next()).rejects.toThrow(/consumer=slow offset=1 firstOffset=\d+.*MESSAGES_DELETED/);
        const { offset } = await client.events.resetConsumer('slow', 'start');
        expect(await offsets(client.events.consume('slow'), 1)).toEqual([offset]);
      },
    );
  });
});
