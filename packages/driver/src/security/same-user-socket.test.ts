// SPDX-License-Identifier: Apache-2.0
import { randomBytes } from 'node:crypto';
import { FrameType, RttMeasurementFlyweight, SETUP_BLOCK_LENGTH, SetupFlyweight } from '@aeron/codecs/internal';
import { AtomicBuffer, type DatagramSocket, type SocketAddress, type SocketOwner } from '@aeron/core/internal';
import { CLOSED_GRACE_NS, OWNER_MAX_AGE_NS } from './local-peers.ts';
import { SameUserSocket } from './same-user-socket.ts';

const at = (port: number, address = '127.0.0.1'): SocketAddress => ({ family: 'IPv4', address, port });
type Bound = SocketOwner & { address: string; port: number };
const own = (port: number, address = '127.0.0.1'): Bound => ({ address, port, otherUserId: undefined });
const foreign = (port: number, address = '127.0.0.1'): Bound => ({ address, port, otherUserId: 1001 });
const DATA = new Uint8Array(32).fill(1, 6, 7);
const setup = Object.assign(new SetupFlyweight().wrap(AtomicBuffer.allocate(SETUP_BLOCK_LENGTH), 0), {
  type: FrameType.SETUP,
  sessionId: 7,
  streamId: 8,
});

function fixture(owners: Bound[], bind = at(9000)) {
  const machine = { owners, nowNs: 0, readCount: 0, isBroken: false };
  const socketOwner = jest.fn((_: unknown, target: { address: string; port: number }) => {
    machine.readCount++;
    if (machine.isBroken) {
      throw new Error('EMFILE');
    }
    return machine.owners.find(({ address, port }) => address === target.address && port === target.port);
  });
  const [log, onReadable] = [jest.fn(), jest.fn()];
  const peers = { clock: { nanoTime: () => machine.nowNs }, socketOwner, logger: { log }, warnings: new Set() };
  const sent: Uint8Array[] = [];
  const [reconnect, close] = [jest.fn(), jest.fn()];
  let arriving = { bytes: DATA as Uint8Array, source: at(0) };
  const inner: Partial<DatagramSocket> = {
    localAddress: bind,
    reconnect,
    close,
    send: (bytes) => sent.push(bytes.slice()),
    sendBatch: (bytes) => sent.push(bytes.slice()),
    poll(handler, context, _, onBatch) {
      const { bytes, source } = arriving;
      const datagram = [bytes, 0, bytes.length, source.address, source.port, context] as const;
      return Number(onBatch?.(...datagram, bytes.length) || handler(...datagram));
    },
  };
  const socket = new SameUserSocket(inner as DatagramSocket, { bind, onReadable }, { peers, randomBytes });
  /** Returns the frame types that the driver gets. As the driver does, it holds each SETUP. */
  const receive = (bytes: Uint8Array, source: SocketAddress, isBatch = false) => {
    const types: unknown[] = [];
    const handler = (frame: Uint8Array) =>
      (frame[6] === FrameType.SETUP && socket.holdSetup(setup, source)) || types.push(frame[6]) > 0;
    arriving = { bytes, source };
    socket.poll(handler, 0, 1, isBatch ? handler : undefined);
    return types;
  };
  return { machine, peers, socket, sent, receive, log, onReadable, reconnect, close };
}

it.each([
  ['its own user', [own(5)], at(5), true],
  ['its own user, at a mapped address', [own(5)], at(5, '::ffff:127.0.0.1'), true],
  ['its own user on IPv6', [own(5, '::1'), foreign(5)], at(5, '::1'), true],
  ['another user', [foreign(5), own(6)], at(5), false],
  ['another user, beside its own at that port', [own(5), foreign(5, '127.0.0.2')], at(5, '127.0.0.2'), false],
  ['another user, at a mapped address', [own(5, '::'), foreign(5)], at(5, '::ffff:127.0.0.1'), false],
  ['another user at an outer address', [foreign(5, '192.0.2.1')], at(5, '192.0.2.1'), false],
  ['nobody', [own(6)], at(5), false],
])('exchanges datagrams with a port of %s: %#', (_, owners, peer, isAllowed) => {
  const { socket, sent, receive, onReadable } = fixture(owners);
  socket.send(DATA, 0, DATA.length, peer);
  socket.sendBatch(DATA, 0, Int32Array.of(DATA.length), 1, peer);
  const received = [...receive(DATA, peer), ...receive(DATA, peer, true)];
  expect([sent.length, received.length, onReadable.mock.calls.length]).toEqual(isAllowed ? [2, 2, 0] : [0, 0, 2]);
});

it('leaves other machines alone', () => {
  const { socket, sent, receive } = fixture([], at(0, '0.0.0.0'));
  socket.send(DATA, 0, DATA.length, at(5, '192.0.2.1'));
  socket.send(DATA, 0, DATA.length, at(5));
  expect([sent.length, receive(setup.buffer.bytes, at(5, '192.0.2.1'))]).toEqual([1, [FrameType.SETUP]]);
});

it('uses a SETUP only after its source has echoed the right number, and only once', () => {
  const { sent, receive } = fixture([own(5)]);
  expect(receive(setup.buffer.bytes, at(5))).toEqual([]);
  const echo = sent[0] as Uint8Array;
  const request = new RttMeasurementFlyweight().wrap(new AtomicBuffer(echo.slice()), 0);
  expect([request.sessionId, request.streamId, request.replyFlag]).toEqual([7, 8, true]);
  request.echoTimestampNs ^= 1n;
  expect(receive(request.buffer.bytes, at(5))).toEqual([FrameType.RTTM]);
  expect([receive(echo, at(5)), receive(echo, at(5))]).toEqual([[FrameType.SETUP], [FrameType.RTTM]]);
});

it('holds each SETUP, also the first one after it has released another', () => {
  const { sent, receive } = fixture([own(5)]);
  receive(setup.buffer.bytes, at(5));
  expect([receive(sent[0] as Uint8Array, at(5)), receive(setup.buffer.bytes, at(5))]).toEqual([[FrameType.SETUP], []]);
});

it('takes only a whole RTTM frame for an echo', () => {
  const { sent, receive } = fixture([own(5)]);
  receive(setup.buffer.bytes, at(5));
  const echo = sent[0] as Uint8Array;
  const others = [echo.with(6, FrameType.DATA), echo.with(7, 1), echo.subarray(0, -1), Uint8Array.of(...echo, 0)];
  expect([...others, echo].flatMap((bytes) => receive(bytes, at(5)))).toEqual([
    FrameType.DATA,
    FrameType.RTTM,
    FrameType.RTTM,
    FrameType.RTTM,
    FrameType.SETUP,
  ]);
});

it('puts no byte of a received frame into its request for an echo', () => {
  const { sent, receive } = fixture([own(5)]);
  receive(setup.buffer.bytes, at(5));
  receive((sent[0] as Uint8Array).slice().fill(0xff, 8), at(5));
  receive(setup.buffer.bytes, at(5));
  const request = new RttMeasurementFlyweight().wrap(new AtomicBuffer(sent[1] as Uint8Array), 0);
  expect([request.receptionDeltaNs, request.receiverId]).toEqual([0, 0n]);
});

it('holds 1024 SETUPs, and then forgets the oldest', () => {
  const { sent, receive } = fixture([own(5)]);
  for (let i = 0; i <= 1024; i++) {
    receive(setup.buffer.bytes, at(5));
  }
  expect(sent.slice(0, 2).flatMap((echo) => receive(echo, at(5)))).toEqual([FrameType.RTTM, FrameType.SETUP]);
});

it('checks the owner of the address that it is connected to, also after a reconnect', () => {
  const { socket, sent, reconnect } = fixture([own(5), foreign(6)]);
  const sentCounts = [5, 6].map((port) => {
    socket.reconnect(at(port));
    socket.send(DATA, 0, DATA.length);
    socket.send(DATA, 0, DATA.length, at(5));
    return sent.splice(0).length;
  });
  expect([sentCounts, reconnect.mock.calls]).toEqual([
    [2, 0],
    [[at(5)], [at(6)]],
  ]);
});

it('passes on a batch as a whole', () => {
  const poll: DatagramSocket['poll'] = (_, context, __, onBatch) =>
    Number(onBatch?.(DATA, 0, 32, '127.0.0.1', 5, context, 16));
  const dependencies = { peers: fixture([own(5)]).peers, randomBytes };
  const socket = new SameUserSocket(
    { poll, localAddress: at(9000) } as DatagramSocket,
    { bind: at(9000) },
    dependencies,
  );
  const onBatch = jest.fn(() => true);
  expect([socket.poll(jest.fn(), 3, 1, onBatch), onBatch.mock.calls]).toEqual([
    1,
    [[DATA, 0, 32, '127.0.0.1', 5, 3, 16]],
  ]);
});

it('shows the properties of the socket that it wraps, and closes it', () => {
  const properties = {
    state: 'failed',
    error: new Error('bind'),
    localAddress: at(9000),
    isReconnecting: true,
    reconnectError: new Error('connect'),
    receiveBufferLength: 1,
    sendBufferLength: 2,
    droppedCount: 3,
    maxBatchSize: 4,
    burstLength: 5,
  };
  const { peers, socket: plain, close } = fixture([]);
  const inner = { ...properties, maxLengthTo: () => 1400, setDontFragment: jest.fn() };
  const socket = new SameUserSocket(inner as unknown as DatagramSocket, { bind: at(9000) }, { peers, randomBytes });
  expect(Object.keys(properties).map((name) => Reflect.get(socket, name))).toEqual(Object.values(properties));
  socket.setDontFragment?.(true);
  expect([socket.maxLengthTo?.(at(5)), inner.setDontFragment.mock.calls]).toEqual([1400, [[true]]]);
  plain.close();
  expect([plain.maxLengthTo, close.mock.calls.length]).toEqual([undefined, 1]);
});

describe('a port that another user has taken over', () => {
  const takenOver = () => {
    const all = fixture([own(5)]);
    all.receive(DATA, at(5));
    all.machine.owners = [foreign(5)];
    return all;
  };

  it('can start no stream', () => {
    const { sent, receive, log, onReadable } = takenOver();
    expect([receive(setup.buffer.bytes, at(5)), receive(sent[0] as Uint8Array, at(5))]).toEqual([[], []]);
    expect(onReadable).toHaveBeenCalledTimes(1);
    expect(log.mock.calls).toMatchObject([['OTHER_USER', { fields: { uid: 1001 } }]]);
  });

  it('gets no new stream', () => {
    const { socket, sent } = takenOver();
    socket.send(setup.buffer.bytes, 0, SETUP_BLOCK_LENGTH, at(5));
    expect(sent).toEqual([]);
  });

  it('soon gets nothing', () => {
    const { machine, socket, sent } = takenOver();
    machine.nowNs += OWNER_MAX_AGE_NS;
    socket.send(DATA, 0, DATA.length, at(5));
    expect(sent).toEqual([]);
  });
});

it('accepts the last datagrams of a closed socket for a moment, unless its port is taken', () => {
  const { machine, receive } = fixture([own(5), own(6)]);
  const counts = () => [5, 6].map((port) => receive(DATA, at(port)).length);
  counts();
  Object.assign(machine, { owners: [foreign(6)], nowNs: 2 * OWNER_MAX_AGE_NS });
  expect(counts()).toEqual([1, 0]);
  machine.nowNs += CLOSED_GRACE_NS;
  expect(counts()).toEqual([0, 0]);
});

it('ends the grace of a closed socket on time, however often the owners are read', () => {
  const { machine, receive } = fixture([own(5)]);
  receive(DATA, at(5));
  const endNs = machine.nowNs + OWNER_MAX_AGE_NS + CLOSED_GRACE_NS;
  machine.owners = [];
  const counts = [endNs - CLOSED_GRACE_NS, endNs - OWNER_MAX_AGE_NS].map((nowNs) => {
    machine.nowNs = nowNs;
    return receive(DATA, at(5)).length;
  });
  const isInGrace = [endNs - 1, endNs].map((nowNs) => {
    machine.nowNs = nowNs;
    return receive(DATA, at(5)).length === 1;
  });
  expect([...counts, ...isInGrace]).toEqual([1, 1, true, false]);
});

it('admits nobody while the owners cannot be read, and says so once', () => {
  const { machine, receive, log } = fixture([own(5)]);
  receive(DATA, at(5));
  Object.assign(machine, { isBroken: true, nowNs: 2 * OWNER_MAX_AGE_NS });
  expect([receive(DATA, at(5)), receive(DATA, at(5))]).toEqual([[], []]);
  expect(log.mock.calls.map(([code]) => code)).toEqual(['OTHER_USER']);
});

it('warns once of each other user, and of at most 16', () => {
  const ports = Array.from({ length: 20 }, (_, index) => 5 + index);
  const { receive, log } = fixture(ports.map((port) => ({ ...foreign(port), otherUserId: port })));
  for (const port of ports) {
    receive(DATA, at(port));
    receive(DATA, at(port));
  }
  expect(log.mock.calls.map(([, text]) => text.fields.uid)).toEqual(ports.slice(0, 16));
});

it('asks rarely about a known peer, and finds a new one at once, also in a flood from unknown ports', () => {
  const { machine, receive } = fixture([own(5)]);
  for (let i = 0; i < 10_000; i++, machine.nowNs += 100_000) {
    receive(DATA, at(5));
  }
  expect(machine.readCount).toBe(4);
  for (let i = 0; i < 100; i++) {
    receive(DATA, at(7));
  }
  machine.owners = [own(7)];
  expect(receive(DATA, at(7))).toHaveLength(1);
});

it.each([
  ['127.0.0.3', '127.0.0.2', '127.0.0.3'],
  ['0.0.0.0', '127.0.0.2', '127.0.0.1'],
  ['::', '::ffff:127.0.0.2', '127.0.0.1'],
  ['::', '::1', '::1'],
])('asks with the address from which a socket on %s sends to %s', (bound, peer, address) => {
  const { peers, receive } = fixture([], at(9000, bound));
  receive(DATA, at(5, peer));
  expect(peers.socketOwner.mock.calls[0]?.[0]).toEqual({ address, port: 9000 });
});

it('reads the owners once for many batches to a peer', () => {
  const { machine, socket, sent } = fixture([own(5)]);
  for (let i = 0; i < 10; i++) {
    socket.sendBatch(DATA, 0, Int32Array.of(DATA.length), 1, at(5));
  }
  expect([sent.length, machine.readCount]).toEqual([10, 1]);
});
