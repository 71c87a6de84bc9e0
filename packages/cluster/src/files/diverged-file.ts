// SPDX-License-Identifier: Apache-2.0
/** Tells the next start of a member that the majority has outvoted its services, and at which position. See ADR 67. */
import type { Files } from '@aeron/core/internal';

const PREFIX = 'diverged-at-';

/** The name holds the position, so the file has no content that could be damaged. */
export class DivergedFile {
  /** Undefined if there is no such file. */
  logPosition: number | undefined;
  readonly #files: Files;
  readonly #directory: string;

  constructor(files: Files, clusterDirectory: string) {
    this.#files = files;
    this.#directory = clusterDirectory;
    this.logPosition = this.#names()
      .map((name) => Number(name.slice(PREFIX.length)))
      .find(Number.isSafeInteger);
  }

  set(logPosition: number | undefined): void {
    for (const name of this.#names()) {
      this.#files.deleteFile(`${this.#directory}/${name}`);
    }
    if (logPosition !== undefined) {
      this.#files.write(`${this.#directory}/${PREFIX}${logPosition}`, new Uint8Array(0));
    }
    this.#files.syncDirectory(this.#directory);
    this.logPosition = logPosition;
  }

  #names(): string[] {
    return this.#files.list(this.#directory).filter((name) => name.startsWith(PREFIX));
  }
}
