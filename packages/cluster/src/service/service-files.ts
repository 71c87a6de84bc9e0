// SPDX-License-Identifier: Apache-2.0
/** The files that are a part of a service's replicated state. See ADR 237. */
import { AeronError, toError } from '@aeron/core/internal';
import { isFileName } from '../files/service-file-list.ts';
import type { FileStore } from './file-store.ts';

/** @internal */
export interface ServiceFilesDependencies {
  readonly store: Pick<FileStore, 'append' | 'delete' | 'length' | 'read'>;
  readonly state: { readonly logPosition: number };
  readonly callbacks: { requireEntry(operation: string): void };
  readonly onDamage: (name: string, problem: string) => never;
}

/**
 * Append-only files for state that is larger than memory. They are equal on all members, byte for byte. A snapshot
 * names them and does not copy them. Repairs, standbys and backups carry them.
 *
 * A name has 1 to 100 characters: ASCII letters, digits, `_`, `.` and `-`.
 */
export class ServiceFiles {
  readonly #dependencies: ServiceFilesDependencies;

  /** @internal For the container. */
  constructor(dependencies: ServiceFilesDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Adds a copy of the bytes to the end of a file, and creates the file if needed. It does not wait for the disk,
   * because the log has the entry already. It never throws because of this member's disk.
   *
   * @throws AeronError CLUSTER_CALL_NOT_ALLOWED outside the callbacks for entries of the log; INVALID_ARGUMENT.
   */
  append(name: string, bytes: Uint8Array): void {
    const { callbacks, store } = this.#dependencies;
    callbacks.requireEntry('files.append');
    if (store.length(name) === undefined) {
      checkName(name);
    }
    if (!ArrayBuffer.isView(bytes) || bytes.BYTES_PER_ELEMENT !== 1) {
      const found = Object.prototype.toString.call(bytes);
      throw new AeronError('INVALID_ARGUMENT', `files.append needs a Uint8Array: name=${name} bytes=${found}`);
    }
    store.append(name, bytes);
  }

  /**
   * Deletes a file. No error if there is none. Never use its name again: the file stays on the disk for as long as a
   * kept snapshot or a running copy needs it.
   *
   * @throws as `append`.
   */
  delete(name: string): void {
    const { callbacks, state, store } = this.#dependencies;
    callbacks.requireEntry('files.delete');
    checkName(name);
    store.delete(name, state.logPosition);
  }

  /** The replicated length in bytes; undefined if there is no such file. */
  length(name: string): number | undefined {
    return this.#dependencies.store.length(name);
  }

  /**
   * Returns a new copy of a range. Any callback may call it. The bytes are not verified, so give your records a
   * checksum. If the disk fails or has lost the range, it does what `reportDamage` does.
   *
   * @throws AeronError INVALID_ARGUMENT if there is no such file, or the range is not within its replicated length.
   */
  read(name: string, position: number, length: number): Uint8Array {
    const { store } = this.#dependencies;
    const fileLength = this.#lengthOfExisting(name);
    const isRange = Number.isInteger(position) && Number.isInteger(length) && position >= 0 && length >= 0;
    if (!isRange || position + length > fileLength) {
      const facts = `name=${name} position=${position} length=${length} fileLength=${fileLength}`;
      throw new AeronError('INVALID_ARGUMENT', `the range is not within the file: ${facts}`);
    }
    try {
      return store.read(name, position, length);
    } catch (error) {
      return this.reportDamage(name, toError(error).message);
    }
  }

  /**
   * Says that what was read from a file is wrong. The service then applies no further entry and sends nothing more,
   * even if it catches the error. The member restarts within its process, and repairs the file from its log or from
   * another member.
   *
   * @throws AgentTerminationError; AeronError INVALID_ARGUMENT if there is no such file.
   */
  reportDamage(name: string, problem: string): never {
    this.#lengthOfExisting(name);
    return this.#dependencies.onDamage(name, problem);
  }

  #lengthOfExisting(name: string): number {
    const length = this.length(name);
    if (length === undefined) {
      throw new AeronError('INVALID_ARGUMENT', `the service has no such file: name=${String(name).slice(0, 200)}`);
    }
    return length;
  }
}

function checkName(name: string): void {
  if (!isFileName(name)) {
    const rule = 'the name of a file must have 1 to 100 characters, which are ASCII letters, digits, "_", "." or "-"';
    throw new AeronError('INVALID_ARGUMENT', `${rule}: name=${JSON.stringify(String(name).slice(0, 200))}`);
  }
}
