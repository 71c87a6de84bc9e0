// SPDX-License-Identifier: Apache-2.0
/**
 * Counts the responses of a responder that wait for flow control, and decides whose requests stay in their logs
 * meanwhile.
 */
import { AtomicBuffer } from '@aeron/core';
import type { AwaitableMessage } from '../publication/offer-queue.ts';

/** With this many waiting responses, further requests of their requester are not read. */
const MAX_COUNT_OF_REQUESTER = 256;
/** With this much memory, no identity that has a waiting response is read. */
const CROWDED_LENGTH = 16 * 1024 * 1024;
/** With this many, nobody is read. It is a count, so that the long responses to one identity can't stop the others. */
const MAX_COUNT = 4096;
/**
 * The promises, the timer and the queue entry of a response, and the block of Node's pool that its request keeps alive.
 */
const OVERHEAD_LENGTH = 2048 + 8192;

interface Requester {
  readonly identity: string;
}

/** The memory that a response and its request take while they wait. */
export function memoryOfResponse(request: { readonly length: number }, response: AwaitableMessage): number {
  return OVERHEAD_LENGTH + request.length + lengthOf(response);
}

/** A handler may return anything. The offer reports that. */
function lengthOf(message: unknown): number {
  if (Array.isArray(message)) {
    return message.reduce((sum, part) => sum + lengthOf(part), 0);
  }
  const { byteLength, length = 0 } = (message ?? {}) as { byteLength?: number; length?: number };
  return message instanceof AtomicBuffer ? message.capacity : Number(byteLength ?? length) || 0;
}

export class WaitingResponses<Stream extends Requester> {
  readonly #counts = new Map<Stream, number>();
  readonly #countsByIdentity = new Map<string, number>();
  #count = 0;
  #fullCount = 0;
  #length = 0;

  get requesterCount(): number {
    return this.#counts.size;
  }

  add(stream: Stream, length: number): void {
    this.#fullCount += change(this.#counts, stream, 1) === MAX_COUNT_OF_REQUESTER ? 1 : 0;
    change(this.#countsByIdentity, stream.identity, 1);
    this.#count++;
    this.#length += length;
  }

  /** @returns whether a stream may have become readable. */
  remove(stream: Stream, length: number): boolean {
    const wasCrowded = this.#length >= CROWDED_LENGTH;
    const wasFull = change(this.#counts, stream, -1) === MAX_COUNT_OF_REQUESTER - 1;
    change(this.#countsByIdentity, stream.identity, -1);
    this.#fullCount -= wasFull ? 1 : 0;
    this.#count--;
    this.#length -= length;
    return wasFull || wasCrowded;
  }

  readable(streams: readonly Stream[]): readonly Stream[] {
    if (this.#length >= CROWDED_LENGTH) {
      const hasRoom = this.#count < MAX_COUNT;
      return hasRoom ? streams.filter(({ identity }) => !this.#countsByIdentity.has(identity)) : [];
    }
    return this.#fullCount === 0
      ? streams
      : streams.filter((stream) => (this.#counts.get(stream) ?? 0) < MAX_COUNT_OF_REQUESTER);
  }
}

/** @returns the new count. */
function change<Key>(counts: Map<Key, number>, key: Key, amount: 1 | -1): number {
  const count = (counts.get(key) ?? 0) + amount;
  if (count === 0) {
    counts.delete(key);
  } else {
    counts.set(key, count);
  }
  return count;
}
