// SPDX-License-Identifier: Apache-2.0
import type { OpenFile } from '@aeron/core/internal';

/** The file operations that `RecordingLog` needs. */
export type EntryFile = Pick<OpenFile, 'length' | 'path' | 'read' | 'syncData' | 'write'>;

/** An in-memory file. It buffers writes, so that its owner can write all of them to disk in one step. */
export class MemoryFile implements EntryFile {
  readonly path: string;
  readonly syncData: () => void;
  #content: Uint8Array;

  constructor(path: string, content: Uint8Array, onSync: () => void = () => undefined) {
    this.path = path;
    this.syncData = onSync;
    this.#content = content;
  }

  /** The current content. The caller may keep it, because writes are copy-on-write. */
  get content(): Uint8Array {
    return this.#content;
  }

  length(): number {
    return this.#content.length;
  }

  read(position: number, target: Uint8Array, targetOffset: number, length: number): number {
    const range = this.#content.subarray(position, position + length);
    target.set(range, targetOffset);
    return range.length;
  }

  write(position: number, source: Uint8Array, sourceOffset: number, length: number): void {
    const content = new Uint8Array(Math.max(this.#content.length, position + length));
    content.set(this.#content);
    content.set(source.subarray(sourceOffset, sourceOffset + length), position);
    this.#content = content;
  }
}
