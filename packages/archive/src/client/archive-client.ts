// SPDX-License-Identifier: Apache-2.0
/**
 * A client of one archive for applications that run in the event loop. It stays connected for as long as it is open: if
 * the archive or the media driver is lost, it reconnects, and emits events.
 */

import { Aeron, type Message, type Subscription } from '@aeron/client';
import { ownAeronOptions, SessionRunner, type WaitLimits } from '@aeron/client/internal';
import {
  AeronError,
  checkArgument,
  checkOptions,
  Expect,
  isAeronError,
  NS_PER_MS,
  NULL_COUNTER_ID,
  pickWaitOptions,
  rejectOnThrow,
  toMilliseconds,
  WAIT_OPTIONS,
  withFields,
} from '@aeron/core/internal';
import type { ArchiveError } from '../common/archive-error.ts';
import { RECORDING_NAME, withName } from '../common/recording-names.ts';
import type { StorageSpace } from '../common/storage-space.ts';
import type { RecordingFilter } from './control/archive-access.ts';
import {
  type ArchiveClientConfig,
  type ArchiveClientOptions,
  resolveWithLocalAddress,
} from './control/archive-client-options.ts';
import { ArchiveLink } from './control/archive-link.ts';
import {
  ArchiveOperations,
  type ArchiveWaitOptions,
  type DeletionRequest,
  REQUEST_DELETION,
} from './control/archive-operations.ts';
import type { ArchiveRequestFields, ArchiveRequestName } from './control/archive-proxy.ts';
import type { ArchiveRequest, RequestObserver } from './control/archive-request.ts';
import type { ArchiveSession } from './control/archive-session.ts';
import { awaitDeletion } from './control/await-deletion.ts';
import type { DescriptorOf } from './control/listing-requests.ts';
import type { RecordingDescriptor, RecordingSignalEvent } from './control/recording-descriptor.ts';
import { checkAsyncRequestArgs, requestAsync } from './control/request-async.ts';
import { RunningReplications } from './control/running-replications.ts';
import { SaveQueue } from './following/checkpoint.ts';
import { type ConsumeOptions, Consumer } from './following/consumer.ts';
import {
  checkReplayArguments,
  type RecordingMessagesOptions,
  recordingMessages,
} from './following/recording-messages.ts';
import type { ReplayedRecordings } from './following/replay-selection.ts';
import { extendLatest } from './recording/extend-latest.ts';
import { listRecordings, RECORDING_FILTER_TYPES } from './recording/list-recordings.ts';
import {
  addExtendingPublication,
  addRecordedPublication,
  awaitRecordingStopped,
  checkExtendableChannel,
  type ExtendOptions,
  type RecordedPublication,
  type RecordedPublicationOptions,
} from './recording/recorded-publication.ts';
import {
  AUTO_RECOVER_OPTIONS,
  type AutoRecoverOptions,
  checkPositionWait,
  type PositionWaitOptions,
  RecordedPublications,
  type WatchedPublication,
} from './recording/recorded-publications.ts';
import { RecordedWaits } from './recording/recorded-waits.ts';
import { RecordingPos } from './recording/recording-pos.ts';
import {
  RecordingRequests,
  START_REQUESTS,
  STOP_REQUESTS,
  type StartRecordingOptions,
} from './recording/recording-requests.ts';
import type { RecoveringPublication } from './recording/recovering-publication.ts';
import {
  checkChannelAndStreamId,
  RECORD_OPTIONS,
  SOURCE_LOCATION,
  type StartedRecording,
} from './recording/start-recording.ts';
import {
  isUnwaited,
  UNWAITED_OPTIONS,
  type UnwaitedPublication,
  type UnwaitedRecordingOptions,
} from './recording/unwaited-recording.ts';

/** Read-only requests, which can be retried if the connection is lost while they are pending. */
const READ_ONLY_REQUESTS: readonly ArchiveRequestName[] = [
  'ArchiveIdRequest',
  'DurablePositionRequest',
  'FindLastMatchingRecordingRequest',
  'ListRecordingRequest',
  'ListRecordingsRequest',
  'ListRecordingsForUriRequest',
  'ListRecordingSubscriptionsRequest',
  'MaxRecordedPositionRequest',
  'PositionAtTimeRequest',
  'ReadTimesRequest',
  'RecordingPositionRequest',
  'StartPositionRequest',
  'StopPositionRequest',
];

/** The events of an {@link ArchiveClient}, with the arguments of their listeners. */
export interface ArchiveClientEvents {
  /** A control session was opened. Emitted for the first connection and for every reconnection. */
  connected: [session: ArchiveSession];
  /**
   * The connection to the archive or the media driver was lost. The client tries to reconnect. If this event has no
   * listener, the error handler gets an error instead.
   */
  disconnected: [];
  /** A reconnect attempt failed and will be retried. Without a listener, the error goes to the error handler. */
  connectError: [error: Error];
  recordingSignal: [signal: RecordingSignalEvent];
  /** The archive's disk is almost full, a recording stopped for lack of space, or space is available again. */
  storageSpace: [space: StorageSpace];
  /**
   * An operation failed after the archive had accepted its request, such as a replay that finds corrupt data. Without a
   * listener, the error goes to the error handler.
   */
  requestError: [error: ArchiveError];
}

/** A client of one archive that stays connected for as long as it is open. */
export class ArchiveClient extends ArchiveOperations<ArchiveClientEvents> {
  /** The effective options. */
  readonly config: ArchiveClientConfig;
  readonly #link: ArchiveLink;
  readonly #checkpointSaveQueue = new SaveQueue();
  readonly #runner: SessionRunner;
  readonly #positionWaits = new RecordedWaits(this, () => this.#runner.wake());
  readonly #publications = new RecordedPublications(this, this.#positionWaits);
  readonly #recordingRequests = new RecordingRequests(this);
  readonly #replications = new RunningReplications();
  #connectError: Error | undefined;
  #hasConnected = false;
  /** When the connection was lost. Set only if the loss was reported to the error handler. */
  #disconnectedAtNs: number | undefined;
  #archiveId = -1n;
  #closePromise: Promise<unknown> | undefined;
  #isClosed = false;

  private constructor(config: ArchiveClientConfig, aeron: Aeron) {
    super();
    this.config = config;
    this.#link = new ArchiveLink(aeron, config, {
      onConnected: (session) => this.#onConnected(session),
      onConnectError: (error) => {
        this.#connectError = error;
        // Don't report a failed first connection to the error handler, because `connect` rejects with the error. Don't
        // report timeouts either: they only mean that the archive or the driver is still unreachable.
        const isStillUnreachable = isAeronError(error, 'TIMEOUT') || isAeronError(error, 'DRIVER_TIMEOUT');
        if (!this.emit('connectError', error) && this.#hasConnected && !isStillUnreachable) {
          config.errorHandler(error);
        }
      },
    });
    this.#runner = new SessionRunner(this, config);
  }

  /**
   * Connects to an archive. Waits up to the message timeout for an archive that is still starting.
   *
   * @throws AeronError TIMEOUT, which names the step that did not succeed; ArchiveError if the archive rejects the
   * connection, such as for wrong credentials; ConfigurationError; any error from connecting to the media driver; the
   * abort reason of the signal.
   */
  static async connect(
    options: ArchiveClientOptions & Pick<ArchiveWaitOptions, 'signal'> = {},
  ): Promise<ArchiveClient> {
    const config = await resolveWithLocalAddress(options);
    const { signal } = options;
    const aeron = config.aeron ?? (await Aeron.connect(ownAeronOptions(config, signal)));
    const client = new ArchiveClient(config, aeron);
    try {
      await client.#awaitSession(Number.POSITIVE_INFINITY, signal, () => client.#connectError);
      return client;
    } catch (error) {
      await client.close();
      throw error;
    }
  }

  /** The media driver's client. It is replaced after a driver restart, unless the application supplied it. */
  get aeron(): Aeron {
    return this.#link.aeron;
  }

  /** The unique id of the archive, or -1 if the archive's version is too old to report an id. */
  get archiveId(): bigint {
    return this.#archiveId;
  }

  /** The control session; undefined while there is no connection. */
  get session(): ArchiveSession | undefined {
    return this.#link.session;
  }

  /** Whether there is a control session now. */
  get isConnected(): boolean {
    return this.session !== undefined;
  }

  /** The last `storageSpace` event of this connection. It may have arrived before `connect` resolved. */
  get storageSpace(): StorageSpace | undefined {
    return this.session?.storageSpace;
  }

  /** Whether `close` was called. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /**
   * Makes a request as soon as there is a connection. If the connection is lost before the response arrives, a query is
   * retried, and any other request fails.
   *
   * @throws ArchiveError if the archive rejects it; AeronError TIMEOUT or ARCHIVE_DISCONNECTED, after which it is
   * unknown whether the archive executed the request; CLOSED; the signal's reason.
   */
  override async request<Name extends ArchiveRequestName>(
    name: Name,
    fields: Omit<ArchiveRequestFields<Name>, 'correlationId'>,
    options: ArchiveWaitOptions & RequestObserver = {},
  ): Promise<ArchiveRequest<DescriptorOf<Name>>> {
    checkAsyncRequestArgs(name, fields, options);
    const deadlineNs = this.#deadlineNs(options);
    return await (STOP_REQUESTS.includes(name)
      ? this.#recordingRequests.stop(name, fields, (stopName, stopFields) =>
          this.#send(stopName as Name, stopFields as typeof fields, options, deadlineNs),
        )
      : this.#send(name, fields, options, deadlineNs));
  }

  async #send<Name extends ArchiveRequestName>(
    name: Name,
    fields: Omit<ArchiveRequestFields<Name>, 'correlationId'>,
    options: ArchiveWaitOptions & RequestObserver,
    deadlineNs: number,
  ): Promise<ArchiveRequest<DescriptorOf<Name>>> {
    const { clock } = this.config.platform;
    for (;;) {
      const session = await this.#awaitSession(deadlineNs, options.signal);
      if (session !== this.session) {
        continue; // the session was lost before this call resumed, so nothing was sent
      }
      try {
        const timeoutMs = Math.max((deadlineNs - clock.nanoTime()) / NS_PER_MS, 0);
        const request = requestAsync(session, name, fields, { ...options, timeoutMs });
        this.#runner.wake();
        const response = await request;
        if (START_REQUESTS.includes(name)) {
          this.#recordingRequests.onSubscribed(response.relevantId);
        }
        this.#replications.onResponse(name, response.relevantId);
        return response;
      } catch (error) {
        if (!isAeronError(error, 'ARCHIVE_DISCONNECTED') || !READ_ONLY_REQUESTS.includes(name)) {
          throw error;
        }
      }
    }
  }

  /**
   * Makes the archive record a channel and stream until `stopRecording`, even after this client has closed. Calling it
   * again is no error. After a restart of the archive or a full disk, the stream continues in a new recording, and the
   * error handler is told of the gap. A Java archive needs this client to be open for that.
   *
   * @param options without `timeoutMs`, the call waits for a publisher for as long as that takes, and the error handler
   * gets NO_PUBLISHER after 10 s. A timeout or an abort withdraws the request, unless it existed before the call.
   * @returns the recording, as soon as there is a publisher. It contains everything that is published after that.
   * @throws ArchiveError MAX_RECORDINGS or STORAGE_SPACE for a new request; AeronError TIMEOUT.
   */
  async startRecording(
    channel: string,
    streamId: number,
    options: StartRecordingOptions = {},
  ): Promise<StartedRecording> {
    checkChannelAndStreamId(channel, streamId);
    checkOptions('options', options, { ...RECORD_OPTIONS, sourceLocation: SOURCE_LOCATION, name: RECORDING_NAME });
    return await this.#recordingRequests.start(withName(channel, options.name), streamId, options);
  }

  /**
   * Adds a publication that is recorded from its first message on. Closing the publication stops the recording. If the
   * recording stops first, or the connection to the archive is lost, the publication closes itself. `offerAsync` then
   * fails with NOT_RECORDED, and the error handler gets that error if successfully offered messages may be missing from
   * the recording.
   *
   * @param channel the channel to publish to. If the archive uses another media driver, this is a UDP channel with an
   *   endpoint on the archive's machine.
   * @param options with `extendLatest`, the publication continues the stream's newest recording, if there is one.
   * Racing calls never create two recordings.
   * @throws ArchiveError MAX_RECORDINGS or STORAGE_SPACE, or ACTIVE_RECORDING if a recording to extend does not stop in
   *   time; otherwise as `request` and `Aeron.addPublication`.
   */
  addRecordedPublication(
    channel: string,
    streamId: number,
    options?: RecordedPublicationOptions & { readonly waitForArchive?: true; readonly autoRecover?: false },
  ): Promise<RecordedPublication>;
  /** Adds a publication that outlives its recording. If the archive is down or hangs, it starts without one. */
  addRecordedPublication(
    channel: string,
    streamId: number,
    options: RecordedPublicationOptions &
      UnwaitedRecordingOptions & { readonly autoRecover?: false; readonly extendLatest?: false },
  ): Promise<UnwaitedPublication>;
  /** Adds a publication that continues its recording after a restart of the archive, without losing messages. */
  addRecordedPublication(
    channel: string,
    streamId: number,
    options: RecordedPublicationOptions & AutoRecoverOptions,
  ): Promise<RecordedPublication<RecoveringPublication>>;
  async addRecordedPublication(
    channel: string,
    streamId: number,
    options: RecordedPublicationOptions & UnwaitedRecordingOptions = {},
  ): Promise<RecordedPublication<unknown> | UnwaitedPublication> {
    checkChannelAndStreamId(channel, streamId);
    const types = { ...AUTO_RECOVER_OPTIONS, ...UNWAITED_OPTIONS, extendLatest: Expect.boolean, name: RECORDING_NAME };
    checkOptions('options', options, types);
    const namedChannel = withName(channel, options.name);
    if (isUnwaited(options)) {
      return await this.#publications.addUnwaited(namedChannel, streamId, options);
    }
    if (options.extendLatest || (options as Partial<AutoRecoverOptions>).autoRecover) {
      checkExtendableChannel(channel);
    }
    const add = options.extendLatest ? extendLatest : addRecordedPublication;
    return await this.#publications.add(options as Partial<AutoRecoverOptions>, () =>
      add(this, namedChannel, streamId, pickWaitOptions(options)),
    );
  }

  /**
   * Adds a publication that extends a recording after its last message. This is how a publisher continues after a
   * restart.
   *
   * @throws ArchiveError ACTIVE_RECORDING if the recording does not stop in time, UNKNOWN_RECORDING; AeronError
   * INVALID_ARGUMENT if `channel` has a session id, or another MTU, term length or position than the recording.
   */
  extendRecording(
    recordingId: number,
    options?: ExtendOptions & { readonly autoRecover?: false },
  ): Promise<RecordedPublication>;
  /** Extends a recording with a publication that continues after a restart of the archive, without losing messages. */
  extendRecording(
    recordingId: number,
    options: ExtendOptions & AutoRecoverOptions,
  ): Promise<RecordedPublication<RecoveringPublication>>;
  async extendRecording(recordingId: number, options: ExtendOptions = {}): Promise<RecordedPublication<unknown>> {
    checkArgument('recordingId', recordingId, Expect.safeInteger);
    checkOptions('options', options, { ...AUTO_RECOVER_OPTIONS, channel: Expect.ascii });
    if (options.channel !== undefined) {
      checkExtendableChannel(options.channel);
    }
    const waitOptions = pickWaitOptions(options);
    const extend = async () =>
      addExtendingPublication(this, await awaitRecordingStopped(this, recordingId, waitOptions), {
        ...waitOptions,
        channel: options.channel,
      });
    return await this.#publications.add(options as Partial<AutoRecoverOptions>, extend);
  }

  /**
   * Waits until the archive has written a recording up to a position, such as a position that `offer` returned.
   *
   * @param options without `timeoutMs`, the call may wait for as long as the recording is active.
   * @returns the recorded position.
   * @throws AeronError ARCHIVE if the recording stops before the position, or another publication has continued the
   * recording; ARCHIVE_DISCONNECTED if the connection is lost in the meantime. For a `RecoveringPublication`, the wait
   * continues through an interruption, and fails with NOT_RECORDED if the publication fails.
   */
  awaitRecorded(recordingId: number, position: number, options: PositionWaitOptions = {}): Promise<number> {
    return this.#awaitPosition('recorded', recordingId, position, options);
  }

  /**
   * Like `awaitRecorded`, but waits until the data would survive a power failure of the archive's machine. The call
   * starts a sync immediately, which covers everything recorded so far.
   *
   * @throws AeronError ARCHIVE also if the recording is truncated in the meantime, or if the archive can't report
   * durable positions, as is the case with a Java archive.
   */
  awaitDurable(recordingId: number, position: number, options: PositionWaitOptions = {}): Promise<number> {
    return this.#awaitPosition('durable', recordingId, position, options);
  }

  /**
   * The recordings of the archive, oldest first.
   *
   * for await (const { recordingId, streamId } of archive.recordings({ channel: 'orders' })) …
   *
   * @throws the errors of `request`.
   */
  recordings(filter: RecordingFilter = {}): AsyncGenerator<RecordingDescriptor, undefined> {
    checkOptions('filter', filter, RECORDING_FILTER_TYPES);
    return listRecordings(this, filter);
  }

  /**
   * The messages of a recording, without a gap: any data lost in transit is read again. A list of recordings is merged
   * in the order of `recordingTimeMs`. A name stands for the list of all recordings that have it. With
   * `end: 'never'`, a name or an id follows its feed into newer recordings.
   *
   * ```ts
   * for await (const message of archive.replay(recordingId, { end: 'stopped' })) {
   *   console.log(message.text());
   * }
   * for await (const message of archive.replay([camera, lidar], { from, end, speed: 2 })) {
   *   console.log(message.text());
   * }
   * ```
   *
   * @throws FollowError if the recording does not have the next message; AeronError ARCHIVE_DISCONNECTED if the archive
   * is unavailable for `reconnectTimeoutNs`; ARCHIVE if a list, a speed or a date needs times that the archive does not
   * have, as is the case with a Java archive; ArchiveError MAX_REPLAYS if the archive has no free replay.
   */
  replay(recordingId: ReplayedRecordings, options: RecordingMessagesOptions = {}): AsyncGenerator<Message, undefined> {
    checkReplayArguments(recordingId, options);
    return recordingMessages(this, recordingId, options, { failsAtReplayLimit: true });
  }

  /**
   * Reads the messages of a feed, and waits for more. The consumer's position is stored under `options.name`. Only one
   * consumer with that name can be active at a time.
   *
   * for await (const message of archive.consume('orders', { name: 'billing' })) …
   *
   * @param feed the name of the recordings, or the id of the one to start with.
   */
  consume(feed: number | string, options: ConsumeOptions): Consumer {
    return new Consumer(this, feed, options, this.#checkpointSaveQueue);
  }

  /**
   * Closes the connection, and closes the recorded publications. Also closes the Aeron client, unless the application
   * supplied it. Idempotent.
   *
   * Before closing, it waits until the archive has written all messages of this client's recorded publications, for at
   * most `closeTimeoutNs` of the Aeron client. The error handler gets NOT_DELIVERED for each publication that is not
   * completely written by then, or NOT_RECORDED for a `RecoveringPublication`. It never rejects.
   */
  async close(): Promise<void> {
    const watchedPublications = this.#link.aeron.deliveries.closeTimeoutNs > 0 ? this.#publications.watched : [];
    const { recovering } = this.#publications;
    if (watchedPublications.length + recovering.length > 0) {
      this.#closePromise ??= Promise.all([
        ...watchedPublications.map((each) => this.#closeAndAwaitRecorded(each)),
        ...recovering.map((each) => each.finish()),
      ]);
      await this.#closePromise;
    }
    this.#isClosed = true;
    this.#publications.close();
    this.#link.close();
    this.#positionWaits.close();
    this.#runner.stop();
    await this.#link.closeOwnAeron();
  }

  /** Like `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** @internal Called by the event loop. */
  poll(): number {
    const workCount = this.#link.poll() + this.#positionWaits.poll();
    this.#runner.checkConditions(); // needed here too, because the runner is not the only caller of `poll`
    return workCount;
  }

  /** @internal */
  get failure(): Error | undefined {
    const { aeron, settings, platform } = this.config;
    if (aeron?.isClosed) {
      const cause = aeron.closeReason;
      const text = `not connected to the archive: the Aeron client is closed: ${cause?.message ?? 'closed by the application'}`;
      return new AeronError('ARCHIVE_DISCONNECTED', text, { cause });
    }
    const hasReconnectTimedOut =
      !this.isConnected && platform.clock.nanoTime() - this.#link.lostAtNs >= settings.reconnectTimeoutNs;
    return hasReconnectTimedOut ? this.#notConnectedError() : undefined;
  }

  /** @internal */
  awaitSession(options: ArchiveWaitOptions): Promise<ArchiveSession> {
    return this.#awaitSession(this.#deadlineNs(options), options.signal);
  }

  /** @internal */
  protected override [REQUEST_DELETION](send: DeletionRequest, options: ArchiveWaitOptions = {}): Promise<number> {
    checkOptions('options', options, WAIT_OPTIONS);
    return awaitDeletion(this, send, options);
  }

  /** @internal */
  until<T>(probe: () => T | undefined, limits: WaitLimits, timeoutError: () => Error): Promise<T> {
    return this.#runner.until(probe, limits, timeoutError);
  }

  /** @internal */
  get nextPollNs(): number {
    return this.#link.nextPollNs;
  }

  /** @internal */
  get subscription(): Subscription | undefined {
    return this.session?.subscription;
  }

  /** @internal */
  get isAwaited(): boolean {
    return this.#positionWaits.isAwaited || this.#link.session?.isAwaited === true;
  }

  #awaitPosition(
    durability: 'recorded' | 'durable',
    recordingId: number,
    position: number,
    options: PositionWaitOptions,
  ) {
    const positionReached = rejectOnThrow(() => {
      checkPositionWait(recordingId, position, options);
      return this.#publications.wait(durability, recordingId, position, options);
    });
    return this.aeron.waitSchedule.yielder.settleFairly(positionReached);
  }

  async #closeAndAwaitRecorded({ recordingId, publication, isSettled }: WatchedPublication): Promise<void> {
    const isRemote = this.session?.sharesDriver === false;
    await this.#link.aeron.deliveries.awaitOffers(publication);
    publication.close(); // The publication is closed first, so that no message can follow this position.
    const end = publication.closedPosition;
    if (
      !isSettled() &&
      !(await (isRemote ? this.#awaitAck(recordingId, end) : this.#awaitRecordingCounter(recordingId, end, isSettled)))
    ) {
      const text = withFields`archive client closed with unrecorded messages: recordingId=${recordingId} position=${end}`;
      this.config.errorHandler(new AeronError('NOT_DELIVERED', withFields`${text}. Call awaitRecorded before closing`));
    }
  }

  /** Waits until the recording's position counter reaches `end`, or `isSettled` reports that the stop signal came. */
  async #awaitRecordingCounter(recordingId: number, end: number, isSettled: () => boolean): Promise<boolean> {
    const { aeron } = this.#link;
    const counterId = aeron.isClosed
      ? NULL_COUNTER_ID
      : RecordingPos.findCounterIdByRecording(aeron.countersReader, recordingId, this.#archiveId);
    const isWritten = (): boolean =>
      counterId !== NULL_COUNTER_ID &&
      !aeron.isClosed &&
      aeron.countersReader.getRoundedCounterValue(counterId) >= end &&
      RecordingPos.isActive(aeron.countersReader, counterId, recordingId);
    // Caches the result, because the archive frees the counter soon after the last message.
    let isDone = false;
    await aeron.deliveries.until(() => {
      isDone = isWritten() || isSettled();
      return isDone;
    });
    return isDone;
  }

  /** Waits until the archive acknowledges up to `end`. Also returns true if the recording stopped or was deleted. */
  #awaitAck(recordingId: number, end: number): Promise<boolean> {
    const timeoutMs = this.#link.aeron.deliveries.closeTimeoutNs / NS_PER_MS;
    return this.#positionWaits.wait('recorded', recordingId, end, { timeoutMs }).then(
      () => true,
      (error) => isAeronError(error, 'ARCHIVE'),
    );
  }

  #deadlineNs({ timeoutMs }: ArchiveWaitOptions): number {
    const { platform, settings } = this.config;
    return (
      platform.clock.nanoTime() +
      (timeoutMs === undefined ? settings.messageTimeoutNs : toMilliseconds('timeoutMs', timeoutMs) * NS_PER_MS)
    );
  }

  #onConnected(session: ArchiveSession): void {
    this.#connectError = undefined;
    this.#hasConnected = true;
    this.#archiveId = session.archiveId;
    session.listener = {
      onStorageSpace: (space) => this.emit('storageSpace', space),
      onRecordingSignal: (signal) => {
        this.#replications.onSignal(signal);
        this.emit('recordingSignal', signal);
      },
      onError: (error) => this.#reportRequestError(error),
      onDisconnected: () => {
        if (!this.emit('disconnected')) {
          this.#reportDisconnected(session);
        }
        for (const error of this.#replications.abandon()) {
          this.#reportRequestError(error);
        }
      },
    };
    this.#recordingRequests.onConnected();
    this.emit('connected', session);
    if (this.#disconnectedAtNs !== undefined) {
      const outageMs = Math.round((this.config.platform.clock.nanoTime() - this.#disconnectedAtNs) / 1e6);
      this.#disconnectedAtNs = undefined;
      this.config.errorHandler(
        new AeronError('ARCHIVE_REACHABLE', withFields`reconnected to the archive: outageMs=${outageMs}`),
      );
    }
  }

  #reportRequestError(error: ArchiveError): void {
    if (!this.emit('requestError', error)) {
      this.config.errorHandler(error);
    }
  }

  #reportDisconnected({ lastContactNs }: ArchiveSession): void {
    // An application-supplied Aeron client is not replaced, and has already reported why it closed.
    if (this.config.aeron?.isClosed !== true) {
      // not the current time, because a lost connection is detected seconds later
      this.#disconnectedAtNs = lastContactNs;
      const text = 'lost the connection to the archive. The client reconnects and retries its pending queries';
      const details = withFields`controlRequestChannel=${this.config.settings.controlRequestChannel}`;
      this.config.errorHandler(
        new AeronError('ARCHIVE_DISCONNECTED', withFields`${text}: ${details}`, { category: 'WARN' }),
      );
    }
  }

  /** Waits for a control session. Rejects as soon as the `failure` callback returns an error. */
  #awaitSession(
    deadlineNs: number,
    signal: AbortSignal | undefined,
    failure: () => Error | undefined = () => undefined,
  ): Promise<ArchiveSession> {
    const probe = (): ArchiveSession | undefined => {
      if (this.#isClosed) {
        throw new AeronError('CLOSED', 'the archive client is closed');
      }
      // A call with a timeout ignores `reconnectTimeoutNs`, and waits for a reconnection until its own timeout expires.
      const canFailBeforeDeadline = deadlineNs === Number.POSITIVE_INFINITY || this.config.aeron?.isClosed;
      const error = failure() ?? (canFailBeforeDeadline ? this.failure : undefined);
      if (error !== undefined) {
        throw error;
      }
      return this.#link.session;
    };
    const timeoutMs = (deadlineNs - this.config.platform.clock.nanoTime()) / NS_PER_MS;
    return this.until(probe, { signal, timeoutMs }, () => this.#notConnectedError());
  }

  #notConnectedError(): AeronError {
    const cause = this.#connectError;
    const reason = cause === undefined ? 'the client is reconnecting' : cause.message;
    return new AeronError('ARCHIVE_DISCONNECTED', `not connected to the archive: ${reason}`, { cause });
  }
}
