// SPDX-License-Identifier: Apache-2.0
/**
 * The state of one member, and its pending effects. The rules of each election state change the member only through its
 * methods. `votes` and `log` guard the data on which safety depends, and consensus-rules.ts checks the invariants after
 * each step.
 */

import { assert, fail, type MessageText } from '@aeron/core/internal';
import { MEMBER_PROTOCOL_VERSION } from '../config/versions.ts';
import { ElectionBackoff } from './backoff.ts';
import type { ConflictingSuffix } from './compare-with-leader.ts';
import { type Configuration, initialConfiguration, type Voters, votersOf } from './configuration.ts';
import { DISK_OK, type DiskLevel } from './disk-levels.ts';
import type { Effect } from './effects.ts';
import { FailureDetector } from './failure-detector.ts';
import type { LocalStatus } from './inputs.ts';
import { type LogTerm, LogTerms, type ReadonlyLogTerms } from './log-terms.ts';
import type { ConsensusSettings, RecoveredState } from './member-setup.ts';
import { type CanvassPosition, type LeadershipTransfer, type MemberMessage, NULL_VALUE } from './messages.ts';
import { ModuleStatus } from './module-status.ts';
import { Peers } from './peers.ts';
import type { LogEnd } from './quorum.ts';
import { Elector, type Follower, FollowerProgress, Leader } from './roles.ts';
import { type ElectionState, electionStates } from './states.ts';

export class Member {
  readonly settings: ConsensusSettings;
  readonly memberId: number;
  // `role`, `electionState` and `stateCount` are plain fields for speed. Only `#setReadonlyFields` sets them.
  readonly role: Elector | Follower | Leader = new Elector(0);
  readonly electionState: ElectionState;
  /** The number of election states entered so far. */
  readonly stateCount: number = 0;
  readonly effects: Effect[] = [];
  readonly votes: Votes;
  readonly log: Readonly<LogState>;
  readonly peers = new Peers();
  readonly module = new ModuleStatus(this.effects);
  readonly detector: FailureDetector;
  readonly backoff: ElectionBackoff;
  /** The leadership transfer that the last leader announced, if any. */
  announcedTransfer: { readonly message: LeadershipTransfer; readonly deadlineMs: number } | undefined;
  /** The term in which this member failed to join the live log. */
  missedLiveLogTermId = NULL_VALUE;

  readonly #electionState = electionStates();
  #configuration!: Configuration;
  #voters!: Voters;
  #leadershipTermId: number;
  #isRejoining: boolean;
  #isFirstCanvass: boolean;
  #isStartup = true;
  #diskLevel: DiskLevel = DISK_OK;
  #nowMs = 0;
  #stateEnteredMs = 0;
  /** When the member last sent the periodic message of its current election state. */
  #lastSentMs = Number.NEGATIVE_INFINITY;
  #lastProgressMs = 0;

  constructor(settings: ConsensusSettings, recovered: RecoveredState) {
    this.settings = settings;
    this.memberId = settings.memberId;
    this.electionState = this.#electionState.current;
    this.log = new LogState(recovered, this.effects);
    this.#leadershipTermId = this.log.terms.lastTermId;
    this.votes = new Votes(Math.max(recovered.candidateTermId, this.#leadershipTermId), this.effects);
    this.#configure(
      recovered.configuration ?? initialConfiguration(settings.memberIds.map((id) => ({ id, role: 'voter' }))),
    );
    this.detector = new FailureDetector(settings, this.peers);
    this.backoff = new ElectionBackoff(settings);
    this.#isRejoining = recovered.isRejoining ?? false;
    this.#isFirstCanvass = recovered.hasAwaitedMembers !== true;
  }

  get configuration(): Configuration {
    return this.#configuration;
  }

  get voters(): Voters {
    return this.#voters;
  }

  /**
   * Whether this member may change the membership: it must be the leader, and a quorum must have stored its term.
   * Otherwise two leaders could change the same configuration in different ways, each with a separate quorum.
   */
  get mayChangeMembers(): boolean {
    return this.role.name === 'LEADER' && this.electionState === 'CLOSED';
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  /** The term in which this member leads or follows. During an election, the previous such term. */
  get leadershipTermId(): number {
    return this.#leadershipTermId;
  }

  get asElector(): Elector {
    return this.role.name === 'ELECTOR'
      ? this.role
      : fail('expected a member without a leader, but the member has a leader');
  }

  get asFollower(): Follower {
    return this.role.name === 'FOLLOWER' ? this.role : fail('the member is not a follower');
  }

  get asLeader(): Leader {
    return this.role.name === 'LEADER' ? this.role : fail('the member is not the leader');
  }

  /** Whether the member lost its disk, and has not completed an election since. See `RecoveredState`. */
  get isRejoining(): boolean {
    return this.#isRejoining;
  }

  /** Whether this is the first canvass after startup, which waits longer for unreachable members. */
  get isFirstCanvass(): boolean {
    return this.#isFirstCanvass;
  }

  get isPaused(): boolean {
    return this.backoff.isPaused(this.#nowMs);
  }

  get diskLevel(): DiskLevel {
    return this.#diskLevel;
  }

  /** Whether the member is a poor choice as leader: it is low on disk space, or recently failed as leader. */
  get isDegraded(): boolean {
    return this.#diskLevel !== DISK_OK || this.backoff.hasFailedAsLeader(this.#nowMs);
  }

  /** Time since the state was entered or `onProgress` was called. */
  get stalledMs(): number {
    return this.#nowMs - this.#lastProgressMs;
  }

  /** The time that is added to timeouts until a term's first commit, because starting a term waits for disk syncs. */
  get termStartGraceMs(): number {
    const { quorumPosition, terms } = this.log;
    return this.electionState === 'CLOSED' && quorumPosition > terms.lastTermBasePosition ? 0 : this.backoff.diskWaitMs;
  }

  get timeInStateMs(): number {
    return this.#nowMs - this.#stateEnteredMs;
  }

  beginStep(nowMs: number): void {
    while (this.effects.length > 0) {
      this.effects.pop(); // faster than setting `length`, which calls into V8's runtime
    }
    this.#nowMs = nowMs;
    if (this.module.state === 'INIT') {
      this.#setReadonlyFields({ role: new Elector(nowMs) });
      this.module.change('ACTIVE', 'started');
    }
  }

  /** Changes the election state. The new state's `enter` rule runs after the current input has been handled. */
  enter(to: ElectionState, reason: MessageText = ''): void {
    const from = this.electionState;
    this.#electionState.transition(to);
    this.#setReadonlyFields({ electionState: to, stateCount: this.stateCount + 1 });
    if ((to === 'INIT' || to === 'CANVASS') && this.role.name !== 'ELECTOR') {
      this.#setReadonlyFields({ role: new Elector(this.#nowMs) });
    }
    this.#stateEnteredMs = this.#nowMs;
    this.#lastProgressMs = this.#nowMs;
    this.requestImmediateSend();
    this.#isFirstCanvass &&= from !== 'CANVASS';
    // A catch-up shows that the cluster was already running, so clear `isStartup`. If this member becomes the next
    // leader, it must keep the client sessions, which are closed only after a restart of the whole cluster.
    this.#isStartup &&= to !== 'FOLLOWER_CATCHUP';
    this.effects.push({ type: 'electionStateChanged', from, to, reason });
  }

  /** Votes for itself in a new term. */
  campaign(): void {
    this.votes.cast(this.votes.latestTermId + 1, this.memberId, this.log.appendPosition);
  }

  lead(reason: string): void {
    const termBaseLogPosition = this.log.appendPosition;
    const followers = this.peers.all.map(
      ({ memberId }) => new FollowerProgress(memberId, this.#voters.ids.includes(memberId)),
    );
    this.#setReadonlyFields({ role: new Leader(termBaseLogPosition, this.#isStartup, followers) });
    this.#leadershipTermId = this.votes.termId;
    this.votes.makeBinding();
    this.enter('LEADER_LOG_REPLICATION', reason);
    this.storeCurrentTerm({ leadershipTermId: this.#leadershipTermId, termBaseLogPosition });
  }

  /** Stores the term in which the member leads or follows, and raises the configuration's `termId` to that term. */
  storeCurrentTerm(term: LogTerm): void {
    const termId = Math.max(this.#configuration.termId, term.leadershipTermId);
    this.#configuration = { ...this.#configuration, termId };
    this.log.storeTerm(term, this.#configuration);
  }

  /** Adopts the configuration, and persists it before any later effect runs. */
  storeConfiguration(configuration: Configuration): void {
    this.#configure(configuration);
    this.effects.push({ type: 'storeConfiguration', configuration });
  }

  follow(role: Follower): void {
    const { leaderMemberId, leadershipTermId } = role.leader;
    this.#setReadonlyFields({ role });
    this.detector.onLeaderContact(this.#nowMs, leadershipTermId);
    if (role.copyStopPosition === NULL_VALUE) {
      this.#leadershipTermId = leadershipTermId;
      this.log.advanceQuorumPosition(role.leaderCommitPosition);
      this.enter('FOLLOWER_REPLAY', `follows member ${leaderMemberId}`);
    } else {
      this.enter('FOLLOWER_LOG_REPLICATION', `is replicating the log of member ${leaderMemberId}`);
    }
  }

  completeElection(): void {
    const isLeader = this.role.name === 'LEADER';
    const leaderMemberId = isLeader ? this.memberId : this.asFollower.leader.leaderMemberId;
    this.effects.push({
      type: 'electionCompleted',
      role: isLeader ? 'LEADER' : 'FOLLOWER',
      leaderMemberId,
      leadershipTermId: this.#leadershipTermId,
      logPosition: this.log.commitPosition,
      isStartup: this.#isStartup,
    });
    this.#isStartup = false;
    this.#isRejoining = false;
    this.announcedTransfer = undefined;
    this.backoff.onElectionCompleted();
    this.enter('CLOSED', isLeader ? 'leads' : `follows member ${leaderMemberId}`);
  }

  onLocalStatus({ hasSnapshotAdvanced, intervalMs, diskLevel, syncMs }: LocalStatus): void {
    if (hasSnapshotAdvanced) {
      this.onProgress();
    }
    this.#diskLevel = diskLevel;
    this.backoff.onSyncTimed(syncMs);
    if (this.electionState === 'CLOSED') {
      this.detector.onDelay(this.#nowMs, intervalMs);
    }
  }

  onProgress(): void {
    this.#lastProgressMs = this.#nowMs;
  }

  hasBeenInStateFor(durationMs: number): boolean {
    return this.#nowMs - this.#stateEnteredMs >= durationMs;
  }

  /** Whether it is time to resend the message of the current state. If so, the interval restarts. */
  isSendDue(intervalMs: number): boolean {
    const isDue = this.#nowMs - this.#lastSentMs >= intervalMs;
    if (isDue) {
      this.onSent();
    }
    return isDue;
  }

  requestImmediateSend(): void {
    this.#lastSentMs = Number.NEGATIVE_INFINITY;
  }

  onSent(): void {
    this.#lastSentMs = this.#nowMs;
  }

  send(memberId: number, message: MemberMessage): void {
    this.effects.push({ type: 'send', memberId, message });
  }

  sendToAll(message: MemberMessage): void {
    for (const { memberId } of this.peers.all) {
      this.send(memberId, message);
    }
  }

  canvassPosition(termId = this.log.terms.lastTermId): CanvassPosition {
    return {
      type: 'CanvassPosition',
      logLeadershipTermId: termId,
      logPosition: this.log.appendPosition,
      leadershipTermId: termId,
      followerMemberId: this.memberId,
      protocolVersion: MEMBER_PROTOCOL_VERSION,
    };
  }

  #setReadonlyFields(fields: Partial<Pick<Member, 'role' | 'electionState' | 'stateCount'>>): void {
    Object.assign(this, fields);
  }

  #configure(configuration: Configuration): void {
    const { memberId } = this;
    const ids = configuration.members.map(({ id }) => id);
    assert(ids.includes(memberId), `memberId=${memberId} is not in the member list`);
    this.#configuration = configuration;
    this.#voters = votersOf(configuration, memberId);
    this.votes.observe(configuration.termId);
    this.peers.update(
      ids.filter((id) => id !== memberId),
      this.#voters.ids,
    );
  }
}

// A member's voting state. None of its term ids ever decreases.

export class Votes {
  readonly #effects: Effect[];
  #termId: number;
  #memberId = NULL_VALUE;
  #bindingTermId: number;
  #latestTermId: number;

  /** After a restart, assume that the last vote may have elected a leader: the disk does not record who got it. */
  constructor(termId: number, effects: Effect[]) {
    this.#effects = effects;
    this.#termId = termId;
    this.#bindingTermId = termId;
    this.#latestTermId = termId;
  }

  /** Last term in which this member voted or campaigned. It is on disk. */
  get termId(): number {
    return this.#termId;
  }

  /** The member for which this member voted in `termId`; -1 after a restart. */
  get memberId(): number {
    return this.#memberId;
  }

  /**
   * The last term in which this member's vote may have elected a leader. It must not follow an earlier term's leader.
   */
  get bindingTermId(): number {
    return this.#bindingTermId;
  }

  /** The latest term seen in any message. */
  get latestTermId(): number {
    return this.#latestTermId;
  }

  observe(termId: number): void {
    this.#latestTermId = Math.max(this.#latestTermId, termId);
  }

  /** Stores the vote before any later effect. A vote that is not on disk could be cast twice. */
  cast(candidateTermId: number, candidateMemberId: number, logPosition: number): void {
    assert(
      candidateTermId > this.#termId,
      `a member must not cast a second vote in a term: candidateTermId=${candidateTermId}`,
    );
    this.#termId = candidateTermId;
    this.#memberId = candidateMemberId;
    this.observe(candidateTermId);
    this.#effects.push({ type: 'storeCandidateTerm', candidateTermId, logPosition });
  }

  /**
   * Forbids following a leader of a term before the last vote, because that vote may have elected a leader. This
   * applies to every vote, except a member's vote for itself in a ballot that it lost.
   */
  makeBinding(): void {
    this.#bindingTermId = this.#termId;
  }
}

// The terms and positions of a member's log. Only `close` truncates the log.
//
//     commitPosition ≤ quorumPosition ≤ appendPosition

/** The state of the member's log. `Member` exposes it as `Readonly`, so only the methods of this class change it. */
class LogState {
  readonly terms: ReadonlyLogTerms;
  /** The position up to which the log is recorded. */
  appendPosition: number;
  /** The member knows that its log is committed up to this position. The position never decreases. */
  quorumPosition: number;
  /** The position up to which the module has applied the log, and the services may apply it. It never decreases. */
  commitPosition: number;
  /** True while the `closeLog` effect is running, during which the end of the log is not known. */
  isClosing = false;
  readonly #effects: Effect[];
  readonly #terms: LogTerms;

  constructor({ appendPosition, commitPosition, quorumPosition = 0, terms }: RecoveredState, effects: Effect[]) {
    this.#effects = effects;
    this.terms = this.#terms = new LogTerms(terms);
    this.appendPosition = appendPosition;
    this.quorumPosition = Math.max(commitPosition, quorumPosition);
    this.commitPosition = commitPosition;
  }

  get end(): LogEnd {
    return { logLeadershipTermId: this.#terms.lastTermId, logPosition: this.appendPosition };
  }

  /** Advances the recorded position. @returns whether the log grew. */
  advanceAppendPosition(position: number): boolean {
    const hasGrown = position > this.appendPosition;
    this.appendPosition = Math.max(this.appendPosition, position);
    return hasGrown;
  }

  /** Records that a quorum has the leader's log up to `position`. The local log must be a prefix of the leader's. */
  advanceQuorumPosition(position: number): void {
    this.quorumPosition = Math.max(this.quorumPosition, Math.min(position, this.appendPosition));
  }

  commitTo(position: number): void {
    this.commitPosition = Math.max(this.commitPosition, position);
  }

  /** Adds the term, and persists it before any later effect runs. */
  storeTerm(term: LogTerm, configuration?: Configuration): void {
    assert(term.termBaseLogPosition === this.appendPosition, 'a term must start at the end of the log');
    this.#terms.add(term);
    this.#effects.push({ type: 'storeTerm', ...term, ...(configuration && { configuration }) });
  }

  close(suffix?: ConflictingSuffix): void {
    if (suffix !== undefined) {
      assert(
        suffix.position >= this.quorumPosition,
        `committed entries must not be removed: position=${suffix.position}`,
      );
      this.#terms.removeAfter(suffix.leadershipTermId);
      this.appendPosition = suffix.position;
    }
    this.isClosing = true;
    this.#effects.push({
      type: 'closeLog',
      commitPosition: this.commitPosition,
      truncatePosition: suffix?.position ?? NULL_VALUE,
      truncateTermId: suffix?.leadershipTermId ?? NULL_VALUE,
    });
  }

  onClosed(appendPosition: number): void {
    assert(
      appendPosition >= this.appendPosition,
      `the archive lost recorded entries: stopPosition=${appendPosition} recorded=${this.appendPosition}`,
    );
    this.isClosing = false;
    this.appendPosition = appendPosition;
  }
}
