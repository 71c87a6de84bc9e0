// SPDX-License-Identifier: Apache-2.0
/**
 * Appends lines to a file. When the file reaches its maximum length, it is renamed to `<file>.<n>`, where n is the
 * first unused number from 1, and a new file is started. Each file starts with a line that has its start time. Lines
 * that can't be written are lost. After an error has been reported, no further error is reported until a write has
 * succeeded.
 *
 * @source aeron-client/RollingFileEventWriter
 */
import { type ErrorHandler, type Files, type OpenFile, toError } from '@aeron/core/internal';
import type { LineOutput } from './line-output.ts';

/** Pending lines are written when their total length reaches this value, or when `flush` is called. */
const FLUSH_THRESHOLD_BYTES = 64 * 1024;

export interface RollingFileOptions {
  readonly files: Files;
  readonly path: string;
  /** Length in bytes at which the file is rotated. Infinity disables rotation. */
  readonly maxLength: number;
  /** The first line of each file. */
  readonly firstLine: () => string;
  readonly onError: ErrorHandler;
}

export class RollingFile implements LineOutput {
  readonly #options: RollingFileOptions;
  #file: OpenFile | undefined;
  #position = 0;
  #pendingLines: string[] = [];
  #pendingLength = 0;
  #hasReportedError = false;

  /** @throws Error when the file can't be opened or created. */
  constructor(options: RollingFileOptions) {
    this.#options = options;
    this.#open();
  }

  write(line: string): void {
    this.#add(line);
    const { maxLength } = this.#options;
    if (this.#position + this.#pendingLength >= maxLength) {
      this.flush();
      this.#roll();
    } else if (this.#pendingLength >= FLUSH_THRESHOLD_BYTES) {
      this.flush();
    }
  }

  flush(): void {
    if (this.#pendingLines.length === 0) {
      return;
    }
    const bytes = Buffer.from(this.#pendingLines.join(''));
    this.#pendingLines = [];
    this.#pendingLength = 0;
    this.#runAndReportError(() => {
      if (this.#file === undefined) {
        this.#open();
      }
      this.#file?.write(this.#position, bytes, 0, bytes.length);
      this.#position += bytes.length;
    });
  }

  close(): void {
    this.flush();
    this.#file?.close();
    this.#file = undefined;
  }

  #add(line: string): void {
    this.#pendingLines.push(`${line}\n`);
    this.#pendingLength += Buffer.byteLength(line) + 1;
  }

  #roll(): void {
    const { files, path } = this.#options;
    this.#runAndReportError(() => {
      this.#file?.close();
      this.#file = undefined;
      let number = 1;
      while (files.kind(`${path}.${number}`) !== 'none') {
        number++;
      }
      files.rename(path, `${path}.${number}`);
      this.#open();
    });
  }

  #open(): void {
    const { files, path, firstLine } = this.#options;
    if (files.kind(path) === 'none') {
      files.open(path, 'create').close();
    }
    this.#file = files.open(path, 'read-write');
    this.#position = this.#file.length();
    this.#pendingLines.unshift(`${firstLine()}\n`);
    this.#pendingLength += Buffer.byteLength(this.#pendingLines[0] ?? '');
  }

  #runAndReportError(action: () => void): void {
    try {
      action();
      this.#hasReportedError = false;
    } catch (error) {
      if (!this.#hasReportedError) {
        this.#hasReportedError = true;
        this.#options.onError(toError(error));
      }
    }
  }
}
