// SPDX-License-Identifier: Apache-2.0
/**
 * Fingerprints, with which a reader detects that a recording was rewritten. After a truncation, a restore or a power
 * failure, a recording stores other data at positions that it has used before. So a reader keeps hashes of the last
 * messages that it has read, and reads these messages again whenever it resumes. The check needs nothing but a replay,
 * so it also works with a Java archive.
 */
import type { Image, Message } from '@aeron/client';
import { ImageFragmentAssembler } from '@aeron/client/low-level';
import { AtomicBuffer, type Task } from '@aeron/core/internal';
import { crc32c } from '../../checksum/checksum.ts';
import { ArchiveError } from '../../common/archive-error.ts';

/**
 * Messages that end in the same block of this length are hashed together, as one span. A term length is a multiple of
 * the block length, so a purge never splits a span.
 */
const BLOCK_LENGTH = 16 * 1024;
/** Messages of at least this length are hashed with CRC-32C. Changing this value invalidates stored checkpoints. */
const MIN_CRC_MESSAGE_LENGTH = 1024;
const FRAGMENT_LIMIT = 1000;

/** A range of consecutive messages: its start position, its end position, and the hash of its messages. */
export type MessageSpan = readonly [start: number, end: number, hash: number];

/** Identifies the last messages that were read from a recording. */
export interface Fingerprint {
  /** The session id of the image that delivered the last message. */
  readonly sessionId: number;
  /** The last two spans at most, oldest first. Empty until the first message is read. */
  readonly spans: readonly MessageSpan[];
}

/** The fingerprint of a stream that is being read. Adding a small message to the current span allocates nothing. */
export class RunningFingerprint {
  sessionId = 0;
  #previousSpan: MessageSpan | undefined;
  #spanStart = 0;
  /** The end position of the current span, or 0 before the first message. */
  #spanEnd = 0;
  #spanHash = 0;
  #blockEnd = 0;

  constructor(stored?: Fingerprint) {
    this.sessionId = stored?.sessionId ?? 0;
    this.#previousSpan = stored?.spans.at(-2);
    [this.#spanStart, this.#spanEnd, this.#spanHash] = stored?.spans.at(-1) ?? [0, 0, 0];
    this.#blockEnd = Math.ceil(this.#spanEnd / BLOCK_LENGTH) * BLOCK_LENGTH;
  }

  get spans(): MessageSpan[] {
    const newest: MessageSpan[] = this.#spanEnd === 0 ? [] : [[this.#spanStart, this.#spanEnd, this.#spanHash]];
    return this.#previousSpan === undefined ? newest : [this.#previousSpan, ...newest];
  }

  /** Adds a message that ends at `end`. `readPosition` is the previous message's end, or where reading started. */
  add(image: Image, readPosition: number, end: number, messageHash: number): void {
    if (end > this.#blockEnd) {
      this.#previousSpan = this.spans.at(-1);
      // The span starts at the previous message's end, or at the start of this message's term if that is later.
      this.#spanStart = Math.max(this.#spanEnd || readPosition, end - 1 - ((end - 1) % image.termBufferLength));
      this.#spanHash = 0;
      this.#blockEnd = Math.ceil(end / BLOCK_LENGTH) * BLOCK_LENGTH;
    }
    this.sessionId = image.sessionId;
    this.#spanEnd = end;
    this.#spanHash = mixIntoHash(this.#spanHash, messageHash);
  }

  copyFrom(other: RunningFingerprint): void {
    this.sessionId = other.sessionId;
    this.#previousSpan = other.#previousSpan;
    this.#spanStart = other.#spanStart;
    this.#spanEnd = other.#spanEnd;
    this.#spanHash = other.#spanHash;
    this.#blockEnd = other.#blockEnd;
  }
}

export function hashOfMessage(message: Message): number {
  const { length } = message;
  return length < MIN_CRC_MESSAGE_LENGTH
    ? hashOfWords(message, 0, length)
    : crc32c(new AtomicBuffer(message.data), 0, length);
}

export function hashOfPayload(buffer: AtomicBuffer, offset: number, length: number): number {
  return length < MIN_CRC_MESSAGE_LENGTH ? hashOfWords(buffer, offset, length) : crc32c(buffer, offset, length);
}

/**
 * Reads the messages of the spans from a replay that begins at the first span, and compares their hashes with the
 * stored hashes.
 *
 * @param unit whether the hashes cover reassembled messages or single fragments.
 * @returns whether the hashes match, or undefined if the replay ended before the comparison was complete.
 */
export function* compareSpans(
  image: Image,
  spans: readonly MessageSpan[],
  unit: 'message' | 'fragment' = 'message',
): Task<boolean | undefined, 'REPLAY'> {
  for (const [, end, expectedHash] of spans) {
    const hash = yield* hashReplay(image, end, unit);
    if (image.position !== end || hash !== expectedHash) {
      return hash === undefined ? undefined : false;
    }
  }
  return true;
}

/** Reads a replay up to position `end`. @returns the hash of the payloads, or undefined if the replay ends earlier. */
export function* hashReplay(
  image: Image,
  end: number,
  unit: 'message' | 'fragment',
): Task<number | undefined, 'REPLAY'> {
  let hash = 0;
  const add = (buffer: AtomicBuffer, offset: number, length: number): void => {
    hash = mixIntoHash(hash, hashOfPayload(buffer, offset, length));
  };
  const onFragment = unit === 'message' ? new ImageFragmentAssembler(add).onFragment : add;
  while (image.position < end) {
    const { position } = image;
    image.boundedPoll(onFragment, end, FRAGMENT_LIMIT);
    if (image.position === position) {
      if (image.isClosed || image.isEndOfStream) {
        return undefined;
      }
      yield 'REPLAY';
    }
  }
  return hash;
}

/**
 * Whether a replay was rejected for starting inside a frame. Matches the error text, because older Java archives have
 * no error code for this case.
 */
export function isStartInsideFrameError(error: unknown): boolean {
  return error instanceof ArchiveError && error.message.includes('does not point to a valid frame');
}

function hashOfWords(source: Pick<Message, 'getInt32' | 'getUint8'>, offset: number, length: number): number {
  const end = offset + length;
  let hash = mixIntoHash(0, length);
  let at = offset;
  for (; at + 4 <= end; at += 4) {
    hash = mixIntoHash(hash, source.getInt32(at));
  }
  for (; at < end; at++) {
    hash = mixIntoHash(hash, source.getUint8(at));
  }
  return hash;
}

/** Mixes a word into a hash. Two different hashes stay different when the same word is mixed into both. */
export function mixIntoHash(hash: number, word: number): number {
  const product = Math.imul((hash ^ word) + 1, 0x9e3779b1);
  return product ^ (product >>> 15);
}
