// SPDX-License-Identifier: Apache-2.0
/**
 * The reasons why a running member is not ready. The consensus module and each service have one counter for this. Its
 * value is the number of problems, and its label names them, so that probes and tools in other processes see them.
 */
import type { Counter } from '@aeron/client';
import { CLUSTER_COUNTERS, NOT_READY_MARK, problemInLabel } from '@aeron/codecs/internal';
import type { AeronErrorCode, CountersReader } from '@aeron/core';
import { type ComponentLogger, type MessageText, plainText, readCounters, withFields } from '@aeron/core/internal';
import { CLUSTER_KEY, findClusterCounter } from './cluster-counter-details.ts';

/** A wait that is usual at a start or a stop becomes a warning after this long. */
export const USUAL_WAIT_MS = 60_000;

interface OpenProblem {
  readonly reason: string;
  readonly isWarned: boolean;
  readonly elapsedMs: () => number;
  /** Logs the end, for each code that the subject has had. */
  readonly ends: Map<AeronErrorCode, () => void>;
}

export class Readiness {
  readonly #counter: Counter;
  readonly #label: string;
  readonly #logger: ComponentLogger;
  readonly #problems = new Map<string, OpenProblem>();

  constructor(counter: Counter, logger: ComponentLogger) {
    this.#counter = counter;
    this.#label = counter.label;
    this.#logger = logger;
  }

  /**
   * Reports a problem. The member is not ready until `clear` is called for the same subject. Each new reason is
   * logged, so a reason should not contain values that change.
   *
   * @param text completes "not ready, because …".
   * @param isUsual whether a healthy start or stop explains it. Then it is no warning, until a later call finds that it
   * lasts.
   */
  report(subject: string, code: AeronErrorCode, text: MessageText, isUsual = false): void {
    const logger = this.#logger;
    const reason = `${text} [${code}]`;
    const problem = this.#problems.get(subject) ?? {
      reason: '',
      isWarned: false,
      elapsedMs: logger.startTimer(),
      ends: new Map(),
    };
    // Only the first report of a code decides, because the signs of a start or a stop fade before the wait is over.
    const isWarned = problem.isWarned || (!isUsual && !problem.ends.has(code)) || problem.elapsedMs() >= USUAL_WAIT_MS;
    if (problem.reason === reason && problem.isWarned === isWarned) {
      return;
    }
    this.#problems.set(subject, { ...problem, reason, isWarned });
    if (!problem.ends.has(code)) {
      const logEnd = logger.beginProblem(code);
      problem.ends.set(code, () => logEnd(`this problem is over: ${plainText(text).split('. ')[0]}`));
    }
    logger.log(
      isWarned ? code : 'WAITING',
      withFields`not ready, because ${text}${isWarned ? '' : withFields` (problem=${code})`}`,
    );
    this.#publish();
  }

  /** No-op if the subject has no problem. */
  clear(subject: string): void {
    const problem = this.#problems.get(subject);
    if (problem !== undefined) {
      this.#problems.delete(subject);
      for (const logEnd of problem.ends.values()) {
        logEnd();
      }
      this.#publish();
    }
  }

  #publish(): void {
    const reasons = Array.from(this.#problems.values(), ({ reason }) => reason);
    if (!this.#counter.isClosed) {
      this.#counter.updateLabel(reasons.length === 0 ? this.#label : this.#label + NOT_READY_MARK + reasons.join('; '));
      this.#counter.set(reasons.length);
    }
  }
}

/** The reasons that the module and the services of a member have reported. */
export function readProblems(counters: CountersReader, clusterId: number): string[] {
  return readCounters(counters, CLUSTER_COUNTERS.PROBLEMS.typeId, (id) =>
    counters.getCounterKey(id).getInt32(CLUSTER_KEY.clusterId) === clusterId && counters.getCounterValue(id) > 0
      ? problemInLabel(counters.getCounterLabel(id))
      : undefined,
  );
}

/**
 * In the label of the `CLUSTER_DISK_LEVEL` counter, this text precedes the ids of the members that are low on disk
 * space.
 */
export const LOW_MEMBERS_MARK = ' lowMemberIds=';

/**
 * Returns a warning about members that are low on disk space. Such a member stays ready, because clients must reach it
 * to delete data.
 * @returns undefined if all members have enough space.
 */
export function readDiskWarning(counters: CountersReader, clusterId: number): string | undefined {
  const counter = findClusterCounter(counters, 'CLUSTER_DISK_LEVEL', clusterId);
  const ids = counter && counters.getCounterLabel(counter.counterId).split(LOW_MEMBERS_MARK)[1];
  const effect = counter?.get() ? ', so the cluster refuses all that needs space' : '';
  return ids && `members have less free disk space than aeron.cluster.storage.reserve.bytes${effect}: memberIds=${ids}`;
}
