// SPDX-License-Identifier: Apache-2.0
/** What a simulation knows of one recording: what was sent, and how much of it must survive. */

import { FrameCursor } from '@aeron/archive/storage/frame-cursor';
import type { RecordingDescriptor } from '@aeron/archive/storage/recording-descriptor';
import { SegmentStore } from '@aeron/archive/storage/segment-store';
import type { StorageFixture } from '@aeron/archive/testing/storage-fixture';
import type { SentFrame, TestStream } from '@aeron/archive/testing/test-stream';
import { alignFrame } from '@aeron/codecs/internal';
import type { CounterReference, Files } from '@aeron/core/internal';
import type { SeededRandom } from '@aeron/core/internal-testing';

const HEADER_LENGTH = 32;
const FLAGS_OFFSET = 5;

export class RecordingModel {
  readonly recordingId: number;
  readonly startPosition: number;
  /** Acknowledged: no crash may lose it. */
  durablePosition: number;
  /** Undefined while nothing is recorded. */
  stream: TestStream | undefined;
  /** `rec-pos` of that stream. */
  counter: CounterReference | undefined;
  #sent: SentFrame[] = [];
  #writtenPosition: number;
  /** What the last crash may not have lost. */
  #survivingPosition: number;

  constructor(recordingId: number, startPosition: number) {
    this.recordingId = recordingId;
    this.startPosition = startPosition;
    this.durablePosition = startPosition;
    this.#writtenPosition = startPosition;
    this.#survivingPosition = startPosition;
  }

  publish(length: number, random: SeededRandom): void {
    this.#sent.push(...(this.stream?.offerMany(length, random) ?? []));
  }

  /** @param isSyncedAtOnce whether what the counter shows is durable. */
  doDriverWork(fixture: StorageFixture, isSyncedAtOnce: boolean): void {
    if (this.stream !== undefined && this.counter !== undefined) {
      this.stream.doDriverWork();
      this.#writtenPosition = fixture.valueOf(this.counter);
      this.durablePosition = isSyncedAtOnce ? this.#writtenPosition : this.durablePosition;
    }
  }

  onStopped(position: number): void {
    this.stream = undefined;
    this.#writtenPosition = position;
    this.#cut(position);
  }

  onExtended(stream: TestStream, position: number): void {
    this.stream = stream;
    this.#cut(position);
  }

  onCrash(isKill: boolean): void {
    this.stream = undefined;
    this.#survivingPosition = isKill ? this.#writtenPosition : this.durablePosition;
  }

  /** The catalog does not have it any more. */
  onForgotten(): void {
    if (this.#survivingPosition > this.startPosition) {
      throw new Error(`lost a recording: recordingId=${this.recordingId} expected=${this.#survivingPosition}`);
    }
  }

  /** Compares the files with what was sent. @returns the frames that are left. */
  check(files: Files, directory: string, descriptor: RecordingDescriptor): readonly SentFrame[] {
    const { stopPosition, startPosition } = descriptor;
    const details = `recordingId=${this.recordingId} stopPosition=${stopPosition} expected=${this.#survivingPosition}`;
    if (stopPosition < this.#survivingPosition) {
      throw new Error(`lost data: ${details}`);
    }
    const cursor = new FrameCursor(new SegmentStore(files, directory), descriptor, startPosition);
    let index = 0;
    while (cursor.endPosition < stopPosition && cursor.next()) {
      const frame = frameOf(cursor);
      if (!isSame(frame, this.#sent[index])) {
        const sent = JSON.stringify(this.#sent[index])?.slice(0, 200);
        throw new Error(`wrong frame: ${details} found=${JSON.stringify(frame).slice(0, 200)} sent=${sent}`);
      }
      index++;
    }
    cursor.close();
    if (cursor.endPosition !== stopPosition) {
      throw new Error(`recording ends early: ${details} end=${cursor.endPosition} problem=${cursor.problem}`);
    }
    this.#cut(stopPosition);
    this.#writtenPosition = stopPosition;
    return this.#sent;
  }

  #cut(position: number): void {
    this.#sent = this.#sent.filter((frame) => frame.position < position);
  }
}

function isSame(a: SentFrame, b: SentFrame | undefined): boolean {
  return a.position === b?.position && a.length === b.length && a.flags === b.flags && a.payload === b.payload;
}

function frameOf({ buffer, offset, position, frameLength, isPadding }: FrameCursor): SentFrame {
  const start = offset + HEADER_LENGTH;
  const payload = isPadding ? '' : buffer.getAscii(start, frameLength - HEADER_LENGTH);
  const flags = buffer.getUint8(offset + FLAGS_OFFSET);
  return { position, length: alignFrame(frameLength), isPadding, flags, payload };
}
