// SPDX-License-Identifier: Apache-2.0
/**
 * Saves time with many idle streams: an agent updates active streams in every duty cycle, but idle ones in turns. The next turn of a stream comes
 * after at most 8 ms, or after 64 (or 8) duty cycles if that is sooner. A stream that becomes active again can wake its agent before that: see
 * WakeFlags.
 *
 *     duty cycle n      ▣ ▣ · · · · · · ▣ ▣ · · · · ▣ ·      ▣ updated     · skipped
 *     duty cycle n + 1  · · ▣ · · · · · · ▣ ▣ · · · ▣ ·
 *
 * @hot
 */
import type { CycleTime } from '@aeron/core/internal';

/** Up to this number of streams, all are updated in every duty cycle. */
export const FEW_STREAMS = 64;
/** Number of duty cycles without progress after which a stream is idle. */
export const PASSES_UNTIL_IDLE = 128;
/** Maximum time until all idle streams had a turn. */
const ROUND_NS = 8_000_000;
/** Number of turns for streams that can wake the agent. A power of two. */
export const MANY_TURNS = 64;
/** Number of turns for streams that can't wake the agent. A power of two. */
export const FEW_TURNS = 8;

export class IdleTurns {
  readonly #mask: number;
  readonly #turnNs: number;
  /** The first turn of this duty cycle, and the number of turns. */
  #first = 0;
  #count = 1;
  /** The number of turns that the time required up to this duty cycle. */
  #turnsDue = 0;

  constructor(turns: typeof MANY_TURNS | typeof FEW_TURNS) {
    this.#mask = turns - 1;
    this.#turnNs = ROUND_NS / turns;
  }

  /** Call it at the start of each duty cycle. */
  begin(streamCount: number, now: CycleTime): void {
    const turns = this.#mask + 1;
    const turnsDue = Math.floor(now.ns / this.#turnNs);
    const count = streamCount > FEW_STREAMS ? turnsDue - this.#turnsDue : turns;
    this.#turnsDue = turnsDue;
    this.#first = (this.#first + this.#count) & this.#mask;
    this.#count = Math.max(Math.min(count, turns), 1);
  }

  /** @param idlePasses number of consecutive updates without progress. */
  canSkip(index: number, idlePasses: number): boolean {
    return idlePasses >= PASSES_UNTIL_IDLE && ((index - this.#first) & this.#mask) >= this.#count;
  }
}

/** Returns the number of consecutive updates without progress after another one. It is limited, so that idle streams are not written to. */
export function idlePassesAfter(idlePasses: number, hasMoved: boolean): number {
  if (hasMoved) {
    return 0;
  }
  return idlePasses < PASSES_UNTIL_IDLE ? idlePasses + 1 : idlePasses;
}
