// SPDX-License-Identifier: Apache-2.0
/**
 * The datagrams that dgram is sending. dgram reads the bytes one tick after the call, when the caller may have reused or unmapped them. So each datagram is copied into
 * a slot, which is in use until dgram has finished. The number of slots is the limit for datagrams in progress.
 */

const SLOT_LENGTH_MIN = 2048;

/** Callback of dgram, with an error or null. */
export type Completion = (error: Error | null) => void;

/** Has at most `countMax` slots. Each grows to the length of its longest datagram. */
export class SendPool {
  readonly #free: Slot[] = [];
  #created = 0;
  readonly #countMax: number;
  readonly #onError: (error: Error) => void;

  constructor(countMax: number, onError: (error: Error) => void) {
    this.#countMax = countMax;
    this.#onError = onError;
  }

  /** Copies the datagram into a free slot. @returns undefined if there is none. */
  take(source: Uint8Array, offset: number, length: number): Slot | undefined {
    let slot = this.#free.pop();
    if (slot === undefined) {
      if (this.#created >= this.#countMax) {
        return undefined;
      }
      this.#created++;
      slot = new Slot((finished, error) => {
        this.#free.push(finished);
        if (error !== null) {
          this.#onError(error);
        }
      });
    }
    slot.fill(source, offset, length);
    return slot;
  }

  /** Releases a slot after dgram has rejected its datagram. */
  giveBack(slot: Slot): void {
    this.#free.push(slot);
  }
}

/** One datagram in progress. */
class Slot {
  readonly completion: Completion;
  content: Uint8Array = new Uint8Array(0);
  #memory = new ArrayBuffer(0);

  constructor(onFinished: (slot: Slot, error: Error | null) => void) {
    this.completion = (error) => onFinished(this, error);
  }

  fill(source: Uint8Array, offset: number, length: number): void {
    if (this.#memory.byteLength < length) {
      this.#memory = new ArrayBuffer(Math.max(SLOT_LENGTH_MIN, 2 ** Math.ceil(Math.log2(length))));
    }
    if (this.content.length !== length || this.content.buffer !== this.#memory) {
      this.content = new Uint8Array(this.#memory, 0, length);
    }
    this.content.set(offset === 0 && length === source.length ? source : source.subarray(offset, offset + length));
  }
}
