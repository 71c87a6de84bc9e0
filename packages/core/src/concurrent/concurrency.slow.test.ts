// SPDX-License-Identifier: Apache-2.0
/** Ring buffers, broadcast buffers and counters shared by real threads. */
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { stressLength, validateStressMessage, writeStressMessage } from '../testing/stress-messages.ts';
import type { StressTask } from '../testing/stress-thread.ts';
import {
  BROADCAST_TAIL_OFFSET,
  BROADCAST_TRAILER_LENGTH,
  LATEST_POSITION_OFFSET,
  TAIL_INTENT_OFFSET,
} from './broadcast-descriptor.ts';
import { BroadcastTransmitter } from './broadcast-transmitter.ts';
import { ManyToOneRingBuffer } from './many-to-one-ring-buffer.ts';
import {
  HEAD_CACHE_POSITION_OFFSET,
  HEAD_POSITION_OFFSET,
  RING_BUFFER_TRAILER_LENGTH,
  TAIL_POSITION_OFFSET,
} from './ring-buffer-descriptor.ts';

const CAPACITY = 4096;
/** Start position of the rings. They cross 2^32 during the test, where a carry changes both words of a position. */
const START = 2 ** 32 - 1024 * 1024;
const TIMEOUT_MS = 300_000;
const DEAD_AFTER_MS = 5;
const BOOTSTRAP = join(__dirname, '..', 'platform', 'node', 'fixtures', 'typescript-thread.mjs');

interface Thread {
  readonly ready: Promise<void>;
  /** Failures found by the thread; empty if there are none. */
  readonly problem: Promise<string>;
}

const workers: Worker[] = [];

afterEach(async () => {
  await Promise.all(workers.splice(0).map((worker) => worker.terminate()));
});

function start(task: StressTask): Thread {
  const worker = new Worker(BOOTSTRAP, {
    workerData: { module: join(__dirname, '..', 'testing', 'stress-thread.ts'), task },
  });
  workers.push(worker);
  const problem = new Promise<string>((resolve, reject) => {
    worker.on('message', (message) => {
      if (message !== 'ready') {
        resolve(message.problem);
      }
    });
    worker.on('error', reject);
  });
  const ready = new Promise<void>((resolve) => {
    worker.once('message', () => resolve());
  });
  return { ready, problem };
}

function newRingMemory(): SharedArrayBuffer {
  const shared = new SharedArrayBuffer(CAPACITY + RING_BUFFER_TRAILER_LENGTH);
  const buffer = new AtomicBuffer(shared);
  for (const offset of [TAIL_POSITION_OFFSET, HEAD_CACHE_POSITION_OFFSET, HEAD_POSITION_OFFSET]) {
    buffer.putInt64(CAPACITY + offset, START);
  }
  return shared;
}

function newBroadcastMemory(): SharedArrayBuffer {
  const shared = new SharedArrayBuffer(CAPACITY + BROADCAST_TRAILER_LENGTH);
  const buffer = new AtomicBuffer(shared);
  for (const offset of [TAIL_INTENT_OFFSET, BROADCAST_TAIL_OFFSET, LATEST_POSITION_OFFSET]) {
    buffer.putInt64(CAPACITY + offset, START);
  }
  return shared;
}

/** Checks that the messages of each sender arrive complete and in order. */
class Receiver {
  readonly next = new Map<number, number>();
  problem = '';

  readonly onMessage = (typeId: number, buffer: AtomicBuffer, offset: number, length: number): void => {
    this.problem ||= validateStressMessage(buffer, offset, length);
    const expected = this.next.get(typeId) ?? 0;
    const sequence = buffer.getInt32(offset + 4);
    if (sequence !== expected) {
      this.problem ||= `sender=${typeId} sequence=${sequence} expected=${expected}`;
    }
    this.next.set(typeId, expected + 1);
  };
}

/** @throws Error when no message arrives for a long time. */
async function pollUntil(poll: () => number, isDone: () => boolean): Promise<void> {
  let idleSince = Date.now();
  while (!isDone()) {
    if (poll() > 0) {
      idleSince = Date.now();
    } else if (Date.now() - idleSince > TIMEOUT_MS) {
      throw new Error('nothing has come for long');
    } else {
      await nextTurn();
    }
  }
}

describe('between threads', () => {
  it('a many-to-one ring delivers all messages, unchanged and in order', async () => {
    const count = 8_000;
    const shared = newRingMemory();
    const ring = new ManyToOneRingBuffer(new AtomicBuffer(shared));
    const receiver = new Receiver();
    const senders = [1, 2, 3];
    const threads = senders.map((sender) => start({ role: 'produceMany', shared, sender, count }));
    await pollUntil(
      () => ring.read(receiver.onMessage, 100),
      () => receiver.problem !== '' || senders.every((sender) => receiver.next.get(sender) === count),
    );
    expect(receiver.problem).toBe('');
    expect(await Promise.all(threads.map((thread) => thread.problem))).toEqual(['', '', '']);
    expect(ring.size).toBe(0);
    expect(ring.buffer.subarray(0, CAPACITY).every((byte) => byte === 0)).toBe(true);
  });

  it('a many-to-one ring continues after producers that died while writing', async () => {
    const count = 1_500;
    const shared = newRingMemory();
    const ring = new ManyToOneRingBuffer(new AtomicBuffer(shared));
    const receiver = new Receiver();
    const thread = start({ role: 'produceMany', shared, sender: 1, count });
    const dead = new Set<number>();
    let stuckSince = 0;
    let unblocked = 0;
    const poll = (): number => {
      const read = ring.read(receiver.onMessage, 20);
      if (read > 0) {
        claimAndDie(ring, dead);
        stuckSince = Date.now();
      } else if (dead.has(ring.consumerPosition) && Date.now() - stuckSince >= DEAD_AFTER_MS) {
        unblocked += ring.unblock() ? 1 : 0;
      }
      return read;
    };
    await pollUntil(poll, () => receiver.problem !== '' || receiver.next.get(1) === count);
    expect(receiver.problem).toBe('');
    expect(unblocked).toBeGreaterThan(10);
    expect(await thread.problem).toBe('');
  });

  it('a broadcast delivers whole messages in order, and reports lost ones', async () => {
    const count = 50_000;
    const shared = newBroadcastMemory();
    const transmitter = new BroadcastTransmitter(new AtomicBuffer(shared));
    const threads = [1, 2].map((sender) => start({ role: 'receiveBroadcast', shared, sender, count }));
    await Promise.all(threads.map((thread) => thread.ready));
    const scratch = AtomicBuffer.allocate(transmitter.maxMessageLength);
    const send = (sequence: number): void => {
      const length = stressLength(sequence, transmitter.maxMessageLength);
      writeStressMessage(scratch, 0, length, 1, sequence);
      transmitter.transmit(1, scratch, 0, length);
    };
    for (let sequence = 0; sequence < count; sequence++) {
      send(sequence);
    }
    // A receiver that was lapped at the very end needs one more message to notice.
    let problems: string[] | undefined;
    void Promise.all(threads.map((thread) => thread.problem)).then((all) => {
      problems = all;
    });
    for (let sequence = count; problems === undefined; sequence++) {
      send(sequence);
      await nextTurn();
    }
    expect(problems).toEqual(['', '']);
  });

  it('counters lose no increment, even with a carry from the low word, and readers never see half of one', async () => {
    const count = 100_000;
    const shared = new SharedArrayBuffer(256);
    const values = new AtomicBuffer(shared);
    const start64 = 2 ** 32 - 3 * count;
    values.putInt64(0, start64);
    const threads = [1, 2, 3].map((sender) => start({ role: 'addToCounters', shared, sender, count }));
    const end = start64 + 9 * count;
    let last = start64;
    let problem = '';
    await pollUntil(
      () => {
        const value = values.getInt64Volatile(0);
        if (value < last || value > end || (value - start64) % 3 !== 0) {
          problem ||= `value=${value} last=${last}`;
        }
        const moved = value - last;
        last = value;
        return moved;
      },
      () => problem !== '' || last === end,
    );
    expect(problem).toBe('');
    expect(await Promise.all(threads.map((thread) => thread.problem))).toEqual(['', '', '']);
    expect(values.getInt64(0)).toBe(end);
    expect(values.getInt32(128)).toBe(3 * count);
  });
});

/** Leaves the state of two dead producers: one died after marking its claim, the other right after moving the tail. */
function claimAndDie(ring: ManyToOneRingBuffer, dead: Set<number>): void {
  const position = ring.producerPosition;
  const claim = ring.tryClaim(98, 40);
  if (claim >= 0) {
    dead.add(position + ((claim - 8 - position) & (CAPACITY - 1)));
  }
  const tail = ring.producerPosition;
  const fits = (tail & (CAPACITY - 1)) + 24 <= CAPACITY && tail + 24 - ring.consumerPosition <= CAPACITY;
  if (fits && ring.buffer.compareAndSetInt64(CAPACITY + TAIL_POSITION_OFFSET, tail, tail + 24)) {
    dead.add(tail);
  }
}
