// SPDX-License-Identifier: Apache-2.0
/**
 * Adds an entry to the time index of an active recording once a second. If the disk fails, the recording goes on
 * without a time index.
 */
import { TimeIndexWriter, timeIndexFileName } from '../../storage/time-index.ts';
import type { Session } from '../conductor/sessions.ts';
import type { ConductorDependencies } from '../conductor-dependencies.ts';

/** The part of an active recording that its index reads. */
interface IndexedRecording {
  readonly recordingId: number;
  readonly position: number;
  readonly isDone: boolean;
}

const INTERVAL_NS = 1e9;

export class TimeIndexSession implements Session {
  readonly isDormant = true;
  readonly #dependencies: ConductorDependencies;
  readonly #recording: IndexedRecording;
  readonly #joinPosition: number;
  #index: TimeIndexWriter | undefined;
  #nextNs = 0;

  constructor(dependencies: ConductorDependencies, recording: IndexedRecording) {
    this.#dependencies = dependencies;
    this.#recording = recording;
    this.#joinPosition = recording.position;
  }

  get isDone(): boolean {
    return this.#recording.isDone;
  }

  doWork(nowNs: number): number {
    if (nowNs < this.#nextNs) {
      return 0;
    }
    this.#nextNs = nowNs + INTERVAL_NS;
    return this.#note();
  }

  close(): void {
    try {
      this.#note();
    } finally {
      this.#index?.close();
    }
  }

  /** @returns the work count. */
  #note(): number {
    const { platform, config } = this.#dependencies;
    const { position, recordingId } = this.#recording; // before the time is read
    if (position === this.#joinPosition) {
      return 0;
    }
    const path = `${config.archiveDirectoryName}/${timeIndexFileName(recordingId)}`;
    this.#index ??= new TimeIndexWriter(platform.files, path, this.#joinPosition);
    return this.#index.note(position, platform.clock.epochMs()) ? 1 : 0;
  }
}
