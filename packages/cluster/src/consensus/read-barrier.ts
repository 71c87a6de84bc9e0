// SPDX-License-Identifier: Apache-2.0
/**
 * Raft's ReadIndex: the rules that make a query safe without an entry in the log. See
 * docs/internals/consensus.md#queries.
 *
 *     arrival ─▶ a quorum acknowledges a later heartbeat ─▶ the log is committed to its end at arrival ─▶ release
 *
 * These steps prove that no later leader existed when the query arrived, so the query misses no write. They do not
 * depend on clocks.
 */
import { Queue } from '@aeron/core/internal';
import type { Voters } from './configuration.ts';
import type { ConsensusView } from './consensus-rules.ts';
import type { ConsensusSettings } from './member-setup.ts';
import { NULL_VALUE, type ReadMessage } from './messages.ts';
import { quorumPosition } from './quorum.ts';

const MAX_PENDING_READ_COUNT = 4096;
const MAX_PENDING_READ_BYTES = 1024 * 1024;

type ReadSettings = Pick<ConsensusSettings, 'electionStatusIntervalMs' | 'memberId'>;
type ReadView = Pick<ConsensusView, 'commitPosition' | 'leaderMemberId' | 'leadershipTermId' | 'role'> & {
  readonly voters: Pick<Voters, 'otherIds'>;
};

export interface Read {
  /** The end of the leader's log when the read arrived. It is never before the first entry of the leader's term. */
  readonly logPosition: number;
  readonly payload: Uint8Array;
}

export class ReadRules<Query extends Read> {
  readonly #settings: ReadSettings;
  readonly #view: ReadView;
  readonly #send: (memberId: number, message: ReadMessage) => void;
  #barrier = new ReadBarrier([]);
  /** The leadership term of the barrier and of all waiting reads. */
  #termId = NULL_VALUE;
  #pendingReads = new Queue<{ readonly query: Query; readonly round: number }>();
  #pendingBytes = 0;
  #retryAtMs = 0;

  constructor(settings: ReadSettings, view: ReadView, send: (memberId: number, message: ReadMessage) => void) {
    this.#settings = settings;
    this.#view = view;
    this.#send = send;
  }

  get isIdle(): boolean {
    return this.#pendingReads.length === 0;
  }

  /** Whether another read may be added now. Waiting reads of an earlier term do not count against the limit. */
  get hasCapacity(): boolean {
    return (
      !this.#isLeaderInReadTerm() ||
      (this.#pendingReads.length < MAX_PENDING_READ_COUNT && this.#pendingBytes < MAX_PENDING_READ_BYTES)
    );
  }

  /** Adds a read to the queue. Call it only on a leader that is appending to the log. */
  add(query: Query): void {
    if (this.#termId !== this.#view.leadershipTermId) {
      this.#clear();
      this.#termId = this.#view.leadershipTermId;
      this.#barrier = new ReadBarrier(this.#view.voters.otherIds);
    }
    this.#pendingReads.push({ query, round: this.#barrier.nextRound });
    this.#pendingBytes += query.payload.length;
  }

  /**
   * Counts an acknowledgement on the leader, or acknowledges a heartbeat on a follower. An acknowledgement proves that
   * the follower has not voted for a later leader, because after such a vote the follower would no longer follow the
   * heartbeat's sender.
   */
  onMessage({ type, leadershipTermId, round, memberId }: ReadMessage): void {
    const view = this.#view;
    if (type === 'ReadHeartbeatAck') {
      if (leadershipTermId === this.#termId) {
        this.#barrier.onAcknowledged(memberId, round);
      }
    } else if (
      view.role === 'FOLLOWER' &&
      view.leaderMemberId === memberId &&
      view.leadershipTermId === leadershipTermId
    ) {
      this.#send(memberId, { type: 'ReadHeartbeatAck', leadershipTermId, round, memberId: this.#settings.memberId });
    }
  }

  /**
   * Sends a heartbeat if a read needs one, and releases reads in order. If the member is no longer leader in the term
   * of the waiting reads, it drops them, and their clients retry with the next leader.
   *
   * @param release is called with a read that may be served. It returns false to be called with the same read later.
   * @param appendToLog is called with a read whose heartbeat has no quorum yet. It returns true if it appended the read
   *   to the log instead, or false to leave it waiting.
   * @returns the work count.
   */
  poll(nowMs: number, release: (query: Query) => boolean, appendToLog: (query: Query) => boolean): number {
    if (!this.#isLeaderInReadTerm()) {
      this.#clear();
      return 0;
    }
    const workCount = this.#sendHeartbeat(nowMs);
    let count = 0;
    for (const { query, round } of this.#pendingReads) {
      const isHandled = this.#barrier.isConfirmed(round)
        ? query.logPosition <= this.#view.commitPosition && release(query)
        : appendToLog(query);
      if (!isHandled) {
        break;
      }
      this.#pendingBytes -= query.payload.length;
      count++;
    }
    this.#pendingReads.take(count);
    return workCount + count;
  }

  #isLeaderInReadTerm(): boolean {
    return this.#view.role === 'LEADER' && this.#view.leadershipTermId === this.#termId;
  }

  /** Sends a heartbeat if a read needs one. One heartbeat serves all reads that arrived since the previous one. */
  #sendHeartbeat(nowMs: number): number {
    const { electionStatusIntervalMs, memberId } = this.#settings;
    const barrier = this.#barrier;
    if (barrier.isConfirmed(this.#pendingReads.at(-1)?.round ?? 0) || (barrier.isInFlight && nowMs < this.#retryAtMs)) {
      return 0;
    }
    this.#retryAtMs = nowMs + electionStatusIntervalMs;
    const round = barrier.beginRound();
    for (const otherId of this.#view.voters.otherIds) {
      this.#send(otherId, { type: 'ReadHeartbeat', leadershipTermId: this.#termId, round, memberId });
    }
    return 1;
  }

  #clear(): void {
    this.#pendingReads.clear();
    this.#pendingBytes = 0;
  }
}

/** Tracks which heartbeat rounds a quorum has acknowledged, within one leadership term. */
export class ReadBarrier {
  /** The last heartbeat round (sequence number) that each follower acknowledged. */
  readonly #acknowledgedRounds: Map<number, number>;
  #sentRound = 0;
  #confirmedRound = 0;

  constructor(followerIds: readonly number[]) {
    this.#acknowledgedRounds = new Map(followerIds.map((memberId) => [memberId, 0]));
  }

  /** The number of the heartbeat that a read must wait for if it arrives now. */
  get nextRound(): number {
    return this.#sentRound + 1;
  }

  /** Whether the last heartbeat is still waiting for a quorum. */
  get isInFlight(): boolean {
    return this.#confirmedRound < this.#sentRound;
  }

  isConfirmed(round: number): boolean {
    return round <= this.#confirmedRound;
  }

  /** Starts a heartbeat round, and returns its number. */
  beginRound(): number {
    this.#sentRound++;
    this.#updateConfirmedRound();
    return this.#sentRound;
  }

  /** Counts a follower's acknowledgement. Ignores unknown members, and rounds that were never sent. */
  onAcknowledged(memberId: number, round: number): void {
    const last = this.#acknowledgedRounds.get(memberId);
    if (last !== undefined && round > last && round <= this.#sentRound) {
      this.#acknowledgedRounds.set(memberId, round);
      this.#updateConfirmedRound();
    }
  }

  #updateConfirmedRound(): void {
    this.#confirmedRound = quorumPosition([this.#sentRound, ...this.#acknowledgedRounds.values()]);
  }
}
