// SPDX-License-Identifier: Apache-2.0
/**
 * Shows which entry of the log a service is applying, so that the consensus module can name it if the service hangs.
 * It also decides which entries the service skips. See ADR 196.
 */
import type { Counter } from '@aeron/client';
import { AgentTerminationError, type AtomicBuffer } from '@aeron/core';

/** Offsets in the service's mark file. They are the last fields before its error log. */
const APPLIED_POSITION = 8176;
const SKIPPED_POSITION = 8184;

/** The greatest positions of entries that this member has applied to their end, and has skipped, in any run. */
export interface PastEntries {
  readonly appliedPosition: number;
  readonly skippedPosition: number;
}

/** Reads the mark file of the last run, before the claim clears it. */
export function readPastEntries(markFile: AtomicBuffer): PastEntries {
  const read = (offset: number): number => (offset + 8 <= markFile.capacity ? markFile.getFloat64(offset) || 0 : 0);
  return { appliedPosition: read(APPLIED_POSITION), skippedPosition: read(SKIPPED_POSITION) };
}

interface ProgressDependencies {
  readonly entry: Counter;
  readonly steps: Counter;
  readonly markFile: AtomicBuffer;
  readonly past: PastEntries;
  readonly skipPositions: readonly number[];
}

export class EntryProgress {
  readonly #dependencies: ProgressDependencies;
  #appliedPosition: number;
  #skippedPosition: number;

  constructor(parts: ProgressDependencies) {
    this.#dependencies = parts;
    this.#appliedPosition = parts.past.appliedPosition;
    this.#skippedPosition = parts.past.skippedPosition;
    parts.markFile.putFloat64(APPLIED_POSITION, this.#appliedPosition);
    parts.markFile.putFloat64(SKIPPED_POSITION, this.#skippedPosition);
  }

  /**
   * @returns false for an entry that is to be skipped.
   * @throws AgentTerminationError if this member has applied such an entry before, because clients may have its answer.
   */
  begin(logPosition: number): boolean {
    const { entry, markFile, skipPositions } = this.#dependencies;
    entry.set(logPosition);
    if (skipPositions.length === 0 || !skipPositions.includes(logPosition)) {
      return true;
    }
    if (logPosition > this.#skippedPosition) {
      if (logPosition <= this.#appliedPosition) {
        throw new AgentTerminationError(
          `an entry can't be skipped, because this member has applied it, and clients may have its answer: logPosition=${logPosition}. ` +
            'Remove it from aeron.cluster.service.skip.positions on all members',
        );
      }
      this.#skippedPosition = logPosition;
      markFile.putFloat64(SKIPPED_POSITION, logPosition);
    }
    return false;
  }

  /** An entry that takes several duty cycles has made a step. */
  onStep(): void {
    this.#dependencies.steps.increment();
  }

  end(logPosition: number): void {
    this.#dependencies.entry.set(0);
    if (logPosition > this.#appliedPosition) {
      this.#appliedPosition = logPosition;
      this.#dependencies.markFile.putFloat64(APPLIED_POSITION, logPosition);
    }
  }
}
