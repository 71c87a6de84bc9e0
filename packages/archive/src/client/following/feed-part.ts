// SPDX-License-Identifier: Apache-2.0
/** One recording of a feed, and how far a reader has got in it. */
import type { Message } from '@aeron/client';
import { checkpointAt, type RecordingCheckpoint } from './checkpoint.ts';
import { RunningFingerprint } from './fingerprint.ts';
import { FollowError } from './follow-error.ts';
import { MessageStream } from './pull-messages.ts';
import type { RecordingReader } from './recording-reader.ts';

export class FeedPart {
  readonly start: RecordingCheckpoint;
  readonly stream: MessageStream;
  /** Undefined while there is nothing to read, and after a deletion. */
  reader: RecordingReader | undefined;
  /** The stop position of the recording, if it was read to that end. */
  stopPosition: number | undefined;
  /** The reader's error for a deleted recording. It is thrown unless all of the recording was read. */
  deletion: FollowError | undefined;
  /** The number of newer recordings that have started since this one stopped. */
  successorCount = 0;
  readonly #processedFingerprint: RunningFingerprint;
  #processedPosition: number;
  #skippedBytes: number;
  #hasMessage = false;

  constructor(start: RecordingCheckpoint) {
    this.start = start;
    this.stream = new MessageStream(start.position, start.fingerprint);
    this.stopPosition = start.stopPosition;
    this.#processedFingerprint = new RunningFingerprint(start.fingerprint);
    this.#processedPosition = start.position;
    this.#skippedBytes = start.skippedBytes ?? 0;
  }

  /** Removes the gap before the recording, unless a message has reported it. @returns its length. */
  takeGap(): number {
    const bytes = this.#unreportedBytes;
    this.#skippedBytes -= bytes;
    return bytes;
  }

  get #unreportedBytes(): number {
    return this.#hasMessage ? 0 : this.#skippedBytes;
  }

  /** All messages before this position were delivered. */
  get readPosition(): number {
    const { position, replay } = this.stream;
    return this.reader?.isHolding ? -1 : Math.max(position, replay?.position ?? -1, this.stopPosition ?? -1);
  }

  read(): Message | undefined {
    const message = this.reader?.read();
    if (message !== undefined) {
      this.stopPosition = undefined;
      if (!this.#hasMessage) {
        this.#hasMessage = true;
        message.markSkipped(message.skippedBytes + this.#skippedBytes);
      }
    }
    return message;
  }

  work(): void {
    try {
      this.reader?.work();
      this.stopPosition = this.reader?.finishedRecording?.stopPosition ?? this.stopPosition;
    } catch (error) {
      // A message that waits for its time would be lost with the reader.
      if (!(error instanceof FollowError && error.reason === 'RECORDING_NOT_FOUND') || this.reader?.isHolding) {
        throw error;
      }
      this.close();
      this.deletion = error;
    }
  }

  close(): void {
    this.reader?.close();
    this.reader = undefined;
  }

  /** Counts the delivered messages as processed. */
  commit(): void {
    if (!this.reader?.isHolding) {
      this.#processedPosition = this.stream.position;
      this.#processedFingerprint.copyFrom(this.stream.fingerprint);
      this.#skippedBytes = this.#unreportedBytes;
    }
  }

  /** @param includesLast whether the last delivered message counts as processed. */
  checkpoint(includesLast: boolean): RecordingCheckpoint {
    const isCurrent = includesLast && !this.reader?.isHolding;
    const position = isCurrent ? this.stream.position : this.#processedPosition;
    const fingerprint = isCurrent ? this.stream.fingerprint : this.#processedFingerprint;
    const skippedBytes = isCurrent ? this.#unreportedBytes : this.#skippedBytes;
    const stopPosition = position === this.stream.position ? this.stopPosition : undefined;
    return {
      ...checkpointAt(this.start, position, fingerprint),
      ...(stopPosition !== undefined && { stopPosition }),
      ...(skippedBytes > 0 && { skippedBytes }),
    };
  }
}
