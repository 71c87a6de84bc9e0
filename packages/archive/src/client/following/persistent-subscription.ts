// SPDX-License-Identifier: Apache-2.0
/**
 * Reads a recording and then continues with its live stream, without a gap. If the live stream is lost, the
 * subscription returns to the recording and later joins the live stream again. The subscription makes progress only
 * while it is polled, and never blocks. Applications that run in the event loop use `ArchiveClient.replay` instead.
 *
 * @source aeron-archive/PersistentSubscription
 */
import { Aeron, type Counter, type FragmentHandler } from '@aeron/client';
import { addCounter, checkPollArguments, type PendingResource } from '@aeron/client/internal';
import {
  ControlledAction,
  type ControlledFragmentHandler,
  MAX_COUNTER_LABEL_LENGTH,
  NULL_VALUE,
} from '@aeron/client/low-level';
import {
  ARCHIVE_COUNTERS,
  type ArchiveCounterName,
  archiveEvents,
  ChannelUri,
  createEventSource,
  MAX_POSITION,
} from '@aeron/codecs/internal';
import {
  AeronError,
  ConfigurationError,
  checkListener,
  checkOptions,
  Expect,
  type OptionKinds,
  type Task,
  toError,
} from '@aeron/core/internal';
import type { ArchiveEvents } from '../../common/archive-events.ts';
import {
  type ArchiveClientConfig,
  type ArchiveClientOptions,
  resolveArchiveClientOptions,
} from '../control/archive-client-options.ts';
import { ArchiveLink } from '../control/archive-link.ts';
import { FROM_START } from '../control/replay-params.ts';
import { FollowError, toFatalFollowError } from './follow-error.ts';
import {
  FOLLOW_STATES,
  type FollowListener,
  type FollowState,
  FROM_LIVE,
  RecordingFollower,
} from './follow-recording.ts';
import { FOLLOW_LISTENER_TYPES } from './recording-messages.ts';
import { checkReplayChannel } from './replay-channel.ts';
import { PolledStream } from './spliced-stream.ts';

/** Reads a recording, joins its live stream, and returns to the recording when it falls behind. */
export class PersistentSubscription {
  /** The start position for the oldest message of the recording. */
  static readonly FROM_START = FROM_START;
  /** The start position for the next message of the live stream. */
  static readonly FROM_LIVE = FROM_LIVE;

  readonly #aeron: Aeron;
  readonly #config: ArchiveClientConfig;
  readonly #link: ArchiveLink;
  readonly #stream: PolledStream;
  readonly #follower: RecordingFollower;
  readonly #onError: (error: Error) => void;
  readonly #task: Task<void, FollowState>;
  readonly #counters;
  readonly #events: ArchiveEvents;
  /** The options that are included in every logged event. */
  readonly #eventFields;
  #state: FollowState = 'AWAIT_ARCHIVE_CONNECTION';
  #failure: FollowError | undefined;
  #joinDifference: number | undefined;
  #isPolling = false;
  #isClosed = false;

  private constructor(options: PersistentSubscriptionOptions, aeron: Aeron, config: ArchiveClientConfig) {
    const { startPosition = FROM_LIVE, liveChannel, liveStreamId, ...recording } = options;
    const listener = options.listener ?? {};
    this.#onError = listener.onError?.bind(listener) ?? config.errorHandler;
    this.#aeron = aeron;
    this.#config = config;
    // The live subscription belongs to this Aeron client, so `ArchiveLink` must not replace the client when it
    // reconnects.
    this.#link = new ArchiveLink(aeron, { ...config, aeron }, { onConnectError: this.#onError });
    this.#stream = new PolledStream(startPosition);
    this.#events = createEventSource(archiveEvents, config.platform);
    const { recordingId, replayChannel, replayStreamId } = recording;
    this.#eventFields = { recordingId, replayChannel, replayStreamId, liveChannel, liveStreamId };
    this.#counters = {
      state: new SubscriptionCounter(aeron, 'PERSISTENT_SUBSCRIPTION_STATE', options),
      joinDifference: new SubscriptionCounter(
        aeron,
        'PERSISTENT_SUBSCRIPTION_JOIN_DIFFERENCE',
        options,
        NO_JOIN_DIFFERENCE,
      ),
      liveLeft: new SubscriptionCounter(aeron, 'PERSISTENT_SUBSCRIPTION_LIVE_LEFT_COUNT', options),
      liveJoined: new SubscriptionCounter(aeron, 'PERSISTENT_SUBSCRIPTION_LIVE_JOINED_COUNT', options),
    };
    const link = this.#link;
    const client = {
      config,
      get session() {
        return link.session;
      },
    };
    const target = { ...recording, live: { channel: liveChannel, streamId: liveStreamId }, isJavaCompatible: true };
    this.#follower = new RecordingFollower(client, target, this.#stream, this.#wrapListener(listener));
    this.#task = this.#follower.run();
  }

  /**
   * Prepares to read. Nothing happens until `poll` is called.
   *
   * @throws AeronError INVALID_ARGUMENT or INVALID_URI; ConfigurationError; DriverTimeoutError if there is no media
   * driver.
   */
  static create(options: PersistentSubscriptionOptions): PersistentSubscription {
    checkOptions('options', options, PERSISTENT_OPTIONS);
    checkListener(options.listener, FOLLOW_LISTENER_TYPES);
    const config = resolveArchiveClientOptions(options.archive);
    checkPersistentOptions(options, config);
    const { aeronDirectoryName } = config.settings;
    const aeron =
      config.aeron ??
      Aeron.connectNow({
        aeronDirectoryName,
        clientName: 'PersistentSubscription',
        platform: config.platform,
        useConductorAgentInvoker: true,
      });
    return new PersistentSubscription(options, aeron, config);
  }

  /** The current state. */
  get state(): FollowState {
    return this.#state;
  }

  /** Whether messages come from the live stream. */
  get isLive(): boolean {
    return this.#state === 'LIVE';
  }

  /** Whether messages come from the recording. */
  get isReplaying(): boolean {
    return this.#state === 'REPLAY' || this.#state === 'ATTEMPT_SWITCH';
  }

  /** Whether the subscription failed permanently; see `failureReason`. The listener's `onError` is called once. */
  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  /** The reason why the subscription has failed. Undefined if it has not failed. */
  get failureReason(): FollowError | undefined {
    return this.#failure;
  }

  /** The end position of the last fragment that was read. */
  get position(): number {
    return this.#stream.position;
  }

  /** Runs the state machine, and delivers reassembled messages. @returns the number of fragments read. */
  poll(handler: FragmentHandler, fragmentLimit: number): number {
    checkPollArguments(handler, 'fragmentLimit', fragmentLimit);
    return this.controlledPoll((buffer, offset, length, header) => {
      handler(buffer, offset, length, header);
      return ControlledAction.CONTINUE;
    }, fragmentLimit);
  }

  /** Like `poll`, but the handler returns a `ControlledAction`, with which it can stop the poll. */
  controlledPoll(handler: ControlledFragmentHandler, fragmentLimit: number): number {
    checkPollArguments(handler, 'fragmentLimit', fragmentLimit);
    if (this.hasFailed || this.#isClosed) {
      return 0;
    }
    const stateBefore = this.#state;
    this.#runStateMachine();
    // Delivers only if the state did not change, so that the state tells the caller where the messages came from.
    return this.#state === stateBefore && !this.#isClosed ? this.#stream.poll(handler, fragmentLimit) : 0;
  }

  /** Closes the subscription and releases its resources, without waiting. Idempotent. */
  close(): void {
    if (!this.#isClosed) {
      this.#isClosed = true;
      if (!this.#isPolling) {
        this.#release();
      }
    }
  }

  /** Like `close`, for `using`. */
  [Symbol.dispose](): void {
    this.close();
  }

  #runStateMachine(): void {
    this.#isPolling = true;
    try {
      this.#pollConnections();
      this.#setState(this.#task.next().value ?? 'FAILED');
      this.#updateJoinDifferenceCounter();
    } catch (error) {
      this.#fail(toFatalFollowError(error) ?? new FollowError('GENERIC', toError(error).message, { cause: error }));
    } finally {
      this.#isPolling = false;
      if (this.#isClosed) {
        this.#release(); // the listener closed the subscription during this call
      }
    }
  }

  #pollConnections(): void {
    this.#aeron.conductorAgentInvoker?.invoke();
    if (this.#aeron.isClosed) {
      const cause = this.#aeron.closeReason;
      const reason = cause?.message ?? 'closed by the application';
      throw new AeronError('CLOSED', `the Aeron client is closed: ${reason}`, { cause });
    }
    this.#events.refresh();
    this.#link.poll();
    for (const counter of Object.values(this.#counters)) {
      counter.poll(this.#config.platform.clock.nanoTime());
    }
  }

  #updateJoinDifferenceCounter(): void {
    if (this.#joinDifference !== this.#follower.joinDifference) {
      this.#joinDifference = this.#follower.joinDifference;
      this.#counters.joinDifference.set(this.#joinDifference ?? NO_JOIN_DIFFERENCE);
    }
  }

  #fail(failure: FollowError): void {
    this.#failure = failure;
    this.#setState('FAILED');
    this.#task.return();
    this.#updateJoinDifferenceCounter();
    this.#link.close();
    this.#onError(failure);
  }

  #release(): void {
    this.#task.return();
    this.#link.close();
    if (!this.#aeron.isClosed) {
      for (const counter of Object.values(this.#counters)) {
        counter.close();
      }
    }
    if (this.#config.aeron === undefined) {
      this.#aeron.close().catch(this.#config.errorHandler);
    }
  }

  #setState(state: FollowState): void {
    if (state !== this.#state) {
      if (this.#events.isOn.PERSISTENT_SUBSCRIPTION_STATE_CHANGE) {
        const transition = { oldState: this.#state, newState: state };
        this.#events.log('PERSISTENT_SUBSCRIPTION_STATE_CHANGE', { ...transition, ...this.#eventFields });
      }
      this.#state = state;
      this.#counters.state.set(FOLLOW_STATES[state]);
    }
  }

  #wrapListener(listener: FollowListener): FollowListener {
    return {
      onLiveJoined: (joinDifference) => {
        this.#setState('LIVE');
        this.#updateJoinDifferenceCounter();
        this.#counters.liveJoined.increment();
        if (this.#events.isOn.PERSISTENT_SUBSCRIPTION_JOINED_LIVE) {
          const { live, position } = this.#stream;
          const joined = { liveSessionId: live?.sessionId ?? 0, joinPosition: position };
          this.#events.log('PERSISTENT_SUBSCRIPTION_JOINED_LIVE', { ...this.#eventFields, ...joined });
        }
        listener.onLiveJoined?.(joinDifference);
      },
      onLiveLeft: () => {
        this.#setState('AWAIT_LIST_RECORDING_RESPONSE');
        this.#counters.liveLeft.increment();
        if (this.#events.isOn.PERSISTENT_SUBSCRIPTION_LEFT_LIVE) {
          const livePosition = this.#stream.position;
          this.#events.log('PERSISTENT_SUBSCRIPTION_LEFT_LIVE', { ...this.#eventFields, livePosition });
        }
        listener.onLiveLeft?.();
      },
      ...(listener.onError && { onError: this.#onError }),
    };
  }
}

// A PersistentSubscription's counter. It caches its value until the media driver has added the counter.

const NO_KEY = new Uint8Array(0);

/** The value of the join difference counter while the subscription has no live image. */
const NO_JOIN_DIFFERENCE = -(2n ** 63n);

class SubscriptionCounter {
  readonly #pending: PendingResource<Counter>;
  #counter: Counter | undefined;
  #value: bigint;

  constructor(aeron: Aeron, name: ArchiveCounterName, options: PersistentSubscriptionOptions, value = 0n) {
    const { replayStreamId, replayChannel, liveStreamId, liveChannel } = options;
    const { typeId, label } = ARCHIVE_COUNTERS[name];
    const text = `${label}: ${replayStreamId} ${replayChannel} ${liveStreamId} ${liveChannel}`;
    this.#value = value;
    this.#pending = addCounter(aeron, { typeId, label: text.slice(0, MAX_COUNTER_LABEL_LENGTH), key: NO_KEY });
  }

  set(value: number | bigint): void {
    this.#value = BigInt(value);
    if (this.#counter?.isClosed === false) {
      this.#counter.setBigInt(this.#value);
    }
  }

  increment(): void {
    this.set(this.#value + 1n);
  }

  /** Checks whether the media driver has added the counter. */
  poll(nowNs: number): void {
    if (this.#counter === undefined) {
      this.#counter = this.#pending.poll(nowNs);
      this.#counter?.setBigInt(this.#value);
    }
  }

  close(): void {
    this.#pending.cancel();
  }
}

/** The options of a persistent subscription. */
export interface PersistentSubscriptionOptions {
  /** The options of the archive client, including the Aeron client to use. */
  readonly archive: ArchiveClientOptions;
  readonly recordingId: number;
  /** `FROM_START`, `FROM_LIVE` (the default), or the end position of the last message that was read. */
  readonly startPosition?: number | undefined;
  readonly liveChannel: string;
  readonly liveStreamId: number;
  /** Channel on which the archive replays; see `AeronArchive.replay`. */
  readonly replayChannel: string;
  readonly replayStreamId: number;
  readonly listener?: FollowListener | undefined;
}

const PERSISTENT_OPTIONS: OptionKinds<PersistentSubscriptionOptions> = {
  archive: Expect.required(Expect.record),
  recordingId: Expect.required(Expect.nonNegativeInteger),
  startPosition: Expect.integer(FROM_LIVE, MAX_POSITION),
  liveChannel: Expect.required(Expect.ascii),
  liveStreamId: Expect.required(Expect.int32),
  replayChannel: Expect.required(Expect.ascii),
  replayStreamId: Expect.required(Expect.int32),
  listener: Expect.record,
};

/** @throws ConfigurationError; AeronError INVALID_ARGUMENT, INVALID_URI. */
function checkPersistentOptions(options: PersistentSubscriptionOptions, { channels }: ArchiveClientConfig): void {
  const { replayChannel, liveChannel } = options;
  for (const name of ['liveChannel', 'liveStreamId', 'replayChannel', 'replayStreamId'] as const) {
    if (['', NULL_VALUE].includes(options[name])) {
      throw new ConfigurationError(`${name} must be set`);
    }
  }
  ChannelUri.parse(liveChannel);
  checkReplayChannel(replayChannel, channels);
}
