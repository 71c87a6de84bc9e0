// SPDX-License-Identifier: Apache-2.0
/**
 * Notes in the seal file how far a recording is durable, before anybody is told. After a kill, the note is exact.
 * It is synced only now and then, so that a commit needs one sync. After a power failure, it is a lower bound.
 */
import type { FileSync, Files, OpenFile } from '@aeron/core/internal';
import { type Confirmation, encodeSealLine } from '../storage/seal-file.ts';

export class ConfirmationWriter {
  readonly #files: Files;
  readonly #path: string;
  readonly #origin: Omit<Confirmation, 'position'>;
  #file: OpenFile | undefined;

  constructor(files: Files, path: string, origin: Omit<Confirmation, 'position'>) {
    this.#files = files;
    this.#path = path;
    this.#origin = origin;
  }

  write(position: number): void {
    const line = encodeSealLine({ position, ...this.#origin });
    this.#file ??= this.#files.open(this.#path, 'open-or-create');
    this.#file.write(0, line, 0, line.length);
  }

  /** The next write opens the file again, in case it was replaced. @returns undefined if there is nothing to sync. */
  startSync(): FileSync | undefined {
    const sync = this.#file?.startSync();
    this.close();
    return sync;
  }

  close(): void {
    this.#file?.close();
    this.#file = undefined;
  }
}
