// SPDX-License-Identifier: Apache-2.0
/**
 * Finds a leader whose log takes no entries. The consensus rules can't see that, because all that was appended is
 * committed. Pure.
 */

/** What the publication of the leader's log shows. */
export interface LogCapacity {
  readonly position: number;
  readonly availableWindow: number;
  readonly isMemoryStarved: boolean;
}

export class BlockedLogDetector {
  readonly #timeoutNs: number;
  #position: number | undefined;
  #sinceNs = 0;

  constructor(timeoutNs: number) {
    this.#timeoutNs = timeoutNs;
  }

  /**
   * @param log undefined unless the member leads.
   * @returns the reason, if the log has had no room and has not moved for the whole timeout.
   */
  poll(log: LogCapacity | undefined, nowNs: number): string | undefined {
    const position = log !== undefined && (log.availableWindow <= 0 || log.isMemoryStarved) ? log.position : undefined;
    if (position !== this.#position) {
      this.#position = position;
      this.#sinceNs = nowNs;
    }
    if (position === undefined || nowNs - this.#sinceNs < this.#timeoutNs) {
      return undefined;
    }
    const cause = log?.isMemoryStarved
      ? 'its media driver has no shared memory for it. Increase the file system of aeron.dir, or the memory limit'
      : 'a service, the archive or the followers do not read it';
    return `the leader can't append to its log: ${cause}`;
  }
}
