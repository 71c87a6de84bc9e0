// SPDX-License-Identifier: Apache-2.0
/**
 * The control frames of one stream: SETUP, heartbeat, and replies to round-trip measurements. Constant fields are
 * written once, and the other fields before each send. `Heartbeats` decides when a heartbeat is sent. Runs in the
 * sender.
 *
 * @hot
 */
import {
  computeTermIdFromPosition,
  computeTermOffsetFromPosition,
  DATA_HEADER_BEGIN_FLAG,
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_END_FLAG,
  DATA_HEADER_END_OF_STREAM_FLAG,
  DATA_HEADER_RESERVED_VALUE_OFFSET,
  DATA_HEADER_REVOKED_FLAG,
  DataHeaderFlyweight,
  endOfStreamPosition,
  FRAME_PROTOCOL_VERSION,
  FrameType,
  isPublicationRevoked,
  type LogBuffers,
  lostPublisherPosition,
  RTT_MEASUREMENT_BLOCK_LENGTH,
  RTT_MEASUREMENT_REPLY_FLAG,
  RttMeasurementFlyweight,
  SETUP_BLOCK_LENGTH,
  SETUP_GROUP_FLAG,
  SETUP_SEND_RESPONSE_FLAG,
  SetupFlyweight,
} from '@aeron/codecs/internal';
import {
  AtomicBuffer,
  type AtomicCounter,
  type CycleTime,
  type Schedule,
  type SocketAddress,
} from '@aeron/core/internal';
import { putTimestamp } from '../channels/rtt-timestamp.ts';
import type { SenderPublicationSpec } from '../shared/agent-commands.ts';
import type { SharedPublicationState } from '../shared/shared-publication-state.ts';
import type { SenderCounters } from './sender-counters.ts';
import type { StreamOutput } from './stream-output.ts';

/** Flags of heartbeats. */
export const HeartbeatFlags = {
  ALIVE: DATA_HEADER_BEGIN_FLAG | DATA_HEADER_END_FLAG,
  END_OF_STREAM: DATA_HEADER_BEGIN_FLAG | DATA_HEADER_END_FLAG | DATA_HEADER_END_OF_STREAM_FLAG,
  REVOKED: DATA_HEADER_BEGIN_FLAG | DATA_HEADER_END_FLAG | DATA_HEADER_END_OF_STREAM_FLAG | DATA_HEADER_REVOKED_FLAG,
} as const;

const SETUP_START = 0;
const HEARTBEAT_START = 64;
const RTT_START = 128;
const FRAMES_LENGTH = 192;
const ALL_RECEIVERS = 0n;
const NO_RESPONSE_CORRELATION = -1;

/** Idle time after which a heartbeat is sent. */
export const HEARTBEAT_INTERVAL_NS = 100_000_000;
/**
 * While a stream stays idle, its heartbeat interval doubles, up to this time multiplied by the driver's publication
 * count. See docs/internals/transport.md#loss-and-flow-control.
 */
const HEARTBEAT_INTERVAL_PER_STREAM_NS = 1_000_000;
const MAX_HEARTBEAT_INTERVAL_NS = 1_000_000_000;
const HEARTBEATS_PER_CONNECTION_TIMEOUT = 5;
/** A closing driver sends several end-of-stream heartbeats, because it can't resend a lost one later. */
const FINAL_HEARTBEAT_COUNT = 5;

export interface StreamFramesOptions {
  readonly spec: SenderPublicationSpec;
  readonly log: LogBuffers;
  /** The sender position, which SETUP frames and heartbeats carry. */
  readonly position: AtomicCounter;
  readonly output: StreamOutput;
}

/** @source aeron-driver/NetworkPublicationThreadLocals */
export class StreamFrames {
  readonly #buffer = AtomicBuffer.allocate(FRAMES_LENGTH);
  readonly #setup = new SetupFlyweight().wrap(this.#buffer, SETUP_START);
  readonly #heartbeat = new DataHeaderFlyweight().wrap(this.#buffer, HEARTBEAT_START);
  readonly #rtt = new RttMeasurementFlyweight().wrap(this.#buffer, RTT_START);
  readonly #output: StreamOutput;
  readonly #log: LogBuffers;
  readonly #position: AtomicCounter;

  constructor({ spec, log, position, output }: StreamFramesOptions) {
    const { sessionId, streamId } = spec;
    const version = FRAME_PROTOCOL_VERSION;
    const isResponseRequested = !spec.isResponse && spec.responseCorrelationId !== NO_RESPONSE_CORRELATION;
    this.#output = output;
    this.#log = log;
    this.#position = position;
    Object.assign(this.#setup, {
      frameLength: SETUP_BLOCK_LENGTH,
      version,
      type: FrameType.SETUP,
      sessionId,
      streamId,
      ttl: output.endpoint.multicastTtl,
      flags: (isResponseRequested ? SETUP_SEND_RESPONSE_FLAG : 0) | (spec.isMulticastSemantics ? SETUP_GROUP_FLAG : 0),
      initialTermId: spec.initialTermId,
      termLength: spec.termLength,
      mtuLength: spec.mtuLength,
    });
    Object.assign(this.#heartbeat, { frameLength: 0, version, type: FrameType.DATA, sessionId, streamId });
    Object.assign(this.#rtt, {
      frameLength: RTT_MEASUREMENT_BLOCK_LENGTH,
      version,
      type: FrameType.RTTM,
      sessionId,
      streamId,
    });
  }

  /** Sends a SETUP. @returns whether the whole frame was sent. */
  sendSetup(): boolean {
    const { termLength, initialTermId } = this.#log;
    const position = this.#position.getPlain();
    this.#setup.activeTermId = computeTermIdFromPosition(position, termLength, initialTermId);
    this.#setup.termOffset = computeTermOffsetFromPosition(position, termLength);
    return this.#output.sendControl(this.#buffer, SETUP_START, SETUP_BLOCK_LENGTH) === SETUP_BLOCK_LENGTH;
  }

  /** Sends a heartbeat. @returns the number of bytes sent. */
  sendHeartbeat(flags: number): number {
    const { termLength, initialTermId } = this.#log;
    const position = this.#position.getPlain();
    this.#heartbeat.termId = computeTermIdFromPosition(position, termLength, initialTermId);
    this.#heartbeat.termOffset = computeTermOffsetFromPosition(position, termLength);
    this.#heartbeat.flags = flags;
    if ((flags & DATA_HEADER_END_OF_STREAM_FLAG) !== 0) {
      // Negative, so that it cannot be taken for a timestamp. Other drivers ignore it.
      const reservedValue = 0 - lostPublisherPosition(this.#log.metadata);
      this.#buffer.putInt64(HEARTBEAT_START + DATA_HEADER_RESERVED_VALUE_OFFSET, reservedValue);
    }
    return this.#output.sendControl(this.#buffer, HEARTBEAT_START, DATA_HEADER_BLOCK_LENGTH);
  }

  /**
   * Sends a round-trip time request, to which all receivers reply. Without a stamp, it asks for a receipt.
   *
   * @param windowLength the receiver window that the stream needs; 0 if the receiver decides.
   */
  sendRttRequest(stamp = 0, windowLength = 0): void {
    this.#rtt.flags = RTT_MEASUREMENT_REPLY_FLAG;
    this.#rtt.receptionDeltaNs = windowLength;
    this.#rtt.receiverId = ALL_RECEIVERS;
    putTimestamp(this.#rtt, stamp);
    this.#output.sendControl(this.#buffer, RTT_START, RTT_MEASUREMENT_BLOCK_LENGTH);
  }

  /** Replies to a round-trip measurement, with a processing delay of 0. @returns whether the whole frame was sent. */
  sendRttReply(request: RttMeasurementFlyweight, source: SocketAddress, flags: number): boolean {
    this.#rtt.flags = flags;
    this.#rtt.receptionDeltaNs = 0;
    this.#rtt.echoTimestampNs = request.echoTimestampNs;
    this.#rtt.receiverId = request.receiverId;
    return (
      this.#output.sendReply(this.#buffer, RTT_START, RTT_MEASUREMENT_BLOCK_LENGTH, source) ===
      RTT_MEASUREMENT_BLOCK_LENGTH
    );
  }
}

export interface HeartbeatsOptions extends StreamFramesOptions {
  readonly state: SharedPublicationState;
  readonly frames: StreamFrames;
  readonly counters: SenderCounters;
  readonly connectionTimeoutNs: number;
  readonly schedule: Schedule;
  readonly slackNs: number;
}

/** Sends the heartbeats of an idle stream. They tell the receivers its position, and whether it has ended. */
export class Heartbeats {
  /** The time after which the next heartbeat is sent. */
  dueNs = Number.NEGATIVE_INFINITY;
  readonly #spec: SenderPublicationSpec;
  readonly #metadata: LogBuffers['metadata'];
  readonly #position: AtomicCounter;
  readonly #state: SharedPublicationState;
  readonly #frames: StreamFrames;
  readonly #counters: SenderCounters;
  readonly #connectionTimeoutNs: number;
  readonly #schedule: Schedule;
  readonly #slackNs: number;
  #intervalNs = HEARTBEAT_INTERVAL_NS;

  constructor(options: HeartbeatsOptions) {
    this.#spec = options.spec;
    this.#metadata = options.log.metadata;
    this.#position = options.position;
    this.#state = options.state;
    this.#frames = options.frames;
    this.#counters = options.counters;
    this.#connectionTimeoutNs = options.connectionTimeoutNs;
    this.#schedule = options.schedule;
    this.#slackNs = options.slackNs;
  }

  onDataSent(now: CycleTime): void {
    this.#intervalNs = HEARTBEAT_INTERVAL_NS;
    this.dueNs = now.ns + this.#schedule.alignedIntervalNs(HEARTBEAT_INTERVAL_NS, this.#slackNs);
  }

  /**
   * Sends the heartbeat that is due, and schedules the next one.
   *
   * @param isWaiting whether the stream waits for its turn on a full path, which heartbeats should not fill further.
   * @returns bytes sent.
   */
  send(now: CycleTime, hasReceivers: boolean, isWaiting: boolean): number {
    const flags = this.#flags();
    const bytesSent = this.#frames.sendHeartbeat(flags);
    if (bytesSent !== DATA_HEADER_BLOCK_LENGTH) {
      this.#counters.onShortSend();
    }
    // Don't back off while a receiver may still need a heartbeat to join, or to see the end of the stream.
    const mayBackOff = hasReceivers && flags === HeartbeatFlags.ALIVE && !this.#spec.isMulticastSemantics;
    const backoffNs = Math.min(
      isWaiting ? MAX_HEARTBEAT_INTERVAL_NS : 2 * this.#intervalNs,
      isWaiting ? MAX_HEARTBEAT_INTERVAL_NS : this.#counters.publicationCount * HEARTBEAT_INTERVAL_PER_STREAM_NS,
      this.#connectionTimeoutNs / HEARTBEATS_PER_CONNECTION_TIMEOUT,
      MAX_HEARTBEAT_INTERVAL_NS,
    );
    this.#intervalNs = Math.max(mayBackOff ? backoffNs : 0, HEARTBEAT_INTERVAL_NS) | 0;
    this.dueNs = now.ns + this.#schedule.alignedIntervalNs(this.#intervalNs, this.#slackNs);
    this.#counters.heartbeatsSent.incrementRelease();
    return bytesSent;
  }

  /**
   * Sends a heartbeat and an RTT request, which make receivers report what they have received. The time of the next
   * regular heartbeat does not change.
   *
   * @cold
   */
  sendProbe(): void {
    this.#frames.sendHeartbeat(this.#flags());
    this.#counters.heartbeatsSent.incrementRelease();
    this.#frames.sendRttRequest();
  }

  /** Announces the end of the stream, if all its data has been sent. @cold */
  sendFinalHeartbeats(): void {
    if (this.#spec.signalEos && this.#position.getPlain() >= endOfStreamPosition(this.#metadata)) {
      const flags = isPublicationRevoked(this.#metadata) ? HeartbeatFlags.REVOKED : HeartbeatFlags.END_OF_STREAM;
      for (let i = 0; i < FINAL_HEARTBEAT_COUNT; i++) {
        this.#frames.sendHeartbeat(flags);
      }
    }
  }

  #flags(): number {
    if (this.#state.isRevoked || isPublicationRevoked(this.#metadata)) {
      return HeartbeatFlags.REVOKED;
    }
    return this.#spec.signalEos && this.#state.isEndOfStream ? HeartbeatFlags.END_OF_STREAM : HeartbeatFlags.ALIVE;
  }
}
