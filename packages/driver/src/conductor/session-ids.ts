// SPDX-License-Identifier: Apache-2.0
/**
 * Tracks the session ids in use, by stream and channel, and allocates new ones. Conductor only.
 *
 * New ids count upwards from a random start, so that a restarted driver rarely reuses ids. They skip the range that is
 * reserved for ids in URIs (properties aeron.publication.reserved.session.id.low and .high).
 */

/** The range of reserved session ids. Both ends are included. */
export interface ReservedSessionIds {
  readonly low: number;
  readonly high: number;
}

/** @source aeron-driver/DriverConductor */
export class SessionIds {
  readonly #reservedIds: ReservedSessionIds;
  /** Maps `streamId:sessionId` to the canonical channels on which that session is active. */
  readonly #channelsBySession = new Map<string, Set<string>>();
  #nextSessionId: number;

  constructor(reserved: ReservedSessionIds, firstSessionId: number) {
    this.#reservedIds = reserved;
    // If the random start is inside the reserved range, move it past the range, and keep its offset from the start of
    // the range. Without the offset, all such drivers would start with the same id, and a receiver would mix up their
    // streams.
    const { low, high } = reserved;
    const first = firstSessionId | 0;
    this.#nextSessionId = low <= first && first <= high ? (high + 1 + (first - low)) | 0 : first;
  }

  /** Returns an unused id. To mark the id as used, call `add`. */
  nextAvailable(streamId: number, canonicalChannel: string): number {
    return this.#takeUnusedId((sessionId) => this.isActive(sessionId, streamId, canonicalChannel));
  }

  /** Returns an id that is unused on all channels of the stream. */
  nextAvailableOnStream(streamId: number): number {
    return this.#takeUnusedId((sessionId) => this.#channelsBySession.has(`${streamId}:${sessionId}`));
  }

  isActive(sessionId: number, streamId: number, canonicalChannel: string): boolean {
    return this.#channelsBySession.get(`${streamId}:${sessionId}`)?.has(canonicalChannel) ?? false;
  }

  add(sessionId: number, streamId: number, canonicalChannel: string): void {
    const key = `${streamId}:${sessionId}`;
    this.#channelsBySession.set(key, (this.#channelsBySession.get(key) ?? new Set<string>()).add(canonicalChannel));
  }

  /** Marks the id as unused. Does nothing if it was not in use. */
  remove(sessionId: number, streamId: number, canonicalChannel: string): void {
    const key = `${streamId}:${sessionId}`;
    const channels = this.#channelsBySession.get(key);
    if (channels?.delete(canonicalChannel) && channels.size === 0) {
      this.#channelsBySession.delete(key);
    }
  }

  #takeUnusedId(isUsed: (sessionId: number) => boolean): number {
    const { low, high } = this.#reservedIds;
    let sessionId: number;
    do {
      sessionId = low <= this.#nextSessionId && this.#nextSessionId <= high ? (high + 1) | 0 : this.#nextSessionId;
      this.#nextSessionId = (sessionId + 1) | 0;
    } while (isUsed(sessionId));
    return sessionId;
  }
}
