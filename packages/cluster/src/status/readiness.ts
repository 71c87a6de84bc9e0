// SPDX-License-Identifier: Apache-2.0
/**
 * The reasons why a running member is not ready. The consensus module and each service have one counter for this. Its
 * value is the number of problems, and its label names them, so that probes and tools in other processes see them.
 */
import type { Counter } from '@aeron/client';
import { CLUSTER_COUNTERS, NOT_READY_MARK, problemInLabel } from '@aeron/codecs/internal';
import type { AeronErrorCode, CountersReader } from '@aeron/core';
import { readCounters } from '@aeron/core/internal';
import { CLUSTER_KEY, findClusterCounter } from './cluster-counter-details.ts';

export class Readiness {
  readonly #counter: Counter;
  readonly #label: string;
  readonly #notice: (text: string) => void;
  readonly #reasons = new Map<string, string>();

  constructor(counter: Counter, notice: (text: string) => void) {
    this.#counter = counter;
    this.#label = counter.label;
    this.#notice = notice;
  }

  /**
   * Reports a problem. The member is not ready until `clear` is called for the same subject. Each new reason is
   * printed, so a reason should not contain values that change.
   *
   * @param text completes "not ready, because …".
   */
  report(subject: string, code: AeronErrorCode, text: string): void {
    const reason = `${text} [${code}]`;
    if (this.#reasons.get(subject) !== reason) {
      this.#reasons.set(subject, reason);
      this.#notice(`not ready, because ${reason}`);
      this.#publish();
    }
  }

  /** No-op if the subject has no problem. */
  clear(subject: string): void {
    const reason = this.#reasons.get(subject);
    if (reason !== undefined) {
      this.#reasons.delete(subject);
      this.#notice(`this problem is over: ${reason}`);
      this.#publish();
    }
  }

  #publish(): void {
    const reasons = [...this.#reasons.values()];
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
