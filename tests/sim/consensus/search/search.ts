// SPDX-License-Identifier: Apache-2.0
/**
 * Visits every state that three members with the real rules can reach within bounds, breadth first. At any moment a
 * member may campaign, time out, record an entry, repeat its messages, or crash, also between two disk writes.
 * Any message may be lost. Otherwise it arrives at once, and so does its answer.
 */
import { compareLogs } from '@aeron/cluster/consensus/quorum';
import { cached, type LocalState, LocalStates, MEMBER_COUNT } from './local-states.ts';
import type { MemberEvent } from './searched-member.ts';

export interface Bounds {
  /** At most 10. */
  readonly terms: number;
  /** In each log. */
  readonly entries: number;
  /**
   * - `pairs`: when two members talk, the third one restarts; after a crash and before a campaign, all others do.
   *   That reaches the most terms.
   * - `all`: all three keep their memory, so deposed leaders and rival candidates go on.
   * - `delays`: in addition, one message at a time may arrive at any later moment, and repeatedly.
   */
  readonly concurrency: 'pairs' | 'all' | 'delays';
}

interface World {
  readonly members: readonly LocalState[];
  /** The longest log that any member has ever taken for committed. */
  readonly committed: string;
  readonly delayed: { readonly to: number; readonly message: MemberEvent } | undefined;
  readonly parent: World | undefined;
  readonly action: string;
}

const CAMPAIGN = { type: 'campaign' } as const;
const TIMEOUT = { type: 'timeout' } as const;
const TICK = { type: 'tick' } as const;
const RECORD = [...'0123456789'].map((entry) => ({ type: 'record', entry }) as const);
/** A message and its answer. */
const HOPS = 2;
const ID_LIMIT = 2 ** 17;

/** @returns the number of states. @throws Error with a shortest way to a state that is not safe. */
export function search(bounds: Bounds): number {
  return new Search(bounds).run();
}

class Search {
  readonly #bounds: Bounds;
  readonly #local = new LocalStates();
  /** By delayed message and committed entries. */
  readonly #seen = new Map<MemberEvent | undefined, Map<string, Set<number>>>();
  readonly #queue: World[] = [];

  constructor(bounds: Bounds) {
    this.#bounds = bounds;
  }

  run(): number {
    const empty = this.#local.start({ candidateTermId: -1, terms: [], entries: '' });
    this.#visit({ members: [empty, empty, empty], committed: '', delayed: undefined, parent: undefined, action: '' });
    for (const world of this.#queue) {
      try {
        checkSafety(world);
        this.#expand(world);
      } catch (cause) {
        throw new Error(`${(cause as Error).message}: states=${this.#queue.length}\n${describe(world)}`, { cause });
      }
    }
    return this.#queue.length;
  }

  #expand(world: World): void {
    const { delayed, members } = world;
    for (const [id, state] of members.entries()) {
      this.#visit(this.#alone(this.#restart(world, id), id));
      this.#apply(world, id, TICK, HOPS);
      const record = RECORD[this.#nextEntry(world, id)];
      if (record !== undefined) {
        this.#apply(world, id, record, 0);
      }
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

  /** The term of the entry that a member can record now, or -1. A follower may do so before its leader. */
  #nextEntry(world: World, id: number): number {
    const { electionState, leaderOffset, logEnd } = memberOf(world, id);
    if (electionState === 'FOLLOWER_LOG_REPLICATION') {
      return Number(memberOf(world, id + leaderOffset).disk.entries[logEnd.logPosition] ?? -1);
    }
    const hasJoined = electionState === 'CLOSED' || electionState === 'FOLLOWER_CATCHUP';
    return hasJoined && logEnd.logPosition < this.#bounds.entries ? logEnd.logLeadershipTermId : -1;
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
      const to = (id + offset) % MEMBER_COUNT;
      if (concurrency === 'delays' && world.delayed === undefined) {
        this.#visit({ ...world, delayed: { to, message } });
      }
      if (hops > 0 && !isPreVote(memberOf(world, to), message)) {
        const third = id + MEMBER_COUNT - offset;
        this.#apply(concurrency === 'pairs' ? this.#restart(world, third) : world, to, message, hops - 1);
      }
    }
  }

  #alone(world: World, id: number): World {
    return this.#bounds.concurrency === 'pairs' ? this.#restart(this.#restart(world, id + 1), id + 2) : world;
  }

  #restart(world: World, id: number): World {
    return change(world, id % MEMBER_COUNT, this.#local.start(memberOf(world, id).disk), 'restart');
  }

  /** Rotations of the ring are the same state. */
  #visit(world: World): void {
    const { committed, delayed } = world;
    const key = delayed ? keyOf(world, delayed.to) : Math.min(keyOf(world, 0), keyOf(world, 1), keyOf(world, 2));
    const byCommitted = cached(this.#seen, delayed?.message, () => new Map<string, Set<number>>());
    const seen = cached(byCommitted, committed, () => new Set<number>());
    if (!seen.has(key)) {
      seen.add(key);
      this.#queue.push(world);
    }
  }
}

function isPreVote(receiver: LocalState, { type }: MemberEvent): boolean {
  return type === 'CanvassPosition' && receiver.leaderOffset < 0;
}

function memberOf({ members }: World, id: number): LocalState {
  return members[id % MEMBER_COUNT] as LocalState;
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
  return { members: world.members.with(id, state), committed, delayed: world.delayed, parent: world, action };
}

/** Raft's properties: state machine safety, election safety, leader completeness, log matching. */
function checkSafety({ committed, members }: World): void {
  for (const [id, own] of members.entries()) {
    const { entries } = own.disk;
    expectThat(committed.startsWith(own.committed), 'different entries are committed');
    for (const other of members.filter((_, otherId) => otherId !== id)) {
      const getsVote = compareLogs(own.logEnd, other.logEnd) >= 0;
      expectThat(!getsVote || entries.startsWith(committed), 'a member could be elected without a committed entry');
      if (getsVote && own.logEnd.logLeadershipTermId === other.logEnd.logLeadershipTermId) {
        expectThat(own.leaderOffset !== 0 || other.leaderOffset !== 0, 'a term has two leaders');
        expectThat(entries.startsWith(other.disk.entries), 'logs that end in the same term differ');
      }
    }
  }
}

function expectThat(holds: boolean, violation: string): void {
  if (!holds) {
    throw new Error(violation);
  }
}

function describe({ action, members, parent }: World): string {
  const columns = members.map(({ disk, electionState }) => {
    const terms = disk.terms.map((term) => `${term.leadershipTermId}@${term.termBaseLogPosition}`);
    return `${electionState} vote=${disk.candidateTermId} terms=${terms} log=${disk.entries}`;
  });
  return parent === undefined ? '' : `${describe(parent)}${action}: ${columns.join(' | ')}\n`;
}
