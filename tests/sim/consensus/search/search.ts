// SPDX-License-Identifier: Apache-2.0
/**
 * Visits every state that a few members with the real rules can reach within bounds, breadth first. At any moment a
 * member may campaign, time out, record an entry, repeat its messages, or crash, also between two disk writes. Any
 * message may be lost. Otherwise it arrives immediately, and so does its response.
 *
 * With `roles`, any leader may also try to promote a learner or to remove a voter, and any member may receive the
 * configuration of any other. With `moves`, it may also try to give a member another address. With `wipe`, one member
 * may lose its disk at any moment, and then rejoins.
 */
import { initialConfiguration, supersedes, votersOf } from '@aeron/cluster/consensus/configuration';
import { compareLogs } from '@aeron/cluster/consensus/quorum';
import { cached, type LocalState, LocalStates } from './local-states.ts';
import { choiceOf, HOME, type MemberEvent } from './searched-member.ts';

interface Bounds {
  /** At most 10. */
  readonly terms: number;
  /** In each log. */
  readonly entries: number;
  /**
   * - `pairs`: when two members talk, the others restart; after a crash and before a campaign, all others do.
   *   That reaches the most terms.
   * - `all`: all keep their memory, so deposed leaders and competing candidates continue.
   * - `delays`: in addition, one message at a time may arrive at any later moment, and repeatedly.
   */
  readonly concurrency: 'pairs' | 'all' | 'delays';
  /**
   * One letter for each of three or four members at the start: `v` for a voter, `l` for a learner. Default: three fixed
   * voters.
   */
  readonly roles?: string | undefined;
  /** Needs `roles`. */
  readonly moves?: boolean | undefined;
  /** Needs fixed members. */
  readonly wipe?: boolean | undefined;
  /** All syncs take as long as the heartbeat timeout. */
  readonly slow: boolean;
}

interface World {
  readonly members: readonly LocalState[];
  /** The longest log that any member has ever considered committed. */
  readonly committed: string;
  /** The latest term that a quorum has stored. It is tracked only if the members change. */
  readonly committedTermId: number;
  readonly hasLostDisk: boolean;
  readonly delayed: { readonly to: number; readonly message: MemberEvent } | undefined;
  readonly parent: World | undefined;
  readonly action: string;
}

const CAMPAIGN = { type: 'campaign' } as const;
const TIMEOUT = { type: 'timeout' } as const;
const TICK = { type: 'tick' } as const;
const RECORD = [...'0123456789'].map((entry) => ({ type: 'record', entry }) as const);
const APPENDED = RECORD.map((_, index) => ({ type: 'logAppended', publishedPosition: index + 1 }) as const);
const CHANGE = [0, 1, 2, 3].map((memberId) => ({ type: 'change', memberId }) as const);
const MOVE = [0, 1, 2, 3].map((memberId) => ({ type: 'move', memberId }) as const);
/** A message and its response. */
const HOPS = 2;
const FIXED = initialConfiguration([0, 1, 2].map((id) => ({ id, role: 'voter' })));
const ID_LIMIT = 2 ** 17;

/**
 * @param bounds such as `all,2,1`, `all,2,1,wipe` or `pairs,3,0,vvl,moves`: the fields of `Bounds` in their order.
 * @returns the number of states.
 * @throws Error with a shortest way to a state that is not safe.
 */
export function search(bounds: string): number {
  return new Search(parseBounds(bounds)).run();
}

function parseBounds(text: string): Bounds {
  const [, concurrency, terms, entries, roles, moves, wipe, slow] =
    /^(pairs|all|delays),(\d),(\d)(?:,(v[vl]{2,3})(,moves)?|(,wipe))?(,slow)?$/.exec(text) ?? [];
  if (concurrency === undefined) {
    throw new Error(`expected pairs|all|delays,TERMS,ENTRIES[,ROLES[,moves]|,wipe][,slow]: bounds=${text}`);
  }
  return {
    concurrency: concurrency as Bounds['concurrency'],
    terms: Number(terms),
    entries: Number(entries),
    roles,
    moves: moves !== undefined,
    wipe: wipe !== undefined,
    slow: slow !== undefined,
  };
}

class Search {
  readonly #bounds: Bounds;
  readonly #local: LocalStates;
  /** `hasLostDisk` of each visited state, by its delayed message, by what is committed, and by its members. */
  readonly #seen = new Map<MemberEvent | undefined, Map<string, Map<number, boolean>>>();
  /** The states of the next depth. Earlier ones stay in memory only while they are on the way to one of these. */
  readonly #queue: World[] = [];

  constructor(bounds: Bounds) {
    this.#bounds = bounds;
    this.#local = new LocalStates(bounds.roles?.length ?? 3, bounds.slow);
  }

  run(): number {
    const { roles } = this.#bounds;
    const initialMembers = [...(roles ?? 'vvv')].map(
      (letter, id) => ({ id, role: letter === 'v' ? 'voter' : 'learner', endpoints: HOME, moveCount: 0 }) as const,
    );
    const members = initialMembers.map(({ id }) => {
      const configuration =
        roles === undefined ? undefined : this.#local.rotate(initialConfiguration(initialMembers), id);
      return this.#local.start({ candidateTermId: -1, terms: [], entries: '', isRejoining: false, configuration });
    });
    this.#visit({
      members,
      committed: '',
      committedTermId: -1,
      hasLostDisk: false,
      delayed: undefined,
      parent: undefined,
      action: '',
    });
    let stateCount = 0;
    while (this.#queue.length > 0) {
      for (const world of this.#queue.splice(0)) {
        stateCount++;
        try {
          checkSafety(world);
          checkDurability(world);
          this.#checkEnds(world);
          this.#expand(world);
        } catch (cause) {
          throw new Error(`${(cause as Error).message}: states=${stateCount}\n${describe(world)}`, { cause });
        }
      }
    }
    return stateCount;
  }

  #expand(world: World): void {
    const { delayed, members } = world;
    for (const [id, state] of members.entries()) {
      this.#visit(this.#alone(this.#restart(world, id), id));
      this.#apply(world, id, TICK, HOPS);
      const record = RECORD[this.#nextEntry(world, id)];
      if (record !== undefined) {
        this.#apply(this.#publish(world, id), id, record, 0);
      }
      this.#expandChanges(world, id);
      this.#expandWipe(world, id);
      const isInPairs = this.#bounds.concurrency === 'pairs';
      if (state.electionState !== 'CANVASS' && !isInPairs) {
        this.#apply(world, id, TIMEOUT, 0);
      } else if (state.electionState === 'CANVASS' && state.latestTermId + 1 < this.#bounds.terms) {
        this.#apply(this.#alone(world, id), id, CAMPAIGN, 0);
      }
    }
    if (delayed !== undefined) {
      if (!isPreVote(memberOf(world, delayed.to), delayed.message)) {
        this.#apply(world, delayed.to, delayed.message, 1);
      }
      this.#visit({ ...world, delayed: undefined, parent: world, action: 'loss' });
    }
  }

  /**
   * Either of the other members may respond to the wiped one, or both. A delayed message may outlast the disk of its
   * sender. One to the wiped member can't, because the responses follow it in the same ordered stream.
   */
  #expandWipe(world: World, id: number): void {
    if (this.#bounds.wipe !== true || world.hasLostDisk || world.delayed?.to === id) {
      return;
    }
    const others = world.members.filter((_, otherId) => otherId !== id);
    for (const responding of [others, ...others.map((other) => [other])]) {
      const state = this.#local.rejoin(responding);
      if (state !== undefined) {
        this.#visit({ ...change(world, id, state, 'wipe'), hasLostDisk: true });
      }
    }
  }

  #expandChanges(world: World, id: number): void {
    const { disk, leaderOffset } = memberOf(world, id);
    const { configuration } = disk;
    for (const { id: offset } of configuration?.members.slice(1) ?? []) {
      const to = (id + offset) % world.members.length;
      if (leaderOffset === 0) {
        this.#apply(world, id, CHANGE[offset] as MemberEvent, 0);
      }
      if (leaderOffset === 0 && this.#bounds.moves === true) {
        this.#apply(world, id, MOVE[offset] as MemberEvent, 0);
      }
      const own = memberOf(world, to).disk.configuration;
      if (configuration !== undefined && configuration.changeTermId !== own?.changeTermId) {
        this.#apply(this.#alone(world, id, to), to, this.#local.heard(configuration, offset), 0);
      }
    }
  }

  /**
   * A member terminates only by a change that no election can undo, and a change that is undone leaves no address
   * behind. Only a leader says here that its configuration is committed; a follower learns that from it.
   */
  #checkEnds(world: World): void {
    const { members } = world;
    for (const [id, { committedTermId, disk }] of members.entries()) {
      const { configuration } = disk;
      const isCommitted = committedTermId > (configuration?.changeTermId ?? committedTermId);
      const mayEnd = configuration !== undefined && (isCommitted || this.#bounds.moves === true);
      for (let offset = 1; mayEnd && offset < members.length; offset++) {
        const listener = memberOf(world, id + offset);
        const received = { ...this.#local.heard(configuration, offset), isCommitted };
        const { action } = choiceOf(listener.disk, listener.committed.length, received);
        for (let step = 0; (action === 'removed' || action === 'moved') && step < members.length; step++) {
          const competitorId = (id + offset + step) % members.length;
          const hearerOffset = (members.length - step) % members.length;
          const entry = memberOf(world, competitorId).disk.configuration?.members.find(
            (each) => each.id === hearerOffset,
          );
          expectThat(
            entry?.endpoints !== HOME || bestBallot(world, competitorId) === undefined,
            'a member ends, though a leader could be elected that lists it',
          );
        }
      }
    }
  }

  /** The term of the entry that a member can record now, or -1. A follower may do so before its leader. */
  #nextEntry(world: World, id: number): number {
    const { electionState, leaderOffset, logEnd } = memberOf(world, id);
    if (electionState === 'FOLLOWER_LOG_REPLICATION') {
      return Number(memberOf(world, id + leaderOffset).disk.entries[logEnd.logPosition] ?? -1);
    }
    const hasJoined = electionState === 'CLOSED' || electionState === 'FOLLOWER_CATCHUP';
    return hasJoined && logEnd.logPosition < this.#bounds.entries ? logEnd.logLeadershipTermId : -1;
  }

  /** A follower records only what its leader has sent. Only a rejoining member needs the leader to know that. */
  #publish(world: World, followerId: number): World {
    const { leaderOffset, logEnd } = memberOf(world, followerId);
    const leaderId = (followerId + leaderOffset) % world.members.length;
    const leader = memberOf(world, leaderId);
    const isSameTerm = leader.logEnd.logLeadershipTermId === logEnd.logLeadershipTermId;
    return this.#bounds.wipe === true && isSameTerm && leader.publishedPosition <= logEnd.logPosition
      ? change(world, leaderId, this.#local.edge(leader, APPENDED[logEnd.logPosition] as MemberEvent).next, 'publish')
      : world;
  }

  #apply(before: World, id: number, event: MemberEvent, hops: number): void {
    const { concurrency } = this.#bounds;
    const { crashes, next, sent } = this.#local.edge(memberOf(before, id), event);
    const world = change(before, id, next, event.type);
    this.#visit(world);
    for (const crashed of crashes) {
      this.#visit(this.#alone(change(before, id, crashed, `${event.type}, crash`), id));
    }
    for (const { message, offset } of sent) {
      const to = (id + offset) % world.members.length;
      if (concurrency === 'delays' && world.delayed === undefined) {
        this.#visit({ ...world, delayed: { to, message } });
      }
      if (hops > 0 && !isPreVote(memberOf(world, to), message)) {
        this.#apply(this.#alone(world, id, to), to, message, hops - 1);
      }
    }
  }

  /** In pairs, all members but these restart. */
  #alone(world: World, id: number, partnerId = id): World {
    let result = world;
    for (let other = 0; other < world.members.length && this.#bounds.concurrency === 'pairs'; other++) {
      result = other === id || other === partnerId ? result : this.#restart(result, other);
    }
    return result;
  }

  #restart(world: World, id: number): World {
    return change(world, id, this.#local.start(memberOf(world, id).disk), 'restart');
  }

  /** Rotations of the ring are the same state. */
  #visit(world: World): void {
    const { committed, committedTermId, delayed, hasLostDisk, members } = world;
    // The only voter campaigns without being asked.
    if (members.some(({ latestTermId }) => latestTermId >= this.#bounds.terms)) {
      return;
    }
    let first = delayed?.to ?? 0;
    for (let id = 1; id < members.length && delayed === undefined; id++) {
      first = keyOf(world, id) < keyOf(world, first) ? id : first;
    }
    const key = keyOf(world, first);
    const rest = members.length > 3 ? memberOf(world, first + 3).id : 0;
    const byCommitted = cached(this.#seen, delayed?.message, () => new Map<string, Map<number, boolean>>());
    const seen = cached(byCommitted, `${committed} ${committedTermId} ${rest}`, () => new Map<number, boolean>());
    // A state in which a disk may still be lost has all successors of the same state after that loss.
    const hadLostDisk = seen.get(key);
    if (hadLostDisk === undefined || (hadLostDisk && !hasLostDisk)) {
      seen.set(key, hasLostDisk);
      this.#queue.push(world);
    }
  }
}

/** To a rejoining member a canvass is more, because it tells which logs the member may vote for. */
function isPreVote(receiver: LocalState, { type }: MemberEvent): boolean {
  return type === 'CanvassPosition' && receiver.leaderOffset < 0 && !receiver.disk.isRejoining;
}

function memberOf({ members }: World, id: number): LocalState {
  return members[id % members.length] as LocalState;
}

function keyOf(world: World, first: number): number {
  return (
    (memberOf(world, first).id * ID_LIMIT + memberOf(world, first + 1).id) * ID_LIMIT + memberOf(world, first + 2).id
  );
}

function change(world: World, id: number, state: LocalState, action: string): World {
  if (state === world.members[id]) {
    return world;
  }
  expectThat(state.id < ID_LIMIT, 'the bounds are too large');
  const committed = state.committed.startsWith(world.committed) ? state.committed : world.committed;
  const committedTermId = state.disk.configuration ? Math.max(world.committedTermId, state.committedTermId) : -1;
  return {
    members: world.members.with(id, state),
    committed,
    committedTermId,
    hasLostDisk: world.hasLostDisk,
    delayed: world.delayed,
    parent: world,
    action,
  };
}

/** Raft's properties: state machine safety, election safety, leader completeness, log matching. */
function checkSafety(world: World): void {
  const { committed, committedTermId, members } = world;
  const ballots = members.map((_, id) => bestBallot(world, id));
  for (const [id, own] of members.entries()) {
    const ballot = ballots[id];
    const { entries } = own.disk;
    expectThat(committed.startsWith(own.committed), 'different entries are committed');
    expectThat(
      (entries.startsWith(committed) && own.logEnd.logLeadershipTermId >= committedTermId) || ballot === undefined,
      'a member could be elected without a committed entry',
    );
    expectThat(
      ballots.every(
        (competitor) =>
          !ballot ||
          !competitor ||
          new Set([...ballot.voterIds, ...competitor.voterIds]).size < ballot.quorum + competitor.quorum,
      ),
      'two members could be elected by different voters',
    );
    for (const other of members.filter((_, otherId) => otherId !== id)) {
      if (
        compareLogs(own.logEnd, other.logEnd) >= 0 &&
        own.logEnd.logLeadershipTermId === other.logEnd.logLeadershipTermId
      ) {
        expectThat(own.leaderOffset !== 0 || other.leaderOffset !== 0, 'a term has two leaders');
        expectThat(entries.startsWith(other.disk.entries), 'logs that end in the same term differ');
      }
    }
  }
}

/** A quorum of voters has what a leader has committed, until a disk is lost. The copy of a learner does not count. */
function checkDurability(world: World): void {
  for (const [id, { committed, committedTermId, disk }] of world.members.entries()) {
    if (committedTermId >= 0 && !world.hasLostDisk) {
      const { ids, quorum } = votersOf(disk.configuration ?? FIXED, 0);
      const holders = ids.filter((offset) => memberOf(world, id + offset).disk.entries.startsWith(committed));
      expectThat(holders.length >= quorum, 'a committed entry is on no quorum of voters');
    }
  }
}

/**
 * The voters that would take its configuration, and then vote for its log. Undefined if they are no quorum. The vote of
 * a rejoining member is not predicted. If that vote elects a leader, the leader's new term wins over the other voters.
 */
function bestBallot(world: World, id: number): { readonly voterIds: number[]; readonly quorum: number } | undefined {
  const { disk, logEnd } = memberOf(world, id);
  const { configuration = FIXED } = disk;
  const { ids, includesSelf, quorum } = votersOf(configuration, 0);
  const supporters = ids.filter((offset) => {
    const voter = memberOf(world, id + offset);
    const { configuration: own = FIXED } = voter.disk;
    return (
      !voter.disk.isRejoining &&
      compareLogs(logEnd, voter.logEnd) >= 0 &&
      (own.changeTermId === configuration.changeTermId || supersedes(configuration, own))
    );
  });
  const voterIds = supporters.map((offset) => (id + offset) % world.members.length);
  return includesSelf && voterIds.length >= quorum ? { voterIds, quorum } : undefined;
}

function expectThat(holds: boolean, violation: string): void {
  if (!holds) {
    throw new Error(violation);
  }
}

function describe({ action, members, parent }: World): string {
  const columns = members.map(({ disk, electionState }) => {
    const terms = disk.terms.map((term) => `${term.leadershipTermId}@${term.termBaseLogPosition}`);
    const { configuration } = disk;
    const voters = configuration ? ` voterOffsets=${votersOf(configuration, 0).ids}@${configuration.termId}` : '';
    return `${electionState} vote=${disk.candidateTermId} terms=${terms} log=${disk.entries}${voters}${disk.isRejoining ? ' rejoining' : ''}`;
  });
  return parent === undefined ? '' : `${describe(parent)}${action}: ${columns.join(' | ')}\n`;
}
