// SPDX-License-Identifier: Apache-2.0
/** An open file of the operating system. */
import * as fs from 'node:fs';
import type { FileSync, OpenFile } from '../ports.ts';
import type { BackgroundSyncs } from './background-syncs.ts';
import { tryDirectWrite } from './direct-write.ts';
import { seekInFile } from './file-holes.ts';
import { tryLock } from './file-lock.ts';
import { reserveSpace } from './reserve-space.ts';

/** Closes its descriptor in `close`. */
export class NodeOpenFile implements OpenFile {
  readonly path: string;
  readonly #syncs: BackgroundSyncs;
  #descriptor: number;
  #isLocked = false;

  constructor(path: string, descriptor: number, syncs: BackgroundSyncs) {
    this.path = path;
    this.#descriptor = descriptor;
    this.#syncs = syncs;
  }

  length(): number {
    return fs.fstatSync(this.#descriptor).size;
  }

  linkCount(): number {
    return fs.fstatSync(this.#descriptor).nlink;
  }

  nextHole(position: number): number | undefined {
    return seekInFile(this.#descriptor, position, 'hole');
  }

  nextData(position: number): number | undefined {
    return seekInFile(this.#descriptor, position, 'data');
  }

  read(position: number, target: Uint8Array, targetOffset: number, length: number): number {
    let total = 0;
    while (total < length) {
      const count = fs.readSync(this.#descriptor, target, targetOffset + total, length - total, position + total);
      if (count === 0) {
        break;
      }
      total += count;
    }
    return total;
  }

  write(position: number, source: Uint8Array, sourceOffset: number, length: number): void {
    let total = tryDirectWrite(this.#descriptor, source, sourceOffset, length, position);
    while (total < length) {
      total += fs.writeSync(this.#descriptor, source, sourceOffset + total, length - total, position + total);
    }
  }

  truncate(length: number): void {
    fs.ftruncateSync(this.#descriptor, length);
  }

  allocate(length: number): void {
    reserveSpace(this.path, this.#descriptor, length);
  }

  syncData(): void {
    fs.fdatasyncSync(this.#descriptor);
  }

  sync(): void {
    fs.fsyncSync(this.#descriptor);
  }

  startSync(includesMetadata = false): FileSync {
    return this.#syncs.start(this.#descriptor, includesMetadata);
  }

  tryLock(): 'locked' | 'busy' | 'unsupported' {
    const result = this.#isLocked ? 'locked' : tryLock(this.#descriptor); // Windows refuses a lock even to its holder
    this.#isLocked = result === 'locked';
    return result;
  }

  close(): void {
    if (this.#descriptor >= 0) {
      const descriptor = this.#descriptor;
      this.#descriptor = -1; // a second close could close another file with the same number
      this.#isLocked = false;
      this.#syncs.close(descriptor);
    }
  }
}
