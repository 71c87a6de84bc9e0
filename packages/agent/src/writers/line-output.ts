// SPDX-License-Identifier: Apache-2.0
/** Writes events as lines. */
import type { Clock } from '@aeron/core/internal';
import type { LineFormat } from '../text/line-format.ts';
import type { EventWriter } from './event-writer.ts';

export function lineWriter(format: LineFormat, output: LineOutput, clock: Pick<Clock, 'nanoTime'>): EventWriter {
  return {
    onEvent: (event) => output.write(format.line(event)),
    onDropped: (count, total) => output.write(format.dropped(clock.nanoTime(), count, total)),
    flush: () => output.flush(),
    close: () => output.close(),
  };
}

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
