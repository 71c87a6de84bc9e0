// SPDX-License-Identifier: Apache-2.0
/**
 * File for sending requests to a process that logs events. There is one in the Aeron directory of each of its drivers,
 * and both sides map it. It holds one request at a time. Other processes can write to the file, so the reader of a
 * field validates the field first.
 *
 *     request generation   even: a request is complete (0: none yet)   odd: a request is being written
 *     response generation  generation of the last request that got a response
 *
 *     client  claims (even → odd) ─▶ writes request ─▶ releases (odd → even) ─▶ waits for the response
 *     reader  sees an even generation without a response ─▶ executes ─▶ writes response ─▶ stores the generation
 */
import {
  AeronError,
  AtomicBuffer,
  checkFormatVersion,
  FORMATS,
  type MappedFile,
  type Platform,
  withFields,
} from '@aeron/core/internal';

const CONTROL_FILE_NAME = 'events.dat';
const CONTROL_FILE_LENGTH = 64 * 1024;
const MAX_REQUEST_LENGTH = 16 * 1024;
const MAX_RESPONSE_LENGTH = 32 * 1024;

const MAGIC = 0x43564541; // "AEVC" in ASCII
const VERSION = FORMATS.eventControl.version;
const MAGIC_OFFSET = 0;
const VERSION_OFFSET = 4;
const PID_OFFSET = 8;
const HEARTBEAT_OFFSET = 16;
const REQUEST_GENERATION_OFFSET = 24;
const RESPONSE_GENERATION_OFFSET = 28;
const REQUEST_LENGTH_OFFSET = 32;
const RESPONSE_LENGTH_OFFSET = 36;
const REQUEST_OFFSET = 64;
const RESPONSE_OFFSET = REQUEST_OFFSET + MAX_REQUEST_LENGTH;

export function controlFilePath(aeronDirectory: string): string {
  return `${aeronDirectory}/${CONTROL_FILE_NAME}`;
}

export class ControlFile {
  readonly path: string;
  readonly #file: MappedFile;
  readonly #buffer: AtomicBuffer;

  private constructor(file: MappedFile) {
    this.path = file.path;
    this.#file = file;
    this.#buffer = new AtomicBuffer(file.memory, file.memoryOffset, file.length);
  }

  /** Creates or replaces the file of this process. @throws AeronError STORAGE_SPACE, FILE_ACCESS, MAPPING. */
  static create({ files, mapper, host, clock }: Platform, aeronDirectory: string): ControlFile {
    const path = controlFilePath(aeronDirectory);
    if (files.kind(path) === 'file') {
      files.deleteFile(path);
    }
    const control = new ControlFile(mapper.create(path, CONTROL_FILE_LENGTH, { sparse: false }));
    control.#buffer.putInt64(PID_OFFSET, host.pid);
    control.updateHeartbeat(clock.epochMs());
    control.#buffer.putInt32(VERSION_OFFSET, VERSION);
    control.#buffer.putInt32Release(MAGIC_OFFSET, MAGIC);
    return control;
  }

  /** Opens the control file. @throws AeronError FILE_ACCESS if missing; CONFIGURATION if invalid; FORMAT_TOO_NEW. */
  static open({ mapper }: Pick<Platform, 'mapper'>, aeronDirectory: string): ControlFile {
    const file = mapper.map(controlFilePath(aeronDirectory), { access: 'read-write' });
    try {
      const header = new DataView(file.memory, file.memoryOffset, file.length);
      if (file.length >= VERSION_OFFSET + 4 && header.getInt32(MAGIC_OFFSET, true) === MAGIC) {
        checkFormatVersion(FORMATS.eventControl, header.getInt32(VERSION_OFFSET, true), `path=${file.path}`);
      }
      if (file.length !== CONTROL_FILE_LENGTH) {
        throw new AeronError(
          'CONFIGURATION',
          withFields`invalid event control file, its length is wrong: path=${file.path} length=${file.length}`,
        );
      }
      const control = new ControlFile(file);
      const magic = control.#buffer.getInt32Volatile(MAGIC_OFFSET);
      const version = control.#buffer.getInt32(VERSION_OFFSET);
      if (magic !== MAGIC || version !== VERSION) {
        throw new AeronError(
          'CONFIGURATION',
          withFields`invalid or incompatible event control file: path=${file.path} magic=${magic} version=${version} expected=${VERSION}`,
        );
      }
      return control;
    } catch (error) {
      file.unmap();
      throw error;
    }
  }

  get pid(): number {
    return this.#buffer.getRoundedInt64(PID_OFFSET);
  }

  /** Updates the heartbeat timestamp, which shows that the process is polling for requests. */
  updateHeartbeat(epochMs: number): void {
    this.#buffer.putInt64Release(HEARTBEAT_OFFSET, epochMs);
  }

  get requestGeneration(): number {
    return this.#buffer.getInt32Volatile(REQUEST_GENERATION_OFFSET);
  }

  get responseGeneration(): number {
    return this.#buffer.getInt32Volatile(RESPONSE_GENERATION_OFFSET);
  }

  /**
   * Sets the request generation to `to` if it is still `from`. The update is atomic, because several processes may send
   * requests.
   *
   * @returns false when another process has changed the generation first.
   */
  casRequestGeneration(from: number, to: number): boolean {
    return this.#buffer.compareAndSetInt32(REQUEST_GENERATION_OFFSET, from, to);
  }

  /** Writes a request. @throws AeronError INVALID_ARGUMENT if it is too long. */
  putRequest(text: string): void {
    this.#put(REQUEST_LENGTH_OFFSET, REQUEST_OFFSET, MAX_REQUEST_LENGTH, text);
  }

  /** Reads the request. @throws AeronError INVALID_ARGUMENT if its stored length is invalid. */
  request(): string {
    return this.#get(REQUEST_LENGTH_OFFSET, REQUEST_OFFSET, MAX_REQUEST_LENGTH);
  }

  /** Writes a response. @throws AeronError INVALID_ARGUMENT if it is too long. */
  putResponse(text: string, generation: number): void {
    this.#put(RESPONSE_LENGTH_OFFSET, RESPONSE_OFFSET, MAX_RESPONSE_LENGTH, text);
    this.#buffer.putInt32Release(RESPONSE_GENERATION_OFFSET, generation);
  }

  /** Reads the response. @throws AeronError INVALID_ARGUMENT if its stored length is invalid. */
  response(): string {
    return this.#get(RESPONSE_LENGTH_OFFSET, RESPONSE_OFFSET, MAX_RESPONSE_LENGTH);
  }

  close(): void {
    this.#file.unmap();
  }

  #put(lengthOffset: number, offset: number, maxLength: number, text: string): void {
    const bytes = Buffer.from(text, 'utf8');
    if (bytes.length > maxLength) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`message too large for the control file: length=${bytes.length} max=${maxLength}`,
      );
    }
    this.#buffer.putUint8Array(offset, bytes);
    this.#buffer.putInt32Release(lengthOffset, bytes.length);
  }

  #get(lengthOffset: number, offset: number, maxLength: number): string {
    const length = this.#buffer.getInt32Volatile(lengthOffset);
    if (!(length >= 0 && length <= maxLength)) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`invalid string length: length=${length} max=${maxLength} path=${this.path}`,
      );
    }
    return this.#buffer.getUtf8(offset, length);
  }
}
