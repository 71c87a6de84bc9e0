// SPDX-License-Identifier: Apache-2.0
/** The active recordings, and the subscriptions that they come from. Starts, extends and stops them for clients. */

import { ChannelUri, type Identity, PeerQuotas, quotaBoundsOf } from '@aeron/codecs/internal';
import { ARCHIVE_SCHEMA } from '@aeron/codecs/internal-archive';
import { ActiveProblems, type Task, until, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { FIRST_RECORDING_PARAMETER, recordingKey, SOURCE_PARAMETER } from '../../common/feed-channel.ts';
import { losslessChannel } from '../../common/lossless-channel.ts';
import type { StorageSpace } from '../../common/storage-space.ts';
import { clusterRetentionProblem } from '../../config/recording-settings.ts';
import { type RecorderReply, type RecordingWarning, warningText } from '../../recorder/recorder-commands.ts';
import { corruptionText } from '../../storage/commit-file.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { ControlRequest } from '../control/control-request.ts';
import type { Completion } from '../control/control-session.ts';
import { checkDescriptorFits, strippedChannel, subscriptionChannel } from '../rules/channels.ts';
import { checkRecordingIdRange, requireRecording } from '../rules/recording-rules.ts';
import type { ActiveRecording } from './active-recording.ts';
import type { Deletions } from './deletions.ts';
import { KeptRequests, type KeyedRequest, requestIdOf } from './kept-requests.ts';
import {
  RecordingSubscription,
  type RecordingSubscriptionInfo,
  type SubscriptionHost,
  type SubscriptionOrigin,
} from './recording-subscription.ts';
import { Requesters } from './requester.ts';
import { countSubscribers } from './unrecorded-image.ts';

const CLUSTER_LOW_SPACE_FRACTION = 1 / 16;

export interface RequestedRecording {
  readonly channel: string;
  readonly streamId: number;
  /** Whether the publisher uses the same media driver. Undefined if it may or may not. */
  readonly isLocal: boolean | undefined;
  /** Whether the subscription closes as soon as its last recording stops. */
  readonly isAutoStop: boolean;
  /** The recording to extend. If omitted, each image creates a new recording. */
  readonly extendedRecordingId?: number | bigint;
  /** Identifies the stream. The default is derived from channel and stream id, which a stop request also specifies. */
  readonly key?: string;
}

export class Recordings {
  /** The disk space status, replaced on each change. Undefined until space first runs low. */
  storageSpace: StorageSpace | undefined;
  /** Whether a recording has stopped or has asked for a segment since the disk limits were last checked. */
  needsDiskCheck = false;
  readonly #problems = new ActiveProblems<'lowSpace'>();
  readonly #dependencies: ConductorDependencies;
  readonly #quotas: PeerQuotas;
  readonly #deletions: Deletions;
  /** The subscriptions, in request order. */
  readonly #subscriptions = new Set<RecordingSubscription>();
  /** The newest subscription for each `requestIdOf`. */
  readonly #subscriptionsById = new Map<string, RecordingSubscription>();
  readonly #keptRequests: KeptRequests;
  #subscriberCounts = { atNs: Number.NaN, byImageId: new Map<bigint, number>() };
  readonly #host: SubscriptionHost = {
    recordings: new Map(),
    newestImageId: 0,
    checkEndIdle: (recordingId) => this.checkEndIdle(recordingId),
    limitError: ({ identity }) => this.#limitError(identity, 'reached at'),
    spaceError: () => this.#spaceError(false),
    hasOtherSubscribers: ({ correlationId }, atNs) => {
      if (this.#subscriberCounts.atNs !== atNs) {
        this.#subscriberCounts = { atNs, byImageId: countSubscribers(this.#dependencies.aeron.countersReader) };
      }
      return (this.#subscriberCounts.byImageId.get(BigInt(correlationId)) ?? 0) > 1;
    },
    onClosed: (closed) => {
      this.#subscriptions.delete(closed);
      if (this.#subscriptionsById.get(requestIdOf(closed.info)) === closed) {
        this.#subscriptionsById.delete(requestIdOf(closed.info));
      }
    },
  };

  constructor(dependencies: ConductorDependencies, deletions: Deletions) {
    const { config, counters } = dependencies;
    this.#quotas = new PeerQuotas(
      'RECORDINGS',
      counters.limits.RECORDINGS,
      quotaBoundsOf(config.maxConcurrentRecordings, config.peerMaxRecordings),
    );
    this.#dependencies = dependencies;
    this.#deletions = deletions;
    this.#keptRequests = new KeptRequests(dependencies, ({ info, requesters }) => {
      if (this.#subscriptionOf(info) === undefined) {
        this.#subscribe({ requesters, isResumed: true }, info);
      }
    });
  }

  /** Resumes the requests that the archive had stored before it started. */
  resume(): void {
    this.#keptRequests.resume();
  }

  /** Streams that are being recorded, or will be as soon as there is a publisher. */
  get subscriptions(): readonly RecordingSubscription[] {
    return [...this.#subscriptions].filter((subscription) => !subscription.isStopped);
  }

  get activeCount(): number {
    return this.#host.recordings.size;
  }

  /**
   * Starts to record a stream. The client gets its response when the media driver has added the subscription.
   *
   * @throws ArchiveError MAX_RECORDINGS, STORAGE_SPACE or ACTIVE_SUBSCRIPTION. A request to extend a recording can also
   * fail with UNKNOWN_RECORDING or ACTIVE_RECORDING.
   * @throws AeronError INVALID_URI.
   */
  start(request: ControlRequest, requested: RequestedRecording): RecordingSubscription {
    const info = this.#describe(request, requested);
    const duplicate = this.#subscriptionOf(info);
    // A program may expect that a restart has ended its earlier request, as it does in Java Aeron.
    const isReplaceable = duplicate?.requesters.all.length === 0 && info.extendedRecordingId === undefined;
    if (!isReplaceable) {
      this.#checkAdmission(request, info);
    }
    if (duplicate !== undefined && !isReplaceable) {
      throw new ArchiveError(
        'ACTIVE_SUBSCRIPTION',
        withFields`recording exists for streamId=${info.streamId} channel=${info.originalChannel}`,
      );
    }
    const subscription = this.#subscribe({ requesters: new Requesters(request) }, info);
    subscription.awaitingRequest = request;
    return subscription;
  }

  /**
   * Makes a request hold until it is withdrawn, and responds with its subscription's id when it is stored. Stating the
   * same request again changes nothing. Without `SOURCE_PARAMETER`, the request must exist.
   */
  keep(request: ControlRequest, requestedChannel: string, streamId: number): void {
    const uri = ChannelUri.parse(requestedChannel);
    const source = uri.remove(SOURCE_PARAMETER);
    const channel = uri.toString();
    const id = { key: recordingKey(streamId, uri), owner: request.permissions.name };
    const kept = this.#keptRequests.all.get(requestIdOf(id));
    const current = this.#subscriptionOf(id);
    const isLocal = source === 'ANY' ? undefined : source === 'LOCAL';
    const info: RecordingSubscriptionInfo | undefined =
      source === undefined
        ? (current?.info ?? kept?.info)
        : this.#describe(request, { channel, streamId, isLocal, isAutoStop: false });
    if (info === undefined && this.#keptRequests.knowsWithdrawals) {
      throw new ArchiveError('UNKNOWN_RECORDING', withFields`no request is stored for streamId=${streamId}`);
    }
    // A request that names a recording or ends by itself would mean something else after a restart.
    if (info === undefined || !isStorable(info)) {
      throw noRecordingError(channel, streamId);
    }
    if (current !== undefined && (current.info.extendedRecordingId !== undefined || current.requesters.isForCluster)) {
      throw new ArchiveError('ACTIVE_SUBSCRIPTION', withFields`recording exists for streamId=${streamId}`);
    }
    if (kept === undefined && current === undefined) {
      this.#checkAdmission(request, info);
    }
    const isStored = kept !== undefined && isSameSubscription(kept.info, info);
    const requesters = kept?.requesters ?? new Requesters();
    const isReused = current !== undefined && isSameSubscription(current.info, info);
    const subscription = isReused ? current : this.#subscribe({ requesters, isResumed: isStored }, info);
    subscription.addRequester(request);
    if (isStored && subscription.isKept) {
      request.ok(subscription.registrationId);
      return;
    }
    this.#dependencies.sessions.run(
      this.#store(request, subscription),
      () => undefined,
      () => {
        request.ok(0);
        if (!isReused) {
          subscription.stop('the request could not be stored');
        }
      },
    );
  }

  /** A request is stored only once the media driver has accepted its channel. */
  *#store(request: ControlRequest, subscription: RecordingSubscription): Task<void> {
    yield* until('AWAIT_SUBSCRIPTION', () => subscription.subscription ?? (subscription.isStopped || undefined));
    yield* this.#dependencies.sessions.acquireSyncPermit();
    if (!subscription.isStopped) {
      this.#keptRequests.store({ info: subscription.info, requesters: subscription.requesters });
      subscription.isKept = true;
      request.ok(subscription.registrationId);
    }
  }

  #checkAdmission(request: ControlRequest, { streamId, extendedRecordingId }: RecordingSubscriptionInfo): void {
    const limitError = this.#limitError(request.identity, extendedRecordingId === undefined ? 'reached' : 'reached at');
    if (limitError !== undefined) {
      throw limitError;
    }
    if (extendedRecordingId !== undefined) {
      this.#checkExtendable(extendedRecordingId, streamId);
    }
    const spaceError = this.#spaceError(request.session.shouldProtectRecordings);
    if (spaceError !== undefined) {
      throw spaceError;
    }
    this.#checkClusterRetention(request, streamId);
  }

  /** Checks the channel and the client's permissions, and derives the subscription. */
  #describe(request: ControlRequest, requested: RequestedRecording): RecordingSubscriptionInfo {
    const { streamId, isAutoStop } = requested;
    const extendedRecordingId =
      requested.extendedRecordingId === undefined ? undefined : checkRecordingIdRange(requested.extendedRecordingId);
    const uri = ChannelUri.parse(requested.channel);
    const isFirstRecording = uri.remove(FIRST_RECORDING_PARAMETER) !== undefined;
    const channel = isFirstRecording ? uri.toString() : requested.channel;
    const { permissions, identity } = request;
    const isLocal = (requested.isLocal ?? permissions.isUnrestricted) || uri.isSpy;
    const owner = permissions.name;
    permissions.restrictChannel(uri);
    if (isLocal && !permissions.isUnrestricted) {
      permissions.reject(
        withFields`this client cannot use a spy subscription on the archive's media driver. Record with the source location REMOTE: channel=${channel}`,
      );
    }
    const key = requested.key ?? recordingKey(streamId, uri);
    const stripped = strippedChannel(uri);
    checkDescriptorFits(stripped, channel);
    const subscribed = subscriptionChannel(uri, identity, { owner: permissions.isUnrestricted ? undefined : identity });
    const anySource = requested.isLocal === undefined && !uri.isSpy ? `|${SOURCE_PARAMETER}=ANY` : '';
    const source = isLocal && uri.isUdp ? `aeron-spy:${subscribed}${anySource}` : subscribed;
    // Replications and the recordings of a cluster must not skip lost data. Only a replication sets `requested.key`.
    const isLossless = requested.key !== undefined || request.session.shouldProtectRecordings;
    return {
      key,
      owner,
      identity,
      channel: isLossless ? losslessChannel(source) : source,
      streamId,
      strippedChannel: stripped,
      originalChannel: channel,
      isAutoStop,
      isFirstRecording,
      extendedRecordingId,
    };
  }

  /** Replaces any subscription for the same stream. */
  #subscribe(origin: SubscriptionOrigin, info: RecordingSubscriptionInfo): RecordingSubscription {
    const predecessor = this.#subscriptionOf(info);
    predecessor?.stop('another request replaced this one');
    const subscription = new RecordingSubscription(this.#dependencies, { ...origin, predecessor }, info, this.#host);
    this.#subscriptions.add(subscription);
    this.#subscriptionsById.set(requestIdOf(info), subscription);
    this.#dependencies.sessions.add(subscription);
    return subscription;
  }

  #subscriptionOf(id: Pick<KeyedRequest, 'key' | 'owner'>): RecordingSubscription | undefined {
    const subscription = this.#subscriptionsById.get(requestIdOf(id));
    return subscription?.isStopped ? undefined : subscription;
  }

  /** Stops recording a channel and stream id. @throws ArchiveError UNKNOWN_SUBSCRIPTION. */
  stopChannel(request: ControlRequest, channel: string, streamId: number): void {
    const key = recordingKey(streamId, ChannelUri.parse(channel));
    const matching = [...this.subscriptions, ...this.#keptRequests.all.values()]
      .map(({ info }) => info)
      .filter((each) => each.key === key && request.permissions.mayChange(each));
    const info = matching.find(({ owner }) => owner === request.permissions.name) ?? matching[0];
    if (info === undefined) {
      throw noRecordingError(channel, streamId);
    }
    this.#withdraw(request, info, () => request.okWhen(stop(this.#subscriptionOf(info))));
  }

  /** Stops the recording subscription with this id. @throws ArchiveError UNKNOWN_SUBSCRIPTION. */
  stopSubscription(request: ControlRequest, subscriptionId: number | bigint): void {
    const subscription = this.subscriptions.find(({ registrationId }) => registrationId === subscriptionId);
    if (subscription === undefined || !mayStop(request, subscription)) {
      throw new ArchiveError(
        'UNKNOWN_SUBSCRIPTION',
        withFields`no recording subscription found for subscriptionId=${subscriptionId}`,
      );
    }
    this.#withdraw(request, subscription.info, () => request.okWhen(stop(subscription)));
  }

  /**
   * Stops a recording and ends its subscription. Other recordings of that subscription continue. The response says
   * whether there was a subscription to end.
   *
   * @throws ArchiveError UNKNOWN_RECORDING.
   */
  stopRecording(request: ControlRequest, recordingId: number): void {
    requireRecording(this.#dependencies.catalog, recordingId);
    const subscription = this.subscriptions.find(({ recordings }) =>
      recordings.some((each) => each.recordingId === recordingId),
    );
    this.#withdraw(request, subscription?.info, () => {
      subscription?.drain();
      this.find(recordingId)?.stop('a client requested to stop the recording by its id');
      request.okWhen(() => this.find(recordingId) === undefined, Number(subscription !== undefined));
    });
  }

  /** A stored request leaves its file before its subscription stops, so that no restart brings it back. */
  #withdraw(request: ControlRequest, info: KeyedRequest | undefined, stopAndRespond: () => void): void {
    if (info === undefined || !this.#keptRequests.all.has(requestIdOf(info))) {
      stopAndRespond();
      return;
    }
    request.session.order.waitFor(() => request.hasResponded);
    const task = this.#keptRequests.withdraw(request, requestIdOf(info));
    this.#dependencies.sessions.run(task, stopAndRespond, (error) => request.fail(error));
  }

  /** Returns the recording if it is active. */
  find(recordingId: number): ActiveRecording | undefined {
    return this.#host.recordings.get(recordingId);
  }

  /**
   * Returns the position up to which a recording survives a power failure, and starts a sync of the data beyond it.
   *
   * @param mayStartSync false if the caller has already requested the sync that it needs.
   * @throws ArchiveError UNKNOWN_RECORDING.
   */
  durablePosition(recordingId: number, mayStartSync = true): number {
    const { catalog, durability } = this.#dependencies;
    const recording = requireRecording(catalog, recordingId);
    const active = this.find(recordingId);
    if (active?.isPositionDurable) {
      return active.position;
    }
    const position = active?.position ?? recording.stopPosition;
    if (mayStartSync) {
      durability.request(recording, position);
    }
    // If the recorder has just stopped, return the previous result instead of a newer position. The stop is written to
    // the catalog only at the end of this duty cycle. Until then the newer durable position is in no file, so a power
    // failure would lose it.
    return active?.isDone ? durability.lastAckedPosition(recording) : durability.poll(recording, position);
  }

  onReply(reply: RecorderReply): void {
    if (reply.type === 'recordingStopped') {
      this.find(reply.recordingId)?.onStopped(reply);
      this.needsDiskCheck = true;
      if (reply.error?.code === 'STORAGE_SPACE') {
        this.#updateSpace({ failedRecordingCount: (this.storageSpace?.failedRecordingCount ?? 0) + 1 });
      }
    } else if (reply.type === 'segmentNeeded') {
      const recording = this.find(reply.recordingId);
      // A request with a lower position was sent before the last grant arrived.
      if (recording?.writeLimit === reply.position) {
        recording.segmentRequest = reply;
        this.needsDiskCheck = true;
      }
    } else if (reply.type === 'recordingDurable') {
      this.#dependencies.durability.onDurable(reply);
    } else if (reply.type === 'syncFailed') {
      this.find(reply.recordingId)?.stop('disk sync failed');
      this.#dependencies.durability.onSyncFailed(reply.recordingId);
    } else {
      if (reply.warning.kind === 'lowSpace') {
        this.#updateSpace({ isLow: reply.warning.isLow, usableBytes: reply.warning.usableBytes });
      }
      this.#reportWarning(reply.warning);
    }
  }

  #reportWarning(warning: RecordingWarning): void {
    const { logger, onError } = this.#dependencies;
    const text = warningText(warning);
    if (warning.kind !== 'lowSpace') {
      onError(new ArchiveError('GENERIC', text, { category: 'WARN' }));
    } else if (warning.isLow) {
      this.#problems.begin(warning.kind, logger, 'ARCHIVE');
      onError(new ArchiveError('STORAGE_SPACE', text, { category: 'WARN' }));
    } else {
      this.#problems.end(warning.kind, text);
    }
  }

  #updateSpace(change: Partial<StorageSpace>): void {
    const thresholdBytes = this.#dependencies.config.lowStorageSpaceThreshold;
    const initialSpace = { isLow: false, usableBytes: 0, thresholdBytes, failedRecordingCount: 0 };
    const previousSpace = this.storageSpace ?? initialSpace;
    this.storageSpace = { ...previousSpace, ...change };
  }

  /** Checks the limits on concurrent recordings. A subscription without its first image counts as one recording. */
  #limitError(identity: Identity, limitPhrase: string): ArchiveError | undefined {
    const { maxConcurrentRecordings } = this.#dependencies.config;
    const countRecordings = (subscriptions: readonly RecordingSubscription[]): number =>
      subscriptions.reduce((sum, each) => sum + each.countedRecordings, 0);
    const allSubscriptions = [...this.#subscriptions];
    if (countRecordings(allSubscriptions) >= maxConcurrentRecordings) {
      this.#quotas.countRejection();
      return new ArchiveError('MAX_RECORDINGS', `max concurrent recordings ${limitPhrase} ${maxConcurrentRecordings}`);
    }
    const rejection = this.#quotas.rejection(
      identity,
      countRecordings(allSubscriptions.filter(({ info }) => info.identity === identity)) + 1,
    );
    return rejection === undefined ? undefined : new ArchiveError('MAX_RECORDINGS', rejection);
  }

  /** @throws ArchiveError while the end of the recording is being truncated, deleted or moved. */
  checkEndIdle(recordingId: number): void {
    this.#deletions.checkEndIdle(recordingId);
  }

  /** Only here does the archive learn the streams of a member that runs in another process. */
  #checkClusterRetention({ session }: ControlRequest, streamId: number): void {
    const problem = session.shouldProtectRecordings && clusterRetentionProblem(this.#dependencies.config, [streamId]);
    if (problem) {
      throw new ArchiveError('GENERIC', problem);
    }
  }

  #checkExtendable(recordingId: number, streamId: number): void {
    const recording = requireRecording(this.#dependencies.catalog, recordingId);
    if (recording.streamId !== streamId) {
      const details = withFields`with streamId=${streamId} for existing streamId=${recording.streamId}`;
      throw new ArchiveError('UNKNOWN_RECORDING', withFields`cannot extend recording ${recordingId} ${details}`);
    }
    if (this.find(recordingId) !== undefined) {
      throw new ArchiveError('ACTIVE_RECORDING', `cannot extend active recording ${recordingId}`);
    }
    const corruption = this.#dependencies.catalog.commitRecords.get(recordingId)?.corruption;
    if (corruption !== undefined && corruption.end !== 'intact') {
      throw new ArchiveError(
        'GENERIC',
        withFields`cannot extend the recording until it is truncated: ${corruptionText(recordingId, corruption)}`,
      );
    }
    this.#deletions.checkEndIdle(recordingId);
  }

  /**
   * Rejects a new recording if disk space is low. For a cluster the threshold is much lower. A cluster keeps its own
   * disk reserve, and even on a nearly full disk it needs new recordings in order to elect a leader and to delete data.
   */
  #spaceError(isForCluster: boolean): ArchiveError | undefined {
    const { platform, config } = this.#dependencies;
    const { archiveDirectoryName, lowStorageSpaceThreshold } = config;
    const usableSpace = platform.files.usableSpace(archiveDirectoryName);
    const threshold = isForCluster
      ? Math.floor(CLUSTER_LOW_SPACE_FRACTION * lowStorageSpaceThreshold)
      : lowStorageSpaceThreshold;
    const details = withFields`threshold=${threshold} <= usableSpace=${usableSpace}`;
    return usableSpace <= threshold
      ? new ArchiveError('STORAGE_SPACE', withFields`low storage ${details}: directory=${archiveDirectoryName}`)
      : undefined;
  }
}

function noRecordingError(channel: string, streamId: number): ArchiveError {
  const text = withFields`no recording found for streamId=${streamId} channel=${channel}`;
  return new ArchiveError('UNKNOWN_SUBSCRIPTION', text);
}

function stop(subscription: RecordingSubscription | undefined): Completion {
  subscription?.stop('stop recording');
  return () => subscription?.isDone !== false;
}

function isStorable({ isAutoStop, isFirstRecording, extendedRecordingId }: RecordingSubscriptionInfo): boolean {
  return !isAutoStop && !isFirstRecording && extendedRecordingId === undefined;
}

function isSameSubscription(a: RecordingSubscriptionInfo, b: RecordingSubscriptionInfo): boolean {
  return isStorable(a) && a.channel === b.channel && a.originalChannel === b.originalChannel;
}

/**
 * Whether a client may stop a subscription. The stop request contains only the subscription id, so this function asks
 * the authorisation service again, with the subscription's stream id and channel.
 */
function mayStop({ permissions, session }: ControlRequest, { info }: RecordingSubscription): boolean {
  const { templateId } = ARCHIVE_SCHEMA.messages.StopRecordingSubscriptionRequest;
  return (
    permissions.mayChange(info) &&
    session.isAuthorised(templateId, { streamId: info.streamId, channel: info.originalChannel })
  );
}
