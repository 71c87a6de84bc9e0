// SPDX-License-Identifier: Apache-2.0
/**
 * Logs and counts the errors that a service throws. A client can cause an error with each message, so only a limited
 * number per second is logged for each caller.
 */

import type { Counter } from '@aeron/client';
import { AgentTerminationError, type AtomicBuffer } from '@aeron/core';
import {
  AeronError,
  CallerLogLimiter,
  type Clock,
  errorText,
  joinMessages,
  NS_PER_MS,
  withFields,
} from '@aeron/core/internal';

const MAX_TEXT_LENGTH = 1000;

interface FailureTargets {
  readonly serviceId: number;
  readonly clock: Clock;
  /** Returns the position and time of the log entry that the service is applying, or applied last. */
  readonly entry: () => { readonly logPosition: number; readonly timeMs: number };
  readonly previousRunPositions: EntryPositions;
  /** Logs an error and increments the error counter. */
  readonly onError: (error: Error, caller: string) => void;
  /** Increments the error counter without logging. */
  readonly count: () => void;
}

export class ServiceFailures {
  readonly #targets: FailureTargets;
  readonly #startMs: number;
  readonly #logLimiter = new CallerLogLimiter();

  constructor(targets: FailureTargets) {
    this.#targets = targets;
    this.#startMs = targets.clock.epochMs();
  }

  /** Formats a failure message. `cause` can be any thrown value, even an unprintable one. */
  describe(location: string, cause: unknown): string {
    const causeText = safeString(() => String(cause instanceof Error ? cause.message : cause)).slice(
      0,
      MAX_TEXT_LENGTH,
    );
    return `service ${this.#targets.serviceId} failed in ${location}: ${causeText}`;
  }

  /**
   * @param caller the caller whose message caused the failure, for rate limiting the log. It defaults to `location`.
   */
  report(location: string, cause: unknown, caller = location): void {
    const { clock, onError, count, entry, previousRunPositions } = this.#targets;
    if (!this.#logLimiter.admit(caller, clock.nanoTime() / NS_PER_MS)) {
      count();
    } else {
      const { logPosition, timeMs } = entry();
      // Log only a warning if an earlier run applied this entry, because that run already reported the failure.
      const wasAppliedBefore = logPosition > 0 && logPosition <= previousRunPositions.appliedPosition;
      const isReplay = wasAppliedBefore || (timeMs > 0 && timeMs < this.#startMs);
      const text = withFields`at logPosition=${logPosition} (isReplay=${isReplay}), ${this.describe(location, cause)}`;
      onError(
        new AeronError('CLUSTER_SERVICE', text, {
          cause: flattenError(cause),
          category: wasAppliedBefore ? 'WARN' : 'ERROR',
        }),
        caller,
      );
    }
  }
}

/** Flattens an error's cause chain into its stack, because causes may be unprintable or not cloneable. */
function flattenError(thrown: unknown): Error | undefined {
  if (!(thrown instanceof Error) || typeof thrown.message !== 'string') {
    return undefined;
  }
  return thrown.cause === undefined
    ? thrown
    : Object.assign(new Error(thrown.message), { stack: safeString(() => errorText(thrown)) });
}

function safeString(print: () => string): string {
  try {
    return print();
  } catch {
    return 'an unprintable value';
  }
}

// Publishes which log entry a service is applying, so that the consensus module can report that entry if the service
// hangs. This code also decides which entries the service skips. See docs/internals/typed-services.md#bounded-work.

/** The offsets of the two positions in the service's mark file. They are the last fields before the error log. */
const APPLIED_POSITION_OFFSET = 8176;
const SKIPPED_POSITION_OFFSET = 8184;

/** The positions of the last fully applied entry and the last skipped entry, across all runs of this member. */
export interface EntryPositions {
  readonly appliedPosition: number;
  readonly skippedPosition: number;
}

/** Reads the previous run's positions from the mark file. Call it before claiming the file, which clears them. */
export function readEntryPositions(markFile: AtomicBuffer): EntryPositions {
  const read = (offset: number): number => (offset + 8 <= markFile.capacity ? markFile.getFloat64(offset) || 0 : 0);
  return { appliedPosition: read(APPLIED_POSITION_OFFSET), skippedPosition: read(SKIPPED_POSITION_OFFSET) };
}

interface ProgressDependencies {
  readonly entry: Counter;
  readonly steps: Counter;
  readonly markFile: AtomicBuffer;
  readonly previousRunPositions: EntryPositions;
  readonly skipPositions: readonly number[];
}

export class EntryProgress {
  readonly #dependencies: ProgressDependencies;
  #appliedPosition: number;
  #skippedPosition: number;

  constructor(dependencies: ProgressDependencies) {
    this.#dependencies = dependencies;
    this.#appliedPosition = dependencies.previousRunPositions.appliedPosition;
    this.#skippedPosition = dependencies.previousRunPositions.skippedPosition;
    dependencies.markFile.putFloat64(APPLIED_POSITION_OFFSET, this.#appliedPosition);
    dependencies.markFile.putFloat64(SKIPPED_POSITION_OFFSET, this.#skippedPosition);
  }

  /**
   * Records that the service starts an entry.
   *
   * @returns false if the entry is to be skipped.
   * @throws AgentTerminationError if the entry is to be skipped, but this member has applied it before. Such an entry
   * can't be skipped, because clients may already have its response.
   */
  begin(logPosition: number): boolean {
    const { entry, skipPositions } = this.#dependencies;
    // A non-atomic write is enough, because the consensus module acts only on a value that is unchanged for seconds.
    entry.setPlain(logPosition);
    if (skipPositions.length === 0 || !skipPositions.includes(logPosition)) {
      return true;
    }
    this.#skip(logPosition);
    return false;
  }

  #skip(logPosition: number): void {
    if (logPosition > this.#skippedPosition) {
      if (logPosition <= this.#appliedPosition) {
        throw new AgentTerminationError(
          joinMessages([
            withFields`cannot skip an entry that this member already applied, because clients may have received its response: logPosition=${logPosition}.`,
            'Remove that position from aeron.cluster.service.skip.positions on all members',
          ]),
        );
      }
      this.#skippedPosition = logPosition;
      this.#dependencies.markFile.putFloat64(SKIPPED_POSITION_OFFSET, logPosition);
    }
  }

  /** Records the completion of one step of a log entry that spans several duty cycles. */
  onStep(): void {
    this.#dependencies.steps.increment();
  }

  end(logPosition: number): void {
    this.#dependencies.entry.setPlain(0);
    if (logPosition > this.#appliedPosition) {
      this.#appliedPosition = logPosition;
      this.#dependencies.markFile.putFloat64(APPLIED_POSITION_OFFSET, logPosition);
    }
  }
}
