// SPDX-License-Identifier: Apache-2.0
/**
 * The files of a replayed service. It reads what its snapshot names from the member, and appends to a scratch
 * directory.
 */
import { AeronError, AgentTerminationError, type Files, withOpenFile } from '@aeron/core/internal';
import { fileDamageText, filePath, type ListedFile } from '../files/service-file-list.ts';
import { FileStore } from '../service/file-store.ts';
import { ServiceFiles } from '../service/service-files.ts';

export class ReplayedFiles {
  readonly api: ServiceFiles;
  readonly #files: Files;
  /** Has what the replay has appended to each file. */
  readonly #appended: FileStore;
  readonly #listedLengths = new Map<string, number>();
  #directory = '';

  constructor(files: Files, scratchDirectory: string) {
    this.#files = files;
    this.#appended = new FileStore(files, scratchDirectory);
    this.api = new ServiceFiles({
      store: this,
      state: { logPosition: 0 },
      callbacks: { requireEntry: () => undefined },
      onDamage: (name, problem) => {
        const advice = 'If the member runs, it may have deleted the file meanwhile. Then use --from, or a backup';
        throw new AgentTerminationError(`${fileDamageText(this.#directory, name, problem)}. ${advice}`);
      },
    });
  }

  /** @param directory has the files of the member or the backup. */
  begin(directory: string, listed: readonly ListedFile[]): void {
    this.#directory = directory;
    for (const { name, length } of listed) {
      this.#listedLengths.set(name, length);
    }
  }

  append(name: string, bytes: Uint8Array): void {
    this.#appended.append(name, bytes);
    const { failure } = this.#appended;
    if (failure !== undefined) {
      throw new AgentTerminationError(`the scratch directory takes no writes: ${failure.error.message}`);
    }
  }

  delete(name: string): void {
    this.#listedLengths.delete(name);
    this.#appended.delete(name, 0);
    this.#appended.remove(name);
  }

  length(name: string): number | undefined {
    const [listed, appended] = [this.#listedLengths.get(name), this.#appended.length(name)];
    return listed === undefined ? appended : listed + (appended ?? 0);
  }

  read(name: string, position: number, length: number): Uint8Array {
    const listedLength = this.#listedLengths.get(name) ?? 0;
    const firstLength = Math.max(0, Math.min(length, listedLength - position));
    const bytes = new Uint8Array(length);
    const path = filePath(this.#directory, name);
    if (
      firstLength > 0 &&
      withOpenFile(this.#files, path, 'read', (file) => file.read(position, bytes, 0, firstLength)) < firstLength
    ) {
      throw new AeronError('FILE_ACCESS', `it is too short: expected=${listedLength}`);
    }
    if (firstLength < length) {
      bytes.set(this.#appended.read(name, position + firstLength - listedLength, length - firstLength), firstLength);
    }
    return bytes;
  }

  close(): void {
    this.#appended.close();
  }
}
