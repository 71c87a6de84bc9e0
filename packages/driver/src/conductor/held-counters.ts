// SPDX-License-Identifier: Apache-2.0
/**
 * The freed counters that one client may still write to. A client can be paused just before a write, for any time, so a
 * counter is reused only after the client has learned that it lost the counter. See
 * docs/internals/transport.md#a-paused-client. Conductor only.
 */
import { CLIENT_PROGRESS_UNKNOWN } from '@aeron/codecs/internal';

/** A client's first heartbeat after a pause comes before it reads its events, so only the second one counts. */
const HEARTBEATS_UNTIL_RELEASE = 2;

interface HeldCounter {
  readonly release: () => void;
  /** The position after the event that tells the client about the loss. It is set at the next timer tick. */
  eventsPosition: number | undefined;
  heartbeatCount: number;
}

export class HeldCounters {
  #held: HeldCounter[] = [];

  /** @param release allows the reuse of the counter. */
  add(release: () => void): void {
    this.#held.push({ release, eventsPosition: undefined, heartbeatCount: 0 });
  }

  /**
   * Releases the counters whose loss the client has handled. Call it at each timer tick.
   *
   * @param progress the position up to which the client has handled the driver's events. Java and C clients report
   * none, so their heartbeats count instead.
   * @param eventsPosition the position after the driver's last event.
   */
  releaseAcknowledged(progress: number, hasNewHeartbeat: boolean, eventsPosition: number): void {
    if (this.#held.length === 0) {
      return;
    }
    this.#held = this.#held.filter((counter) => {
      counter.heartbeatCount += hasNewHeartbeat && counter.eventsPosition !== undefined ? 1 : 0;
      counter.eventsPosition ??= eventsPosition;
      const isAcknowledged =
        progress === CLIENT_PROGRESS_UNKNOWN
          ? counter.heartbeatCount >= HEARTBEATS_UNTIL_RELEASE
          : progress >= counter.eventsPosition;
      if (isAcknowledged) {
        counter.release();
      }
      return !isAcknowledged;
    });
  }

  releaseAll(): void {
    for (const { release } of this.#held.splice(0)) {
      release();
    }
  }
}
