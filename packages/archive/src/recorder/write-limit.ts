// SPDX-License-Identifier: Apache-2.0
/** The position up to which a recording with a disk limit may be written. The conductor raises it by segments. */
import type { SegmentNeededReply, StartRecordingCommand } from './recorder-commands.ts';

/** The next segment is requested when this share of the current one is left, so that writing need not wait for it. */
const EARLY_REQUEST_FRACTION = 1 / 4;

export class WriteLimit {
  position: number;
  readonly #recordingId: number;
  readonly #earlyLength: number;
  readonly #send: (reply: SegmentNeededReply) => void;
  /** The written position at which the next request is due. */
  #requestPosition: number;

  constructor(command: StartRecordingCommand, send: (reply: SegmentNeededReply) => void) {
    this.position = command.hasDiskLimit ? command.joinPosition : Number.POSITIVE_INFINITY;
    this.#requestPosition = this.position;
    this.#recordingId = command.recordingId;
    this.#earlyLength = command.segmentFileLength * EARLY_REQUEST_FRACTION;
    this.#send = send;
  }

  raise(position: number): void {
    this.position = position;
    this.#requestPosition = position - this.#earlyLength;
  }

  /** Asks for the next segment once early, and once more when the limit is reached. */
  onWritten(writtenPosition: number): void {
    if (writtenPosition >= this.#requestPosition) {
      const isBlocked = writtenPosition >= this.position;
      this.#requestPosition = isBlocked ? Number.POSITIVE_INFINITY : this.position;
      this.#send({ type: 'segmentNeeded', recordingId: this.#recordingId, position: this.position, isBlocked });
    }
  }
}
