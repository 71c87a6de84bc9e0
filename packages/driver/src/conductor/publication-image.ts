// SPDX-License-Identifier: Apache-2.0
/**
 * The conductor's half of an image: its lifecycle and its subscribers. The receiver's half is
 * receiver/receiver-image.ts. They share the log, counters and one slot of state (shared/shared-image-state.ts).
 * Conductor only.
 *
 *     INIT ──first packet──▶ ACTIVE ──end of stream, timeout or no subscribers──▶ DRAINING ──consumed──▶ LINGER
 *       └──────────────────────────────────────────────────────────────────────▲                         │ timeout
 *                                                                                                       DONE
 *
 * In the state DONE, the image's subscribers are unlinked. The image is removed once the receiver has released it too.
 */

import {
  consumedSignalIntervalBytes,
  FRAME_ALIGNMENT,
  type Identity,
  indexByPosition,
  SETUP_SEND_RESPONSE_FLAG,
} from '@aeron/codecs/internal';
import {
  type AtomicCounter,
  type CycleTime,
  type ErrorHandler,
  StateMachine,
  type Transitions,
} from '@aeron/core/internal';
import { largeDatagramsWarning, PATH_WARNING_INTERVAL_NS, SMALL_DATAGRAM_BYTES } from '../channels/path-problems.ts';
import type { MappedLog } from '../resources/mapped-log.ts';
import type { SubscriptionParams } from '../rules/subscription-params.ts';
import type { ImageSetup } from '../shared/agent-commands.ts';
import { NO_CHANGE, type SharedImageState } from '../shared/shared-image-state.ts';
import type { ImageFlow } from './image-flow.ts';
import type { LossPolicy } from './image-strategies.ts';
import { linksOf, notifyUnavailable, unlinkSubscriptions } from './link-subscriptions.ts';
import type { LogMemory } from './log-memory.ts';
import type { LogReservation } from './log-reservation.ts';
import type { ReceiveEndpointRecord } from './receive-endpoint-record.ts';
import type { StreamDependencies } from './stream-dependencies.ts';
import { StreamJob, type TrackedStream } from './stream-job.ts';
import { StreamSubscribers } from './stream-subscribers.ts';
import type { Subscribable, SubscriptionLink } from './subscription-link.ts';
import { closeEach } from './with-cleanup-on-error.ts';

interface ImageDependencies extends StreamDependencies {
  readonly images: { readonly items: readonly PublicationImage[] };
}

export interface NewImageSpec extends LossPolicy {
  readonly setup: ImageSetup;
  readonly correlationId: number;
  readonly endpoint: ReceiveEndpointRecord;
  /** The parameters of the endpoint's channel. */
  readonly params: SubscriptionParams;
  readonly isSparse: boolean;
  readonly log: MappedLog;
  /** The memory reservation of the image's log, which is closed with the image. */
  readonly reservation: LogReservation;
  /** Stops counting the image against its peer's image quota. Called when subscriptions no longer poll the image. */
  readonly releaseSlot: () => void;
  /** The matching subscriptions, at least one. */
  readonly links: readonly SubscriptionLink[];
}

export type PublicationImageState = 'INIT' | 'ACTIVE' | 'DRAINING' | 'LINGER' | 'DONE';

const TRANSITIONS: Transitions<PublicationImageState> = {
  INIT: ['ACTIVE', 'DRAINING'],
  ACTIVE: ['DRAINING'],
  DRAINING: ['LINGER'],
  LINGER: ['DONE'],
  DONE: [],
};

/** The number of status message intervals during which end-of-stream is repeated, in case messages are lost. */
const SM_EOS_MULTIPLE = 5;

export interface PublicationImageFields extends NewImageSpec {
  /** `host:port` of the sender. */
  readonly sourceIdentity: string;
  readonly state: SharedImageState;
  readonly stateIndex: number;
  readonly flow: ImageFlow;
  /** The counter that shows the memory used by the log. It is also in `counters`. */
  readonly logMemory: AtomicCounter;
  /** The image's counters, which are closed with it. */
  readonly counters: readonly AtomicCounter[];
}

/** @source aeron-driver/PublicationImage */
export class PublicationImage implements TrackedStream, Subscribable {
  readonly registrationId: number;
  readonly endpoint: ReceiveEndpointRecord;
  readonly streamId: number;
  readonly sessionId: number;
  readonly sourceIdentity: string;
  readonly isResponseRequested: boolean;
  readonly log: MappedLog;
  readonly stateIndex: number;
  readonly #identity: Identity;
  readonly #dependencies: ImageDependencies;
  readonly #sharedState: SharedImageState;
  readonly #flow: ImageFlow;
  readonly #subscribers: StreamSubscribers;
  readonly #counters: readonly AtomicCounter[];
  readonly #state: StateMachine<PublicationImageState>;
  readonly #job: StreamJob;
  readonly #memory: LogMemory;
  readonly #reservation: LogReservation;
  readonly #releaseSlot: () => void;
  readonly #consumedStepLength: number;
  /** Detects gaps that retransmits never fill. Undefined for an unreliable stream, which skips gaps. */
  readonly #stuckGapDetector: StuckGapDetector | undefined;
  #timeOfLastStateChangeNs: number;
  #isRebuilding = true;
  /** The shared state's change number when `#isDeactivated` and `#isEndOfStream` were last read from it. */
  #lastReceiverChange = NO_CHANGE;
  #isDeactivated = false;
  #isEndOfStream = false;
  #isReceiverReleased = false;
  /** An overrun image ends as soon as it is drained, because only then can its subscribers rejoin the stream. */
  #wasOverrun = false;

  constructor(fields: PublicationImageFields, dependencies: ImageDependencies) {
    this.registrationId = fields.correlationId;
    this.endpoint = fields.endpoint;
    this.streamId = fields.setup.streamId;
    this.sessionId = fields.setup.sessionId;
    this.sourceIdentity = fields.sourceIdentity;
    this.#identity = fields.setup.identity;
    this.isResponseRequested = (fields.setup.setupFlags & SETUP_SEND_RESPONSE_FLAG) !== 0;
    this.log = fields.log;
    this.stateIndex = fields.stateIndex;
    this.#dependencies = dependencies;
    this.#sharedState = fields.state;
    this.#flow = fields.flow;
    this.#subscribers = new StreamSubscribers(this, fields.flow, fields.params.untethered, dependencies);
    this.#counters = fields.counters;
    this.#job = new StreamJob(this, fields.stateIndex, fields.log.metadata, dependencies);
    this.#consumedStepLength = consumedSignalIntervalBytes(fields.log.metadata);
    this.#timeOfLastStateChangeNs = dependencies.clock.nanoTime();
    this.#state = new StateMachine<PublicationImageState>(`image-${fields.correlationId}`, TRANSITIONS, 'INIT');
    const { log, flow: use, isSparse, logMemory: counter, correlationId, reservation } = fields;
    this.#reservation = reservation;
    this.#stuckGapDetector = fields.isReliable ? new StuckGapDetector(fields, dependencies.onError) : undefined;
    this.#releaseSlot = fields.releaseSlot;
    const discardAhead = (start: number, end: number): boolean => {
      dependencies.receiver.send({ kind: 'discard-pages', correlationId, start, end });
      return true;
    };
    const { logMemoryManager, onError, clock } = dependencies;
    this.#memory = logMemoryManager.add(
      { log, use, isSparse, reservation, counter, discardAhead, onError },
      clock.nanoTime(),
    );
  }

  get state(): PublicationImageState {
    return this.#state.current;
  }

  get hasMoved(): boolean {
    return this.#isRebuilding && this.#flow.hasMoved;
  }

  get hasGap(): boolean {
    return this.#isRebuilding && this.#flow.hasGap;
  }

  get isSenderUnreachable(): boolean {
    const lastHeardNs = Math.max(this.#sharedState.lastPacketTimeNs, this.#timeOfLastStateChangeNs);
    return this.#dependencies.clock.nanoTime() - lastHeardNs > SENDER_UNREACHABLE_NS;
  }

  get isAcceptingSubscriptions(): boolean {
    if (this.#subscribers.isEmpty) {
      return false;
    }
    const { state } = this;
    return state === 'INIT' || state === 'ACTIVE' || (state === 'DRAINING' && !this.#flow.isDrained());
  }

  get hasReachedEndOfLife(): boolean {
    return this.state === 'DONE' && this.#isReceiverReleased;
  }

  get needsPolling(): boolean {
    return this.#isRebuilding && this.#flow.needsPolling(this.#consumedStepLength);
  }

  matchesSubscription(link: SubscriptionLink): boolean {
    return link.matchesImage(this.endpoint, this.streamId, this.sessionId, this.#identity);
  }

  joinPositionOf(link: SubscriptionLink): number {
    this.#updateFlow(); // the flow control state may be out of date, because the receiver does not signal each packet
    return this.#subscribers.joinPositionOf(link);
  }

  addSubscriber(link: SubscriptionLink, position: AtomicCounter): void {
    this.#subscribers.add(link, position);
    this.#job.followData(this.#flow.proxy !== undefined);
    this.#job.wake();
  }

  removeSubscriber(link: SubscriptionLink, position: AtomicCounter): void {
    this.#subscribers.remove(link, position);
    this.#job.followData(this.#flow.proxy !== undefined);
    this.#job.wake();
    if (this.#subscribers.isEmpty) {
      this.#isRebuilding = false;
    }
  }

  /** Called once the receiver no longer uses the log, the counters and the shared state. */
  onReceiverReleased(wasOverrun: boolean): void {
    this.#wasOverrun = wasOverrun;
    this.#isReceiverReleased = true;
    this.#job.wake();
  }

  /** Updates flow control, and reacts to the state changes that the receiver reported. */
  track(now: CycleTime): number {
    const workCount = this.#updateFlow();
    this.#applyReceiverState(now);
    if (this.#wasOverrun && this.state === 'DRAINING' && this.#flow.isDrained()) {
      this.#linger(now.ns);
    }
    return workCount;
  }

  onTimeEvent(nowNs: number): void {
    this.#flow.onTick();
    this.#updateFlow();
    this.#job.wake();
    if (this.#sharedState.isRejected) {
      // Release the reservation now, because a rejected image lingers for many seconds.
      this.#reservation.finish(this.#flow.writtenPosition());
    }
    const { revokedClients } = this.#dependencies;
    const isKeyRevoked = revokedClients.has(this.#identity);
    // An image keeps its identity, so a peer needs a new image to get the rights of a new role.
    const hasLostIdentity = isKeyRevoked || revokedClients.hasChangedRole(this.#identity);
    if (hasLostIdentity && (this.state === 'INIT' || this.state === 'ACTIVE')) {
      this.#drain(nowNs);
    }
    switch (this.state) {
      case 'INIT':
      case 'ACTIVE':
        this.#subscribers.checkSlowSubscribers(nowNs);
        this.#stuckGapDetector?.onTick(nowNs);
        break;
      case 'DRAINING':
        this.#onDrainingTick(nowNs, isKeyRevoked);
        break;
      case 'LINGER':
        this.#onLingerTick(nowNs);
        break;
      case 'DONE':
        break;
    }
  }

  close(): void {
    this.#dependencies.logMemoryManager.remove(this.#memory);
    this.#reservation.close();
    this.#job.close();
    this.#subscribers.closeAll();
    closeEach(this.#counters, this.#dependencies.onError);
    this.#dependencies.stateSlots.free(this.stateIndex);
    this.#dependencies.nativeProxy.free({ logKind: 'image', registrationId: this.registrationId }, this.log);
  }

  #updateFlow(): number {
    return this.#isRebuilding ? this.#flow.update(this.#dependencies.schedule.now) : 0;
  }

  #applyReceiverState(now: CycleTime): void {
    if (this.state === 'INIT' && this.#sharedState.lastPacketTimeNs > 0) {
      this.#transitionTo('ACTIVE', now.ns);
    }
    if (this.state !== 'INIT' && this.state !== 'ACTIVE') {
      return;
    }
    this.#readReceiverState();
    if (this.#isDeactivated || this.#isReceiverReleased || (this.#isEndOfStream && this.#flow.isComplete)) {
      this.#drain(now.ns);
    }
  }

  #readReceiverState(): void {
    const shared = this.#sharedState;
    const change = shared.receiverChangeNumber(this.#lastReceiverChange);
    if (change !== this.#lastReceiverChange) {
      this.#lastReceiverChange = change;
      this.#isDeactivated = shared.isRevoked || shared.isDeactivated;
      this.#isEndOfStream = shared.isEndOfStream;
    }
  }

  #drain(nowNs: number): void {
    this.#isRebuilding = false;
    this.#sharedState.isSendingEos =
      this.#sharedState.isRevoked || !this.#sharedState.isEndOfStream || this.#flow.isComplete;
    this.#transitionTo('DRAINING', nowNs);
  }

  /**
   * Moves a draining image to LINGER once it is drained or revoked.
   *
   * @param isKeyRevoked whether the sender's security key was revoked. If so, the subscribers lose the unread data,
   * because waiting for them to process that data could take minutes.
   */
  #onDrainingTick(nowNs: number, isKeyRevoked: boolean): void {
    this.#subscribers.checkUntetheredDraining(nowNs);
    const eosIntervalNs = SM_EOS_MULTIPLE * this.#dependencies.config.statusMessageTimeoutNs;
    const hasEosIntervalElapsed = this.#timeOfLastStateChangeNs + eosIntervalNs - nowNs < 0;
    if (this.#sharedState.isRevoked || isKeyRevoked || (hasEosIntervalElapsed && this.#flow.isDrained())) {
      this.#linger(nowNs);
    }
  }

  #onLingerTick(nowNs: number): void {
    const { imageLivenessTimeoutNs } = this.#dependencies.config;
    if (this.#subscribers.isEmpty || this.#timeOfLastStateChangeNs + imageLivenessTimeoutNs - nowNs < 0) {
      this.#logCleanup();
      unlinkSubscriptions(this, this.#dependencies);
      this.#transitionTo('DONE', nowNs);
    }
  }

  #linger(nowNs: number): void {
    this.#sharedState.isClosing = true;
    this.#transitionTo('LINGER', nowNs);
    const { endpoint, sessionId, streamId } = this;
    const { receiver, receiveEndpoints } = this.#dependencies;
    const links = linksOf(this, this.#dependencies);
    for (const link of links) {
      notifyUnavailable(this, link, this.#dependencies);
    }
    this.#releaseSlot();
    const isRejoin = links.at(-1)?.isRejoin ?? true;
    if (isRejoin && !this.#isReplaced()) {
      receiver.send({ kind: 'remove-cool-down', endpointId: endpoint.endpointId, streamId, sessionId });
    }
    endpoint.decRef();
    receiveEndpoints.closeIfUnused(endpoint);
  }

  /** Whether another live image has the same session. If so, that image will end the receiver's rejoin cool-down. */
  #isReplaced(): boolean {
    const { endpoint, sessionId, streamId } = this;
    return this.#dependencies.images.items.some(
      (other) =>
        other !== this &&
        other.endpoint === endpoint &&
        other.streamId === streamId &&
        other.sessionId === sessionId &&
        other.state !== 'LINGER' &&
        other.state !== 'DONE',
    );
  }

  #logCleanup(): void {
    const { events } = this.#dependencies;
    if (events.isOn.REMOVE_IMAGE_CLEANUP) {
      const { endpoint, sessionId, streamId, registrationId: correlationId } = this;
      events.log('REMOVE_IMAGE_CLEANUP', { channel: endpoint.channel.uri, sessionId, streamId, correlationId });
    }
  }

  #transitionTo(state: PublicationImageState, nowNs: number): void {
    this.#state.transition(state);
    this.#timeOfLastStateChangeNs = nowNs;
  }
}

/** How long a gap must stay open, while packets keep arriving, before it counts as stuck. Congestion ends sooner. */
const STUCK_GAP_NS = 11_000_000_000;
/** If the sender is silent for this long, a gap does not count as stuck: total packet loss is a different fault. */
const SENDER_IDLE_NS = 1_500_000_000;
/** An idle sender sends a heartbeat at least once a second, so this survives the loss of one. */
const SENDER_UNREACHABLE_NS = 2_500_000_000;

/**
 * Detects a network path that drops large datagrams, which leaves a gap that is never filled. Lost NAKs have the same
 * effect. So this class warns only after a round-trip time probe has succeeded, which proves that small datagrams pass
 * in both directions.
 */
class StuckGapDetector {
  readonly #image: PublicationImageFields;
  readonly #onError: ErrorHandler;
  /** The image's rebuild position at the last tick. */
  #lastRebuildPosition = -1;
  #lastPacketTimeNs = 0;
  #lastContactNs = 0;
  #stuckDeadlineNs = 0;
  /** The shared state's `rttChangeNumber` at the time when `#stuckDeadlineNs` was set. */
  #rttChangeNumber = 0;

  constructor(image: PublicationImageFields, onError: ErrorHandler) {
    this.#image = image;
    this.#onError = onError;
  }

  onTick(nowNs: number): void {
    const { flow, state, setup, endpoint } = this.#image;
    if (state.lastPacketTimeNs !== this.#lastPacketTimeNs) {
      this.#lastPacketTimeNs = state.lastPacketTimeNs;
      this.#lastContactNs = nowNs;
    }
    const isSenderIdle = nowNs - this.#lastContactNs > SENDER_IDLE_NS;
    if (isSenderIdle || !flow.hasGap || !flow.hasSubscribers || flow.rebuildPosition !== this.#lastRebuildPosition) {
      this.#lastRebuildPosition = flow.rebuildPosition;
      this.#stuckDeadlineNs = nowNs + STUCK_GAP_NS;
      this.#rttChangeNumber = state.rttChangeNumber;
    } else if (state.rttChangeNumber === this.#rttChangeNumber) {
      state.requestRtt();
    } else if (nowNs > this.#stuckDeadlineNs) {
      this.#rttChangeNumber = state.rttChangeNumber;
      this.#stuckDeadlineNs = nowNs + PATH_WARNING_INTERVAL_NS;
      const length = this.#gapLength();
      // Don't blame the network if the receiver itself drops the datagram, which it does if the datagram ends too far
      // ahead of the subscribers, or beyond the reserved memory.
      const limit = Math.min(flow.maxWritablePosition(), state.reservedPosition || Number.POSITIVE_INFINITY);
      if (length > SMALL_DATAGRAM_BYTES && this.#lastRebuildPosition + setup.mtuLength <= limit) {
        this.#onError(largeDatagramsWarning(setup, length, endpoint.channel.uri));
      }
    }
  }

  /** The length of the gap, capped at the length of one datagram. */
  #gapLength(): number {
    const { flow, log, setup } = this.#image;
    const offset = this.#lastRebuildPosition % setup.termLength;
    const term = log.terms[indexByPosition(this.#lastRebuildPosition, setup.termLength)];
    const maxLength = Math.min(
      setup.mtuLength,
      flow.writtenPosition() - this.#lastRebuildPosition,
      setup.termLength - offset,
    );
    let length = 0;
    while (length < maxLength && term?.getInt32(offset + length) === 0) {
      length += FRAME_ALIGNMENT;
    }
    return length;
  }
}
