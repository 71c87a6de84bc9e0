// SPDX-License-Identifier: Apache-2.0
/**
 * A control session with an archive. It sends requests, and matches the archive's responses to those requests. It works
 * only while `poll` is called, and never waits, so it suits any duty cycle. `AeronArchive` polls its session from the
 * event loop.
 */

import type { Aeron, Subscription } from '@aeron/client';
import { ChannelUri } from '@aeron/codecs/internal';
import {
  ControlResponseCode,
  type ControlResponseFlyweight,
  type PositionReportFlyweight,
  type StorageSpaceEventFlyweight,
} from '@aeron/codecs/internal-archive';
import { AeronError, checkArgument, checkOptions, Expect, withFields } from '@aeron/core/internal';
import { hasControlSessionCounter } from '../../common/archive-counters.ts';
import {
  ARCHIVE_ERROR_CODES,
  ArchiveError,
  type ArchiveErrorCode,
  archiveErrorCode,
} from '../../common/archive-error.ts';
import { toCorruption } from '../../common/recording-corruption.ts';
import type { StorageSpace } from '../../common/storage-space.ts';
import type { ArchiveClientConfig } from './archive-client-options.ts';
import type { ArchiveProxy, ArchiveRequestFields, ArchiveRequestName } from './archive-proxy.ts';
import { ControlStream, checkNewRequest } from './archive-proxy.ts';
import {
  ArchiveRequest,
  type ArchiveRequestOptions,
  type RequestObserver,
  SESSION_REQUEST_OPTIONS,
} from './archive-request.ts';
import { ArchiveRequestQueue } from './archive-request-queue.ts';
import { emulateForLegacyArchive, requiredVersion } from './legacy-archives.ts';
import { type DescriptorOf, maxDescriptorCount } from './listing-requests.ts';
import { copyDescriptor, type RecordingSignalEvent, signalEventOf } from './recording-descriptor.ts';
import { retentionResultOf } from './retention.ts';

/** Receives the archive's unsolicited messages. */
export interface ArchiveSessionListener {
  /** The state of a recording that this client requested has changed. */
  onRecordingSignal?(signal: RecordingSignalEvent): void;
  /** An operation failed after the archive had accepted its request. `error.correlationId` identifies the request. */
  onError?(error: ArchiveError): void;
  /** The archive's disk is almost full, a recording stopped for lack of space, or space is available again. */
  onStorageSpace?(space: StorageSpace): void;
  /** The connection was lost, or the archive closed the session. */
  onDisconnected?(): void;
}

/** An open control session. It sends requests, and completes them when it is polled. */
export class ArchiveSession {
  readonly aeron: Aeron;
  readonly config: ArchiveClientConfig;
  readonly proxy: ArchiveProxy;
  listener: ArchiveSessionListener = {};
  /** Id of the archive; -1 if the archive is too old to report its id. `AsyncConnect` sets it. */
  archiveId = -1n;
  /** Semantic version of the archive's protocol. `AsyncConnect` sets it. */
  archiveVersion = 0;
  readonly #responseStream: ControlStream;
  readonly #requestQueue: ArchiveRequestQueue;
  /** Maps each replication id to the correlation id of its request, because signals carry only the replication id. */
  readonly #requestIdByReplicationId = new Map<number | bigint, number | bigint>();
  /** Keyed by correlation id. */
  readonly #requestObservers = new Map<number | bigint, RequestObserver>();
  #storageSpace: StorageSpace | undefined;
  #isSameDriver: boolean | undefined;
  #lastContactNs: number;
  #state: 'CONNECTED' | 'DISCONNECTED' | 'CLOSED' = 'CONNECTED';

  /**
   * @param streams the proxy for requests and the subscription for responses. The session closes both.
   * @internal
   */
  constructor(
    aeron: Aeron,
    config: ArchiveClientConfig,
    { proxy, subscription }: { readonly proxy: ArchiveProxy; readonly subscription: Subscription },
  ) {
    this.aeron = aeron;
    this.#lastContactNs = config.platform.clock.nanoTime();
    this.config = config;
    this.proxy = proxy;
    const { messageRetryAttempts = Number.POSITIVE_INFINITY } = config.settings;
    this.#requestQueue = new ArchiveRequestQueue(config.platform.clock, messageRetryAttempts);
    const isForThisSession = (message: { readonly controlSessionId: number }) =>
      message.controlSessionId === this.controlSessionId;
    this.#responseStream = new ControlStream(subscription, {
      ControlResponse: (message) => isForThisSession(message) && this.#onResponse(message),
      RecordingDescriptor: (message) =>
        isForThisSession(message) && this.#onDescriptor(message.correlationId, copyDescriptor(message)),
      RecordingSubscriptionDescriptor: (message) =>
        isForThisSession(message) && this.#onDescriptor(message.correlationId, copyDescriptor(message)),
      RetentionResult: (message) =>
        isForThisSession(message) && this.#onDescriptor(message.correlationId, retentionResultOf(message)),
      RecordingCorruption: (message) =>
        isForThisSession(message) && this.#onDescriptor(message.correlationId, toCorruption(message)),
      FileChunk: (message) =>
        isForThisSession(message) && this.#onDescriptor(message.correlationId, new Uint8Array(message.payload)),
      PositionReport: (message) => isForThisSession(message) && this.#onPositionReport(message),
      StorageSpaceEvent: (message) => isForThisSession(message) && this.#onStorageSpace(message),
      RecordingSignalEvent: (message) => isForThisSession(message) && this.#onSignal(signalEventOf(message)),
    });
  }

  /** Identifies the session at the archive. */
  get controlSessionId(): number {
    return this.proxy.controlSessionId;
  }

  /** DISCONNECTED when the connection is lost or the archive closes it, CLOSED after `close`. Both are final. */
  get state(): 'CONNECTED' | 'DISCONNECTED' | 'CLOSED' {
    return this.#state;
  }

  /** The archive's latest report on its free disk space. Undefined if it has never reported a problem. */
  get storageSpace(): StorageSpace | undefined {
    return this.#storageSpace;
  }

  /** @internal Whether the archive is known to use the media driver of this client. */
  get sharesDriver(): boolean {
    this.#isSameDriver ??=
      ChannelUri.parse(this.config.channels.request).isIpc ||
      hasControlSessionCounter(this.aeron.countersReader, this.controlSessionId, this.archiveId);
    return this.#isSameDriver;
  }

  /** @internal The monotonic time at which the last message from the archive arrived. Pings count too. */
  get lastContactNs(): number {
    return this.#lastContactNs;
  }

  /** Whether any request is pending. @internal */
  get isAwaited(): boolean {
    return this.#requestQueue.count > 0;
  }

  /** @internal The time by which `poll` must be called even if nothing wakes the thread. */
  get nextPollNs(): number {
    return this.#requestQueue.nextPollNs;
  }

  /** @internal The subscription for responses. */
  get subscription(): Subscription {
    return this.#responseStream.subscription;
  }

  /**
   * Makes a request. It is sent immediately if possible, and otherwise by `poll`.
   *
   * @returns the request, which a later call of `poll` completes.
   * @throws AeronError INVALID_ARGUMENT for a field that the request can't hold.
   */
  request<Name extends ArchiveRequestName>(
    name: Name,
    fields: Omit<ArchiveRequestFields<Name>, 'correlationId'>,
    options: ArchiveRequestOptions = {},
  ): ArchiveRequest<DescriptorOf<Name>> {
    checkNewRequest(name, fields);
    checkOptions('options', options, SESSION_REQUEST_OPTIONS);
    const correlationId = this.aeron.nextCorrelationId();
    const { proxy = this.proxy } = options;
    const request = new ArchiveRequest<DescriptorOf<Name>>(name, correlationId, options.onDone);
    const allFields = { ...fields, correlationId } as unknown as ArchiveRequestFields<Name>;
    const remainingCount = maxDescriptorCount(name, allFields);
    if ((options.onAsyncError ?? options.onSignal ?? options.onDisconnected) !== undefined) {
      this.#requestObservers.set(correlationId, options);
    }
    if (this.#state !== 'CONNECTED') {
      request.fail(this.#disconnectedError(request));
    } else if (this.archiveVersion < requiredVersion(name, fields)) {
      emulateForLegacyArchive(this, request, fields, options.timeoutNs);
    } else if (remainingCount === 0) {
      request.succeed(0n); // an archive never responds to a request to list zero entries
    } else {
      this.#requestQueue.add({
        request: request as ArchiveRequest<unknown>,
        offer: () => proxy.offer(name, allFields),
        timeoutNs: options.timeoutNs ?? this.config.settings.messageTimeoutNs,
        remainingCount,
      });
      this.#requestQueue.send();
    }
    return request;
  }

  /** Stops tracking a request. This does not undo anything that the archive has done for the request. */
  abandon(request: { readonly correlationId: number }): void {
    checkArgument('request', request, Expect.object('a request', 'correlationId'));
    const { correlationId } = request;
    checkArgument('correlationId', correlationId, Expect.safeInteger);
    this.#requestQueue.remove(correlationId);
    this.#requestObservers.delete(correlationId);
    for (const [replicationId, requestId] of this.#requestIdByReplicationId) {
      if (requestId === correlationId) {
        this.#requestIdByReplicationId.delete(replicationId);
      }
    }
  }

  /** Sends waiting requests and reads what the archive has sent. @returns the work count; 0 means idle. */
  poll(): number {
    if (this.#state !== 'CONNECTED') {
      return 0;
    }
    const sentCount = this.#requestQueue.send();
    const fragmentCount = this.#responseStream.poll();
    if (fragmentCount > 0) {
      this.#lastContactNs = this.config.platform.clock.nanoTime();
    }
    if (!this.#responseStream.subscription.isConnected) {
      this.markLost();
    }
    this.#requestQueue.expire();
    return sentCount + fragmentCount;
  }

  /** @internal Marks the session as disconnected, and fails its pending requests. */
  markLost(): void {
    this.#state = 'DISCONNECTED';
    for (const observer of this.#requestObservers.values()) {
      observer.onDisconnected?.();
    }
    this.#requestQueue.failAll((request) => this.#disconnectedError(request));
    this.listener.onDisconnected?.();
  }

  /** Asks the archive to close the session, and closes the request and response streams. Idempotent. */
  close(): void {
    if (this.#state === 'CLOSED') {
      return;
    }
    if (this.#state === 'CONNECTED') {
      this.proxy.offer('CloseSessionRequest', {});
    }
    this.#state = 'CLOSED';
    this.#requestQueue.failAll((request) => this.#disconnectedError(request));
    this.proxy.publication.close();
    this.#responseStream.subscription.close();
  }

  #onSignal(signal: RecordingSignalEvent): void {
    this.#observerFor(signal.correlationId)?.onSignal?.(signal);
    this.listener.onRecordingSignal?.(signal);
  }

  /** The archive repeats its storage space event, so the listener is called only when something has changed. */
  #onStorageSpace(message: StorageSpaceEventFlyweight): void {
    const { controlSessionId, ...space } = message.toObject();
    if (
      space.isLow !== this.#storageSpace?.isLow ||
      space.failedRecordingCount !== this.#storageSpace.failedRecordingCount
    ) {
      this.#storageSpace = space;
      this.listener.onStorageSpace?.(space);
    }
  }

  #onResponse(message: ControlResponseFlyweight): void {
    const { correlationId, code } = message;
    const pending = this.#requestQueue.find(correlationId);
    if (pending === undefined) {
      if (code === ControlResponseCode.ERROR) {
        const error = toArchiveError(
          message,
          archiveErrorCode(message.relevantId),
          'request was accepted but failed later',
        );
        (this.#observerFor(correlationId)?.onAsyncError ?? this.listener.onError)?.(error);
      }
      return; // ignore any other unexpected response, such as a duplicate connect response
    }
    const { request, remainingCount } = pending;
    this.#requestQueue.remove(correlationId);
    if (code === ControlResponseCode.OK) {
      if (request.name.includes('ReplicateRequest') && this.#requestObservers.has(correlationId)) {
        this.#requestIdByReplicationId.set(message.relevantId, correlationId);
      }
      request.succeed(message.relevantIdExact);
    } else if (code === ControlResponseCode.ERROR) {
      request.fail(toArchiveError(message, archiveErrorCode(message.relevantId), request.operation));
    } else if (Number.isFinite(remainingCount)) {
      request.succeed(0n); // a listing ended with fewer results than were requested
    } else {
      const isUnknownRecording = code === ControlResponseCode.RECORDING_UNKNOWN;
      request.fail(
        toArchiveError(message, isUnknownRecording ? 'UNKNOWN_RECORDING' : 'UNKNOWN_SUBSCRIPTION', request.operation),
      );
    }
  }

  #onPositionReport(message: PositionReportFlyweight): void {
    const { controlSessionId, correlationId, ...report } = message.toObject();
    const request = this.#requestQueue.find(correlationId)?.request;
    if (request?.name === 'AwaitPositionRequest') {
      this.#requestQueue.remove(correlationId);
      request.descriptors.push(report);
      request.succeed(0n);
    }
  }

  #observerFor(id: number | bigint): RequestObserver | undefined {
    return this.#requestObservers.get(this.#requestIdByReplicationId.get(id) ?? id);
  }

  #onDescriptor(correlationId: number | bigint, descriptor: unknown): void {
    const pending = this.#requestQueue.find(correlationId);
    if (pending?.remainingCount === undefined) {
      return;
    }
    pending.request.descriptors.push(descriptor);
    pending.remainingCount--;
    if (pending.remainingCount > 0) {
      this.#requestQueue.extendDeadline(correlationId);
    } else {
      this.#requestQueue.remove(correlationId);
      pending.request.succeed(0n);
    }
  }

  #disconnectedError({ operation }: ArchiveRequest<unknown>): AeronError {
    const { controlRequestChannel } = this.config.settings;
    const details = withFields`controlRequestChannel=${controlRequestChannel} controlSessionId=${this.controlSessionId}`;
    const cause = this.aeron.closeReason;
    return this.#state === 'CLOSED'
      ? new AeronError('CLOSED', withFields`${operation}: the archive client is closed: ${details}`)
      : new AeronError(
          'ARCHIVE_DISCONNECTED',
          withFields`${operation}: lost the connection to the archive: ${details}${cause ? `: ${cause.message}` : ''}`,
          { cause },
        );
  }
}

function toArchiveError(
  message: ControlResponseFlyweight,
  errorCode: ArchiveErrorCode,
  operation: string,
): ArchiveError {
  const { correlationId, errorMessage, relevantId } = message;
  const text = errorMessage === '' ? `${errorCode} ${relevantId}` : errorMessage;
  const errorDefinition = ARCHIVE_ERROR_CODES[errorCode];
  const advice = 'advice' in errorDefinition ? `. ${errorDefinition.advice}` : '';
  return new ArchiveError(errorCode, withFields`${operation}: ${text}: correlationId=${correlationId}${advice}`, {
    correlationId,
  });
}
