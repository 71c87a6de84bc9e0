// SPDX-License-Identifier: Apache-2.0
import {
  answerFields,
  decode,
  encode,
  encodeControlFrame,
  frameOf,
  QUERY,
  QUERY_FRAME,
  READ_RESULT,
} from '@aeron/thin-client/internal';
import { encodeRecord } from '@aeron/thin-client/wire/records';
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
  runs: [{ offset: 0, timeMs: 0, fingerprint: 1, records }],
});
const range = (length: number) => Array.from({ length }, (_, index) => index);

/** A relay whose leader and clock are the test. */
function open() {
  const scene = { nowMs: 0, sendMs: 0, hasRoom: true, served: [] as string[], closeCount: 0 };
  const asked: { sessionId: number; id: number; name: string; topic: string }[] = [];
  const timers: (() => void)[] = [];
  let leader!: UpstreamListener;
  let [lastId, random] = [0, 0];
  const after = (delayMs: number, run: () => void) => {
    timers.push(...(delayMs <= 1 ? [run] : []));
    return () => undefined;
  };
  const host = { nowMs: () => scene.nowMs, randomInt32: () => ++random, after, report: console.error };
  const relay = new Relay(host, (listener) => {
    leader = listener;
    return {
      obstacle: undefined,
      incarnationId: 'incarnation',
      maxRequestBytes: 100_000,
      openSession: () => scene.hasRoom,
      closeSession: () => scene.hasRoom && ++scene.closeCount > 0,
      offer(sessionId, message) {
        const [, id, name, { topic }] = decode(message) as [number, number, string, { topic: string }];
        return scene.hasRoom && asked.push({ sessionId, id, name, topic }) > 0;
      },
      close: async () => undefined,
    };
  });
  expect(relay.obstacle).toBeUndefined();
  leader.onLeader(OWN_SESSION, true);
  const answer = (query: (typeof asked)[number] | undefined, result: unknown) =>
    query && leader.onAnswer(query.sessionId, encode(answerFields(query.id, { code: null, result })));
  const connect = (caller: string) => {
    const send = (): void => {
      scene.nowMs += scene.sendMs;
      scene.served.push(caller);
    };
    const peer = { bufferedLength: 0, send, pause: jest.fn(), resume: jest.fn(), close: jest.fn() };
    const connection = relay.accept(caller, peer);
    leader.onOpened(++lastId, lastId);
    connection.onFrame(encodeControlFrame({ type: 'begin', round: 1 }));
    scene.served.length = 0;
    const ask = (name: string, input: object) =>
      connection.onFrame(frameOf(QUERY_FRAME, encode([QUERY, 1, name, input])));
    const follow = (topic: string, reader = 1, isReadAlike = true): void => {
      scene.nowMs += 1;
      ask('aeron.read', { ...READ, topic, reader });
      answer(asked.pop(), { start, end: start, audience: 1, isReadAlike });
    };
    return { connection, peer, ask, follow };
  };
  const turn = (): void => {
    scene.nowMs += 1;
    timers.splice(0).forEach((run) => void run());
  };
  /** Takes all queries in their order, as a leader at which no message arrives. @returns their topics. */
  const drain = (): string[] => {
    const topics: string[] = [];
    for (let query = asked.shift(); query !== undefined; query = asked.shift()) {
      topics.push(query.topic);
      answer(query.name === 'aeron.stop' ? query : undefined, null);
      turn();
    }
    return topics;
  };
  return { scene, leader, asked, answer, connect, turn, drain };
}

it.each([
  [1 / 16, 16],
  [2, 1],
])('if a delivery takes %d ms, a turn has %d of them, and the callers alternate', (sendMs, count) => {
  const { scene, asked, answer, connect, turn } = open();
  [...Array(100).fill('many'), 'one'].forEach((caller) => void connect(caller).follow('news'));
  scene.sendMs = sendMs;
  answer(asked.pop(), ONE_MESSAGE);
  expect(scene.served).toHaveLength(count);
  turn();
  expect(scene.served.length).toBeLessThanOrEqual(2 * count + 1);
  turn();
  expect(scene.served).toContain('one');
  range(100).forEach(turn);
  expect(scene.served).toHaveLength(101);
});

it('the followers of a topic do not wait for the many callers of another', () => {
  const { scene, asked, answer, connect, turn } = open();
  range(100).forEach((index) => void connect(`page${index}`).follow('crowded'));
  ['alice', 'bob'].forEach((caller) => void connect(caller).follow('news'));
  scene.sendMs = 2;
  asked.splice(0).forEach((query) => void answer(query, ONE_MESSAGE));
  range(8).forEach(turn);
  expect(scene.served).toContain('bob');
});

it('a reference gives no cached message beyond its end, and waits only briefly for the fetch of another caller', () => {
  const { scene, asked, answer, connect, turn } = open();
  const later = { offset: 2, fingerprint: 1 };
  const resultOf = (end: typeof next, bytes: Uint8Array) =>
    READ_RESULT.pack({ start, next: end, runs: [{ offset: 0, timeMs: 0, fingerprint: 1, records: bytes }] });
  ['held', 'alice', 'bob', 'eve'].forEach((caller) => void connect(caller).follow('news', 1, false));
  const [held, alice, bob, eve] = asked.splice(0);
  answer(held, resultOf(later, Buffer.of()));
  scene.nowMs += 100;
  answer(alice, resultOf(later, Buffer.of()));
  answer(bob, resultOf(later, Buffer.of()));
  answer(eve, resultOf(next, Buffer.of()));
  answer(asked.pop(), resultOf(later, Buffer.concat([records, records])));
  turn();
  expect(scene.served).toEqual(['alice', 'bob']);
  expect(asked.map(({ sessionId }) => sessionId)).toEqual([held?.sessionId, eve?.sessionId]);
});

it('a caller starts only a few loops at a time, and an answer or a closed connection makes room', () => {
  const { asked, answer, connect, turn } = open();
  const [first, second] = [connect('eve'), connect('eve')];
  for (const { ask } of [first, second]) {
    range(20).forEach((reader) => void ask('aeron.read', { ...READ, topic: 'news', reader }));
  }
  const followCount = (): number => {
    turn();
    return asked.filter(({ name }) => name === 'aeron.follow').length;
  };
  expect(followCount()).toBe(16);
  answer(asked[0], { start, end: start, audience: 1, isReadAlike: true });
  expect(followCount()).toBe(17);
  first.connection.close();
  expect(followCount()).toBe(33);
});

it('followers that wait long for their turn still get a message from the shared read', () => {
  const { scene, asked, answer, connect, turn } = open();
  const [first] = range(10).map((index) => {
    const page = connect(`page${index}`);
    page.follow('news');
    return page;
  });
  scene.sendMs = 4000;
  answer(asked.pop(), ONE_MESSAGE);
  scene.sendMs = 0;
  scene.nowMs += 10;
  first?.ask('aeron.read', { ...READ, topic: 'news', reader: 1 });
  answer(asked.pop(), READ_RESULT.pack({ start: next, next, runs: [] })); // each answer trims the tail
  turn();
  expect(scene.served).toHaveLength(10);
});

it('followers share the message that has come together with a change of their audience', () => {
  const { scene, leader, asked, answer, connect, turn } = open();
  range(10).forEach((index) => void connect(`page${index}`).follow('news'));
  leader.onAnswer(OWN_SESSION, encode(answerFields(asked.pop()?.id ?? 0, { code: 'FENCED', message: '' })));
  turn();
  asked.splice(0).forEach((query) => void answer(query, { start, end: next, audience: 2, isReadAlike: true }));
  expect(asked).toMatchObject([{ sessionId: OWN_SESSION, name: 'aeron.read' }]);
  answer(asked.pop(), ONE_MESSAGE);
  expect(scene.served).toHaveLength(10);
});

it('a flood of frames waits for the time of its caller, while another caller is served at once', () => {
  const { scene, connect, turn } = open();
  const [eve, alice] = [connect('eve'), connect('alice')];
  scene.sendMs = 1 / 8;
  for (const { connection } of [...range(100).map(() => eve), alice]) {
    connection.onFrame(encodeControlFrame({ type: 'ping' }));
  }
  expect([scene.served.indexOf('alice'), eve.peer.pause.mock.calls.length]).toEqual([8, 1]);
  range(20).forEach(turn);
  expect([scene.served.length, eve.peer.resume.mock.calls.length]).toEqual([101, 1]);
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

it('the reads that a lost leader has not confirmed take no room at the next one', () => {
  const { leader, asked, connect, drain } = open();
  const { follow } = connect('eve');
  range(100).forEach((index) => void follow(`room${index}`, index));
  asked.length = 0;
  leader.onLeader(OWN_SESSION, false);
  connect('alice').follow('news');
  expect(drain()).toEqual(['news']);
});

it('a query or a session that is cancelled before it was sent leaves its queue', () => {
  const { scene, asked, connect, turn } = open();
  const { follow, ask } = connect('eve');
  scene.hasRoom = false;
  follow('news');
  ask('aeron.stop', { reader: 1 });
  connect('eve').connection.close();
  scene.hasRoom = true;
  turn();
  expect([asked.map(({ name }) => name), scene.closeCount]).toEqual([['aeron.stop'], 0]);
});
