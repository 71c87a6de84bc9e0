// SPDX-License-Identifier: Apache-2.0
/**
 * The common base of IPC and network publications: the lifecycle, the checks at timer ticks, and the publisher's limit.
 * Conductor only.
 *
 *     ACTIVE ──last publisher closed──▶ DRAINING ──everything consumed──▶ LINGER ──▶ DONE
 *        └──────────────── revoked, or corrupt log ─────────────────────────▲
 */
import {
  activeTermCount,
  isConnected,
  isPublicationRevoked,
  putEndOfStreamPosition,
  putIsConnected,
  putIsPublicationRevoked,
  putLostPublisherPosition,
  unblockAbandonedLog,
  unblockLog,
} from '@aeron/codecs/internal';
import { type AtomicCounter, StateMachine, type Transitions, toError } from '@aeron/core/internal';
import type { MappedLog } from '../resources/mapped-log.ts';
import type { PublicationParams } from '../rules/publication-params.ts';
import type { StreamPosition } from '../rules/stream-position.ts';
import { unlinkSubscriptions } from './link-subscriptions.ts';
import type { LogMemory } from './log-memory.ts';
import type { PublicationLogStream } from './log-parameters.ts';
import type { LogReservation } from './log-reservation.ts';
import type { PublisherFlow, PublisherFlowFields } from './publisher-flow.ts';
import type { StreamDependencies } from './stream-dependencies.ts';
import { StreamJob, type TrackedStream } from './stream-job.ts';
import { StreamSubscribers } from './stream-subscribers.ts';
import type { Subscribable, SubscriptionLink } from './subscription-link.ts';
import { closeEach } from './with-cleanup-on-error.ts';

export type PublicationState = 'ACTIVE' | 'DRAINING' | 'LINGER' | 'DONE';

const TRANSITIONS: Transitions<PublicationState> = {
  ACTIVE: ['DRAINING', 'LINGER'],
  DRAINING: ['LINGER'],
  LINGER: ['DONE'],
  DONE: [],
};

export interface PublicationFields extends PublicationLogStream {
  readonly channel: string;
  readonly log: MappedLog;
  /** The slot of the state that is shared with the sender. Absent for IPC. */
  readonly stateIndex?: number;
  /** The memory reservation of the publication's log, which is closed with the publication. */
  readonly reservation: LogReservation;
  /** The publication's counters, which are closed with it. */
  readonly counters: PublisherCounters;
}

export interface PublisherCounters {
  readonly publisherPosition: AtomicCounter;
  readonly publisherLimit: AtomicCounter;
  readonly logMemory: AtomicCounter;
}

export function publisherFlowFields(fields: PublicationFields): PublisherFlowFields {
  const { log, start, params, counters, reservation } = fields;
  const windowLength = params.publicationWindowLength;
  return { ...counters, log, reservation, initialTermId: start.initialTermId, windowLength };
}

/** @source aeron-driver/IpcPublication, aeron-driver/NetworkPublication */
export abstract class Publication<Flow extends PublisherFlow = PublisherFlow> implements TrackedStream, Subscribable {
  readonly registrationId: number;
  readonly channel: string;
  readonly streamId: number;
  readonly sessionId: number;
  readonly isExclusive: boolean;
  readonly params: PublicationParams;
  readonly start: StreamPosition;
  readonly log: MappedLog;
  readonly publisherLimitCounterId: number;
  readonly sourceIdentity = 'aeron:ipc';
  readonly stateIndex: number;
  protected readonly dependencies: StreamDependencies;
  protected readonly flow: Flow;
  protected readonly subscribers: StreamSubscribers;
  protected readonly blockedCheck: BlockedPublisherCheck;
  /** Whether the log holds invalid data, which a client can cause. The publication then ends at the next tick. */
  protected isCorrupt = false;
  readonly #counters: readonly AtomicCounter[];
  readonly #state: StateMachine<PublicationState>;
  readonly #job: StreamJob;
  readonly #memory: LogMemory;
  readonly #reservation: LogReservation;
  /** The removed publishers that may still finish a message. */
  #pausedPublishers: { readonly isPaused: boolean }[] = [];
  #refCount = 0;
  /** The number of publishers that send no wake-up signal after publishing, such as Java and C clients. */
  #nonSignallingCount = 0;
  #isConnected = false;

  constructor(fields: PublicationFields, flow: Flow, dependencies: StreamDependencies) {
    const { registrationId, params, log } = fields;
    const { config, clock } = dependencies;
    this.registrationId = registrationId;
    this.channel = fields.channel;
    this.streamId = fields.streamId;
    this.sessionId = fields.sessionId;
    this.isExclusive = fields.isExclusive;
    this.params = params;
    this.log = log;
    this.publisherLimitCounterId = fields.counters.publisherLimit.id;
    this.dependencies = dependencies;
    this.flow = flow;
    this.subscribers = new StreamSubscribers(this, flow, params.untethered, dependencies);
    this.blockedCheck = new BlockedPublisherCheck(
      log,
      config.publicationUnblockTimeoutNs,
      flow.consumerPosition,
      clock.nanoTime(),
    );
    this.start = fields.start;
    this.#reservation = fields.reservation;
    this.stateIndex = fields.stateIndex ?? -1;
    this.#job = new StreamJob(this, this.stateIndex, log.metadata, dependencies);
    fields.reservation.onPagesReleased = () => this.#job.wake();
    this.#counters = Object.values(fields.counters).filter((counter) => counter !== undefined);
    this.#state = new StateMachine<PublicationState>(`publication-${registrationId}`, TRANSITIONS, 'ACTIVE');
    this.#memory = dependencies.logMemoryManager.add(
      {
        log,
        use: flow,
        isSparse: params.isSparse,
        reservation: fields.reservation,
        counter: fields.counters.logMemory,
        discardAhead: (start, end) => this.#discardAhead(start, end),
        pausePublishers: (isPaused) => this.#setPaused(isPaused),
        onError: (error) => {
          if (!this.isCorrupt) {
            this.#onCorrupt(error);
          }
        },
      },
      clock.nanoTime(),
    );
  }

  abstract readonly channelStatusCounterId: number;
  abstract readonly isAcceptingSubscriptions: boolean;
  abstract readonly needsPolling: boolean;
  abstract matchesSubscription(link: SubscriptionLink): boolean;
  protected abstract readonly hasConsumers: boolean;
  protected abstract onDrainingTick(nowNs: number): void;
  protected abstract isLingerOver(nowNs: number): boolean;
  /** Ends the stream immediately. An implementation must call `linger`. */
  protected abstract end(nowNs: number): void;
  /** Releases the subclass's own resources. `close` later releases the log and the counters. */
  protected abstract onDone(): void;

  get state(): PublicationState {
    return this.#state.current;
  }

  get isRevoked(): boolean {
    return isPublicationRevoked(this.log.metadata);
  }

  get hasMoved(): boolean {
    return this.flow.hasMoved;
  }

  get hasReachedEndOfLife(): boolean {
    return this.state === 'DONE';
  }

  /** Increments the count of clients that use this publication. */
  incRef(isSignalling: boolean): void {
    this.#adjustNonSignallingCount(isSignalling ? 0 : 1);
    this.#refCount++;
  }

  /** Decrements the count of clients, and ends the stream when the count reaches zero. */
  decRef(isSignalling: boolean): void {
    this.#adjustNonSignallingCount(isSignalling ? 0 : -1);
    this.#refCount--;
    if (this.#refCount > 0) {
      return;
    }
    this.guardLogAccess(() => this.endStream());
    if (this.state === 'ACTIVE' && !this.isRevoked) {
      this.#state.transition('DRAINING');
    }
  }

  /** Tells the subscribers that a publisher has died, so that they do not take the stream for complete. */
  onPublisherLost(): void {
    this.guardLogAccess(() => putLostPublisherPosition(this.log.metadata, this.flow.samplePublisherPosition() + 1));
  }

  /** Keeps an unfinished message from being padded while this removed client may still write to its space. */
  addPausedPublisher(client: { readonly isPaused: boolean }): void {
    this.#pausedPublishers = [...this.#pausedPublishers.filter(({ isPaused }) => isPaused), client];
  }

  /** Ends the stream at the next tick, for all clients, without waiting for subscribers. */
  revoke(): void {
    putIsPublicationRevoked(this.log.metadata, true);
  }

  joinPositionOf(link: SubscriptionLink): number {
    this.track(); // the flow control state may be out of date, because subscribers do not signal each message
    return this.subscribers.joinPositionOf(link);
  }

  addSubscriber(link: SubscriptionLink, position: AtomicCounter): void {
    this.subscribers.add(link, position);
    this.#job.followData(this.flow.proxy !== undefined);
    this.#job.wake();
    if (this.hasConsumers) {
      this.setConnected(true);
    }
  }

  removeSubscriber(link: SubscriptionLink, position: AtomicCounter): void {
    this.subscribers.remove(link, position);
    this.#job.followData(this.flow.proxy !== undefined);
    this.#job.wake();
    if (!this.hasConsumers) {
      this.setConnected(false);
    }
  }

  /** Updates the publisher's position and limit. */
  track(): number {
    if (this.#state.current !== 'ACTIVE' || this.isCorrupt) {
      return 0;
    }
    try {
      const { hasConsumers } = this;
      if (hasConsumers !== this.#isConnected) {
        this.setConnected(hasConsumers);
      }
      const workCount = this.flow.update(hasConsumers);
      if (workCount > 0 || this.flow.isMemoryRequestDone) {
        this.flow.isMemoryRequestDone = false;
        this.#job.window.signal();
      }
      return workCount;
    } catch (error) {
      this.#onCorrupt(error);
      return 0;
    }
  }

  onTimeEvent(nowNs: number): void {
    if (!this.isCorrupt) {
      this.guardLogAccess(() => this.flow.updateReservation(nowNs));
    }
    this.track();
    this.#job.wake();
    switch (this.state) {
      case 'ACTIVE':
        this.guardLogAccess(() => this.onActiveTick(nowNs));
        break;
      case 'DRAINING':
        this.guardLogAccess(() => {
          this.subscribers.checkUntetheredDraining(nowNs);
          this.onDrainingTick(nowNs);
        });
        break;
      case 'LINGER':
        if (this.#refCount <= 0 && this.isLingerOver(nowNs)) {
          this.#finish();
        }
        break;
      case 'DONE':
        break;
    }
    if (this.isCorrupt && (this.state === 'ACTIVE' || this.state === 'DRAINING')) {
      this.end(nowNs);
    }
  }

  close(): void {
    const { registrationId, log } = this;
    this.dependencies.logMemoryManager.remove(this.#memory);
    this.#reservation.close();
    this.#job.close();
    this.subscribers.closeAll();
    closeEach(this.#counters, this.dependencies.onError);
    this.dependencies.nativeProxy.free({ logKind: 'publication', registrationId }, log);
  }

  protected get flowNeedsPolling(): boolean {
    return this.flow.needsPolling && this.state === 'ACTIVE' && this.hasConsumers;
  }

  protected onActiveTick(nowNs: number): void {
    if (this.isRevoked) {
      this.#onRevoked(nowNs);
      return;
    }
    this.subscribers.checkSlowSubscribers(nowNs);
    this.setConnected(this.hasConsumers);
    const publisherPosition = this.flow.samplePublisherPosition();
    // An exclusive publication is never unblocked, because it has no other publisher to block.
    const mayUnblock =
      !this.isExclusive &&
      !this.dependencies.isClientPaused(nowNs) &&
      !this.#pausedPublishers.some(({ isPaused }) => isPaused);
    if (mayUnblock && this.blockedCheck.unblockIfStuck(publisherPosition, this.flow.consumerPosition, nowNs)) {
      this.onUnblocked();
    }
  }

  protected onUnblocked(): void {
    this.dependencies.increment('UNBLOCKED_PUBLICATIONS');
    this.#job.data.signal();
  }

  /** Stops the publishers, and marks the end of the stream in the log. Returns the end position. */
  protected endStream(): number {
    const position = this.flow.lowerLimitToPosition();
    putEndOfStreamPosition(this.log.metadata, position);
    this.#job.data.signal();
    return position;
  }

  protected linger(): void {
    this.#state.transition('LINGER');
  }

  protected setConnected(value: boolean): void {
    this.#isConnected = value;
    if (isConnected(this.log.metadata) !== value) {
      putIsConnected(this.log.metadata, value);
      this.#job.window.signal();
      this.dependencies.clientProxy.wakeClients();
    }
  }

  /** Runs work that reads the log. If the work throws, the log is treated as corrupt. */
  protected guardLogAccess(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#onCorrupt(error);
    }
  }

  #discardAhead(start: number, end: number): boolean {
    const wasDiscarded = this.flow.discardAhead(this.log, start, end);
    this.#job.window.signal(); // wake any publisher that was back pressured while the pages were released
    return wasDiscarded;
  }

  #setPaused(isPaused: boolean): void {
    this.flow.setPaused(isPaused);
    this.#job.window.signal();
  }

  #adjustNonSignallingCount(change: number): void {
    this.#nonSignallingCount += change;
    this.#job.data.isAlwaysSignalled = this.#nonSignallingCount === 0;
    this.flow.hasJavaOrCPublishers = this.#nonSignallingCount > 0;
  }

  #onRevoked(nowNs: number): void {
    const { channel, sessionId, streamId } = this;
    const { events } = this.dependencies;
    const revokedPos = this.endStream();
    this.setConnected(false);
    this.end(nowNs);
    this.dependencies.increment('PUBLICATIONS_REVOKED');
    if (events.isOn.PUBLICATION_REVOKE) {
      events.log('PUBLICATION_REVOKE', { revokedPos, sessionId, streamId, channel });
    }
  }

  #finish(): void {
    this.#state.transition('DONE');
    const { channel, sessionId, streamId, dependencies } = this;
    if (dependencies.events.isOn.REMOVE_PUBLICATION_CLEANUP) {
      dependencies.events.log('REMOVE_PUBLICATION_CLEANUP', { channel, sessionId, streamId });
    }
    unlinkSubscriptions(this, this.dependencies);
    this.onDone();
  }

  #onCorrupt(error: unknown): void {
    this.isCorrupt = true;
    this.dependencies.onError(toError(error));
  }
}

/**
 * Unblocks a stream by overwriting a dead publisher's incomplete message with padding. Runs at each timer tick. @source
 * aeron-driver/IpcPublication (checkForBlockedPublisher)
 */
class BlockedPublisherCheck {
  readonly #log: MappedLog;
  readonly #timeoutNs: number;
  #lastPosition: number;
  #lastProgressNs: number;

  /**
   * @param timeoutNs the unblock timeout (aeron.publication.unblock.timeout), which is longer than any live publisher
   * needs for a message.
   */
  constructor(log: MappedLog, timeoutNs: number, consumerPosition: number, nowNs: number) {
    this.#log = log;
    this.#lastPosition = consumerPosition;
    this.#timeoutNs = timeoutNs;
    this.#lastProgressNs = nowNs;
  }

  /** Unblocks the message at `consumerPosition` if it is stuck beyond the timeout. Returns whether it did. */
  unblockIfStuck(publisherPosition: number, consumerPosition: number, nowNs: number): boolean {
    const { terms, metadata, termLength } = this.#log;
    const isStuck = this.#isStuck(publisherPosition, consumerPosition, nowNs);
    return isStuck && unblockLog(terms, metadata, consumerPosition, termLength);
  }

  /**
   * Like `unblockIfStuck`, but for a stream that has no publishers left, so it does not wait for the timeout. There is
   * one exception: space that was claimed in the term, but has no frame header yet. Its publisher may have been closed
   * while publishing, and may still finish the write before the timeout.
   */
  unblockAbandoned(publisherPosition: number, consumerPosition: number, nowNs: number): boolean {
    const { terms, metadata, termLength } = this.#log;
    return this.#isStuck(publisherPosition, consumerPosition, nowNs)
      ? unblockAbandonedLog(terms, metadata, consumerPosition, termLength)
      : unblockLog(terms, metadata, consumerPosition, termLength);
  }

  #isStuck(publisherPosition: number, consumerPosition: number, nowNs: number): boolean {
    if (consumerPosition !== this.#lastPosition || !this.#isPublisherAhead(publisherPosition, consumerPosition)) {
      this.#lastProgressNs = nowNs;
      this.#lastPosition = consumerPosition;
      return false;
    }
    return this.#lastProgressNs + this.#timeoutNs - nowNs < 0;
  }

  #isPublisherAhead(publisherPosition: number, consumerPosition: number): boolean {
    const { metadata, termLength } = this.#log;
    // A publisher can die while it rotates the log to the next term. The publisher's position does not reveal such an
    // unfinished rotation, so the term counts are compared too.
    const expectedTermCount = Math.floor(consumerPosition / termLength) | 0;
    return activeTermCount(metadata) !== expectedTermCount || publisherPosition > consumerPosition;
  }
}
