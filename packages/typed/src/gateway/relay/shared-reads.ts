// SPDX-License-Identifier: Apache-2.0
/**
 * Shares one read of a topic among all clients that follow it with equal permissions. A follower here is one client's
 * read loop on a topic, not a Raft follower. See docs/internals/typed-services.md#the-gateway.
 *
 * Each follower first sends `aeron.follow` in its own session. The leader checks the follower's permission, and returns
 * the follower's audience: an id for the set of callers that may see the same messages. The shared read of an audience
 * fails as soon as a permission may have changed, and all its followers then resend the request. A shared read keeps
 * its newest messages, which are called its tail. A follower that needs older messages reads them in its own session.
 */

import {
  type CallInput,
  type CallResult,
  type Failure,
  failure,
  type Outcome,
  READ_RESULT,
  type ReadResult,
  type Start,
  type TopicCursor,
} from '@aeron/service-protocol/internal';
import { GatewayQueries } from './gateway-queries.ts';
import { ReadCache } from './read-cache.ts';
import type { RelayHost } from './relay-dependencies.ts';
import type { Session, Sessions } from './sessions.ts';
import { ITERATION_BUDGET_MS, type Task, type TimeSlices } from './time-slices.ts';
import { TopicTail } from './topic-tail.ts';

/** The maximum number of pending requests per follower. The leader has the same limit. */
const MAX_REQUESTS_PER_FOLLOWER = 8;
/**
 * The follower limits, in total and per caller. Further reads are forwarded to the leader, where they count against the
 * caller's quota. Even at the limit, each connection may have one follower, so that a few callers can't lock out the
 * rest.
 */
const MAX_FOLLOWER_COUNT = 40_000;
const MAX_CALLER_FOLLOWER_COUNT = 20_000;
/** The approximate heap per follower, and the overhead per event name in its filter. */
const FOLLOWER_HEAP_BYTES = 1024;
const EVENT_NAME_OVERHEAD_BYTES = 32;
const MAX_READ_LENGTH = 256 * 1024;
const MIN_READ_LENGTH = 4 * 1024;
/** The memory budget for all responses. Divided by the follower count, it gives the approximate limit for one. */
const RESPONSE_BUDGET_BYTES = 16 * 1024 ** 2;
/** The memory limit for the cached messages of all shared reads, and how long a message stays cached. */
const MAX_TAIL_CACHE_BYTES = 32 * 1024 ** 2;
const MAX_TAIL_AGE_MS = 3000;
/** The maximum age of a cached message while followers wait for a time slice, so that they need not refetch it. */
const MAX_BUSY_TAIL_AGE_MS = 30_000;
/** A follower that lags by more messages than this pipelines its reads, if they fit into `RESPONSE_BUDGET_BYTES`. */
const BACKLOG_THRESHOLD = 1000;

export type FollowInput = Pick<CallInput<'aeron.read'>, 'topic' | 'maxBytes' | 'only'> & { readonly from: Start };

/** The connection of a follower. */
export interface FollowerOwner {
  readonly session: Session;
  /** The followers of this connection, by the ids that the client has given them. */
  readonly followers: Map<number, Follower>;
  /** Whether the client is back pressured. If so, its followers are not served until `resume` is called. */
  readonly awaitsDrain: boolean;
  /** Sends a response to the client. This call may close the connection. */
  respond(requestId: number, outcome: Outcome): void;
}

/** One client's loop that reads a topic and waits for new messages. */
export interface Follower extends Task {
  readonly id: number;
  readonly owner: FollowerOwner;
  readonly input: FollowInput;
  /** The ids of the pending requests, oldest first. */
  readonly requestIds: number[];
  /** Where the follower's last response ended. Undefined until the leader has resolved the start position. */
  cursor: TopicCursor | undefined;
  shared: SharedRead | undefined;
  /** Forwards the pending requests to the leader. Set only while the follower reads a backlog. */
  requestMore?: (() => void) | undefined;
  /** Cancels the follower's pending query in its own session, if there is one. */
  cancelQuery: (() => void) | undefined;
}

interface SharedRead {
  readonly key: string;
  readonly audience: number;
  /** Set if the read is private to one caller. It then runs in one of that caller's sessions. */
  readonly caller: string | undefined;
  readonly followers: Set<Follower>;
  /** The followers that have reached the end of the tail, and wait for new messages. */
  readonly waiting: Set<Follower>;
  readonly due: Set<Follower>;
  tail: TopicTail;
  /** The reader on the leader that fetches the messages after the end of `tail`. */
  reader: { readonly id: number; readonly session: Session; readonly startedBy: string } | undefined;
  cancelQuery: (() => void) | undefined;
}

export class SharedReads {
  readonly #sessions: Sessions;
  readonly #host: RelayHost;
  readonly #reads = new Map<string, SharedRead>();
  readonly #slices: TimeSlices;
  readonly #gatewayQueries: GatewayQueries;
  readonly #cache: ReadCache;
  readonly #followerCountByCaller = new WeakMap<Session['callerSessions'], number>();
  #followerCount = 0;

  constructor(sessions: Sessions, host: RelayHost, slices: TimeSlices) {
    this.#sessions = sessions;
    this.#host = host;
    this.#slices = slices;
    this.#gatewayQueries = new GatewayQueries(sessions);
    this.#cache = new ReadCache(sessions, host);
    sessions.onInterrupted = () => {
      this.#gatewayQueries.reset();
      this.#cache.clear();
    };
  }

  /** Tries to serve a client's long-poll read in the gateway. @returns false if it must be forwarded to the leader. */
  tryAdd(owner: FollowerOwner, id: number, requestId: number, input: FollowInput): boolean {
    let follower = owner.followers.get(id);
    if (follower === undefined) {
      const isFull =
        this.#followerCount >= MAX_FOLLOWER_COUNT || this.#callerFollowerCountOf(owner) >= MAX_CALLER_FOLLOWER_COUNT;
      if (isFull && (owner.followers.size > 0 || input.only !== null)) {
        return false;
      }
      follower = this.#newFollower(owner, id, input);
      owner.followers.set(id, follower);
      this.#adjustFollowerCounts(owner, weightOf(input));
    }
    if (follower.requestIds.length === MAX_REQUESTS_PER_FOLLOWER) {
      const text = `too many pending reads from one topic reader of this client: limit=${MAX_REQUESTS_PER_FOLLOWER}`;
      owner.respond(requestId, failure('LIMIT_REACHED', text));
    } else {
      follower.requestIds.push(requestId);
      follower.requestMore?.();
      this.#serveFollower(follower);
    }
    return true;
  }

  /** Removes a follower. @param outcome the response that each of its pending requests gets. */
  end(follower: Follower, outcome?: Failure): void {
    const { owner } = follower;
    const requestIds = follower.requestIds.splice(0);
    if (owner.followers.delete(follower.id)) {
      this.#adjustFollowerCounts(owner, -weightOf(follower.input));
      this.#slices.cancel(follower);
      this.#gatewayQueries.cancel(follower);
      follower.cancelQuery?.();
      this.#leaveSharedRead(follower);
    }
    if (outcome !== undefined) {
      for (const requestId of requestIds) {
        owner.respond(requestId, outcome);
      }
    }
  }

  /** Resumes serving a connection's followers. Each served follower moves to the end of the map, so none starves. */
  resume(owner: FollowerOwner): void {
    for (const follower of owner.awaitsDrain ? [] : [...owner.followers.values()]) {
      if (!owner.awaitsDrain && owner.followers.delete(follower.id)) {
        owner.followers.set(follower.id, follower);
        this.#serveFollower(follower);
      }
    }
  }

  /** Drops old messages from the tails. Call it about once a second. */
  check(): void {
    for (const shared of this.#reads.values()) {
      // Skip the size limit while woken followers wait for a time slice. One large message can exceed the limit, and if
      // it were dropped, each follower would have to refetch it.
      this.#trim(shared, { keepsLength: shared.due.size > 0 });
    }
  }

  /** Serves a follower's pending requests from the cached messages, and asks the leader for any missing messages. */
  #serveFollower(follower: Follower): void {
    while (follower.requestIds.length > 0 && follower.cancelQuery === undefined && !follower.owner.awaitsDrain) {
      const { cursor, shared } = follower;
      if (cursor === undefined || shared === undefined) {
        this.#requestFollow(follower);
      } else if (cursor.offset >= shared.tail.end.offset) {
        shared.waiting.add(follower);
        this.#fetch(shared, follower, cursor);
        return;
      } else {
        const sharingCount = Math.max(shared.followers.size, this.#callerFollowerCountOf(follower.owner));
        const maxBytes = Math.min(follower.input.maxBytes, maxReadLengthFor(sharingCount));
        const result = shared.tail.read(cursor, maxBytes);
        const backlogEndOffset = shared.tail.end.offset - BACKLOG_THRESHOLD;
        const hasCapacity = sharingCount * MAX_REQUESTS_PER_FOLLOWER * maxBytes <= RESPONSE_BUDGET_BYTES;
        if (result !== undefined) {
          this.#deliver(follower, result);
        } else if (cursor.offset < backlogEndOffset && hasCapacity) {
          this.#readBacklog(follower, cursor, backlogEndOffset, maxBytes);
        } else {
          this.#readSeparately(follower, cursor, maxBytes);
        }
      }
    }
  }

  #deliver(follower: Follower, result: ReadResult): void {
    const requestId = follower.requestIds.shift();
    if (requestId !== undefined) {
      follower.cursor = result.next;
      follower.owner.respond(requestId, { code: null, result: READ_RESULT.pack(result) });
    }
  }

  #requestFollow(follower: Follower): void {
    const { topic, from, only } = follower.input;
    this.#sendFollowerQuery(follower, 'aeron.follow', { topic, from: follower.cursor ?? from }, (result) => {
      const { start, end, audience, hasSameVisibility } = result as CallResult<'aeron.follow'>;
      // Filtering is work for the leader, so a filtered read is shared only within one caller, who is charged for it.
      const caller = hasSameVisibility && only === null ? undefined : follower.caller;
      const key = JSON.stringify([topic, audience, caller, only]);
      // After a permission change, all followers rejoin at about the same position. Start the new shared read there, so
      // that they don't each fetch the gap separately.
      const hasCaughtUp = follower.cursor !== undefined && end.offset - start.offset <= BACKLOG_THRESHOLD;
      const shared = this.#reads.get(key) ?? newSharedRead({ key, audience, caller }, hasCaughtUp ? start : end);
      this.#reads.set(key, shared);
      shared.followers.add(follower);
      follower.shared = shared;
      follower.cursor = start;
    });
  }

  /**
   * Reads a follower's backlog with several requests in flight. The requests share one reader on the leader, so each
   * response continues where the previous one ended. After any unexpected response, this method falls back to a single
   * read, which finds the cause.
   */
  #readBacklog(follower: Follower, from: TopicCursor, endOffset: number, maxBytes: number): void {
    const { owner, requestIds } = follower;
    const { topic, only } = follower.input;
    const input = { topic, from, maxBytes, only, reader: this.#sessions.newOwnId(), consumer: null, epoch: 0 };
    const cancels: (() => void)[] = [];
    let cursor = from;
    const stop = (): void => {
      follower.cancelQuery = undefined;
      follower.requestMore = undefined;
      for (const cancel of cancels) {
        cancel();
      }
      this.#sessions.sendQuery(owner.session, 'aeron.stop', { reader: input.reader });
    };
    const requestMore = (): void => {
      while (cursor.offset < endOffset && cancels.length < requestIds.length && !owner.awaitsDrain) {
        cancels.push(this.#sessions.sendQuery(owner.session, 'aeron.read', input, onOutcome));
      }
      if (follower.cancelQuery === stop && (cancels.length === 0 || cursor.offset >= endOffset)) {
        stop();
        this.#serveFollower(follower);
      }
    };
    const onOutcome = (outcome: Outcome): void => {
      const result = outcome.code === null ? READ_RESULT.unpack(outcome.result) : undefined;
      if (result?.start.offset === cursor.offset && result.next.offset > cursor.offset) {
        cancels.shift()?.();
        cursor = result.next;
        this.#deliver(follower, result);
        requestMore();
      } else {
        stop();
        this.#readSeparately(follower, cursor, maxBytes);
      }
    };
    follower.cancelQuery = stop;
    follower.requestMore = requestMore;
    requestMore();
  }

  #readSeparately(follower: Follower, from: TopicCursor, maxBytes: number): void {
    const { topic, only } = follower.input;
    const input = { topic, from, maxBytes, only, reader: null, consumer: null, epoch: 0 };
    this.#sendFollowerQuery(follower, 'aeron.read', input, (fields) => {
      const result = READ_RESULT.unpack(fields);
      if (result.next.offset > from.offset) {
        this.#deliver(follower, result);
      } else if (follower.shared !== undefined) {
        this.#closeSharedRead(follower.shared); // the cached messages belong to a deleted topic with the same name
      }
    });
  }

  #sendFollowerQuery<Name extends 'aeron.follow' | 'aeron.read'>(
    follower: Follower,
    name: Name,
    input: CallInput<Name>,
    onResult: (result: unknown) => void,
  ): void {
    follower.cancelQuery = this.#sessions.sendQuery(follower.owner.session, name, input, (outcome) => {
      follower.cancelQuery = undefined;
      if (outcome.code === null) {
        onResult(outcome.result);
        this.#slices.run(follower);
      } else {
        this.end(follower, outcome);
      }
    });
  }

  /** Fetches the next messages from the leader. Runs only when a follower needs them, so slow ones cause no work. */
  #fetch(shared: SharedRead, follower: Follower, from: TopicCursor): void {
    if (shared.cancelQuery !== undefined) {
      return;
    }
    if (shared.caller === undefined && !this.#gatewayQueries.hasCapacity) {
      this.#gatewayQueries.wait(follower);
      return;
    }
    if (from.offset > shared.tail.end.offset) {
      this.#stopReader(shared);
      shared.tail = new TopicTail(from);
    }
    const { audience, caller, tail } = shared;
    const sessions = this.#sessions;
    const { topic, only } = follower.input;
    shared.reader ??= {
      id: sessions.newOwnId(),
      session: caller === undefined ? sessions.ownSession : follower.owner.session,
      startedBy: follower.caller,
    };
    const { id: reader, session } = shared.reader;
    const maxBytes = maxReadLengthFor(this.#reads.size);
    const input = { topic, from: tail.end, maxBytes, only, reader, consumer: null, epoch: audience };
    const onOutcome = (outcome: Outcome, isCached = false): void => {
      shared.cancelQuery = undefined;
      if (outcome.code === null) {
        this.#trim(shared);
        tail.add(READ_RESULT.unpack(outcome.result), this.#host.nowMs());
        this.#wake(shared, { isDeferred: isCached });
      } else {
        this.#onFailure(shared, outcome);
      }
    };
    shared.cancelQuery =
      caller === undefined ? this.#gatewayQueries.read(input, onOutcome) : this.#cache.read(session, input, onOutcome);
  }

  /** Handles a failed shared read. After a permission error, each follower retries in its own session instead. */
  #onFailure(shared: SharedRead, outcome: Failure): void {
    const isPermissionError =
      outcome.code === 'FENCED' || (outcome.code === 'FORBIDDEN' && shared.caller === undefined);
    const failedFollowers = [...shared.waiting].filter(({ cursor }) => cursor?.offset === shared.tail.end.offset);
    for (const follower of isPermissionError ? [] : failedFollowers) {
      this.end(follower, outcome);
    }
    this.#closeSharedRead(shared);
  }

  #closeSharedRead(shared: SharedRead): void {
    this.#stopReader(shared);
    this.#reads.delete(shared.key);
    for (const follower of shared.followers) {
      follower.shared = undefined;
    }
    this.#wake(shared, { isDeferred: true });
  }

  #leaveSharedRead(follower: Follower): void {
    const { shared, owner } = follower;
    follower.shared = undefined;
    shared?.followers.delete(follower);
    shared?.waiting.delete(follower);
    shared?.due.delete(follower);
    if (shared?.followers.size === 0) {
      this.#closeSharedRead(shared);
    } else if (shared?.reader?.session === owner.session) {
      this.#stopReader(shared);
      this.#wake(shared, { isDeferred: true });
    }
  }

  #stopReader(shared: SharedRead): void {
    const { reader } = shared;
    shared.cancelQuery?.();
    shared.cancelQuery = undefined;
    shared.reader = undefined;
    if (reader !== undefined && shared.caller === undefined) {
      this.#gatewayQueries.stop(reader.startedBy, reader.id);
    } else if (reader !== undefined) {
      this.#sessions.sendQuery(reader.session, 'aeron.stop', { reader: reader.id });
    }
  }

  /** Serves the followers that wait for new messages. `isDeferred` queues them instead, to avoid re-entrancy. */
  #wake(shared: SharedRead, { isDeferred = false } = {}): void {
    const { waiting, due } = shared;
    const endMs = this.#host.nowMs() + ITERATION_BUDGET_MS;
    const woken = [...waiting];
    waiting.clear();
    for (const follower of woken) {
      if (follower.shared === shared) {
        due.add(follower); // only if serving an earlier follower has not removed this one
      }
      if (isDeferred || this.#host.nowMs() >= endMs) {
        this.#slices.queue(follower);
      } else {
        this.#slices.run(follower);
      }
    }
  }

  #newFollower(owner: FollowerOwner, id: number, input: FollowInput): Follower {
    const { caller } = owner.session.callerSessions;
    const step = (): boolean => {
      follower.shared?.due.delete(follower);
      this.#serveFollower(follower);
      return false;
    };
    const follower: Follower = {
      id,
      owner,
      caller,
      topic: input.topic,
      input,
      step,
      requestIds: [],
      cursor: undefined,
      shared: undefined,
      cancelQuery: undefined,
    };
    return follower;
  }

  #trim({ tail, due, followers }: SharedRead, { keepsLength = false } = {}): void {
    // Split half of the memory equally among the shared reads, and the other half by follower count, so that many
    // single-follower reads can't starve a popular one.
    const share = (1 / this.#reads.size + followers.size / this.#followerCount) / 2;
    tail.trim(
      keepsLength ? tail.length : share * MAX_TAIL_CACHE_BYTES,
      this.#host.nowMs() - (due.size > 0 ? MAX_BUSY_TAIL_AGE_MS : MAX_TAIL_AGE_MS),
    );
  }

  #callerFollowerCountOf({ session }: FollowerOwner): number {
    return this.#followerCountByCaller.get(session.callerSessions) ?? 0;
  }

  #adjustFollowerCounts(owner: FollowerOwner, change: number): void {
    this.#followerCountByCaller.set(owner.session.callerSessions, this.#callerFollowerCountOf(owner) + change);
    this.#followerCount += change;
  }
}

function newSharedRead(
  { key, audience, caller }: Pick<SharedRead, 'key' | 'audience' | 'caller'>,
  end: TopicCursor,
): SharedRead {
  const tail = new TopicTail(end);
  return {
    key,
    audience,
    caller,
    tail,
    followers: new Set(),
    waiting: new Set(),
    due: new Set(),
    reader: undefined,
    cancelQuery: undefined,
  };
}

/** How much a follower counts towards the follower limits. A filter adds weight for the memory that it takes. */
function weightOf({ only }: FollowInput): number {
  const length = only?.reduce((sum, name) => sum + EVENT_NAME_OVERHEAD_BYTES + 4 * name.length, 0) ?? 0;
  return 1 + Math.ceil(length / FOLLOWER_HEAP_BYTES);
}

function maxReadLengthFor(sharingCount: number): number {
  return Math.max(MIN_READ_LENGTH, Math.min(MAX_READ_LENGTH, Math.floor(RESPONSE_BUDGET_BYTES / sharingCount)));
}
