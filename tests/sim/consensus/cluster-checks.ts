// SPDX-License-Identifier: Apache-2.0
/**
 * What must hold in every cluster at every moment:
 *
 * (a) an acknowledged entry is never lost;
 * (b) all services apply the same entries in the same order;
 * (c) nothing is applied that a quorum does not have on disk;
 * (d) a term has at most one leader;
 * and the register is linearizable. (e), progress after faults, is checked by the simulation itself.
 */
import { compareLogs, quorumSize } from '@aeron/cluster/consensus/quorum';
import { ENTRY_LENGTH, EntryLog, type LogEntry, type Operation } from './log-entry.ts';
import type { MemberDisk } from './member-disk.ts';
import { applyToRegister, EMPTY_REGISTER, type RegisterState } from './register-service.ts';

class ClusterViolation extends Error {
  override readonly name = 'ClusterViolation';
}

export class ClusterChecks {
  /** Everything that some service has applied. */
  readonly applied = new EntryLog(0);
  acknowledgedCount = 0;
  /** Up to here clients know what has happened. */
  acknowledgedPosition = 0;
  readonly #disks: readonly MemberDisk[];
  readonly #results: number[] = [];
  readonly #operationIds = new Set<number>();
  readonly #leaders = new Map<number, number>();
  #state: RegisterState = EMPTY_REGISTER;

  constructor(disks: readonly MemberDisk[]) {
    this.#disks = disks;
  }

  onLeader(leadershipTermId: number, memberId: number): void {
    const known = this.#leaders.get(leadershipTermId) ?? memberId;
    expectThat(known === memberId, `(d) members ${known} and ${memberId} both lead term ${leadershipTermId}`);
    this.#leaders.set(leadershipTermId, memberId);
  }

  onApplied(memberId: number, entry: LogEntry): void {
    const { startPosition } = entry;
    if (startPosition === this.applied.endPosition) {
      this.#onFirstApplied(memberId, entry);
      return;
    }
    const known = this.applied.at(startPosition);
    expectThat(
      known === entry,
      `(b) member ${memberId} applies another entry at position ${startPosition}: ` +
        `of term ${entry.leadershipTermId}, others applied one of term ${known?.leadershipTermId}`,
    );
  }

  /** A member removes the end of its log. */
  onTruncated(memberId: number, entries: readonly LogEntry[]): void {
    const lost = entries.find((entry) => this.applied.at(entry.startPosition) === entry);
    expectThat(lost === undefined, `(a) member ${memberId} removes the applied entry at ${lost?.startPosition}`);
  }

  onRejection(memberId: number, reason: string): void {
    expectThat(false, `(a) member ${memberId}: ${reason}`);
  }

  /**
   * Finds a loss before it happens: any member that could be elected with these disks must have all applied entries.
   */
  checkElectable(): void {
    const last = this.applied.entries.at(-1);
    for (const [memberId, { log, logEnd }] of this.#disks.entries()) {
      const voters = this.#disks.filter((disk) => compareLogs(disk.logEnd, logEnd) <= 0);
      expectThat(
        last === undefined || log.at(last.startPosition) === last || voters.length < quorumSize(this.#disks.length),
        `(a) member ${memberId} could be elected without the applied entry at ${last?.startPosition}`,
      );
    }
  }

  /** A client gets the result of its operation. */
  onAcknowledged({ endPosition, startPosition }: LogEntry, operation: Operation, result: number): void {
    const expected = this.#results[startPosition / ENTRY_LENGTH];
    expectThat(result === expected, `linearizability: result ${result} at position ${startPosition}, not ${expected}`);
    expectThat(
      startPosition >= operation.acknowledgedPosition,
      `linearizability: an operation took place at ${startPosition}, before ${operation.acknowledgedPosition}, which had been acknowledged when it began`,
    );
    this.acknowledgedCount++;
    this.acknowledgedPosition = Math.max(this.acknowledgedPosition, endPosition);
  }

  #onFirstApplied(memberId: number, entry: LogEntry): void {
    const { content, startPosition } = entry;
    const copies = this.#disks.filter(
      (disk) =>
        (disk.log.at(startPosition) === entry && disk.syncedPosition > startPosition) || disk.lostEntries.has(entry),
    );
    expectThat(
      copies.length >= quorumSize(this.#disks.length),
      `(c) member ${memberId} applies the entry at ${startPosition}, which only ${copies.length} members have on disk`,
    );
    if (content.type === 'operation') {
      const { operationId } = content.operation;
      expectThat(!this.#operationIds.has(operationId), `(b) operation ${operationId} is applied twice`);
      this.#operationIds.add(operationId);
    }
    this.applied.push(entry);
    const { result, state } = applyToRegister(this.#state, entry);
    this.#state = state;
    this.#results.push(result);
  }
}

function expectThat(condition: boolean, message: string): asserts condition {
  if (!condition) {
    throw new ClusterViolation(message);
  }
}
