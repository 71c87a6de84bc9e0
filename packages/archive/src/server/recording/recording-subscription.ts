// SPDX-License-Identifier: Apache-2.0
/** A channel and stream to record. Each image creates or extends a recording. */

import type { Image, Subscription } from '@aeron/client';
import { addSubscription, type PendingResource } from '@aeron/client/internal';
import { Queue, toError, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { isSameFeed } from '../../common/feed-channel.ts';
import { NULL_POSITION, NULL_TIMESTAMP, type RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import { withOwner } from '../../storage/recording-owner.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { Session } from '../base/sessions.ts';
import type { ControlRequest } from '../control/control-request.ts';
import { checkExtension, requireRecording } from '../rules/recording-rules.ts';
import { ActiveRecording } from './active-recording.ts';

export interface RecordingSubscriptionInfo {
  /** Identifies the stream: see `recordingKey`. */
  readonly key: string;
  /** The channel that the archive subscribes to. */
  readonly channel: string;
  readonly streamId: number;
  /** The stripped form of the channel, which is stored in the descriptors of the recordings. */
  readonly strippedChannel: string;
  readonly originalChannel: string;
  /** The name of the security key that owns the new recordings of this subscription: see `Permissions.name`. */
  readonly owner: string | undefined;
  /** Whether the subscription closes as soon as one of its recordings stops. */
  readonly isAutoStop: boolean;
  /** Whether a new recording is rejected if its feed already has one. */
  readonly isFirstRecording: boolean;
  /** The recording to extend; undefined to create a new recording for each image. */
  readonly extendedRecordingId: number | undefined;
  /** Throws while the recording is being truncated. Called per image, since a truncation may follow the request. */
  readonly checkEndIdle: (recordingId: number) => void;
}

export class RecordingSubscription implements Session {
  readonly info: RecordingSubscriptionInfo;
  readonly #dependencies: ConductorDependencies;
  readonly #request: ControlRequest;
  readonly #onClosed: (subscription: RecordingSubscription) => void;
  readonly #pendingSubscription: PendingResource<Subscription>;
  /** New images, queued until the next duty cycle because an image handler must not call the Aeron client. */
  readonly #newImages = new Queue<Image>();
  readonly #recordings = new Set<ActiveRecording>();
  #subscription: Subscription | undefined;
  #isStopped = false;
  #isDraining = false;
  #hasHadImage = false;

  constructor(
    dependencies: ConductorDependencies,
    request: ControlRequest,
    info: RecordingSubscriptionInfo,
    onClosed: (subscription: RecordingSubscription) => void,
  ) {
    this.info = info;
    this.#dependencies = dependencies;
    this.#request = request;
    this.#onClosed = onClosed;
    this.#pendingSubscription = addSubscription(dependencies.aeron, info.channel, info.streamId, {
      availableImageHandler: (image) => this.#newImages.push(image),
      unavailableImageHandler: null,
    });
  }

  /** The id by which clients refer to the subscription. */
  get registrationId(): number {
    return this.#pendingSubscription.registrationId;
  }

  /** The Aeron subscription; undefined until the media driver has added it. */
  get subscription(): Subscription | undefined {
    return this.#subscription;
  }

  get recordings(): ReadonlySet<ActiveRecording> {
    return this.#recordings;
  }

  /** Whether the subscription is stopped or draining (see `drain`). Clients can no longer see such a subscription. */
  get isStopped(): boolean {
    return this.#isStopped || this.#isDraining;
  }

  /** Whether the subscription and all its recordings have stopped. It stays open until then: they need its images. */
  get isDone(): boolean {
    return this.isStopped && this.#recordings.size === 0;
  }

  get isAwaitingFirstImage(): boolean {
    return !this.#hasHadImage && !this.#isStopped;
  }

  /** Closes the subscription after its last recording. New images are still recorded, so publishers don't block. */
  drain(): void {
    this.#isDraining = true;
  }

  /** Stops the subscription's recordings, and starts no new ones. */
  stop(reason: string): void {
    this.#isStopped = true;
    for (const recording of this.#recordings) {
      recording.stop(reason);
    }
  }

  fail(error: Error): void {
    this.stop(error.message);
    this.#request.fail(error);
  }

  get isDormant(): boolean {
    return this.#subscription !== undefined && this.#newImages.length === 0;
  }

  doWork(nowNs: number): number {
    if (this.#isStopped || this.isDone) {
      return 0;
    }
    if (this.#subscription === undefined) {
      this.#subscription = this.#pendingSubscription.poll(nowNs);
      if (this.#subscription === undefined) {
        return 0;
      }
      this.#request.ok(this.registrationId);
    }
    const { length } = this.#newImages;
    for (let image = this.#newImages.at(0); image !== undefined && !this.#isStopped; image = this.#newImages.at(0)) {
      this.#hasHadImage = true;
      image.dataWatch.close(); // the conductor needs no wake-ups for data, because the recorder watches the log
      if (!this.#tryToRecord(image)) {
        break;
      }
      this.#newImages.shift();
    }
    return length - this.#newImages.length;
  }

  close(): void {
    if (!this.#request.hasResponded) {
      this.#request.fail(
        new ArchiveError('GENERIC', withFields`recording was stopped before it started: channel=${this.info.channel}`),
      );
    }
    this.#pendingSubscription.cancel();
    this.#onClosed(this);
  }

  /**
   * Records an image. An error is reported to the client, and does not affect other images.
   *
   * @returns false if the image must wait until its recording can be extended.
   */
  #tryToRecord(image: Image): boolean {
    try {
      const recording = this.#activateEntry(image);
      if (recording === undefined) {
        return false;
      }
      const startSignal = this.info.extendedRecordingId === undefined ? 'START' : 'EXTEND';
      const onStopped = (stopped: ActiveRecording): void => this.#onRecordingStopped(stopped);
      const session = new ActiveRecording(this.#dependencies, this.#request, {
        recording,
        image,
        startSignal,
        onStopped,
      });
      this.#recordings.add(session);
      this.#dependencies.sessions.add(session);
    } catch (error) {
      this.#request.fail(error);
      this.#dependencies.onError(
        error instanceof ArchiveError
          ? new ArchiveError(error.errorCode, error.message, { category: 'WARN' })
          : toError(error),
      );
      if (this.info.isAutoStop) {
        this.stop('recording could not start');
      }
    }
    return true;
  }

  /** Creates or reactivates an image's catalog entry. @returns undefined if the recording can't be extended yet. */
  #activateEntry(image: Image): RecordingDescriptor | undefined {
    const { catalog, config, platform } = this.#dependencies;
    const { extendedRecordingId, strippedChannel, originalChannel, streamId } = this.info;
    const { sessionId, initialTermId, termBufferLength, mtuLength, sourceIdentity } = image;
    if (extendedRecordingId !== undefined) {
      const recording = requireRecording(catalog, extendedRecordingId);
      checkExtension(recording, image);
      this.info.checkEndIdle(extendedRecordingId);
      if (!this.#dependencies.durability.pollExtendable(recording)) {
        return undefined;
      }
      const { session, correlationId } = this.#request;
      return catalog.update(extendedRecordingId, {
        controlSessionId: session.sessionId,
        correlationId,
        sessionId,
        stopPosition: NULL_POSITION,
        stopTimestamp: NULL_TIMESTAMP,
      });
    }
    if (this.info.isFirstRecording) {
      this.#checkFeedIsNew();
    }
    return catalog.add({
      startTimestamp: platform.clock.epochMs(),
      startPosition: image.joinPosition,
      initialTermId,
      segmentFileLength: Math.max(config.segmentFileLength, termBufferLength),
      termBufferLength,
      mtuLength,
      sessionId,
      streamId,
      strippedChannel,
      originalChannel,
      sourceIdentity: withOwner(sourceIdentity, this.info.owner),
    });
  }

  /** Runs in the same step that adds the catalog entry, so only one of several racing requests passes. */
  #checkFeedIsNew(): void {
    const { streamId, originalChannel } = this.info;
    const filter = { streamId, isVisible: this.#request.permissions.mayRead };
    for (const { recordingId, originalChannel: channel } of this.#dependencies.catalog.matching(filter)) {
      if (isSameFeed(channel, originalChannel)) {
        throw new ArchiveError(
          'ACTIVE_RECORDING',
          withFields`another client created the first recording of the stream: recordingId=${recordingId} streamId=${streamId}`,
        );
      }
    }
  }

  #onRecordingStopped(recording: ActiveRecording): void {
    this.#recordings.delete(recording);
    if (this.info.isAutoStop) {
      this.stop('recording stopped');
    }
  }
}
