// SPDX-License-Identifier: Apache-2.0
/**
 * Where the encoded blocks of events are: the newest in memory, the others in files. Snapshots hold all blocks, so the
 * files are only a cache. They are never synced, and each start writes them anew. See ADR 198.
 */
import { crc32 } from 'node:zlib';
import type { Aeron } from '@aeron/client';
import { AeronError, AgentTerminationError, type ErrorHandler } from '@aeron/core';
import { messageOf } from '../wire/call-error.ts';

export interface EventFiles {
  readonly directory: string;
  readonly files: Pick<
    Aeron['platform']['files'],
    'createDirectories' | 'deleteTree' | 'deleteFile' | 'read' | 'write'
  >;
  readonly onError: ErrorHandler;
}

export interface Block {
  readonly firstPosition: number;
  /** The hash of all events before the block. */
  readonly fingerprint: number;
  readonly length: number;
  /** The bytes, or the checksum of the file that has them. This differs between the members. */
  content: Uint8Array | number;
}

export class EventBlocks {
  /** Oldest first. */
  readonly all: Block[] = [];
  /** The length of all blocks, in bytes. */
  length = 0;
  readonly #disk: EventFiles;
  /** The first blocks are in files. */
  #fileCount = 0;
  #fileLength = 0;
  /** Set while a snapshot may still read the files of dropped blocks. */
  #dropped: Block[] | undefined;
  #hasFailed = false;

  constructor(disk: EventFiles) {
    this.#disk = disk;
    disk.files.deleteTree(disk.directory);
  }

  add(firstPosition: number, fingerprint: number, bytes: Uint8Array): void {
    this.all.push({ firstPosition, fingerprint, length: bytes.length, content: new Uint8Array(bytes) });
    this.length += bytes.length;
  }

  dropOldest(): void {
    const block = this.all.shift() as Block;
    this.length -= block.length;
    if (this.#fileCount > 0) {
      this.#fileCount--;
      this.#fileLength -= block.length;
      if (this.#dropped === undefined) {
        this.#delete(block);
      } else {
        this.#dropped.push(block);
      }
    }
  }

  /** Moves the oldest blocks to files, until the others fit. While the disk refuses them, they stay in memory. */
  spill(memoryLength: number): void {
    const { directory, files, onError } = this.#disk;
    try {
      for (; this.length - this.#fileLength > memoryLength; this.#fileCount++) {
        const block = this.all[this.#fileCount] as Block;
        const bytes = block.content as Uint8Array;
        files.createDirectories(directory);
        files.write(this.#pathOf(block), bytes);
        block.content = crc32(bytes);
        this.#fileLength += block.length;
        this.#hasFailed = false;
      }
    } catch (cause) {
      if (!this.#hasFailed) {
        const text = `events can't be written, so they stay in memory: directory=${directory}: ${messageOf(cause)}`;
        onError(new AeronError('FILE_ACCESS', text, { category: 'WARN', cause }));
      }
      this.#hasFailed = true;
    }
  }

  /** @throws AgentTerminationError if its file is lost or damaged. */
  read(block: Block): Uint8Array {
    if (typeof block.content !== 'number') {
      return block.content;
    }
    const path = this.#pathOf(block);
    try {
      const bytes = this.#disk.files.read(path);
      if (crc32(bytes) !== block.content) {
        throw new Error('its checksum is wrong');
      }
      return bytes;
    } catch (cause) {
      const advice = 'Restart this member, which writes the file again';
      throw new AgentTerminationError(`a file of events is damaged: path=${path}: ${messageOf(cause)}. ${advice}`);
    }
  }

  /** The blocks as they are now, for a snapshot. Their files stay until that has ended, or the next one begins. */
  frozen(): Iterable<readonly [number, unknown]> {
    this.#release();
    this.#dropped = this.all.length === 0 ? undefined : [];
    return this.#rowsOf([...this.all], this.#dropped);
  }

  *#rowsOf(blocks: readonly Block[], dropped: Block[] | undefined): Generator<readonly [number, unknown]> {
    try {
      for (const block of blocks) {
        yield [block.firstPosition, [block.fingerprint, this.read(block)]];
      }
    } finally {
      if (this.#dropped === dropped) {
        this.#release();
      }
    }
  }

  #release(): void {
    for (const block of this.#dropped ?? []) {
      this.#delete(block);
    }
    this.#dropped = undefined;
  }

  #delete(block: Block): void {
    try {
      this.#disk.files.deleteFile(this.#pathOf(block));
    } catch {
      // The next start deletes it. An error here would make this member differ from the others.
    }
  }

  #pathOf({ firstPosition }: Block): string {
    return `${this.#disk.directory}/${firstPosition}.dat`;
  }
}
