// SPDX-License-Identifier: Apache-2.0
/**
 * Reports another archive with the same id on the same media driver: clients would confuse the recording positions of
 * the two. The reference refuses to start instead, but then it also refuses after a kill, until the driver has freed
 * the counters of the dead process.
 */
import { ARCHIVE_COUNTERS } from '@aeron/codecs/internal';
import { AeronError } from '@aeron/core/internal';
import type { Session } from '../conductor/sessions.ts';
import type { ConductorDependencies } from '../conductor-dependencies.ts';

/** Several times the default client liveness timeout. */
const GRACE_NS = 60e9;

export class ArchiveIdCheck implements Session {
  isDone: boolean;
  readonly isDormant = true;
  readonly #dependencies: ConductorDependencies;
  readonly #deadlineNs: number;

  constructor(dependencies: ConductorDependencies) {
    this.#dependencies = dependencies;
    this.#deadlineNs = dependencies.platform.clock.nanoTime() + GRACE_NS;
    this.isDone = !this.#isIdShared();
  }

  doWork(nowNs: number): number {
    if (nowNs < this.#deadlineNs) {
      return 0;
    }
    this.isDone = true;
    if (this.#isIdShared()) {
      const problem = 'another archive on this media driver has the same id: give each its own aeron.archive.id';
      throw new AeronError('ARCHIVE', `${problem}: archiveId=${this.#dependencies.archiveId}`);
    }
    return 1;
  }

  close(): void {}

  #isIdShared(): boolean {
    const { aeron, archiveId } = this.#dependencies;
    let count = 0;
    aeron.countersReader.forEachMetadata((_id, typeId, key) => {
      count += typeId === ARCHIVE_COUNTERS.MAX_WRITE_TIME.typeId && key.getBigInt64(0) === archiveId ? 1 : 0;
    });
    return count > 1;
  }
}
