// SPDX-License-Identifier: Apache-2.0
/**
 * The archive operations that need only a control session. Every archive client class inherits them.
 *
 * @source aeron-archive/AeronArchive
 */

import { EventEmitter } from 'node:events';
import type { Publication } from '@aeron/client';
import { NULL_VALUE } from '@aeron/client/low-level';
import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError, checkArgument, checkOptions, type Duration, Expect, INT32_MAX } from '@aeron/core/internal';
import { ArchiveError, type ArchiveErrorCode } from '../../common/archive-error.ts';
import type { ArchiveRequestFields, ArchiveRequestName } from './archive-proxy.ts';
import { checkNewRequest } from './archive-proxy.ts';
import type { ArchiveRequest, RequestObserver } from './archive-request.ts';
import type { DescriptorOf } from './listing-requests.ts';
import type { RecordingDescriptor, RecordingSubscriptionDescriptor } from './recording-descriptor.ts';
import { REPLICATION_PARAMS, type ReplicationParams, replicationFields } from './replay-params.ts';
import { type RetentionOptions, type RetentionResult, retentionFields } from './retention.ts';

/** The timeout and the abort signal of a call that waits for the archive. */
export interface ArchiveWaitOptions {
  /** Aborts the wait. The promise rejects with the reason of the signal. */
  readonly signal?: AbortSignal | undefined;
  /** The time to wait for the response. The default is the client's `messageTimeoutNs`. */
  readonly timeoutMs?: Duration | undefined;
}

/** The method through which each deletion goes. It is a symbol, so that it is no public call. @internal */
export const REQUEST_DELETION = /* @__PURE__ */ Symbol('requestDeletion');

/** Sends a request that deletes files. @internal */
export type DeletionRequest = (options?: ArchiveWaitOptions & RequestObserver) => Promise<ArchiveRequest<unknown>>;

export abstract class ArchiveOperations<Events extends Record<keyof Events, unknown[]>> extends EventEmitter<Events> {
  /**
   * Makes a request of the control protocol and waits for its result.
   *
   * @param fields the fields of the request message, without the ids that the client sets.
   * @throws ArchiveError if the archive rejects it; AeronError TIMEOUT or ARCHIVE_DISCONNECTED, after which it is
   * unknown whether the archive executed the request; INVALID_ARGUMENT, before anything is sent; CLOSED; the signal's
   * reason.
   */
  abstract request<Name extends ArchiveRequestName>(
    name: Name,
    fields: Omit<ArchiveRequestFields<Name>, 'correlationId'>,
    options?: ArchiveWaitOptions & RequestObserver,
  ): Promise<ArchiveRequest<DescriptorOf<Name>>>;

  /** As in Java, the call returns before the files are gone. @returns their number. @internal */
  protected async [REQUEST_DELETION](send: DeletionRequest, options?: ArchiveWaitOptions): Promise<number> {
    return (await send(options)).relevantId;
  }

  /** Stops a recording by its subscription id. @throws ArchiveError UNKNOWN_SUBSCRIPTION; the errors of `request`. */
  stopRecording(subscriptionId: number, options?: ArchiveWaitOptions): Promise<void>;
  /** Stops recording a publication. @throws ArchiveError UNKNOWN_SUBSCRIPTION; the errors of `request`. */
  stopRecording(publication: Publication, options?: ArchiveWaitOptions): Promise<void>;
  /**
   * Stops recording a channel and stream. The channel must have the same endpoint, interface, control, session id and
   * tags as when the recording was started.
   *
   * @throws ArchiveError UNKNOWN_SUBSCRIPTION; the errors of `request`.
   */
  stopRecording(channel: string, streamId: number, options?: ArchiveWaitOptions): Promise<void>;
  async stopRecording(...args: StopRecordingArguments): Promise<void> {
    await this.#stopRecording(args);
  }

  /** Like `stopRecording`. @returns false if there was nothing to stop. @throws the errors of `request`. */
  tryStopRecording(subscriptionId: number, options?: ArchiveWaitOptions): Promise<boolean>;
  tryStopRecording(channel: string, streamId: number, options?: ArchiveWaitOptions): Promise<boolean>;
  async tryStopRecording(...args: StopRecordingArguments): Promise<boolean> {
    return await falseOnErrorCode('UNKNOWN_SUBSCRIPTION', this.#stopRecording(args));
  }

  /** Stops an active recording. @returns false if it was not active. @throws ArchiveError UNKNOWN_RECORDING. */
  async tryStopRecordingByIdentity(recordingId: number, options?: ArchiveWaitOptions): Promise<boolean> {
    return (await this.request('StopRecordingByIdentityRequest', { recordingId }, options)).relevantId !== 0;
  }

  /** Stops a replay. Succeeds even if the replay has already ended. @throws the errors of `request`. */
  async stopReplay(replaySessionId: bigint, options?: ArchiveWaitOptions): Promise<void> {
    await this.request('StopReplayRequest', { replaySessionId }, options);
  }

  /**
   * Stops all replays of a recording. @param recordingId -1 for all replays of the archive. @throws the errors of
   * `request`.
   */
  async stopAllReplays(recordingId: number, options?: ArchiveWaitOptions): Promise<void> {
    await this.request('StopAllReplaysRequest', { recordingId }, options);
  }

  /**
   * Lists up to `recordCount` recordings, sorted by id. The ids may have gaps. Pass `Infinity` to list all.
   *
   * @throws the errors of `request`.
   */
  async listRecordings(
    fromRecordingId: number,
    recordCount: number,
    options?: ArchiveWaitOptions,
  ): Promise<RecordingDescriptor[]> {
    const fields = { fromRecordingId, recordCount: clampCount('recordCount', recordCount) };
    return (await this.request('ListRecordingsRequest', fields, options)).descriptors;
  }

  /** Like `listRecordings`, but filters by stream id and channel substring. @throws the errors of `request`. */
  async listRecordingsForUri(
    fromRecordingId: number,
    recordCount: number,
    channelFragment: string,
    streamId: number,
    options?: ArchiveWaitOptions,
  ): Promise<RecordingDescriptor[]> {
    const count = clampCount('recordCount', recordCount);
    const fields = { fromRecordingId, recordCount: count, channel: channelFragment, streamId };
    return (await this.request('ListRecordingsForUriRequest', fields, options)).descriptors;
  }

  /** One recording, or undefined if there is none with this id. @throws the errors of `request`. */
  async listRecording(recordingId: number, options?: ArchiveWaitOptions): Promise<RecordingDescriptor | undefined> {
    return (await this.request('ListRecordingRequest', { recordingId }, options)).descriptors[0];
  }

  /**
   * The subscriptions that the archive currently records.
   *
   * @param pseudoIndex the number of subscriptions to skip, including those that do not match the channel or stream id.
   * @param streamId undefined for all streams.
   * @throws the errors of `request`.
   */
  async listRecordingSubscriptions(
    pseudoIndex: number,
    subscriptionCount: number,
    channelFragment: string,
    streamId?: number,
    options?: ArchiveWaitOptions,
  ): Promise<RecordingSubscriptionDescriptor[]> {
    const fields = {
      pseudoIndex,
      subscriptionCount: clampCount('subscriptionCount', subscriptionCount),
      channel: channelFragment,
      streamId: streamId === undefined ? 0 : streamId,
      applyStreamId: streamId !== undefined,
    };
    return (await this.request('ListRecordingSubscriptionsRequest', fields, options)).descriptors;
  }

  /**
   * Finds the newest recording that has this stream id and session id, and whose channel contains `channelFragment`.
   *
   * @returns the recording id, or -1 if there is no such recording.
   * @throws the errors of `request`.
   */
  async findLastMatchingRecording(
    minRecordingId: number,
    channelFragment: string,
    streamId: number,
    sessionId: number,
    options?: ArchiveWaitOptions,
  ): Promise<number> {
    const fields = { minRecordingId, channel: channelFragment, streamId, sessionId };
    return (await this.request('FindLastMatchingRecordingRequest', fields, options)).relevantId;
  }

  /** The position at which a recording starts. @throws ArchiveError UNKNOWN_RECORDING; the errors of `request`. */
  async getStartPosition(recordingId: number, options?: ArchiveWaitOptions): Promise<number> {
    return (await this.request('StartPositionRequest', { recordingId }, options)).relevantId;
  }

  /** Returns -1 while the recording is active. @throws ArchiveError UNKNOWN_RECORDING; the errors of `request`. */
  async getStopPosition(recordingId: number, options?: ArchiveWaitOptions): Promise<number> {
    return (await this.request('StopPositionRequest', { recordingId }, options)).relevantId;
  }

  /** Returns -1 if the recording is not active. @throws ArchiveError UNKNOWN_RECORDING; the errors of `request`. */
  async getRecordingPosition(recordingId: number, options?: ArchiveWaitOptions): Promise<number> {
    return (await this.request('RecordingPositionRequest', { recordingId }, options)).relevantId;
  }

  /** Works for active and stopped recordings. @throws ArchiveError UNKNOWN_RECORDING; the errors of `request`. */
  async getMaxRecordedPosition(recordingId: number, options?: ArchiveWaitOptions): Promise<number> {
    return (await this.request('MaxRecordedPositionRequest', { recordingId }, options)).relevantId;
  }

  /**
   * The position up to which a recording would survive a power failure of the archive's machine.
   *
   * @throws AeronError ARCHIVE if the archive does not support this request, as is the case with a Java archive.
   */
  getDurablePosition(recordingId: number, options?: ArchiveWaitOptions): Promise<number> {
    return this.#requestNonStandard('DurablePositionRequest', { recordingId }, options);
  }

  /**
   * The position that a recording had at a point in time. All messages recorded after that time come after this
   * position. Where the time index is coarse or missing, some older messages come after it too.
   *
   * @throws the errors of `getDurablePosition`.
   */
  async getPositionAtTime(recordingId: number, time: Date, options?: ArchiveWaitOptions): Promise<number> {
    checkArgument('time', time, Expect.date);
    return await this.#requestNonStandard('PositionAtTimeRequest', { recordingId, timestamp: time.getTime() }, options);
  }

  /**
   * Truncates a stopped recording. An `ArchiveClient` resolves this and other deletions once the files are gone.
   *
   * @returns the number of segment files that the archive deletes.
   * @throws ArchiveError UNKNOWN_RECORDING, ACTIVE_RECORDING; the errors of `request`.
   */
  async truncateRecording(recordingId: number, position: number, options?: ArchiveWaitOptions): Promise<number> {
    return await this.#delete('TruncateRecordingRequest', { recordingId, position }, options);
  }

  /**
   * Deletes a stopped recording.
   *
   * @returns the number of segment files that the archive deletes.
   * @throws the errors of `truncateRecording`.
   */
  async purgeRecording(recordingId: number, options?: ArchiveWaitOptions): Promise<number> {
    return await this.#delete('PurgeRecordingRequest', { recordingId }, options);
  }

  /**
   * Applies the retention limits once, by deleting the oldest data that exceeds them. The files are deleted in the
   * background.
   *
   * @returns the affected recordings.
   * @throws AeronError INVALID_ARGUMENT; ARCHIVE if the archive does not support retention, as is the case with a Java
   *   archive.
   */
  async applyRetention(retention: RetentionOptions, options?: ArchiveWaitOptions): Promise<readonly RetentionResult[]> {
    const fields = retentionFields(retention);
    // First check that the archive supports retention. A request that sets no limits gets an immediate response.
    const withoutLimits = { ...fields, maxAgeMs: NULL_VALUE, maxBytes: NULL_VALUE, maxCount: NULL_VALUE };
    await this.#requestNonStandard('RetentionRequest', withoutLimits, options);
    return (await this.request('RetentionRequest', fields, options)).descriptors;
  }

  /**
   * Detaches segments from the start of a recording, without deleting their files.
   *
   * @param newStartPosition the recording's new start position. It must be the start of a segment.
   * @throws ArchiveError UNKNOWN_RECORDING; the errors of `request`.
   */
  async detachSegments(recordingId: number, newStartPosition: number, options?: ArchiveWaitOptions): Promise<void> {
    await this.request('DetachSegmentsRequest', { recordingId, newStartPosition }, options);
  }

  /** Deletes the files of detached segments. @returns the number of files. @throws the errors of `request`. */
  async deleteDetachedSegments(recordingId: number, options?: ArchiveWaitOptions): Promise<number> {
    return await this.#delete('DeleteDetachedSegmentsRequest', { recordingId }, options);
  }

  /**
   * Deletes segments at the start of a recording.
   *
   * @param newStartPosition the position at which the recording is to start. It must be the start of a segment.
   * @returns the number of deleted segments.
   * @throws ArchiveError UNKNOWN_RECORDING; the errors of `request`.
   */
  async purgeSegments(recordingId: number, newStartPosition: number, options?: ArchiveWaitOptions): Promise<number> {
    return await this.#delete('PurgeSegmentsRequest', { recordingId, newStartPosition }, options);
  }

  /**
   * Adds detached segments to the recording again.
   *
   * @returns the number of attached segments.
   * @throws ArchiveError UNKNOWN_RECORDING; the errors of `request`.
   */
  async attachSegments(recordingId: number, options?: ArchiveWaitOptions): Promise<number> {
    return (await this.request('AttachSegmentsRequest', { recordingId }, options)).relevantId;
  }

  /**
   * Moves all segments of the source recording to the start or the end of the destination recording. One recording must
   * start where the other stops.
   *
   * @returns the number of moved segments.
   * @throws ArchiveError UNKNOWN_RECORDING; the errors of `request`.
   */
  async migrateSegments(srcRecordingId: number, dstRecordingId: number, options?: ArchiveWaitOptions): Promise<number> {
    return (await this.request('MigrateSegmentsRequest', { srcRecordingId, dstRecordingId }, options)).relevantId;
  }

  /** Changes the channel in a recording descriptor. @throws ArchiveError UNKNOWN_RECORDING; the errors of `request`. */
  async updateChannel(recordingId: number, channel: string, options?: ArchiveWaitOptions): Promise<void> {
    await this.request('UpdateChannelRequest', { recordingId, channel }, options);
  }

  /**
   * Makes this archive copy a recording from another archive.
   *
   * @param srcControlChannel the channel on which the source archive accepts clients.
   * @returns the replication id, for `stopReplication` and recording signals.
   * @throws AeronError INVALID_ARGUMENT for mutually exclusive parameters; the errors of `request`.
   */
  async replicate(
    srcRecordingId: number,
    srcControlStreamId: number,
    srcControlChannel: string,
    params: ReplicationParams = {},
    options?: ArchiveWaitOptions,
  ): Promise<number> {
    checkOptions('params', params, REPLICATION_PARAMS);
    if (params.liveDestination !== undefined && params.replicationSessionId !== undefined) {
      throw new AeronError('INVALID_ARGUMENT', 'liveDestination and replicationSessionId are mutually exclusive');
    }
    const fields = { srcRecordingId, srcControlStreamId, srcControlChannel, ...replicationFields(params) };
    return (await this.request('ReplicateRequest2', fields, options)).relevantId;
  }

  /** The data copied so far is kept. @throws ArchiveError UNKNOWN_REPLICATION; the errors of `request`. */
  async stopReplication(replicationId: number, options?: ArchiveWaitOptions): Promise<void> {
    await this.request('StopReplicationRequest', { replicationId }, options);
  }

  /** Like `stopReplication`. @returns false if the replication had already ended. @throws the errors of `request`. */
  async tryStopReplication(replicationId: number, options?: ArchiveWaitOptions): Promise<boolean> {
    return await falseOnErrorCode('UNKNOWN_REPLICATION', this.stopReplication(replicationId, options));
  }

  /**
   * Sends a request that Java Aeron's protocol lacks, followed by a standard request. An archive ignores unknown
   * requests, so if the standard request's response arrives first, the call fails as unsupported.
   */
  async #requestNonStandard<Name extends 'DurablePositionRequest' | 'PositionAtTimeRequest' | 'RetentionRequest'>(
    name: Name,
    fields: Omit<ArchiveRequestFields<Name>, 'correlationId'>,
    options?: ArchiveWaitOptions,
  ): Promise<number> {
    checkNewRequest(name, fields);
    const response = this.request(name, fields, options);
    const unsupportedCheck = this.request('ArchiveIdRequest', {}, options).then(() => {
      throw new AeronError('ARCHIVE', `this request is only supported by an @aeron/archive server: ${name}`);
    });
    return (await Promise.race([response, unsupportedCheck])).relevantId;
  }

  #delete<Name extends ArchiveRequestName>(name: Name, fields: NewRequestFields<Name>, options?: ArchiveWaitOptions) {
    return this[REQUEST_DELETION]((each) => this.request(name, fields, each), options);
  }

  async #stopRecording([target, second, third]: StopRecordingArguments): Promise<unknown> {
    if (typeof target === 'number') {
      return this.request('StopRecordingSubscriptionRequest', { subscriptionId: target }, second as ArchiveWaitOptions);
    }
    if (typeof target === 'string') {
      return this.request('StopRecordingRequest', { channel: target, streamId: second as number }, third);
    }
    checkArgument('subscriptionId', target, Expect.object('an id, a channel or a publication', 'channel', 'sessionId'));
    const channel = ChannelUri.addSessionId(target.channel, target.sessionId);
    return this.request('StopRecordingRequest', { channel, streamId: target.streamId }, second as ArchiveWaitOptions);
  }
}

type NewRequestFields<Name extends ArchiveRequestName> = Omit<ArchiveRequestFields<Name>, 'correlationId'>;

type StopRecordingArguments = [
  target: string | number | Publication,
  second?: number | ArchiveWaitOptions,
  third?: ArchiveWaitOptions,
];

/** Clamps a count to the request's int32 field. */
function clampCount(name: string, count: number): number {
  checkArgument(name, count, Expect.limit(0));
  return Math.min(count, INT32_MAX);
}

async function falseOnErrorCode(errorCode: ArchiveErrorCode, operation: Promise<unknown>): Promise<boolean> {
  try {
    await operation;
    return true;
  } catch (error) {
    if (error instanceof ArchiveError && error.errorCode === errorCode) {
      return false;
    }
    throw error;
  }
}
