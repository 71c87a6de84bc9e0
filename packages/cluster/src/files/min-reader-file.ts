// SPDX-License-Identifier: Apache-2.0
/**
 * `min-reader-version-ID.dat` records at which log entries the `minReaderVersion` of a service has risen. See
 * docs/internals/recovery.md#rollback.
 */
import {
  AeronError,
  decodeVersionedJson,
  encodeVersionedJson,
  type Files,
  FNV_OFFSET_BASIS,
  FORMATS,
  fnv1a,
  joinMessages,
  replaceFile,
  toError,
  withFields,
} from '@aeron/core/internal';
import type { VersionRise } from '../config/snapshot-versions.ts';

function checksumOf(rises: unknown): number {
  const bytes = new TextEncoder().encode(JSON.stringify(rises));
  return fnv1a(FNV_OFFSET_BASIS, bytes, 0, bytes.length) >>> 0;
}

export class MinReaderFile {
  readonly #files: Files;
  readonly #directory: string;
  readonly #path: string;

  constructor(files: Files, directory: string, serviceId: number) {
    this.#files = files;
    this.#directory = directory;
    this.#path = `${directory}/min-reader-version-${serviceId}.dat`;
  }

  /** Reads the recorded increases. @throws AeronError FILE_ACCESS if corrupt, as the file may exclude this version. */
  read(): readonly VersionRise[] {
    const path = this.#path;
    if (this.#files.kind(path) === 'none') {
      return [];
    }
    const content = decodeVersionedJson(FORMATS.minReader, this.#files.read(path), path);
    const { rises, checksum } = Object(content) as { readonly rises?: unknown; readonly checksum?: unknown };
    if (!Array.isArray(rises) || checksum !== checksumOf(rises)) {
      throw new AeronError(
        'FILE_ACCESS',
        joinMessages([
          withFields`the file that stores the log's minReaderVersion is corrupt: path=${path}.`,
          'Delete that file, and start the member with the newest service version that it has ever run, which recreates the file',
        ]),
      );
    }
    return rises;
  }

  /** Durably records an increase of `minReaderVersion`. Idempotent. @throws AeronError FILE_ACCESS. */
  add({ appVersion, minReaderVersion, logPosition }: VersionRise): void {
    const rise = { appVersion, minReaderVersion, logPosition };
    const storedRises = this.read();
    try {
      if (storedRises.some((each) => covers(each, rise))) {
        // Sync anyway: the previous process may have been killed between its rename and its directory sync.
        this.#files.syncDirectory(this.#directory);
        return;
      }
      const rises = [...storedRises.filter((each) => !covers(rise, each)), rise];
      const content = encodeVersionedJson(FORMATS.minReader, { rises, checksum: checksumOf(rises) });
      replaceFile(this.#files, this.#path, content);
    } catch (cause) {
      const text = withFields`failed to store the new minReaderVersion: path=${this.#path}: ${toError(cause).message}`;
      throw new AeronError('FILE_ACCESS', text, { cause });
    }
  }
}

/**
 * Deletes the records of all services. Call it when the log restarts at 0, which invalidates their positions. It does
 * not sync, because a record that survives a power failure only rejects an older version, and loses no data.
 */
export function deleteMinReaderFiles(files: Files, directory: string): void {
  for (const name of files.list(directory).filter((each) => FORMATS.minReader.fileName.test(each))) {
    files.deleteFile(`${directory}/${name}`);
  }
}

/** Whether `rise` makes `other` redundant: it rejects every start that `other` rejects. */
function covers(rise: VersionRise, other: VersionRise): boolean {
  return rise.minReaderVersion >= other.minReaderVersion && rise.logPosition >= other.logPosition;
}
