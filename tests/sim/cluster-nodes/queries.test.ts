// SPDX-License-Identifier: Apache-2.0
/** Queries are linearizable, and pass the log. See docs/internals/consensus.md#queries. */
import { once } from 'node:events';
import type { ClientSession, ClusterClient, ClusterClientOptions, ClusteredService } from '@aeron/cluster';
import { ReadBarrier } from '@aeron/cluster/consensus/read-barrier';
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import type { AtomicBuffer } from '@aeron/core';
import { variants } from '../../support/variants.ts';
import { createCounter, hasReported } from './counter-service.ts';

/** Messages are `write id` or `read id`. Responses are `id count way`. */
function createRegister() {
  const counter = createCounter();
  const respond = (way: string, session: ClientSession | undefined, text: string): void =>
    session?.send(`${text.split(' ')[1]} ${register.count} ${way}`);
  const register = {
    ...counter,
    queryCount: 0,
    onSessionMessage(
      session: ClientSession | undefined,
      _time: number,
      buffer: AtomicBuffer,
      offset: number,
      length: number,
    ) {
      const text = buffer.getAscii(offset, length);
      register.count += text.startsWith('write') ? 1 : 0;
      respond('log', session, text);
    },
    onQuery(session: ClientSession, buffer: AtomicBuffer, offset: number, length: number) {
      const text = buffer.getAscii(offset, length);
      register.queryCount++;
      if (text.startsWith('schedule')) {
        register.cluster?.scheduleTimer(1, 0);
      }
      respond('barrier', session, text);
    },
  };
  return register;
}

const service = createRegister;
const WAIT = { timeoutMs: 120_000 };
const READER_PORT = 7000;
let nextId = 0;

const connect = (cluster: SimulatedCluster, options?: ClusterClientOptions): Promise<ClusterClient> =>
  cluster.connect({ ...options, correlationIdOf: (message) => message.text().split(' ')[0] });

async function write(client: ClusterClient): Promise<number> {
  const id = String(nextId++);
  return Number((await client.request(`write ${id}`, id, { ...WAIT, idempotent: true })).text().split(' ')[1]);
}

/** @returns `count way`. */
async function read(client: ClusterClient, padding = ''): Promise<string> {
  const id = String(nextId++);
  return (await client.query(`read ${id} ${padding}`, id, WAIT)).text().slice(id.length + 1);
}

const commitPosition = (node: SimulatedNode): number | undefined => node.counter('COMMIT_POSITION')?.get();

afterEach(() => jest.restoreAllMocks());

const memberCounts = variants([1, 3], (nodes) => nodes === 3);

it.each(memberCounts)('%i members respond to queries in batches, and the log does not grow', (nodes) =>
  simulate({ service, nodes }, async (cluster) => {
    const client = await connect(cluster);
    const leader = await cluster.awaitLeader();
    const [, afterOwnWrite] = await Promise.all([write(client), read(client)]);
    expect(afterOwnWrite).toBe('1 barrier');

    const position = commitPosition(leader);
    const rounds = jest.spyOn(ReadBarrier.prototype, 'beginRound');
    const responses = await Promise.all(Array.from({ length: 500 }, () => read(client)));
    expect(new Set(responses)).toEqual(new Set(['1 barrier']));
    expect(rounds.mock.calls.length).toBeLessThan(50);
    expect(commitPosition(leader)).toBe(position);
    expect(cluster.nodes.map((node) => node.service.queryCount).filter(Boolean)).toEqual([501]);

    await write(client);
    await cluster.snapshot(); // the members compare their digests
    expect(cluster.nodes.flatMap(({ errors }) => errors)).toEqual([]);
  }),
);

it('a query waits for a service that is behind', () =>
  simulate({ service }, async (cluster) => {
    const client = await connect(cluster);
    const leader = await cluster.awaitLeader();
    leader.pause('service');
    const responses = Promise.all([write(client), read(client)]);
    await cluster.advance(200);
    leader.resume();
    expect(await responses).toEqual([1, '1 barrier']);
  }));

/**
 * The old leader is partitioned, and stalls while the others elect and write. The reader reaches only the old leader.
 */
function readFromDeposedLeader(): Promise<unknown> {
  return simulate({ service }, async (cluster) => {
    const reader = await connect(cluster, { egressChannel: `aeron:udp?endpoint=clients:${READER_PORT}` });
    const writer = await connect(cluster);
    expect(await read(reader)).toBe('0 barrier');
    const deposed = await cluster.awaitLeader();
    cluster.partition(deposed);
    cluster.world.network.filters.push(
      ({ sourceAddress, targetPort }) => targetPort === READER_PORT && !deposed.host.addresses.includes(sourceAddress),
    );
    deposed.pause('module');
    await once(writer, 'leaderChanged');
    expect(await write(writer)).toBe(1);

    const response = read(reader);
    deposed.resume();
    await cluster.throughout(100, () =>
      expect([deposed.role, reader.session?.leaderMemberId]).toEqual(['LEADER', deposed.id]),
    );
    cluster.heal();
    const text = await response;
    if (text !== '1 barrier') {
      throw new Error(`stale read: ${text}`);
    }
  });
}

it('a deposed leader responds to no query, and the next one does', readFromDeposedLeader);

it('the check notices a leader that responds without its quorum', async () => {
  jest.spyOn(ReadBarrier.prototype, 'isConfirmed').mockReturnValue(true);
  await expect(readFromDeposedLeader()).rejects.toThrow('stale read: 0 barrier');
});

it('a query goes through the log if it is long, or if a service has no onQuery', async () => {
  const properties = { 'aeron.cluster.control.channel': 'aeron:ipc?term-length=64k' };
  await simulate({ service, nodes: 1, properties }, async (cluster) => {
    const client = await connect(cluster, { ingressChannel: 'aeron:udp?term-length=128k' });
    expect(await read(client, 'x'.repeat(8000))).toBe('0 barrier');
    expect(await read(client, 'x'.repeat(8200))).toBe('0 log');
  });
  const silent = (): ClusteredService => ({ onSessionMessage: () => undefined });
  await simulate({ service: [service, silent], nodes: 1 }, async (cluster) => {
    expect(await read(await connect(cluster))).toBe('0 log');
  });
});

it("a query can't act on the cluster", () =>
  simulate({ service, nodes: 1, allowsServiceErrors: true }, async (cluster) => {
    const client = await connect(cluster);
    client.offerQuery('schedule 0');
    expect(await read(client)).toBe('0 barrier');
    expect(hasReported(await cluster.awaitLeader(), 'scheduleTimer is not allowed in onQuery')).toBe(true);
  }));

it('a service that stalls throttles the client, and loses nothing', () =>
  simulate({ service }, async (cluster) => {
    const client = await connect(cluster);
    const leader = await cluster.awaitLeader();
    const padding = 'x'.repeat(4000);
    leader.pause('service');
    let count = 0;
    await cluster.until(() => {
      while (client.offerQuery(`read none ${padding}`) > 0) {
        count++;
      }
      return count > 5;
    });
    for (let i = 0; i < 300; i++) {
      count += client.offerQuery(`read none ${padding}`) > 0 ? 1 : 0;
      await cluster.advance(1);
    }
    expect(count).toBeLessThan(30);
    leader.resume();
    await read(client);
    expect(leader.service.queryCount).toBe(count + 1);
  }));

it('no read is older than a response before it, under random faults', () =>
  simulate({ service, seed: 7, stepMs: 4 }, async (cluster) => {
    const clients = [await connect(cluster), await connect(cluster)];
    let newest = 0;
    let isOver = false;
    const work = async (client: ClusterClient): Promise<void> => {
      while (!isOver) {
        const before = newest;
        const seen = cluster.random.nextInt(3) === 0 ? await write(client) : Number.parseInt(await read(client), 10);
        expect(seen).toBeGreaterThanOrEqual(before);
        newest = Math.max(newest, seen);
        await cluster.advance(20);
      }
    };
    const disturb = async (): Promise<void> => {
      for (const fault of ['partition', 'kill', 'loss'] as const) {
        await cluster.inject(fault, await cluster.awaitLeader());
        await cluster.advance(3000);
        await cluster.recover();
      }
      isOver = true;
    };
    await Promise.all([...clients.map(work), disturb()]);
    expect(newest).toBeGreaterThan(10);
  }));
