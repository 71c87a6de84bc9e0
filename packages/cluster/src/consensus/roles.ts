// SPDX-License-Identifier: Apache-2.0
/** The state that is specific to a role. It is created on entering the role, so nothing of an earlier role remains. */

import type { MessageText } from '@aeron/core/internal';
import type { Configuration } from './configuration.ts';
import { DISK_OK, type DiskLevel } from './disk-levels.ts';
import type { TransferLeadership } from './inputs.ts';
import { type NewLeadershipTerm, NULL_VALUE } from './messages.ts';

/** The state of a member that has no leader. */
export class Elector {
  readonly name = 'ELECTOR';
  readonly sinceMs: number;
  /** The random delay before the member campaigns. It is chosen anew for each nomination. */
  randomDelayMs = 0;
  /** The leader that stepped down voluntarily, or -1. Candidates do not wait for its canvass message. */
  stoppedLeaderId = NULL_VALUE;
  /** The empty terms that this member skipped, up to `termId`. The Java leader of `leadershipTermId` reported them. */
  skippedTerms: { readonly leadershipTermId: number; readonly termId: number } | undefined;
  /** The reason why the member rejects the leader of a term. */
  rejection: { readonly leadershipTermId: number; readonly reason: MessageText } | undefined;

  constructor(nowMs: number) {
    this.sinceMs = nowMs;
  }
}

/** The state of a member that follows a leader. Its log is a prefix of the leader's log. */
export class Follower {
  readonly name = 'FOLLOWER';
  readonly leader: Pick<
    NewLeadershipTerm,
    'isStartup' | 'leaderMemberId' | 'leaderRecordingId' | 'leadershipTermId' | 'logSessionId'
  >;
  /** The position up to which the member copies the log from the leader's archive, or -1 if it copies nothing. */
  readonly copyStopPosition: number;
  /** End of the leader's log, as last reported. */
  leaderPosition: number;
  leaderCommitPosition: number;
  /** Whether a `replayLog` effect is in progress. */
  isReplaying = false;
  /** The endpoint at which this member receives the leader's replay. */
  catchupEndpoint = '';
  /** The leader's position when this member began to merge its catch-up replay with the live log. Undefined before. */
  mergePosition: number | undefined;
  /** Whether a client has sent this member a message since its last position report to the leader. */
  hasClientContact = false;

  constructor(message: NewLeadershipTerm, copyStopPosition = NULL_VALUE) {
    const { isStartup, leaderMemberId, leaderRecordingId, leadershipTermId, logSessionId } = message;
    this.leader = { isStartup, leaderMemberId, leaderRecordingId, leadershipTermId, logSessionId };
    this.copyStopPosition = copyStopPosition;
    this.leaderPosition = Math.max(message.logPosition, message.commitPosition);
    this.leaderCommitPosition = message.commitPosition;
  }
}

/** A leader's record of one follower in the current term. */
export class FollowerProgress {
  readonly memberId: number;
  readonly isVoter: boolean;
  /** The position acknowledged in this term, or -1. Only this position counts towards the quorum. */
  ackedPosition = NULL_VALUE;
  /** The position that the follower last reported, in any term. */
  reportedPosition = NULL_VALUE;
  /** Whether the follower reads the log of this term. */
  hasJoined = false;
  /** Whether the follower is catching up from a replay of the leader's archive. */
  isCatchingUp = false;
  isDegraded = false;
  diskLevel: DiskLevel = DISK_OK;
  /** Whether the follower is replaying the log or taking a snapshot. */
  isBusy = false;
  /** The log position in the last `NewLeadershipTerm` sent to the follower. Its catch-up must reach this position. */
  announcedPosition = 0;
  catchup: { readonly endpoint: string; readonly position: number } | undefined;
  hasTerminated = false;

  constructor(memberId: number, isVoter: boolean) {
    this.memberId = memberId;
    this.isVoter = isVoter;
  }
}

interface PendingTransfer extends TransferLeadership {
  /** The reason why the leader started the transfer automatically. It is undefined if the transfer was requested. */
  readonly transferReason: MessageText | undefined;
  readonly deadlineMs: number;
  /** Set if the term ends with a membership change. The leader then transfers leadership to itself. */
  readonly configuration?: Configuration;
}

/** The state of a member that won an election. */
export class Leader {
  readonly name = 'LEADER';
  readonly termBaseLogPosition: number;
  /** Whether this is the leader's first term since startup. */
  readonly isStartup: boolean;
  readonly followers: readonly FollowerProgress[];
  /** The followers that count for the quorum. */
  readonly voters: readonly FollowerProgress[];
  readonly diskLatency = new DiskLatencyTracker();
  readonly clientIsolation = new ClientIsolation();
  /** The position up to which the leader has published. Followers may record entries before the leader does. */
  publishedPosition = 0;
  /** The commit position at the time of the last `quorumLagging` report. */
  reportedCommitPosition = NULL_VALUE;
  /** Undefined until the log publication is open. */
  logSessionId: number | undefined;
  /** Whether a `replayLog` effect is in progress. */
  isReplaying = false;
  /** Whether an `appendTermEvent` effect is in progress. */
  isAppendingTerm = false;
  /** Set during a leadership transfer, while the leader appends nothing and waits for a transferee to catch up. */
  pendingTransfer: PendingTransfer | undefined;
  /** When the leader next tries to transfer leadership to a member that would be a better leader. */
  transferAtMs: number | undefined;

  constructor(termBaseLogPosition: number, isStartup: boolean, followers: readonly FollowerProgress[]) {
    this.termBaseLogPosition = termBaseLogPosition;
    this.isStartup = isStartup;
    this.followers = followers;
    this.voters = followers.filter(({ isVoter }) => isVoter);
  }

  follower(memberId: number): FollowerProgress | undefined {
    return this.followers.find((follower) => follower.memberId === memberId);
  }
}

// Indicators that another member would be a better leader. Each indicator compares the leader with its followers. So
// leadership stays where it is when all members are slow, or when clients reach no member. See
// docs/internals/consensus.md#leadership-transfer.

/** An entry is late if the leader takes this many times as long to record it as the followers, network included. */
const LATE_FACTOR = 3;
/** The minimum extra latency for an entry to count as late. A smaller difference is not worth an election. */
const LATE_MIN_MS = 25;
const EVALUATION_PERIOD_MS = 5000;
const MIN_LATE_COUNT = 3;

/** Samples how long the leader takes to record an entry, compared with a quorum of the other members. */
export class DiskLatencyTracker {
  /** The leader's disk latency for the last sampled entry. */
  leaderLatencyMs = 0;
  /**
   * Whether the leader's disk was much slower than the followers' for most entries in the last `EVALUATION_PERIOD_MS`.
   */
  isLeaderSlower = false;
  #sampledEntry: { readonly position: number; readonly appendedMs: number; followersLatencyMs?: number } | undefined;
  #endPosition = Number.POSITIVE_INFINITY;
  #periodStartMs: number | undefined;
  #entryCount = 0;
  #lateCount = 0;

  get isRunning(): boolean {
    return this.#sampledEntry !== undefined;
  }

  /** Samples the first new entry's latency, because flow control may hold back the last until the leader commits. */
  onAppended(nowMs: number, endPosition: number): void {
    this.#sampledEntry ??= { position: Math.min(this.#endPosition + 1, endPosition), appendedMs: nowMs };
    this.#endPosition = endPosition;
  }

  onRecorded(nowMs: number, ownPosition: number, othersPosition: number): void {
    const entry = this.#sampledEntry;
    if (entry === undefined) {
      return;
    }
    const elapsedMs = nowMs - entry.appendedMs;
    if (ownPosition >= entry.position) {
      const { followersLatencyMs = elapsedMs } = entry;
      this.#sampledEntry = undefined;
      this.leaderLatencyMs = elapsedMs;
      this.#countEntry(
        nowMs,
        elapsedMs >= Math.max(LATE_FACTOR * followersLatencyMs, followersLatencyMs + LATE_MIN_MS),
      );
    } else if (othersPosition >= entry.position) {
      entry.followersLatencyMs ??= elapsedMs;
    }
  }

  #countEntry(nowMs: number, isLate: boolean): void {
    this.#periodStartMs ??= nowMs;
    this.#entryCount++;
    this.#lateCount += isLate ? 1 : 0;
    if (nowMs - this.#periodStartMs >= EVALUATION_PERIOD_MS && this.#entryCount >= MIN_LATE_COUNT) {
      this.isLeaderSlower = this.#lateCount >= MIN_LATE_COUNT && 2 * this.#lateCount > this.#entryCount;
      this.#periodStartMs = nowMs;
      this.#entryCount = 0;
      this.#lateCount = 0;
    }
  }
}

/** Measures for how long clients have contacted the followers while no client has reached the leader. */
class ClientIsolation {
  /** The follower that a client contacted last. */
  followerId = NULL_VALUE;
  #firstContactMs: number | undefined;
  #lastContactMs = 0;

  get durationMs(): number {
    return this.#lastContactMs - (this.#firstContactMs ?? this.#lastContactMs);
  }

  onFollowerClientContact(nowMs: number, followerId: number): void {
    this.followerId = followerId;
    this.#firstContactMs ??= nowMs;
    this.#lastContactMs = nowMs;
  }

  reset(): void {
    this.#firstContactMs = undefined;
  }
}
