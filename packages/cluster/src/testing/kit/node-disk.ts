// SPDX-License-Identifier: Apache-2.0
/** The disk of a simulated member: damage to its files, and syncs that fail or take long. */
import type { SimulatedHost } from '@aeron/core/testing';

export const DATA_DIRECTORY = '/data';

/** A file as it once was. */
export interface FileCopy {
  /** The path of the original file. */
  readonly path: string;
  /** The content without the hole at its end. */
  readonly data: Uint8Array;
  /** Length of the file in bytes. */
  readonly length: number;
}

/** Damage is durable at once. `flip` suits a running member; stop the member for the other kinds. */
export class NodeDisk {
  readonly #disk: SimulatedHost['disk'];
  readonly #note: (text: string) => void;

  /** @internal */
  constructor(host: SimulatedHost, note: (text: string) => void) {
    this.#disk = host.disk;
    this.#disk.faults.failedSyncDropsData = true;
    this.#note = note;
  }

  /** Paths of all files of archive and cluster, sorted. */
  files(): string[] {
    return this.#disk.filesBelow(DATA_DIRECTORY);
  }

  /** Reads a file. @throws Error ENOENT. */
  copy(path: string): FileCopy {
    const file = this.#disk.file('read', path);
    return { path, data: file.readData(), length: file.length };
  }

  /** Replaces a file by a copy. */
  restore({ path, data, length }: FileCopy): void {
    this.#note(`gets another copy of a file: path=${path}`);
    this.#disk.plantFile(path, data, length);
  }

  /** Inverts one bit, from 0 to 7, of the byte at the offset. @throws RangeError if the file has no such bit. */
  flip(path: string, offset: number, bit = 0): void {
    const file = this.#disk.file('write', path);
    const where = `path=${path} offset=${offset} bit=${bit}`;
    if (!(offset >= 0 && offset < file.length && bit >= 0 && bit < 8)) {
      throw new RangeError(`the file has no such bit: ${where} length=${file.length}`);
    }
    this.#note(`has a flipped bit: ${where}`);
    file.flip(offset, 1 << bit);
  }

  /** Puts other bytes into a file, as a lost or misdirected write does. The file grows if needed. */
  overwrite(path: string, offset: number, bytes: Uint8Array): void {
    this.#note(`has an overwritten block: path=${path} offset=${offset} length=${bytes.length}`);
    const { data, length } = this.copy(path);
    const changed = new Uint8Array(Math.max(data.length, offset + bytes.length));
    changed.set(data);
    changed.set(bytes, offset);
    this.#disk.plantFile(path, changed, Math.max(length, changed.length));
  }

  /** Lets reads of the sector with this byte fail with EIO, until it is cut off or written as a whole. */
  spoil(path: string, offset: number): void {
    this.#note(`has an unreadable sector: path=${path} offset=${offset}`);
    this.#disk.file('write', path).spoil(offset);
  }

  /** Shortens a file to this number of bytes. 0 empties it. */
  cut(path: string, length: number): void {
    this.#note(`has a cut file: path=${path} length=${length}`);
    this.#disk.plantFile(path, this.copy(path).data.subarray(0, length), length);
  }

  /** Deletes a file. */
  delete(path: string): void {
    this.#note(`loses a file: path=${path}`);
    this.#disk.loseFile(path);
  }

  /**
   * Lets the next syncs fail. As on Linux, their data stays readable until the power fails, and no later sync stores
   * it.
   */
  failSyncs(count = 1, pathIncludes = DATA_DIRECTORY): void {
    this.#note(`has failing syncs: count=${count} path=${pathIncludes}`);
    this.#disk.faults.failNext({ operation: 'sync', pathIncludes, count }, 'EIO');
  }

  /**
   * Lets each sync take this long; Infinity stalls them. A blocking sync holds driver, archive and consensus module.
   */
  slowSyncs(durationMs: number): void {
    this.#note(`has slow syncs: durationMs=${durationMs}`);
    this.#disk.faults.syncMs = durationMs;
  }

  /** Undoes `failSyncs` and `slowSyncs`. Damage stays. */
  heal(): void {
    this.#disk.faults.clear();
    this.#disk.faults.syncMs = 1;
  }
}
