// SPDX-License-Identifier: Apache-2.0
/** A publication whose subscribers read its log in shared memory. Conductor only. */

import { ErrorCode, NO_CHANNEL_STATUS_ID, NULL_VALUE, RECONNECT_REJECTION } from '@aeron/codecs/internal';
import { AeronError, joinMessages, withFields } from '@aeron/core/internal';
import { IpcFlow } from './ipc-flow.ts';
import { linkSubscriptions, notifyAllUnavailable, unlinkSubscriptions } from './link-subscriptions.ts';
import { Publication, type PublicationFields, publisherFlowFields } from './publication.ts';
import type { StreamDependencies } from './stream-dependencies.ts';
import type { SubscriptionLink } from './subscription-link.ts';

/** The canonical form that all IPC channels share. */
export const IPC_CANONICAL_CHANNEL = 'ipc';

const LOOPBACK = Uint8Array.of(127, 0, 0, 1);

/** @source aeron-driver/IpcPublication */
export class IpcPublication extends Publication<IpcFlow> {
  override readonly channelStatusCounterId = NO_CHANNEL_STATUS_ID;
  /** After a client has rejected the image, no subscription is linked until this time. */
  #coolDownDeadlineNs: number | undefined;

  constructor(fields: PublicationFields, dependencies: StreamDependencies) {
    super(fields, new IpcFlow(publisherFlowFields(fields)), dependencies);
  }

  override get isAcceptingSubscriptions(): boolean {
    if (this.#coolDownDeadlineNs !== undefined || this.isCorrupt) {
      return false;
    }
    return this.state === 'ACTIVE' || (this.state === 'DRAINING' && !this.#isDrained());
  }

  /** If all subscribers are untethered and resting, the conductor must poll the log and skip the messages for them. */
  override get needsPolling(): boolean {
    return this.flow.hasSubscribers ? this.flowNeedsPolling : this.hasConsumers;
  }

  override matchesSubscription(link: SubscriptionLink): boolean {
    return link.kind === 'ipc' && link.streamId === this.streamId && link.matchesSession(this.sessionId);
  }

  /** Handles a client's rejection of the image. All subscriptions lose the image for the image liveness timeout. */
  reject(reason: string, nowNs: number): void {
    const { dependencies } = this;
    this.#notifyPublisher(reason);
    if (this.#coolDownDeadlineNs === undefined) {
      this.setConnected(false);
      notifyAllUnavailable(this, dependencies);
      unlinkSubscriptions(this, dependencies);
      this.subscribers.closeAll();
    }
    this.#coolDownDeadlineNs = nowNs + dependencies.config.imageLivenessTimeoutNs;
  }

  protected override get hasConsumers(): boolean {
    return !this.subscribers.isEmpty;
  }

  protected override onActiveTick(nowNs: number): void {
    super.onActiveTick(nowNs);
    if (this.state === 'ACTIVE' && this.#coolDownDeadlineNs !== undefined && this.#coolDownDeadlineNs < nowNs) {
      this.#coolDownDeadlineNs = undefined;
      linkSubscriptions(this, this.dependencies);
    }
  }

  protected override onDrainingTick(nowNs: number): void {
    const publisherPosition = this.flow.samplePublisherPosition();
    if (this.flow.haveSubscribersReached(publisherPosition)) {
      this.end();
    } else if (
      this.blockedCheck.unblockAbandoned(publisherPosition, this.flow.sampleConsumerPosition(publisherPosition), nowNs)
    ) {
      this.onUnblocked();
    }
  }

  protected override isLingerOver(): boolean {
    return true;
  }

  protected override end(): void {
    const { dependencies } = this;
    dependencies.sessionIds.remove(this.sessionId, this.streamId, IPC_CANONICAL_CHANNEL);
    notifyAllUnavailable(this, dependencies);
    this.linger();
  }

  protected override onDone(): void {
    // An IPC publication holds only its log and its counters, which `close` releases.
  }

  #isDrained(): boolean {
    return this.flow.haveSubscribersReached(this.flow.samplePublisherPosition());
  }

  #notifyPublisher(reason: string): void {
    const { registrationId, sessionId, streamId, dependencies } = this;
    const text = joinMessages([
      withFields`image rejected: registrationId=${registrationId} sessionId=${sessionId} streamId=${streamId}`,
      withFields`errorCode=${ErrorCode.IMAGE_REJECTED} errorMessage=${reason}`,
    ]);
    if (reason !== RECONNECT_REJECTION) {
      dependencies.onError(new AeronError('IMAGE_REJECTED', text));
    }
    dependencies.clientProxy.onPublicationError({
      registrationId,
      destinationRegistrationId: NULL_VALUE,
      sessionId,
      streamId,
      receiverId: BigInt(NULL_VALUE),
      groupTag: BigInt(NULL_VALUE),
      sourceAddress: LOOPBACK,
      sourcePort: 0,
      errorCode: ErrorCode.IMAGE_REJECTED,
      message: reason,
    });
  }
}
