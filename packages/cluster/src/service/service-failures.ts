// SPDX-License-Identifier: Apache-2.0
/** Logs and counts what a service throws. A client can cause that with each message, so only some errors are logged. */
import { AeronError, type Clock, type ErrorHandler, errorText } from '@aeron/core/internal';

const REPORTS_PER_SECOND = 20;
const LONGEST_TEXT = 1000;

interface FailureTargets {
  readonly serviceId: number;
  readonly clock: Clock;
  /** Logs and counts. */
  readonly onError: ErrorHandler;
  /** Only counts. */
  readonly count: () => void;
}

export class ServiceFailures {
  readonly #targets: FailureTargets;
  #secondEndNs = Number.NEGATIVE_INFINITY;
  #reportCount = 0;

  constructor(targets: FailureTargets) {
    this.#targets = targets;
  }

  /** @param cause any value, even one that has no text. */
  describe(place: string, cause: unknown): string {
    const shown = printed(() => String(cause instanceof Error ? cause.message : cause)).slice(0, LONGEST_TEXT);
    return `service ${this.#targets.serviceId} has failed in ${place}: ${shown}`;
  }

  report(place: string, cause: unknown): void {
    const { clock, onError, count } = this.#targets;
    const nowNs = clock.nanoTime();
    if (nowNs >= this.#secondEndNs) {
      this.#secondEndNs = nowNs + 1e9;
      this.#reportCount = 0;
    }
    if (++this.#reportCount > REPORTS_PER_SECOND) {
      count();
    } else {
      onError(new AeronError('CLUSTER_SERVICE', this.describe(place, cause), { cause: plainError(cause) }));
    }
  }
}

/** A chain of causes becomes text. It may hold values that can't be printed, or sent to another thread. */
function plainError(thrown: unknown): Error | undefined {
  if (!(thrown instanceof Error) || typeof thrown.message !== 'string') {
    return undefined;
  }
  return thrown.cause === undefined
    ? thrown
    : Object.assign(new Error(thrown.message), { stack: printed(() => errorText(thrown)) });
}

function printed(print: () => string): string {
  try {
    return print();
  } catch {
    return 'an unprintable value';
  }
}
