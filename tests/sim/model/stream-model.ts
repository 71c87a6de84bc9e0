// SPDX-License-Identifier: Apache-2.0
/**
 * The published contents of a stream, ordered by position. Every image of the stream is compared with it. It is exact,
 * because a simulation runs in one thread.
 */
import { expectThat } from './expect.ts';

const HEADER_LENGTH = 32;
const FRAME_ALIGNMENT = 32;

/**
 * `claimed`: its writer will commit or abort it. `orphaned`: its writer is gone; the driver may turn it into padding.
 * `void`: padding. `committed`: must reach every subscriber that has joined before it.
 */
export type EntryState = 'claimed' | 'orphaned' | 'void' | 'committed';

export interface ModelEntry {
  /** Stream positions, including headers and alignment. */
  readonly start: number;
  readonly end: number;
  /** Bytes of payload. */
  readonly length: number;
  readonly messageNumber: number;
  state: EntryState;
}

export interface StreamInfo {
  readonly sessionId: number;
  readonly streamId: number;
  readonly initialTermId: number;
  readonly termLength: number;
  readonly maxPayloadLength: number;
}

export class StreamModel {
  readonly key: string;
  readonly info: StreamInfo;
  readonly entries: ModelEntry[] = [];
  /** Number of open publishers, without those of clients that are timing out. */
  openPublishers = 0;
  isRevoked = false;
  /** Virtual time until which there is no image, because a subscriber has rejected it. */
  coolDownUntilNs = Number.NEGATIVE_INFINITY;
  /** Number of images so far. Without one, no message may have been accepted. */
  imageCount = 0;
  #end: number | undefined;

  constructor(key: string, info: StreamInfo) {
    this.key = key;
    this.info = info;
  }

  /** Stream position after the last entry; undefined without one. */
  get end(): number | undefined {
    return this.#end;
  }

  /** Whether more messages can be published. */
  get isOpen(): boolean {
    return this.openPublishers > 0 && !this.isRevoked;
  }

  /** Records a message that an offer or claim has appended. */
  append(end: number, length: number, messageNumber: number, state: EntryState): ModelEntry {
    const start = end - this.framedLength(length);
    this.#moveTo(start, end);
    const entry = { start, end, length, messageNumber, state };
    this.entries.push(entry);
    return entry;
  }

  /** Records bytes of the stream without a message. */
  appendVoid(end: number, framedLength: number): void {
    const start = end - framedLength;
    this.#moveTo(start, end);
    this.entries.push({ start, end, length: framedLength - HEADER_LENGTH, messageNumber: -1, state: 'void' });
  }

  /** Index of the first entry that ends after the position. */
  indexAt(position: number): number {
    let low = 0;
    let high = this.entries.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.entries[middle]?.end ?? 0) > position) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /** Length of a message in the stream, in bytes. */
  framedLength(length: number): number {
    const { maxPayloadLength } = this.info;
    if (length <= maxPayloadLength) {
      return align(length + HEADER_LENGTH);
    }
    const full = Math.floor(length / maxPayloadLength);
    const rest = length % maxPayloadLength;
    return full * (maxPayloadLength + HEADER_LENGTH) + (rest === 0 ? 0 : align(rest + HEADER_LENGTH));
  }

  #moveTo(start: number, end: number): void {
    const before = this.#end;
    const { termLength } = this.info;
    expectThat(before === undefined || start >= before, () => `published twice: start=${start} before=${before}`);
    // The only gap between two messages is the rest of a term that was too short for the second one.
    const isContinued = before === undefined || start === before || start % termLength === 0;
    expectThat(isContinued, () => `a gap that no end of a term explains: start=${start} before=${before}`);
    const staysInTerm = Math.floor(start / termLength) === Math.floor((end - 1) / termLength);
    expectThat(staysInTerm, () => `message across terms: start=${start} end=${end} termLength=${termLength}`);
    this.#end = end;
  }
}

/** Aligned length of a frame with its header. */
export function alignedFrameLength(payloadLength: number): number {
  return align(payloadLength + HEADER_LENGTH);
}

function align(length: number): number {
  return (length + (FRAME_ALIGNMENT - 1)) & -FRAME_ALIGNMENT;
}
