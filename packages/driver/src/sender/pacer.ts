// SPDX-License-Identifier: Apache-2.0
/**
 * Decides how much one path may send, and when. It is a pure state machine. See
 * docs/internals/transport.md#congestion-control.
 *
 * Status messages report what a subscriber has read, and not what the network has carried. So RTT requests travel
 * between the data as **probes**. The reply to one shows that all earlier data of the path has arrived or is lost.
 *
 *     ──── acknowledged ────┤ probe ├── in flight ──┤ probe ├── not yet probed ──▶ bytes sent
 *
 * @hot
 */
import { type CycleTime, NS_PER_MS, NS_PER_SECOND } from '@aeron/core/internal';
import { nextStamp, nsSinceStamp, roundTripStamp } from '../channels/rtt-timestamp.ts';
import type { SiblingPaths } from '../strategies/loss-limit.ts';
import { PathModel } from '../strategies/path-model.ts';

export const FRAME_LENGTH = 1408;
const PATH_BOUNDS = {
  mtuLength: FRAME_LENGTH,
  minLength: 3 * FRAME_LENGTH,
  initialLength: 128 * 1024,
  maxLength: 256 * 1024 * 1024,
  socketBufferLength: Number.POSITIVE_INFINITY,
};
const PROBES_PER_WINDOW = 4;
/** A power of two. The replies to older probes are ignored. */
const MAX_PROBES = 32;
/** A path without room repeats its probe after a round trip, and then ever more slowly, up to this interval. */
const MAX_RETRY_NS = 250 * NS_PER_MS;
/** Stamps wrap around, so none is compared with one that is older than this. */
const MAX_STAMP_AGE_NS = 60 * NS_PER_SECOND;
/** The budget builds up to this time's worth while nobody waits, and to the longer one while a thread is late. */
const BURST_NS = 2 * NS_PER_MS;
const LATE_BURST_NS = 50 * NS_PER_MS;

export class Pacer {
  readonly model: PathModel;
  /** The bytes that were sent, and those of them that were lost. */
  sentLength = 0;
  lostLength = 0;
  replyCount = 0;
  /** The bytes that the rate allows now. A datagram may overdraw it. */
  #budget = PATH_BOUNDS.initialLength;
  #refillNs = 0;
  #acknowledgedLength = 0;
  /** The loss that the model does not know yet. */
  #newLostLength = 0;
  readonly #probeStamps = new Int32Array(MAX_PROBES);
  /** The value of `sentLength` at each probe. */
  readonly #probeEnds = new Float64Array(MAX_PROBES);
  /** The `wireLength` of each probe's stream. */
  readonly #probeWireLengths = new Int32Array(MAX_PROBES);
  #probeIndex = 0;
  #replyStamp = 0;
  #probeNs = Number.NEGATIVE_INFINITY;
  /** When the last reply arrived, or the first probe after it was sent. */
  #silentSinceNs = 0;

  /** @cold */
  constructor(siblings: SiblingPaths) {
    this.model = new PathModel(PATH_BOUNDS, siblings);
  }

  /** How many more bytes may be in flight. The data after the last probe has no reply yet, so it gets extra room. */
  get room(): number {
    return (this.model.limit + this.#probeStepLength - (this.sentLength - this.#acknowledgedLength)) | 0;
  }

  /** When `allowance` becomes positive, or when a path without room needs another probe. */
  get deadlineNs(): number {
    return this.room > 0
      ? this.#refillNs + (1 - this.#budget) / this.model.pacedBytesPerNs
      : this.#probeNs +
          Math.max(this.model.rttNs, NS_PER_MS, Math.min(this.#probeNs - this.#silentSinceNs, MAX_RETRY_NS));
  }

  get #probeStepLength(): number {
    const { limit, pacedBytesPerNs, rttNs } = this.model;
    const flightLength = rttNs === 0 ? limit : Math.min(limit, pacedBytesPerNs * Math.max(rttNs, 10 * NS_PER_MS));
    return Math.max(flightLength / PROBES_PER_WINDOW, 2 * FRAME_LENGTH) | 0;
  }

  /** How many bytes may be sent now; negative if overdrawn. @param isLate whether streams have been waiting. */
  allowance(now: CycleTime, isLate: boolean): number {
    if (now.ns > this.#refillNs) {
      this.model.shareInitialLimit();
      const { pacedBytesPerNs, isCautious } = this.model;
      const burstLength = isCautious || isLate ? FRAME_LENGTH : PATH_BOUNDS.initialLength;
      const maxBudget = Math.max(pacedBytesPerNs * (isLate && this.room > 0 ? LATE_BURST_NS : BURST_NS), burstLength);
      this.#budget = Math.min(this.#budget + pacedBytesPerNs * (now.ns - this.#refillNs), maxBudget, 2 ** 30);
      this.#refillNs = now.ns;
    }
    return Math.min(this.#budget, this.room) | 0;
  }

  onSent(length: number): void {
    this.#budget -= length;
    this.sentLength += length;
  }

  onNak(length: number): void {
    this.#newLostLength += length;
  }

  /** @returns the stamp of a probe that must be sent now, or 0. */
  takeProbe(wireLength: number, now: CycleTime): number {
    const probedLength = this.#probeEnds[this.#probeIndex] as number;
    const isFirst = this.#probeNs === Number.NEGATIVE_INFINITY;
    const isOverdue = this.room <= 0 && now.ns >= this.deadlineNs;
    if (!isFirst && !isOverdue && this.sentLength - probedLength < this.#probeStepLength) {
      return 0;
    }
    if (probedLength === this.#acknowledgedLength) {
      this.#silentSinceNs = now.ns;
    }
    if (now.ns - Math.min(this.#probeNs, this.#silentSinceNs) > MAX_STAMP_AGE_NS) {
      this.#silentSinceNs = now.ns - MAX_RETRY_NS;
      this.#replyStamp = this.#probeStamps[this.#probeIndex] = (roundTripStamp(now) - 2) | 0;
    }
    const stamp = nextStamp(this.#probeStamps[this.#probeIndex] as number, now);
    this.#probeIndex = (this.#probeIndex + 1) & (MAX_PROBES - 1);
    this.#probeStamps[this.#probeIndex] = stamp;
    this.#probeEnds[this.#probeIndex] = this.sentLength;
    this.#probeWireLengths[this.#probeIndex] = wireLength;
    this.#probeNs = now.ns;
    return stamp;
  }

  /** Whether no reply to this or a later probe has arrived. A late reply shows a slow receiver, not a slow path. */
  isNews(stamp: number): boolean {
    return this.#probeStamps.includes(stamp) && ((stamp - this.#replyStamp) | 0) > 0;
  }

  wireLengthAt(stamp: number): number {
    return this.#probeWireLengths[this.#probeStamps.indexOf(stamp)] as number;
  }

  /** @param sample the recent loss of the probe's stream. Without it, the NAKs tell the loss, but later. */
  onReply(stamp: number, sample: Pick<Pacer, 'sentLength' | 'lostLength'> | undefined, now: CycleTime): void {
    const length = Math.max(
      (this.#probeEnds[this.#probeStamps.indexOf(stamp)] as number) - this.#acknowledgedLength,
      0,
    );
    const requestedLength = Math.min(this.#newLostLength, length);
    const lostLength =
      sample === undefined ? requestedLength : Math.round((length * sample.lostLength) / sample.sentLength);
    this.allowance(now, true);
    this.lostLength += lostLength;
    this.#acknowledgedLength += length;
    this.#newLostLength = sample === undefined ? Math.min(this.#newLostLength - lostLength, 4 * length) : 0;
    this.#silentSinceNs = now.ns;
    this.#replyStamp = stamp;
    this.replyCount++;
    this.model.lossLimit.isLossLate = sample === undefined;
    this.model.onRtt(nsSinceStamp(stamp, now), now.ns);
    this.model.onProgress(length - lostLength, lostLength, now.ns);
  }
}
