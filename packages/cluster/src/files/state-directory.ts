// SPDX-License-Identifier: Apache-2.0
/**
 * Reads and writes the files that hold a `MemberState`. Each call opens them anew, because they may have been replaced.
 */
import { type Files, replaceFile, syncFile, syncNamesAbove } from '@aeron/core/internal';
import { encodeNodeState, NODE_STATE_FILE_LENGTH, NODE_STATE_FILE_NAME, type Vote } from './node-state-file.ts';
import { RECORDING_LOG_NAME } from './recording-log.ts';
import { decodeStateCopy, encodeStateCopy, type MemberState, STATE_COPY_NAMES } from './state-copy.ts';

/** An empty file that repeats `MemberState.isRejoining`, in case both copies are deleted. */
export const REJOIN_FILE_NAME = 'rejoining';

/** Whether a member of this implementation has used the directory. */
export function hasStateCopy(files: Files, clusterDirectory: string): boolean {
  return STATE_COPY_NAMES.some((name) => files.kind(`${clusterDirectory}/${name}`) !== 'none');
}

/** Each write returns once it is durable. */
export class StateDirectory {
  readonly #files: Files;
  readonly #path: string;

  constructor(files: Files, path: string) {
    this.#files = files;
    this.#path = path;
  }

  pathOf(name: string): string {
    return `${this.#path}/${name}`;
  }

  has(name: string): boolean {
    return this.#files.kind(this.pathOf(name)) !== 'none';
  }

  /** A missing file counts as empty. */
  read(name: string, maxLength = Number.POSITIVE_INFINITY): Uint8Array {
    if (!this.has(name)) {
      return new Uint8Array();
    }
    const file = this.#files.open(this.pathOf(name), 'read');
    try {
      const content = new Uint8Array(Math.min(file.length(), maxLength));
      return content.subarray(0, file.read(0, content, 0, content.length));
    } finally {
      file.close();
    }
  }

  readCopy(name: string): MemberState | undefined {
    return decodeStateCopy(this.read(name));
  }

  hasVote(vote: Vote): boolean {
    const expected = encodeNodeState(vote);
    return (
      this.#lengthOf(NODE_STATE_FILE_NAME) === NODE_STATE_FILE_LENGTH &&
      Buffer.compare(this.read(NODE_STATE_FILE_NAME, expected.length), expected) === 0
    );
  }

  writeCopy(name: string, state: MemberState): void {
    this.#write(name, encodeStateCopy(state), this.has(name));
  }

  writeRecordingLog(content: Uint8Array): void {
    const length = this.#lengthOf(RECORDING_LOG_NAME);
    this.#write(RECORDING_LOG_NAME, content, length >= 0 && length <= content.length);
  }

  writeVote(vote: Vote): void {
    const isWhole = this.#lengthOf(NODE_STATE_FILE_NAME) === NODE_STATE_FILE_LENGTH;
    this.#write(NODE_STATE_FILE_NAME, encodeNodeState(vote, isWhole ? undefined : NODE_STATE_FILE_LENGTH), isWhole);
  }

  writeRejoining(isRejoining: boolean): void {
    if (isRejoining && !this.has(REJOIN_FILE_NAME)) {
      this.#write(REJOIN_FILE_NAME, new Uint8Array(), false);
    } else if (!isRejoining && this.has(REJOIN_FILE_NAME)) {
      this.#files.deleteFile(this.pathOf(REJOIN_FILE_NAME));
      this.#files.syncDirectory(this.#path);
    }
  }

  /** Keeps the present content of a file for a human, in case the repair can't be completed. */
  setAside(name: string): void {
    this.#write(`${name}.damaged`, this.read(name), false);
  }

  /** A process that was killed may have left the file, or any name, in the page cache only. */
  sync(name: string): void {
    if (this.has(name)) {
      syncFile(this.#files, this.pathOf(name));
    }
    this.#files.syncDirectory(this.#path);
    syncNamesAbove(this.#files, this.#path);
  }

  #lengthOf(name: string): number {
    return this.has(name) ? this.#files.length(this.pathOf(name)) : -1;
  }

  /** A write in place takes one sync instead of two, and no free space. */
  #write(name: string, content: Uint8Array, isInPlace: boolean): void {
    if (!isInPlace) {
      this.#files.createDirectories(this.#path);
      replaceFile(this.#files, this.pathOf(name), content);
      return;
    }
    const file = this.#files.open(this.pathOf(name), 'read-write');
    try {
      file.write(0, content, 0, content.length);
      file.syncData();
    } finally {
      file.close();
    }
  }
}
