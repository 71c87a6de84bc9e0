// SPDX-License-Identifier: Apache-2.0
/** The catalog file, with a copy of its content in memory. Each change is applied to both or to neither. */

import { formatVersion, majorVersion } from '@aeron/codecs/internal';
import { CatalogHeaderFlyweight } from '@aeron/codecs/internal-archive';
import {
  AeronError,
  AtomicBuffer,
  type FileSync,
  type Files,
  type OpenFile,
  syncParentDirectories,
  writeReplacement,
} from '@aeron/core/internal';
import { ArchiveError } from '../common/archive-error.ts';
import type { ArchiveConfig } from '../config/archive-config.ts';
import {
  ARCHIVE_FILES_VERSION,
  CATALOG_FILE_NAME,
  CATALOG_HEADER_LENGTH,
  ENTRY_ALIGNMENT,
  MAX_RECORDING_ID,
} from './catalog-layout.ts';

export type CatalogConfig = Pick<ArchiveConfig, 'archiveDirectoryName' | 'catalogCapacity' | 'catalogFileSyncLevel'>;

/** Called with the old and the new length of the catalog file, in bytes. */
export type OnCatalogResize = (oldLength: number, newLength: number) => void;

/**
 * When a change is synced. `configured`: as the sync level requires. `always`: immediately. `later`: by `pollDurable`.
 * `never`: only as a side effect of syncing a later change.
 */
export type CatalogSyncMode = 'configured' | 'always' | 'later' | 'never';

/** The maximum length of the file, because Java Aeron's offsets into the catalog are int32. */
const MAX_CAPACITY = 2 ** 31 - 1;

const headerFlyweight = new CatalogHeaderFlyweight();

export class CatalogFile {
  readonly #files: Files;
  readonly #config: CatalogConfig;
  readonly #path: string;
  #file: OpenFile;
  #content: AtomicBuffer;
  readonly #onResize: OnCatalogResize | undefined;
  /** The number of the last change. Starting at 1 forces a sync, in case the previous process left unsynced data. */
  #changeCount = 1;
  #durableChangeCount = 0;
  #backgroundSync: { readonly syncs: readonly FileSync[]; readonly changeCount: number } | undefined;
  /** Whether a sync may have failed. If so, the operating system may never write the data that the sync covered. */
  #mayHaveFailedSync = false;
  #writtenLength = 0;

  /** Opens the file, or creates an empty one. @param onResize called when the file has grown. */
  constructor(files: Files, config: CatalogConfig, onResize?: OnCatalogResize) {
    this.#files = files;
    this.#onResize = onResize;
    this.#config = config;
    this.#path = `${config.archiveDirectoryName}/${CATALOG_FILE_NAME}`;
    if (files.kind(this.#path) === 'none') {
      // Sync the parent directories before creating the file. Once the file exists, later startups skip this step, and
      // so would never retry a failed sync.
      syncParentDirectories(files, config.archiveDirectoryName);
    }
    this.#file = files.open(this.#path, 'open-or-create');
    try {
      const capacity = Math.max(this.#file.length(), config.catalogCapacity);
      this.#file.truncate(capacity);
      this.#content = AtomicBuffer.allocate(capacity);
      this.#file.read(0, this.#content.bytes, 0, capacity);
    } catch (error) {
      this.#file.close();
      throw error;
    }
  }

  /** The in-memory copy of the file. Modify it only through the `change` method. */
  get content(): AtomicBuffer {
    return this.#content;
  }

  /** The header of the catalog. The flyweight is shared, and valid only until the next call. */
  get header(): CatalogHeaderFlyweight {
    return headerFlyweight.wrapWithoutHeader(this.#content, 0);
  }

  /**
   * Writes the header of a new catalog, or checks the header of an existing one.
   *
   * @param isOwnVersion whether other files in the directory show that this implementation, not Java Aeron, wrote it.
   *   If so, an unexpected header counts as corruption, and is rewritten.
   * @throws ArchiveError if an incompatible version wrote the catalog.
   */
  initialiseHeader(isOwnVersion: boolean): void {
    const { version, length, alignment, nextRecordingId } = this.header;
    const isCompatible = majorVersion(version) === majorVersion(ARCHIVE_FILES_VERSION) && alignment > 0;
    const hasValidId = nextRecordingId >= 0 && nextRecordingId < MAX_RECORDING_ID / 2;
    const isHeaderAsExpected =
      isCompatible && hasValidId && alignment === ENTRY_ALIGNMENT && length === CATALOG_HEADER_LENGTH;
    if (version === 0 || (isOwnVersion && !isHeaderAsExpected)) {
      this.change(0, CATALOG_HEADER_LENGTH, () =>
        this.header.set({
          version: ARCHIVE_FILES_VERSION,
          length: CATALOG_HEADER_LENGTH,
          nextRecordingId: hasValidId ? nextRecordingId : 0,
          alignment: ENTRY_ALIGNMENT,
        }),
      );
    } else if (!isCompatible) {
      throw new ArchiveError('GENERIC', `incompatible catalog file version: ${formatVersion(version)}`);
    }
  }

  /** Changes a range in memory, then in the file. If the file system throws, the change is rolled back. */
  change(
    offset: number,
    length: number,
    apply: (content: AtomicBuffer) => void,
    sync: CatalogSyncMode = 'configured',
  ): void {
    const content = this.#content;
    const originalBytes = content.bytes.slice(offset, offset + length);
    try {
      apply(content);
      this.#writtenLength = Math.max(this.#writtenLength, offset + length);
      this.#file.write(offset, content.bytes, offset, length);
      if (sync !== 'never') {
        this.#changeCount++;
        this.#sync(sync);
      }
    } catch (error) {
      content.putUint8Array(offset, originalBytes);
      this.#tryRollBack(offset, length);
      throw error;
    }
  }

  /** Blocks until all changes are synced, at any sync level. Changes with sync mode `never` don't trigger a sync. */
  makeDurable(): void {
    if (this.#durableChangeCount < this.#changeCount) {
      this.#syncContent();
      this.syncDirectory();
      this.#durableChangeCount = this.#changeCount;
    }
  }

  get changeCount(): number {
    return this.#changeCount;
  }

  /** Syncs in the background. @returns whether all changes up to `changeCount` are durable. @throws if a sync fails. */
  pollDurable(changeCount: number): boolean {
    const backgroundSync = this.#backgroundSync;
    if (backgroundSync?.syncs.every(({ state }) => state !== 'pending')) {
      this.#backgroundSync = undefined;
      const error = backgroundSync.syncs.find(({ state }) => state === 'failed')?.error;
      if (error !== undefined) {
        throw error;
      }
      this.#mayHaveFailedSync = false;
      this.#durableChangeCount = Math.max(this.#durableChangeCount, backgroundSync.changeCount);
    }
    if (this.#durableChangeCount < changeCount && this.#backgroundSync === undefined) {
      this.#prepareSync();
      const { catalogFileSyncLevel, archiveDirectoryName } = this.#config;
      const syncs = [
        this.#file.startSync(catalogFileSyncLevel > 1),
        this.#files.startDirectorySync(archiveDirectoryName),
      ];
      this.#backgroundSync = { syncs, changeCount: this.#changeCount };
    }
    return this.#durableChangeCount >= changeCount;
  }

  /** Rewrites the file if it differs from the copy in memory. @returns whether it was rewritten. */
  restore(): boolean {
    const isIntact =
      this.#file.linkCount() > 0 && Buffer.compare(this.#files.read(this.#path), this.#content.bytes) === 0;
    if (!isIntact) {
      this.replace(this.#content);
      this.syncDirectory();
    }
    return !isIntact;
  }

  /** Grows the file to hold `length` bytes. @throws AeronError INSUFFICIENT_CAPACITY above `MAX_CAPACITY`. */
  ensureCapacity(length: number): void {
    const { capacity } = this.#content;
    const newCapacity = this.capacityFor(length);
    if (newCapacity > capacity) {
      this.#file.truncate(newCapacity);
      const content = AtomicBuffer.allocate(newCapacity);
      content.putBytes(0, this.#content, 0, capacity);
      this.#content = content;
      this.#onResize?.(capacity, newCapacity);
    }
  }

  /** Computes the capacity for `length` bytes, growing in steps of 50%. @throws AeronError INSUFFICIENT_CAPACITY. */
  capacityFor(length: number): number {
    if (length > MAX_CAPACITY) {
      throw new AeronError('INSUFFICIENT_CAPACITY', `catalog is full, max capacity reached: ${MAX_CAPACITY} bytes`);
    }
    let { capacity } = this.#content;
    while (capacity < length) {
      capacity = Math.min(capacity + (capacity >> 1), MAX_CAPACITY);
    }
    return capacity;
  }

  /** Atomically replaces the content of the file. Call `syncDirectory` afterwards. */
  replace(content: AtomicBuffer): void {
    const newPath = writeReplacement(this.#files, this.#path, content.bytes);
    const file = this.#files.open(newPath, 'read-write');
    try {
      this.#renameIntoPlace(newPath);
    } catch (error) {
      file.close();
      throw error;
    }
    this.#file.close();
    this.#file = file;
    const oldCapacity = this.#content.capacity;
    this.#content = content;
    if (content.capacity !== oldCapacity) {
      this.#onResize?.(oldCapacity, content.capacity);
    }
  }

  /**
   * Renames the new file over the catalog. The old file normally stays open, so that a failure changes nothing. Windows
   * refuses to replace an open file, so there the old file is closed first.
   */
  #renameIntoPlace(newPath: string): void {
    try {
      this.#files.rename(newPath, this.#path);
      return;
    } catch (error) {
      if ((error as { readonly code?: unknown }).code !== 'EPERM') {
        throw error;
      }
    }
    this.#file.close();
    try {
      this.#files.rename(newPath, this.#path);
    } catch (error) {
      this.#file = this.#files.open(this.#path, 'read-write');
      throw error;
    }
  }

  /** Syncs the directory, so that a file replacement survives a power failure. */
  syncDirectory(): void {
    this.#files.syncDirectory(this.#config.archiveDirectoryName);
  }

  /** Syncs the file and closes it. */
  close(): void {
    try {
      this.#syncContent();
    } finally {
      this.#file.close();
    }
  }

  /** Undoes a change that was written but failed to sync. Otherwise the change would reappear after a restart. */
  #tryRollBack(offset: number, length: number): void {
    try {
      this.#file.write(offset, this.#content.bytes, offset, length);
    } catch {
      // The rollback failed too. The caller throws the original error.
    }
  }

  #sync(sync: CatalogSyncMode): void {
    if (sync === 'always') {
      this.makeDurable();
    } else if (sync === 'configured' && this.#config.catalogFileSyncLevel > 0) {
      this.#syncContent();
    }
  }

  #syncContent(): void {
    this.#prepareSync();
    this.#backgroundSync = undefined;
    if (this.#config.catalogFileSyncLevel > 1) {
      this.#file.sync();
    } else {
      this.#file.syncData();
    }
    this.#mayHaveFailedSync = false;
  }

  #prepareSync(): void {
    if (this.#mayHaveFailedSync) {
      this.#file.write(0, this.#content.bytes, 0, this.#writtenLength);
    }
    this.#mayHaveFailedSync = true;
  }
}
