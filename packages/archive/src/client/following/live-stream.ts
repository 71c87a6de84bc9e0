// SPDX-License-Identifier: Apache-2.0
/** Subscribes to a recording's live stream by session id, to avoid affecting other publications' flow control. */
import type { Aeron, Image, Subscription } from '@aeron/client';
import { addSubscription, type PendingResource } from '@aeron/client/internal';
import { ChannelUri, connectionAdvice } from '@aeron/codecs/internal';
import { AeronError, type Clock, NS_PER_MS, withFields } from '@aeron/core/internal';
import type { ArchiveSession } from '../control/archive-session.ts';
import type { RecordingDescriptor } from '../control/recording-descriptor.ts';
import { skipTo } from './spliced-stream.ts';

/** The channel and stream of a recording's live stream. */
export interface LiveChannel {
  readonly channel: string;
  readonly streamId: number;
}

/** If the live channel carries only other publications for this long, the recorded one is considered replaced. */
const PUBLISHER_TAKEOVER_DELAY_NS = 2_000_000_000;

export class LiveStream {
  readonly #aeron: Aeron;
  readonly #clock: Clock;
  readonly #messageTimeoutNs: number;
  readonly #reconnectTimeoutNs: number;
  readonly #channel: string;
  readonly #descriptor: RecordingDescriptor;
  readonly #recordedSessionSubscription: PendingResource<Subscription>;
  /** A subscription to all sessions of the live channel, used by `findOtherImage`. */
  #allSessionsSubscription: PendingResource<Subscription> | undefined;
  #onlyOtherImagesSinceNs: number | undefined;
  /** When the live image went missing. Set to infinity after the warning, so that the warning is not repeated. */
  #missingSinceNs: number;

  constructor({ aeron, config }: ArchiveSession, { channel }: LiveChannel, descriptor: RecordingDescriptor) {
    this.#aeron = aeron;
    this.#clock = config.platform.clock;
    this.#messageTimeoutNs = config.settings.messageTimeoutNs;
    this.#reconnectTimeoutNs = config.settings.reconnectTimeoutNs;
    this.#channel = channel;
    this.#descriptor = descriptor;
    this.#missingSinceNs = this.#clock.nanoTime();
    const uri = ChannelUri.parse(channel);
    if (!uri.hasControlModeResponse && !uri.containsKey('session-id')) {
      uri.put('session-id', String(descriptor.sessionId));
    }
    this.#recordedSessionSubscription = addSubscription(aeron, uri.toString(), descriptor.streamId);
  }

  /** Finds the image of the recorded publication. @throws RegistrationError if the media driver rejects the channel. */
  findImage(): Image | undefined {
    const images = this.#imagesOf(this.#recordedSessionSubscription);
    const recordedImage = images.find((image) => this.#matchesRecording(image));
    // A channel with an explicit session id can also match a publication of another recording.
    discardAvailableData(images.filter((image) => image !== recordedImage));
    if (recordedImage !== undefined) {
      this.#missingSinceNs = this.#clock.nanoTime();
    }
    return recordedImage;
  }

  /**
   * Finds a publication that has replaced the recorded one on the live channel. Call `stopWatchingOtherImages`
   * afterwards to close the subscription that this method adds.
   */
  findOtherImage(): Image | undefined {
    this.#allSessionsSubscription ??= addSubscription(this.#aeron, this.#channel, this.#descriptor.streamId);
    const images = this.#imagesOf(this.#allSessionsSubscription);
    discardAvailableData(images);
    const nowNs = this.#clock.nanoTime();
    const isRecorded = (image: Image): boolean =>
      image.sessionId === this.#descriptor.sessionId && this.#matchesRecording(image);
    const hasOnlyOtherImages = images.length > 0 && !images.some(isRecorded);
    this.#onlyOtherImagesSinceNs = hasOnlyOtherImages ? (this.#onlyOtherImagesSinceNs ?? nowNs) : undefined;
    // Waits longer for a publication with the recording's initial term id, which may be about to extend the recording.
    const maxWaitNs = images.some((image) => this.#matchesRecording(image))
      ? this.#reconnectTimeoutNs
      : PUBLISHER_TAKEOVER_DELAY_NS;
    return nowNs - (this.#onlyOtherImagesSinceNs ?? nowNs) >= maxWaitNs ? images[0] : undefined;
  }

  stopWatchingOtherImages(): void {
    this.#allSessionsSubscription?.cancel();
    this.#allSessionsSubscription = undefined;
  }

  /** Returns a warning if the image has been missing for longer than `messageTimeoutNs`. Warns only once per outage. */
  pollWarning(): AeronError | undefined {
    if (this.#clock.nanoTime() - this.#missingSinceNs < this.#messageTimeoutNs) {
      return undefined;
    }
    this.#missingSinceNs = Number.POSITIVE_INFINITY;
    const { recordingId, sessionId, originalChannel } = this.#descriptor;
    // The first words are Java Aeron's, because applications match on them.
    const problem = `No image became available on the live subscription within ${this.#messageTimeoutNs / NS_PER_MS} ms`;
    const details = withFields`recordingId=${recordingId} sessionId=${sessionId} liveChannel=${this.#channel} recordedChannel=${originalChannel}`;
    const advice = `The recorded publisher may be down${connectionAdvice(this.#channel, 'subscription')}`;
    return new AeronError(
      'LIVE_NOT_JOINED',
      withFields`${problem}. No live publisher is connected, so the reader replays from the archive: ${details}. ${advice}`,
    );
  }

  close(): void {
    this.stopWatchingOtherImages();
    this.#recordedSessionSubscription.cancel();
  }

  #imagesOf(pending: PendingResource<Subscription>): Image[] {
    return pending.poll(this.#clock.nanoTime())?.images.filter(({ isEndOfStream }) => !isEndOfStream) ?? [];
  }

  /**
   * Whether the image may belong to the recorded stream. The initial term id identifies that stream, because the id is
   * random and does not change when a recording is extended.
   */
  #matchesRecording({ initialTermId, termBufferLength }: Image): boolean {
    return initialTermId === this.#descriptor.initialTermId && termBufferLength === this.#descriptor.termBufferLength;
  }
}

function discardAvailableData(images: readonly Image[]): void {
  for (const image of images) {
    skipTo(image, Number.MAX_SAFE_INTEGER);
  }
}
