// SPDX-License-Identifier: Apache-2.0
/** Tells the next start of a member that the majority has outvoted its services, and at which position. See ADR 67. */
import type { Files } from '@aeron/core/internal';

const NAME = /^diverged-at-(\d+)-(\d+)$/;

/** The name holds the values, so the file has no content that could be damaged. */
export class DivergedFile {
  /** Undefined if there is no such file. */
  logPosition: number | undefined;
  /** The number of times in a row that the member was outvoted. */
  count: number;
  readonly #files: Files;
  readonly #directory: string;

  constructor(files: Files, clusterDirectory: string) {
    this.#files = files;
    this.#directory = clusterDirectory;
    const [, position, count = 0] = NAME.exec(this.#names()[0] ?? '') ?? [];
    this.logPosition = position === undefined ? undefined : Number(position);
    this.count = Number(count);
  }

  set(logPosition: number | undefined): void {
    for (const name of this.#names()) {
      this.#files.deleteFile(`${this.#directory}/${name}`);
    }
    this.count = logPosition === undefined ? 0 : this.count + 1;
    if (logPosition !== undefined) {
      this.#files.write(`${this.#directory}/diverged-at-${logPosition}-${this.count}`, new Uint8Array(0));
    }
    this.#files.syncDirectory(this.#directory);
    this.logPosition = logPosition;
  }

  #names(): string[] {
    return this.#files.list(this.#directory).filter((name) => NAME.test(name));
  }
}
