// SPDX-License-Identifier: Apache-2.0
/**
 * Sessions that share the streams of a gateway keep their own permissions, time slices and order. See
 * docs/internals/typed-services.md#the-gateway.
 */

import { simulateWork } from '@aeron/cluster/testing';
import {
  encode,
  encodeControlFrame,
  encodeFrame,
  QUERY,
  QUERY_FRAME,
  RESPONSE_FRAME,
} from '@aeron/service-protocol/internal';
import { type Definition, defineService, type ServiceClient, table } from '@aeron/typed';
import { Sessions } from '@aeron/typed/gateway/relay/sessions';
import { type ServiceSimulation, simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { Batch, expectLightCalls, STAGE } from '../cluster-nodes/admission-fixture.ts';
import { listKeys, startMachine } from '../cluster-nodes/caller-machines.ts';
import { follow, range } from '../topics/fixture.ts';
import { Gateways } from './gateways.ts';

const shop = defineService({ version: 1, topics: true, state: { rows: table<number>() }, events: { paid: v.string() } })
  .command('whoAmI', v.void(), ({ caller }) => caller)
  .command('count', v.void(), ({ state }) => {
    const count = state.rows.get('count') ?? 0;
    state.rows.set('count', count + 1);
    return count;
  })
  .command('settle', v.string(), () => simulateWork(20))
  .command('pay', v.string(), ({ emit }, to) => emit('paid', to))
  .query('page', v.void(), () => 'x'.repeat(6000))
  .allow('paid', ({ caller }, to) => caller === to);

type S = typeof shop extends Definition<infer Shape> ? Shape : never;

interface Fixture extends ServiceSimulation<S> {
  readonly gateways: Gateways;
  readonly operator: ServiceClient<S>;
}

/** The machine `clients` has the key of a member, and runs the gateway. */
function run(script: (fixture: Fixture) => Promise<void>, nodes = 1, more = {}, service = shop) {
  const properties = { ...STAGE.properties, ...more };
  const prepare: typeof STAGE.prepare = (cluster) => listKeys(cluster, { clients: 'member', eve: 'client' });
  return simulateService({ ...STAGE, service, nodes, prepare, properties, stepMs: 8 }, async (simulation) =>
    script({ ...simulation, gateways: new Gateways(simulation.cluster, 1), operator: await simulation.connect() }),
  );
}

const relayedSessions = ({ cluster }: Fixture) => cluster.leader?.counter('RELAYED_SESSIONS')?.get();

afterEach(() => jest.restoreAllMocks());

it('vouches for clients only, and only with the key of a member', () =>
  run(async ({ cluster, gateways }) => {
    for (const name of ['ann', 'node0', 'zoë|owner=member:node0']) {
      const client = await gateways.connect(shop, name);
      expect(await client.whoAmI()).toBe(name);
      await expect(client.setLimit('tableMemoryBytes', '64m')).rejects.toMatchObject({ code: 'FORBIDDEN' });
    }
    for (const name of [undefined, 'member', 'hex:00']) {
      await expect(gateways.connect(shop, name)).rejects.toThrow('cannot act on behalf of this caller');
    }
    const impostor = new Gateways(cluster, 1, await startMachine(cluster, 'eve', 8));
    await expect(impostor.connect(shop, 'ann')).rejects.toThrow('only a member may act on behalf of');
  }));

it('lets no other publication use a relayed session, even with the same name', () =>
  run(async ({ cluster, gateways }) => {
    const onResponse = jest.spyOn(Sessions.prototype, 'onResponse');
    await gateways.connect(shop, 'eve');
    const [sessionId = -1] = onResponse.mock.lastCall ?? [];
    const thief = await cluster.connect(await startMachine(cluster, 'eve', 8));
    onResponse.mockClear();
    expect(thief.poller.link.session?.offerRelayed(sessionId, encode([QUERY, 9, 'page']), true)).toBeGreaterThan(0);
    await cluster.advance(500);
    expect(onResponse).not.toHaveBeenCalled();
  }));

it('responds to a light caller while a heavy one has more waiting than the leader keeps', () =>
  run(async ({ cluster, gateways }) => {
    const onHeld = jest.spyOn(Sessions.prototype, 'onThrottled');
    const [light, heavy] = [await gateways.connect(shop, 'light'), await gateways.connect(shop, 'heavy')];
    const batch = new Batch(450, () => heavy.settle('x'.repeat(5000)));
    await expectLightCalls(cluster, () => light.whoAmI(), 4000);
    await batch.ended;
    expect(batch.doneCount).toBe(450);
    expect(onHeld.mock.calls.slice(0, 2)).toEqual([
      ['heavy', true],
      ['heavy', false],
    ]);
  }));

it('stops reading from a client that reads no responses, and serves the others', () =>
  run(async ({ cluster, gateways }) => {
    const light = await gateways.connect(shop, 'light');
    const deaf = gateways.open({ onOpen: () => undefined, onFrame: () => undefined, onClose: () => undefined });
    deaf.toClient.setPaused(true);
    deaf.send(encodeControlFrame({ type: 'open', token: 'deaf' }));
    await cluster.advance(500);
    deaf.send(encodeControlFrame({ type: 'begin', round: 1 }));
    const flood = () => range(50).map((id) => deaf.send(encodeFrame(QUERY_FRAME, encode([QUERY, id, 'page']))));
    await expectLightCalls(cluster, () => flood() && light.whoAmI(), 5000);
    expect(deaf.toClient.length).toBeGreaterThan(1024 ** 2);
    expect(deaf.toGateway.length).toBeGreaterThan(0);
  }));

it('runs each command once and in order through a failover, a snapshot and a reset, and leaves no session', () =>
  run(async (fixture) => {
    const { cluster, gateways } = fixture;
    const [client, leaver] = [await gateways.connect(shop, 'ann'), await gateways.connect(shop, 'bob')];
    const counts: Promise<number>[] = [];
    const call = async (durationMs: number): Promise<void> => {
      for (const endMs = cluster.nowMs + durationMs; cluster.nowMs < endMs; await cluster.advance(8)) {
        counts.push(client.count());
      }
    };
    await cluster.snapshot();
    for (const follower of cluster.nodes.filter((node) => node !== cluster.leader)) {
      await follower.stop();
      await cluster.recover();
    }
    await call(100);
    cluster.leader?.kill();
    await leaver.close(); // the request to close its session is lost
    await call(5000);
    expect(await client.whoAmI()).toBe('ann');
    await call(100);
    gateways.sockets[0]?.reset();
    await call(100);
    expect(await Promise.all(counts)).toEqual(range(counts.length));
    await cluster.until(() => relayedSessions(fixture) === 1, 15_000);
    gateways.all[0]?.kill();
    await cluster.until(() => relayedSessions(fixture) === 0, 30_000);
  }, 3));

it('reads once for all callers that may follow a topic, and gives a revoked one nothing more', () =>
  run(async ({ cluster, gateways, operator }) => {
    const news = await operator.topic('news');
    const loops = await Promise.all(
      range(20).map(async (index) => {
        await operator.admin.grant(`user${index}`, ['read'], 'news');
        const topic = await (await gateways.connect(shop, `user${index}`)).topic('news');
        return follow((signal) => topic.read({ signal }));
      }),
    );
    const publish = async (value: string, receivers = loops): Promise<void> => {
      await news.publish(value);
      await cluster.until(() => receivers.every(({ items }) => String(items.at(-1)?.value) === value));
    };
    await publish('a');
    await cluster.advance(500);
    const onResponse = jest.spyOn(Sessions.prototype, 'onResponse');
    await publish('b');
    await publish('c');
    expect(onResponse).toHaveBeenCalledTimes(2);

    // They share one entry of the log.
    const [revoked, ...others] = loops;
    await Promise.all([operator.admin.revoke('user0', ['read'], 'news'), publish('secret', others)]);
    expect(await revoked?.ended).toMatchObject({ code: 'FORBIDDEN' });
    const seen = loops.map(({ items }) => items.map(({ value }) => value).join());
    expect(seen).toEqual(['a,b,c', ...others.map(() => 'a,b,c,secret')]);
  }));

it('copies a long message at most twice where code decides who reads, and still asks that code for each caller', () => {
  const banned = new Set<string>();
  const service = shop.allow('*', ({ caller }) => !banned.has(caller));
  const script = async ({ cluster, gateways, operator }: Fixture): Promise<void> => {
    const news = await operator.topic('news');
    await operator.admin.grant('*', ['read'], 'news');
    const loops = await Promise.all(
      range(10).map(async (index) => {
        const topic = await (await gateways.connect(service, `user${index}`)).topic('news');
        return follow((signal) => topic.read({ signal }));
      }),
    );
    await cluster.advance(500);
    const [onResponse, ask] = [
      jest.spyOn(Sessions.prototype, 'onResponse'),
      jest.spyOn(Sessions.prototype, 'sendQuery'),
    ];
    const values = ['a'.repeat(5000), 'b'.repeat(5000), 'c'];
    for (const value of values) {
      await news.publish(value);
      await cluster.advance(500);
      banned.add('user0');
    }
    expect(loops.map(({ items }) => items.map(({ value }) => String(value)))).toEqual([
      [values[0]],
      ...range(9).map(() => values),
    ]);
    expect(await loops[0]?.ended).toMatchObject({ code: 'FORBIDDEN' });
    expect(onResponse.mock.calls.filter(([, { length }]) => length > 5000)).toHaveLength(4);
    expect(ask.mock.calls.map(([, name]) => name)).not.toContain('aeron.follow');
  };
  return run(script, 1, {}, service);
});

it('shares filtered events only among the connections of one caller, also when the first has left', () =>
  run(async ({ cluster, gateways, operator }) => {
    const clients = await Promise.all(['ann', 'ann', 'ann', 'bob'].map((name) => gateways.connect(shop, name)));
    const loops = clients.map(({ events }) => follow((signal) => events.read({ signal })));
    await cluster.advance(500);
    const onResponse = jest.spyOn(Sessions.prototype, 'onResponse');
    await operator.pay('ann');
    await cluster.advance(500);
    expect(onResponse).toHaveBeenCalledTimes(2);
    await clients[0]?.close();
    await Promise.all([operator.pay('bob'), operator.pay('ann')]);
    await cluster.advance(500);
    expect(loops.map(({ items }) => items.map(({ offset }) => offset))).toEqual([[0], [0, 2], [0, 2], [1]]);
  }));

it('reads a backlog with several queries in flight, then joins the shared read, unless the permission is revoked', () =>
  run(async ({ cluster, gateways, operator }) => {
    const news = await operator.topic('news');
    await Promise.all(range(3000).map(() => news.publish('x'.repeat(50))));
    const ask = jest.spyOn(Sessions.prototype, 'sendQuery');
    const open = async (name: string) => {
      await operator.admin.grant(name, ['read'], 'news');
      return (await gateways.connect(shop, name)).topic('news');
    };
    const [ann, bob] = [await open('ann'), await open('bob')];
    const { items } = follow((signal) => ann.read({ signal }));
    await cluster.until(() => items.length === 3000);
    await news.publish('live');
    await cluster.until(() => items.length > 3000);
    expect(items.map(({ offset }) => offset)).toEqual(range(3001));
    const [, first, second] = ask.mock.calls.map(([, , input]) => input);
    expect(second).toEqual({ ...first, reader: expect.any(Number) });
    expect(ask.mock.calls.filter(([, name]) => name === 'aeron.stop')).not.toEqual([]);

    const readUntilRevoked = async (): Promise<void> => {
      for await (const { offset } of bob.read()) {
        expect(offset).toBeLessThan(2000);
        await (offset === 300 ? operator.admin.revoke('bob', ['read'], 'news') : undefined);
      }
    };
    await expect(readUntilRevoked()).rejects.toMatchObject({ code: 'FORBIDDEN' });
  }));

/** A client that may read all topics, and chooses when each of its loops asks. */
async function openRawFollower({ cluster, gateways, operator }: Fixture) {
  await operator.admin.grant('eve', ['read'], '*');
  const lengths: number[] = [];
  const onFrame = (frame: Uint8Array) => frame[0] === RESPONSE_FRAME && lengths.push(frame.length);
  const socket = gateways.open({ onOpen: () => undefined, onFrame, onClose: () => undefined });
  socket.send(encodeControlFrame({ type: 'open', token: 'eve' }));
  await cluster.advance(1000);
  socket.send(encodeControlFrame({ type: 'begin', round: 1 }));
  const ask = (topic: string, reader: number): void => {
    const input = { topic, from: 'start', maxBytes: 1, only: null, reader, consumer: null, epoch: 0 };
    socket.send(encodeFrame(QUERY_FRAME, encode([QUERY, reader, 'aeron.read', input])));
  };
  return { socket, lengths, ask };
}

it('keeps the session of the gateway when one caller makes many shared reads catch up concurrently', () => {
  const script = async (fixture: Fixture): Promise<void> => {
    const { cluster, operator } = fixture;
    const { lengths, ask } = await openRawFollower(fixture);
    const topics = await Promise.all(range(60).map((index) => operator.topic(`t${index}`)));
    const askAll = () => topics.map((_, index) => ask(`t${index}`, index));
    const onLeader = jest.spyOn(Sessions.prototype, 'onLeader');
    askAll();
    await cluster.advance(500);
    await Promise.all(topics.map((topic) => topic.publish('a')));
    await cluster.until(() => lengths.length === topics.length);
    lengths.length = 0;
    await Promise.all(topics.map((topic) => topic.publish('x'.repeat(7000))));
    askAll();
    await cluster.until(() => lengths.length === topics.length || onLeader.mock.calls.length > 0);
    expect(onLeader).not.toHaveBeenCalled();
    expect(Math.min(...lengths)).toBeGreaterThan(7000);
  };
  return run(script, 1, { 'aeron.cluster.service.egress.queue.bytes': '128k' });
});

it('copies a shared message for the loops of a connection only as fast as that reads', () =>
  run(async (fixture) => {
    const { cluster, operator } = fixture;
    const { socket, lengths, ask } = await openRawFollower(fixture);
    const news = await operator.topic('news');
    const askAll = () => range(200).map((reader) => ask('news', reader));
    askAll();
    await news.publish('a');
    await cluster.until(() => lengths.length === 200);
    askAll();
    socket.toClient.setPaused(true);
    await news.publish('x'.repeat(7000));
    await cluster.advance(500);
    expect(socket.toClient.length / 1024 ** 2).toBeCloseTo(1, 1);
    socket.toClient.setPaused(false);
    await cluster.until(() => lengths.length === 400);
  }));

it('starts more shared reads than fit into its window, and stops them all when their caller disconnects', () =>
  run(async (fixture) => {
    const { cluster, operator } = fixture;
    const { socket, lengths, ask } = await openRawFollower(fixture);
    const topics = await Promise.all(range(150).map((index) => operator.topic(`t${index}`)));
    topics.forEach((_, index) => void ask(`t${index}`, index));
    await cluster.advance(2000);
    await topics.at(-1)?.publish('a');
    await cluster.until(() => lengths.length === 1);
    socket.close();
    await cluster.advance(2000);
    const onResponse = jest.spyOn(Sessions.prototype, 'onResponse');
    await Promise.all(topics.map((topic) => topic.publish('b')));
    await cluster.advance(500);
    expect(onResponse).not.toHaveBeenCalled();
  }));

it('sends a short response before the long ones that wait for the stream of the gateway', () =>
  run(async ({ cluster, gateways }) => {
    const light = await gateways.connect(shop, 'light');
    const readers = await Promise.all(range(80).map((index) => gateways.connect(shop, `reader${index}`)));
    // Only the stream towards the gateway stops, because its status messages are lost.
    const { filters } = cluster.world.network;
    filters.push(({ content, targetHost }) => targetHost !== 'clients' && content.length < 80);
    let pageCount = 0;
    const pages = Promise.all(readers.map((each) => each.page().then(() => pageCount++)));
    await cluster.advance(500);
    const countBefore = light.whoAmI().then(() => pageCount);
    await cluster.advance(500);
    filters.pop();
    expect(await countBefore).toBeLessThan(30);
    await pages;
  }));
