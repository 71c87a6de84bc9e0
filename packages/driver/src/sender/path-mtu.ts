// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the longest datagram that reaches all receivers of a stream, as in RFC 8899. Frames keep their length, and a
 * longer datagram holds more of them. Runs in the sender. See docs/internals/transport.md#datagram-length.
 *
 * A probe is an RTT request that is filled up with zeros, so receivers of every implementation reply to it. A round
 * sends one probe of each candidate length. This class has no timer, and works only while the stream has more data than
 * one frame can hold.
 *
 * @hot
 */
import {
  FRAME_ALIGNMENT,
  FRAME_PROTOCOL_VERSION,
  FrameType,
  MAX_UDP_PAYLOAD_LENGTH,
  RTT_MEASUREMENT_REPLY_FLAG,
  RttMeasurementFlyweight,
} from '@aeron/codecs/internal';
import { AtomicBuffer, Backoff, type CycleTime, UNBOUNDED_BURST } from '@aeron/core/internal';
import type { SenderPublicationSpec } from '../shared/agent-commands.ts';
import { ACCEPTS_PADDING_FLAG, PADDED_HEADER_LENGTH } from '../shared/padded-datagram.ts';
import { joinWords } from '../strategies/flow-control.ts';
import { PaddedBatch } from './padded-batch.ts';
import { PaddingPolicy } from './padding-policy.ts';
import { MAX_LIVE_RECEIVERS, type ReceiverLiveness } from './receiver-liveness.ts';
import { HeartbeatFlags, type StreamFrames } from './stream-frames.ts';
import type { StreamOutput } from './stream-output.ts';
import type { TermBatch } from './term-batch.ts';

/** Probing starts after this much data could have used longer datagrams, so probes never outweigh the data. */
const BACKLOG_BEFORE_PROBING_BYTES = 128 * 1024;
/** The interval between lookups of the route's MTU. */
const ROUTE_CHECK_INTERVAL_NS = 1_000_000_000;
/** The minimum interval between lookups after short sends, which usually only mean that the socket is busy. */
const SHORT_SEND_CHECK_INTERVAL_NS = 20_000_000;
/** After a loss, a length stays in use for this long without a new confirmation. A later reply restores it. */
const PROBE_TIMEOUT_NS = 100_000_000;
const MAX_PROBE_INTERVAL_NS = 30_000_000_000;
/** The lengths to try below the route's: for jumbo frames behind a tunnel or gateway, and for one padded frame. */
const FALLBACK_LENGTHS = [8192, 1408 + PADDED_HEADER_LENGTH];
/**
 * A Java receiver ignores heartbeats more than half a term ahead, so it never requests the data before a term's
 * padding if it has lost too much of that data. With datagrams this short, that takes many losses in a row.
 */
const MIN_DATAGRAMS_PER_TERM = 32;
/** Longer datagrams gain nothing from offload, and so are not padded. */
const MAX_PADDED_LENGTH = 16 * 1024;

export interface PathMtuOptions {
  readonly spec: SenderPublicationSpec;
  readonly output: StreamOutput;
  readonly frames: StreamFrames;
  readonly liveness: ReceiverLiveness;
}

/** One round of probes. */
interface Round {
  readonly id: number;
  /** The longest probe that each receiver has replied to. */
  readonly lengths: Map<bigint, number>;
  /** Whether a receiver has replied that can't read padded datagrams. */
  hasPlainReceiver: boolean;
}

/** The memory of the probes of all streams in this thread. Only the header is ever written. */
let probeFrame: RttMeasurementFlyweight | undefined;
/** All streams of this thread share it too, because a batch is sent as soon as it is padded. */
let paddedBatch: PaddedBatch | undefined;

export class PathMtu {
  /** The maximum length of the frames in one datagram. It is at least the stream's MTU. */
  datagramLength: number;
  /** Defined while all receivers accept padded datagrams, and the path has room for them. */
  padding: PaddingPolicy | undefined = undefined;
  readonly #options: PathMtuOptions;
  readonly #backoff = new Backoff(2 * PROBE_TIMEOUT_NS, MAX_PROBE_INTERVAL_NS);
  #backlogBytes = 0;
  #routeLength = 0;
  /** The length that all receivers have confirmed, or 0. */
  #confirmedLength = 0;
  #round: Round | undefined = undefined;
  #roundCount = 0;
  #isPaddingAccepted = false;
  /** Whether a loss started the round. The length then falls back to what this round confirms in time. */
  #isVerifying = false;
  #lastCheckNs = Number.NEGATIVE_INFINITY;
  #nextCheckNs = Number.NEGATIVE_INFINITY;
  #nextProbeNs = Number.NEGATIVE_INFINITY;

  constructor(options: PathMtuOptions) {
    this.#options = options;
    this.datagramLength = options.spec.mtuLength;
  }

  /** Called before a batch that is longer than the MTU is sent. @returns whether `datagramLength` has changed. */
  onBacklog(length: number, now: CycleTime): boolean {
    if (this.#backlogBytes < BACKLOG_BEFORE_PROBING_BYTES) {
      this.#backlogBytes += length;
      return false;
    }
    const { datagramLength } = this;
    if (now.ns >= this.#nextCheckNs) {
      this.#check(now);
    }
    return datagramLength !== this.datagramLength;
  }

  /** Pads the batch at `termOffset`, if that helps. */
  pad(term: AtomicBuffer, termOffset: number, batch: TermBatch): void {
    if (batch.count > 1 && this.padding?.shouldPad === true) {
      const padded = paddedBatch ?? createPaddedBatch();
      batch.padded = padded.tryFill(term, termOffset, batch.lengths, batch.count) ? padded : undefined;
    }
  }

  /** The socket is full, or rejects a datagram that has become too long for the route. */
  onShortSend(now: CycleTime): void {
    this.padding?.onCongestion();
    if (this.#confirmedLength > 0 && now.ns >= this.#lastCheckNs + SHORT_SEND_CHECK_INTERVAL_NS) {
      this.#readRoute(now);
    }
  }

  /** Called for each NAK. The path may have started to drop long datagrams, so they need a new confirmation. */
  onLoss(now: CycleTime): void {
    this.padding?.onCongestion();
    if (this.#confirmedLength > 0 && (!this.#isVerifying || now.ns >= this.#nextCheckNs)) {
      this.#verify(now);
    }
  }

  /** Handles the reply to a probe, whose timestamp holds the round and the length. @cold */
  onReply({ echoTimestampNs, receiverId, flags }: RttMeasurementFlyweight): void {
    const round = this.#round;
    if (round?.id === Number(echoTimestampNs >> 32n) && round.lengths.size < MAX_LIVE_RECEIVERS) {
      const length = Number(BigInt.asUintN(32, echoTimestampNs));
      round.lengths.set(receiverId, Math.max(length, round.lengths.get(receiverId) ?? 0));
      round.hasPlainReceiver ||= (flags & ACCEPTS_PADDING_FLAG) === 0;
      const confirmedLength = this.#lengthConfirmedInRound();
      if (confirmedLength > 0) {
        this.#isPaddingAccepted = !round.hasPlainReceiver;
        this.#confirm(Math.max(this.#confirmedLength, confirmedLength));
      }
    }
  }

  /** Returns to the MTU, because a receiver is joining whose path is unknown. */
  reset(): void {
    this.#round = undefined;
    this.#isVerifying = false;
    this.#backlogBytes = 0;
    this.#routeLength = 0;
    this.#nextCheckNs = Number.NEGATIVE_INFINITY;
    this.#confirm(0);
  }

  /** @cold */
  #check(now: CycleTime): void {
    const { spec, frames } = this.#options;
    this.#endVerification();
    this.#readRoute(now);
    const canGrow = this.#routeLength > Math.max(this.#confirmedLength, spec.mtuLength);
    if (canGrow && now.ns >= this.#nextProbeNs) {
      this.#nextProbeNs = now.ns + this.#backoff.next();
      this.#probe();
    }
    if (this.#confirmedLength > 0 && spec.isMulticastSemantics) {
      // A receiver joins when it sees the stream. This may be the only datagram that passes its path.
      frames.sendHeartbeat(HeartbeatFlags.ALIVE);
    }
    const nextProbeNs = canGrow ? this.#nextProbeNs : Number.POSITIVE_INFINITY;
    this.#nextCheckNs = Math.min(now.ns + ROUTE_CHECK_INTERVAL_NS, nextProbeNs);
  }

  /** @cold */
  #verify(now: CycleTime): void {
    this.#endVerification();
    this.#readRoute(now);
    if (this.#confirmedLength > 0) {
      this.#isVerifying = true;
      this.#nextCheckNs = now.ns + PROBE_TIMEOUT_NS;
      this.#probe();
    }
  }

  /** @cold */
  #endVerification(): void {
    const length = this.#isVerifying ? this.#lengthConfirmedInRound() : this.#confirmedLength;
    this.#isVerifying = false;
    if (length < this.#confirmedLength) {
      this.#confirm(length);
      this.#probeSoon(); // the probe may have been lost by chance
    }
  }

  /** @cold */
  #readRoute(now: CycleTime): void {
    const { spec, output } = this.#options;
    const length = Math.min(output.maxRouteLength(), spec.termLength / MIN_DATAGRAMS_PER_TERM, MAX_UDP_PAYLOAD_LENGTH);
    this.#lastCheckNs = now.ns;
    if (length !== this.#routeLength) {
      this.#routeLength = length;
      this.#probeSoon();
    }
    this.#confirm(this.#confirmedLength);
  }

  /** @cold */
  #probeSoon(): void {
    this.#backoff.reset();
    this.#nextProbeNs = Number.NEGATIVE_INFINITY;
  }

  /** @cold */
  #confirm(length: number): void {
    const { spec, output, liveness } = this.#options;
    const usableLength = Math.min(length, this.#routeLength);
    const mayPad =
      this.#isPaddingAccepted &&
      usableLength >= spec.mtuLength + PADDED_HEADER_LENGTH &&
      usableLength <= MAX_PADDED_LENGTH &&
      output.burstLength === UNBOUNDED_BURST && // the socket has offload
      (output.endpoint.destinations?.count ?? 1) <= liveness.receiverCount; // a silent destination could be any driver
    const framesLength = (usableLength - (mayPad ? PADDED_HEADER_LENGTH : 0)) & -FRAME_ALIGNMENT;
    this.#confirmedLength = usableLength > spec.mtuLength ? usableLength : 0;
    this.datagramLength = Math.max(framesLength, spec.mtuLength);
    this.padding = mayPad ? (this.padding ?? new PaddingPolicy()) : undefined;
    output.isFragmentationForbidden = this.#confirmedLength > 0;
  }

  /** @cold */
  #lengthConfirmedInRound(): number {
    const { liveness, output } = this.#options;
    const lengths = liveness
      .ids()
      .filter(({ idLow, idHigh }) => !output.endpoint.destinations?.wasRemoved(idLow, idHigh))
      .map(({ idLow, idHigh }) => this.#round?.lengths.get(joinWords(idLow, idHigh)) ?? 0);
    return lengths.length === 0 || liveness.receiverCount === MAX_LIVE_RECEIVERS ? 0 : Math.min(...lengths);
  }

  /** @cold */
  #probe(): void {
    const { spec, output } = this.#options;
    const id = ++this.#roundCount;
    this.#round = { id, lengths: new Map(), hasPlainReceiver: false };
    probeFrame ??= new RttMeasurementFlyweight().wrap(AtomicBuffer.allocate(MAX_UDP_PAYLOAD_LENGTH), 0);
    const fallbackLengths = FALLBACK_LENGTHS.filter((length) => length > spec.mtuLength && length < this.#routeLength);
    output.isFragmentationForbidden = true;
    // The longest probe is last. If a router rejects it, the socket's next send fails.
    for (const length of [...fallbackLengths.toReversed(), this.#routeLength]) {
      Object.assign(probeFrame, {
        frameLength: length,
        version: FRAME_PROTOCOL_VERSION,
        flags: RTT_MEASUREMENT_REPLY_FLAG,
        type: FrameType.RTTM,
        sessionId: spec.sessionId,
        streamId: spec.streamId,
        echoTimestampNs: joinWords(length, id),
      });
      output.send(probeFrame.buffer, 0, length);
    }
    output.isFragmentationForbidden = this.#confirmedLength > 0;
  }
}

/** @cold */
function createPaddedBatch(): PaddedBatch {
  paddedBatch = new PaddedBatch();
  return paddedBatch;
}
