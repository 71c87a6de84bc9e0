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
  readonly #writeBatch: (bytes: Uint8Array) => void;
  #pendingLines: string[];

  /** @param put the function that writes a batch. It must write all bytes before it returns. */
  constructor(put: (bytes: Uint8Array) => void, firstLine: string) {
    this.#writeBatch = put;
    this.#pendingLines = [firstLine];
  }

  write(line: string): void {
    this.#pendingLines.push(line);
  }

  flush(): void {
    if (this.#pendingLines.length > 0) {
      const lines = this.#pendingLines.splice(0);
      this.#writeBatch(Buffer.from(`${lines.join('\n')}\n`));
    }
  }

  close(): void {
    this.flush();
  }
}
