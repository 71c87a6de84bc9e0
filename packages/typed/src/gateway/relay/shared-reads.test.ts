// SPDX-License-Identifier: Apache-2.0
import {
  decode,
  encode,
  encodeControlFrame,
  encodeFrame,
  QUERY,
  QUERY_FRAME,
  READ_RESULT,
  responseFields,
} from '@aeron/service-protocol/internal';
import { encodeRecord } from '@aeron/service-protocol/wire/records';
import { Relay } from './relay.ts';
import type { UpstreamListener } from './relay-dependencies.ts';

const OWN_SESSION = 0;
const start = { offset: 0, fingerprint: 0 };
const next = { offset: 1, fingerprint: 1 };
const READ = { from: 'now', maxBytes: 1, only: null, consumer: null, epoch: 0 };
const records = encodeRecord({ key: undefined, id: undefined, headers: {}, value: Buffer.of(1), isPacked: false });
const ONE_MESSAGE = READ_RESULT.pack({
  start,
  next,
  batches: [{ offset: 0, timeMs: 0, fingerprint: 1, records }],
});
const range = (length: number) => Array.from({ length }, (_, index) => index);

/** A relay whose leader and clock the test controls. */
function open() {
  const fixture = { nowMs: 0, sendMs: 0, hasCapacity: true, served: [] as string[], closeCount: 0 };
  const pendingQueries: { sessionId: number; id: number; name: string; topic: string }[] = [];
  const timers: (() => void)[] = [];
  let leader!: UpstreamListener;
  let [lastId, random] = [0, 0];
  const after = (delayMs: number, run: () => void) => {
    timers.push(...(delayMs <= 1 ? [run] : []));
    return () => undefined;
  };
  const host = { nowMs: () => fixture.nowMs, randomInt32: () => ++random, after, report: console.error };
  const relay = new Relay(host, (listener) => {
    leader = listener;
    return {
      unavailableReason: undefined,
      incarnationId: 'incarnation',
      maxRequestBytes: 100_000,
      openSession: () => fixture.hasCapacity,
      closeSession: () => fixture.hasCapacity && ++fixture.closeCount > 0,
      offer(sessionId, message) {
        const [, id, name, { topic }] = decode(message) as [number, number, string, { topic: string }];
        return fixture.hasCapacity && pendingQueries.push({ sessionId, id, name, topic }) > 0;
      },
      close: async () => undefined,
    };
  });
  expect(relay.unavailableReason).toBeUndefined();
  leader.onLeader(OWN_SESSION, true);
  const respond = (query: (typeof pendingQueries)[number] | undefined, result: unknown) =>
    query && leader.onResponse(query.sessionId, encode(responseFields(query.id, { code: null, result })));
  const connect = (caller: string) => {
    const send = (): void => {
      fixture.nowMs += fixture.sendMs;
      fixture.served.push(caller);
    };
    const peer = { bufferedLength: 0, send, pause: jest.fn(), resume: jest.fn(), close: jest.fn() };
    const connection = relay.accept(caller, peer);
    leader.onOpened(++lastId, lastId);
    connection.onFrame(encodeControlFrame({ type: 'begin', round: 1 }));
    fixture.served.length = 0;
    const sendQuery = (name: string, input: object) =>
      connection.onFrame(encodeFrame(QUERY_FRAME, encode([QUERY, 1, name, input])));
    const follow = (topic: string, reader = 1, hasSameVisibility = true): void => {
      fixture.nowMs += 1;
      sendQuery('aeron.read', { ...READ, topic, reader });
      respond(pendingQueries.pop(), { start, end: start, audience: 1, hasSameVisibility });
    };
    return { connection, peer, sendQuery, follow };
  };
  const turn = (): void => {
    fixture.nowMs += 1;
    timers.splice(0).forEach((run) => void run());
  };
  /** Takes all queries in their order, as a leader at which no message arrives. @returns their topics. */
  const drain = (): string[] => {
    const topics: string[] = [];
    for (let query = pendingQueries.shift(); query !== undefined; query = pendingQueries.shift()) {
      topics.push(query.topic);
      respond(query.name === 'aeron.stop' ? query : undefined, null);
      turn();
    }
    return topics;
  };
  return { fixture, leader, pendingQueries, response: respond, connect, turn, drain };
}

it.each([
  [1 / 16, 16],
  [2, 1],
])('if a delivery takes %d ms, a time slice has %d of them, and the callers alternate', (sendMs, count) => {
  const { fixture, pendingQueries, response, connect, turn } = open();
  [...Array(100).fill('many'), 'one'].forEach((caller) => void connect(caller).follow('news'));
  fixture.sendMs = sendMs;
  response(pendingQueries.pop(), ONE_MESSAGE);
  expect(fixture.served).toHaveLength(count);
  turn();
  expect(fixture.served.length).toBeLessThanOrEqual(2 * count + 1);
  turn();
  expect(fixture.served).toContain('one');
  range(100).forEach(turn);
  expect(fixture.served).toHaveLength(101);
});

it('the followers of a topic do not wait for the many callers of another', () => {
  const { fixture, pendingQueries, response, connect, turn } = open();
  range(100).forEach((index) => void connect(`page${index}`).follow('crowded'));
  ['alice', 'bob'].forEach((caller) => void connect(caller).follow('news'));
  fixture.sendMs = 2;
  pendingQueries.splice(0).forEach((query) => void response(query, ONE_MESSAGE));
  range(8).forEach(turn);
  expect(fixture.served).toContain('bob');
});

it('a reference gives no cached message beyond its end, and waits only briefly for the fetch of another caller', () => {
  const { fixture, pendingQueries, response, connect, turn } = open();
  const later = { offset: 2, fingerprint: 1 };
  const resultOf = (end: typeof next, bytes: Uint8Array) =>
    READ_RESULT.pack({ start, next: end, batches: [{ offset: 0, timeMs: 0, fingerprint: 1, records: bytes }] });
  ['held', 'alice', 'bob', 'eve'].forEach((caller) => void connect(caller).follow('news', 1, false));
  const [held, alice, bob, eve] = pendingQueries.splice(0);
  response(held, resultOf(later, Buffer.of()));
  fixture.nowMs += 100;
  response(alice, resultOf(later, Buffer.of()));
  response(bob, resultOf(later, Buffer.of()));
  response(eve, resultOf(next, Buffer.of()));
  response(pendingQueries.pop(), resultOf(later, Buffer.concat([records, records])));
  turn();
  expect(fixture.served).toEqual(['alice', 'bob']);
  expect(pendingQueries.map(({ sessionId }) => sessionId)).toEqual([held?.sessionId, eve?.sessionId]);
});

it('a caller starts only a few loops at a time, and a response or a closed connection makes space', () => {
  const { pendingQueries, response, connect, turn } = open();
  const [first, second] = [connect('eve'), connect('eve')];
  for (const { sendQuery } of [first, second]) {
    range(20).forEach((reader) => void sendQuery('aeron.read', { ...READ, topic: 'news', reader }));
  }
  const followCount = (): number => {
    turn();
    return pendingQueries.filter(({ name }) => name === 'aeron.follow').length;
  };
  expect(followCount()).toBe(16);
  response(pendingQueries[0], { start, end: start, audience: 1, hasSameVisibility: true });
  expect(followCount()).toBe(17);
  first.connection.close();
  expect(followCount()).toBe(33);
});

it('followers that wait long for their turn still get a message from the shared read', () => {
  const { fixture, pendingQueries, response, connect, turn } = open();
  const [first] = range(10).map((index) => {
    const page = connect(`page${index}`);
    page.follow('news');
    return page;
  });
  fixture.sendMs = 4000;
  response(pendingQueries.pop(), ONE_MESSAGE);
  fixture.sendMs = 0;
  fixture.nowMs += 10;
  first?.sendQuery('aeron.read', { ...READ, topic: 'news', reader: 1 });
  response(pendingQueries.pop(), READ_RESULT.pack({ start: next, next, batches: [] })); // each response trims the tail
  turn();
  expect(fixture.served).toHaveLength(10);
});

it('followers share the message that has come together with a change of their audience', () => {
  const { fixture, leader, pendingQueries, response, connect, turn } = open();
  range(10).forEach((index) => void connect(`page${index}`).follow('news'));
  leader.onResponse(
    OWN_SESSION,
    encode(responseFields(pendingQueries.pop()?.id ?? 0, { code: 'FENCED', message: '' })),
  );
  turn();
  pendingQueries
    .splice(0)
    .forEach((query) => void response(query, { start, end: next, audience: 2, hasSameVisibility: true }));
  expect(pendingQueries).toMatchObject([{ sessionId: OWN_SESSION, name: 'aeron.read' }]);
  response(pendingQueries.pop(), ONE_MESSAGE);
  expect(fixture.served).toHaveLength(10);
});

it('a flood of frames waits for the time of its caller, while another caller is served immediately', () => {
  const { fixture, connect, turn } = open();
  const [eve, alice] = [connect('eve'), connect('alice')];
  fixture.sendMs = 1 / 8;
  for (const { connection } of [...range(100).map(() => eve), alice]) {
    connection.onFrame(encodeControlFrame({ type: 'ping' }));
  }
  expect([fixture.served.indexOf('alice'), eve.peer.pause.mock.calls.length]).toEqual([8, 1]);
  range(20).forEach(turn);
  expect([fixture.served.length, eve.peer.resume.mock.calls.length]).toEqual([101, 1]);
});

it.each([
  ['stay', 1200],
  ['hang up', 150],
])('a shared read does not wait for 1,000 reads of callers that %s', (kind, maxCount) => {
  const { connect, drain } = open();
  for (const round of range(10)) {
    const { connection, follow } = connect(`guest${round % 4}`);
    range(100).forEach((index) => void follow(`room${round}-${index}`, index));
    if (kind === 'hang up') {
      connection.close();
    }
  }
  connect('alice').follow('news');
  const topics = drain();
  expect(topics.slice(0, 80)).toContain('news');
  expect(topics.length).toBeLessThan(maxCount);
  expect(topics.filter(Boolean)).toHaveLength(kind === 'stay' ? 1001 : 65);
});

it('the reads that a lost leader has not acknowledged take no space at the next one', () => {
  const { leader, pendingQueries, connect, drain } = open();
  const { follow } = connect('eve');
  range(100).forEach((index) => void follow(`room${index}`, index));
  pendingQueries.length = 0;
  leader.onLeader(OWN_SESSION, false);
  connect('alice').follow('news');
  expect(drain()).toEqual(['news']);
});

it('a query or a session that is cancelled before it was sent leaves its queue', () => {
  const { fixture, pendingQueries, connect, turn } = open();
  const { follow, sendQuery } = connect('eve');
  fixture.hasCapacity = false;
  follow('news');
  sendQuery('aeron.stop', { reader: 1 });
  connect('eve').connection.close();
  fixture.hasCapacity = true;
  turn();
  expect([pendingQueries.map(({ name }) => name), fixture.closeCount]).toEqual([['aeron.stop'], 0]);
});
