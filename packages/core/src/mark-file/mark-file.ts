// SPDX-License-Identifier: Apache-2.0
/**
 * A mark file that this process owns. Created by `claimMarkFile`.
 *
 * @source agrona/MarkFile
 */

import { AgentTerminationError, withFields } from '@aeron/base/internal';
import type { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { isRemoved } from '../platform/durable-files.ts';
import type { Files, MappedFile, OpenFile, Platform } from '../platform/platform.ts';
import type { MarkFileHeader } from './mark-file-header.ts';
import { addToServerList } from './server-list.ts';

/** The resources that `claimMarkFile` prepared. */
export interface ClaimedMarkFile {
  readonly platform: Pick<Platform, 'files' | 'host'>;
  readonly file: OpenFile;
  readonly mapped: MappedFile;
  readonly buffer: AtomicBuffer;
  readonly errorLog: AtomicBuffer;
  readonly header: MarkFileHeader;
  readonly failedVersion: number | undefined;
}

/** A longer time between two updates, which are due every second, counts as a suspension. */
const MIN_SUSPENSION_MS = 5000;

export class MarkFile {
  /** When the owner last continued after a suspension, by the wall clock. The monotonic clock may leave that out. */
  resumedAtMs = Number.NEGATIVE_INFINITY;
  readonly path: string;
  /** The entire file. Before `signalReady`, the server writes its component-specific header fields here. */
  readonly buffer: AtomicBuffer;
  /** Memory for a DistinctErrorLog. */
  readonly errorLog: AtomicBuffer;
  readonly #claimedFile: ClaimedMarkFile;
  readonly #removeExitHandler: () => void;
  #activityMs = Number.POSITIVE_INFINITY;
  #isReady = false;
  #isClosed = false;

  constructor(claimed: ClaimedMarkFile) {
    this.path = claimed.file.path;
    this.buffer = claimed.buffer;
    this.errorLog = claimed.errorLog;
    this.#claimedFile = claimed;
    this.#removeExitHandler = claimed.platform.host.onExit(() => this.close());
  }

  /** Marks startup as complete by writing the version. Other processes read the header only once it has a version. */
  signalReady(version: number, nowMs: number): void {
    const { header, mapped, platform } = this.#claimedFile;
    this.#isReady = true;
    header.putActive(nowMs);
    header.version = version;
    mapped.sync();
    addToServerList(platform, this.path);
  }

  /**
   * Updates the activity timestamp. Call this method every second, also during a long start.
   *
   * @throws AgentTerminationError if the mark file was removed. A second owner could then claim the directory, and
   * anything written to the removed file is lost.
   */
  updateActivity(nowMs: number): void {
    if (this.#isClosed) {
      return;
    }
    const { header, platform, file } = this.#claimedFile;
    if (isRemoved(platform.files, file)) {
      throw new AgentTerminationError(
        withFields`the mark file was removed while in use, probably with its directory: path=${this.path}: check the volume, and restart`,
      );
    }
    this.resumedAtMs = nowMs - this.#activityMs > MIN_SUSPENSION_MS ? nowMs : this.resumedAtMs;
    this.#activityMs = nowMs;
    if (this.#isReady) {
      header.putActive(nowMs);
    } else {
      header.putStarting(nowMs);
    }
  }

  /**
   * Releases the directory. Call this method last, after everything in the directory was closed, or when the start has
   * failed. Also called when the thread exits. Idempotent.
   */
  close(): void {
    if (this.#isClosed) {
      return;
    }
    this.#isClosed = true;
    const { header, mapped, file, failedVersion } = this.#claimedFile;
    this.#removeExitHandler();
    if (!this.#isReady && failedVersion !== undefined) {
      header.version = failedVersion;
    }
    if (header.version === 0) {
      deleteUnfinishedMarkFile(this.#claimedFile.platform.files, file);
    }
    header.putClosed();
    mapped.unmap();
    file.close();
  }
}

/** After a failed first startup the file has no version, so other Aeron implementations would keep waiting for one. */
export function deleteUnfinishedMarkFile(files: Files, file: OpenFile): void {
  try {
    if (file.linkCount() > 0) {
      files.deleteFile(file.path);
    }
  } catch {
    // Ignore the error, because this implementation can start even if a mark file without a version remains.
  }
}

// A mark file may be in a different directory from the server's files, for example in shared memory. A link file in the
// server's directory then tells tools where the mark file is.
//
// @source agrona/MarkFile (ensureMarkFileLink), aeron-archive/ArchiveMarkFile, aeron-cluster/ClusterMarkFile

/**
 * Writes the link file, which points to `markDirectory`. If `markDirectory` is the same as `directory`, no link is
 * needed, and the link file is deleted.
 */
export function updateMarkFileLink(files: Files, linkPath: string, directory: string, markDirectory: string): void {
  const target = files.canonical(markDirectory);
  if (target !== files.canonical(directory)) {
    files.write(linkPath, new TextEncoder().encode(target));
  } else if (files.kind(linkPath) !== 'none') {
    files.deleteFile(linkPath);
  }
}

/** Returns the mark file's directory: the target of the link file if that exists, and otherwise `directory`. */
export function findMarkDirectory(files: Files, linkPath: string, directory: string): string {
  return files.kind(linkPath) === 'file' ? new TextDecoder().decode(files.read(linkPath)).trim() : directory;
}
