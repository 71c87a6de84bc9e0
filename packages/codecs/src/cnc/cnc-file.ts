// SPDX-License-Identifier: Apache-2.0
/**
 * The command-and-control file (CnC file), mapped and divided into its sections. The driver creates it, clients and
 * tools map it. All lengths in the file are validated before they are used.
 *
 *     +----------+----------------+-----------------+-------------------+-----------------+-----------+- - - -+
 *     | metadata | to-driver ring | to-clients      | counters metadata | counters values | error log | pad   |
 *     | 128      | 2^n + 768      | 2^n + 128       | 512 a counter     | 128 a counter   |           |       |
 *     +----------+----------------+-----------------+-------------------+-----------------+-----------+- - - -+
 */
import {
  AeronError,
  AtomicBuffer,
  type FileMapper,
  type Files,
  isAeronError,
  type MappedFile,
  withFields,
} from '@aeron/core/internal';
import {
  type CncMetadata,
  type CncSection,
  checkCncVersion,
  checkCncVersionForClient,
  cncSections,
  cncVersionVolatile,
  readCncMetadata,
  signalCncReady,
  writeCncMetadata,
} from './cnc-metadata.ts';
import {
  CNC_BLOCK_LENGTH,
  CNC_PID_NAMESPACE_OFFSET,
  CNC_PID_OFFSET,
  CNC_START_TIMESTAMP_MS_OFFSET,
} from './generated/cnc-metadata.ts';

/** A mapped CnC file. Its buffers are invalid after `close`. */
export class CncFile {
  readonly path: string;
  /** Length of the file in bytes. */
  readonly length: number;
  readonly pid: number;
  readonly startTimestampMs: number;
  readonly clientLivenessTimeoutNs: number;
  readonly filePageSize: number;
  /** Ring buffer for commands to the driver, with its trailer. */
  readonly toDriver: AtomicBuffer;
  /** Broadcast buffer for events to the clients, with its trailer. */
  readonly toClients: AtomicBuffer;
  readonly countersMetadata: AtomicBuffer;
  readonly countersValues: AtomicBuffer;
  readonly errorLog: AtomicBuffer;
  readonly #mapped: MappedFile;
  readonly #metadataBuffer: AtomicBuffer;

  /** Validates the section lengths, but not the version. `close` unmaps `mapped`. @throws AeronError CNC_CORRUPT. */
  constructor(mapped: MappedFile) {
    const start = wrapMetadata(mapped);
    const metadata = readCncMetadata(start);
    const sections = cncSections(metadata);
    if (sections.minFileLength > mapped.length) {
      const lengths = withFields`length=${mapped.length} required=${sections.minFileLength}`;
      throw new AeronError('CNC_CORRUPT', withFields`CnC file is truncated: ${lengths} path=${mapped.path}`);
    }
    const wrapSection = ({ offset, length }: CncSection) =>
      new AtomicBuffer(mapped.memory, mapped.memoryOffset + offset, length);
    this.#mapped = mapped;
    this.#metadataBuffer = start;
    this.path = mapped.path;
    this.length = mapped.length;
    this.pid = metadata.pid;
    this.startTimestampMs = metadata.startTimestampMs;
    this.clientLivenessTimeoutNs = metadata.clientLivenessTimeoutNs;
    this.filePageSize = metadata.filePageSize;
    this.toDriver = wrapSection(sections.toDriver);
    this.toClients = wrapSection(sections.toClients);
    this.countersMetadata = wrapSection(sections.countersMetadata);
    this.countersValues = wrapSection(sections.countersValues);
    this.errorLog = wrapSection(sections.errorLog);
  }

  /**
   * Initialises a new, zeroed file: writes all metadata except the version.
   *
   * @throws AeronError CNC_CORRUPT when the lengths are invalid or exceed the mapping.
   */
  static create(mapped: MappedFile, metadata: CncMetadata): CncFile {
    writeCncMetadata(wrapMetadata(mapped), metadata);
    return new CncFile(mapped);
  }

  /** Version of the file layout. 0 until the driver is ready. */
  get version(): number {
    return cncVersionVolatile(this.#metadataBuffer);
  }

  /** The PID namespace in which `pid` is valid. 0 on platforms without namespaces, and in files of Java Aeron. */
  get pidNamespace(): number {
    return this.#metadataBuffer.getInt32(CNC_PID_NAMESPACE_OFFSET) >>> 0;
  }

  set pidNamespace(id: number) {
    this.#metadataBuffer.putInt32(CNC_PID_NAMESPACE_OFFSET, id | 0);
  }

  /** Publishes the version, which tells clients that the file is ready. Last step of creating the file. */
  publishVersion(): void {
    signalCncReady(this.#metadataBuffer);
  }

  /** Writes modified pages to the file system. */
  sync(): void {
    this.#mapped.sync();
  }

  /** Frees the all-zero pages in a stopped driver's file, by making them holes. The file stays readable. */
  discardEmptyPages(pageSize: number): void {
    const mapped = this.#mapped;
    const bytes = Buffer.from(mapped.memory, mapped.memoryOffset, mapped.length);
    const emptyPage = Buffer.alloc(pageSize);
    for (let start = 0, end = 0; start < bytes.length; start = end += pageSize) {
      while (emptyPage.equals(bytes.subarray(end, end + pageSize))) {
        end += pageSize;
      }
      if (end > start) {
        mapped.discard(start, end - start);
      }
    }
  }

  /** Unmaps the file. Idempotent. */
  close(): void {
    this.#mapped.unmap();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

export interface MapCncOptions {
  readonly access?: 'read-write' | 'read-only';
  /** Whether to accept an older minor version. Clients can't use such a driver, but tools can read its file. */
  readonly acceptOlder?: boolean;
}

/**
 * Maps the CnC file of a driver.
 *
 * @throws AeronError CNC_NOT_READY when the file is missing or incomplete; CNC_VERSION; CNC_CORRUPT; FILE_ACCESS or
 * MAPPING when it can't be mapped.
 * @source aeron-client/CncFileDescriptor
 */
export function mapCncFile(
  platform: { readonly files: Files; readonly mapper: FileMapper },
  path: string,
  { access = 'read-write', acceptOlder = false }: MapCncOptions = {},
): CncFile {
  const length = existingLength(platform.files, path);
  if (length === undefined) {
    throw new AeronError('CNC_NOT_READY', withFields`CnC file not found: path=${path}`);
  }
  if (length <= CNC_BLOCK_LENGTH) {
    throw new AeronError('CNC_NOT_READY', withFields`CnC file is not initialised: path=${path} length=${length}`);
  }
  const mapped = platform.mapper.map(path, { access });
  try {
    const version = cncVersionVolatile(wrapMetadata(mapped));
    if (version === 0) {
      throw new AeronError('CNC_NOT_READY', withFields`CnC file is created but not initialised: path=${path}`);
    }
    if (acceptOlder) {
      checkCncVersion(version);
    } else {
      checkCncVersionForClient(version);
    }
    return new CncFile(mapped);
  } catch (error) {
    mapped.unmap();
    throw withPathInError(error, path);
  }
}

/** Reads which process created a CnC file, even if the file is not ready yet. `pid` is 0 until the driver sets it. */
export function readCncCreator(
  mapper: FileMapper,
  path: string,
): Pick<CncFile, 'pid' | 'pidNamespace' | 'startTimestampMs'> {
  const mapped = mapper.map(path, { access: 'read-only' });
  try {
    const start = wrapMetadata(mapped);
    return {
      pid: start.getRoundedInt64(CNC_PID_OFFSET),
      pidNamespace: start.getInt32(CNC_PID_NAMESPACE_OFFSET) >>> 0,
      startTimestampMs: start.getRoundedInt64(CNC_START_TIMESTAMP_MS_OFFSET),
    };
  } finally {
    mapped.unmap();
  }
}

/** Returns the length of a file, or undefined if it does not exist. A driver may delete the file at any moment. */
export function existingLength(files: Files, path: string): number | undefined {
  try {
    return files.kind(path) === 'none' ? undefined : files.length(path);
  } catch (error) {
    if ((error as { readonly code?: unknown }).code === 'ENOENT') {
      return undefined;
    }
    throw error;
  }
}

function withPathInError(error: unknown, path: string): unknown {
  return isAeronError(error) && error.fields['path'] !== path
    ? new AeronError(error.code, withFields`${error.message} path=${path}`, { cause: error })
    : error;
}

function wrapMetadata(mapped: MappedFile): AtomicBuffer {
  return new AtomicBuffer(mapped.memory, mapped.memoryOffset, Math.min(mapped.length, CNC_BLOCK_LENGTH));
}
