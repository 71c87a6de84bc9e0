// SPDX-License-Identifier: Apache-2.0
/**
 * Requirements for every datagram transport. All traffic stays on the loopback interface, which real and simulated
 * hosts have.
 */
import type { DatagramOptions, DatagramSocket, SocketAddress } from '../platform.ts';
import { eventually, type MakeSubject, pattern, type Subject, thrownCode, withSubject } from './subjects.ts';

const LOOPBACK: SocketAddress = { family: 'IPv4', address: '127.0.0.1', port: 0 };
const LOOPBACK_IPV6: SocketAddress = { family: 'IPv6', address: '::1', port: 0 };
/** macOS rejects a datagram that is longer than the send buffer, which is 9,216 bytes by default. */
const LARGE_BUFFER_SENDER = { bind: LOOPBACK, sendBufferLength: 262_144 };
/** Address of another machine. */
const REMOTE_ADDRESS: SocketAddress = { family: 'IPv4', address: '10.255.0.1', port: 40123 };
const DATAGRAM_COUNT = 1000;

interface Delivery {
  readonly content: Uint8Array;
  readonly address: string;
  readonly port: number;
  readonly context: number;
}

/** Defines the conformance tests for datagrams. They need a loopback interface with IPv4 and multicast. */
export function datagramsConformance(name: string, make: MakeSubject): void {
  describe(`datagrams: ${name}`, () => {
    opening(make);
    exchanging(make);
    sendingBatches(make);
    connecting(make);
    multicasting(make);
    describingTheHost(make);
  });
}

/** Opens sockets, waits until they are open, and closes them at the end of the test. */
async function openSocket(subject: Subject, options: DatagramOptions): Promise<DatagramSocket> {
  const socket = subject.platform.datagrams.open(options);
  await eventually(subject, 'socket opens', () => socket.state !== 'opening');
  if (socket.error !== undefined) {
    throw socket.error;
  }
  return socket;
}

function addressOf(socket: DatagramSocket): SocketAddress {
  if (socket.localAddress === undefined) {
    throw new Error('socket has no address');
  }
  return socket.localAddress;
}

function collect(socket: DatagramSocket, into: Delivery[], context = 0, limit = DATAGRAM_COUNT): number {
  return socket.poll(
    (buffer, offset, length, address, port, pollContext) =>
      into.push({ content: buffer.slice(offset, offset + length), address, port, context: pollContext }),
    context,
    limit,
  );
}

/** Retries a send until the socket accepts it. */
async function send(subject: Subject, socket: DatagramSocket, content: Uint8Array, to?: SocketAddress): Promise<void> {
  await eventually(
    subject,
    'datagram is accepted',
    () => socket.send(content, 0, content.length, to) === content.length,
  );
}

async function receive(subject: Subject, socket: DatagramSocket, count: number): Promise<Delivery[]> {
  const received: Delivery[] = [];
  await eventually(subject, `${count} datagrams arrive`, () => {
    collect(socket, received);
    return received.length >= count;
  });
  return received;
}

function closeAll(sockets: readonly DatagramSocket[]): void {
  for (const socket of sockets) {
    socket.close();
  }
}

function opening(make: MakeSubject): void {
  const test = withSubject(make);

  test('an open socket reports its port and its buffer lengths', async (subject) => {
    const socket = await openSocket(subject, { bind: LOOPBACK });
    expect(socket.state).toBe('open');
    expect(addressOf(socket)).toMatchObject({ family: 'IPv4', address: '127.0.0.1' });
    expect(addressOf(socket).port).toBeGreaterThan(0);
    expect(socket.receiveBufferLength).toBeGreaterThan(0);
    expect(socket.sendBufferLength).toBeGreaterThan(0);
    closeAll([socket]);
    expect(socket.state).toBe('closed');
  });

  test('socket buffers have at least the requested length', async (subject) => {
    const small = await openSocket(subject, { bind: LOOPBACK, receiveBufferLength: 32768, sendBufferLength: 32768 });
    const large = await openSocket(subject, { bind: LOOPBACK, receiveBufferLength: 131072, sendBufferLength: 131072 });
    expect(small.receiveBufferLength).toBeGreaterThanOrEqual(32768);
    expect(large.receiveBufferLength).toBeGreaterThan(small.receiveBufferLength);
    expect(large.sendBufferLength).toBeGreaterThan(small.sendBufferLength);
    closeAll([small, large]);
  });

  test('opening a socket on a used port fails, and the first socket is unaffected', async (subject) => {
    const first = await openSocket(subject, { bind: LOOPBACK });
    const second = subject.platform.datagrams.open({ bind: addressOf(first) });
    await eventually(subject, 'second socket fails', () => second.state !== 'opening');
    expect(second.state).toBe('failed');
    expect((second.error as { code?: string } | undefined)?.code).toBe('EADDRINUSE');
    expect(first.state).toBe('open');
    expect(second.send(pattern(1), 0, 1, addressOf(first))).toBe(0);
    closeAll([first, second]);
    const third = await openSocket(subject, { bind: addressOf(first) });
    closeAll([third]);
  });

  test('opening a socket on an address of another machine fails', async (subject) => {
    if (subject.platform.host.environment['WINEPREFIX'] !== undefined) {
      return; // Wine binds to any address
    }
    const socket = subject.platform.datagrams.open({ bind: { ...LOOPBACK, address: '198.51.100.7' } });
    await eventually(subject, 'socket fails', () => socket.state !== 'opening');
    expect((socket.error as { code?: string } | undefined)?.code).toBe('EADDRNOTAVAIL');
    closeAll([socket]);
  });

  test('a socket can be closed while opening, and twice, and is silent afterwards', async (subject) => {
    const socket = subject.platform.datagrams.open({ bind: LOOPBACK });
    closeAll([socket, socket]);
    await subject.pass();
    expect(socket.state).toBe('closed');
    expect(socket.send(pattern(1), 0, 1, { ...LOOPBACK, port: 9 })).toBe(0);
    expect(collect(socket, [])).toBe(0);
  });
}

function exchanging(make: MakeSubject): void {
  const test = withSubject(make);

  test('a datagram arrives with its content, source address and context', async (subject) => {
    const sender = await openSocket(subject, { bind: LOOPBACK });
    const receiver = await openSocket(subject, { bind: LOOPBACK });
    const content = pattern(100);
    expect(collect(receiver, [])).toBe(0);
    await eventually(subject, 'part is accepted', () => sender.send(content, 10, 50, addressOf(receiver)) === 50);
    const received: Delivery[] = [];
    let bytes = 0;
    await eventually(subject, 'datagram arrives', () => {
      bytes += collect(receiver, received, 17);
      return received.length > 0;
    });
    expect(bytes).toBe(50);
    expect(received).toEqual([
      { content: pattern(50, 10), address: '127.0.0.1', port: addressOf(sender).port, context: 17 },
    ]);
    closeAll([sender, receiver]);
  });

  test('the memory of a datagram can be reused as soon as send returns', async (subject) => {
    const sender = await openSocket(subject, { bind: LOOPBACK });
    const receiver = await openSocket(subject, { bind: LOOPBACK });
    const scratch = new Uint8Array(8);
    for (let i = 1; i <= 5; i++) {
      scratch.fill(i);
      expect(sender.send(scratch, 0, 8, addressOf(receiver))).toBe(8);
    }
    scratch.fill(0);
    const received = await receive(subject, receiver, 5);
    expect(received.map(({ content }) => content[0])).toEqual([1, 2, 3, 4, 5]);
    closeAll([sender, receiver]);
  });

  test('datagrams of any length up to the maximum arrive unchanged', async (subject) => {
    const sender = await openSocket(subject, LARGE_BUFFER_SENDER);
    const receiver = await openSocket(subject, { bind: LOOPBACK });
    for (const length of [0, 1, 31, 1408, 8192, 65507]) {
      await send(subject, sender, pattern(length, length), addressOf(receiver));
      const [delivery] = await receive(subject, receiver, 1);
      expect(Buffer.compare(delivery?.content ?? pattern(7), pattern(length, length))).toBe(0);
    }
    closeAll([sender, receiver]);
  });

  test('a datagram beyond the maximum length is rejected with a code', async (subject) => {
    const sender = await openSocket(subject, { bind: LOOPBACK });
    const call = (): unknown => sender.send(pattern(65508), 0, 65508, { ...LOOPBACK, port: 9 });
    expect(thrownCode(call)).toBe('EMSGSIZE');
    expect(call).toThrow('65508');
    closeAll([sender]);
  });

  test('a poll delivers up to its limit, and later polls the rest, in order', async (subject) => {
    const sender = await openSocket(subject, { bind: LOOPBACK });
    const receiver = await openSocket(subject, { bind: LOOPBACK });
    for (let i = 0; i < 10; i++) {
      await send(subject, sender, pattern(4, i), addressOf(receiver));
    }
    const received: Delivery[] = [];
    let polls = 0;
    await eventually(subject, 'all arrive', () => {
      const before = received.length;
      expect(collect(receiver, received, 0, 3)).toBe(4 * (received.length - before));
      expect(received.length - before).toBeLessThanOrEqual(3);
      polls++;
      return received.length === 10;
    });
    expect(polls).toBeGreaterThanOrEqual(4);
    expect(received.map(({ content }) => content[0])).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
    closeAll([sender, receiver]);
  });

  test('a burst without polls uses limited memory, and the delivered datagrams are intact', async (subject) => {
    const sender = await openSocket(subject, { bind: LOOPBACK });
    const receiver = await openSocket(subject, { bind: LOOPBACK, receiveBufferLength: 16384 });
    const count = 200;
    for (let i = 0; i < count; i++) {
      await send(subject, sender, pattern(1000, i), addressOf(receiver));
    }
    for (let i = 0; i < 5; i++) {
      await subject.pass();
    }
    const received: Delivery[] = [];
    collect(receiver, received);
    expect(received.length).toBeGreaterThan(0);
    expect(received.length).toBeLessThanOrEqual(count);
    for (const { content } of received) {
      expect(content).toEqual(pattern(1000, content[0]));
    }
    closeAll([sender, receiver]);
  });

  test('a waiting event loop is notified of a datagram', async (subject) => {
    if (subject.platform.datagrams.wait !== undefined) {
      return; // see the next test
    }
    let calls = 0;
    const sender = await openSocket(subject, { bind: LOOPBACK });
    const receiver = await openSocket(subject, { bind: LOOPBACK, onReadable: () => calls++ });
    await subject.pass();
    expect(calls).toBe(0);
    await send(subject, sender, pattern(4), addressOf(receiver));
    await eventually(subject, 'the call comes', () => calls > 0);
    expect(collect(receiver, [])).toBe(4);
    closeAll([sender, receiver]);
  });

  test('a blocking wait ends when a datagram arrives for a polled socket', async (subject) => {
    const { datagrams, clock } = subject.platform;
    if (datagrams.wait === undefined) {
      return; // the previous test covers transports that have no blocking wait
    }
    const sender = await openSocket(subject, { bind: LOOPBACK });
    const receiver = await openSocket(subject, { bind: LOOPBACK });
    const waited = (timeoutNs: number): number => {
      const startNs = clock.nanoTime();
      datagrams.wait?.(timeoutNs);
      return clock.nanoTime() - startNs;
    };
    await send(subject, sender, pattern(4), addressOf(receiver));
    // the receiver has not been polled yet, so its datagram does not end the wait
    expect(waited(2_000_000)).toBeGreaterThanOrEqual(2_000_000);
    expect(collect(receiver, [])).toBe(4);
    expect(waited(2_000_000)).toBeGreaterThanOrEqual(2_000_000);
    await send(subject, sender, pattern(4), addressOf(receiver));
    expect(waited(300e9)).toBeLessThan(290e9); // the datagram ends the wait, not the timeout
    expect(collect(receiver, [])).toBe(4);
    closeAll([receiver]);
    expect(waited(2_000_000)).toBeGreaterThanOrEqual(2_000_000);
    closeAll([sender]);
  });

  test('IPv6 works like IPv4', async (subject) => {
    if (!subject.platform.datagrams.interfaces().some(({ address }) => address === '::1')) {
      return; // the machine has no IPv6
    }
    const sender = await openSocket(subject, { bind: LOOPBACK_IPV6 });
    const receiver = await openSocket(subject, { bind: LOOPBACK_IPV6 });
    await send(subject, sender, pattern(10), addressOf(receiver));
    const [delivery] = await receive(subject, receiver, 1);
    expect(delivery).toMatchObject({ address: '::1', port: addressOf(sender).port });
    closeAll([sender, receiver]);
  });
}

/** The batches to test. Each lists the lengths of its datagrams. */
const BATCHES: readonly (readonly number[])[] = [
  [100],
  [64, 64],
  [1376, 1376, 1376, 512],
  [1376, 1376, 512, 1376, 32],
  [32, 64, 96, 128],
  [128, 96, 64, 32],
  [8192, 8192, 8192, 8192, 8192, 8192, 8192, 8192, 8192],
  [65504, 32],
  [32, 65504, 65504],
  Array.from({ length: 64 }, () => 1376),
  Array.from({ length: 100 }, (_, i) => 32 * (1 + (i % 7))),
];

function sendingBatches(make: MakeSubject): void {
  const test = withSubject(make);

  test('a batch arrives as separate datagrams', async (subject) => {
    const sender = await openSocket(subject, LARGE_BUFFER_SENDER);
    for (const isBulkReceiver of [false, true]) {
      const receiver = await openSocket(subject, { bind: LOOPBACK, isBulkReceiver, receiveBufferLength: 1048576 });
      for (const lengths of BATCHES) {
        const received = await exchangeBatch(subject, sender, receiver, lengths);
        expect(received.map(({ content }) => content.length)).toEqual(lengths);
        expect(new Set(received.map(({ port }) => port))).toEqual(new Set([addressOf(sender).port]));
        const sent = pattern(sum(lengths), 3);
        expect(Buffer.compare(Buffer.concat(received.map(({ content }) => content)), sent)).toBe(0);
      }
      closeAll([receiver]);
    }
    closeAll([sender]);
  });

  test('a batch on a connected socket goes to its peer', async (subject) => {
    const peer = await openSocket(subject, { bind: LOOPBACK, isBulkReceiver: true });
    const socket = await openSocket(subject, { bind: LOOPBACK, connect: addressOf(peer) });
    const received = await exchangeBatch(subject, socket, peer, [320, 320, 64]);
    expect(received.map(({ content }) => content.length)).toEqual([320, 320, 64]);
    closeAll([peer, socket]);
  });

  test('a datagram beyond the maximum length ends a batch, or is rejected if it is the first', async (subject) => {
    const sender = await openSocket(subject, { bind: LOOPBACK });
    const receiver = await openSocket(subject, { bind: LOOPBACK });
    const source = pattern(65600 + 64);
    const target = addressOf(receiver);
    await eventually(subject, 'what can be sent is', () => {
      return sender.sendBatch(source, 0, Int32Array.of(64, 65600), 2, target) === 1;
    });
    expect(thrownCode(() => sender.sendBatch(source, 0, Int32Array.of(65600, 64), 2, target))).toBe('EMSGSIZE');
    expect(await receive(subject, receiver, 1)).toHaveLength(1);
    closeAll([sender, receiver]);
  });

  test('a closed socket rejects a batch', async (subject) => {
    const sender = await openSocket(subject, { bind: LOOPBACK });
    closeAll([sender]);
    expect(sender.sendBatch(pattern(64), 0, Int32Array.of(32, 32), 2, { ...LOOPBACK, port: 9 })).toBe(0);
  });
}

/** Sends a whole batch, in as many calls as necessary, from an offset in a larger buffer. */
async function exchangeBatch(
  subject: Subject,
  sender: DatagramSocket,
  receiver: DatagramSocket,
  batch: readonly number[],
): Promise<Delivery[]> {
  const start = 40;
  const source = new Uint8Array(start + sum(batch));
  source.set(pattern(sum(batch), 3), start);
  const target = addressOf(receiver);
  const received: Delivery[] = [];
  let sentCount = 0;
  await eventually(subject, 'batch is accepted', () => {
    const lengths = Int32Array.from(batch.slice(sentCount));
    sentCount += sender.sendBatch(source, start + sum(batch.slice(0, sentCount)), lengths, lengths.length, target);
    collect(receiver, received);
    return sentCount === batch.length;
  });
  await eventually(subject, 'batch arrives', () => {
    collect(receiver, received);
    return received.length >= batch.length;
  });
  return received;
}

function sum(lengths: readonly number[]): number {
  return lengths.reduce((total, length) => total + length, 0);
}

function connecting(make: MakeSubject): void {
  const test = withSubject(make);

  test('a connected socket sends to its peer and receives from no other', async (subject) => {
    const peer = await openSocket(subject, { bind: LOOPBACK });
    const unknownPeer = await openSocket(subject, { bind: LOOPBACK });
    const socket = await openSocket(subject, { bind: LOOPBACK, connect: addressOf(peer) });
    await send(subject, socket, pattern(3));
    expect(await receive(subject, peer, 1)).toHaveLength(1);
    await send(subject, unknownPeer, pattern(5), addressOf(socket));
    await send(subject, peer, pattern(4), addressOf(socket));
    const received = await receive(subject, socket, 1);
    expect(received.map(({ port }) => port)).toEqual([addressOf(peer).port]);
    closeAll([peer, unknownPeer, socket]);
  });

  test('a reconnected socket has a new peer and keeps its port', async (subject) => {
    const first = await openSocket(subject, { bind: LOOPBACK });
    const second = await openSocket(subject, { bind: LOOPBACK });
    const socket = await openSocket(subject, { bind: LOOPBACK, connect: addressOf(first) });
    const { port } = addressOf(socket);
    socket.reconnect(addressOf(second));
    await send(subject, socket, pattern(3));
    const [delivery] = await receive(subject, second, 1);
    expect(delivery).toMatchObject({ port });
    expect(collect(first, [])).toBe(0);
    closeAll([first, second, socket]);
  });

  test('a socket that cannot reach its new peer reports that once, and can be reconnected again', async (subject) => {
    const [first, second] = [
      await openSocket(subject, { bind: LOOPBACK }),
      await openSocket(subject, { bind: LOOPBACK }),
    ];
    const socket = await openSocket(subject, { bind: LOOPBACK, connect: addressOf(first) });
    const { port } = addressOf(socket);
    const reconnected = async (target: SocketAddress): Promise<string | undefined> => {
      socket.reconnect(target);
      await eventually(subject, 'outcome is known', () => !socket.isReconnecting);
      return (socket.reconnectError as NodeJS.ErrnoException | undefined)?.code;
    };
    expect(await reconnected(addressOf(second))).toBe(undefined);
    if (process.platform === 'linux') {
      // A loopback address can't reach another machine. Without a route, Linux reports the missing route first.
      expect(['EINVAL', 'ENETUNREACH']).toContain(await reconnected(REMOTE_ADDRESS));
      expect(socket.state).toBe('open');
    }
    for (const peer of [second, first]) {
      expect(await reconnected(addressOf(peer))).toBe(undefined);
      await send(subject, socket, pattern(3));
      expect(await receive(subject, peer, 1)).toMatchObject([{ port }]);
    }
    closeAll([first, second, socket]);
  });

  test('the last of several reconnections takes effect', async (subject) => {
    const peer = await openSocket(subject, { bind: LOOPBACK });
    const socket = await openSocket(subject, { bind: LOOPBACK, connect: addressOf(peer) });
    socket.reconnect(REMOTE_ADDRESS);
    socket.reconnect(addressOf(peer));
    await eventually(subject, 'outcome is known', () => !socket.isReconnecting);
    expect(socket.reconnectError).toBe(undefined);
    await send(subject, socket, pattern(3));
    expect(await receive(subject, peer, 1)).toHaveLength(1);
    closeAll([peer, socket]);
  });

  test('sending to a missing peer loses the datagrams and keeps the socket open', async (subject) => {
    const gone = await openSocket(subject, { bind: LOOPBACK });
    const address = addressOf(gone);
    closeAll([gone]);
    const socket = await openSocket(subject, { bind: LOOPBACK, connect: address });
    for (let i = 0; i < 5; i++) {
      expect([0, 4]).toContain(socket.send(pattern(4), 0, 4));
      await subject.pass();
    }
    expect(socket.state).toBe('open');
    const restarted = await openSocket(subject, { bind: address });
    const received: Delivery[] = [];
    await eventually(subject, 'the restarted peer receives', () => {
      socket.send(pattern(4), 0, 4);
      return collect(restarted, received) > 0;
    });
    closeAll([socket, restarted]);
  });
}

function multicasting(make: MakeSubject): void {
  const test = withSubject(make);
  const group: SocketAddress = { family: 'IPv4', address: '239.20.90.1', port: 0 };

  test('members of a multicast group receive it, several on one port, too', async (subject) => {
    const first = await openSocket(subject, {
      bind: { family: 'IPv4', address: '0.0.0.0', port: 0 },
      reuseAddress: true,
      multicast: { group, interfaceAddress: '127.0.0.1' },
    });
    const { port } = addressOf(first);
    const second = await openSocket(subject, {
      bind: { family: 'IPv4', address: '0.0.0.0', port },
      reuseAddress: true,
      multicast: { group: { ...group, port }, interfaceAddress: '127.0.0.1' },
    });
    const sender = await openSocket(subject, {
      bind: { family: 'IPv4', address: '127.0.0.1', port: 0 },
      multicast: { interfaceAddress: '127.0.0.1', ttl: 1, loopback: true },
    });
    await send(subject, sender, pattern(12), { ...group, port });
    for (const member of [first, second]) {
      const [delivery] = await receive(subject, member, 1);
      expect(delivery).toMatchObject({ content: pattern(12), port: addressOf(sender).port });
    }
    closeAll([first, second, sender]);
  });
}

function describingTheHost(make: MakeSubject): void {
  const test = withSubject(make);

  test('lists the loopback interface with its prefix length', ({ platform }) => {
    const loopback = platform.datagrams.interfaces().find(({ address }) => address === '127.0.0.1');
    expect(loopback).toMatchObject({ family: 'IPv4', prefixLength: 8, isLoopback: true });
  });

  test('returns default and maximum lengths of socket buffers', async ({ platform }) => {
    const limits = await platform.datagrams.bufferLimits();
    expect(limits.defaultReceive).toBeGreaterThan(0);
    expect(limits.defaultSend).toBeGreaterThan(0);
    expect(limits.maxReceive).toBeGreaterThanOrEqual(limits.defaultReceive);
    expect(limits.maxSend).toBeGreaterThanOrEqual(limits.defaultSend);
  });
}
