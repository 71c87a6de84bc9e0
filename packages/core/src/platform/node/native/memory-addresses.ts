// SPDX-License-Identifier: Apache-2.0
/**
 * Caches the native memory address of each typed array (view) that is passed to native code, to look it up only once.
 * An address is used only during the call that passed the view, and only within the view's current length. Unmapped
 * memory is therefore never read, because its views are empty.
 *
 * @hot
 */
import type { NativeSockets } from './native-sockets.ts';

export class MemoryAddresses {
  readonly #native: Pick<NativeSockets, 'addressOf'>;
  /** The address of each view. The map is weak, so that it does not keep memory mapped. */
  readonly #cache: WeakMap<Uint8Array, number>;

  constructor(native: Pick<NativeSockets, 'addressOf'>) {
    this.#native = native;
    this.#cache = new WeakMap();
  }

  /**
   * Writes the memory address of `source[offset]` to `addressSlots[slotIndex]`. The address is not returned, because
   * returning such a large number would allocate.
   *
   * @throws RangeError if the range is not inside of the view, for example after the memory was unmapped.
   */
  storeAddressOf(
    source: Uint8Array,
    offset: number,
    length: number,
    addressSlots: Float64Array,
    slotIndex: number,
  ): void {
    if (!(offset >= 0 && length >= 0 && offset + length <= source.length)) {
      throwOutOfBounds(source, offset, length);
    }
    addressSlots[slotIndex] = (this.#cache.get(source) ?? this.#lookUpAddress(source)) + offset;
  }

  /** @cold */
  #lookUpAddress(source: Uint8Array): number {
    const address = this.#native.addressOf(source, 0, 0);
    this.#cache.set(source, address);
    return address;
  }
}

/** @cold */
function throwOutOfBounds(source: Uint8Array, offset: number, length: number): never {
  throw new RangeError(`memory range out of bounds: offset=${offset} length=${length} available=${source.length}`);
}
