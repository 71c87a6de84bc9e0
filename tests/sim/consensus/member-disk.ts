// SPDX-License-Identifier: Apache-2.0
/** What a simulated member has on its disk. A loss of power discards everything that was not synced. */
import type { LogTerm } from '@aeron/cluster/consensus/log-terms';
import type { RecoveryEntry } from '@aeron/cluster/consensus/plan-recovery';
import type { LogEnd } from '@aeron/cluster/consensus/quorum';
import { EntryLog, type LogEntry } from './log-entry.ts';
import type { RegisterState } from './register-service.ts';

export interface Snapshot {
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly state: RegisterState;
}

const LOG_RECORDING_ID = 0;
const SERVICE_ID = 0;
const MODULE_ID = -1;

export class MemberDisk {
  readonly log = new EntryLog(0);
  isRejoining = false;
  isLow = false;
  /** What earlier disks of this member had. */
  readonly lostEntries = new Set<LogEntry>();
  #syncedPosition = 0;
  #candidateTermId = -1;
  #syncedCandidateTermId = -1;
  #terms: (LogTerm & { readonly timestamp: number })[] = [];
  readonly #snapshots: Snapshot[] = [];

  get syncedPosition(): number {
    return this.#syncedPosition;
  }

  get candidateTermId(): number {
    return this.#candidateTermId;
  }

  /** As a restarted member would find it. */
  get logEnd(): LogEnd {
    const logPosition = this.log.endPosition;
    const last = this.#terms.findLast(({ termBaseLogPosition }) => termBaseLogPosition <= logPosition);
    return { logLeadershipTermId: last?.leadershipTermId ?? -1, logPosition };
  }

  get latestTermId(): number {
    return Math.max(this.#candidateTermId, this.#terms.at(-1)?.leadershipTermId ?? -1);
  }

  syncLog(): void {
    this.#syncedPosition = this.log.endPosition;
  }

  /** @param isSynced false sabotages the member: its vote may be lost. */
  storeCandidateTerm(candidateTermId: number, isSynced: boolean): void {
    this.#candidateTermId = candidateTermId;
    if (isSynced) {
      this.#syncedCandidateTermId = candidateTermId;
    }
  }

  /** As recording.log: with empty terms in between. */
  storeTerm({ leadershipTermId, termBaseLogPosition }: LogTerm): void {
    const lastTermId = this.#terms.at(-1)?.leadershipTermId ?? -1;
    for (let id = lastTermId + 1; id <= leadershipTermId; id++) {
      this.#terms.push({ leadershipTermId: id, termBaseLogPosition, timestamp: leadershipTermId });
    }
  }

  truncateTerms(leadershipTermId: number): void {
    this.#terms = this.#terms.filter((term) => term.leadershipTermId <= leadershipTermId);
  }

  /** @returns the entries that are gone. */
  truncateLog(position: number): readonly LogEntry[] {
    const removed = this.log.truncate(position);
    this.syncLog();
    return removed;
  }

  addSnapshot(snapshot: Snapshot): void {
    this.#snapshots.push(snapshot);
  }

  snapshotAt(logPosition: number): Snapshot | undefined {
    return this.#snapshots.find((snapshot) => snapshot.logPosition === logPosition);
  }

  losePower(): void {
    this.log.truncate(this.#syncedPosition);
    this.#candidateTermId = this.#syncedCandidateTermId;
  }

  /** The disk is replaced by an empty one. */
  loseEverything(): void {
    this.truncateTerms(-1);
    for (const entry of this.truncateLog(0)) {
      this.lostEntries.add(entry);
    }
    this.#candidateTermId = -1;
    this.#syncedCandidateTermId = -1;
    this.#snapshots.length = 0;
  }

  /** Contents of recording.log. */
  recoveryEntries(): RecoveryEntry[] {
    const terms = this.#terms.map((term) => ({
      ...term,
      type: 'TERM' as const,
      recordingId: LOG_RECORDING_ID,
      logPosition: -1,
      serviceId: MODULE_ID,
      isValid: true,
    }));
    const snapshots = this.#snapshots.flatMap(({ leadershipTermId, logPosition }, index) =>
      [SERVICE_ID, MODULE_ID].map((serviceId) => ({
        type: 'SNAPSHOT' as const,
        recordingId: 1 + 2 * index - serviceId,
        leadershipTermId,
        termBaseLogPosition: 0,
        timestamp: 0,
        logPosition,
        serviceId,
        isValid: true,
      })),
    );
    return [...terms, ...snapshots];
  }
}
