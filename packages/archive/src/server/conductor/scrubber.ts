// SPDX-License-Identifier: Apache-2.0
/** Keeps verifying protected recordings at a limited rate, to find corruption while other copies are still intact. */
import { type MessageText, toError, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import type { Session } from '../base/sessions.ts';
import type { ServerOperations } from './server-operations.ts';

/** The delay before each pass over all recordings. */
const PASS_DELAY_NS = 10e9;
const BUDGET_REFILL_INTERVAL_NS = 1e9;
/** The maximum number of bytes to read in one duty cycle. */
const MAX_READ_LENGTH = 256 * 1024;
/** The I/O budget, in bytes, that is charged for opening a recording's files. */
const OPEN_RECORDING_COST_BYTES = 16 * 1024;

export class Scrubber implements Session {
  readonly isDone = false;
  readonly #archive: ServerOperations;
  /** The current pass over the recordings. Each step yields the number of bytes that it has read. */
  #pass: Generator<number, void> | undefined;
  #nextRefillNs: number;
  /** Bytes that may still be read in this second. */
  #budgetBytes = 0;

  constructor(archive: ServerOperations) {
    this.#archive = archive;
    this.#nextRefillNs = archive.dependencies.platform.clock.nanoTime() + PASS_DELAY_NS;
  }

  get isDormant(): boolean {
    return this.#budgetBytes <= 0;
  }

  doWork(nowNs: number): number {
    const { config } = this.#archive.dependencies;
    if (nowNs >= this.#nextRefillNs) {
      this.#nextRefillNs = nowNs + BUDGET_REFILL_INTERVAL_NS;
      this.#budgetBytes = Math.min(this.#budgetBytes, 0) + config.scrubBytesPerSecond;
    }
    if (this.#budgetBytes <= 0) {
      return 0;
    }
    this.#pass ??= this.#scrubAll();
    const { done, value } = this.#pass.next();
    this.#budgetBytes = done ? 0 : this.#budgetBytes - value;
    if (done) {
      this.#pass = undefined;
      this.#nextRefillNs = nowNs + PASS_DELAY_NS;
    }
    return done ? 0 : 1;
  }

  close(): void {
    this.#pass = undefined;
  }

  *#scrubAll(): Generator<number, void> {
    const { catalog, onError } = this.#archive.dependencies;
    const recordingIds = catalog.commitRecords.all.map(({ descriptor }) => descriptor.recordingId);
    yield* this.#repairIfCorrupt('the catalog', () => recordingIds.length > 0 && catalog.restoreFile());
    for (const recordingId of recordingIds) {
      yield* this.#repairIfCorrupt(withFields`the commit file of recordingId=${recordingId}`, () =>
        catalog.commitRecords.restoreFile(recordingId),
      );
      try {
        yield* this.#scrubRecording(recordingId);
      } catch (error) {
        onError(toError(error));
      }
    }
  }

  /** Verifies a recording only up to its end at the time of the call, because it may grow faster than it is read. */
  *#scrubRecording(recordingId: number): Generator<number, void> {
    const { dependencies, integrity, recordings } = this.#archive;
    const { catalog } = dependencies;
    const end = recordings.find(recordingId)?.position ?? catalog.find(recordingId)?.stopPosition ?? 0;
    for (let position = 0; position >= 0 && position < end;) {
      const recording = catalog.find(recordingId);
      const outcome = recording && integrity.verify(recording, position, MAX_READ_LENGTH);
      yield Math.min(end - position + OPEN_RECORDING_COST_BYTES, MAX_READ_LENGTH);
      position = typeof outcome === 'number' ? outcome : end;
    }
  }

  *#repairIfCorrupt(name: MessageText, restore: () => boolean): Generator<number, void> {
    const { onError, sessions } = this.#archive.dependencies;
    while (!sessions.tryAcquireSyncPermit()) {
      yield 0;
    }
    try {
      if (restore()) {
        onError(new ArchiveError('GENERIC', withFields`${name} was corrupt and was repaired`, { category: 'WARN' }));
      }
    } catch (error) {
      onError(toError(error));
    }
  }
}
