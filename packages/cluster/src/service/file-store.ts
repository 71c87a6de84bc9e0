// SPDX-License-Identifier: Apache-2.0
/** The contents of a service's files. Each file is partly on the disk, and its end may still be in a buffer. */
import { AeronError, type Files, isRemoved, type OpenFile, toError } from '@aeron/core/internal';
import { deleteIfPresent, extendChecksum, filePath, type ListedFile } from '../files/service-file-list.ts';

/** This much of one file is worth a system call. */
const WRITE_LENGTH = 64 * 1024;
const SMALLEST_BUFFER_LENGTH = 1024;
/** The limit for all buffers together. Only a disk that takes no writes lets them grow beyond it. */
const BUFFERS_LENGTH = 16 * 1024 * 1024;
const MAX_OPEN_COUNT = 256;
const NO_BYTES: Uint8Array = new Uint8Array(0);

export class StoredFile {
  readonly name: string;
  /** The bytes that the operating system has, and their checksum. */
  writtenLength = 0;
  writtenChecksum = 0;
  syncedLength = 0;
  /** Holds the bytes after `writtenLength`. */
  buffer = NO_BYTES;
  bufferedLength = 0;
  /** Whether its contents are given up. */
  isDiscarded = false;

  constructor(name: string) {
    this.name = name;
  }

  get length(): number {
    return this.writtenLength + this.bufferedLength;
  }
}

/** The disk no longer has what was written to it. Trying again does not help. */
export class LostContents extends AeronError {
  constructor(problem: string) {
    super('FILE_ACCESS', problem);
  }
}

export class FileStore {
  readonly directory: string;
  /** The replicated files, in the order of their creation. */
  readonly live = new Map<string, StoredFile>();
  /** The files with a buffer, in the order in which they got it. */
  readonly buffered = new Set<StoredFile>();
  /** The files that have written bytes that no sync has begun to cover, oldest first. */
  readonly unsynced = new Set<StoredFile>();
  /** The files that are deleted but may be on the disk, and the log position from which no snapshot names them. */
  readonly deleted = new Map<string, { readonly logPosition: number; readonly file?: StoredFile }>();
  /** Stays false for a service without files, which then pays nothing for them. */
  isUsed = false;
  /** Whether files were created since the directory was last synced. */
  hasNewNames = false;
  /** The last write, if it has failed. Until the owner clears this, `append` only buffers. */
  failure: { readonly file: StoredFile; readonly error: Error } | undefined;
  readonly #files: Files;
  /** The file that was used last comes last. */
  readonly #open = new Map<StoredFile, OpenFile>();
  #buffersLength = 0;
  #hasDirectory = false;

  constructor(files: Files, directory: string) {
    this.#files = files;
    this.directory = directory;
  }

  /** Whether the service must wait for the disk before its next entry. */
  get isFull(): boolean {
    return this.#buffersLength > BUFFERS_LENGTH;
  }

  length(name: string): number | undefined {
    return this.live.get(name)?.length;
  }

  append(name: string, bytes: Uint8Array): void {
    const file = this.live.get(name) ?? this.#create(name);
    const isLong = bytes.length >= WRITE_LENGTH;
    if (file.bufferedLength + bytes.length > WRITE_LENGTH && this.failure === undefined) {
      this.#writeBuffer(file);
    }
    if (isLong && this.failure === undefined && this.#write(file, bytes)) {
      return;
    }
    if (file.bufferedLength + bytes.length > file.buffer.length) {
      this.#grow(file, file.bufferedLength + bytes.length);
    }
    file.buffer.set(bytes, file.bufferedLength);
    file.bufferedLength += bytes.length;
    while (this.#buffersLength > BUFFERS_LENGTH && this.failure === undefined) {
      this.flush(this.buffered.values().next().value as StoredFile);
    }
  }

  delete(name: string, logPosition: number): void {
    const file = this.live.get(name);
    if (file !== undefined) {
      this.live.delete(name);
      // Its buffer is still written, because a snapshot that is being taken, here or on a standby, may name it.
      this.deleted.set(name, { logPosition, file });
    }
  }

  /** The range must be within the file. @throws Error if the disk fails. */
  read(name: string, position: number, length: number): Uint8Array {
    const file = this.live.get(name) as StoredFile;
    const bytes = new Uint8Array(length);
    const diskLength = Math.max(0, Math.min(length, file.writtenLength - position));
    if (diskLength > 0 && this.opened(file).read(position, bytes, 0, diskLength) < diskLength) {
      throw new LostContents(`it is too short: length=${this.opened(file).length()} expected=${file.writtenLength}`);
    }
    if (diskLength < length) {
      const start = position + diskLength - file.writtenLength;
      bytes.set(file.buffer.subarray(start, start + length - diskLength), diskLength);
    }
    return bytes;
  }

  /** Adds a file of the snapshot that is being loaded. The disk has exactly these bytes. */
  add({ name, length, checksum }: ListedFile): void {
    const facts = { writtenLength: length, syncedLength: length, writtenChecksum: checksum };
    this.live.set(name, Object.assign(new StoredFile(name), facts));
    this.isUsed = true;
  }

  /** Writes the buffer of a file, and frees it. @returns false after a failure. */
  flush(file: StoredFile): boolean {
    const isWritten = this.#writeBuffer(file);
    if (isWritten) {
      this.#free(file);
    }
    return isWritten;
  }

  /** Takes a deleted file off the disk. @throws Error if the disk fails. */
  remove(name: string): void {
    const { file } = this.deleted.get(name) ?? {};
    if (file !== undefined) {
      this.#discard(file);
    }
    deleteIfPresent(this.#files, filePath(this.directory, name));
    this.deleted.delete(name);
  }

  /** @returns a descriptor that is valid until the next call of the store. @throws Error if the disk fails. */
  opened(file: StoredFile): OpenFile {
    let open = this.#open.get(file);
    if (open === undefined) {
      if (this.#open.size >= MAX_OPEN_COUNT) {
        this.#close(this.#open.keys().next().value as StoredFile);
      }
      open = file.writtenLength === 0 ? this.#openNew(file) : this.#openExisting(file);
    }
    this.#open.delete(file);
    this.#open.set(file, open);
    return open;
  }

  /** A write after the end of a file would hide that somebody has cut it. @throws LostContents. */
  checkPresent(file: StoredFile, open: OpenFile): void {
    if (isRemoved(this.#files, open)) {
      throw new LostContents('it is missing');
    }
    if (open.length() < file.writtenLength) {
      throw new LostContents(`it is too short: length=${open.length()} expected=${file.writtenLength}`);
    }
  }

  /** Drops the buffers. The log has their contents. */
  close(): void {
    for (const file of this.#open.keys()) {
      this.#close(file);
    }
  }

  #create(name: string): StoredFile {
    // A replay creates the files again that an earlier run has created after the snapshot.
    const { file: earlier } = this.deleted.get(name) ?? {};
    if (earlier !== undefined) {
      this.#discard(earlier);
    }
    this.deleted.delete(name);
    const file = new StoredFile(name);
    this.live.set(name, file);
    this.isUsed = true;
    return file;
  }

  #openNew({ name }: StoredFile): OpenFile {
    if (!this.#hasDirectory) {
      this.#files.createDirectories(this.directory);
      this.#hasDirectory = true;
    }
    const path = filePath(this.directory, name);
    deleteIfPresent(this.#files, path);
    this.hasNewNames = true;
    return this.#files.open(path, 'create');
  }

  #openExisting({ name }: StoredFile): OpenFile {
    const path = filePath(this.directory, name);
    if (this.#files.kind(path) === 'none') {
      throw new LostContents('it is missing');
    }
    return this.#files.open(path, 'read-write');
  }

  #writeBuffer(file: StoredFile): boolean {
    if (file.bufferedLength > 0 && this.#write(file, file.buffer.subarray(0, file.bufferedLength))) {
      file.bufferedLength = 0;
    }
    return file.bufferedLength === 0;
  }

  /** A write that has failed can be repeated, because it names its position. */
  #write(file: StoredFile, bytes: Uint8Array): boolean {
    try {
      const open = this.opened(file);
      this.checkPresent(file, open);
      open.write(file.writtenLength, bytes, 0, bytes.length);
    } catch (error) {
      this.failure = { file, error: toError(error) };
      return false;
    }
    file.writtenLength += bytes.length;
    file.writtenChecksum = extendChecksum(file.writtenChecksum, bytes);
    this.unsynced.add(file);
    return true;
  }

  #grow(file: StoredFile, neededLength: number): void {
    const buffer = new Uint8Array(Math.max(neededLength, 2 * file.buffer.length, SMALLEST_BUFFER_LENGTH));
    buffer.set(file.buffer.subarray(0, file.bufferedLength));
    this.#buffersLength += buffer.length - file.buffer.length;
    file.buffer = buffer;
    this.buffered.add(file);
  }

  #free(file: StoredFile): void {
    this.#buffersLength -= file.buffer.length;
    file.buffer = NO_BYTES;
    file.bufferedLength = 0;
    this.buffered.delete(file);
  }

  #discard(file: StoredFile): void {
    file.isDiscarded = true;
    this.#free(file);
    this.unsynced.delete(file);
    this.#close(file);
  }

  #close(file: StoredFile): void {
    const open = this.#open.get(file);
    this.#open.delete(file);
    try {
      open?.close();
    } catch (error) {
      // On some network file systems `close` reports that writing has failed.
      this.failure = { file, error: new LostContents(`it can't be closed: ${toError(error).message}`) };
    }
  }
}
