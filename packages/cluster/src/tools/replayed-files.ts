// SPDX-License-Identifier: Apache-2.0
/**
 * The files of a service during an offline replay. Data that the snapshot covers is read from the member's files. Data
 * that the replay appends goes to a scratch directory.
 */

import { readAroundBadSectors } from '@aeron/archive/internal';
import { AgentTerminationError, type Files, withOpenFile } from '@aeron/core/internal';
import { fileCorruptionText, filePath, type ListedFile } from '../files/service-file-list.ts';
import type { ReadFile } from '../restore-points/backup-directory.ts';
import { FileStore } from '../service/file-store.ts';
import { ServiceFiles } from '../service/service-files.ts';

/** Stores the data that the replay appends. Each file starts with a sparse hole of its length in the snapshot. */
export class ReplayedFiles extends FileStore {
  readonly api: ServiceFiles;
  readonly #files: Files;
  readonly #lengthsAtSnapshot = new Map<string, number>();
  #directory = '';
  #readFile: ReadFile | undefined;

  constructor(files: Files, scratchDirectory: string) {
    super(files, scratchDirectory);
    this.#files = files;
    this.api = new ServiceFiles({
      store: this,
      state: { logPosition: 0 },
      callbacks: { requireEntry: () => undefined },
      corruption: {
        corruptionAt: () => undefined,
        foreignRanges: () => [],
        onScanned: () => undefined,
        retryRepair: () => undefined,
        onAbandoned: () => undefined,
        onNeeded: (name, position) => {
          const problem = `a block is corrupt: position=${position}`;
          const advice =
            'If the member is running, it may have deleted the file in the meantime. If so, start at a later point with --from, or run the command on a backup';
          throw new AgentTerminationError(`${fileCorruptionText(this.#directory, name, problem)}. ${advice}`);
        },
      },
    });
  }

  /** Adds the files that a snapshot lists. They are read from `directory`, or with `readFile` if given. */
  begin(directory: string, listed: readonly ListedFile[], readFile?: ReadFile): void {
    this.#readFile = readFile;
    this.#directory = directory;
    for (const file of listed) {
      this.#lengthsAtSnapshot.set(file.name, file.length);
      this.add(file);
    }
  }

  override append(name: string, parts: readonly Uint8Array[], length: number): number {
    const checksum = super.append(name, parts, length);
    const { failure } = this;
    if (failure !== undefined) {
      throw new AgentTerminationError(`cannot write to the scratch directory: ${failure.error.message}`);
    }
    return checksum;
  }

  override delete(name: string): void {
    this.#lengthsAtSnapshot.delete(name);
    super.delete(name, 0);
    this.remove(name);
  }

  /** The scratch directory keeps no deleted files, so a name is never taken. */
  override nameNewFile(name: string): string {
    return name;
  }

  override read(name: string, position: number, length: number): Uint8Array {
    const lengthAtSnapshot = this.#lengthsAtSnapshot.get(name) ?? 0;
    const snapshotPartLength = Math.max(0, Math.min(length, lengthAtSnapshot - position));
    const bytes = new Uint8Array(length);
    const path = filePath(this.#directory, name);
    if (snapshotPartLength > 0 && this.#readFile !== undefined) {
      bytes.set(this.#readFile({ serviceId: 0, name, position, length: snapshotPartLength }));
    } else if (snapshotPartLength > 0 && this.#files.kind(path) === 'file') {
      withOpenFile(this.#files, path, 'read', (file) =>
        readAroundBadSectors(file, position, bytes.subarray(0, snapshotPartLength)),
      );
    }
    if (snapshotPartLength < length) {
      bytes.set(super.read(name, position + snapshotPartLength, length - snapshotPartLength), snapshotPartLength);
    }
    return bytes;
  }
}
