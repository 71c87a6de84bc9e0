// SPDX-License-Identifier: Apache-2.0
/**
 * A simulated inode. It tracks a file's content, which part of that content is durable, and the disk space used. In a
 * power failure, each sector that was not synced is kept or lost independently.
 */

import { FileContent, type PinnedRange } from './file-content.ts';
import { pooledCopy } from './memory.ts';
import type { SeededRandom } from './seeded-random.ts';
import type { Volume } from './volume.ts';

const SECTOR_LENGTH = 512;
const READ_AHEAD_LENGTH = 128 * 1024;
/**
 * The content of an empty sector. Most sectors of mapped files are empty, and they all share this array, because
 * allocating an array for each would slow down simulations.
 */
const EMPTY_SECTOR = new Uint8Array(SECTOR_LENGTH);
const scratch = new Uint8Array(SECTOR_LENGTH);

/**
 * What happens to unsynced data in a power failure. With `random`, each sector is kept or lost at random, and a random
 * number of the latest directory changes is rolled back.
 */
export type UnsyncedOutcome = 'random' | 'lost' | 'kept';

interface Sector {
  readonly bytes: Uint8Array;
  readonly isWritten: boolean;
}

const HOLE: Sector = { bytes: EMPTY_SECTOR, isWritten: false };
const WRITTEN_ZERO_SECTOR: Sector = { bytes: EMPTY_SECTOR, isWritten: true };

/** A simulated file. It uses disk space as long as a name, an open file or a mapping refers to it. */
export class Inode {
  readonly volume: Volume;
  content = new FileContent();
  modifiedMs: number;
  /** Used disk space in bytes. */
  allocated = 0;
  isLinked = true;
  readonly #writableRanges = new Set<{ readonly offset: number; readonly length: number }>();
  #referenceCount = 0;
  #startedSyncCount = 0;
  /** The sequence number of the latest sync that has completed. */
  #lastCompletedSyncNumber = 0;
  #lockHolder: object | undefined;
  #durableLength = 0;
  /** The on-disk content of each dirty sector, by sector number. */
  readonly #onDiskOfDirtySectors = new Map<number, Sector>();
  /** The on-disk content of sectors whose new data a failed sync dropped. Syncs skip them until they are rewritten. */
  readonly #droppedSectors = new Map<number, Sector>();
  /** Sectors that the device can't read. */
  readonly #badSectors = new Set<number>();
  /** One flag per sector: 1 if it was written. Other sectors are holes, unless they are preallocated and cached. */
  #writtenSectors = new Uint8Array(0);
  #reservedLength = 0;
  /** The end of the preallocated range that reads brought into the page cache. As on ext4, it is data, not a hole. */
  #cachedEnd = 0;

  constructor(volume: Volume, modifiedMs: number) {
    this.volume = volume;
    this.modifiedMs = modifiedMs;
  }

  get length(): number {
    return this.content.length;
  }

  /** Whether a power failure may change the file. @internal */
  get hasUnsynced(): boolean {
    return this.#onDiskOfDirtySectors.size > 0 || this.#durableLength !== this.length;
  }

  /** Copies the file, including which of its changes are still unsynced. @internal */
  copyTo(volume: Volume): Inode {
    const copy = new Inode(volume, this.modifiedMs);
    copy.content.resize(this.length);
    copy.content.write(0, this.readData());
    copy.allocate(this.allocated);
    copy.isLinked = this.isLinked;
    copy.#durableLength = this.#durableLength;
    copy.#reservedLength = this.#reservedLength;
    copy.#writtenSectors = this.#writtenSectors.slice();
    this.#onDiskOfDirtySectors.forEach((durable, sector) => void copy.#onDiskOfDirtySectors.set(sector, durable));
    this.#droppedSectors.forEach((durable, sector) => void copy.#droppedSectors.set(sector, durable));
    this.#badSectors.forEach((sector) => void copy.#badSectors.add(sector));
    return copy;
  }

  /** Increments the reference count, for an open file or a mapping. A referenced file survives being unlinked. */
  retain(): void {
    this.#referenceCount++;
  }

  release(): void {
    this.#referenceCount--;
    this.#freeIfUnused();
  }

  unlink(): void {
    this.isLinked = false;
    this.#freeIfUnused();
  }

  /** Relinks or unlinks the file, after a power failure has rolled back directory changes. */
  setLinked(isLinked: boolean): void {
    if (isLinked && !this.isLinked) {
      this.isLinked = true;
      this.allocate(this.length);
    } else if (!isLinked) {
      this.unlink();
    }
  }

  /** See `OpenFile.read`. */
  read(position: number, target: Uint8Array, targetOffset: number, length: number): number {
    const end = Math.min(position + length + READ_AHEAD_LENGTH, this.#reservedLength);
    this.#cachedEnd = Math.max(this.#cachedEnd, end);
    return this.content.read(position, target, targetOffset, length);
  }

  /** Writes to the file. @returns the bytes written, which are fewer than `source.length` if the volume is full. */
  write(position: number, source: Uint8Array, nowMs: number): number {
    const end = position + source.length;
    const targetSize = Math.max(this.allocated, Math.min(end, this.allocated + source.length));
    const missingSpaceBytes = Math.max(0, targetSize - this.allocated - this.volume.free);
    const length = Math.max(0, source.length - missingSpaceBytes);
    this.allocate(targetSize - missingSpaceBytes);
    this.#saveDurableRange(position, length);
    this.content.write(position, source.subarray(0, length));
    this.#markWritten(position, length);
    this.#clearBadSectors(position, position + length);
    this.modifiedMs = nowMs;
    return length;
  }

  /** Makes the sector with this byte unreadable, until the sector is truncated away or fully overwritten. */
  markBadSector(position: number): void {
    this.#badSectors.add(Math.floor(position / SECTOR_LENGTH));
    this.#markWritten(position, 1);
  }

  isReadable(position: number, length: number): boolean {
    for (const sector of this.#badSectors) {
      if (position < (sector + 1) * SECTOR_LENGTH && sector * SECTOR_LENGTH < position + length) {
        return false;
      }
    }
    return true;
  }

  /** A partial write of a bad sector fails, because the kernel must read the sector first. */
  isWritable(position: number, length: number): boolean {
    const end = position + length;
    return (
      this.#badSectors.size === 0 || [position, end].every((at) => at % SECTOR_LENGTH === 0 || this.isReadable(at, 1))
    );
  }

  /** See `OpenFile.nextHole`. */
  nextHole(position: number): number {
    let sector = Math.floor(position / SECTOR_LENGTH);
    while (this.#isData(sector)) {
      sector++;
    }
    return Math.min(Math.max(position, sector * SECTOR_LENGTH), this.length);
  }

  /** See `OpenFile.nextData`. */
  nextData(position: number): number {
    let sector = Math.floor(position / SECTOR_LENGTH);
    while (sector * SECTOR_LENGTH < this.length && !this.#isData(sector)) {
      sector++;
    }
    return Math.min(Math.max(position, sector * SECTOR_LENGTH), this.length);
  }

  resize(length: number, nowMs: number): void {
    // The old content of holes need not be saved, because a hole reads as zeros both before and after the change.
    const dataEnd = Math.min(this.length, this.#writtenSectors.length * SECTOR_LENGTH);
    this.#saveDurableRange(length, Math.max(0, dataEnd - length));
    this.content.resize(length);
    this.#clearWritten(length);
    this.#clearBadSectors(length, Number.POSITIVE_INFINITY);
    this.allocate(Math.min(this.allocated, length));
    this.modifiedMs = nowMs;
  }

  /** Reserves the first `length` bytes, extending the file if needed. @returns whether the volume had enough space. */
  reserve(length: number, nowMs: number): boolean {
    if (length - this.allocated > this.volume.free) {
      return false;
    }
    if (length > this.length) {
      this.resize(length, nowMs);
    }
    this.allocate(Math.max(this.allocated, length));
    this.#reservedLength = Math.max(this.#reservedLength, length);
    return true;
  }

  /** Locks the file for `holder`, an open file. @returns false if another holder has the lock. */
  tryLock(holder: object): boolean {
    this.#lockHolder ??= holder;
    return this.#lockHolder === holder;
  }

  unlock(holder: object): void {
    if (this.#lockHolder === holder) {
      this.#lockHolder = undefined;
    }
  }

  /** Sets the disk space that the file uses, in bytes. */
  allocate(length: number): void {
    this.volume.used += length - this.allocated;
    this.allocated = length;
  }

  /** Starts a sync of the current content. @returns a function that completes the sync. */
  startSync(): () => void {
    const number = ++this.#startedSyncCount;
    const length = this.length;
    const sectors = [...this.#onDiskOfDirtySectors.keys()].map((sector) => [sector, this.#readSector(sector)] as const);
    return () => {
      if (this.#lastCompletedSyncNumber > number) {
        return; // a later sync has already completed, and it covered newer data
      }
      this.#lastCompletedSyncNumber = number;
      this.#durableLength = length;
      for (const [sector, durable] of sectors) {
        if (this.#droppedSectors.has(sector)) {
          continue;
        }
        if (this.#writableRanges.size === 0 && this.#hasContent(sector, durable)) {
          this.#onDiskOfDirtySectors.delete(sector);
        } else {
          this.#onDiskOfDirtySectors.set(sector, durable);
        }
      }
    };
  }

  sync(): void {
    this.#lastCompletedSyncNumber = ++this.#startedSyncCount;
    this.#onDiskOfDirtySectors.clear();
    this.#durableLength = this.length;
    for (const range of this.#writableRanges) {
      // The simulation can't see stores to mapped memory, so it assumes that the whole range changes after this sync.
      this.#saveDurableRange(range.offset, range.length);
    }
  }

  /**
   * Marks the unsynced sectors as dropped, after a failed sync. A file with a writable mapping is exempt, because the
   * simulation can't see the stores that would make its pages dirty again.
   */
  dropUnsynced(): void {
    if (this.#writableRanges.size === 0) {
      for (const [sector, durable] of this.#onDiskOfDirtySectors) {
        this.#droppedSectors.set(sector, durable);
      }
      this.#onDiskOfDirtySectors.clear();
    }
  }

  /** Inverts the bits in `mask` of one byte, both in memory and on the disk. */
  flip(position: number, mask: number): void {
    const sector = Math.floor(position / SECTOR_LENGTH);
    const flipped = ({ bytes }: Sector): Uint8Array =>
      bytes.map((byte, index) => (index === position % SECTOR_LENGTH ? byte ^ mask : byte));
    const start = sector * SECTOR_LENGTH;
    this.content.write(start, flipped(this.#readSector(sector)).subarray(0, this.length - start));
    this.#markWritten(position, 1);
    const durable = this.#onDiskOfDirtySectors.get(sector);
    if (durable !== undefined) {
      this.#onDiskOfDirtySectors.set(sector, { bytes: flipped(durable), isWritten: true });
    }
  }

  /** Returns the content, without any trailing hole. */
  readData(): Uint8Array {
    const bytes = new Uint8Array(Math.min(this.length, (this.#writtenSectors.lastIndexOf(1) + 1) * SECTOR_LENGTH));
    this.content.read(0, bytes, 0, bytes.length);
    return bytes;
  }

  /** Moves an unreferenced file's content to new memory, so that a dead process's stale mappings can't change it. */
  detach(): void {
    if (this.#referenceCount === 0) {
      const content = new FileContent();
      content.resize(this.length);
      content.write(0, this.readData());
      this.content = content;
    }
  }

  pin(offset: number, length: number, isWritable: boolean): PinnedRange | undefined {
    const pinned = this.content.pin(offset, length, this.volume.memory);
    if (pinned === undefined) {
      return undefined;
    }
    this.retain();
    const range = { offset, length };
    if (isWritable) {
      this.#saveDurableRange(offset, length);
      this.#markWritten(offset, length);
      this.#writableRanges.add(range);
    }
    const release = (): void => {
      pinned.release();
      this.#writableRanges.delete(range);
      this.release();
    };
    return { ...pinned, release };
  }

  /** Replaces the content by what is on the disk. Call this method after all processes have exited. */
  losePower(outcome: UnsyncedOutcome, random: SeededRandom): void {
    const survivesPowerLoss = (): boolean => outcome === 'kept' || (outcome === 'random' && random.chance(0.5));
    const length = this.length === this.#durableLength || survivesPowerLoss() ? this.length : this.#durableLength;
    this.#referenceCount = 0;
    this.detach();
    this.content.resize(length);
    const lost = [...this.#onDiskOfDirtySectors].filter(() => !survivesPowerLoss());
    for (const [sector, durable] of [...lost, ...this.#droppedSectors]) {
      const position = sector * SECTOR_LENGTH;
      if (position < length) {
        this.content.write(position, durable.bytes.subarray(0, length - position));
        this.#writtenSectors[sector] = durable.isWritten ? 1 : 0;
      }
    }
    this.#droppedSectors.clear();
    this.#cachedEnd = 0;
    this.#clearWritten(length);
    this.allocate(Math.min(this.allocated, length));
    this.#writableRanges.clear();
    this.sync();
  }

  #isData(sector: number): boolean {
    return this.#writtenSectors[sector] === 1 || sector * SECTOR_LENGTH < this.#cachedEnd;
  }

  #saveDurableRange(position: number, length: number): void {
    if (this.volume.isVolatile || length === 0) {
      return;
    }
    const last = Math.floor((position + length - 1) / SECTOR_LENGTH);
    for (let sector = Math.floor(position / SECTOR_LENGTH); sector <= last; sector++) {
      if (!this.#onDiskOfDirtySectors.has(sector)) {
        this.#onDiskOfDirtySectors.set(sector, this.#droppedSectors.get(sector) ?? this.#readSector(sector));
        this.#droppedSectors.delete(sector);
      }
    }
  }

  #readSector(sector: number): Sector {
    if (this.#writtenSectors[sector] !== 1) {
      return HOLE;
    }
    const bytes = this.#viewSector(sector);
    return Buffer.compare(bytes, EMPTY_SECTOR) === 0
      ? WRITTEN_ZERO_SECTOR
      : { bytes: pooledCopy(bytes, 0, SECTOR_LENGTH), isWritten: true };
  }

  #hasContent(sector: number, { bytes, isWritten }: Sector): boolean {
    return this.#writtenSectors[sector] === 1
      ? isWritten && Buffer.compare(this.#viewSector(sector), bytes) === 0
      : !isWritten;
  }

  /** Returns the bytes of a sector, without a copy if possible. The result is valid until the next call. */
  #viewSector(sector: number): Uint8Array {
    const bytes = this.content.view(sector * SECTOR_LENGTH, SECTOR_LENGTH);
    if (bytes === undefined) {
      this.content.read(sector * SECTOR_LENGTH, scratch.fill(0), 0, SECTOR_LENGTH);
    }
    return bytes ?? scratch;
  }

  #markWritten(position: number, length: number): void {
    const end = Math.ceil((position + length) / SECTOR_LENGTH);
    if (end > this.#writtenSectors.length) {
      const grown = new Uint8Array(2 * end);
      grown.set(this.#writtenSectors);
      this.#writtenSectors = grown;
    }
    this.#writtenSectors.fill(1, Math.floor(position / SECTOR_LENGTH), end);
  }

  /** Marks the sectors after the new end of the file as unwritten, so that they are holes if the file grows again. */
  #clearWritten(length: number): void {
    this.#writtenSectors.fill(0, Math.ceil(length / SECTOR_LENGTH));
    this.#reservedLength = Math.min(this.#reservedLength, length);
    this.#cachedEnd = Math.min(this.#cachedEnd, length);
  }

  #clearBadSectors(start: number, end: number): void {
    for (const sector of this.#badSectors) {
      if (start <= sector * SECTOR_LENGTH && (sector + 1) * SECTOR_LENGTH <= end) {
        this.#badSectors.delete(sector);
      }
    }
  }

  #freeIfUnused(): void {
    if (!this.isLinked && this.#referenceCount === 0) {
      this.allocate(0);
    }
  }
}
