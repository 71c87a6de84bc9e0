// SPDX-License-Identifier: Apache-2.0
/** Lists recordings and recording subscriptions for clients. A client gets one list at a time. */
import { RecordingDescriptorFlyweight, RecordingSubscriptionDescriptorFlyweight } from '@aeron/codecs/archive';
import type { AtomicBuffer } from '@aeron/core';
import type { CatalogFilter } from '../../storage/catalog-index.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import type { ConductorDependencies } from '../conductor-dependencies.ts';
import type { ControlRequest } from '../control/control-request.ts';
import type { RecordingSubscription } from '../recording/recording-subscription.ts';
import type { Recordings } from '../recording/recordings.ts';
import { type EncodeItem, ListingSession } from './listing-session.ts';

/** Selects the recording subscriptions that a client wants to see. */
export interface SubscriptionFilter {
  /** Any if undefined. */
  readonly streamId: number | undefined;
  /** Text that the channel contains. */
  readonly channelFragment: string;
}

const recordingDescriptor = new RecordingDescriptorFlyweight();
const subscriptionDescriptor = new RecordingSubscriptionDescriptorFlyweight();

export class Listings {
  readonly #dependencies: ConductorDependencies;
  readonly #recordings: Recordings;

  constructor(dependencies: ConductorDependencies, recordings: Recordings) {
    this.#dependencies = dependencies;
    this.#recordings = recordings;
  }

  /**
   * Sends the descriptors of up to `count` recordings, in the order of their ids.
   *
   * @throws ArchiveError ACTIVE_LISTING.
   */
  listRecordings(request: ControlRequest, fromId: number | bigint, count: number, filter: CatalogFilter = {}): void {
    const { catalog, sessions } = this.#dependencies;
    const fromRecordingId = Number(fromId);
    const recordings = catalog.matching({ ...filter, fromRecordingId });
    const nextItem = (): EncodeItem | undefined => {
      const { value: recording } = recordings.next();
      return recording ? recordingItem(request, recording) : undefined;
    };
    const onEnd = (): void => {
      const last = catalog.findLast({ fromRecordingId });
      request.session.responses.recordingUnknown(
        request.correlationId,
        last === undefined ? fromId : last.recordingId + 1,
      );
    };
    sessions.add(new ListingSession(request, count, nextItem, onEnd));
  }

  /** Sends the descriptor of one recording. @throws ArchiveError ACTIVE_LISTING. */
  listRecording(request: ControlRequest, recordingId: number | bigint): void {
    const { catalog, sessions } = this.#dependencies;
    const nextItem = (): EncodeItem | undefined => {
      const recording = catalog.find(Number(recordingId));
      return recording && recordingItem(request, recording);
    };
    const onEnd = (): void => request.session.responses.recordingUnknown(request.correlationId, recordingId);
    request.session.checkNotListing();
    if (nextItem() === undefined) {
      onEnd();
    } else {
      sessions.add(new ListingSession(request, 1, nextItem, onEnd));
    }
  }

  /**
   * Sends the descriptors of up to `count` recording subscriptions.
   *
   * @param pseudoIndex number of subscriptions to skip, whether they match or not.
   * @throws ArchiveError ACTIVE_LISTING.
   */
  listSubscriptions(
    request: ControlRequest,
    pseudoIndex: number,
    count: number,
    { streamId, channelFragment }: SubscriptionFilter,
  ): void {
    const onEnd = (): void => request.session.responses.subscriptionUnknown(request.correlationId);
    request.session.checkNotListing();
    if (pseudoIndex < 0 || pseudoIndex >= this.#recordings.subscriptions.length || count <= 0) {
      onEnd();
      return;
    }
    const wanted = this.#recordings.subscriptions
      .slice(pseudoIndex)
      .filter(({ facts }) => streamId === undefined || facts.streamId === streamId)
      .filter(({ facts }) => facts.channel.includes(channelFragment));
    const nextItem = (): EncodeItem | undefined => {
      const subscription = wanted.shift();
      return subscription === undefined ? undefined : subscriptionItem(request, subscription);
    };
    this.#dependencies.sessions.add(new ListingSession(request, count, nextItem, onEnd));
  }
}

function recordingItem({ correlationId }: ControlRequest, recording: RecordingDescriptor): EncodeItem {
  return (target, controlSessionId) =>
    recordingDescriptor.wrapAndApplyHeader(target, 0).set({ ...recording, controlSessionId, correlationId })
      .encodedLength;
}

function subscriptionItem(
  { correlationId }: ControlRequest,
  { facts, registrationId }: RecordingSubscription,
): EncodeItem {
  return (target: AtomicBuffer, controlSessionId: number) =>
    subscriptionDescriptor.wrapAndApplyHeader(target, 0).set({
      controlSessionId,
      correlationId,
      subscriptionId: registrationId,
      streamId: facts.streamId,
      strippedChannel: facts.channel,
    }).encodedLength;
}
