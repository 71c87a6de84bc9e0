// SPDX-License-Identifier: Apache-2.0
/**
 * Cluster time, and the wall clocks from which it is derived. A single skewed clock can't move cluster time. See
 * docs/internals/consensus.md#time-and-timers.
 */
import { type Clock, elapsedNs, NS_PER_MS } from '@aeron/core/internal';
import type { Voters } from '../consensus/configuration.ts';

export const UNITS_PER_MS = { MILLIS: 1, MICROS: 1000, NANOS: NS_PER_MS } as const;

/** Cluster time runs slower by this fraction while it may be ahead of the wall clocks. NTP slews at the same rate. */
const SLEW_RATE = 0.0005;
/** How long a reading of a member's wall clock stays valid. It expires because that clock may be adjusted later. */
const READING_TTL_MS = 5000;
/** Without readings from a quorum, a member accepts a forward jump of its wall clock once it has lasted this long. */
const JUMP_ACCEPT_DELAY_MS = 60_000;
/**
 * Without readings from a quorum, cluster time follows the local wall clock as long as that runs fast by at most this
 * fraction. A larger gain is accepted only after `JUMP_ACCEPT_DELAY_MS`.
 */
const MAX_DRIFT_RATE = 0.01;
/** A clock is reported as skewed if it differs from cluster time by this much for `SKEW_REPORT_DELAY_MS`. */
export const MAX_SKEW_MS = 2000;
/** How long skew must persist before it is reported. A single reading may come from a delayed message. */
const SKEW_REPORT_DELAY_MS = 1000;

/**
 * The leader appends a timer event that states how far cluster time is ahead of the wall clocks. The timer id is this
 * number minus that offset in ms. As with `DISK_LEVEL_TIMER_IDS`, only a typed service receives these events.
 */
export const TIME_AHEAD_TIMER_ID = -1000;

/** Cluster time as the module uses it, from the built-in clock or from the application's clock. */
export type ClusterTime = Pick<SlewedClock, 'time' | 'timeMs' | 'nsUntil' | 'advanceTo'>;

/**
 * The clock for the timestamps of log entries. It counts from the Unix epoch, never goes backwards, and never stalls.
 * It advances from the latest time that it was given, at the speed of the monotonic clock, even while the process is
 * paused. Timeouts do not use it.
 *
 * @source aeron-cluster/MillisecondClusterClock, aeron-cluster/NanosecondClusterClock
 */
export class SlewedClock {
  readonly #clock: Pick<Clock, 'elapsedNs' | 'nanoTime'>;
  readonly #unitsPerMs: number;
  /** The time at `#readAtNs` is `#baseTime + #elapsedUnits`. In one field, rounding would lose small increments. */
  #baseTime = 0;
  #elapsedUnits = 0;
  #readAtNs: number;
  #minTime = 0;
  #loggedTime = 0;
  #rate = 1;

  constructor(clock: Pick<Clock, 'elapsedNs' | 'nanoTime'>, timeUnit: keyof typeof UNITS_PER_MS = 'MILLIS') {
    this.#clock = clock;
    this.#unitsPerMs = UNITS_PER_MS[timeUnit];
    this.#readAtNs = elapsedNs(clock);
  }

  time(): number {
    const nowNs = elapsedNs(this.#clock);
    this.#elapsedUnits += ((nowNs - this.#readAtNs) / NS_PER_MS) * this.#unitsPerMs * this.#rate;
    this.#readAtNs = nowNs;
    if (this.#minTime > this.#baseTime + this.#elapsedUnits) {
      this.#baseTime = this.#minTime;
      this.#elapsedUnits = 0;
    }
    return this.#baseTime + Math.floor(this.#elapsedUnits);
  }

  timeMs(): number {
    return this.time() / this.#unitsPerMs;
  }

  /** Returns the minimum time until the clock reaches `timestamp`, in ns. */
  nsUntil(timestamp: number): number {
    return ((timestamp - this.time()) / this.#unitsPerMs) * NS_PER_MS;
  }

  /** Advances the clock to a leader's timestamp. Runs for each entry, so it does not read the monotonic clock. */
  advanceTo(timestamp: number): void {
    this.#minTime = Math.max(this.#minTime, timestamp);
    this.#loggedTime = Math.max(this.#loggedTime, timestamp);
  }

  /** The latest timestamp that was passed to `advanceTo`, in ms; 0 if the cluster is new. */
  get loggedMs(): number {
    return this.#loggedTime / this.#unitsPerMs;
  }

  /**
   * Steers cluster time towards the wall time. Call it every few milliseconds.
   *
   * @param wallMs the wall time to follow. It is undefined on a follower, which takes its time only from the leader. A
   * follower's cluster time runs slightly slow. Otherwise a fast monotonic clock would put the follower's time further
   * and further ahead of the leader's, and cluster time would jump when the follower becomes leader.
   */
  follow(wallMs: number | undefined): void {
    this.#minTime = Math.max(this.#minTime, Math.floor(wallMs ?? 0) * this.#unitsPerMs);
    const aheadMs = this.timeMs() - (wallMs ?? 0);
    this.#rate = aheadMs > MAX_SKEW_MS / 2 ? 1 - SLEW_RATE : 1;
  }
}

/** The latest reading of one member's wall clock. */
interface ClockReading {
  /** The wall clock's time minus the time of this member's monotonic clock. */
  offsetMs: number;
  atMs: number;
  skew: { readonly sinceMs: number; readonly offsetMs: number } | undefined;
  isReported: boolean;
}

/** Reports that a member's wall clock has become skewed, or is correct again. */
export interface ClockSkewChange {
  readonly memberId: number;
  /** The time of that member's wall clock minus cluster time. */
  readonly offsetMs: number;
  readonly isSkewed: boolean;
}

/** The voters' wall clocks, as one member sees them. Each `nowMs` comes from this member's `elapsedNs` clock. */
export class WallClocks {
  readonly #memberId: number;
  #voters: Voters;
  readonly #readings = new Map<number, ClockReading>();
  /** The offset of this member's wall clock, ignoring forward steps until they have lasted `JUMP_ACCEPT_DELAY_MS`. */
  #stableOffsetMs = Number.POSITIVE_INFINITY;
  #jumpDetectedAtMs: number | undefined;
  #lastLocalReadMs = 0;

  constructor(memberId: number, voters: Voters) {
    this.#memberId = memberId;
    this.#voters = voters;
  }

  setVoters(voters: Voters): void {
    this.#voters = voters;
    for (const memberId of this.#readings.keys()) {
      if (memberId !== this.#memberId && !voters.ids.includes(memberId)) {
        this.#readings.delete(memberId);
      }
    }
  }

  /** Records a reading of a member's wall clock. Network delay can make cluster time lag, but never run ahead. */
  onReading(memberId: number, wallMs: number, nowMs: number): void {
    const offsetMs = wallMs - nowMs;
    const reading = this.#readings.get(memberId);
    if (reading !== undefined) {
      reading.offsetMs = offsetMs;
      reading.atMs = nowMs;
    } else if (memberId === this.#memberId || this.#voters.ids.includes(memberId)) {
      this.#readings.set(memberId, { offsetMs, atMs: nowMs, skew: undefined, isReported: false });
    }
    if (memberId === this.#memberId) {
      this.#updateStableOffset(offsetMs, nowMs);
    }
  }

  /**
   * Returns the latest time that the clocks of a quorum have reached.
   *
   * @param hasMissingClocks whether some members never report their time, as is the case with Java members.
   * @param loggedMs a time that has certainly passed. Clocks that are behind this time are ignored if they are a
   * minority.
   * @returns undefined if too few members have reported their time.
   */
  quorumTimeMs(nowMs: number, hasMissingClocks: boolean, loggedMs = Number.NEGATIVE_INFINITY): number | undefined {
    const { ids, quorum } = this.#voters;
    const offsets = this.#freshOffsets(nowMs);
    if (quorum > 1 && offsets.length >= quorum) {
      const laggingClockCount = offsets.filter((offsetMs) => nowMs + offsetMs < loggedMs - MAX_SKEW_MS).length;
      const usableCount = offsets.length - (laggingClockCount <= ids.length - quorum ? laggingClockCount : 0);
      return nowMs + (offsets.sort((left, right) => right - left)[Math.min(quorum, usableCount) - 1] as number);
    }
    const canUseWithoutQuorum = (quorum === 1 || hasMissingClocks) && offsets.length > 0;
    return canUseWithoutQuorum ? nowMs + Math.min(this.#stableOffsetMs, ...offsets) : undefined;
  }

  /**
   * Returns how far cluster time is ahead of both this member's clock and the clocks of a quorum.
   *
   * @returns undefined if too few members have reported their time. For `hasMissingClocks`, see `quorumTimeMs`.
   */
  aheadMs(clusterMs: number, nowMs: number, hasMissingClocks: boolean): number | undefined {
    const aheadOfLocalMs = clusterMs - nowMs - (this.#readings.get(this.#memberId) as ClockReading).offsetMs;
    if (aheadOfLocalMs < MAX_SKEW_MS / 2) {
      return 0;
    }
    const offsets = this.#freshOffsets(nowMs).sort((left, right) => left - right);
    const offsetMs = offsets[this.#voters.quorum - 1] ?? (hasMissingClocks ? offsets.at(-1) : undefined);
    return offsetMs === undefined ? undefined : Math.round(Math.min(aheadOfLocalMs, clusterMs - nowMs - offsetMs));
  }

  /** Compares the clocks with cluster time. @returns the first clock whose skew status has changed. */
  check(clusterMs: number, nowMs: number): ClockSkewChange | undefined {
    for (const [memberId, reading] of this.#readings) {
      const offsetMs = Math.round(nowMs + reading.offsetMs - clusterMs);
      const limitMs = reading.isReported ? MAX_SKEW_MS / 2 : MAX_SKEW_MS;
      // While this member reads a backlog of old messages, their sender's clock seems to be behind, but catches up.
      const isCatchingUp =
        !reading.isReported && offsetMs < 0 && offsetMs - (reading.skew?.offsetMs ?? 0) >= limitMs / 4;
      const skew = (isCatchingUp ? undefined : reading.skew) ?? { sinceMs: reading.atMs, offsetMs };
      reading.skew = Math.abs(offsetMs) < limitMs ? undefined : skew;
      const isSkewed = reading.skew !== undefined && reading.atMs - skew.sinceMs >= SKEW_REPORT_DELAY_MS;
      if (isSkewed !== reading.isReported) {
        reading.isReported = isSkewed;
        return { memberId, offsetMs, isSkewed };
      }
    }
    return undefined;
  }

  get skewedCount(): number {
    return [...this.#readings.values()].filter(({ isReported }) => isReported).length;
  }

  #freshOffsets(nowMs: number): number[] {
    const offsets: number[] = [];
    for (const { offsetMs, atMs } of this.#readings.values()) {
      if (nowMs - atMs < READING_TTL_MS) {
        offsets.push(offsetMs);
      }
    }
    return offsets;
  }

  /** Follows the local wall clock. Small forward jumps are applied gradually, at `MAX_DRIFT_RATE`. */
  #updateStableOffset(offsetMs: number, nowMs: number): void {
    const isForwardJump = offsetMs - this.#stableOffsetMs >= MAX_SKEW_MS / 2;
    const driftMs = isForwardJump ? 0 : MAX_DRIFT_RATE * (nowMs - this.#lastLocalReadMs);
    this.#jumpDetectedAtMs = isForwardJump ? (this.#jumpDetectedAtMs ?? nowMs) : undefined;
    const hasPersisted = nowMs - (this.#jumpDetectedAtMs ?? nowMs) >= JUMP_ACCEPT_DELAY_MS;
    this.#stableOffsetMs = hasPersisted ? offsetMs : Math.min(offsetMs, this.#stableOffsetMs + driftMs);
    this.#lastLocalReadMs = nowMs;
  }
}
