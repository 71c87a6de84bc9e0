// SPDX-License-Identifier: Apache-2.0
/**
 * A client of one archive, with one control session. The event loop polls the session, so the session lives as long as
 * the process, even if the application rarely uses it. Once the archive is disconnected, the client is unusable.
 * Connect a new client then, or use `ArchiveClient`, which reconnects automatically.
 */

import { Aeron, type ConcurrentPublication, type ExclusivePublication } from '@aeron/client';
import { ownAeronOptions, pollUntil, SessionRunner, untilConnected } from '@aeron/client/internal';
import { ChannelUri, NULL_VALUE } from '@aeron/codecs/internal';
import {
  checkArgument,
  checkOptions,
  Expect,
  INT32_MAX,
  NS_PER_MS,
  pickWaitOptions,
  type Task,
  toMilliseconds,
  WAIT_OPTIONS,
  withFields,
  withTimeout,
} from '@aeron/core/internal';
import { ArchiveError } from '../common/archive-error.ts';
import { segmentBasePosition } from '../common/segment-files.ts';
import type { StorageSpace } from '../common/storage-space.ts';
import { type ArchiveClientOptions, resolveArchiveConnectOptions } from './control/archive-client-options.ts';
import type { ArchiveClientSettings } from './control/archive-client-settings.ts';
import { ArchiveOperations, type ArchiveWaitOptions } from './control/archive-operations.ts';
import type { ArchiveRequestFields, ArchiveRequestName } from './control/archive-proxy.ts';
import type { ArchiveRequest, RequestObserver } from './control/archive-request.ts';
import type { ArchiveSession } from './control/archive-session.ts';
import { AsyncConnect } from './control/async-connect.ts';
import type { DescriptorOf } from './control/listing-requests.ts';
import type { RecordingSignalEvent } from './control/recording-descriptor.ts';
import {
  REPLAY_ALL_AND_FOLLOW,
  REPLAY_ALL_AND_STOP,
  REPLAY_PARAMS,
  type ReplayParams,
  replayFields,
  replayRequestName,
} from './control/replay-params.ts';
import { requestAsync } from './control/request-async.ts';
import { checkReplayChannel } from './following/replay-channel.ts';
import {
  RECORD_OPTIONS,
  type RecordOptions,
  recordFields,
  SOURCE_LOCATION,
  type SourceLocationName,
} from './recording/start-recording.ts';
import { openReplay, type ReplayTarget, startResponseReplay } from './replay/open-replay.ts';
import type { Replay } from './replay/replay.ts';

/** Whether the publisher of a recorded stream uses the archive's media driver or another one. */
export const SourceLocation = {
  /** The publisher uses the archive's media driver. */
  LOCAL: 'LOCAL',
  /** The publisher uses another media driver. */
  REMOTE: 'REMOTE',
} as const satisfies { [Name in SourceLocationName]: Name };

/** The events of an {@link AeronArchive}, with the arguments of their listeners. */
export interface AeronArchiveEvents {
  recordingSignal: [signal: RecordingSignalEvent];
  /** The archive's disk is almost full, a recording stopped for lack of space, or space is available again. */
  storageSpace: [space: StorageSpace];
  /**
   * An operation failed after the archive had accepted its request, such as a replay that finds corrupt data. Without a
   * listener, the error goes to the error handler.
   */
  requestError: [error: ArchiveError];
  /** The connection to the archive was lost. All further operations fail. */
  disconnected: [];
}

/**
 * A client with one control session, as in Java Aeron. It does not reconnect; `ArchiveClient` does.
 *
 * @source aeron-archive/AeronArchive
 */
export class AeronArchive extends ArchiveOperations<AeronArchiveEvents> {
  /** The stop time of a recording that is still active. */
  static readonly NULL_TIMESTAMP = NULL_VALUE;
  /** Means that no position is specified. A replay then begins at the start of the recording. */
  static readonly NULL_POSITION = NULL_VALUE;
  /** Means that no length is specified. A replay then continues while the recording grows. */
  static readonly NULL_LENGTH = NULL_VALUE;
  /** The length of a replay that continues while the recording grows. */
  static readonly REPLAY_ALL_AND_FOLLOW = REPLAY_ALL_AND_FOLLOW;
  /** The length of a replay that ends at the current end of the recording. */
  static readonly REPLAY_ALL_AND_STOP = REPLAY_ALL_AND_STOP;

  readonly #session: ArchiveSession;
  readonly #runner: SessionRunner;
  readonly #ownsAeron: boolean;

  private constructor(session: ArchiveSession) {
    super();
    this.#session = session;
    this.#runner = new SessionRunner(session, session.config);
    this.#ownsAeron = session.config.aeron === undefined;
    session.listener = {
      onStorageSpace: (space) => this.emit('storageSpace', space),
      onRecordingSignal: (signal) => this.emit('recordingSignal', signal),
      onError: (error) => this.emit('requestError', error) || session.config.errorHandler(error),
      onDisconnected: () => {
        this.#runner.stop();
        this.emit('disconnected');
      },
    };
  }

  /**
   * Connects to an archive. Waits up to the message timeout for an archive that is still starting.
   *
   * @throws AeronError TIMEOUT, which names the step that did not succeed; ArchiveError if the archive rejects the
   * connection, such as for wrong credentials; ConfigurationError; any error from connecting to the media driver; the
   * abort reason of the signal.
   */
  static async connect(options: ArchiveClientOptions & Pick<ArchiveWaitOptions, 'signal'> = {}): Promise<AeronArchive> {
    const config = resolveArchiveConnectOptions(options);
    const { signal } = options;
    const aeron = config.aeron ?? (await Aeron.connect(ownAeronOptions(config, signal)));
    const asyncConnect = new AsyncConnect(aeron, config);
    try {
      return new AeronArchive(await untilConnected(aeron, config, asyncConnect, signal));
    } catch (error) {
      asyncConnect.close();
      if (config.aeron === undefined) {
        await aeron.close();
      }
      throw error;
    }
  }

  /** Returns the start position of the segment file that contains `position`. You can pass it to `purgeSegments`. */
  static segmentFileBasePosition(
    startPosition: number,
    position: number,
    termBufferLength: number,
    segmentFileLength: number,
  ): number {
    checkArgument('startPosition', startPosition, Expect.nonNegativeInteger);
    checkArgument('position', position, Expect.nonNegativeInteger);
    checkArgument('termBufferLength', termBufferLength, Expect.integer(1, INT32_MAX));
    checkArgument('segmentFileLength', segmentFileLength, Expect.integer(1, INT32_MAX));
    return segmentBasePosition({ startPosition, termBufferLength, segmentFileLength }, position);
  }

  /** CONNECTED, or DISCONNECTED once the connection is lost. CLOSED after `close` or a request while disconnected. */
  get state(): ArchiveSession['state'] {
    return this.#session.state;
  }

  /** The control session, for `ReplayMerge` and for applications that poll it in their own duty cycle. */
  get session(): ArchiveSession {
    return this.#session;
  }

  /** The effective settings. */
  get settings(): ArchiveClientSettings {
    return this.#session.config.settings;
  }

  /** The client of the media driver that this archive client uses. */
  get aeron(): Aeron {
    return this.#session.aeron;
  }

  /** The unique id of the archive, or -1 if the archive's version is too old to report an id. */
  get archiveId(): bigint {
    return this.#session.archiveId;
  }

  /** Identifies this client at the archive. */
  get controlSessionId(): number {
    return this.#session.controlSessionId;
  }

  override request<Name extends ArchiveRequestName>(
    name: Name,
    fields: Omit<ArchiveRequestFields<Name>, 'correlationId'>,
    options: ArchiveWaitOptions & RequestObserver = {},
  ): Promise<ArchiveRequest<DescriptorOf<Name>>> {
    const request = requestAsync(this.#session, name, fields, options);
    this.#runner.wake();
    this.#closeIfDisconnected();
    return this.aeron.waitSchedule.yielder.settleFairly(request);
  }

  /**
   * Makes the archive record a channel and stream from now on, whenever it has a publisher.
   *
   * @param sourceLocation LOCAL if the publisher uses the archive's media driver, else REMOTE.
   * @returns the id of the archive's subscription, for `stopRecording`. The recording itself starts when there is a
   *   publisher.
   * @throws ArchiveError ACTIVE_SUBSCRIPTION, MAX_RECORDINGS, STORAGE_SPACE, and the errors of `request`.
   */
  async startRecording(
    channel: string,
    streamId: number,
    sourceLocation: SourceLocationName,
    autoStopOrOptions: boolean | RecordOptions = {},
  ): Promise<number> {
    const options = recordOptionsOf(sourceLocation, autoStopOrOptions);
    const fields = recordFields(channel, streamId, sourceLocation, options);
    return (await this.request('StartRecordingRequest2', fields, pickWaitOptions(options))).relevantId;
  }

  /**
   * Like `startRecording`, but appends to a recording that has stopped. The publication must have the recording's
   * stream id, term length, MTU and initial term id, and must start at the recording's stop position. Otherwise
   * `requestError` is emitted.
   *
   * @throws ArchiveError UNKNOWN_RECORDING, ACTIVE_RECORDING, and the errors of `startRecording`.
   */
  async extendRecording(
    recordingId: number,
    channel: string,
    streamId: number,
    sourceLocation: SourceLocationName,
    autoStopOrOptions: boolean | RecordOptions = {},
  ): Promise<number> {
    const options = recordOptionsOf(sourceLocation, autoStopOrOptions);
    const fields = { recordingId, ...recordFields(channel, streamId, sourceLocation, options) };
    return (await this.request('ExtendRecordingRequest2', fields, pickWaitOptions(options))).relevantId;
  }

  /** Adds a publication that the archive records. @throws ArchiveError if this client already publishes the stream. */
  async addRecordedPublication(
    channel: string,
    streamId: number,
    options?: ArchiveWaitOptions,
  ): Promise<ConcurrentPublication> {
    checkOptions('options', options, WAIT_OPTIONS);
    const publication = await this.aeron.addPublication(channel, streamId);
    if (!publication.isOriginal) {
      publication.close();
      throw new ArchiveError(
        'GENERIC',
        withFields`publication already added for channel=${channel} streamId=${streamId}. A recorded publication must be the first publication of its channel and stream`,
      );
    }
    return this.#recordPublication(publication, options);
  }

  /**
   * Adds an exclusive publication and makes the archive record it.
   *
   * @throws the errors of `startRecording` and `Aeron.addPublication`.
   */
  async addRecordedExclusivePublication(
    channel: string,
    streamId: number,
    options?: ArchiveWaitOptions,
  ): Promise<ExclusivePublication> {
    checkOptions('options', options, WAIT_OPTIONS);
    return this.#recordPublication(await this.aeron.addExclusivePublication(channel, streamId), options);
  }

  /**
   * Makes the archive replay a recording to a channel and stream.
   *
   * @returns the replay session id, for `stopReplay`. Its low 32 bits are the session id of the images.
   * @throws ArchiveError UNKNOWN_RECORDING, MAX_REPLAYS, and the errors of `request`.
   */
  startReplay(
    recordingId: number,
    replayChannel: string,
    replayStreamId: number,
    params?: ReplayParams,
    options?: ArchiveWaitOptions,
  ): Promise<bigint>;
  /** Makes the archive replay `length` bytes of a recording, from `position` on. */
  startReplay(
    recordingId: number,
    position: number,
    length: number,
    replayChannel: string,
    replayStreamId: number,
  ): Promise<bigint>;
  async startReplay(recordingId: number, ...args: ReplayArgsWithParams | ReplayArgsWithRange): Promise<bigint> {
    const [replayChannel, replayStreamId, params = {}, options] = normalizeReplayArgs(recordingId, args);
    checkOptions('options', options, WAIT_OPTIONS);
    if (ChannelUri.parse(replayChannel).hasControlModeResponse) {
      return await this.#startResponseReplay({ recordingId, replayChannel, replayStreamId, params }, options);
    }
    const fields = replayFields(recordingId, replayChannel, replayStreamId, params);
    return (await this.request(replayRequestName(fields), fields, options)).relevantIdExact;
  }

  /**
   * Like `startReplay`, but the replay never passes the position in the counter `limitCounterId`. That counter must
   * belong to the archive's media driver.
   *
   * @throws the errors of `startReplay`.
   */
  async startBoundedReplay(
    recordingId: number,
    position: number,
    length: number,
    limitCounterId: number,
    replayChannel: string,
    replayStreamId: number,
  ): Promise<bigint> {
    checkRange(position, length);
    checkArgument('limitCounterId', limitCounterId, Expect.int32);
    checkArgument('replayChannel', replayChannel, Expect.ascii);
    const params = { position, length, boundingLimitCounterId: limitCounterId };
    return await this.startReplay(recordingId, replayChannel, replayStreamId, params);
  }

  /**
   * Replays a recording to a new subscription.
   *
   * @param replayChannel the channel on which this client receives the replay: `aeron:ipc`,
   * `aeron:udp?endpoint=<own address>:0` (which picks a free port), or a channel with `control-mode=response`.
   * @returns the replay, as soon as its image is available.
   * @throws the errors of `startReplay` and `Aeron.addSubscription`.
   */
  replay(
    recordingId: number,
    replayChannel: string,
    replayStreamId: number,
    params?: ReplayParams,
    options?: Pick<ArchiveWaitOptions, 'signal'>,
  ): Promise<Replay>;
  /** Replays `length` bytes of a recording to a new subscription, from `position` on. */
  replay(
    recordingId: number,
    position: number,
    length: number,
    replayChannel: string,
    replayStreamId: number,
  ): Promise<Replay>;
  async replay(recordingId: number, ...args: ReplayArgsWithParams | ReplayArgsWithRange): Promise<Replay> {
    const [replayChannel, replayStreamId, params = {}, options] = normalizeReplayArgs(recordingId, args);
    checkOptions<Pick<ArchiveWaitOptions, 'signal'>>('options', options, { signal: Expect.signal });
    checkReplayChannel(replayChannel, this.#session.config.channels);
    const target = { recordingId, replayChannel, replayStreamId, params };
    return await this.#run(openReplay(this.#session, target), options?.signal);
  }

  /** Closes the session, and the Aeron client unless the application supplied it. Idempotent; never rejects. */
  async close(): Promise<void> {
    this.#runner.stop();
    this.#session.close();
    if (this.#ownsAeron) {
      await this.aeron.close();
    }
  }

  /** Like `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #closeIfDisconnected(): void {
    if (this.state === 'DISCONNECTED') {
      this.close().catch(this.#session.config.errorHandler);
    }
  }

  #run<T>(task: Task<T>, signal: AbortSignal | undefined): Promise<T> {
    return runTask(this.#session, task, signal).finally(() => this.#closeIfDisconnected());
  }

  #startResponseReplay(target: ReplayTarget, { signal, timeoutMs }: ArchiveWaitOptions = {}): Promise<bigint> {
    const { platform, settings } = this.#session.config;
    const timeoutNs =
      timeoutMs === undefined ? settings.messageTimeoutNs : toMilliseconds('timeoutMs', timeoutMs) * NS_PER_MS;
    const problem = withFields`timed out waiting for the replay to start: replayChannel=${target.replayChannel}`;
    return this.#run(
      withTimeout(platform.clock, timeoutNs, problem, startResponseReplay(this.#session, target)),
      signal,
    );
  }

  async #recordPublication<P extends ConcurrentPublication | ExclusivePublication>(
    publication: P,
    options: ArchiveWaitOptions = {},
  ): Promise<P> {
    try {
      const channel = ChannelUri.addSessionId(publication.channel, publication.sessionId);
      await this.startRecording(channel, publication.streamId, 'LOCAL', options);
      return publication;
    } catch (error) {
      publication.close();
      throw error;
    }
  }
}

/** As in Java Aeron, each replay method has two overloads. These types are their arguments after the recording id. */
type ReplayArgsWithParams = [
  channel: string,
  streamId: number,
  params?: ReplayParams | undefined,
  options?: ArchiveWaitOptions | undefined,
];
type ReplayArgsWithRange = [position: number, length: number, channel: string, streamId: number];

/** Normalises and validates the arguments up front, because `replay` subscribes before it sends its request. */
function normalizeReplayArgs(
  recordingId: number,
  args: ReplayArgsWithParams | ReplayArgsWithRange,
): ReplayArgsWithParams {
  const result =
    typeof args[0] === 'string' ? (args as ReplayArgsWithParams) : replayArgsFromRange(args as ReplayArgsWithRange);
  const [replayChannel, replayStreamId, params] = result;
  checkArgument('recordingId', recordingId, Expect.safeInteger);
  checkArgument('replayChannel', replayChannel, Expect.ascii);
  checkArgument('replayStreamId', replayStreamId, Expect.int32);
  checkOptions('params', params, REPLAY_PARAMS);
  return result;
}

function replayArgsFromRange([position, length, channel, streamId]: ReplayArgsWithRange): ReplayArgsWithParams {
  checkRange(position, length);
  return [channel, streamId, { position, length }];
}

/** Also rejects undefined, because the overloads that take a position and a length require both. */
function checkRange(position: number, length: number): void {
  checkArgument('position', position, REPLAY_PARAMS.position);
  checkArgument('length', length, REPLAY_PARAMS.length);
}

function recordOptionsOf(sourceLocation: SourceLocationName, args: boolean | RecordOptions): RecordOptions {
  checkArgument('sourceLocation', sourceLocation, SOURCE_LOCATION);
  const options = typeof args === 'boolean' ? { autoStop: args } : args;
  checkOptions('autoStopOrOptions', options, RECORD_OPTIONS);
  return options;
}

/** Runs a session's task to completion. If the task fails, it has already released its resources. */
async function runTask<T>(session: ArchiveSession, task: Task<T>, signal?: AbortSignal): Promise<T> {
  const step = (): { readonly value: T } | undefined => {
    session.poll();
    const { done, value } = task.next();
    return done ? { value } : undefined;
  };
  try {
    return (await pollUntil(session.aeron, session.config, step, signal)).value;
  } finally {
    task.return(undefined as T);
  }
}
