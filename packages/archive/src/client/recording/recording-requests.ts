// SPDX-License-Identifier: Apache-2.0
/**
 * The streams that a client has asked the archive to record with `startRecording`. An archive forgets these requests
 * when it restarts, so the client renews them after each reconnection, and reports the gap.
 */

import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError, isAeronError, type MessageText, toError, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { recordingKey } from '../../common/feed-channel.ts';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import type { ArchiveRequestName } from '../control/archive-proxy.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import type { RecordingSignalEvent } from '../control/recording-descriptor.ts';
import {
  chooseSourceLocation,
  notStartedError,
  type RecordOptions,
  type RecordTarget,
  recordFields,
  type StartedRecording,
  startRecording,
  startTimeoutMs,
} from './start-recording.ts';

interface RecordingRequest {
  readonly target: RecordTarget;
  readonly isAutoStop: boolean;
  /** The id that the application knows. It stays valid for `stopRecording` after a renewal. */
  originalSubscriptionId: number;
  subscriptionId: number;
  /** The recordings of the current subscription that have not stopped, as far as this client knows. */
  readonly activeRecordings: Map<number, StartedRecording>;
  /** The last recording that started. */
  lastRecordingId: number;
  /** Settles when the renewals so far are done. It never rejects. */
  renewal: Promise<void>;
  /** Whether the request was renewed, and the application has not repeated its `startRecording` since. */
  isRenewed: boolean;
}

/** The fields by which the stop requests select what to stop. */
interface StopFields {
  readonly subscriptionId?: number | bigint;
  readonly recordingId?: number | bigint;
  readonly channel?: string;
  readonly streamId?: number;
}

export const STOP_REQUESTS: readonly ArchiveRequestName[] = [
  'StopRecordingRequest',
  'StopRecordingSubscriptionRequest',
  'StopRecordingByIdentityRequest',
];

export const START_REQUESTS: readonly ArchiveRequestName[] = ['StartRecordingRequest2', 'ExtendRecordingRequest2'];

export class RecordingRequests {
  readonly #client: ArchiveAccess;
  /** Keyed by `recordingKey`, by which the archive detects duplicates. */
  readonly #requests = new Map<string, RecordingRequest>();

  constructor(client: ArchiveAccess) {
    this.#client = client;
  }

  async start(target: RecordTarget, options: RecordOptions): Promise<StartedRecording> {
    const key = recordingKey(target.streamId, ChannelUri.parse(target.channel));
    const existing = this.#requests.get(key);
    if (existing !== undefined) {
      // An application may repeat its call after a reconnection. That call takes over the renewed request.
      await this.#client.awaitSession(options);
      await existing.renewal;
      if (existing.isRenewed && this.#requests.get(key) === existing) {
        existing.isRenewed = false;
        if (existing.target.channel === target.channel && !options.autoStop) {
          return await this.#awaitRecording(existing, options);
        }
        await this.#client.tryStopRecording(existing.originalSubscriptionId);
      }
    }
    const started = await startRecording(this.#client, target, options);
    const { subscriptionId, recordingId } = started;
    this.#requests.set(key, {
      target,
      isAutoStop: options.autoStop === true,
      originalSubscriptionId: subscriptionId,
      subscriptionId,
      activeRecordings: new Map([[recordingId, started]]),
      lastRecordingId: recordingId,
      renewal: Promise.resolve(),
      isRenewed: false,
    });
    return started;
  }

  /**
   * Forgets the request that one of `STOP_REQUESTS` ends.
   *
   * @returns the fields to send, with the current subscription id.
   */
  async onStop<Fields extends object>(fields: Fields): Promise<Fields> {
    const { subscriptionId, recordingId, channel, streamId = 0 } = fields as StopFields;
    const stoppedKey = channel === undefined ? undefined : recordingKey(streamId, ChannelUri.parse(channel));
    const found = [...this.#requests].findLast(
      ([key, request]) =>
        key === stoppedKey ||
        [request.originalSubscriptionId, request.subscriptionId].includes(Number(subscriptionId)) ||
        request.activeRecordings.has(Number(recordingId)),
    );
    if (found === undefined) {
      return fields;
    }
    const [key, request] = found;
    this.#requests.delete(key);
    await request.renewal;
    return subscriptionId === undefined ? fields : { ...fields, subscriptionId: request.subscriptionId };
  }

  /** After a driver restart, a subscription id can recur. It then refers to the new subscription. */
  onSubscribed(subscriptionId: number): void {
    for (const request of this.#requests.values()) {
      if (request.originalSubscriptionId === subscriptionId && request.subscriptionId !== subscriptionId) {
        request.originalSubscriptionId = request.subscriptionId;
      }
    }
  }

  onSignal({ signal, subscriptionId, recordingId, position }: RecordingSignalEvent): void {
    for (const [key, request] of this.#requests) {
      if (signal === 'START' && request.subscriptionId === subscriptionId) {
        request.activeRecordings.set(recordingId, { recordingId, subscriptionId, position });
        request.lastRecordingId = recordingId;
      } else if (signal === 'STOP' && request.activeRecordings.delete(recordingId) && request.isAutoStop) {
        this.#requests.delete(key);
      }
    }
  }

  onConnected(session: ArchiveSession): void {
    for (const [key, request] of this.#requests) {
      request.renewal = request.renewal
        .then(() => this.#renew(key, request, session))
        .catch((error) => this.#onRenewalFailed(request, toError(error)));
    }
  }

  async #renew(key: string, request: RecordingRequest, session: ArchiveSession): Promise<void> {
    const client = this.#client;
    const { channel, streamId, sourceLocation = chooseSourceLocation(session, channel) } = request.target;
    if (client.session !== session) {
      return;
    }
    const subscriptions = await client.listRecordingSubscriptions(0, Number.POSITIVE_INFINITY, '', streamId);
    const current = subscriptions.find(
      (each) => recordingKey(streamId, ChannelUri.parse(each.strippedChannel)) === key,
    );
    if (
      this.#requests.get(key) !== request ||
      subscriptions.some((each) => Number(each.subscriptionId) === request.subscriptionId)
    ) {
      return; // either the application has stopped the recording, or only the connection was lost
    }
    request.activeRecordings.clear();
    if (request.isAutoStop) {
      this.#requests.delete(key);
      this.#report(request, 'the recording stopped while the archive was unreachable, and autoStop ended its request');
      return;
    }
    const gap = 'the archive lost a recording request, so messages since then are not recorded';
    const { lastRecordingId } = request;
    try {
      // The id is set by the first signal too, because that signal can arrive before the response is awaited.
      const onSignal = (signal: RecordingSignalEvent): void => {
        request.subscriptionId = signal.subscriptionId;
      };
      const fields = recordFields(channel, streamId, sourceLocation, {});
      const response = await client.request('StartRecordingRequest2', fields, { onSignal });
      session.abandon(response);
      request.subscriptionId = response.relevantId;
      request.isRenewed = true;
    } catch (error) {
      if (!(error instanceof ArchiveError && error.errorCode === 'ACTIVE_SUBSCRIPTION')) {
        throw error;
      }
      // Another client has renewed the request.
      request.subscriptionId = Number(current?.subscriptionId ?? request.subscriptionId);
    }
    this.#report({ ...request, lastRecordingId }, `${gap}. The stream continues in a new recording`);
  }

  #onRenewalFailed(request: RecordingRequest, cause: Error): void {
    // After a disconnection, the next connection tries again.
    if (!this.#client.isClosed && !isAeronError(cause, 'ARCHIVE_DISCONNECTED')) {
      const problem = withFields`failed to renew a recording request, so the stream may not be recorded. Call startRecording again: ${cause.message}`;
      this.#report(request, problem, cause);
    }
  }

  #report({ target, lastRecordingId }: RecordingRequest, problem: MessageText, cause?: Error): void {
    const details = withFields`channel=${target.channel} streamId=${target.streamId} recordingId=${lastRecordingId}`;
    this.#client.config.errorHandler(new AeronError('NOT_RECORDED', withFields`${problem}: ${details}`, { cause }));
  }

  async #awaitRecording(request: RecordingRequest, options: ArchiveWaitOptions): Promise<StartedRecording> {
    const client = this.#client;
    const timeoutMs = startTimeoutMs(client, options);
    const started = await client.until(
      () => request.activeRecordings.values().next().value,
      { signal: options.signal, timeoutMs },
      () => notStartedError(client, client.isConnected, request.target, timeoutMs),
    );
    request.originalSubscriptionId = started.subscriptionId;
    return started;
  }
}
