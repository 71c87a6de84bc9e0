// SPDX-License-Identifier: Apache-2.0
/**
 * The conductor's half of a network publication. The sender's half is sender/sender-publication.ts. They share the log,
 * counters and one slot of state (shared/shared-publication-state.ts). Conductor only.
 *
 * When the publication reaches the state DONE, the conductor asks the sender to release the publication. The conductor
 * removes the publication after the sender has done so.
 */

import { Receipts, unblockLog } from '@aeron/codecs/internal';
import type { AtomicCounter } from '@aeron/core/internal';
import type { SharedPublicationState } from '../shared/shared-publication-state.ts';
import { notifyAllUnavailable, unlinkSubscriptions } from './link-subscriptions.ts';
import { Publication, type PublicationFields, publisherFlowFields } from './publication.ts';
import { PublicationFlow } from './publication-flow.ts';
import type { SendEndpointRecord } from './send-endpoint-record.ts';
import type { StreamDependencies } from './stream-dependencies.ts';
import type { SubscriptionLink } from './subscription-link.ts';

export interface NetworkPublicationFields extends PublicationFields {
  readonly endpoint: SendEndpointRecord;
  readonly state: SharedPublicationState;
  readonly stateIndex: number;
  readonly counters: NetworkPublicationCounters;
}

/**
 * The counters of a network publication, in the order in which they are allocated. `flowControlReceivers` exists only
 * if flow control tracks receivers.
 */
export interface NetworkPublicationCounters {
  readonly flowControlReceivers: AtomicCounter | undefined;
  readonly publisherPosition: AtomicCounter;
  readonly publisherLimit: AtomicCounter;
  readonly senderPosition: AtomicCounter;
  readonly senderLimit: AtomicCounter;
  readonly senderBackPressure: AtomicCounter;
  readonly senderNaksReceived: AtomicCounter;
  readonly logMemory: AtomicCounter;
}

/** @source aeron-driver/NetworkPublication */
export class NetworkPublication extends Publication<PublicationFlow> {
  readonly endpoint: SendEndpointRecord;
  readonly #sharedState: SharedPublicationState;
  #lingerDeadlineNs = 0;
  #isSenderReleased = false;

  constructor(fields: NetworkPublicationFields, dependencies: StreamDependencies) {
    const { counters, state } = fields;
    const flow = new PublicationFlow({
      ...publisherFlowFields(fields),
      senderPosition: counters.senderPosition,
      state,
      spiesSimulateConnection: fields.params.spiesSimulateConnection,
    });
    super(fields, flow, dependencies);
    this.endpoint = fields.endpoint;
    this.#sharedState = state;
  }

  override get channelStatusCounterId(): number {
    return this.endpoint.status.counterId;
  }

  override get isAcceptingSubscriptions(): boolean {
    if (this.isCorrupt) {
      return false;
    }
    const hasSpiesToWaitFor = this.state === 'DRAINING' && this.flow.hasSubscribers;
    return this.state === 'ACTIVE' || (hasSpiesToWaitFor && !this.#isSentUpTo(this.flow.samplePublisherPosition()));
  }

  override get hasReachedEndOfLife(): boolean {
    return super.hasReachedEndOfLife && this.#isSenderReleased;
  }

  /**
   * Without receivers, the sender position advances with the spies' positions. Spies signal their progress only
   * occasionally, so the conductor must poll them.
   */
  override get needsPolling(): boolean {
    const { flow } = this;
    const followsSpies = flow.hasSubscribers && this.params.spiesSimulateConnection;
    return (followsSpies && flow.consumerPosition < flow.endPosition) || this.flowNeedsPolling;
  }

  override matchesSubscription(link: SubscriptionLink): boolean {
    return link.matchesPublication(this.endpoint, this.streamId, this.sessionId);
  }

  /** Called once the sender no longer uses the log, the counters and the shared state. */
  onSenderReleased(): void {
    this.#isSenderReleased = true;
  }

  override close(): void {
    super.close();
    this.dependencies.stateSlots.free(this.stateIndex);
  }

  protected override get hasConsumers(): boolean {
    return this.#sharedState.hasEnoughReceivers || (this.params.spiesSimulateConnection && this.flow.hasSubscribers);
  }

  protected override onDrainingTick(nowNs: number): void {
    const publisherPosition = this.flow.samplePublisherPosition();
    if (this.#isSentUpTo(publisherPosition)) {
      this.#sharedState.isEndOfStream = true;
    } else {
      const { terms, metadata, termLength } = this.log;
      if (unblockLog(terms, metadata, this.flow.consumerPosition, termLength)) {
        this.onUnblocked();
        return;
      }
      if (this.#sharedState.hasReceivers) {
        return;
      }
    }
    if (this.flow.haveSubscribersReached(publisherPosition)) {
      this.#startLinger(nowNs);
    }
  }

  /**
   * Whether lingering is over. A pending request for a delivery receipt extends the linger time, because the sender
   * must still respond to that request.
   */
  protected override isLingerOver(nowNs: number): boolean {
    if (!this.isRevoked && new Receipts(this.log.metadata).requestCount !== this.#sharedState.completedReceiptCount) {
      return this.#lingerDeadlineNs + this.dependencies.config.imageLivenessTimeoutNs - nowNs < 0;
    }
    return this.#sharedState.hasUnicastEos || this.#lingerDeadlineNs - nowNs < 0;
  }

  protected override endStream(): number {
    const position = super.endStream();
    if (!this.isRevoked && this.#isSentUpTo(position)) {
      this.#sharedState.isEndOfStream = true;
    }
    return position;
  }

  protected override end(nowNs: number): void {
    if (this.isRevoked) {
      this.#sharedState.isRevoked = true;
    }
    this.setConnected(false);
    this.#sharedState.isEndOfStream = true;
    this.#startLinger(nowNs);
  }

  protected override onDone(): void {
    const { endpoint, registrationId, dependencies, sessionId, streamId } = this;
    dependencies.sender.send({ kind: 'remove-publication', registrationId });
    endpoint.decRef();
    dependencies.sendEndpoints.closeIfUnused(endpoint);
    dependencies.sessionIds.remove(sessionId, streamId, endpoint.channel.canonicalForm);
  }

  /** Unlinks the spies and starts to linger. Receivers can still request retransmits during that time. */
  #startLinger(nowNs: number): void {
    const { dependencies } = this;
    notifyAllUnavailable(this, dependencies);
    unlinkSubscriptions(this, dependencies);
    this.subscribers.removeAll();
    this.#lingerDeadlineNs = nowNs + this.params.lingerTimeoutNs;
    this.linger();
  }

  #isSentUpTo(position: number): boolean {
    return this.flow.consumerPosition >= position;
  }
}
