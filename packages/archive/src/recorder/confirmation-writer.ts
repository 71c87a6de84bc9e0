// SPDX-License-Identifier: Apache-2.0
/**
 * Notes in the seal file how far a recording is on the disk. Nobody is told before this note is on the disk too.
 * Otherwise a start could not tell a confirmed end that the disk has lost from one that was never written.
 */
import type { FileSync, Files, OpenFile } from '@aeron/core/internal';
import { type Confirmation, encodeConfirmation } from '../storage/seal-file.ts';

export class ConfirmationWriter {
  readonly #files: Files;
  readonly #path: string;
  readonly #origin: Omit<Confirmation, 'position'>;

  constructor(files: Files, path: string, origin: Omit<Confirmation, 'position'>) {
    this.#files = files;
    this.#path = path;
    this.#origin = origin;
  }

  start(position: number): FileSync {
    return this.#write(position, (file) => file.startSync());
  }

  /** Returns when the note is on the disk. */
  store(position: number): void {
    this.#write(position, (file) => file.syncData());
  }

  /** Opens the file each time, in case it was replaced. */
  #write<Result>(position: number, sync: (file: OpenFile) => Result): Result {
    const bytes = encodeConfirmation({ position, ...this.#origin });
    const file = this.#files.open(this.#path, 'open-or-create');
    try {
      file.write(0, bytes, 0, bytes.length);
      return sync(file);
    } finally {
      file.close();
    }
  }
}
