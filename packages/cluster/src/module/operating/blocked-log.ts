// SPDX-License-Identifier: Apache-2.0
/**
 * Detects a leader that can't append to its log. The consensus rules don't notice this, because all appended entries
 * are committed. The detector does no I/O.
 */

/** The state of the leader's log publication. */
export interface LogCapacity {
  readonly position: number;
  readonly availableWindow: number;
  readonly isMemoryStarved: boolean;
}

export class BlockedLogDetector {
  readonly #timeoutNs: number;
  #blockedPosition: number | undefined;
  #blockedSinceNs = 0;

  constructor(timeoutNs: number) {
    this.#timeoutNs = timeoutNs;
  }

  /**
   * Returns the cause if the log has been back pressured for the whole timeout. @param log undefined on a non-leader.
   */
  poll(log: LogCapacity | undefined, nowNs: number): string | undefined {
    const position = log !== undefined && (log.availableWindow <= 0 || log.isMemoryStarved) ? log.position : undefined;
    if (position !== this.#blockedPosition) {
      this.#blockedPosition = position;
      this.#blockedSinceNs = nowNs;
    }
    if (position === undefined || nowNs - this.#blockedSinceNs < this.#timeoutNs) {
      return undefined;
    }
    const cause = log?.isMemoryStarved
      ? 'its media driver has no shared memory for the log. Enlarge the file system of aeron.dir, or raise the memory limit'
      : 'a service, the archive or the followers are not reading the log';
    return `the leader cannot append to its log: ${cause}`;
  }
}
