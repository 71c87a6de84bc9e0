// SPDX-License-Identifier: Apache-2.0
/**
 * Signs that another member would lead better. Each compares the leader with its followers, so nothing changes when
 * all are slow, or when clients reach nobody. See ADR 100.
 */

import { NULL_VALUE } from './messages.ts';

/** An entry is late if the leader's disk takes this many times as long as network and disks of the others. */
const LATE_FACTOR = 3;
/** A smaller difference is not worth an election. */
const LATE_MIN_MS = 25;
const PERIOD_MS = 5000;
const MIN_LATE_COUNT = 3;

/** Times one entry at a time: on its way to the leader's disk, and to those of a quorum of the others. */
export class DiskRace {
  /** The time that the leader's disk took for the last entry that was timed. */
  ownMs = 0;
  /** Whether most entries of the last period were late. */
  isLost = false;
  #entry: { readonly position: number; readonly appendedMs: number; othersMs?: number } | undefined;
  #endPosition = Number.POSITIVE_INFINITY;
  #periodStartMs: number | undefined;
  #entryCount = 0;
  #lateCount = 0;

  get isRunning(): boolean {
    return this.#entry !== undefined;
  }

  /** Times the first of the new entries. Flow control may keep the last one from the others until the leader commits. */
  onAppended(nowMs: number, endPosition: number): void {
    this.#entry ??= { position: Math.min(this.#endPosition + 1, endPosition), appendedMs: nowMs };
    this.#endPosition = endPosition;
  }

  onRecorded(nowMs: number, ownPosition: number, othersPosition: number): void {
    const entry = this.#entry;
    if (entry === undefined) {
      return;
    }
    const elapsedMs = nowMs - entry.appendedMs;
    if (ownPosition >= entry.position) {
      const { othersMs = elapsedMs } = entry;
      this.#entry = undefined;
      this.ownMs = elapsedMs;
      this.#count(nowMs, elapsedMs >= Math.max(LATE_FACTOR * othersMs, othersMs + LATE_MIN_MS));
    } else if (othersPosition >= entry.position) {
      entry.othersMs ??= elapsedMs;
    }
  }

  #count(nowMs: number, isLate: boolean): void {
    this.#periodStartMs ??= nowMs;
    this.#entryCount++;
    this.#lateCount += isLate ? 1 : 0;
    if (nowMs - this.#periodStartMs >= PERIOD_MS && this.#entryCount >= MIN_LATE_COUNT) {
      this.isLost = this.#lateCount >= MIN_LATE_COUNT && 2 * this.#lateCount > this.#entryCount;
      this.#periodStartMs = nowMs;
      this.#entryCount = 0;
      this.#lateCount = 0;
    }
  }
}

/** For how long clients have come to the followers, while none has come to the leader. */
export class MissedClients {
  /** The follower to which a client has come last. */
  followerId = NULL_VALUE;
  #firstMs: number | undefined;
  #lastMs = 0;

  get durationMs(): number {
    return this.#lastMs - (this.#firstMs ?? this.#lastMs);
  }

  onHeardByFollower(nowMs: number, followerId: number): void {
    this.followerId = followerId;
    this.#firstMs ??= nowMs;
    this.#lastMs = nowMs;
  }

  reset(): void {
    this.#firstMs = undefined;
  }
}
