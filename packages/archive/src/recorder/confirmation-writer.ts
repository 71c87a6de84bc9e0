// SPDX-License-Identifier: Apache-2.0
/**
 * Writes the durable position of a recording to its commit file. No client learns the position before that is on the disk
 * too. Otherwise a start could not tell confirmed data that the disk has lost from data that was never written.
 */
import { AtomicBuffer, type FileSync, type Files, type OpenFile } from '@aeron/core/internal';
import { type Confirmation, putConfirmation } from '../storage/commit-file.ts';
import {
  type CopyLabel,
  formatSlots,
  MAX_COPY_LENGTH,
  putCopy,
  SECTOR_LENGTH,
  SLOTS_END,
} from '../storage/tail-copy.ts';

export class ConfirmationWriter {
  readonly #files: Files;
  readonly #path: string;
  readonly #origin: Omit<Confirmation, 'position'>;
  /** The first bytes of the commit file. */
  readonly #head = AtomicBuffer.allocate(SLOTS_END);
  readonly #frames = new Uint8Array(MAX_COPY_LENGTH);
  /** Undefined until the first confirmation has formatted the slots. */
  #nextSlot: CopyLabel['slot'] | undefined;

  constructor(files: Files, path: string, origin: Omit<Confirmation, 'position'>) {
    this.#files = files;
    this.#path = path;
    this.#origin = origin;
  }

  /** Confirms what has been synced. */
  start(position: number): FileSync {
    return this.#write(this.#prepare(position), (file) => file.startSync());
  }

  /** Returns when the note is on the disk. */
  store(position: number): void {
    this.#write(this.#prepare(position), (file) => file.syncData());
  }

  /**
   * Confirms frames whose sync still runs, together with a copy of them. All before `from` must be synced and
   * confirmed.
   *
   * @param offset of `from` in the segment.
   * @returns undefined if they can't be copied.
   */
  startWithCopy(from: number, to: number, segment: OpenFile, offset: number): FileSync | undefined {
    const slot = this.#nextSlot;
    const length = to - from;
    if (slot === undefined || length > MAX_COPY_LENGTH || segment.read(offset, this.#frames, 0, length) < length) {
      return undefined;
    }
    this.#nextSlot = slot === 0 ? 1 : 0;
    const { epoch, boot } = this.#origin;
    putConfirmation(this.#head.bytes, { position: from, epoch, boot, copy: { slot, to } });
    return this.#write(putCopy(this.#head, { slot, epoch, from, to }, this.#frames), (file) => file.startSync());
  }

  /** @returns the length of the head that must be written. */
  #prepare(position: number): number {
    const { epoch, boot } = this.#origin;
    putConfirmation(this.#head.bytes, { position, epoch, boot });
    if (this.#nextSlot !== undefined) {
      return SECTOR_LENGTH;
    }
    this.#nextSlot = 0;
    formatSlots(this.#head, epoch);
    return SLOTS_END;
  }

  /** Opens the file each time, in case it was replaced. */
  #write<Result>(length: number, sync: (file: OpenFile) => Result): Result {
    const file = this.#files.open(this.#path, 'open-or-create');
    try {
      file.write(0, this.#head.bytes, 0, length);
      return sync(file);
    } finally {
      file.close();
    }
  }
}
