// SPDX-License-Identifier: Apache-2.0
/**
 * The bytes of a simulated file, in consecutive extents. A mapped extent is pinned: the extent's ArrayBuffer is never
 * replaced, so that all mappings, reads and writes of the same bytes use the same memory. The zeros after the last
 * extent take no memory: most of a segment file is never written.
 */
import type { MemoryPool } from './memory.ts';

interface Extent {
  readonly start: number;
  bytes: Uint8Array;
  pinCount: number;
}

/** Memory of a mapped range. */
export interface PinnedRange {
  readonly memory: ArrayBuffer;
  readonly memoryOffset: number;
  readonly release: () => void;
}

/** The bytes of a simulated file. Other classes handle disk space, durability and directory entries. */
export class FileContent {
  #extents: Extent[] = [];
  #length = 0;

  get length(): number {
    return this.#length;
  }

  get #capacity(): number {
    const last = this.#extents.at(-1);
    return last === undefined ? 0 : last.start + last.bytes.length;
  }

  read(position: number, target: Uint8Array, targetOffset: number, length: number): number {
    const end = Math.min(position + length, this.#length);
    this.#forEachPart(position, end, (bytes, at) => target.set(bytes, targetOffset + at - position));
    const zerosStart = Math.max(position, this.#capacity);
    if (zerosStart < end) {
      target.fill(0, targetOffset + zerosStart - position, targetOffset + end - position);
    }
    return Math.max(0, end - position);
  }

  /** Returns a view of a byte range without copying, or undefined unless it is within one extent. */
  view(position: number, length: number): Uint8Array | undefined {
    for (const { start, bytes } of this.#extents) {
      if (position >= start && position + length <= Math.min(start + bytes.length, this.#length)) {
        return bytes.subarray(position - start, position - start + length);
      }
    }
    return undefined;
  }

  /** Writes the bytes. If `position` is beyond the end of the file, the gap reads as zeros. */
  write(position: number, source: Uint8Array): void {
    const end = position + source.length;
    this.#length = Math.max(this.#length, end);
    this.#reserve(end);
    this.#forEachPart(position, end, (bytes, at) => {
      bytes.set(source.subarray(at - position, at - position + bytes.length));
    });
  }

  resize(length: number): void {
    if (length < this.#length) {
      this.#forEachPart(length, this.#length, (bytes) => bytes.fill(0));
      this.#extents = this.#extents.filter((extent) => extent.start < length);
    }
    this.#length = length;
  }

  /**
   * Pins a range of the file for a memory mapping, so that its ArrayBuffer is not replaced.
   *
   * @returns undefined if the range crosses the border of a pinned extent, because ArrayBuffers can't overlap.
   */
  pin(offset: number, length: number, memory?: MemoryPool): PinnedRange | undefined {
    const end = offset + length;
    if (memory !== undefined && this.#extents.length === 0) {
      this.#extents.push({ start: 0, bytes: memory.take(this.#length), pinCount: 0 });
    }
    this.#reserve(this.#length);
    const parts = this.#extents.filter((extent) => extent.start < end && extent.start + extent.bytes.length > offset);
    let extent = parts[0];
    if (extent === undefined) {
      return undefined;
    }
    const isWithinPinnedExtent = parts.length === 1 && extent.pinCount > 0;
    if (!isWithinPinnedExtent) {
      if (parts.some(({ pinCount }) => pinCount > 0)) {
        return undefined;
      }
      extent = this.#merge(parts);
    }
    const pinned = extent;
    pinned.pinCount++;
    return {
      memory: pinned.bytes.buffer as ArrayBuffer,
      memoryOffset: offset - pinned.start,
      release: () => {
        pinned.pinCount--;
      },
    };
  }

  /** Merges adjacent extents into one without spare capacity. */
  #merge(parts: readonly Extent[]): Extent {
    const first = parts[0] as Extent;
    const last = parts[parts.length - 1] as Extent;
    const end = Math.min(last.start + last.bytes.length, this.#length);
    let bytes = first.bytes;
    if (parts.length > 1 || bytes.length !== end - first.start) {
      bytes = new Uint8Array(end - first.start);
      for (const part of parts) {
        bytes.set(part.bytes.subarray(0, end - part.start), part.start - first.start);
      }
    }
    const merged: Extent = { start: first.start, bytes, pinCount: 0 };
    this.#extents.splice(this.#extents.indexOf(first), parts.length, merged);
    return merged;
  }

  #reserve(length: number): void {
    const last = this.#extents.at(-1);
    const capacity = this.#capacity;
    if (length <= capacity) {
      return;
    }
    if (last === undefined || last.pinCount > 0) {
      this.#extents.push({ start: capacity, bytes: new Uint8Array(length - capacity), pinCount: 0 });
      return;
    }
    // Doubling the length avoids a copy for each append.
    const bytes = new Uint8Array(Math.max(length - last.start, 2 * last.bytes.length));
    bytes.set(last.bytes);
    last.bytes = bytes;
  }

  #forEachPart(start: number, end: number, visit: (bytes: Uint8Array, position: number) => void): void {
    for (const extent of this.#extents) {
      const from = Math.max(start, extent.start);
      const to = Math.min(end, extent.start + extent.bytes.length);
      if (from < to) {
        visit(extent.bytes.subarray(from - extent.start, to - extent.start), from);
      }
    }
  }
}
