// SPDX-License-Identifier: Apache-2.0
/**
 * Provides the memory of a new, sparse log in bulk. Reading a recording straight into it would cost a page fault for each page, which is
 * most of the time of a short replay. A write to the file creates pages without faults, and Linux then maps sixteen of them per fault.
 */
import { PARTITION_COUNT } from '@aeron/codecs/internal';
import type { AtomicBuffer, Files, OpenFile } from '@aeron/core/internal';

/** What one page fault maps. Shorter ranges are not worth a system call. */
const FAULT_LENGTH = 64 * 1024;
const ZEROS = new Uint8Array(2 * FAULT_LENGTH);

export class FreshPages {
  readonly #termsLength: number;
  /** From this position on, the log reuses its pages. */
  readonly #endPosition: number;
  /** Undefined after a failure. The replay then works with page faults. */
  #file: OpenFile | undefined;

  /** @param position of the first frame of the log. */
  constructor(files: Files, logFile: string, termLength: number, position: number) {
    this.#termsLength = PARTITION_COUNT * termLength;
    this.#endPosition = position + this.#termsLength;
    try {
      this.#file = files.open(logFile, 'read-write'); // now, because a restarted driver may give this name to another log
    } catch {
      this.#file = undefined;
    }
  }

  /** Prepares a range of one term that the caller is about to write. It must contain only zeros. */
  provide(termBuffer: AtomicBuffer, position: number, length: number): void {
    if (this.#file === undefined || length < FAULT_LENGTH || position >= this.#endPosition) {
      return;
    }
    try {
      for (let done = 0; done < length; done += ZEROS.length) {
        this.#file.write((position + done) % this.#termsLength, ZEROS, 0, Math.min(ZEROS.length, length - done));
      }
    } catch {
      this.close(); // files of huge pages can't be written
      return;
    }
    for (let done = 0; done < length; done += FAULT_LENGTH) {
      // The compiler could remove a plain load whose result is not used.
      Atomics.load(termBuffer.bytes, (position + done) % termBuffer.capacity);
    }
  }

  close(): void {
    this.#file?.close();
    this.#file = undefined;
  }
}
