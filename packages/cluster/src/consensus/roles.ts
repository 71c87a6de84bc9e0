// SPDX-License-Identifier: Apache-2.0
/** The state that a member has only in one role. It is created on entry, so nothing of an earlier role remains. */

import type { Configuration } from './configuration.ts';
import { DISK_OK, type DiskLevel } from './disk-levels.ts';
import type { TransferLeadership } from './inputs.ts';
import { type NewLeadershipTerm, NULL_VALUE } from './messages.ts';

/** The member knows no leader. */
export class Elector {
  readonly name = 'ELECTOR';
  readonly sinceMs: number;
  /** Drawn for each nomination. */
  randomDelayMs = 0;
  /** The leader that ended its term itself, or -1. Nobody waits for its canvass. */
  departedLeaderId = NULL_VALUE;
  /** A Java leader has only empty terms between this member's last term and `termId`. */
  skipped: { readonly leadershipTermId: number; readonly termId: number } | undefined;
  /** The reason why the member refuses to follow the leader of a term. */
  refusal: { readonly leadershipTermId: number; readonly reason: string } | undefined;

  constructor(nowMs: number) {
    this.sinceMs = nowMs;
  }
}

/** The member's log is a prefix of the leader's. */
export class Follower {
  readonly name = 'FOLLOWER';
  readonly leader: Pick<
    NewLeadershipTerm,
    'isStartup' | 'leaderMemberId' | 'leaderRecordingId' | 'leadershipTermId' | 'logSessionId'
  >;
  /** End of what is copied from the leader's archive, or -1. */
  readonly copyStopPosition: number;
  /** End of the leader's log, as last reported. */
  leaderPosition: number;
  leaderCommitPosition: number;
  /** A `replayLog` is running. */
  isReplaying = false;
  /** The endpoint at which this member receives the leader's replay. */
  catchupEndpoint = '';
  /** The leader's position when the live log was added to the replay. Undefined until then. */
  mergePosition: number | undefined;
  /** A client has sent this member a message since its last report. */
  hasHeardClient = false;

  constructor(message: NewLeadershipTerm, copyStopPosition = NULL_VALUE) {
    const { isStartup, leaderMemberId, leaderRecordingId, leadershipTermId, logSessionId } = message;
    this.leader = { isStartup, leaderMemberId, leaderRecordingId, leadershipTermId, logSessionId };
    this.copyStopPosition = copyStopPosition;
    this.leaderPosition = Math.max(message.logPosition, message.commitPosition);
    this.leaderCommitPosition = message.commitPosition;
  }
}

/** A leader's record of one follower in the current term. */
export class Progress {
  readonly memberId: number;
  readonly isVoter: boolean;
  /** Position that it confirmed in this term, or -1. Only this one counts towards the quorum. */
  confirmedPosition = NULL_VALUE;
  /** Position that it reported last, in whatever term. */
  reportedPosition = NULL_VALUE;
  /** Whether it reads the log of this term. */
  hasJoined = false;
  /** Whether it reads that log from a replay. */
  isCatchingUp = false;
  isDegraded = false;
  diskLevel: DiskLevel = DISK_OK;
  /** Whether it replays the log or takes a snapshot. */
  isBusy = false;
  /** The replay that lets it catch up. */
  catchup: { readonly endpoint: string; readonly position: number } | undefined;
  hasTerminated = false;

  constructor(memberId: number, isVoter: boolean) {
    this.memberId = memberId;
    this.isVoter = isVoter;
  }
}

interface PendingTransfer extends TransferLeadership {
  /** Why the leader has decided it by itself. Undefined if it was asked to. */
  readonly weakness: string | undefined;
  readonly deadlineMs: number;
  /** The term ends with the change to these members, and the leader is its own transferee. */
  readonly configuration?: Configuration;
}

/** The member has won an election. */
export class Leader {
  readonly name = 'LEADER';
  readonly termBaseLogPosition: number;
  /** Whether this is its first term after a start. */
  readonly isStartup: boolean;
  readonly followers: readonly Progress[];
  /** The followers that count for the quorum. */
  readonly voters: readonly Progress[];
  readonly diskRace = new DiskRace();
  readonly missedClients = new MissedClients();
  /** The commit position at the last `quorumFellBehind`. */
  reportedCommitPosition = NULL_VALUE;
  /** Undefined until the log publication is open. */
  logSessionId: number | undefined;
  /** A `replayLog` is running. */
  isReplaying = false;
  /** An `appendTermEvent` is running. */
  isAppendingTerm = false;
  /** The leader appends nothing, and waits for a transferee to catch up. */
  pendingTransfer: PendingTransfer | undefined;
  /** The time of the next attempt to transfer leadership because another member would lead better. */
  transferAtMs: number | undefined;

  constructor(termBaseLogPosition: number, isStartup: boolean, followers: readonly Progress[]) {
    this.termBaseLogPosition = termBaseLogPosition;
    this.isStartup = isStartup;
    this.followers = followers;
    this.voters = followers.filter(({ isVoter }) => isVoter);
  }

  follower(memberId: number): Progress | undefined {
    return this.followers.find((follower) => follower.memberId === memberId);
  }
}

// Signs that another member would lead better. Each compares the leader with its followers, so nothing changes when
// all are slow, or when clients reach nobody. See ADR 100.

/** An entry is late if the leader's disk takes this many times as long as network and disks of the others. */
const LATE_FACTOR = 3;
/** A smaller difference is not worth an election. */
const LATE_MIN_MS = 25;
const PERIOD_MS = 5000;
const MIN_LATE_COUNT = 3;

/** Times one entry at a time: on its way to the leader's disk, and to those of a quorum of the others. */
export class DiskRace {
  /** The time that the leader's disk took for the last entry that was timed. */
  ownMs = 0;
  /** Whether most entries of the last period were late. */
  isLost = false;
  #entry: { readonly position: number; readonly appendedMs: number; othersMs?: number } | undefined;
  #endPosition = Number.POSITIVE_INFINITY;
  #periodStartMs: number | undefined;
  #entryCount = 0;
  #lateCount = 0;

  get isRunning(): boolean {
    return this.#entry !== undefined;
  }

  /**
   * Times the first of the new entries. Flow control may keep the last one from the others until the leader commits.
   */
  onAppended(nowMs: number, endPosition: number): void {
    this.#entry ??= { position: Math.min(this.#endPosition + 1, endPosition), appendedMs: nowMs };
    this.#endPosition = endPosition;
  }

  onRecorded(nowMs: number, ownPosition: number, othersPosition: number): void {
    const entry = this.#entry;
    if (entry === undefined) {
      return;
    }
    const elapsedMs = nowMs - entry.appendedMs;
    if (ownPosition >= entry.position) {
      const { othersMs = elapsedMs } = entry;
      this.#entry = undefined;
      this.ownMs = elapsedMs;
      this.#count(nowMs, elapsedMs >= Math.max(LATE_FACTOR * othersMs, othersMs + LATE_MIN_MS));
    } else if (othersPosition >= entry.position) {
      entry.othersMs ??= elapsedMs;
    }
  }

  #count(nowMs: number, isLate: boolean): void {
    this.#periodStartMs ??= nowMs;
    this.#entryCount++;
    this.#lateCount += isLate ? 1 : 0;
    if (nowMs - this.#periodStartMs >= PERIOD_MS && this.#entryCount >= MIN_LATE_COUNT) {
      this.isLost = this.#lateCount >= MIN_LATE_COUNT && 2 * this.#lateCount > this.#entryCount;
      this.#periodStartMs = nowMs;
      this.#entryCount = 0;
      this.#lateCount = 0;
    }
  }
}

/** For how long clients have come to the followers, while none has come to the leader. */
class MissedClients {
  /** The follower to which a client has come last. */
  followerId = NULL_VALUE;
  #firstMs: number | undefined;
  #lastMs = 0;

  get durationMs(): number {
    return this.#lastMs - (this.#firstMs ?? this.#lastMs);
  }

  onHeardByFollower(nowMs: number, followerId: number): void {
    this.followerId = followerId;
    this.#firstMs ??= nowMs;
    this.#lastMs = nowMs;
  }

  reset(): void {
    this.#firstMs = undefined;
  }
}
