// SPDX-License-Identifier: Apache-2.0
/**
 * Follows an image fragment by fragment and compares it with the model of its stream: every byte, in order, without
 * duplicates, gaps or foreign messages.
 */
import type { Header, Image } from '@aeron/client';
import type { AtomicBuffer } from '@aeron/core';
import { expectThat } from './expect.ts';
import { expectPattern } from './message-pattern.ts';
import { alignedFrameLength, type ModelEntry, type StreamModel } from './stream-model.ts';

const HEADER_LENGTH = 32;
const BEGIN_FLAG = 0x80;
const END_FLAG = 0x40;

export class ImageFollower {
  readonly image: Image;
  readonly model: StreamModel;
  /** Whether the subscription is unreliable. It sees padding instead of lost messages. */
  readonly mayLose: boolean;
  /** Checked bytes of payload. */
  checkedLength = 0;
  /** Stream position after the last fragment. */
  #position: number;
  /** Index of the model entry for the next fragment, or of an earlier one. */
  #index: number;
  #lastImagePosition: number;

  constructor(image: Image, model: StreamModel, mayLose = false) {
    this.image = image;
    this.model = model;
    this.mayLose = mayLose;
    this.#position = image.joinPosition;
    this.#lastImagePosition = image.joinPosition;
    this.#index = model.indexAt(image.joinPosition);
    const { info } = model;
    const isSame =
      image.sessionId === info.sessionId &&
      image.initialTermId === info.initialTermId &&
      image.termBufferLength === info.termLength &&
      image.mtuLength - HEADER_LENGTH === info.maxPayloadLength;
    expectThat(isSame, () => `image of another stream: image=${image} stream=${JSON.stringify(info)}`);
  }

  onFragment(buffer: AtomicBuffer, offset: number, length: number, header: Header): void {
    const { info } = this.model;
    const end = header.position;
    const start = end - alignedFrameLength(length);
    const isOfStream = header.sessionId === info.sessionId && header.streamId === info.streamId;
    expectThat(isOfStream, () => `fragment of another stream: ${describe(header)}`);
    this.onFrame(buffer, offset - HEADER_LENGTH, length, { start, end, flags: header.flags });
  }

  /** Checks a data frame at its offset in a term. */
  onFrame(
    buffer: AtomicBuffer,
    frameOffset: number,
    length: number,
    { start, end, flags }: { readonly start: number; readonly end: number; readonly flags: number },
  ): void {
    const entry = this.#entryAt(start);
    const nextStart = Math.max(this.#position, entry.start);
    expectThat(
      start === nextStart || this.mayLose,
      () => `fragment left out: start=${start} next=${nextStart} of ${JSON.stringify(entry)}`,
    );
    const fragmentIndex = (start - entry.start) / (this.model.info.maxPayloadLength + HEADER_LENGTH);
    const from = fragmentIndex * this.model.info.maxPayloadLength;
    const expectedLength = Math.min(this.model.info.maxPayloadLength, entry.length - from);
    const expectedFlags = (from === 0 ? BEGIN_FLAG : 0) | (from + expectedLength === entry.length ? END_FLAG : 0);
    const isRight = Number.isInteger(fragmentIndex) && length === expectedLength && flags === expectedFlags;
    expectThat(isRight, () => {
      const found = `start=${start} length=${length} flags=${flags}`;
      return `not a fragment of its message: ${found} expectedLength=${expectedLength} of ${JSON.stringify(entry)}`;
    });
    const reservedValue = buffer.getBigInt64(frameOffset + 24);
    expectThat(reservedValue === BigInt(entry.messageNumber), () => `reservedValue=${reservedValue} at ${start}`);
    const place = { messageNumber: entry.messageNumber, from };
    expectPattern(buffer.bytes, frameOffset + HEADER_LENGTH, length, place);
    this.checkedLength += length;
    this.#position = end;
  }

  /** Call this after polling. Checks that the image position covers only fragments that were seen, or padding. */
  onPolled(): void {
    const { position } = this.image;
    expectThat(position >= this.#lastImagePosition, () => `position went back: ${this.#lastImagePosition}→${position}`);
    this.#lastImagePosition = position;
    expectThat(position >= this.#position, () => `position=${position} is behind what was read=${this.#position}`);
    this.#skipTo(position);
    const entry = this.model.entries[this.#index];
    const isWhole = entry === undefined || entry.start >= position || position === this.#position || this.mayLose;
    expectThat(
      isWhole,
      () => `fragment left out: read=${this.#position} position=${position} ${JSON.stringify(entry)}`,
    );
    this.#position = position;
  }

  /** @returns the first missing message. */
  missing(): ModelEntry | undefined {
    const { entries } = this.model;
    for (let i = this.#index; i < entries.length; i++) {
      const entry = entries[i];
      if (entry !== undefined && entry.end > this.#position && entry.state === 'committed') {
        return entry;
      }
    }
    return undefined;
  }

  get position(): number {
    return this.#position;
  }

  #entryAt(start: number): ModelEntry {
    expectThat(start >= this.#position, () => `read twice: start=${start} position=${this.#position}`);
    this.#skipTo(start);
    const entry = this.model.entries[this.#index];
    expectThat(entry !== undefined && entry.start <= start, () => `nobody published this: start=${start}`);
    expectThat(entry.state === 'committed', () => `read before it was committed: ${JSON.stringify(entry)}`);
    return entry;
  }

  /** Checks that no message before the position is missing. */
  #skipTo(position: number): void {
    const { entries } = this.model;
    for (let entry = entries[this.#index]; entry !== undefined && entry.end <= position;) {
      if (entry.end > this.#position && !this.mayLose) {
        const isExpected = entry.state === 'committed' || entry.state === 'claimed';
        expectThat(!isExpected, () => `never read: ${JSON.stringify(entry)} position=${this.#position}→${position}`);
        entry.state = 'void'; // an orphaned claim that the driver has skipped
      }
      this.#index++;
      entry = entries[this.#index];
    }
  }
}

function describe(header: Header): string {
  return `sessionId=${header.sessionId} streamId=${header.streamId} position=${header.position}`;
}
