// SPDX-License-Identifier: Apache-2.0
/**
 * The requests that a client has made with `startRecording`. Our archive stores them, and keeps them recorded. A Java
 * archive forgets them when it restarts, so the client repeats them. See docs/internals/archive.md#requests-that-hold.
 */

import { ChannelUri, rejectMisspeltParameter } from '@aeron/codecs/internal';
import {
  AeronError,
  isAeronError,
  type MessageText,
  NS_PER_MS,
  toMilliseconds,
  withFields,
} from '@aeron/core/internal';
import { ArchiveError, type ArchiveErrorCode } from '../../common/archive-error.ts';
import { recordingKey, SOURCE_PARAMETER } from '../../common/feed-channel.ts';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import type { ArchiveRequestName } from '../control/archive-proxy.ts';
import type { RequestObserver } from '../control/archive-request.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import { awaitExtension } from '../control/await-extension.ts';
import { checkNotControlStream } from '../control/control-channels.ts';
import { queryUntil } from './await-recorded.ts';
import { RecordingSupervisor } from './recording-supervisor.ts';
import {
  chooseSourceLocation,
  REMOTE_ADVICE,
  type RecordOptions,
  recordFields,
  type SourceLocationName,
  type StartedRecording,
} from './start-recording.ts';

/** The options of `startRecording`. */
export interface StartRecordingOptions extends RecordOptions {
  /** A name by which readers find the stream's recordings. It is the channel's `alias`. */
  readonly name?: string | undefined;
  /**
   * LOCAL for a publisher that uses the archive's media driver, and REMOTE for any other one. By default either is
   * recorded. A Java archive, or `autoStop`, assumes that the publisher uses the media driver of this client.
   */
  readonly sourceLocation?: SourceLocationName | undefined;
}

export const STOP_REQUESTS: readonly ArchiveRequestName[] = [
  'StopRecordingRequest',
  'StopRecordingSubscriptionRequest',
  'StopRecordingByIdentityRequest',
];
export const START_REQUESTS: readonly ArchiveRequestName[] = ['StartRecordingRequest2', 'ExtendRecordingRequest2'];

const NO_PUBLISHER_MS = 10_000;
const FOREVER = Number.POSITIVE_INFINITY;

const keyOf = (channel: string, streamId: number): string => recordingKey(streamId, ChannelUri.parse(channel));
const hasCode = (error: unknown, ...codes: ArchiveErrorCode[]): boolean =>
  error instanceof ArchiveError && codes.includes(error.errorCode);

export class RecordingRequests {
  readonly #client: ArchiveAccess;
  /** Keyed by `recordingKey`. A request stays until the archive has confirmed its end. */
  readonly #requests = new Map<string, RecordingRequest>();

  constructor(client: ArchiveAccess) {
    this.#client = client;
  }

  async start(channel: string, streamId: number, options: StartRecordingOptions): Promise<StartedRecording> {
    rejectMisspeltParameter(channel);
    checkNotControlStream(this.#client.config, channel, streamId);
    const key = keyOf(channel, streamId);
    const onEnded = (): unknown => this.#requests.get(key) === request && this.#requests.delete(key);
    const known = this.#requests.get(key);
    const request =
      known !== undefined && known.endReason === undefined ? known : new RecordingRequest(this.#client, onEnded);
    this.#requests.set(key, request);
    return await request.start({ ...options, channel, streamId });
  }

  /** Sends one of `STOP_REQUESTS`. A restart changes a subscription's id, so a known one is stopped by its channel. */
  async stop<Response>(
    name: ArchiveRequestName,
    fields: object,
    send: (name: ArchiveRequestName, fields: object) => Promise<Response>,
  ): Promise<Response> {
    const { subscriptionId, recordingId, channel, streamId } = fields as Partial<Target & StartedRecording>;
    const isStopped = ({ subscriptionIds, activeIds }: RecordingRequest): boolean =>
      subscriptionIds.has(Number(subscriptionId)) || activeIds.has(Number(recordingId));
    const request =
      channel === undefined
        ? [...this.#requests.values()].findLast(isStopped)
        : this.#requests.get(keyOf(channel, streamId as number));
    if (request === undefined) {
      return await send(name, fields);
    }
    request.endReason ??= new AeronError('CLOSED', 'the recording request was stopped');
    await request.supervisor.attempt;
    try {
      const stream = { channel: request.target.channel, streamId: request.target.streamId };
      const response = await (subscriptionId === undefined ? send(name, fields) : send('StopRecordingRequest', stream));
      request.end(request.endReason);
      return response;
    } catch (error) {
      if (hasCode(error, 'UNKNOWN_SUBSCRIPTION')) {
        request.end(request.endReason);
      }
      throw error;
    }
  }

  /** After a driver restart, a subscription id can recur. It then refers to the new subscription. */
  onSubscribed(subscriptionId: number): void {
    for (const { subscriptionIds } of this.#requests.values()) {
      subscriptionIds.delete(subscriptionId);
    }
  }

  onConnected(): void {
    for (const { supervisor } of this.#requests.values()) {
      supervisor.interrupt({ cause: new AeronError('ARCHIVE_DISCONNECTED', 'lost the connection to the archive') });
    }
  }
}

type Target = StartRecordingOptions & { readonly channel: string; readonly streamId: number };

class RecordingRequest {
  target: Target = { channel: '', streamId: 0 };
  /** The ids that the application may know. */
  readonly subscriptionIds = new Set<number>();
  /** The recordings that have not stopped, as far as this client knows. */
  readonly activeIds = new Set<number>();
  readonly supervisor: RecordingSupervisor;
  endReason: Error | undefined;
  readonly #client: ArchiveAccess;
  readonly #onEnded: () => void;
  /** `observed`: another session has made the request of a Java archive, so no signals arrive. */
  #mode: 'stored' | 'signalled' | 'observed' | undefined;
  #subscriptionId = -1;
  /** The last recording that has started since the application made the request. */
  #started: StartedRecording | undefined;
  /** The message whose signals and errors arrive. */
  #sent: { readonly correlationId: number } | undefined;
  #hasReportedFailure = false;

  constructor(client: ArchiveAccess, onEnded: () => void) {
    this.#client = client;
    this.#onEnded = onEnded;
    this.supervisor = new RecordingSupervisor(client, {
      onInterrupted: () => undefined, // only the attempt shows whether the archive has lost anything
      // Each connection starts the attempts anew.
      isWanted: () => this.#mode !== undefined && this.endReason === undefined && client.isConnected,
      attempt: () => this.#renew().then(() => true),
      onAttemptFailed: (error) => {
        if (!client.isClosed && !isAeronError(error, 'ARCHIVE_DISCONNECTED') && !this.#hasReportedFailure) {
          this.#hasReportedFailure = true;
          const problem = withFields`failed to renew a recording request, so the stream may not be recorded. The client keeps trying: ${error.message}`;
          this.#report(problem, error);
        }
      },
    });
  }

  async start(target: Target): Promise<StartedRecording> {
    const client = this.#client;
    const { platform, errorHandler } = client.config;
    const { signal, timeoutMs = FOREVER, channel, streamId } = target;
    const deadlineNs = platform.clock.nanoTime() + toMilliseconds('timeoutMs', timeoutMs) * NS_PER_MS;
    const limits = () => ({ signal, timeoutMs: Math.max(deadlineNs - platform.clock.nanoTime(), 0) / NS_PER_MS });
    const warn = (): void => errorHandler(new AeronError('NO_PUBLISHER', this.#noPublisherText('The call waits')));
    const timer = platform.scheduler.after(NO_PUBLISHER_MS, warn, false);
    let isNew = false;
    this.target = target;
    try {
      // Stating a request twice does no harm, so it is repeated after a lost connection.
      for (let isStated = false; !isStated;) {
        const session = await client.awaitSession(limits());
        await this.supervisor.attempt;
        try {
          const existingId = await this.#findSubscription(timeoutMs === FOREVER ? { signal } : limits());
          isNew ||= existingId === undefined;
          this.#started = undefined;
          await this.#state(session);
          isStated = true;
        } catch (error) {
          if (!isAeronError(error, 'ARCHIVE_DISCONNECTED')) {
            throw error;
          }
        }
      }
      const started = await this.#awaitRecording(limits());
      this.subscriptionIds.add(started.subscriptionId);
      return started;
    } catch (error) {
      const isOwnEnd = signal?.aborted || platform.clock.nanoTime() >= deadlineNs;
      if (this.#mode === undefined) {
        this.end(error as Error);
      } else if (isNew && isOwnEnd && this.endReason === undefined && !client.isClosed) {
        await client.tryStopRecording(channel, streamId).catch(errorHandler);
      }
      throw error;
    } finally {
      platform.scheduler.cancel(timer);
    }
  }

  end(reason: Error): void {
    this.endReason ??= reason;
    if (this.#sent !== undefined) {
      this.#client.session?.abandon(this.#sent);
    }
    this.#onEnded();
  }

  readonly #observer: RequestObserver = {
    onSignal: ({ signal, recordingId, subscriptionId, position }) => {
      if (signal === 'START') {
        this.activeIds.add(recordingId);
        this.#started = { recordingId, subscriptionId, position };
      } else if (this.activeIds.delete(recordingId) && this.target.autoStop && this.activeIds.size === 0) {
        this.end(new AeronError('CLOSED', 'autoStop has ended the recording request'));
      }
    },
    onAsyncError: (error) => {
      // The first code means that another client has stopped the request.
      if (hasCode(error, 'UNKNOWN_SUBSCRIPTION')) {
        this.end(error);
      } else {
        this.#client.session?.listener.onError?.(error);
      }
    },
  };

  #awaitRecording(limits: ArchiveWaitOptions & { readonly timeoutMs: number }): Promise<StartedRecording> {
    const client = this.#client;
    const timeoutError = (): Error => new AeronError('TIMEOUT', this.#noPublisherText('The call has timed out'));
    const probe = (): StartedRecording | undefined => {
      const closed = client.isClosed ? new AeronError('CLOSED', 'the archive client is closed') : undefined;
      const error = this.endReason ?? closed ?? (client.config.aeron?.isClosed ? client.failure : undefined);
      if (this.#started === undefined && error !== undefined) {
        throw error;
      }
      return this.#started;
    };
    const { channel, streamId } = this.target;
    let fromRecordingId = 0;
    const query = async (): Promise<StartedRecording | undefined> => {
      for await (const each of client.isConnected ? client.recordings({ streamId, fromRecordingId }) : []) {
        const { recordingId, startPosition: position } = each;
        fromRecordingId = recordingId + 1;
        if (each.stopPosition < 0 && keyOf(each.originalChannel, streamId) === keyOf(channel, streamId)) {
          this.#started = { recordingId, subscriptionId: this.#subscriptionId, position };
        }
      }
      return probe();
    };
    return this.#mode === 'observed'
      ? queryUntil(client, query, limits, timeoutError)
      : client.until(probe, limits, timeoutError);
  }

  #noPublisherText(outcome: string): MessageText {
    const { channel, streamId, sourceLocation } = this.target;
    let advice = "Start the publisher. If it uses another media driver, the endpoint must be on the archive's machine";
    if (this.#client.session?.sharesDriver === false) {
      advice = REMOTE_ADVICE;
    } else if (sourceLocation === 'LOCAL' || (sourceLocation === undefined && this.#mode !== 'stored')) {
      advice = "Start the publisher. If it uses another media driver, pass sourceLocation: 'REMOTE'";
    }
    return withFields`the stream to record has no publisher: channel=${channel} streamId=${streamId}. ${outcome}. ${advice}`;
  }

  /** @returns the id of the archive's subscription for the stream, if it has one. */
  async #findSubscription(limits: ArchiveWaitOptions = {}): Promise<number | undefined> {
    const { channel, streamId } = this.target;
    try {
      const all = await this.#client.listRecordingSubscriptions(0, FOREVER, '', streamId, limits);
      const found = all.find((each) => keyOf(each.strippedChannel, streamId) === keyOf(channel, streamId));
      return found && Number(found.subscriptionId);
    } catch (error) {
      if (error instanceof ArchiveError) {
        return undefined; // a client may be allowed to record, but not to list
      }
      throw error;
    }
  }

  /** Asks the archive to store the request. If it can't, or the request has `autoStop`, makes Java's request. */
  async #state(session: ArchiveSession): Promise<void> {
    const { channel, streamId, autoStop, sourceLocation } = this.target;
    const location = sourceLocation ?? chooseSourceLocation(session, channel);
    const uri = ChannelUri.parse(channel);
    uri.put(SOURCE_PARAMETER, sourceLocation ?? (location === 'LOCAL' ? 'ANY' : location));
    if (!autoStop && (await this.#keep(session, uri.toString())) === 'stored') {
      return;
    }
    try {
      const fields = recordFields(channel, streamId, location, { autoStop });
      const response = await this.#client.request('StartRecordingRequest2', fields, this.#observer);
      this.#onStated('signalled', response.relevantId, response);
    } catch (error) {
      const existingId = hasCode(error, 'ACTIVE_SUBSCRIPTION') ? await this.#findSubscription() : undefined;
      if (existingId === undefined) {
        throw error;
      }
      this.#onStated('observed', existingId, this.#sent);
    }
  }

  /** @param channel without `SOURCE_PARAMETER`, the archive creates no request, and only resumes its signals. */
  async #keep(session: ArchiveSession, channel: string): Promise<'stored' | 'withdrawn' | 'unknown'> {
    if (session.archiveId === -1n) {
      return 'unknown'; // the archive is too old even for `ArchiveIdRequest`
    }
    const { streamId } = this.target;
    const keep = session.request('KeepRecordingRequest', { channel, streamId }, this.#observer);
    const task = awaitExtension('AWAIT_ARCHIVE', session, keep, { keepsObserver: true });
    const hasResponse = await this.#client.until(
      () => {
        const step = task.next();
        return step.done ? step.value : undefined;
      },
      { timeoutMs: FOREVER }, // the requests have their own timeout
      () => new AeronError('TIMEOUT', 'the archive did not respond'),
    );
    // The response of release 0.4 is 1, which is never the id of a subscription.
    if (hasResponse && keep.relevantId > 1) {
      this.#onStated('stored', keep.relevantId, keep);
      return 'stored';
    }
    session.abandon(keep);
    if (!hasResponse || keep.relevantId === 1 || hasCode(keep.error, 'GENERIC', 'UNKNOWN_SUBSCRIPTION')) {
      return 'unknown'; // a Java archive ignores the request
    }
    if (hasCode(keep.error, 'UNKNOWN_RECORDING')) {
      return 'withdrawn';
    }
    const problem = 'the archive could not store the recording request. Its log has the cause';
    throw keep.error ?? new ArchiveError('GENERIC', withFields`${problem}: channel=${channel} streamId=${streamId}`);
  }

  #onStated(mode: 'stored' | 'signalled' | 'observed', subscriptionId: number, sent?: { correlationId: number }): void {
    if (this.#sent !== undefined && this.#sent !== sent) {
      this.#client.session?.abandon(this.#sent);
    }
    this.#mode = mode;
    this.#subscriptionId = subscriptionId;
    this.subscriptionIds.add(subscriptionId);
    this.#sent = sent;
    this.#hasReportedFailure = false;
  }

  /** Runs after each reconnection. */
  async #renew(): Promise<void> {
    const client = this.#client;
    const session = client.session as ArchiveSession;
    const [previousId, previous] = [this.#subscriptionId, this.#started];
    const wasActive = previous !== undefined && this.activeIds.has(previous.recordingId);
    this.#sent = undefined;
    this.activeIds.clear();
    const outcome = this.#mode === 'stored' ? await this.#keep(session, this.target.channel) : 'unknown';
    if (outcome === 'withdrawn' || (this.target.autoStop && (await this.#findSubscription()) !== previousId)) {
      const cause = outcome === 'withdrawn' ? 'another client' : 'autoStop';
      return this.end(this.#report(`${cause} ended the recording request while the archive was unreachable`));
    }
    if (outcome === 'unknown') {
      await this.#state(session);
    }
    // A new media driver can give the new subscription the id of the old one.
    const hasStopped = wasActive && ((await client.listRecording(previous.recordingId))?.stopPosition ?? 0) >= 0;
    if (previous !== undefined && (hasStopped || this.#subscriptionId !== previousId)) {
      const problem = 'the recording stopped while the archive was unreachable, so messages may be missing';
      this.#report(`${problem}. The stream continues in a new recording`, undefined, previous);
    }
  }

  #report(problem: MessageText, cause?: Error, recording = this.#started): Error {
    const { channel, streamId } = this.target;
    const details = withFields`channel=${channel} streamId=${streamId} recordingId=${recording?.recordingId ?? 'none'}`;
    const error = new AeronError('NOT_RECORDED', withFields`${problem}: ${details}`, { cause });
    this.#client.config.errorHandler(error);
    return error;
  }
}
