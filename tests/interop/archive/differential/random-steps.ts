// SPDX-License-Identifier: Apache-2.0
/** Chooses the next step from a seed. Most values are near a limit of a recording; some are invalid. */
import type { SeededRandom } from '@aeron/core/internal-testing';
import { isComparable } from './known-differences.ts';
import {
  CONTROL_STREAM_ID,
  FRAME_LENGTH,
  INVALID_CHANNEL,
  type Int64,
  NONE,
  REPLAY_STREAM_ID,
  type Recording,
  type Request,
  SEGMENT_LENGTH,
  type State,
  type Step,
  segmentBase,
  TERM_LENGTH,
} from './steps.ts';

const STREAM_IDS = [1001, 1001, 1002, 1003];
const UNKNOWN_IDS = [-2, 1_000_000, 2n ** 53n + 1n, 2n ** 63n - 1n, -(2n ** 63n)];
const CHANNELS = ['aeron:ipc', 'aeron:ipc?alias=red|term-length=64k', 'aeron:ipc?mtu=2048|tether=true|alias=blue'];
const FRAGMENTS = ['', 'ipc', 'alias=red', 'mtu', 'udp'];

/** A driver remembers the session ids of earlier seeds for a while. */
let nextSessionId = 1;

export class RandomSteps {
  readonly #random: SeededRandom;
  readonly #state: State;
  /** Requests of one step are mostly about the same recording. */
  readonly #recording: Recording | undefined;

  constructor(random: SeededRandom, state: State) {
    this.#random = random;
    this.#state = state;
    this.#recording = this.#pickAny(state.recordings);
  }

  next(): Step {
    const send = (...requests: Request[]): Step => ({ kind: 'send', requests });
    const some = () => this.#pick(this.#query(), this.#change(), this.#change());
    const weighted: [number, () => Step | undefined][] = [
      [3, () => this.#open()],
      [6, () => this.#publish()],
      [2, () => this.#close()],
      [3, () => send(this.#start())],
      [2, () => send(this.#stop())],
      [4, () => this.#recording && send(this.#change())],
      [2, () => this.#recording && send(this.#query())],
      [4, () => this.#recording && send(this.#replay())],
      [1, () => this.#recording && send(this.#replicate())],
      [3, () => this.#recording && send(some(), some(), this.#pick(some(), this.#start(), this.#stop()))],
      [1, () => send(this.#start(), this.#start(), this.#stop())],
    ];
    const step = this.#pick(...weighted.flatMap(([weight, make]) => new Array<typeof make>(weight).fill(make)))();
    return step !== undefined && isComparable(step, this.#state) ? step : this.next();
  }

  /** Often continues a recording, so that it can be extended or migrated. */
  #open(): Step | undefined {
    const like = this.#pick(undefined, this.#recording, this.#recording);
    const position = like?.end ?? this.#pick(0, 0, 3 * FRAME_LENGTH, TERM_LENGTH, SEGMENT_LENGTH, 2 ** 40);
    const initialTermId = like?.initialTermId ?? this.#pick(7, 7, 2 ** 31 - 1);
    const termId = (initialTermId + Math.floor(position / TERM_LENGTH)) | 0;
    const start = `init-term-id=${initialTermId}|term-id=${termId}|term-offset=${position % TERM_LENGTH}`;
    const mtu = this.#mostly(like?.mtuLength ?? 1408, 2048);
    const channel = `aeron:ipc?term-length=${TERM_LENGTH}|mtu=${mtu}|session-id=${nextSessionId++}|${start}`;
    const streamId = like?.streamId ?? this.#pick(...STREAM_IDS);
    return this.#state.publications.length < 3 ? { kind: 'open', channel, streamId } : undefined;
  }

  #publish(): Step | undefined {
    const active = this.#pickAny(this.#state.recordings.filter(({ stopPosition }) => stopPosition === NONE));
    if (active === undefined) {
      return undefined;
    }
    const toSegmentEnd = (segmentBase(active, active.end) + SEGMENT_LENGTH - active.end) / FRAME_LENGTH;
    return { kind: 'publish', sessionId: active.sessionId, count: this.#pick(5, toSegmentEnd, toSegmentEnd, 150) };
  }

  #close(): Step | undefined {
    const publication = this.#pickAny(this.#state.publications);
    return publication && { kind: 'close', sessionId: publication.sessionId };
  }

  #start(): Request {
    const common = { sourceLocation: this.#pick(0, 1), autoStop: this.#pick(true, false), channel: this.#channel() };
    const streamId = this.#pick(...STREAM_IDS);
    if (this.#recording === undefined || this.#pick(true, false)) {
      return { name: this.#pick('StartRecordingRequest', 'StartRecordingRequest2'), streamId, ...common };
    }
    const name = this.#pick('ExtendRecordingRequest', 'ExtendRecordingRequest2');
    return { name, recordingId: this.#id(), streamId: this.#mostly(this.#recording.streamId, streamId), ...common };
  }

  #stop(): Request {
    const { subscriptions, replays } = this.#state;
    const unknown = this.#pick(...UNKNOWN_IDS);
    return this.#pick<Request>(
      { name: 'StopRecordingRequest', streamId: this.#pick(...STREAM_IDS), channel: this.#channel() },
      {
        name: 'StopRecordingSubscriptionRequest',
        subscriptionId: unknown,
        target: this.#pickAny(subscriptions)?.number,
      },
      { name: 'StopRecordingByIdentityRequest', recordingId: this.#id() },
      { name: 'StopReplayRequest', replaySessionId: unknown, target: this.#pickAny(replays)?.number },
      this.#mostly<Request>(
        { name: 'StopAllReplaysRequest', recordingId: this.#pick(NONE, Number(this.#id())) },
        { name: 'StopReplicationRequest', replicationId: unknown },
      ),
    );
  }

  #change(): Request {
    const recordingId = this.#id();
    const { startPosition = 0, end = 0 } = this.#recording ?? {};
    const base = this.#recording && segmentBase(this.#recording, this.#pick(end, startPosition + SEGMENT_LENGTH));
    const newStartPosition = this.#mostly(base ?? 0, this.#position());
    const neighbour = this.#state.recordings.find(
      (each) => each !== this.#recording && (each.startPosition === end || each.end === startPosition),
    );
    return this.#pick<Request>(
      { name: 'TruncateRecordingRequest', recordingId, position: this.#position() },
      { name: 'TruncateRecordingRequest', recordingId, position: newStartPosition },
      { name: 'DetachSegmentsRequest', recordingId, newStartPosition },
      { name: this.#pick('DetachSegmentsRequest', 'PurgeSegmentsRequest'), recordingId, newStartPosition },
      { name: this.#pick('PurgeRecordingRequest', 'DeleteDetachedSegmentsRequest'), recordingId },
      { name: 'AttachSegmentsRequest', recordingId },
      {
        name: 'MigrateSegmentsRequest',
        srcRecordingId: recordingId,
        dstRecordingId: neighbour?.recordingId ?? this.#otherId(),
      },
      {
        name: 'UpdateChannelRequest',
        recordingId,
        channel: this.#pick(...CHANNELS, 'aeron:udp?ttl=3|endpoint=a:1|mtu=4k'),
      },
    );
  }

  #query(): Request {
    const recordingId = this.#id();
    const filter = { streamId: this.#pick(...STREAM_IDS), channel: this.#pick(...FRAGMENTS) };
    const range = { fromRecordingId: recordingId, recordCount: this.#pick(1, 2, 100) };
    const page = { pseudoIndex: this.#pick(0, 0, -1, 9), subscriptionCount: this.#mostly(9, 0) };
    const sessionId = this.#recording?.sessionId ?? 0;
    return this.#pick<Request>(
      { name: this.#pick('StartPositionRequest', 'StopPositionRequest'), recordingId },
      { name: this.#pick('RecordingPositionRequest', 'MaxRecordedPositionRequest'), recordingId },
      { name: 'ListRecordingRequest', recordingId },
      { name: 'ListRecordingsRequest', ...range },
      { name: 'ListRecordingsForUriRequest', ...range, ...filter },
      { name: 'FindLastMatchingRecordingRequest', minRecordingId: this.#otherId(), sessionId, ...filter },
      { name: 'ListRecordingSubscriptionsRequest', ...page, applyStreamId: this.#pick(true, false), ...filter },
    );
  }

  #replay(): Request {
    const fields = {
      recordingId: this.#id(),
      position: this.#pick(NONE, this.#position()),
      length: this.#mostly(this.#pick(-1, -2, 1, 2500, SEGMENT_LENGTH, 2 ** 62), -3),
      replayStreamId: REPLAY_STREAM_ID,
      fileIoMaxLength: this.#mostly(NONE, this.#pick(0, 100, 4096)),
      replayToken: this.#mostly(-1n, 0n),
      replayChannel: 'aeron:ipc',
    };
    const bound = this.#mostly(this.#position(), undefined);
    return this.#pick(true, true, false)
      ? { name: 'ReplayRequest', ...fields }
      : { name: 'BoundedReplayRequest', ...fields, bound };
  }

  /** The archive is its own source. */
  #replicate(): Request {
    return {
      name: 'ReplicateRequest2',
      srcRecordingId: this.#id(),
      dstRecordingId: this.#pick(NONE, this.#otherId()),
      stopPosition: this.#pick(NONE, this.#position()),
      channelTagId: -1n,
      subscriptionTagId: -1n,
      srcControlStreamId: CONTROL_STREAM_ID,
      fileIoMaxLength: this.#mostly(NONE, 100),
      replicationSessionId: nextSessionId++,
      srcControlChannel: 'aeron:ipc',
      liveDestination: this.#recording?.stopPosition === NONE ? '' : this.#mostly('', 'aeron:udp?endpoint=localhost:0'),
      replicationChannel: '',
      encodedCredentials: new Uint8Array(0),
      srcResponseChannel: 'aeron:ipc',
    };
  }

  #position(): number {
    if (this.#recording === undefined) {
      return 0;
    }
    const { startPosition, end } = this.#recording;
    const inside = startPosition + FRAME_LENGTH * this.#random.nextInt(1 + (end - startPosition) / FRAME_LENGTH);
    const position = this.#pick(startPosition, end, inside, inside, segmentBase(this.#recording, inside));
    return position + this.#mostly(0, this.#pick(1, 32, -FRAME_LENGTH, SEGMENT_LENGTH));
  }

  #id(recording = this.#recording): Int64 {
    return this.#mostly(recording?.recordingId, undefined) ?? this.#pick(...UNKNOWN_IDS);
  }

  #otherId(): Int64 {
    return this.#id(this.#pickAny(this.#state.recordings));
  }

  #channel(): string {
    return this.#mostly(this.#pick(...CHANNELS), INVALID_CHANNEL);
  }

  #mostly<T>(usual: T, rare: T): T {
    return this.#random.nextInt(8) === 0 ? rare : usual;
  }

  #pick<const T>(...values: readonly T[]): T {
    return values[this.#random.nextInt(values.length)] as T;
  }

  #pickAny<T>(values: readonly T[]): T | undefined {
    return values.length === 0 ? undefined : this.#pick(...values);
  }
}
