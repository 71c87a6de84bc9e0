// SPDX-License-Identifier: Apache-2.0
/** Writes the time index of an active recording. If that fails, the recording continues: its data matters more. */
import { type Clock, type ErrorHandler, toError, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../common/archive-error.ts';
import type { RecordingGeometry } from '../common/segment-files.ts';
import type { SegmentStore } from '../storage/segment-store.ts';
import { TimeIndexWriter } from '../storage/time-index-writer.ts';

export interface TimesDependencies {
  readonly store: SegmentStore;
  readonly clock: Pick<Clock, 'epochMs'>;
  readonly onError: ErrorHandler;
}

export class RecordingTimes {
  readonly #dependencies: TimesDependencies;
  readonly #recordingId: number;
  readonly #writer: TimeIndexWriter;
  #hasReportedFailure = false;

  constructor(dependencies: TimesDependencies, recording: RecordingGeometry, joinPosition: number) {
    this.#dependencies = dependencies;
    this.#recordingId = recording.recordingId;
    this.#writer = new TimeIndexWriter(dependencies.store, recording, joinPosition);
    try {
      this.#writer.resume();
    } catch (error) {
      this.#reportFailure(error);
    }
  }

  /** Call it after a block is written, and before its position is published. */
  onBlockWritten(position: number): void {
    try {
      this.#writer.add(this.#dependencies.clock.epochMs(), position);
    } catch (error) {
      this.#reportFailure(error);
    }
  }

  close(): void {
    try {
      this.#writer.close();
    } catch (error) {
      this.#reportFailure(error);
    }
  }

  #reportFailure(cause: unknown): void {
    if (!this.#hasReportedFailure) {
      this.#hasReportedFailure = true;
      const text = withFields`cannot write the time index, so some messages will have inexact times: recordingId=${this.#recordingId}: ${toError(cause).message}`;
      this.#dependencies.onError(new ArchiveError('GENERIC', text, { cause, category: 'WARN' }));
    }
  }
}
