// SPDX-License-Identifier: Apache-2.0
/** Lists recordings and recording subscriptions for clients. A client gets one list at a time. */
import {
  RecordingDescriptorFlyweight,
  RecordingState,
  RecordingSubscriptionDescriptorFlyweight,
} from '@aeron/codecs/internal-archive';
import type { AtomicBuffer } from '@aeron/core';
import { DELETED_SUFFIX } from '../../common/feed-channel.ts';
import type { CatalogFilter } from '../../storage/catalog-index.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { Session } from '../base/sessions.ts';
import type { ControlRequest } from '../control/control-request.ts';
import { toOwnedResource } from '../rules/permissions.ts';
import type { RecordingSubscription } from './recording-subscription.ts';
import type { Recordings } from './recordings.ts';

export interface SubscriptionFilter {
  /** Undefined matches every stream. */
  readonly streamId: number | undefined;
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

  /** Sends the descriptors of up to `count` recordings, sorted by id. @throws ArchiveError ACTIVE_LISTING. */
  listRecordings(request: ControlRequest, fromId: number | bigint, count: number, filter: CatalogFilter = {}): void {
    const { catalog, sessions } = this.#dependencies;
    const fromRecordingId = Number(fromId);
    const isVisible = request.permissions.mayRead;
    const recordings = catalog.matching({ ...filter, fromRecordingId, isVisible });
    const nextItem = (): EncodeItem | undefined => {
      const { value: recording } = recordings.next();
      return recording ? recordingItem(request, recording) : undefined;
    };
    const onEnd = (): void => {
      if (filter.feed !== undefined) {
        request.ok(1); // tells the client that this archive knows the query
        return;
      }
      const last = catalog.findLast({ fromRecordingId, isVisible });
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
      return recording && request.permissions.mayRead(toOwnedResource(recording))
        ? recordingItem(request, recording)
        : undefined;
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
   * @param pseudoIndex number of subscriptions to skip, including those that do not match the filter.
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
    const readableSubscriptions = this.#recordings.subscriptions.filter(({ info }) =>
      request.permissions.mayRead(info),
    );
    if (pseudoIndex < 0 || pseudoIndex >= readableSubscriptions.length || count <= 0) {
      onEnd();
      return;
    }
    const matches = readableSubscriptions
      .slice(pseudoIndex)
      .filter(({ info }) => streamId === undefined || info.streamId === streamId)
      .filter(({ info }) => info.channel.includes(channelFragment));
    const nextItem = (): EncodeItem | undefined => {
      const subscription = matches.shift();
      return subscription === undefined ? undefined : subscriptionItem(request, subscription);
    };
    this.#dependencies.sessions.add(new ListingSession(request, count, nextItem, onEnd));
  }
}

function recordingItem({ correlationId }: ControlRequest, recording: RecordingDescriptor): EncodeItem {
  const sourceIdentity = recording.sourceIdentity + (recording.state === RecordingState.VALID ? '' : DELETED_SUFFIX);
  const fields = { ...recording, sourceIdentity, correlationId };
  return (target, controlSessionId) =>
    recordingDescriptor.wrapAndApplyHeader(target, 0).set({ ...fields, controlSessionId }).encodedLength;
}

function subscriptionItem(
  { correlationId }: ControlRequest,
  { info, registrationId }: RecordingSubscription,
): EncodeItem {
  return (target: AtomicBuffer, controlSessionId: number) =>
    subscriptionDescriptor.wrapAndApplyHeader(target, 0).set({
      controlSessionId,
      correlationId,
      subscriptionId: registrationId,
      streamId: info.streamId,
      strippedChannel: info.channel,
    }).encodedLength;
}

// Sends a list to a client, as fast as the client reads it.

/** Writes one item of a list as a message with its header. @returns its length. */
export type EncodeItem = (target: AtomicBuffer, controlSessionId: number) => number;

/** The maximum number of items sent per duty cycle, so that a long list does not delay other clients. */
const ITEMS_PER_CYCLE = 64;

class ListingSession implements Session {
  readonly #request: ControlRequest;
  readonly #nextItem: () => EncodeItem | undefined;
  readonly #onEnd: () => void;
  #remainingCount: number;
  /** The item that could not be sent yet because of back pressure. */
  #unsentItem: EncodeItem | undefined;
  #isDone = false;

  /**
   * @param count the maximum number of items to send.
   * @param nextItem returns the next item, or undefined at the end of the list.
   * @param onEnd tells the client that the list has fewer items than it asked for.
   */
  constructor(request: ControlRequest, count: number, nextItem: () => EncodeItem | undefined, onEnd: () => void) {
    request.session.checkNotListing();
    this.#request = request;
    this.#nextItem = nextItem;
    this.#remainingCount = count;
    this.#onEnd = onEnd;
    request.session.isListing = true;
  }

  get isDone(): boolean {
    return this.#isDone || this.#request.session.isDone;
  }

  doWork(): number {
    let sent = 0;
    while (sent < ITEMS_PER_CYCLE && !this.isDone && this.#sendNext()) {
      sent++;
    }
    return sent;
  }

  fail(error: Error): void {
    this.#request.fail(error);
  }

  close(): void {
    this.#request.session.isListing = false;
  }

  /** Sends the next item, or ends the list. @returns false if back pressured. */
  #sendNext(): boolean {
    if (this.#remainingCount > 0) {
      this.#unsentItem ??= this.#nextItem();
    }
    if (this.#unsentItem === undefined) {
      this.#isDone = true;
      this.#onEnd();
      return true;
    }
    if (!this.#request.session.responses.tryDescriptor(this.#unsentItem)) {
      return false;
    }
    this.#unsentItem = undefined;
    this.#remainingCount--;
    this.#isDone = this.#remainingCount === 0;
    return true;
  }
}
