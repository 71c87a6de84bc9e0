// SPDX-License-Identifier: Apache-2.0
/**
 * The service of one member: applies the log up to the commit position, takes snapshots, and terminates where it is
 * told to.
 */
import type { Input } from '@aeron/cluster/consensus/inputs';
import type { SeededRandom } from '@aeron/core/internal-testing';
import type { LogEntry } from './log-entry.ts';
import type { MemberDisk } from './member-disk.ts';
import { applyToRegister, type RegisterState } from './register-service.ts';

export class SimulatedService {
  position: number;
  state: RegisterState;
  /** Entries per step. */
  speed = 1000;
  snapshotMaxMs = 300;
  failedSnapshotRate = 0.1;
  terminationPosition: number | undefined;
  readonly #disk: MemberDisk;
  readonly #random: SeededRandom;
  #snapshotReadyMs: number | undefined;

  constructor(disk: MemberDisk, position: number, state: RegisterState, random: SeededRandom) {
    this.#disk = disk;
    this.#random = random;
    this.position = position;
    this.state = state;
  }

  /** @returns an acknowledgement for the module. */
  work(nowMs: number, commitPosition: number, onApplied: (entry: LogEntry, result: number) => void): Input | undefined {
    if (this.#snapshotReadyMs !== undefined) {
      if (nowMs < this.#snapshotReadyMs) {
        return undefined;
      }
      this.#snapshotReadyMs = undefined;
      return this.#acknowledge(this.#random.chance(this.failedSnapshotRate) ? -1 : 1);
    }
    for (let count = 0; count < this.speed && this.position < commitPosition; count++) {
      const entry = this.#disk.log.at(this.position);
      if (entry === undefined) {
        throw new Error(`the log ends at ${this.#disk.log.endPosition}, before commitPosition=${commitPosition}`);
      }
      const { result, state } = applyToRegister(this.state, entry);
      this.position = entry.endPosition;
      this.state = state;
      onApplied(entry, result);
      if (entry.content.type === 'action' && entry.content.action === 'SNAPSHOT' && entry.content.flags === 0) {
        this.#snapshotReadyMs = nowMs + this.#random.nextInt(this.snapshotMaxMs);
        return undefined;
      }
    }
    if (this.terminationPosition !== undefined && this.position >= this.terminationPosition) {
      this.terminationPosition = undefined;
      return this.#acknowledge(-1);
    }
    return undefined;
  }

  #acknowledge(snapshotRecordingId: number): Input {
    const snapshotRecordingIds = [snapshotRecordingId];
    return { type: 'servicesAcknowledged', logPosition: this.position, snapshotRecordingIds };
  }
}
