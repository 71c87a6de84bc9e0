// SPDX-License-Identifier: Apache-2.0
/**
 * The recording of the log in the archive of this member. The member uses one recording for its whole lifetime, and
 * extends it with the log of each new leader.
 */

import type { ArchiveSession } from '@aeron/archive/low-level';
import { assert, type Task } from '@aeron/core/internal';
import { describeRecording, stoppedPosition, truncateRecording } from '../../recordings/archive-calls.ts';
import { Recording, type RecordingSource } from '../../recordings/recording.ts';
import { formatOf, type LogFormat } from './log-channels.ts';

export class LogRecording {
  readonly recordingId: number;
  readonly #archive: ArchiveSession;
  /** The active recording session that extends the log's recording, if any. */
  #activeRecording: Recording | undefined;
  #position: number;
  #format: LogFormat;
  #mayHaveNewFormat = false;

  /** @param position where the recording ends now. */
  constructor(archive: ArchiveSession, recordingId: number, format: LogFormat, position: number) {
    this.recordingId = recordingId;
    this.#format = format;
    this.#archive = archive;
    this.#position = position;
  }

  /** The stream parameters of the log, such as term length and MTU. They can change only while the log is empty. */
  get format(): LogFormat {
    return this.#format;
  }

  /** The position up to which the archive has recorded the log. */
  get position(): number {
    this.#position = Math.max(this.#position, this.#activeRecording?.position ?? 0);
    return this.#position;
  }

  /** The id of the counter that holds the recorded position. Undefined while the log is not being recorded. */
  get counterId(): number | undefined {
    return this.#activeRecording?.counterId;
  }

  /** The reason why the recording stopped unexpectedly; undefined if it has not. */
  get failure(): string | undefined {
    const failure = this.#activeRecording?.failure;
    return failure && `failed to record the log: ${failure.message}`;
  }

  /** Extends the recording, and returns once it is active. */
  *start(source: RecordingSource): Task<void> {
    this.#activeRecording = new Recording(this.#archive, source, this.recordingId);
    yield* this.#activeRecording.started();
  }

  /** Stops recording, and completes when nothing writes to the recording any more. */
  *stop(): Task<void> {
    if (this.#activeRecording !== undefined) {
      yield* this.#activeRecording.stopped();
    }
    yield* this.refresh();
    this.#activeRecording = undefined;
  }

  /** Truncates the recording at `position`. Call it only while recording is stopped. */
  *truncate(position: number): Task<void> {
    yield* truncateRecording(this.#archive, this.recordingId, position);
    this.#position = position;
  }

  /**
   * Makes the next `refresh` reread the format if the log is empty. Call it before a replication, because even a failed
   * replication changes an empty recording's format to that of the source.
   */
  expectReplication(): void {
    this.#mayHaveNewFormat ||= this.#position === 0;
  }

  /** Updates position and format after another request, such as a replication, has extended the recording. */
  *refresh(): Task<number> {
    const position = yield* stoppedPosition(this.#archive, this.recordingId);
    if (this.#mayHaveNewFormat) {
      const descriptor = yield* describeRecording(this.#archive, this.recordingId);
      assert(descriptor !== undefined, `log recording not found in the archive: recordingId=${this.recordingId}`);
      this.#format = formatOf(descriptor);
      this.#mayHaveNewFormat = false;
    }
    this.#position = position;
    return position;
  }
}
