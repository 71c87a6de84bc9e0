// SPDX-License-Identifier: Apache-2.0
/**
 * Decides how many bytes may be in flight on a path, from its delivery rate, round trips and loss. A sender has one for
 * each path. A receiver has one for each image, for senders that do not control congestion. It is a pure state machine.
 * See docs/internals/transport.md#congestion-control.
 *
 *     steady ── a long queue, or the period has passed ──▶ draining ── the limit is low ──▶ measuring ──▶ steady
 *
 * A long queue is either the path's own, or that of competing flows, or in fact a longer route. Only draining tells
 * them apart: what remains then counts as the path's round trip.
 *
 * @hot
 */
import { NS_PER_MS, NS_PER_SECOND } from '@aeron/core/internal';
import { HEAVY_LOSS_RATIO, LossLimit, SiblingPaths } from './loss-limit.ts';

/** A round lasts one round trip, but at least this long, so that it holds enough datagrams to measure a rate. */
const MIN_ROUND_NS = 20 * NS_PER_MS;
/** The limit is this multiple of the bandwidth-delay product, so that the rate can grow. */
const GAIN = 1.5;
/** The limit also covers this wait of a thread for a core. On a short path, it exceeds the round trip by far. */
const SCHEDULING_DELAY_NS = 7 * NS_PER_MS;
/** The data that arrives at once after a host has paused is remembered with this half-life. */
const BURST_HALF_LIFE_NS = NS_PER_SECOND;
/** A NAK may have to wait for a heartbeat, which reveals the loss. */
const LATE_LOSS_NS = 100 * NS_PER_MS;
/** All busy paths of a sender together start with this many initial limits. */
const INITIAL_LIMIT_COUNT = 4;
/** A round trip that exceeds the shortest by less than this shows no queue. */
const QUEUE_THRESHOLD_NS = 2 * NS_PER_MS;
/** A queue is long if the round trip exceeds the time that the limit should cover by this factor. */
const LONG_QUEUE_FACTOR = 1.2;
/**
 * Periodic drains start at multiples of their period, so that the streams of one driver empty a shared queue together.
 * The period is short while the round trip may include the queue of other streams, and long once it is confirmed.
 */
const MIN_DRAIN_PERIOD_NS = 4 * NS_PER_SECOND;
const MAX_DRAIN_PERIOD_NS = 16 * NS_PER_SECOND;
const DRAIN_GAIN = 0.5;
const MIN_MEASURING_NS = 100 * NS_PER_MS;
/** Congestion shrinks the limit at most by this factor in a round, as in CUBIC. */
const BACKOFF = 0.7;
/** The queue that the stream keeps after light loss, so that the link stays busy. */
const KEPT_QUEUE_NS = 4 * NS_PER_MS;
/** The queue that it keeps after heavy loss, and during a drain. */
const MIN_QUEUE_NS = NS_PER_MS;
/** For this long after congestion, the limit grows as slowly as that of a competing TCP flow. */
const CAUTION_NS = 10 * NS_PER_SECOND;
const FRAMES_PER_ROUND_TRIP = 0.75;
/** On a longer round trip, CUBIC grows with time instead. */
const MAX_GROWTH_INTERVAL_NS = 36 * NS_PER_MS;
/** A cautious limit grows by this part in a round without a queue. The part doubles in each further such round. */
const FIRST_PROBE_RATIO = 1 / 128;
/** An unused limit keeps this part of its distance from the initial limit in each round. */
const DECAY = 7 / 8;
/** The path's rate is the highest of this many rounds, because a stream also stalls for other reasons. */
const RATE_ROUND_COUNT = 6;
/** Frames and steps of the window are coarse on a slow link, so its busy queue needs this many frames more. */
const SPARE_FRAME_COUNT = 3;
/** The limit moves by this many bytes for each delivered byte, because a jump would cause a burst. */
const RAMP_RATIO = 0.5;

/** The bounds of the limit, in bytes. */
export interface PathBounds {
  readonly mtuLength: number;
  readonly minLength: number;
  /** An idle stream returns to this limit. */
  readonly initialLength: number;
  readonly maxLength: number;
  /** How much may wait in the socket's receive buffer. */
  readonly socketBufferLength: number;
}

/** Measures how much arrives at once after a host has paused. */
class BurstMeter {
  length = 0;
  #excessLength = 0;
  #maxExcessInRound = 0;

  /** @param excessLength what has arrived beyond the path's rate. */
  onProgress(excessLength: number, limit: number): void {
    this.#excessLength = Math.min(Math.max(this.#excessLength + excessLength, 0), limit);
    this.#maxExcessInRound = Math.max(this.#maxExcessInRound, this.#excessLength);
  }

  /** @param gainedLength what a higher rate explains, and so was no burst. */
  measure(gainedLength: number): void {
    this.length = Math.max(this.length, this.#maxExcessInRound - Math.max(gainedLength, 0));
  }

  endRound(durationNs: number): void {
    this.length *= 0.5 ** (durationNs / BURST_HALF_LIFE_NS);
    this.#excessLength = this.#maxExcessInRound = 0;
  }
}

export class PathModel {
  /** The number of bytes that may be in flight. */
  limit: number;
  /** The highest delivery rate of the last rounds outside a drain. */
  bytesPerNs = 0;
  /** The round trip of the path without its own queue; 0 before the first measurement. */
  minRttNs = 0;
  /** Whether the stream had at least half of its limit in flight during the last round. */
  isLimited = false;
  /** The recent round trip. It is the shorter of the last two, because one may come from a thread that had to wait. */
  rttNs = 0;
  /** Whether a sender has data waiting, so that even a limit that looks unused must not return to the initial one. */
  hasBacklog = false;
  readonly lossLimit: LossLimit;
  readonly #bounds: PathBounds;
  readonly #rates = new Float64Array(RATE_ROUND_COUNT);
  #rateIndex = 0;
  #probeRatio = FIRST_PROBE_RATIO;
  #phase: 'steady' | 'draining' | 'measuring' = 'steady';
  /** The limit moves towards this length. */
  #target: number;
  #lastRttNs = 0;
  #minRttInRoundNs = Number.POSITIVE_INFINITY;
  #roundStartRttNs = 0;
  readonly #bursts = new BurstMeter();
  #progressNs = 0;
  #nextCutNs = 0;
  #roundStartNs = Number.NEGATIVE_INFINITY;
  #deliveredInRound = 0;
  #lostInRound = 0;
  #cautionEndNs = Number.NEGATIVE_INFINITY;
  /** Whether the last round shrank the limit. The loss of this round then still comes from the old limit. */
  #hasJustBackedOff = false;
  #drainPeriodNs = MIN_DRAIN_PERIOD_NS;
  #targetBeforeDrain = 0;
  /** Whether a long queue started the drain. A periodic drain can only lower `minRttNs`. */
  #mayRaiseRtt = false;
  #measuringStartNs = 0;
  #measuringEndNs = 0;
  #drainedRttNs = Number.POSITIVE_INFINITY;

  /** @cold */
  constructor(bounds: PathBounds, siblings = new SiblingPaths()) {
    this.lossLimit = new LossLimit(bounds.mtuLength, siblings);
    this.#bounds = bounds;
    this.limit = bounds.initialLength;
    this.#target = bounds.initialLength;
  }

  /** Whether the path was congested a short time ago. */
  get isCautious(): boolean {
    return this.#roundStartNs < this.#cautionEndNs;
  }

  /** The rate that spreads the limit over a round trip, unless loss forbids that. */
  get pacedBytesPerNs(): number {
    return Math.min(this.limit / Math.max(this.rttNs, 1), this.lossLimit.bytesPerNs);
  }

  /** Call this before sending. Until the path has a rate, its limit depends on how many others are busy. */
  shareInitialLimit(): void {
    if (this.bytesPerNs === 0 && this.limit > this.#initialLength) {
      this.limit = this.#target = this.#initialLength;
    }
  }

  /** Takes the bytes that have arrived for the first time, and those that went missing, since the last call. */
  onProgress(deliveredLength: number, lostLength: number, nowNs: number): void {
    this.#deliveredInRound += deliveredLength;
    this.#lostInRound += lostLength;
    this.#bursts.onProgress(deliveredLength - this.bytesPerNs * (nowNs - this.#progressNs), this.limit);
    if (lostLength > 0 || this.lossLimit.isActive) {
      this.lossLimit.onProgress(
        deliveredLength,
        lostLength,
        this.limit / Math.max(this.rttNs, 1),
        this.#lossDelayNs,
        nowNs - this.#progressNs,
      );
    }
    this.#progressNs = nowNs;
    // A round spans a pause, because the rate between two pauses is not that of the path.
    const pauseNs = this.isLimited ? Math.min(this.#bursts.length / this.bytesPerNs, 5 * MIN_ROUND_NS) : 0;
    if (nowNs - this.#roundStartNs >= Math.max(MIN_ROUND_NS, this.rttNs, pauseNs)) {
      this.#endRound(nowNs);
    }
    const maxChange = Math.ceil(RAMP_RATIO * deliveredLength);
    this.limit = Math.min(Math.max(this.#target, this.limit - maxChange), this.limit + maxChange) | 0;
    if (this.#phase === 'draining' && this.limit === this.#target) {
      this.#phase = 'measuring';
      this.#measuringStartNs = nowNs;
    }
  }

  onRtt(rttNs: number, nowNs: number): void {
    const { minRttNs } = this;
    const isFirst = minRttNs === 0;
    this.rttNs = isFirst ? rttNs : Math.min(rttNs, this.#lastRttNs);
    this.#minRttInRoundNs = Math.min(this.#minRttInRoundNs, rttNs);
    this.#lastRttNs = rttNs;
    this.lossLimit.onRtt(rttNs);
    this.minRttNs = Math.max(isFirst ? rttNs : Math.min(rttNs, minRttNs), 1);
    if (rttNs < minRttNs - QUEUE_THRESHOLD_NS) {
      // The path is shorter than assumed, so this round trip may still include a queue, even at the limit of a drain.
      this.#drainPeriodNs = MIN_DRAIN_PERIOD_NS;
      if (this.#phase !== 'steady') {
        this.#drain();
      }
    } else if (this.#phase === 'measuring' && nowNs - rttNs >= this.#measuringStartNs) {
      if (rttNs < this.#drainedRttNs - QUEUE_THRESHOLD_NS) {
        // While the queue still shrinks, other streams may be draining too.
        this.#measuringEndNs = nowNs + Math.max(MIN_MEASURING_NS, rttNs);
      }
      this.#drainedRttNs = Math.min(this.#drainedRttNs, rttNs);
      if (rttNs <= this.#emptyRttNs) {
        this.#drainPeriodNs = MAX_DRAIN_PERIOD_NS;
        this.#endDrain();
      }
    }
  }

  get #initialLength(): number {
    const { initialLength, minLength } = this.#bounds;
    return (
      Math.max(initialLength * Math.min(INITIAL_LIMIT_COUNT / this.lossLimit.siblings.busyCount, 1), minLength) | 0
    );
  }

  get #lossDelayNs(): number {
    return Math.max(this.rttNs, MIN_ROUND_NS) + (this.lossLimit.isLossLate ? LATE_LOSS_NS : 0);
  }

  /** A longer round trip shows a queue. On a slow link, a measurement also waits for the frames before it. */
  get #emptyRttNs(): number {
    const frameNs =
      this.lossLimit.siblings.busyCount > 1 || !this.isLimited
        ? 0
        : (SPARE_FRAME_COUNT * this.#bounds.mtuLength) / this.bytesPerNs;
    return this.minRttNs + QUEUE_THRESHOLD_NS + frameNs;
  }

  /** The limit that the delivery rate justifies. It covers the data that waits for the threads at both ends. */
  get #modelLength(): number {
    const { bytesPerNs } = this;
    const waitingLength = bytesPerNs * SCHEDULING_DELAY_NS + this.#bursts.length;
    return GAIN * bytesPerNs * this.minRttNs + Math.min(waitingLength, this.#bounds.socketBufferLength);
  }

  /** The limit that keeps the link busy with a short queue. */
  get #busyLength(): number {
    const keptNs = Math.min(KEPT_QUEUE_NS, 0.75 * (this.rttNs - this.minRttNs));
    return this.bytesPerNs * (this.minRttNs + keptNs) + this.#bursts.length + this.#bounds.mtuLength;
  }

  #endRound(nowNs: number): void {
    const durationNs = nowNs - this.#roundStartNs;
    if (this.#phase === 'steady') {
      const { bytesPerNs } = this;
      this.#measureRate(durationNs);
      this.#bursts.measure(bytesPerNs === 0 ? Number.POSITIVE_INFINITY : (this.bytesPerNs - bytesPerNs) * durationNs);
      this.#adjust(durationNs, nowNs);
    } else if (this.#deliveredInRound === 0) {
      this.#endDrain();
    } else if (this.#phase === 'measuring') {
      this.#endMeasuringIfDue(nowNs);
    }
    this.#bursts.endRound(durationNs);
    this.#minRttInRoundNs = Number.POSITIVE_INFINITY;
    this.#roundStartRttNs = this.#lastRttNs;
    this.#roundStartNs = nowNs;
    this.#deliveredInRound = 0;
    this.#lostInRound = 0;
  }

  #measureRate(durationNs: number): void {
    const rates = this.#rates;
    const roundCount = Math.min(durationNs / Math.max(MIN_ROUND_NS, this.#lastRttNs), RATE_ROUND_COUNT) | 0;
    // After a pause, data arrives faster than it was sent.
    const sendingNs = durationNs + Math.max(this.#roundStartRttNs - this.#lastRttNs, 0);
    // A pause ends with one long round, which stands for several.
    for (let i = Math.max(roundCount, 1); i > 0; i--) {
      this.#rateIndex = (this.#rateIndex + 1) % RATE_ROUND_COUNT;
      rates[this.#rateIndex] = this.#deliveredInRound / sendingNs;
    }
    this.bytesPerNs = 0;
    for (let i = 0; i < RATE_ROUND_COUNT; i++) {
      this.bytesPerNs = Math.max(this.bytesPerNs, rates[i] as number);
    }
    this.isLimited = 2 * (this.bytesPerNs * this.#lastRttNs + this.#bursts.length) >= this.limit && this.bytesPerNs > 0;
  }

  #adjust(durationNs: number, nowNs: number): void {
    const rttNs = Math.min(this.#minRttInRoundNs, this.rttNs);
    // Pauses of a host lengthen the round trip too.
    const hasQueue = rttNs > this.#emptyRttNs + (this.#bursts.length / this.bytesPerNs / 2 || 0);
    const isLossHeavy =
      this.#lostInRound > HEAVY_LOSS_RATIO * this.#deliveredInRound + SPARE_FRAME_COUNT * this.#bounds.mtuLength;
    // Light loss without a queue is random, and says nothing about the path's rate.
    const isCongested = isLossHeavy || (this.#lostInRound > 0 && hasQueue && !this.#hasJustBackedOff);
    const isQueueLong =
      (rttNs - this.#emptyRttNs + this.minRttNs) * this.bytesPerNs > LONG_QUEUE_FACTOR * this.#modelLength;
    this.#hasJustBackedOff = isCongested;
    this.#probeRatio = hasQueue || isCongested ? FIRST_PROBE_RATIO / 2 : Math.min(2 * this.#probeRatio, GAIN - 1);
    if (isLossHeavy && nowNs >= this.#nextCutNs) {
      // A rate that is far too high would take long to fall byte by byte.
      this.#nextCutNs = nowNs + this.#lossDelayNs;
      this.lossLimit.set(Math.min(this.lossLimit.bytesPerNs, Math.max(2 * this.bytesPerNs, this.pacedBytesPerNs / 4)));
    }
    if (isCongested) {
      this.#backOff(hasQueue, isLossHeavy);
      this.#cautionEndNs = nowNs + CAUTION_NS;
    } else {
      this.#grow(hasQueue, nowNs < this.#cautionEndNs, durationNs);
    }
    const hasPeriodPassed = nowNs % this.#drainPeriodNs < durationNs;
    if (this.isLimited && (isQueueLong || (hasQueue && hasPeriodPassed))) {
      this.#targetBeforeDrain = this.#target;
      this.#mayRaiseRtt = isQueueLong;
      if (isQueueLong) {
        // The link was busy throughout, so any higher rate is outdated.
        this.bytesPerNs = this.#deliveredInRound / durationNs;
        this.#rates.fill(this.bytesPerNs);
      }
      this.#drain();
    }
  }

  #backOff(hasQueue: boolean, isLossHeavy: boolean): void {
    const pathLength = isLossHeavy ? this.bytesPerNs * (this.minRttNs + MIN_QUEUE_NS) : this.#busyLength;
    if (isLossHeavy && hasQueue) {
      // The path can't hold more than this, so the rest of the limit goes at once instead of by the ramp.
      this.limit = Math.min(this.limit, Math.max(2 * this.bytesPerNs * this.#lastRttNs, this.#bounds.minLength)) | 0;
    }
    // Even heavy loss may be random. Only a queue proves that the initial limit is too much for the path.
    const minLength = hasQueue ? 0 : this.#initialLength;
    this.#setTarget(Math.min(this.#target, Math.max(BACKOFF * this.limit, pathLength, minLength)));
  }

  #grow(hasQueue: boolean, isCautious: boolean, durationNs: number): void {
    const { mtuLength } = this.#bounds;
    const target = this.#target;
    const initialLength = isCautious || this.hasBacklog ? Math.min(this.#initialLength, target) : this.#initialLength;
    if (isCautious && hasQueue && this.isLimited) {
      const roundTripCount = durationNs / Math.min(this.#lastRttNs, MAX_GROWTH_INTERVAL_NS);
      this.#setTarget(target + FRAMES_PER_ROUND_TRIP * mtuLength * roundTripCount);
      return;
    }
    const cautiousLength = Math.max(target * (1 + this.#probeRatio), this.#busyLength);
    const modelLength = isCautious ? Math.min(this.#modelLength, cautiousLength) : this.#modelLength;
    if (this.isLimited) {
      this.#setTarget(Math.max(target, modelLength));
      return;
    }
    // An unused limit returns to the initial one slowly, because a pause does not mean that the path has changed.
    const keptPart = DECAY ** (durationNs / Math.max(MIN_ROUND_NS, this.#lastRttNs));
    this.#setTarget(Math.max(initialLength + Math.trunc((target - initialLength) * keptPart), modelLength));
    // No burst follows from a limit that nobody waits for.
    this.limit = this.#target;
  }

  #drain(): void {
    this.#phase = 'draining';
    this.#drainedRttNs = Number.POSITIVE_INFINITY;
    this.#setTarget(Math.min(this.#target, this.bytesPerNs * (DRAIN_GAIN * this.minRttNs + MIN_QUEUE_NS)));
  }

  #endMeasuringIfDue(nowNs: number): void {
    if (nowNs >= this.#measuringEndNs && this.#drainedRttNs !== Number.POSITIVE_INFINITY) {
      if (this.#mayRaiseRtt) {
        this.minRttNs = this.#drainedRttNs;
      }
      // If the others cause loss, they would only take what another drain frees.
      const nextPeriodNs = this.#mayRaiseRtt ? MIN_DRAIN_PERIOD_NS : this.#drainPeriodNs;
      this.#drainPeriodNs = this.isCautious ? MAX_DRAIN_PERIOD_NS : nextPeriodNs;
      // A longer round trip needs a higher limit at once.
      this.#cautionEndNs = this.#mayRaiseRtt ? nowNs : this.#cautionEndNs;
      this.#endDrain();
      // The queue that remains belongs to others, so it is no reason to send less than before.
      this.#setTarget(this.#targetBeforeDrain);
    }
  }

  #endDrain(): void {
    this.#phase = 'steady';
    this.rttNs = Math.min(this.rttNs, this.#drainedRttNs);
    this.#setTarget(Math.min(this.#targetBeforeDrain, this.#modelLength));
  }

  #setTarget(length: number): void {
    this.#target = Math.min(Math.max(length, this.#bounds.minLength), this.#bounds.maxLength) | 0;
  }
}
