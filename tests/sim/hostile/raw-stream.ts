// SPDX-License-Identifier: Apache-2.0
/** The sending end of a stream without a media driver, so that it can send what no driver would. It repairs no loss. */
import { FrameType } from '@aeron/codecs/internal';
import type { SocketAddress } from '@aeron/core/internal';

export const HEADER_LENGTH = 32;
export const FLAGS = { BEGIN: 0x80, MIDDLE: 0, END: 0x40, WHOLE: 0xc0 } as const;
const MTU_LENGTH = 1376;
export const PAYLOAD_LENGTH = MTU_LENGTH - HEADER_LENGTH;
const DATAGRAMS_PER_STEP = 32;
const SETUP_MS = 200;
const HEARTBEAT_MS = 1000;

export type Send = (bytes: Uint8Array, target: SocketAddress) => void;

export function frame(length: number, type: number, flags: number, words: readonly number[]): Buffer {
  const bytes = Buffer.alloc(length);
  bytes.writeInt32LE(length, 0);
  bytes[5] = flags;
  bytes.writeUInt16LE(type, 6);
  words.forEach((word, i) => void bytes.writeInt32LE(word | 0, 8 + 4 * i));
  return bytes;
}

export interface StreamSpec {
  readonly target: SocketAddress;
  readonly streamId: number;
  readonly sessionId: number;
  readonly termLength: number;
  /** It sends nothing from then on. */
  readonly endMs: number;
}

export class RawStream {
  readonly spec: StreamSpec;
  readonly #queue: { readonly position: number; readonly bytes: Uint8Array }[] = [];
  #position = 0;
  #limit = -1;
  #nextSignMs = 0;

  constructor(spec: StreamSpec) {
    this.spec = spec;
  }

  get isIdle(): boolean {
    return this.#queue.length === 0;
  }

  onStatusMessage(termId: number, termOffset: number, windowLength: number): void {
    this.#limit = Math.max(this.#limit, termId * this.spec.termLength + termOffset + windowLength);
  }

  /** Only the header travels. */
  pad(length: number): void {
    const { termLength } = this.spec;
    const padLength = Math.min(length, termLength - (this.#position % termLength));
    this.#enqueue(this.#header(HEADER_LENGTH, FrameType.PAD, FLAGS.WHOLE, padLength), padLength);
  }

  /** Leaves a gap that is never filled. */
  skip(length: number): void {
    const start = this.#position;
    this.#position += length;
    this.#queue.push({ position: start, bytes: this.#header(HEADER_LENGTH, FrameType.DATA, FLAGS.WHOLE, 0) });
  }

  fragment(payload: Uint8Array, flags: number): void {
    const length = HEADER_LENGTH + payload.length;
    const aligned = Math.ceil(length / HEADER_LENGTH) * HEADER_LENGTH;
    this.#freeSpace(aligned);
    const bytes = this.#header(aligned, FrameType.DATA, flags, length);
    bytes.set(payload, HEADER_LENGTH);
    this.#enqueue(bytes, aligned);
  }

  message(bytes: Uint8Array): void {
    this.#freeSpace(Math.ceil(bytes.length / PAYLOAD_LENGTH) * MTU_LENGTH);
    for (let at = 0; at < bytes.length; at += PAYLOAD_LENGTH) {
      const flags = (at === 0 ? FLAGS.BEGIN : 0) | (at + PAYLOAD_LENGTH >= bytes.length ? FLAGS.END : 0);
      this.fragment(bytes.subarray(at, at + PAYLOAD_LENGTH), flags);
    }
  }

  step(nowMs: number, send: Send): void {
    const { target, sessionId, streamId, termLength } = this.spec;
    if (nowMs >= this.#nextSignMs) {
      this.#nextSignMs = nowMs + (this.#limit < 0 ? SETUP_MS : HEARTBEAT_MS);
      send(frame(40, FrameType.SETUP, 0, [0, sessionId, streamId, 0, 0, termLength, MTU_LENGTH]), target);
    }
    for (let i = 0; i < DATAGRAMS_PER_STEP && (this.#queue[0]?.position ?? Infinity) < this.#limit; i++) {
      send(this.#queue.shift()?.bytes as Uint8Array, target);
    }
  }

  #freeSpace(length: number): void {
    const { termLength } = this.spec;
    if ((this.#position % termLength) + length > termLength) {
      this.pad(termLength);
    }
  }

  #header(length: number, type: number, flags: number, frameLength: number): Buffer {
    const { sessionId, streamId, termLength } = this.spec;
    const termId = Math.floor(this.#position / termLength);
    const bytes = frame(length, type, flags, [this.#position % termLength, sessionId, streamId, termId]);
    bytes.writeInt32LE(frameLength, 0);
    return bytes;
  }

  #enqueue(bytes: Uint8Array, coveredLength: number): void {
    this.#queue.push({ position: this.#position, bytes });
    this.#position += coveredLength;
  }
}
