// SPDX-License-Identifier: Apache-2.0
/**
 * The reasons why a running member is not ready. The consensus module and each service have one counter for this. Its
 * value is the number of problems, and its label names them, so that probes and tools in other processes see them.
 */
import type { Counter } from '@aeron/client';
import { CLUSTER_COUNTERS, NOT_READY_SEPARATOR, notReadyReasonsInLabel } from '@aeron/codecs/internal';
import type { AeronErrorCode, CountersReader } from '@aeron/core';
import {
  type ComponentLogger,
  MAX_COUNTER_LABEL_LENGTH,
  type MessageText,
  plainText,
  readCounters,
  withFields,
} from '@aeron/core/internal';
import { CLUSTER_KEY_OFFSETS, findClusterCounter } from './cluster-counter-details.ts';

/** A wait that is normal during startup or shutdown becomes a warning after this long. */
export const EXPECTED_WAIT_MS = 60_000;

/** The subject (key) under which problems with elections and log progress are reported. */
export const CONSENSUS_SUBJECT = 'consensus';

/** `WAITING` is for a step that may legitimately take any time, such as a replay. It never becomes a warning. */
export type ProblemCode = AeronErrorCode | 'WAITING';

/**
 * Codes that can result from other problems, including earlier ones in this list. The counter label shows them last.
 */
const SECONDARY_CODES: readonly ProblemCode[] = [
  'REPAIR_NEEDED',
  'WAITING_FOR_MEMBERS',
  'LOG_STALLED',
  'QUORUM_UNREACHABLE',
  'NO_LEADER',
  'WAITING',
];
/** A problem is omitted from the label if its text would be truncated to fewer characters than this. */
const MIN_TEXT_LENGTH = 40;

interface OpenProblem {
  readonly code: ProblemCode;
  readonly text: string;
  readonly isWarning: boolean;
  readonly elapsedMs: () => number;
  /** For each problem code that was reported for this subject, a callback that logs the resolution. */
  readonly resolutionLoggers: Map<ProblemCode, () => void>;
}

export class Readiness {
  readonly #counter: Counter;
  readonly #baseLabel: string;
  readonly #logger: ComponentLogger;
  readonly #problems = new Map<string, OpenProblem>();

  constructor(counter: Counter, logger: ComponentLogger) {
    this.#counter = counter;
    this.#baseLabel = counter.label;
    this.#logger = logger;
  }

  /**
   * Reports a problem. The member is not ready until `clear` is called for the same subject. Each change of `text` is
   * logged, so it should not contain values that change often.
   *
   * @param text completes "not ready, because …".
   * @param isExpected whether a healthy startup or shutdown explains the problem. If so, the problem becomes a warning
   *   only when a later call finds that it persists.
   */
  report(subject: string, code: ProblemCode, text: MessageText, isExpected = false): void {
    const logger = this.#logger;
    const problem = this.#problems.get(subject) ?? {
      code,
      text: '',
      isWarning: false,
      elapsedMs: logger.startTimer(),
      resolutionLoggers: new Map(),
    };
    // Use `isExpected` only when a code is first reported. Later calls may no longer detect the startup or shutdown,
    // although the wait for it continues.
    const isWarning =
      code !== 'WAITING' &&
      (problem.isWarning ||
        (!isExpected && !problem.resolutionLoggers.has(code)) ||
        problem.elapsedMs() >= EXPECTED_WAIT_MS);
    if (problem.code === code && problem.text === plainText(text) && problem.isWarning === isWarning) {
      return;
    }
    this.#problems.set(subject, { ...problem, code, text: plainText(text), isWarning });
    if (!problem.resolutionLoggers.has(code)) {
      const logEnd = logger.beginProblem(code);
      problem.resolutionLoggers.set(code, () =>
        logEnd(`problem resolved: it is no longer true that ${plainText(text).split('. ')[0]}`),
      );
    }
    logger.log(
      isWarning ? code : 'WAITING',
      withFields`not ready, because ${text}${isWarning || code === 'WAITING' ? '' : withFields` (problem=${code})`}`,
    );
    this.#updateCounter();
  }

  /** The message of the subject's problem, if it has one. */
  textOf(subject: string): string | undefined {
    return this.#problems.get(subject)?.text;
  }

  /** Whether there is any problem other than `WAITING`. */
  get hasFault(): boolean {
    return this.#problems.size > 0 && [...this.#problems.values()].some(({ code }) => code !== 'WAITING');
  }

  /** Moves a problem to another subject, under which it must be cleared later. No-op if `from` has no problem. */
  transfer(from: string, to: string): void {
    const problem = this.#problems.get(from);
    if (problem !== undefined) {
      const mergedResolutionLoggers = new Map([
        ...problem.resolutionLoggers,
        ...(this.#problems.get(to)?.resolutionLoggers ?? []),
      ]);
      this.#problems.delete(from);
      this.#problems.set(to, { ...problem, resolutionLoggers: mergedResolutionLoggers });
      this.#updateCounter();
    }
  }

  clear(subject: string): void {
    for (const logResolution of this.remove(subject)) {
      logResolution();
    }
  }

  /** Like `clear`, if the problem persists but no longer blocks readiness. @returns callbacks that log its end. */
  remove(subject: string): (() => void)[] {
    const problem = this.#problems.get(subject);
    if (this.#problems.delete(subject)) {
      this.#updateCounter();
    }
    return [...(problem?.resolutionLoggers.values() ?? [])];
  }

  /** Writes the problems to the counter's label, root causes first. Truncates messages to fit, but never codes. */
  #updateCounter(): void {
    const problems = [...this.#problems.values()].sort(
      (a, b) => SECONDARY_CODES.indexOf(a.code) - SECONDARY_CODES.indexOf(b.code),
    );
    let label = this.#baseLabel;
    for (const { code, text } of problems) {
      const start = label + (label === this.#baseLabel ? NOT_READY_SEPARATOR : '; ');
      const freeLength = MAX_COUNTER_LABEL_LENGTH - `${start} [${code}]`.length;
      if (freeLength >= Math.min(text.length, MIN_TEXT_LENGTH)) {
        label = `${start}${text.length > freeLength ? `${text.slice(0, freeLength - 3)}...` : text} [${code}]`;
      }
    }
    if (!this.#counter.isClosed) {
      this.#counter.updateLabel(label);
      this.#counter.set(problems.length);
    }
  }
}

/** Returns the reasons for not being ready that a member's consensus module and services have reported. */
export function readProblems(counters: CountersReader, clusterId: number): string[] {
  return readCounters(counters, CLUSTER_COUNTERS.PROBLEMS.typeId, (id) =>
    counters.getCounterKey(id).getInt32(CLUSTER_KEY_OFFSETS.clusterId) === clusterId &&
    counters.getRoundedCounterValue(id) > 0
      ? notReadyReasonsInLabel(counters.getCounterLabel(id))
      : undefined,
  );
}

/** Returns a warning for each service that has unrepaired files. The member stays ready, and serves its other data. */
export function readFileWarnings(counters: CountersReader, clusterId: number): string[] {
  return readCounters(counters, CLUSTER_COUNTERS.CONTAINER_CORRUPT_BYTES.typeId, (id) => {
    const [key, length] = [counters.getCounterKey(id), counters.getRoundedCounterValue(id)];
    return key.getInt32(CLUSTER_KEY_OFFSETS.clusterId) === clusterId && length > 0
      ? `service files are corrupt or missing: serviceId=${key.getInt32(CLUSTER_KEY_OFFSETS.serviceId)} length=${length}`
      : undefined;
  });
}

/** Precedes the ids of the members that are low on disk space, in the `CLUSTER_DISK_LEVEL` label. */
export const LOW_MEMBERS_MARK = ' lowMemberIds=';

/** Returns a warning if members are low on disk space. They stay ready, so that clients can delete data. */
export function readDiskWarning(counters: CountersReader, clusterId: number): string | undefined {
  const counter = findClusterCounter(counters, 'CLUSTER_DISK_LEVEL', clusterId);
  const ids = counter && counters.getCounterLabel(counter.counterId).split(LOW_MEMBERS_MARK)[1];
  const effect = counter?.get() ? ', so the cluster rejects all writes that need space' : '';
  return ids && `members have less free disk space than aeron.cluster.storage.reserve.bytes${effect}: memberIds=${ids}`;
}
