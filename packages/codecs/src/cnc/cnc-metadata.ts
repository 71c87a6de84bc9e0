// SPDX-License-Identifier: Apache-2.0
/** The metadata that starts the command-and-control (CnC) file: its version, and its sections' offsets and lengths. */
import {
  AeronError,
  type AtomicBuffer,
  BROADCAST_TRAILER_LENGTH,
  COUNTER_LENGTH,
  COUNTER_METADATA_LENGTH,
  isPowerOfTwo,
  RING_BUFFER_TRAILER_LENGTH,
  withFields,
} from '@aeron/core/internal';
import { composeVersion, formatVersion, majorVersion, minorVersion } from '../base/semantic-version.ts';
import { isPageSize } from '../logbuffer/log-buffer-descriptor.ts';
import {
  CNC_BLOCK_LENGTH,
  CNC_CLIENT_LIVENESS_TIMEOUT_NS_OFFSET,
  CNC_COUNTERS_METADATA_BUFFER_LENGTH_OFFSET,
  CNC_COUNTERS_VALUES_BUFFER_LENGTH_OFFSET,
  CNC_ERROR_LOG_BUFFER_LENGTH_OFFSET,
  CNC_FILE_PAGE_SIZE_OFFSET,
  CNC_PID_OFFSET,
  CNC_START_TIMESTAMP_MS_OFFSET,
  CNC_TO_CLIENTS_BUFFER_LENGTH_OFFSET,
  CNC_TO_DRIVER_BUFFER_LENGTH_OFFSET,
  CNC_VERSION_OFFSET,
} from './generated/cnc-metadata.ts';

/** Version of the file layout that this implementation writes and reads. */
export const CNC_VERSION: number = composeVersion(0, 2, 0);
/** Page size for files of old drivers, which do not store it. */
const DEFAULT_FILE_PAGE_SIZE = 4096;

/** The lengths of the buffers in the CnC file, in bytes. */
export interface CncBufferLengths {
  /** The length of the ring buffer for commands, including its trailer. */
  readonly toDriverBufferLength: number;
  /** The length of the broadcast buffer for events, including its trailer. */
  readonly toClientsBufferLength: number;
  readonly countersMetadataBufferLength: number;
  readonly countersValuesBufferLength: number;
  readonly errorLogBufferLength: number;
}

/** All metadata fields of a CnC file, except the version. */
export interface CncMetadata extends CncBufferLengths {
  readonly clientLivenessTimeoutNs: number;
  /** When the driver started, in epoch ms. */
  readonly startTimestampMs: number;
  readonly pid: number;
  readonly filePageSize: number;
}

/** A section of the file. Offset and length are in bytes. */
export interface CncSection {
  readonly offset: number;
  readonly length: number;
}

/** The sections of the file. */
export interface CncSections {
  readonly toDriver: CncSection;
  readonly toClients: CncSection;
  readonly countersMetadata: CncSection;
  readonly countersValues: CncSection;
  readonly errorLog: CncSection;
  /** Minimum length of the file in bytes, before rounding up to pages. */
  readonly minFileLength: number;
}

/** Loads the version with acquire ordering. It is 0 until the driver is ready. After that, all fields are valid. */
export function cncVersionVolatile(buffer: AtomicBuffer): number {
  return buffer.getInt32Volatile(CNC_VERSION_OFFSET);
}

/** Stores the version with release ordering, which tells clients that the file is ready. */
export function signalCncReady(buffer: AtomicBuffer): void {
  buffer.putInt32Release(CNC_VERSION_OFFSET, CNC_VERSION);
}

/** Whether this release can read a CnC file of the given version. The major versions must be equal. */
export function isCncVersionCompatible(fileVersion: number): boolean {
  return majorVersion(fileVersion) === majorVersion(CNC_VERSION);
}

/** @throws AeronError CNC_VERSION if this release can't read a CnC file of the given version. */
export function checkCncVersion(fileVersion: number): void {
  if (!isCncVersionCompatible(fileVersion)) {
    const versions = withFields`app=${formatVersion(CNC_VERSION)} file=${formatVersion(fileVersion)}`;
    throw new AeronError('CNC_VERSION', withFields`CnC version not compatible: ${versions}`);
  }
}

/**
 * Checks that a client can use the driver of a CnC file. The driver must support all commands of the client.
 *
 * @throws AeronError CNC_VERSION when the major version differs or the minor version is older.
 */
export function checkCncVersionForClient(fileVersion: number): void {
  checkCncVersion(fileVersion);
  if (minorVersion(fileVersion) < minorVersion(CNC_VERSION)) {
    const driver = formatVersion(fileVersion);
    throw new AeronError(
      'CNC_VERSION',
      withFields`driverVersion=${driver} insufficient for clientVersion=${formatVersion(CNC_VERSION)}`,
    );
  }
}

/** Computes the sections of the file. */
export function cncSections(lengths: CncBufferLengths): CncSections {
  const toDriver = { offset: CNC_BLOCK_LENGTH, length: lengths.toDriverBufferLength };
  const toClients = nextSection(toDriver, lengths.toClientsBufferLength);
  const countersMetadata = nextSection(toClients, lengths.countersMetadataBufferLength);
  const countersValues = nextSection(countersMetadata, lengths.countersValuesBufferLength);
  const errorLog = nextSection(countersValues, lengths.errorLogBufferLength);
  const minFileLength = errorLog.offset + errorLog.length;
  return { toDriver, toClients, countersMetadata, countersValues, errorLog, minFileLength };
}

function nextSection(section: CncSection, length: number): CncSection {
  return { offset: section.offset + section.length, length };
}

/** Length of the file in bytes, rounded up to pages. */
export function computeCncFileLength(lengths: CncBufferLengths, filePageSize: number): number {
  return Math.ceil(cncSections(lengths).minFileLength / filePageSize) * filePageSize;
}

/** Writes all metadata fields except the version, which {@link signalCncReady} writes last. */
export function writeCncMetadata(buffer: AtomicBuffer, metadata: CncMetadata): void {
  buffer.putInt32(CNC_TO_DRIVER_BUFFER_LENGTH_OFFSET, metadata.toDriverBufferLength);
  buffer.putInt32(CNC_TO_CLIENTS_BUFFER_LENGTH_OFFSET, metadata.toClientsBufferLength);
  buffer.putInt32(CNC_COUNTERS_METADATA_BUFFER_LENGTH_OFFSET, metadata.countersMetadataBufferLength);
  buffer.putInt32(CNC_COUNTERS_VALUES_BUFFER_LENGTH_OFFSET, metadata.countersValuesBufferLength);
  buffer.putInt32(CNC_ERROR_LOG_BUFFER_LENGTH_OFFSET, metadata.errorLogBufferLength);
  buffer.putInt64(CNC_CLIENT_LIVENESS_TIMEOUT_NS_OFFSET, metadata.clientLivenessTimeoutNs);
  buffer.putInt64(CNC_START_TIMESTAMP_MS_OFFSET, metadata.startTimestampMs);
  buffer.putInt64(CNC_PID_OFFSET, metadata.pid);
  buffer.putInt32(CNC_FILE_PAGE_SIZE_OFFSET, metadata.filePageSize);
}

/**
 * Reads and validates the metadata. The caller must also compare `cncSections(metadata).minFileLength` with the length
 * of the file, because the driver may not have extended the file yet.
 *
 * @throws AeronError CNC_CORRUPT when a length or an alignment is invalid.
 */
export function readCncMetadata(buffer: AtomicBuffer): CncMetadata {
  if (buffer.capacity < CNC_BLOCK_LENGTH) {
    throw new AeronError(
      'CNC_CORRUPT',
      withFields`CnC file too short: length=${buffer.capacity} required=${CNC_BLOCK_LENGTH}`,
    );
  }
  const pageSize = buffer.getInt32(CNC_FILE_PAGE_SIZE_OFFSET);
  const metadata: CncMetadata = {
    toDriverBufferLength: buffer.getInt32(CNC_TO_DRIVER_BUFFER_LENGTH_OFFSET),
    toClientsBufferLength: buffer.getInt32(CNC_TO_CLIENTS_BUFFER_LENGTH_OFFSET),
    countersMetadataBufferLength: buffer.getInt32(CNC_COUNTERS_METADATA_BUFFER_LENGTH_OFFSET),
    countersValuesBufferLength: buffer.getInt32(CNC_COUNTERS_VALUES_BUFFER_LENGTH_OFFSET),
    errorLogBufferLength: buffer.getInt32(CNC_ERROR_LOG_BUFFER_LENGTH_OFFSET),
    clientLivenessTimeoutNs: buffer.getRoundedInt64(CNC_CLIENT_LIVENESS_TIMEOUT_NS_OFFSET),
    startTimestampMs: buffer.getRoundedInt64(CNC_START_TIMESTAMP_MS_OFFSET),
    pid: buffer.getRoundedInt64(CNC_PID_OFFSET),
    filePageSize: pageSize === 0 ? DEFAULT_FILE_PAGE_SIZE : pageSize,
  };
  checkMetadata(metadata);
  return metadata;
}

const METADATA_TO_VALUES_RATIO = COUNTER_METADATA_LENGTH / COUNTER_LENGTH;

function checkMetadata(metadata: CncMetadata): void {
  const requireValid = (name: keyof CncMetadata, isValid: (value: number) => boolean): void => {
    if (!isValid(metadata[name])) {
      throw new AeronError('CNC_CORRUPT', `CnC file has an invalid field: ${name}=${metadata[name]}`);
    }
  };
  const minMetadataLength = metadata.countersValuesBufferLength * METADATA_TO_VALUES_RATIO;
  requireValid('toDriverBufferLength', (length) => isPowerOfTwo(length - RING_BUFFER_TRAILER_LENGTH));
  requireValid('toClientsBufferLength', (length) => isPowerOfTwo(length - BROADCAST_TRAILER_LENGTH));
  requireValid('countersValuesBufferLength', (length) => length > 0 && length % COUNTER_LENGTH === 0);
  requireValid('countersMetadataBufferLength', (length) => length >= minMetadataLength);
  requireValid('errorLogBufferLength', (length) => length > 0);
  requireValid('filePageSize', isPageSize);
  requireValid('clientLivenessTimeoutNs', (timeoutNs) => timeoutNs > 0);
}
