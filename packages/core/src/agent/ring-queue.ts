// SPDX-License-Identifier: Apache-2.0
/**
 * A queue between agents of two threads: JSON in a one-to-one ring buffer on a SharedArrayBuffer. Commands are rare (a few per
 * resource), so JSON is fast enough. A bigint is written as `{"$bigint":"…"}`.
 */
import { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { OneToOneRingBuffer } from '../concurrent/one-to-one-ring-buffer.ts';
import { RING_BUFFER_TRAILER_LENGTH } from '../concurrent/ring-buffer-descriptor.ts';
import { AeronError } from '../errors/aeron-error.ts';
import { NO_TOPIC, type Topic } from '../wake/topic.ts';
import type { AgentInbox, AgentProxy } from './agent-queue.ts';
import type { Duty } from './schedule.ts';

const COMMAND_TYPE_ID = 1;
const RECORDS_LENGTH = 1024 * 1024;
/** `isFull` leaves this much room: enough for the longest ordinary command, which has two channel URIs of 4095 characters. */
const RESERVED_LENGTH = 16 * 1024;

/** Allocates the memory of one queue. Pass it to both threads. */
export function createQueueMemory(): SharedArrayBuffer {
  return new SharedArrayBuffer(RECORDS_LENGTH + RING_BUFFER_TRAILER_LENGTH);
}

/** The sending end. Create it in one thread only. */
export class RingQueueProxy<Command> implements AgentProxy<Command> {
  readonly #ring: OneToOneRingBuffer;
  readonly #topic: Topic;

  /** @param topic wakes the thread of the receiving end. */
  constructor(memory: SharedArrayBuffer, topic = NO_TOPIC) {
    this.#topic = topic;
    this.#ring = new OneToOneRingBuffer(new AtomicBuffer(memory));
  }

  get isFull(): boolean {
    return !this.#ring.hasRoomFor(RESERVED_LENGTH);
  }

  offer(command: Command): boolean {
    const bytes = new TextEncoder().encode(JSON.stringify(command, bigIntToJson));
    const isTaken = this.#ring.offer(COMMAND_TYPE_ID, new AtomicBuffer(bytes), 0, bytes.length);
    this.#topic.signal();
    return isTaken;
  }
}

/** The receiving end. Create it in one thread only. */
export class RingQueueInbox<Command> implements AgentInbox<Command> {
  readonly #ring: OneToOneRingBuffer;
  readonly #topic: Topic;

  /** @param topic that the sending end signals. */
  constructor(memory: SharedArrayBuffer, topic = NO_TOPIC) {
    this.#topic = topic;
    this.#ring = new OneToOneRingBuffer(new AtomicBuffer(memory));
  }

  wakes(duty: Duty): void {
    duty.watch(this.#topic);
  }

  get isEmpty(): boolean {
    return this.#ring.size === 0;
  }

  drain(handler: (command: Command) => void, limit: number): number {
    return this.isEmpty ? 0 : this.#drain(handler, limit);
  }

  /** A method of its own, so that a pass without commands does not allocate the closure. */
  #drain(handler: (command: Command) => void, limit: number): number {
    return this.#ring.drain((typeId, buffer, offset, length) => {
      if (typeId !== COMMAND_TYPE_ID) {
        throw new AeronError('AERON', `unknown agent command typeId=${typeId}`);
      }
      // No validation: both threads belong to this process, and RingQueueProxy wrote the bytes.
      handler(JSON.parse(buffer.getUtf8(offset, length), bigIntFromJson) as Command);
    }, limit);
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
