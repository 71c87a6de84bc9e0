// SPDX-License-Identifier: Apache-2.0
/** A channel and stream to record. Each image creates or extends a recording. */

import type { Image, Subscription } from '@aeron/client';
import { addSubscription, type PendingResource } from '@aeron/client/internal';
import { ChannelUri, NOT_RECORDED_REJECTION } from '@aeron/codecs/internal';
import { AeronError, type MessageText, toError, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { isSameFeed, SOURCE_PARAMETER } from '../../common/feed-channel.ts';
import { channelWithGap } from '../../storage/gap-before.ts';
import { NULL_POSITION, NULL_TIMESTAMP, type RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import { withOwner } from '../../storage/recording-owner.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { Session } from '../base/sessions.ts';
import type { ControlRequest } from '../control/control-request.ts';
import { segmentLengthWithin } from '../rules/disk-limit-rules.ts';
import { checkExtension, requireRecording } from '../rules/recording-rules.ts';
import { ActiveRecording } from './active-recording.ts';
import type { KeyedRequest } from './kept-requests.ts';
import { NetworkListener } from './network-listener.ts';
import type { Requesters } from './requester.ts';
import { skipRecorded } from './skip-recorded.ts';
import { UnrecordedImage } from './unrecorded-image.ts';

/** The driver links the subscribers of a new image one after the other, and needs less than this for all. */
const LINK_TIME_NS = 20e6;

export interface RecordingSubscriptionInfo extends KeyedRequest {
  /** Whether the subscription closes as soon as its last recording stops. */
  readonly isAutoStop?: boolean;
  /** Whether a new recording is rejected if its feed already has one. */
  readonly isFirstRecording?: boolean;
  /** The recording to extend; undefined to create a new recording for each image. */
  readonly extendedRecordingId?: number | undefined;
}

/** What a subscription needs from the other recordings of the archive. */
export interface SubscriptionHost {
  /** The active recordings of all subscriptions, by id. */
  readonly recordings: Map<number, ActiveRecording>;
  /** The highest correlation id of the images that this run of the archive has recorded. */
  newestImageId: number;
  /** Throws while the recording is being truncated. Called per image, since a truncation may follow the request. */
  checkEndIdle(recordingId: number): void;
  /** The error to report if the client may not have a further recording now. */
  limitError(info: RecordingSubscriptionInfo): ArchiveError | undefined;
  /** The error to report if the disk has too little space for a new recording. */
  spaceError(): ArchiveError | undefined;
  hasOtherSubscribers(image: Image, nowNs: number): boolean;
  onClosed(subscription: RecordingSubscription): void;
}

export interface SubscriptionOrigin {
  readonly requesters: Requesters;
  /** Whether it comes from a request that was already stored. */
  readonly isResumed?: boolean;
  /** A stopped subscription for the same stream. Its recordings must end first, so that nothing is recorded twice. */
  readonly predecessor?: RecordingSubscription | undefined;
}

export class RecordingSubscription implements Session {
  readonly info: RecordingSubscriptionInfo;
  readonly requesters: Requesters;
  /** Whether its request is stored. A failed recording then continues in a new one. */
  isKept: boolean;
  /** Gets the subscription's id as soon as the media driver has added it. */
  awaitingRequest: ControlRequest | undefined;
  readonly #dependencies: ConductorDependencies;
  readonly #host: SubscriptionHost;
  readonly #isResumed: boolean;
  readonly #pendingSubscription: PendingResource<Subscription>;
  readonly #networkListener: NetworkListener | undefined;
  /** A new image waits here for the next duty cycle, because an image handler must not call the Aeron client. */
  readonly #unrecorded = new Set<UnrecordedImage>();
  readonly #recordings = new Map<ActiveRecording, Image>();
  #predecessor: RecordingSubscription | undefined;
  #subscription: Subscription | undefined;
  #isStopped = false;
  #isDraining = false;
  /** A client's request was checked against the limits, and has a place for its first recording. */
  #hasReservation: boolean;

  constructor(
    dependencies: ConductorDependencies,
    { requesters, isResumed = false, predecessor }: SubscriptionOrigin,
    info: RecordingSubscriptionInfo,
    host: SubscriptionHost,
  ) {
    this.info = info;
    this.requesters = requesters;
    this.isKept = isResumed;
    this.#dependencies = dependencies;
    this.#host = host;
    this.#isResumed = isResumed;
    this.#predecessor = predecessor;
    this.#hasReservation = !isResumed;
    const onImage = (image: Image): void => void this.#unrecorded.add(new UnrecordedImage(image));
    const isAnySource = ChannelUri.parse(info.channel).get(SOURCE_PARAMETER) === 'ANY';
    this.#networkListener = isAnySource ? new NetworkListener(dependencies, onImage) : undefined;
    this.#pendingSubscription = addSubscription(dependencies.aeron, info.channel, info.streamId, {
      availableImageHandler: onImage,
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

  get recordings(): readonly ActiveRecording[] {
    return [...this.#recordings.keys()];
  }

  /** Whether the subscription is stopped or draining (see `drain`). Clients can no longer see such a subscription. */
  get isStopped(): boolean {
    return this.#isStopped || this.#isDraining;
  }

  /** Whether the subscription and all its recordings have stopped. It stays open until then: they need its images. */
  get isDone(): boolean {
    return this.isStopped && this.#recordings.size === 0;
  }

  /** The number of recordings that count towards the limits. */
  get countedRecordings(): number {
    return this.#hasReservation && !this.#isStopped ? 1 : this.#recordings.size;
  }

  /** Gives a further client the signals and errors, starting with the recordings that are active. */
  addRequester(request: ControlRequest): void {
    this.requesters.add(request);
    for (const recording of this.recordings) {
      recording.repeatStartSignal(request);
    }
  }

  /** Closes the subscription after its last recording. New images are still recorded, so publishers don't block. */
  drain(): void {
    this.#isDraining = true;
  }

  /** Stops the subscription's recordings, and starts no new ones. */
  stop(reason: string): void {
    this.#isStopped = true;
    for (const recording of this.recordings) {
      recording.stop(reason);
    }
  }

  fail(error: Error): void {
    this.stop(error.message);
    if (!this.#isResumed) {
      this.requesters.fail(error); // A stored request is retried, and only the log gets each failure.
    }
  }

  get isDormant(): boolean {
    const isBusy = ({ state, isSkipped }: UnrecordedImage): boolean => state === 'NEW' || isSkipped;
    return this.#subscription !== undefined && (this.#unrecorded.size === 0 || !this.#unrecorded.values().some(isBusy));
  }

  doWork(nowNs: number): number {
    if (this.#isStopped || this.isDone) {
      return 0;
    }
    this.#subscription ??= this.#pendingSubscription.poll(nowNs);
    if (this.#subscription === undefined) {
      return 0;
    }
    this.awaitingRequest?.ok(this.registrationId);
    this.awaitingRequest = undefined;
    if (this.#predecessor?.isDone === false) {
      return 0;
    }
    this.#predecessor = undefined;
    this.#networkListener?.poll(nowNs, this.#subscription, this.#hasRemotePublisher);
    let workCount = 0;
    for (const unrecorded of this.#unrecorded) {
      if (!this.#isStopped && nowNs >= unrecorded.nextCheckNs && this.#check(unrecorded, nowNs)) {
        this.#unrecorded.delete(unrecorded);
        this.#stopIfFinished('recording could not start');
        workCount++;
      } else {
        workCount += unrecorded.skip();
      }
    }
    return workCount;
  }

  close(): void {
    for (const request of this.requesters.all.filter(({ hasResponded }) => !hasResponded && !this.isKept)) {
      request.fail(
        new ArchiveError('GENERIC', withFields`recording was stopped before it started: channel=${this.info.channel}`),
      );
    }
    this.#pendingSubscription.cancel();
    this.#networkListener?.close();
    this.#host.onClosed(this);
  }

  readonly #hasRemotePublisher = (): boolean =>
    [...this.#recordings.values(), ...this.#unrecorded.values().map(({ image }) => image)].some(
      ({ sessionId }) => this.#subscription?.imageBySessionId(sessionId) === undefined,
    );

  /**
   * Starts the recording of an image if that is possible now. An error does not affect other images.
   *
   * @returns whether the image needs no further check.
   */
  #check(unrecorded: UnrecordedImage, nowNs: number): boolean {
    const { image, state } = unrecorded;
    const { catalog } = this.#dependencies;
    const { extendedRecordingId } = this.info;
    image.dataWatch.close(); // the conductor needs no wake-ups for data, because the recorder watches the log
    if (state !== 'NEW' && image.isClosed) {
      if (state !== 'DUPLICATE') {
        const problem = 'a publisher was gone or rejected before the archive could record it';
        this.#report(new AeronError('NOT_RECORDED', withFields`${problem}: ${this.#describe(image)}`));
      }
      return true;
    }
    const spyImage = this.#networkListener && this.#subscription?.imageBySessionId(image.sessionId);
    if (state === 'DUPLICATE' || (spyImage !== undefined && spyImage !== image)) {
      unrecorded.state = 'DUPLICATE';
      unrecorded.isSkipped = !image.subscription.isLatest;
      unrecorded.checkLater(nowNs);
      return false;
    }
    try {
      if (extendedRecordingId !== undefined) {
        checkExtension(requireRecording(catalog, extendedRecordingId), image); // before the limit, as in Java Aeron
      }
      const mustWait = state === 'FAILED' && (nowNs < unrecorded.notBeforeNs || this.#host.spaceError() !== undefined);
      const limitError = mustWait || this.#hasReservation ? undefined : this.#host.limitError(this.info);
      if (mustWait || limitError !== undefined) {
        this.#postpone(unrecorded, nowNs, limitError);
        return false;
      }
      if (state !== 'NEW' && image.subscription.isLatest && this.isKept) {
        this.stop('only a new subscription can catch up with the stream');
      } else if (!this.#record(unrecorded)) {
        return false;
      }
    } catch (error) {
      this.#report(error);
      if (this.isKept) {
        unrecorded.onFailed(nowNs, unrecorded.missingFrom ?? image.position);
      }
      this.#hasReservation = false;
      return !this.isKept;
    }
    this.#hasReservation = false;
    return true;
  }

  /**
   * An unread image back-pressures its publisher, which loses nothing. But that must not stall other subscribers, and a
   * publisher beyond the limit must get an error.
   */
  #postpone(unrecorded: UnrecordedImage, nowNs: number, limitError: ArchiveError | undefined): void {
    const { image } = unrecorded;
    unrecorded.checkLater(nowNs);
    if (limitError !== undefined && unrecorded.state === 'NEW') {
      const text = withFields`a publisher is not recorded until another recording stops: ${this.#describe(image)}: ${limitError.message}`;
      this.#report(new ArchiveError(limitError.errorCode, text));
      unrecorded.state = 'OVER_LIMIT';
      unrecorded.nextCheckNs = nowNs + LINK_TIME_NS;
    } else if (!image.subscription.isLatest && !unrecorded.isSkipped) {
      // The other subscribers of a spy's stream are on the network.
      const isSpy = ChannelUri.parse(image.subscription.channel).isSpy;
      if (isSpy || this.#host.hasOtherSubscribers(image, nowNs)) {
        unrecorded.isSkipped = true;
        unrecorded.missingFrom ??= image.position;
      } else if (limitError !== undefined && !image.wasRejected) {
        image.reject(NOT_RECORDED_REJECTION + limitError.message).catch(this.#dependencies.onError);
      }
    }
  }

  #describe({ sessionId }: Image): MessageText {
    return withFields`channel=${this.info.originalChannel} streamId=${this.info.streamId} sessionId=${sessionId}`;
  }

  #report(error: unknown): void {
    this.requesters.fail(error);
    this.#dependencies.onError(
      error instanceof ArchiveError
        ? new ArchiveError(error.errorCode, error.message, { category: 'WARN' })
        : toError(error),
    );
  }

  /** @returns false if the image must wait until its recording can be extended. */
  #record(unrecorded: UnrecordedImage): boolean {
    const { image, missingFrom } = unrecorded;
    const { sessions, platform } = this.#dependencies;
    let { joinPosition } = image;
    if (missingFrom !== undefined) {
      joinPosition = unrecorded.skipToMessage();
    } else if (this.#mayBeRecorded(image)) {
      joinPosition = skipRecorded(this.#dependencies, image);
    }
    const recording = this.#activateEntry(image, joinPosition, missingFrom);
    if (recording === undefined) {
      return false;
    }
    const session = new ActiveRecording(this.#dependencies, this.requesters, {
      recording,
      image,
      subscriptionId: this.registrationId,
      joinPosition,
      startSignal: this.info.extendedRecordingId === undefined ? 'START' : 'EXTEND',
      onStopped: (stopped) => {
        this.#recordings.delete(stopped);
        this.#host.recordings.delete(stopped.recordingId);
        if (stopped.hasFailed && this.isKept) {
          unrecorded.missingFrom = joinPosition;
          unrecorded.onFailed(platform.clock.nanoTime(), stopped.position);
          this.#unrecorded.add(unrecorded);
        }
        this.#stopIfFinished('recording stopped');
      },
    });
    this.#recordings.set(session, image);
    this.#host.recordings.set(session.recordingId, session);
    this.#host.newestImageId = Math.max(this.#host.newestImageId, image.correlationId);
    sessions.add(session);
    return true;
  }

  /**
   * Whether an earlier recording may have the image's next messages. A newer image is recorded whole, even if it has
   * the same ids and bytes, as the replay of a recording can.
   */
  #mayBeRecorded({ correlationId, subscription }: Image): boolean {
    const isOld = correlationId <= Math.max(this.#host.newestImageId, this.#dependencies.aeron.clientId);
    const mayRepeat = this.#isResumed || isOld || subscription !== this.#subscription;
    return mayRepeat && this.info.extendedRecordingId === undefined && !subscription.isLatest;
  }

  /** Creates or reactivates an image's catalog entry. @returns undefined if the recording can't be extended yet. */
  #activateEntry(image: Image, joinPosition: number, missingFrom?: number): RecordingDescriptor | undefined {
    const { catalog, config, diskLimits, platform } = this.#dependencies;
    const { extendedRecordingId, strippedChannel, streamId } = this.info;
    const { sessionId, initialTermId, termBufferLength, mtuLength, sourceIdentity } = image;
    if (extendedRecordingId !== undefined) {
      const recording = requireRecording(catalog, extendedRecordingId);
      this.#host.checkEndIdle(extendedRecordingId);
      if (!this.#dependencies.durability.pollExtendable(recording)) {
        return undefined;
      }
      const { session, correlationId } = this.requesters.first as ControlRequest; // an extension is never stored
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
      startPosition: joinPosition,
      initialTermId,
      segmentFileLength: Math.max(segmentLengthWithin(diskLimits, streamId, config), termBufferLength),
      termBufferLength,
      mtuLength,
      sessionId,
      streamId,
      strippedChannel,
      originalChannel: this.#channelToStore(image, joinPosition, missingFrom),
      sourceIdentity: withOwner(sourceIdentity, this.info.owner),
    });
  }

  #channelToStore(image: Image, startPosition: number, missingFrom: number | undefined): string {
    const { catalog, aeron, markFile, platform } = this.#dependencies;
    const { streamId, originalChannel } = this.info;
    const { sessionId, initialTermId, correlationId, sourceIdentity } = image;
    // Only the image of a local publisher has the registration id of its publication.
    const mayBeOlder = sourceIdentity !== 'aeron:ipc' || correlationId <= aeron.clientId;
    const start = { streamId, sessionId, initialTermId, originalChannel, startPosition };
    const isKept = this.requesters.first === undefined;
    const sinceSuspensionMs = Math.abs(platform.clock.epochMs() - markFile.resumedAtMs); // the clock may be set back
    const outage = { isResumed: this.#isResumed, isKept, mayBeOlder, missingFrom, sinceSuspensionMs };
    return this.requesters.isForCluster ? originalChannel : channelWithGap(catalog, start, outage);
  }

  /** Runs in the same step that adds the catalog entry, so only one of several racing requests passes. */
  #checkFeedIsNew(): void {
    const { streamId, originalChannel } = this.info;
    const filter = { streamId, isVisible: (this.requesters.first as ControlRequest).permissions.mayRead };
    for (const { recordingId, originalChannel: channel } of this.#dependencies.catalog.matching(filter)) {
      if (isSameFeed(channel, originalChannel)) {
        throw new ArchiveError(
          'ACTIVE_RECORDING',
          withFields`another client created the first recording of the stream: recordingId=${recordingId} streamId=${streamId}`,
        );
      }
    }
  }

  /** `autoStop` ends the subscription only when no publisher is left that it records or is about to record. */
  #stopIfFinished(reason: string): void {
    const { isAutoStop, extendedRecordingId } = this.info;
    const isImageWaiting = extendedRecordingId === undefined && this.#unrecorded.size > 0;
    if (isAutoStop && this.#recordings.size === 0 && !isImageWaiting) {
      this.stop(reason);
    }
  }
}
