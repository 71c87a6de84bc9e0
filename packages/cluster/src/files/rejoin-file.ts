// SPDX-License-Identifier: Apache-2.0
/** An empty file that exists from the start on a new disk until the member has caught up. A restart in between must not give it its full vote back. */
import type { Files } from '@aeron/core/internal';

export class RejoinFile {
  readonly #files: Files;
  readonly #directory: string;
  readonly #path: string;
  #exists: boolean;

  constructor(files: Files, clusterDirectory: string) {
    this.#files = files;
    this.#directory = clusterDirectory;
    this.#path = `${clusterDirectory}/rejoining`;
    this.#exists = files.kind(this.#path) !== 'none';
  }

  get exists(): boolean {
    return this.#exists;
  }

  /** Creates or deletes the file. Returns once that is on the disk. */
  set(exists: boolean): void {
    if (exists === this.#exists) {
      return;
    }
    if (exists) {
      this.#files.open(this.#path, 'open-or-create').close();
    } else {
      this.#files.deleteFile(this.#path);
    }
    this.#files.syncDirectory(this.#directory);
    this.#exists = exists;
  }
}
