// SPDX-License-Identifier: Apache-2.0
/**
 * A client that dies while it writes a command blocks all commands behind it. This check finds and skips such a command. Conductor only, at
 * each timer tick.
 */
import type { ManyToOneRingBuffer } from '@aeron/core/internal';

/** @source aeron-driver/DriverConductor (checkForBlockedToDriverCommands) */
export class BlockedCommandsCheck {
  readonly #ring: ManyToOneRingBuffer;
  readonly #timeoutNs: number;
  #lastPosition: number;
  #timeOfLastMoveNs: number;

  /** @param timeoutNs the client liveness timeout; no living client takes as long to write a command. */
  constructor(ring: ManyToOneRingBuffer, timeoutNs: number, nowNs: number) {
    this.#ring = ring;
    this.#timeoutNs = timeoutNs;
    this.#lastPosition = ring.consumerPosition;
    this.#timeOfLastMoveNs = nowNs;
  }

  /** @returns whether a command was skipped. */
  unblockIfStuck(nowNs: number): boolean {
    const position = this.#ring.consumerPosition;
    if (position !== this.#lastPosition || this.#ring.producerPosition <= position) {
      this.#timeOfLastMoveNs = nowNs;
      this.#lastPosition = position;
      return false;
    }
    return this.#timeOfLastMoveNs + this.#timeoutNs - nowNs < 0 && this.#ring.unblock();
  }
}
