// SPDX-License-Identifier: Apache-2.0
/**
 * The real rules of one member, on an adapter whose operations end immediately. Time does not advance between timeouts.
 * Each member calls itself 0, and the next ones in the ring 1, 2 and so on. So all share one graph of local states.
 */
import type { MemberConfiguration } from '@aeron/cluster/consensus/addresses';
import { mergeAddresses } from '@aeron/cluster/consensus/addresses';
import {
  type ConfigurationDecision,
  chooseConfiguration,
  type ReceivedConfiguration,
} from '@aeron/cluster/consensus/choose-configuration';
import type { Configuration } from '@aeron/cluster/consensus/configuration';
import { ConsensusRules } from '@aeron/cluster/consensus/consensus-rules';
import type { Effect, Send } from '@aeron/cluster/consensus/effects';
import type { Input, LogAppended } from '@aeron/cluster/consensus/inputs';
import type { LogTerm } from '@aeron/cluster/consensus/log-terms';
import { Member } from '@aeron/cluster/consensus/member';
import type { ConsensusSettings } from '@aeron/cluster/consensus/member-setup';
import type { MemberMessage } from '@aeron/cluster/consensus/messages';
import { planRejoin } from '@aeron/cluster/consensus/plan-rejoin';
import { stateKey } from './state-key.ts';

export interface Disk {
  readonly candidateTermId: number;
  readonly terms: readonly LogTerm[];
  /** One digit per entry: the term that wrote it. Positions count entries. */
  readonly entries: string;
  readonly isRejoining: boolean;
  /** Undefined if the members never change. */
  readonly configuration?: MemberConfiguration | undefined;
}

export type MemberEvent =
  /** A member gets a message only if its configuration is from the same change as that of the sender. */
  | (MemberMessage & { readonly changeTermId?: number | undefined })
  | LogAppended
  | (ReceivedConfiguration & { readonly type: 'heard' })
  /** Removes a voter, or promotes a learner. */
  | { readonly type: 'change'; readonly memberId: number }
  /** Gives a member another address, at which it does not run. */
  | { readonly type: 'move'; readonly memberId: number }
  | { readonly type: 'campaign' | 'timeout' | 'tick' }
  | { readonly type: 'record'; readonly entry: string };

const TIMEOUT_MS = 1000;
const SETTINGS: ConsensusSettings = {
  memberId: 0,
  memberIds: [0, 1, 2],
  appointedLeaderId: -1,
  startupCanvassTimeoutMs: 0,
  electionTimeoutMs: 1,
  electionStatusIntervalMs: 0,
  leaderHeartbeatTimeoutMs: TIMEOUT_MS,
  leaderHeartbeatIntervalMs: 0,
  terminationTimeoutMs: 1,
  logCopyTimeoutMs: TIMEOUT_MS,
  serviceJoinTimeoutMs: 1,
  liveLogWindow: Number.POSITIVE_INFINITY,
  random: () => 0,
};
const TICK = { type: 'tick' } as const;
/** The address at which each member runs. */
export const HOME = 'home';

/** What the member 0 with this disk makes of the configuration of another one. */
export function choiceOf(
  { configuration, terms }: Disk,
  commitPosition: number,
  received: ReceivedConfiguration,
): ConfigurationDecision {
  const committedTermId = terms.findLast((term) => term.termBaseLogPosition < commitPosition)?.leadershipTermId ?? -1;
  const isAt = (endpoints: string): boolean => endpoints === HOME;
  const own = { memberId: 0, configuration: configuration as MemberConfiguration, committedTermId, isAt };
  return chooseConfiguration(own, received);
}

/**
 * The disk with which a wiped member starts, after the members with these disks have responded to its recovery probe.
 * It has had no contact with a leader, and has waited as long as it likes. Undefined if it waits for more responses.
 */
export function diskAfterWipe(responding: readonly Disk[]): Disk | undefined {
  const disks = responding.map(({ candidateTermId, entries, isRejoining, terms }) => {
    const logLeadershipTermId = terms.at(-1)?.leadershipTermId ?? -1;
    return {
      candidateTermId: Math.max(candidateTermId, logLeadershipTermId),
      logLeadershipTermId,
      logStartPosition: 0,
      logPosition: entries.length,
      snapshots: [],
      isRejoining,
      hasLostData: isRejoining,
    };
  });
  const waitedMs = Number.POSITIVE_INFINITY;
  const plan = planRejoin(SETTINGS, { probeReplies: disks, waitedMs, leadershipTermId: -1, hasJavaMember: false });
  return plan && { candidateTermId: plan.candidateTermId, terms: [], entries: '', isRejoining: plan.isRejoining };
}

export class SearchedMember {
  readonly member: Member;
  disk: Disk;
  /** The messages of the last event, and the disk after each of its writes. */
  sent: (Send & { readonly changeTermId: number | undefined })[] = [];
  written: Disk[] = [];
  readonly #rules: ConsensusRules;
  #nowMs = 0;

  /** @param hasSlowSyncs whether each of its timeouts also allows for the slowest disk. */
  constructor(disk: Disk, hasSlowSyncs: boolean) {
    const appendPosition = disk.entries.length;
    this.disk = { ...disk, terms: disk.terms.filter((term) => term.termBaseLogPosition <= appendPosition) };
    this.member = new Member(SETTINGS, { ...this.disk, appendPosition, commitPosition: 0 });
    this.#rules = new ConsensusRules(this.member);
    this.member.backoff.onSyncTimed(hasSlowSyncs ? TIMEOUT_MS : 0);
    if (this.member.peers.voters.length > 0) {
      this.#step(TICK); // the only voter would start a term at each restart
    }
  }

  get key(): string {
    const { candidateTermId, configuration, entries, isRejoining, terms } = this.disk;
    return JSON.stringify([candidateTermId, entries, terms, configuration, isRejoining, stateKey(this.member)]);
  }

  handle(event: MemberEvent): void {
    this.sent = [];
    this.written = [];
    if ('changeTermId' in event && event.changeTermId !== this.disk.configuration?.changeTermId) {
      return;
    }
    switch (event.type) {
      case 'change':
        this.#change(event.memberId);
        break;
      case 'move':
        this.#move(event.memberId);
        break;
      case 'heard':
        this.#hear(event);
        break;
      case 'timeout':
        this.#nowMs += TIMEOUT_MS + this.member.backoff.diskWaitMs;
        break;
      case 'campaign':
        this.#campaign();
        break;
      case 'record':
        this.#write({ entries: this.disk.entries + event.entry });
        break;
      default:
        this.#step(event as Input);
    }
    this.#step(TICK);
    if (this.member.electionState === 'LEADER_READY') {
      this.#nowMs += SETTINGS.electionTimeoutMs; // it does not wait for followers to join
      this.#step(TICK);
    }
    this.#reportProgress();
    const supporters = this.member.peers.voters.filter(({ vote }) => vote === true);
    this.member.peers.resetElection(); // only votes count, and a leader responds to each canvass immediately
    for (const peer of supporters) {
      peer.vote = true;
    }
  }

  /**
   * Safety must not depend on the pre-vote, so the member gets any support that it wants. A rejoining member does
   * depend on `lastLog`, which therefore keeps what the peer has really reported.
   */
  #campaign(): void {
    for (const peer of this.member.peers.voters) {
      const { lastLog, memberId: followerMemberId } = peer;
      this.#step({ ...this.member.canvassPosition(), followerMemberId });
      peer.lastLog = lastLog;
    }
    this.#step(TICK);
  }

  /** Safety must not depend on the wait for the end of the log, or on who has caught up. */
  #change(memberId: number): void {
    const { configuration: old, leadershipTermId } = this.member;
    const members = old.members.flatMap((each) =>
      each.id !== memberId ? [each] : each.role === 'voter' ? [] : [{ ...each, role: 'voter' as const }],
    );
    this.#step({ type: 'changeMembers', configuration: { ...old, members }, leadershipTermId, logPosition: 0 });
  }

  #move(memberId: number): void {
    const old = this.disk.configuration as MemberConfiguration;
    if (old.members.some(({ id, moveCount }) => id === memberId && moveCount === 0)) {
      const members = old.members.map((each) =>
        each.id === memberId ? { ...each, endpoints: 'unavailable', moveCount: 1 } : each,
      );
      const { leadershipTermId } = this.member;
      this.#step({ type: 'changeMembers', configuration: { ...old, members }, leadershipTermId, logPosition: 0 });
    }
  }

  /**
   * A member that would terminate continues here, which allows more than can happen. The search checks each such
   * termination.
   */
  #hear(received: ReceivedConfiguration): void {
    const { action, configuration } = choiceOf(this.disk, this.member.log.quorumPosition, received);
    if (action === 'fork') {
      throw new Error('a member asks for a repair, though no disk has gone back');
    }
    if (action === 'adopt') {
      this.#step({ type: 'configurationReceived', configuration });
    } else if (action === 'keep' && JSON.stringify(configuration) !== JSON.stringify(this.disk.configuration)) {
      this.#write({ configuration });
    }
  }

  #reportProgress(): void {
    const { electionState, role } = this.member;
    const position = this.disk.entries.length;
    if (electionState === 'FOLLOWER_LOG_REPLICATION') {
      const isDone = position >= this.member.asFollower.copyStopPosition;
      this.#step({ type: isDone ? 'replicationEnded' : 'replicationProgress', position });
    } else if (role.name !== 'ELECTOR') {
      this.#step({ type: 'logProgress', recordedPosition: position, polledPosition: 0 });
      this.#step({ type: 'logProgress', recordedPosition: position, polledPosition: this.#rules.pollLimit });
      this.#step({
        type: 'localStatus',
        syncMs: this.member.backoff.syncMs,
        intervalMs: 0,
        diskLevel: 0,
        hasClientContact: false,
        hasSnapshotAdvanced: false,
        publishedPosition: 0,
        receivesLiveLog: true,
      });
    }
  }

  #step(input: Input): void {
    for (const response of this.#rules.step(this.#nowMs, input).flatMap((effect) => this.#carryOut(effect))) {
      this.#step(response);
    }
  }

  #carryOut(effect: Effect): Input[] {
    const { configuration, entries, terms } = this.disk;
    // As `CurrentMembership.store` does it.
    const stored = (next: Configuration | undefined): MemberConfiguration | undefined =>
      configuration && mergeAddresses((next ?? configuration) as MemberConfiguration, configuration, 0);
    switch (effect.type) {
      case 'send':
        this.sent.push({ ...effect, changeTermId: this.disk.configuration?.changeTermId });
        return [];
      case 'storeCandidateTerm':
        this.#write({ candidateTermId: effect.candidateTermId });
        return [];
      case 'storeTerm':
        this.#write({
          terms: [
            ...terms,
            { leadershipTermId: effect.leadershipTermId, termBaseLogPosition: effect.termBaseLogPosition },
          ],
          configuration: stored(effect.configuration),
        });
        return [];
      case 'storeConfiguration':
        if (configuration !== undefined) {
          this.sent = []; // the heartbeats before a change are those of any tick
          this.#write({ configuration: stored(effect.configuration) });
        }
        return [];
      case 'closeLog':
        if (effect.truncatePosition >= 0) {
          this.#write({ entries: entries.slice(0, effect.truncatePosition) });
          this.#write({ terms: terms.filter((term) => term.leadershipTermId <= effect.truncateTermId) });
        }
        return [{ type: 'logClosed', appendPosition: this.disk.entries.length }];
      case 'openLogPublication':
        return [{ type: 'logPublicationOpened', logSessionId: 0 }];
      case 'replayLog':
        return [{ type: 'replayEnded', position: effect.stopPosition }];
      case 'joinLogAsLeader':
      case 'joinLogAsFollower':
        return [{ type: 'catchupEndpointReady', catchupEndpoint: '' }, { type: 'logJoined' }];
      case 'appendTermEvent':
        return [{ type: 'termEventAppended', logPosition: entries.length }];
      case 'electionCompleted':
        // This is no crash point, because a member that still rejoins grants only fewer votes.
        this.disk = { ...this.disk, isRejoining: false };
        return [];
      case 'truncationRefused':
        throw new Error(String(effect.reason));
      default:
        return [];
    }
  }

  #write(change: Partial<Disk>): void {
    // With this order, a crash between two writes has sent nothing that a crash before the event could not have.
    if (this.sent.some(({ message }) => !['CanvassPosition', 'LeadershipTransfer'].includes(message.type))) {
      throw new Error('a message was sent before a write of the same step');
    }
    this.disk = { ...this.disk, ...change };
    this.written.push(this.disk);
  }
}
