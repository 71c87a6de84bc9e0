// SPDX-License-Identifier: Apache-2.0
/**
 * The states of one member as a graph. The rules can't be copied, so each new edge replays the events that led there.
 */
import type { MemberConfiguration as Configuration } from '@aeron/cluster/consensus/addresses';
import type { ReceivedConfiguration } from '@aeron/cluster/consensus/choose-configuration';
import type { MemberMessage } from '@aeron/cluster/consensus/messages';
import type { LogEnd } from '@aeron/cluster/consensus/quorum';
import type { ElectionState } from '@aeron/cluster/consensus/states';
import { type Disk, diskAfterWipe, type MemberEvent, SearchedMember } from './searched-member.ts';

/** The adapter joins logs without the first two. The third affects only timing. */
const UNUSED_MESSAGES = ['CatchupPosition', 'StopCatchup', 'LeadershipTransfer'];

/** Fields that affect only timing and sessions. Fixed values keep the number of messages small. */
const WITHOUT_HINTS: Partial<Record<MemberMessage['type'], object>> = {
  AppendPosition: { flags: 0 },
  NewLeadershipTerm: { isStartup: false },
};

export interface LocalState {
  readonly id: number;
  readonly disk: Disk;
  readonly logEnd: LogEnd;
  readonly electionState: ElectionState;
  readonly latestTermId: number;
  /** The entries that it considers committed. */
  readonly committed: string;
  /** The term that it leads, if a quorum has stored that; otherwise -1. */
  readonly committedTermId: number;
  /** The end of the entries that it has sent as leader; otherwise 0. */
  readonly publishedPosition: number;
  /** Distance to its leader in the ring: 0 if it leads, -1 without a leader. */
  readonly leaderOffset: number;
  readonly origin: { readonly disk: Disk; readonly events: readonly MemberEvent[] };
  readonly edges: Map<MemberEvent, Edge>;
}

export interface Edge {
  readonly next: LocalState;
  /** With the member ids of the receiver, which is `offset` further in the ring. */
  readonly sent: readonly { readonly offset: number; readonly message: MemberEvent }[];
  /** The member after a crash after each of the writes. */
  readonly crashes: readonly LocalState[];
}

export class LocalStates {
  readonly #states = new Map<string, LocalState>();
  readonly #starts = new WeakMap<Disk, LocalState>();
  readonly #wiped = new Map<string, Disk | undefined>();
  readonly #events = new Map<string, MemberEvent>();

  readonly #memberCount: number;
  readonly #hasSlowSyncs: boolean;
  readonly #heard = new WeakMap<Configuration, (MemberEvent & ReceivedConfiguration)[]>();

  constructor(memberCount: number, hasSlowSyncs: boolean) {
    this.#hasSlowSyncs = hasSlowSyncs;
    this.#memberCount = memberCount;
  }

  /** A configuration with the ids of the member that is `offset` further in the ring. */
  rotate(configuration: Configuration, offset: number): Configuration {
    const members = configuration.members.map((each) => ({ ...each, id: this.#idAt(each.id, offset) }));
    return { ...configuration, members: members.sort((left, right) => left.id - right.id) };
  }

  /** The event by which that member learns of the configuration. */
  heard(configuration: Configuration, offset: number): MemberEvent & ReceivedConfiguration {
    const events = cached(this.#heard, configuration, () => []);
    const info = { type: 'heard', senderId: this.#idAt(0, offset), isCommitted: false, isVerified: true };
    events[offset] ??= this.#intern(
      JSON.stringify({ ...info, configuration: this.rotate(configuration, offset) }),
    ) as MemberEvent & ReceivedConfiguration;
    return events[offset];
  }

  start(disk: Disk): LocalState {
    return cached(this.#starts, disk, () =>
      this.#stateOf(new SearchedMember(disk, this.#hasSlowSyncs), { disk, events: [] }),
    );
  }

  /** The member after a wipe, once these members have responded to it. Undefined if it waits for more responses. */
  rejoin(responding: readonly LocalState[]): LocalState | undefined {
    const key = responding.map(({ disk }) => this.start(disk).id).join();
    const disk = cached(this.#wiped, key, () => diskAfterWipe(responding.map((state) => state.disk)));
    return disk && this.start(disk);
  }

  /** @param event equal events must be the same object. */
  edge(state: LocalState, event: MemberEvent): Edge {
    return cached(state.edges, event, () => {
      const origin = { disk: state.origin.disk, events: [...state.origin.events, event] };
      const searched = new SearchedMember(origin.disk, this.#hasSlowSyncs);
      for (const each of origin.events) {
        searched.handle(each);
      }
      const sent = searched.sent
        .filter(({ message }) => !UNUSED_MESSAGES.includes(message.type))
        .map(({ changeTermId, memberId, message }) => ({
          offset: memberId,
          message: this.#translate({ ...message, changeTermId }, memberId),
        }));
      return { next: this.#stateOf(searched, origin), sent, crashes: searched.written.map((disk) => this.start(disk)) };
    });
  }

  #translate(message: MemberMessage & { changeTermId: number | undefined }, offset: number): MemberEvent {
    const text = JSON.stringify({ ...message, ...WITHOUT_HINTS[message.type] }, (name, value) =>
      name.endsWith('MemberId') ? this.#idAt(value, offset) : value,
    );
    return this.#intern(text);
  }

  #intern(text: string): MemberEvent {
    return cached(this.#events, text, () => JSON.parse(text));
  }

  #idAt(id: number, offset: number): number {
    return (id + this.#memberCount - offset) % this.#memberCount;
  }

  #stateOf({ disk, key, member }: SearchedMember, origin: LocalState['origin']): LocalState {
    const { electionState, log, role, votes } = member;
    return cached(this.#states, key, () => ({
      id: this.#states.size,
      disk,
      logEnd: log.end,
      electionState,
      latestTermId: votes.latestTermId,
      committed: disk.entries.slice(0, log.quorumPosition),
      committedTermId: role.name === 'LEADER' && electionState === 'CLOSED' ? member.leadershipTermId : -1,
      publishedPosition: role.name === 'LEADER' ? Math.max(role.publishedPosition, log.appendPosition) : 0,
      leaderOffset: role.name === 'FOLLOWER' ? role.leader.leaderMemberId : { LEADER: 0, ELECTOR: -1 }[role.name],
      origin,
      edges: new Map(),
    }));
  }
}

export function cached<Key, Value>(
  map: { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown },
  key: Key,
  create: () => Value,
): Value {
  let value = map.get(key);
  if (value === undefined) {
    value = create();
    map.set(key, value);
  }
  return value;
}
