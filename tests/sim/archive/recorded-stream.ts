// SPDX-License-Identifier: Apache-2.0
/**
 * What publishers have sent into one recording, and how much of it must survive. Messages are numbered from 0 and check
 * themselves.
 */

/** Longer than a packet, so that some messages are fragmented. */
const FILLER_LENGTH_MAX = 3000;

export class RecordedStream {
  readonly name: string;
  readonly recordingId: number;
  /** Stream position after each message. */
  readonly #ends: number[] = [];
  /** The archive has acknowledged that it recorded everything before this position. A kill can't lose it. */
  #recordedPosition = 0;
  /** The archive has acknowledged that everything before this position is on the disk. Nothing can lose it. */
  #durablePosition = 0;

  constructor(name: string, recordingId: number) {
    this.name = name;
    this.recordingId = recordingId;
  }

  get messageCount(): number {
    return this.#ends.length;
  }

  get endPosition(): number {
    return this.#ends.at(-1) ?? 0;
  }

  /** What a crash may not lose. */
  get survivingPosition(): number {
    return Math.max(this.#recordedPosition, this.#durablePosition);
  }

  /** Text of the message with this number. */
  textOf(index: number): string {
    return `${this.name} ${index} `.padEnd((index * 7919) % FILLER_LENGTH_MAX, String(index));
  }

  onPublished(position: number): void {
    this.#ends.push(position);
  }

  onRecorded(position: number): void {
    this.#recordedPosition = Math.max(this.#recordedPosition, position);
  }

  onDurable(position: number): void {
    this.#durablePosition = Math.max(this.#durablePosition, position);
  }

  /** After a power failure, only what was on the disk is safe. */
  onPowerLost(): void {
    this.#recordedPosition = this.#durablePosition;
  }

  /**
   * The recording ends at this position, and continues from there. Later messages have to be published again.
   *
   * @throws Error if something is missing that must survive.
   */
  onEnded(position: number): void {
    if (position < this.survivingPosition) {
      const details = `recordingId=${this.recordingId} end=${position} expected=${this.survivingPosition}`;
      throw new Error(`lost data: ${details}`);
    }
    while (this.endPosition > position) {
      this.#ends.pop();
    }
  }
}
