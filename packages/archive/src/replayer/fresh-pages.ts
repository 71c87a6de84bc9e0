// SPDX-License-Identifier: Apache-2.0
/**
 * Avoids page faults in the log of a new replay. That log is a sparse file, so the first write to each mapped page
 * causes a fault. Writing zeros to the file first creates the pages without faults. Linux then maps sixteen pages at a
 * time.
 */
import { PARTITION_COUNT } from '@aeron/codecs/internal';
import type { AtomicBuffer, Files, OpenFile } from '@aeron/core/internal';

/** The length that one page fault maps. Shorter ranges are not worth a system call. */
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
      // Now, because a restarted driver may give this name to another log.
      this.#file = files.open(logFile, 'read-write');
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
      // Reading one byte maps the pages around it. The read is atomic so that the compiler does not remove it.
      Atomics.load(termBuffer.bytes, (position + done) % termBuffer.capacity);
    }
  }

  close(): void {
    this.#file?.close();
    this.#file = undefined;
  }
}
