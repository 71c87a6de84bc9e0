// SPDX-License-Identifier: Apache-2.0
/** Streams a file into a publication. */
import { createHash } from 'node:crypto';
import type { FileHandle } from 'node:fs/promises';
import type { Publication } from '@aeron/client';
import { showProgress } from './progress.ts';
import { PEER_TIMEOUT_MS } from './protocol.ts';

const CHUNK_LENGTH = 256 * 1024;

export interface FileToSend {
  readonly path: string;
  readonly handle: FileHandle;
  /** Bytes. */
  readonly length: number;
}

/** @returns the SHA-256 of the sent content. */
export async function sendFile(publication: Publication, file: FileToSend, signal: AbortSignal): Promise<string> {
  const { path, handle, length } = file;
  const waiting = { timeoutMs: PEER_TIMEOUT_MS, signal };
  const progress = showProgress(length, process.stdout.isTTY === true);
  const hash = createHash('sha256');
  const chunk = Buffer.allocUnsafe(Math.min(CHUNK_LENGTH, publication.maxMessageLength));
  try {
    for (let position = 0; position < length;) {
      const { bytesRead } = await handle.read(chunk, 0, Math.min(chunk.length, length - position), position);
      if (bytesRead === 0) {
        throw new Error(`the file was truncated while it was read: ${path}`);
      }
      const part = chunk.subarray(0, bytesRead);
      hash.update(part);
      await publication.offerAsync(part, waiting);
      position += bytesRead;
      progress.update(position);
    }
  } finally {
    progress.stop(); // restores the cursor of the terminal
  }
  return hash.digest('hex');
}
