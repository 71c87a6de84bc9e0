// SPDX-License-Identifier: Apache-2.0
/** All publications of one medium, or all images, with the loop that updates them in every duty cycle. Conductor only. */
import { type CycleTime, type ErrorHandler, type ManagedResource, ManagedResources } from '@aeron/core/internal';
import { FEW_TURNS, IdleTurns, MANY_TURNS } from '../../agents/idle-turns.ts';
import type { WakeFlags } from '../../shared-state/wake-flags.ts';

/** A publication or an image. */
export interface TrackedStream extends ManagedResource {
  readonly registrationId: number;
  /** Slot of the state that is shared with sender or receiver; -1 for IPC. */
  readonly stateIndex: number;
  /** Number of duty cycles in a row without progress. */
  idlePasses: number;
  /** Whether it can have work soon that nobody signals. */
  readonly needsPolling: boolean;
  /** Updates flow control. @returns the amount of work done. */
  track(now: CycleTime): number;
}

export class StreamList<Stream extends TrackedStream> extends ManagedResources<Stream> {
  /** Result of `track`: whether a stream needs polling. */
  needsPolling = false;
  readonly #turns: IdleTurns;
  readonly #wakeFlags: WakeFlags | undefined;

  /** @param wakeFlags tells which idle streams have moved, if another agent does that. */
  constructor(onError: ErrorHandler, wakeFlags?: WakeFlags) {
    super(onError);
    this.#turns = new IdleTurns(wakeFlags === undefined ? FEW_TURNS : MANY_TURNS);
    this.#wakeFlags = wakeFlags;
  }

  byId(registrationId: number): Stream | undefined {
    return this.find((stream) => stream.registrationId === registrationId);
  }

  /** Updates all streams. Idle streams take turns. @returns the amount of work done. */
  track(now: CycleTime): number {
    const streams = this.items;
    const wakeFlags = this.#wakeFlags;
    let workCount = 0;
    this.needsPolling = false;
    this.#turns.begin(streams.length, now);
    const hasWakeFlags = wakeFlags?.begin() ?? false;
    for (let i = 0; i < streams.length; i++) {
      const stream = streams[i] as Stream;
      if (hasWakeFlags && wakeFlags?.take(stream.stateIndex)) {
        stream.idlePasses = 0;
      }
      if (!this.#turns.canSkip(i, stream.idlePasses)) {
        workCount += stream.track(now);
        this.needsPolling ||= stream.needsPolling;
      }
    }
    return workCount;
  }
}
