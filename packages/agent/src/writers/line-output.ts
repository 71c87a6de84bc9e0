// SPDX-License-Identifier: Apache-2.0
/** Destination of log lines. */
export interface LineOutput {
  /** Writes one line. Pass the line without a line terminator. */
  write(line: string): void;
  flush(): void;
  close(): void;
}

/** Writes lines in batches. The first line shows when the log started. */
export class StreamOutput implements LineOutput {
  readonly #put: (bytes: Uint8Array) => void;
  #pending: string[];

  /** @param put the function that writes a batch. It must write all bytes before it returns. */
  constructor(put: (bytes: Uint8Array) => void, firstLine: string) {
    this.#put = put;
    this.#pending = [firstLine];
  }

  write(line: string): void {
    this.#pending.push(line);
  }

  flush(): void {
    if (this.#pending.length > 0) {
      const lines = this.#pending.splice(0);
      this.#put(Buffer.from(`${lines.join('\n')}\n`));
    }
  }

  close(): void {
    this.flush();
  }
}
