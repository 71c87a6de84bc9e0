// SPDX-License-Identifier: Apache-2.0
/** Clients read at a standby. `AERON_SIM_SEED=2` gives other runs. */
import type { Authenticator } from '@aeron/client/low-level';
import { AeronCluster } from '@aeron/cluster/low-level';
import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import { ChannelUri } from '@aeron/codecs/internal';
import { KEY_PROPERTIES } from '@aeron/driver/testing/security-harness';
import { type Definition, defineService, type ServiceClient, type StandbyClient, table } from '@aeron/typed';
import { type ServiceSimulation, type ServiceSimulationOptions, simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { newSessionHeader, QUERY_MARK } from '../../../packages/cluster/src/protocol/session-header.ts';
import { encode } from '../../../packages/service-protocol/src/wire/encoding.ts';
import { QUERY } from '../../../packages/service-protocol/src/wire/envelope.ts';
import { SEED } from '../../support/seed.ts';
import { giveKeys } from '../cluster-nodes/swarm/keys.ts';

/** A heartbeat interval, the time for which commit positions are coalesced, and some duty cycles. */
const IDLE_AGE_MS = 450;

const counter = defineService({ version: 1, state: { counts: table<number>() }, events: { added: v.number() } })
  .command('add', v.void(), ({ state, emit }) => {
    const count = (state.counts.get('n') ?? 0) + 1;
    state.counts.set('n', count);
    emit('added', count);
    return count;
  })
  .query('count', v.void(), ({ state }) => state.counts.get('n') ?? 0)
  .query('echo', v.string(), (_, text) => text)
  .query('text', v.number(), (_, length) => 'x'.repeat(length))
  .query('who', v.void(), ({ caller }) => caller)
  .allow('echo', ({ caller }) => caller !== 'eve')
  .allow('added', ({ caller }, count) => caller !== 'eve' || count % 2 === 0);

type S = typeof counter extends Definition<infer Shape> ? Shape : never;

interface Fixture extends ServiceSimulation<S> {
  readonly standby: SimulatedNode;
  readonly voters: readonly SimulatedNode[];
  readonly client: ServiceClient<S>;
  readonly reader: StandbyClient<S>;
}

function run(options: Partial<ServiceSimulationOptions<S>>, script: (fixture: Fixture) => Promise<void>) {
  const log = process.env['TRACE'] ? (line: string) => void process.stderr.write(`${line}\n`) : () => undefined;
  const properties = { 'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL' };
  const prepare = (cluster: SimulatedCluster): void => {
    if (options.module === undefined) {
      cluster.addNode({ standby: true });
    }
    options.prepare?.(cluster);
  };
  const all = { service: counter, seed: SEED, stepMs: 8, log, properties, ...options, prepare };
  return simulateService(all, async (simulation) => {
    const { nodes } = simulation.cluster;
    const client = await simulation.connect();
    if (options.module !== undefined) {
      // With an authenticator, a member may not add itself.
      const added = simulation.cluster.addNode();
      await client.cluster.addMember(added.address, { standby: true });
      added.start();
    }
    const standby = nodes.at(-1) as SimulatedNode;
    const reader = await simulation.connectStandby(standby);
    await script({ ...simulation, standby, voters: nodes.slice(0, -1), client, reader });
  });
}

async function take<Event>(events: AsyncIterable<Event>, count: number): Promise<Event[]> {
  const taken: Event[] = [];
  for await (const event of events) {
    if (taken.push(event) === count) {
      break;
    }
  }
  return taken;
}

const dataOf = (events: readonly { readonly data: number }[]): number[] => events.map(({ data }) => data);

it('responds without an entry in the log, reports a growing age without a leader, and refuses to write', () =>
  run({}, async ({ cluster, client, reader, standby, voters, connectStandby }) => {
    await client.add();
    await cluster.advance(2000);
    const positions = () => cluster.nodes.map((node) => node.counter('COMMIT_POSITION')?.get());
    const before = positions();
    const second = await connectStandby(standby);
    for (let i = 0; i < 10; i++) {
      expect(await second.count(undefined, { maxAgeMs: IDLE_AGE_MS })).toMatchObject({ value: 1 });
      await cluster.advance(70);
    }
    expect(dataOf(await take(second.events.read(), 1))).toEqual([1]);
    const long = 'abcdefg'.repeat(1000);
    const echoes = await Promise.all(Array.from({ length: 100 }, (_, i) => second.echo(long + i)));
    expect(echoes.every(({ value }, i) => value === long + i)).toBe(true);

    const writer = second as unknown as ServiceClient<S>;
    for (const write of [writer.add, () => writer.activate(2), () => writer.events.consume('mail').next()]) {
      await expect(write()).rejects.toMatchObject({ code: 'READ_ONLY', outcome: 'not-applied' });
    }
    expect(() => second.cluster.offer('x')).toThrow('only queries');
    await expect(second.cluster.members()).rejects.toThrow('only queries');
    await second.close();
    await cluster.throughout(500, () => expect(positions()).toEqual(before));
    for (const voter of voters) {
      await expect(connectStandby(voter)).rejects.toMatchObject({ code: 'CLUSTER_NOT_STANDBY' });
    }

    const { clusterSessionId } = reader.cluster.session ?? {};
    voters.map((node) => node.kill());
    await cluster.advance(15_000);
    for (const each of [reader, await connectStandby(standby)]) {
      const { value, ageMs } = await each.count();
      expect([value, ageMs >= 15_000 && ageMs < 16_000]).toEqual([1, true]);
    }
    await expect(reader.count(undefined, { maxAgeMs: 10_000 })).rejects.toMatchObject({ code: 'TOO_STALE' });
    await cluster.recover();
    await cluster.poll(async () => (await reader.status()).ageMs <= IDLE_AGE_MS / 2);
    await reader.status({ maxAgeMs: IDLE_AGE_MS });
    expect(reader.cluster.session?.clusterSessionId).toBe(clusterSessionId);
  }));

it('shows nothing that is not committed, and accepts no deposed leader as proof of its age', () =>
  run({}, async ({ cluster, client, connect, reader, standby }) => {
    await client.add();
    await cluster.advance(1000);
    const leader = await cluster.awaitLeader();
    cluster.partition(leader, standby);
    const cutMs = cluster.nowMs;
    await cluster.advance(20); // datagrams from before the partition arrive
    await expect(client.add(undefined, { timeoutMs: 100 })).rejects.toMatchObject({ code: 'TIMEOUT' });
    while (cluster.nowMs < cutMs + 4000) {
      const { value, ageMs } = await reader.count();
      expect([value, cluster.nowMs - ageMs <= cutMs]).toEqual([1, true]);
    }
    await cluster.recover();
    await (await connect()).add();
  }));

it('accepts no idle leader without a quorum as proof of its age', () =>
  run({}, async ({ cluster, reader, standby }) => {
    await cluster.advance(1000);
    cluster.partition(await cluster.awaitLeader(), standby);
    for (const cutMs = cluster.nowMs; cluster.nowMs < cutMs + 2000;) {
      const { ageMs } = await reader.count();
      expect(cluster.nowMs - ageMs).toBeLessThanOrEqual(cutMs);
    }
  }));

it('has the checkpoints of the leader, waits for one that is ahead, and rejects one of another incarnation', () =>
  run({}, async ({ cluster, client, reader, standby }) => {
    const waiting = take(reader.events.read(), 2);
    await client.add();
    await client.add();
    const [first, second] = await waiting;
    expect(await take(client.events.read({ from: first?.checkpoint }), 1)).toEqual([second]);

    cluster.partition(standby);
    await client.add();
    const { checkpoint } = await client.status();
    const ahead = take(reader.events.read({ from: checkpoint }), 1);
    const rejections = ['1-0', '3-0', '99-0'].map((from) =>
      take(reader.events.read({ from }), 1).catch(({ code }) => code),
    );
    expect(await rejections[0]).toBe('INCARNATION_CHANGED');
    await client.add();
    await cluster.advance(8000);
    cluster.heal();
    expect([dataOf(await ahead), await Promise.all(rejections)]).toEqual([[4], Array(3).fill('INCARNATION_CHANGED')]);

    // The standby never learns that a loop has ended. Such reads must not evict one that still waits.
    const next = take(reader.events.read({ from: 'now' }), 1);
    for (let i = 0; i < 100; i++) {
      const abort = new AbortController();
      const from = (await reader.status()).value.checkpoint;
      const ended = take(reader.events.read({ from, only: ['added'], signal: abort.signal }), 1).catch(() => undefined);
      await cluster.advance(1);
      abort.abort();
      await ended;
    }
    await client.add();
    expect(dataOf(await next)).toEqual([5]);
  }));

it('continues after a restart with no older state, and notifies its readers of its promotion', () =>
  run({}, async ({ cluster, client, reader, standby }) => {
    const events = take(reader.events.read(), 3);
    await client.add();
    await cluster.snapshot();
    await client.add();
    await cluster.advance(9000);
    cluster.partition(standby);
    standby.losePower();
    standby.start();
    const response = reader.count(undefined, { timeoutMs: 60_000 });
    await client.add();
    await cluster.advance(15_000);
    cluster.heal();
    expect([(await response).value, dataOf(await events)]).toEqual([3, [1, 2, 3]]);

    const loop = take(reader.events.read({ from: 'now' }), 1).catch(({ code }) => code);
    await cluster.advance(500);
    await client.cluster.promoteMember(standby.address);
    expect(await loop).toBe('NOT_STANDBY');
    await expect(reader.count()).rejects.toMatchObject({ code: 'NOT_STANDBY' });
    expect(await client.add()).toBe(4);
  }));

it('tells its readers after a crash that their sessions are gone', () =>
  run({ nodes: 1 }, async ({ cluster, client, reader, standby }) => {
    const events = take(reader.events.read(), 1);
    await cluster.advance(1000);
    standby.kill();
    standby.start();
    const startMs = cluster.nowMs;
    await client.add();
    expect(dataOf(await events)).toEqual([1]);
    // The stream to the dead process times out after 5 s, and the one from it only after 10 s.
    expect(cluster.nowMs - startMs).toBeLessThan(7000);
  }));

it('never reports too low an age, and loses no event, under random faults', () =>
  run({}, async ({ cluster, client, reader, standby }) => {
    const { random } = cluster;
    /** By count. A command is committed before its response arrives. */
    const respondedAtMs = [0];
    const timeoutMs = 200_000;
    const seen: number[] = [];
    const ages: number[] = [];
    let isOver = false;
    const write = async (): Promise<void> => {
      for (; !isOver; await cluster.advance(1 + random.nextInt(150))) {
        respondedAtMs[await client.add(undefined, { timeoutMs })] = cluster.nowMs;
      }
    };
    const read = async (): Promise<void> => {
      for (let last = 0; !isOver; await cluster.advance(1 + random.nextInt(30))) {
        const { value, ageMs } = await reader.count(undefined, { timeoutMs });
        expect(respondedAtMs[value + 1] ?? cluster.nowMs).toBeGreaterThanOrEqual(cluster.nowMs - ageMs);
        expect(value).toBeGreaterThanOrEqual(last);
        last = value;
        ages.push(ageMs);
      }
    };
    const consume = async (): Promise<void> => {
      for await (const { data } of reader.events.read()) {
        seen.push(data);
      }
    };
    const faults = [
      () => cluster.partition(standby),
      () => standby.pause(),
      () => standby.pause('service'),
      () => standby.pause('module'),
      () => standby.losePower(),
      () => cluster.delayMember(standby, 300),
      () => cluster.leader?.kill(),
      () => cluster.leader && cluster.partition(cluster.leader, standby),
      () => cluster.leader && cluster.breakLogPath(cluster.leader),
      () => cluster.degradeNetwork(0.1),
    ];
    const disturb = async (): Promise<void> => {
      while (faults.length > 0) {
        standby.stepClock(random.nextInt(20_000) - 10_000);
        faults.splice(random.nextInt(faults.length), 1)[0]?.();
        await cluster.advance(500 + random.nextInt(3500));
        await cluster.recover();
        await reader.status({ timeoutMs });
      }
      isOver = true;
    };
    const consumed = consume();
    await Promise.race([consumed, Promise.all([write(), read(), disturb()])]);
    await cluster.until(() => seen.length === respondedAtMs.length - 1);
    expect(seen).toEqual(seen.map((_, index) => index + 1));
    expect([Math.min(...ages) < IDLE_AGE_MS, Math.max(...ages) > 1000]).toEqual([true, true]);
    await reader.close();
    await consumed;
  }));

it('follows the next leader while readers fill the stream to its service', () =>
  run({}, async ({ cluster, client, reader, standby }) => {
    standby.pause('service');
    const texts = Array.from({ length: 300 }, (_, i) => String(i).repeat(i % 2 === 0 ? 300 : 2000));
    const echoes = Promise.all(texts.map((text) => reader.echo(text)));
    cluster.leader?.kill();
    await client.add();
    standby.resume();
    expect((await echoes).every(({ value }, i) => value === texts[i])).toBe(true);
    await cluster.settle();
    expect((await reader.count()).value).toBe(1);
  }));

describe('security', () => {
  const as = (name: string) => ({
    credentialsSupplier: { encodedCredentials: () => new Uint8Array(0), onChallenge: () => Buffer.from(name) },
  });

  /** The response to a challenge is the principal. */
  function secured(): { authenticator: Authenticator } {
    const names = new Map<number, Uint8Array>();
    return {
      authenticator: {
        onConnectRequest: () => undefined,
        onConnectedSession: (session) => void session.challenge(Buffer.from('who?')),
        onChallengeResponse: (id, credentials) => void names.set(id, credentials.slice()),
        onChallengedSession(session) {
          const name = names.get(session.sessionId);
          return name?.length ? void session.authenticate(name) : session.reject();
        },
      },
    };
  }

  it('has the authenticator, the permissions and the limit of sessions of the leader', () => {
    const properties = {
      'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL',
      'aeron.cluster.max.sessions': '2',
      'aeron.cluster.peer.max.sessions': '10',
    };
    const options = { nodes: 1, module: secured, properties, ...as('ann') };
    return run(options, async ({ cluster, client, reader, standby, connectStandby }) => {
      await expect(connectStandby(standby, as(''))).rejects.toMatchObject({ code: 'AUTHENTICATION_REJECTED' });
      const eve = await connectStandby(standby, as('eve'));
      await expect(connectStandby(standby)).rejects.toThrow('concurrent session limit');
      await client.add();
      await client.add();
      expect([(await eve.who()).value, (await reader.echo('a')).value]).toEqual(['eve', 'a']);
      await expect(eve.echo('a')).rejects.toMatchObject({ code: 'FORBIDDEN' });
      expect(dataOf(await take(eve.events.read(), 1))).toEqual([2]);
      await eve.close();
      await cluster.advance(200);
      await connectStandby(standby);

      // The reads have left no trace in the state that the members compare.
      await client.add();
      await cluster.snapshot();
    });
  });

  it('lets no other client use a session', () =>
    run({ nodes: 1 }, async ({ cluster, reader: { cluster: victim } }) => {
      const responses: unknown[] = [];
      victim.on('message', (message) => responses.push(message));
      const header = newSessionHeader().set({ ...victim.session, timestamp: QUERY_MARK } as never);
      const query = encode([QUERY, 99, 'count']).slice();
      const { ingress, endpoints } = victim.config.channels;
      const channel = ChannelUri.parse(ingress);
      channel.put('endpoint', endpoints?.get(0) as string);
      const forger = await victim.aeron.addExclusivePublication(`${channel}`, victim.config.settings.ingressStreamId);
      await forger.offerAsync([header.buffer, query]);
      await cluster.throughout(500, () => expect(responses).toHaveLength(0));
      victim.offerQuery(query);
      await cluster.until(() => responses.length === 1);
    }));

  it('closes the session of a reader that sends a command, reads no response, or is inactive', () =>
    run({ nodes: 1 }, async ({ cluster, reader, standby, connectStandby }) => {
      const reasons: string[] = [];
      reader.cluster.on('sessionLost', ({ message }) => reasons.push(message));
      await expect(reader.text(20_000)).rejects.toMatchObject({ code: 'SESSION_LOST' });
      expect((await reader.text(1)).value).toBe('x');

      // Our client sends no command, so this goes around it.
      const { aeron, config } = reader.cluster;
      const session = await AeronCluster.connect(
        { onMessage() {} },
        { ...config.settings, aeron, platform: config.platform },
      );
      const header = newSessionHeader().set({
        ...reader.cluster.session,
        clusterSessionId: session.clusterSessionId,
        timestamp: 0,
      } as never);
      session.ingressPublication?.offer([header.buffer, 'a command']);
      await cluster.until(() => session.pollEgress() === 0 && session.isClosed, 1000);
      expect(session.closeReason?.message).toContain('SERVICE_ACTION');

      const silent = await connectStandby(standby, { keepAliveIntervalNs: 60e9 });
      silent.cluster.on('sessionLost', ({ message }) => reasons.push(message));
      reasons.length = 0;
      await cluster.until(() => reasons.length > 0, 12_000);
      expect(reasons).toEqual([expect.stringContaining('TIMEOUT')]);
    }));

  it('knows a reader by its key', () =>
    run({ nodes: 1, properties: KEY_PROPERTIES, prepare: giveKeys }, async ({ client, reader }) => {
      expect([(await reader.who()).value, await client.who()]).toEqual(['clients', 'clients']);
    }));
});
