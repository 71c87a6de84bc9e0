// SPDX-License-Identifier: Apache-2.0
/**
 * How many client timeouts one driver must count. In three cases the driver's timing decides, so the result is a range.
 */

/** The last command of a client that has closed or stopped. */
interface LastCommand {
  /** Position of its end in the ring of commands. */
  readonly position: number;
  /** Earliest time at which the client's last heartbeat may be too old. */
  readonly deadlineNs: number;
}

export class ClientTimeouts {
  readonly #livenessTimeoutNs: number;
  #knownCount = 0;
  readonly #firstRequestTimesNs: number[] = [];
  #unreadCommands: LastCommand[] = [];
  #lateCommandCount = 0;

  constructor(livenessTimeoutNs: number) {
    this.#livenessTimeoutNs = livenessTimeoutNs;
  }

  /** A client that the driver knows has stopped. */
  onStopped(): void {
    this.#knownCount++;
  }

  /**
   * A client has stopped before its first response. If the disk is too full for its request, the driver never knows it.
   */
  onStoppedWithoutResponse(firstRequestNs: number): void {
    this.#firstRequestTimesNs.push(firstRequestNs);
  }

  /**
   * A client has written its last command, which ends at `position`. Its last heartbeat is not older than `aliveAtNs`.
   */
  onLastCommand(position: number, aliveAtNs: number): void {
    this.#unreadCommands.push({ position, deadlineNs: aliveAtNs + this.#livenessTimeoutNs });
  }

  /**
   * The driver checks heartbeats before it reads a command, as Java Aeron does. So a late close can count as a
   * timeout. A late request registers a client again that has timed out, and that client then times out a second time.
   */
  beforeDutyCycle(readPosition: number, nowNs: number): void {
    const unread = this.#unreadCommands.filter(({ position }) => position > readPosition);
    this.#unreadCommands = unread.filter(({ deadlineNs }) => deadlineNs >= nowNs);
    this.#lateCommandCount += unread.length - this.#unreadCommands.length;
  }

  range(wasDiskFullSince: (timeNs: number) => boolean): { min: number; max: number } {
    const accepted = this.#firstRequestTimesNs.filter((sentNs) => !wasDiskFullSince(sentNs));
    return {
      min: this.#knownCount + accepted.length,
      max: this.#knownCount + this.#firstRequestTimesNs.length + this.#lateCommandCount,
    };
  }
}
