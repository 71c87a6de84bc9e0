// SPDX-License-Identifier: Apache-2.0
/**
 * Replays a recording into a subscription and then continues with the live stream, without a gap. Both arrive in one
 * image, because they have the same session and stream id.
 *
 * ```text
 *   subscription (control-mode=manual) ◄─┬─ replay destination ◄── archive          removed at the end
 *                                        └─ live destination   ◄── publisher        added when the replay is near it
 * ```
 */

import type { FragmentHandler, Image, Subscription } from '@aeron/client';
import { checkPollArguments } from '@aeron/client/internal';
import { ChannelUri, connectionAdvice } from '@aeron/codecs/internal';
import {
  AeronError,
  checkOptions,
  Expect,
  ExpectObject,
  joinMessages,
  type MessageText,
  NS_PER_MS,
  type OptionKinds,
  StateMachine,
  type Transitions,
  withFields,
} from '@aeron/core/internal';
import { requireParameter } from '../../common/feed-channel.ts';
import type { ArchiveRequest } from '../control/archive-request.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import { RecordedPosition } from '../control/recorded-position.ts';
import { FROM_START, OPTIONAL_POSITION, replayFields } from '../control/replay-params.ts';
import { stopReplay } from './replay.ts';

const DEFAULT_PROGRESS_TIMEOUT_MS = 5000;
/** The live destination is added once the replay lags by at most this many bytes, and at most a quarter of a term. */
const LIVE_ADD_MAX_WINDOW = 32 * 1024 * 1024;
/** The image's number of active transports while it receives both the replay and the live stream. */
const MERGED_TRANSPORT_COUNT = 2;

/** The recording to replay, and its live stream. */
export interface ReplayMergeOptions {
  /** The subscription that receives both streams. It must have `control-mode=manual` and no destinations. */
  readonly subscription: Subscription;
  readonly session: ArchiveSession;
  /**
   * The channel of the replay, with the `session-id` of the live stream. Its endpoint is taken from
   * `replayDestination`. If this channel has an endpoint with port 0, only the port is replaced.
   */
  readonly replayChannel: string;
  /** The destination at which this client receives the replay, such as `aeron:udp?endpoint=localhost:0`. */
  readonly replayDestination: string;
  /** The destination at which this client receives the live stream. */
  readonly liveDestination: string;
  readonly recordingId: number;
  /** First position to read, or `FROM_START`. */
  readonly startPosition: number;
  /** The maximum size of one file read by the archive. By default the archive uses its own setting. */
  readonly fileIoMaxLength?: number | undefined;
  /** The merge fails if it makes no progress for this long, or if the live stream does not arrive. Default 5000. */
  readonly mergeProgressTimeoutMs?: number | undefined;
}

const MERGE_OPTIONS: OptionKinds<ReplayMergeOptions> = {
  subscription: Expect.required(ExpectObject.subscription),
  session: Expect.required(Expect.object('an ArchiveSession', 'request', 'poll')),
  replayChannel: Expect.required(Expect.ascii),
  replayDestination: Expect.required(Expect.ascii),
  liveDestination: Expect.required(Expect.ascii),
  recordingId: Expect.required(Expect.nonNegativeInteger),
  startPosition: Expect.required(OPTIONAL_POSITION),
  fileIoMaxLength: Expect.int32,
  mergeProgressTimeoutMs: Expect.number(0, Number.POSITIVE_INFINITY),
};

/**
 * Replays a recording until it catches up with the live stream, and then continues with the live stream.
 *
 * @source aeron-archive/ReplayMerge
 */
export class ReplayMerge {
  /** The live stream is not added while the replay lags by more than this many bytes. */
  static readonly LIVE_ADD_MAX_WINDOW = LIVE_ADD_MAX_WINDOW;

  readonly #options: ReplayMergeOptions;
  readonly #state: StateMachine<MergeState>;
  readonly #positionQuery: RecordedPosition;
  readonly #progressTimeoutNs: number;
  #progressDeadlineNs: number;
  #hasProgressed = false;
  #lastPosition = -1;
  #replayRequest: ArchiveRequest | undefined;
  #replayError: AeronError | undefined;
  #image: Image | undefined;
  #isLiveAdded = false;
  /** The deadline for the live stream to arrive. */
  #liveDeadlineNs = Number.POSITIVE_INFINITY;
  /** Whether both the replay and the live stream were arriving when the recorded position was last requested. */
  #wasLiveActiveAtLastQuery = false;

  /** @throws AeronError INVALID_ARGUMENT for IPC, or if `control-mode=manual` or the `session-id` is missing. */
  constructor(options: ReplayMergeOptions) {
    checkOptions('options', options, MERGE_OPTIONS);
    checkChannels(options);
    const { recordingId, session, mergeProgressTimeoutMs = DEFAULT_PROGRESS_TIMEOUT_MS } = options;
    this.#options = options;
    this.#state = new StateMachine<MergeState>(`merge-${recordingId}`, MERGE_STATES, 'RESOLVE_REPLAY_PORT');
    this.#positionQuery = new RecordedPosition(session, recordingId);
    this.#progressTimeoutNs = mergeProgressTimeoutMs * NS_PER_MS;
    this.#progressDeadlineNs = session.config.platform.clock.nanoTime() + this.#progressTimeoutNs;
    options.subscription.asyncAddDestination(options.replayDestination);
  }

  /** The current state. */
  get state(): MergeState {
    return this.#state.current;
  }

  /** Whether the merge is complete: the replay has stopped, and all messages come from the live stream. */
  get isMerged(): boolean {
    return this.state === 'MERGED';
  }

  /** Whether the merge can no longer reach the live stream. Close the merge in that case. */
  get hasFailed(): boolean {
    return this.state === 'FAILED';
  }

  /** Whether the live destination has been added to the subscription. */
  get isLiveAdded(): boolean {
    return this.#isLiveAdded;
  }

  /** The image that carries both the replay and the live stream. Undefined until the image is available. */
  get image(): Image | undefined {
    return this.#image;
  }

  /** The subscription that receives replay and live stream. */
  get subscription(): Subscription {
    return this.#options.subscription;
  }

  /**
   * Advances the merge, and delivers up to `fragmentLimit` fragments.
   *
   * @returns the number of fragments delivered.
   * @throws the errors of `doWork`.
   */
  poll(handler: FragmentHandler, fragmentLimit: number): number {
    checkPollArguments(handler, 'fragmentLimit', fragmentLimit);
    this.doWork();
    return this.#image?.poll(handler, fragmentLimit) ?? 0;
  }

  /**
   * Advances the merge.
   *
   * @returns the work count; 0 once the merge has ended.
   * @throws AeronError if the merge fails: TIMEOUT if it makes no progress, ARCHIVE_DISCONNECTED, or the error that the
   * archive has reported.
   */
  doWork(): number {
    const stateBefore = this.state;
    if (MERGE_STATES[stateBefore].length < 2) {
      return 0;
    }
    const { session } = this.#options;
    const nowNs = session.config.platform.clock.nanoTime();
    try {
      const workCount = session.poll();
      this.#step(nowNs);
      this.#checkProgress(nowNs);
      return workCount + (this.state === stateBefore ? 0 : 1);
    } catch (error) {
      this.#state.transition('FAILED');
      throw error;
    }
  }

  /** Ends the merge without waiting. A merged subscription continues with the live stream. Idempotent. */
  close(): void {
    if (this.state === 'CLOSED') {
      return;
    }
    if (!this.isMerged) {
      this.#endReplay();
    }
    this.#positionQuery.close();
    this.#state.transition('CLOSED');
  }

  /** Like `close`, for `using`. */
  [Symbol.dispose](): void {
    this.close();
  }

  /** A string for logs: the state and the positions. */
  toString(): string {
    return `ReplayMerge{${this.#details}}`;
  }

  #step(nowNs: number): void {
    if (this.#replayError !== undefined) {
      throw this.#replayError;
    }
    if (this.#options.session.state !== 'CONNECTED') {
      throw new AeronError('ARCHIVE_DISCONNECTED', withFields`the archive is not connected: ${this.#details}`);
    }
    switch (this.state) {
      case 'RESOLVE_REPLAY_PORT':
        if (this.#replayEndpoint !== undefined) {
          this.#state.transition('GET_RECORDING_POSITION');
        }
        break;
      case 'GET_RECORDING_POSITION':
        if (this.#positionQuery.poll(nowNs)) {
          this.#hasProgressed = true;
          this.#startReplay();
          this.#state.transition('REPLAY');
        }
        break;
      case 'REPLAY':
        if (this.#replayRequest?.error !== undefined) {
          throw this.#replayRequest.error;
        }
        if (this.#replayRequest?.isDone) {
          this.#hasProgressed = true;
          this.#state.transition('CATCHUP');
        }
        break;
      case 'CATCHUP':
        this.#catchUp();
        break;
      default:
        if (this.#positionQuery.poll(nowNs)) {
          this.#attemptLiveJoin(nowNs);
        }
    }
  }

  /** The address to which the archive sends the replay. Undefined until the driver has bound an ephemeral port. */
  get #replayEndpoint(): string | undefined {
    const endpoint = ChannelUri.parse(this.#options.replayDestination).get('endpoint');
    return endpoint?.endsWith(':0') ? this.subscription.resolvedEndpoint : endpoint;
  }

  #startReplay(): void {
    const { session, recordingId, startPosition, replayChannel, fileIoMaxLength } = this.#options;
    const uri = ChannelUri.parse(replayChannel);
    if (uri.get('endpoint')?.endsWith(':0')) {
      uri.replaceEndpointWildcardPort(this.#replayEndpoint ?? '');
    } else {
      uri.put('endpoint', this.#replayEndpoint ?? '');
    }
    // The replay and the live stream share one image, so the end of the replay must not close that image.
    const reason = 'a merged replay must end without closing its image';
    requireParameter(uri, 'linger', 0, reason);
    requireParameter(uri, 'eos', false, reason);
    const { limitCounterId, ...fields } = replayFields(recordingId, uri.toString(), this.subscription.streamId, {
      position: startPosition,
      fileIoMaxLength,
    });
    this.#replayRequest = session.request('ReplayRequest', fields, {
      onAsyncError: (error) => {
        this.#replayError = error;
      },
    });
  }

  #catchUp(): void {
    this.#image ??= this.#findImage();
    if (this.#image?.isClosed) {
      throw new AeronError(
        'AERON',
        withFields`ReplayMerge Image closed unexpectedly. The incoming stream ended before the replay merged with the live stream: ${this.#details}`,
      );
    }
    if (this.#image === undefined || this.#image.position < this.#positionQuery.position) {
      return;
    }
    if (this.#wasLiveActiveAtLastQuery && this.#hasLiveTransport) {
      this.#endReplay();
      this.#state.transition('MERGED');
    } else {
      this.#wasLiveActiveAtLastQuery = this.#isLiveAdded && this.#hasLiveTransport;
      // Entering ATTEMPT_LIVE_JOIN makes the merge ask the archive for the recorded position again.
      this.#state.transition('ATTEMPT_LIVE_JOIN');
    }
  }

  #findImage(): Image | undefined {
    const sessionId = Number(BigInt.asIntN(32, this.#replayRequest?.relevantIdExact ?? 0n));
    const image = this.subscription.imageBySessionId(sessionId);
    const { startPosition } = this.#options;
    if (image !== undefined && startPosition !== FROM_START && image.joinPosition !== startPosition) {
      throw new AeronError(
        'AERON',
        withFields`unexpected image join position, the replay did not begin at the requested startPosition: joinPosition=${image.joinPosition} ${this.#details}`,
      );
    }
    return image;
  }

  /**
   * Adds the live stream as soon as the image is near the end of the recording. Once both streams arrive, the replay is
   * needed only up to the position recorded at that moment. Everything after it comes from the live stream.
   */
  #attemptLiveJoin(nowNs: number): void {
    const image = this.#image;
    const replayLagBytes =
      image === undefined ? Number.POSITIVE_INFINITY : this.#positionQuery.position - image.position;
    const maxLagToAddLive = Math.min((image?.termBufferLength ?? 0) >> 2, LIVE_ADD_MAX_WINDOW);
    if (!this.#isLiveAdded && replayLagBytes <= maxLagToAddLive) {
      this.subscription.asyncAddDestination(this.#options.liveDestination);
      this.#isLiveAdded = true;
      this.#hasProgressed = true;
    }
    // The timeout for the live stream runs only while the replay is near the end of the recording, because the driver
    // ignores live data that is far ahead of the image.
    if (this.#hasLiveTransport || replayLagBytes > maxLagToAddLive) {
      this.#liveDeadlineNs = Number.POSITIVE_INFINITY;
    } else if (nowNs >= this.#liveDeadlineNs) {
      throw new AeronError(
        'TIMEOUT',
        withFields`the replay is progressing but cannot merge with the live stream: ${this.#details}${this.#liveAdvice}`,
      );
    } else {
      this.#liveDeadlineNs = Math.min(this.#liveDeadlineNs, nowNs + this.#progressTimeoutNs);
    }
    this.#state.transition('CATCHUP');
  }

  /** Advice for a timeout error. Empty unless the merge is waiting for the live stream. */
  get #liveAdvice(): MessageText {
    const { liveDestination } = this.#options;
    const otherSessionIds = this.subscription.images.flatMap((image) => (image === this.#image ? [] : image.sessionId));
    if (!this.#isLiveAdded || this.#hasLiveTransport) {
      return '';
    }
    const noDataText = withFields`. No data with session-id=${this.#image?.sessionId} arrived at liveDestination=${liveDestination}`;
    return joinMessages(
      [
        noDataText,
        otherSessionIds.length > 0
          ? `. Data arrived only for the other sessions ${otherSessionIds}`
          : connectionAdvice(liveDestination),
      ],
      '',
    );
  }

  get #hasLiveTransport(): boolean {
    return (this.#image?.activeTransportCount ?? 0) >= MERGED_TRANSPORT_COUNT;
  }

  #endReplay(): void {
    if (!this.subscription.isClosed) {
      this.subscription.asyncRemoveDestination(this.#options.replayDestination);
    }
    if (this.#replayRequest !== undefined) {
      stopReplay(this.#options.session, this.#replayRequest);
    }
  }

  #checkProgress(nowNs: number): void {
    const position = this.#image?.position ?? -1;
    if (this.#hasProgressed || position > this.#lastPosition) {
      this.#hasProgressed = false;
      this.#lastPosition = position;
      this.#progressDeadlineNs = nowNs + this.#progressTimeoutNs;
    } else if (nowNs >= this.#progressDeadlineNs) {
      const timeoutMs = this.#progressTimeoutNs / NS_PER_MS;
      throw new AeronError(
        'TIMEOUT',
        withFields`ReplayMerge no progress: mergeProgressTimeoutMs=${timeoutMs} ${this.#details}${this.#liveAdvice}`,
      );
    }
  }

  get #details(): MessageText {
    const { recordingId, startPosition } = this.#options;
    return joinMessages([
      withFields`state=${this.state} recordingId=${recordingId} startPosition=${startPosition} position=${this.#image?.position ?? -1}`,
      withFields`recordedPosition=${this.#positionQuery.position} isLiveAdded=${this.#isLiveAdded}`,
      withFields`activeTransportCount=${this.#image?.activeTransportCount ?? 0}`,
    ]);
  }
}

function checkChannels(options: ReplayMergeOptions): void {
  const { subscription, replayChannel, replayDestination, liveDestination } = options;
  for (const channel of [subscription.channel, replayChannel, replayDestination, liveDestination]) {
    if (!ChannelUri.parse(channel).isUdp) {
      throw new AeronError('INVALID_ARGUMENT', withFields`ReplayMerge requires UDP channels: channel=${channel}`);
    }
  }
  if (ChannelUri.parse(subscription.channel).get('control-mode') !== 'manual') {
    const problem = 'the ReplayMerge subscription must have control-mode=manual';
    throw new AeronError('INVALID_ARGUMENT', withFields`${problem}: channel=${subscription.channel}`);
  }
  if (!ChannelUri.parse(replayChannel).containsKey('session-id')) {
    const problem = 'the ReplayMerge replay channel must have the session-id of the recorded live stream';
    throw new AeronError('INVALID_ARGUMENT', withFields`${problem}: replayChannel=${replayChannel}`);
  }
}

/**
 * The states of a merge, each with the states that may follow it.
 *
 * @source aeron-archive/ReplayMerge
 */
const MERGE_STATES = {
  /** Waiting to learn which free port the replay destination has been bound to. */
  RESOLVE_REPLAY_PORT: ['GET_RECORDING_POSITION', 'FAILED', 'CLOSED'],
  GET_RECORDING_POSITION: ['REPLAY', 'FAILED', 'CLOSED'],
  /** Requesting the replay. */
  REPLAY: ['CATCHUP', 'FAILED', 'CLOSED'],
  /** Reading the replay up to the recorded position that the archive last reported. */
  CATCHUP: ['ATTEMPT_LIVE_JOIN', 'MERGED', 'FAILED', 'CLOSED'],
  /** Requesting the recorded position again, and adding the live destination if the replay has nearly caught up. */
  ATTEMPT_LIVE_JOIN: ['CATCHUP', 'FAILED', 'CLOSED'],
  /** The replay has stopped, and all messages come from the live stream. */
  MERGED: ['CLOSED'],
  FAILED: ['CLOSED'],
  CLOSED: [],
} as const satisfies Transitions<string>;

/** The name of a state of a `ReplayMerge`. */
export type MergeState = keyof typeof MERGE_STATES;
