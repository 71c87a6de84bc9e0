// SPDX-License-Identifier: Apache-2.0
/**
 * All queues between the agents of a server, by name. Each queue has one sending and one receiving agent. The agents
 * get an AgentQueues and do not know whether the other end is in their thread.
 *
 * `ThreadLocalQueues` serves agents in one thread. Each thread creates its own `RingQueues` over the same memory.
 */
import { AeronError, assert, withFields } from '@aeron/base/internal';
import { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { ManyToOneRingBuffer } from '../concurrent/many-to-one-ring-buffer.ts';
import { type MessageHandler, RING_BUFFER_TRAILER_LENGTH } from '../concurrent/ring-buffer-descriptor.ts';
import { NO_WAIT_QUEUE, type WaitQueue } from '../wake/wait-queue.ts';
import { type AgentInbox, type AgentProxy, ThreadLocalQueue } from './agent-queue.ts';
import type { Job } from './schedule.ts';

/** Gives access to queues by name. `Contents` maps the name of each queue to the type of its commands. */
export interface AgentQueues<Contents> {
  /** Returns the sending end of the named queue. Call it once per queue. */
  proxy<N extends keyof Contents>(name: N): AgentProxy<Contents[N]>;
  /** Returns the receiving end of the named queue. Call it once per queue. */
  inbox<N extends keyof Contents>(name: N): AgentInbox<Contents[N]>;
}

export class ThreadLocalQueues<Contents> implements AgentQueues<Contents> {
  readonly #queues = new Map<keyof Contents, ThreadLocalQueue<unknown>>();

  proxy<N extends keyof Contents>(name: N): AgentProxy<Contents[N]> {
    return this.#queue(name);
  }

  inbox<N extends keyof Contents>(name: N): AgentInbox<Contents[N]> {
    return this.#queue(name);
  }

  #queue<N extends keyof Contents>(name: N): ThreadLocalQueue<Contents[N]> {
    const queue = this.#queues.getOrInsertComputed(name, () => new ThreadLocalQueue<unknown>());
    return queue as ThreadLocalQueue<Contents[N]>;
  }
}

/** The memory of all queues. Pass it to each thread. */
export type RingQueueMemory<Contents> = Readonly<Record<keyof Contents, SharedArrayBuffer>>;

export function createRingQueueMemory<Contents>(names: readonly (keyof Contents)[]): RingQueueMemory<Contents> {
  return Object.fromEntries(names.map((name) => [name, createQueueMemory()])) as RingQueueMemory<Contents>;
}

export class RingQueues<Contents> implements AgentQueues<Contents> {
  readonly #memory: RingQueueMemory<Contents>;
  readonly #waitQueueOf: (name: keyof Contents) => WaitQueue;

  /** @param waitQueueOf returns the wait queue that wakes the receiving end of the named queue. */
  constructor(
    memory: RingQueueMemory<Contents>,
    waitQueueOf: (name: keyof Contents) => WaitQueue = () => NO_WAIT_QUEUE,
  ) {
    this.#waitQueueOf = waitQueueOf;
    this.#memory = memory;
  }

  proxy<N extends keyof Contents>(name: N): AgentProxy<Contents[N]> {
    return new RingQueueProxy(this.#memoryOf(name), this.#waitQueueOf(name));
  }

  inbox<N extends keyof Contents>(name: N): AgentInbox<Contents[N]> {
    return new RingQueueInbox(this.#memoryOf(name), this.#waitQueueOf(name));
  }

  #memoryOf(name: keyof Contents): SharedArrayBuffer {
    const memory = this.#memory[name];
    assert(memory !== undefined, `no shared memory was provided for queue: name=${String(name)}`);
    return memory;
  }
}

// A queue between agents of two threads: JSON in a ring buffer on a SharedArrayBuffer. Commands are rare (a few
// per resource), so JSON is fast enough. A bigint is written as `{"$bigint":"…"}`.

const COMMAND_TYPE_ID = 1;
const RING_CAPACITY_BYTES = 1024 * 1024;
/**
 * `isFull` is true when the queue has less free space than this. This space is enough for the largest ordinary command,
 * which has two channel URIs of 4095 characters.
 */
const MIN_FREE_BYTES = 16 * 1024;

/** Allocates the memory of one queue. Pass it to both threads. */
export function createQueueMemory(): SharedArrayBuffer {
  return new SharedArrayBuffer(RING_CAPACITY_BYTES + RING_BUFFER_TRAILER_LENGTH);
}

/** The sending end of a queue between two threads. Create it in one thread only. */
export class RingQueueProxy<Command> implements AgentProxy<Command> {
  readonly #ring: ManyToOneRingBuffer;
  readonly #waitQueue: WaitQueue;

  /** @param waitQueue wakes the thread of the receiving end. */
  constructor(memory: SharedArrayBuffer, waitQueue = NO_WAIT_QUEUE) {
    this.#waitQueue = waitQueue;
    this.#ring = new ManyToOneRingBuffer(new AtomicBuffer(memory));
  }

  get isFull(): boolean {
    // A command that does not fit before the end of the ring needs padding of up to its own length.
    return this.#ring.capacity - this.#ring.size < 2 * MIN_FREE_BYTES;
  }

  offer(command: Command): boolean {
    const bytes = new TextEncoder().encode(JSON.stringify(command, bigIntToJson));
    const isAccepted = this.#ring.write(COMMAND_TYPE_ID, new AtomicBuffer(bytes), 0, bytes.length);
    this.#waitQueue.signal();
    return isAccepted;
  }
}

/** The receiving end of a queue between two threads. Create it in one thread only. */
export class RingQueueInbox<Command> implements AgentInbox<Command> {
  readonly #ring: ManyToOneRingBuffer;
  readonly #waitQueue: WaitQueue;

  /** @param waitQueue the wait queue that the sending end signals. */
  constructor(memory: SharedArrayBuffer, waitQueue = NO_WAIT_QUEUE) {
    this.#waitQueue = waitQueue;
    this.#ring = new ManyToOneRingBuffer(new AtomicBuffer(memory));
  }

  registerJob(job: Job): void {
    job.watch(this.#waitQueue);
  }

  get isEmpty(): boolean {
    return this.#ring.size === 0;
  }

  drain(handler: (command: Command) => void, limit: number): number {
    return this.isEmpty ? 0 : this.#drain(handler, limit);
  }

  /** A separate method, so that `drain` does not allocate the closure when the queue is empty. */
  #drain(handler: (command: Command) => void, limit: number): number {
    const onRecord: MessageHandler = (typeId, buffer, offset, length) => {
      if (typeId !== COMMAND_TYPE_ID) {
        throw new AeronError('AERON', withFields`unknown agent command typeId=${typeId}`);
      }
      // No validation: both threads belong to this process, and RingQueueProxy wrote the bytes.
      handler(JSON.parse(buffer.getUtf8(offset, length), bigIntFromJson) as Command);
    };
    // A read stops at the end of the ring, and no wake-up would come for the commands after that.
    const count = this.#ring.read(onRecord, limit);
    return count + this.#ring.read(onRecord, limit - count);
  }
}

function bigIntToJson(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? { $bigint: value.toString() } : value;
}

function bigIntFromJson(_key: string, value: unknown): unknown {
  if (typeof value === 'object' && value !== null && '$bigint' in value && typeof value.$bigint === 'string') {
    return BigInt(value.$bigint);
  }
  return value;
}
