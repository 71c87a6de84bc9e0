// SPDX-License-Identifier: Apache-2.0
/**
 * Replaces the unreadable blocks of a file with filler bytes. An unreadable sector would make every start fail, and
 * would crash a process that maps the file. To the code that reads the file, filler bytes look like ordinary
 * corruption, which it can repair.
 */
import { type MessageText, withFields } from '@aeron/base/internal';
import { parentDirectory, writeReplacement } from './durable-files.ts';
import type { Files, OpenFile } from './platform.ts';

const BLOCK_LENGTH = 4096;
const READ_CHUNK_BYTES = 16 * BLOCK_LENGTH;
/** A block counts as unreadable after this many consecutive failed reads. */
const READ_ATTEMPTS = 3;
/** The byte that fills an unreadable block. It is not zero, because zeros would look like unwritten space. */
const FILLER_BYTE = 0xff;

/**
 * If a file has unreadable blocks, replaces the file with a copy that has filler bytes in those blocks. Use this
 * function only for a file that is verified and repaired when it is read. The old file stays as `<path>.unreadable`, so
 * that its bad sectors are not used again. A missing file is not an error.
 *
 * @returns a message for the operator if the file was replaced.
 * @throws Error of the file system.
 */
export function replaceIfUnreadable(files: Files, path: string): MessageText | undefined {
  const content = files.kind(path) === 'file' ? readWithFiller(files, path) : undefined;
  if (content === undefined) {
    return undefined;
  }
  const newPath = writeReplacement(files, path, content);
  files.rename(path, `${path}.unreadable`);
  files.rename(newPath, path);
  files.syncDirectory(parentDirectory(path));
  return withFields`file has unreadable blocks and is treated as corrupt: path=${path}`;
}

/** Returns the file's content with filler bytes in its unreadable blocks, or undefined if it is fully readable. */
function readWithFiller(files: Files, path: string): Uint8Array | undefined {
  const file = files.open(path, 'read');
  try {
    const length = file.length();
    if (isReadable(file, length)) {
      return undefined;
    }
    const content = new Uint8Array(length);
    let hasUnreadableBlock = false;
    for (let position = 0; position < length; position += BLOCK_LENGTH) {
      const block = content.subarray(position, position + BLOCK_LENGTH);
      if (!tryToRead(file, position, block)) {
        block.fill(FILLER_BYTE);
        hasUnreadableBlock = true;
      }
    }
    return hasUnreadableBlock ? content : undefined;
  } finally {
    file.close();
  }
}

function isReadable(file: OpenFile, length: number): boolean {
  const buffer = new Uint8Array(Math.min(length, READ_CHUNK_BYTES));
  for (let position = 0; position < length; position += READ_CHUNK_BYTES) {
    if (!tryToRead(file, position, buffer)) {
      return false;
    }
  }
  return true;
}

function tryToRead(file: OpenFile, position: number, target: Uint8Array): boolean {
  for (let attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
    try {
      file.read(position, target, 0, target.length);
      return true;
    } catch (error) {
      if ((error as { readonly code?: unknown }).code !== 'EIO') {
        throw error;
      }
    }
  }
  return false;
}
