// SPDX-License-Identifier: Apache-2.0
/**
 * The commit file `<recordingId>.commit` of a protected recording. Java Aeron ignores it.
 *
 * ```
 * 0             64                   512      4096
 * | format header twice | sync marker twice  | unused | record | record | …
 * ```
 *
 * The recorder overwrites the sync marker (the synced position) in place, and the catalog appends the records. Each is
 * a line with a checksum and JSON. The last intact record is the current one.
 */
import {
  AtomicBuffer,
  checkFormatHeaders,
  encodeFormatHeaders,
  type Files,
  FORMATS,
  type MessageText,
  type StoredCodec,
  storedCodec,
  withFields,
} from '@aeron/core/internal';
import { crc32c } from '../checksum/checksum.ts';
import type { EpochSpan } from '../checksum/frame-checksums.ts';
import type { RecordingDescriptor } from './recording-descriptor.ts';

/** A disk writes this many bytes atomically. */
export const SECTOR_LENGTH = 512;
/** The offset of the first commit record: a new disk block, so that writing a sync marker never touches a record. */
export const COMMIT_RECORDS_OFFSET = 4096;

/** A reused buffer for checksums of short lines. Allocating one per commit would cost more than the checksum. */
const shortBuffer = AtomicBuffer.allocate(128);
const encoder = new TextEncoder();

/**
 * The position up to which the recorder has synced an active recording. The marker is written before any client learns
 * that position.
 */
export interface SyncMarker {
  readonly position: number;
  readonly epoch: number;
  /** See `bootTag`. */
  readonly boot: number;
}

/** Acknowledged data that is not intact any more. */
export interface Corruption {
  /** The position of the first frame that is known to be corrupt. */
  readonly position: number;
  /** Whether the recording's end is affected. `unknown`: data beyond the stop position may have been acknowledged. */
  readonly end: 'intact' | 'corrupt' | 'unknown';
  readonly reason: string;
}

/** A second copy of a recording's catalog entry, plus the fields for which the catalog has no space. */
export interface CommitRecord {
  /** The entry's version number. The version that starts or extends the recording becomes the new frames' epoch. */
  readonly generation: number;
  readonly descriptor: RecordingDescriptor;
  readonly durablePosition: number;
  readonly spans: readonly EpochSpan[];
  readonly corruption?: Corruption | undefined;
}

/** What was read from a commit file. Parts that are missing or corrupt are undefined. */
export interface CommitFileContent {
  readonly syncMarker: SyncMarker | undefined;
  /** Whether the sync marker has only zeros, as it may after a power failure during the creation of the file. */
  readonly isBlank: boolean;
  readonly record: CommitRecord | undefined;
}

const FORMAT_HEADERS = encodeFormatHeaders(FORMATS.commitFile, FORMATS.commitFile);
const SYNC_MARKER = storedCodec<SyncMarker>({ position: 'position', epoch: 'epoch', boot: 'boot' });

const RECORD_CODEC = storedCodec<CommitRecord>({
  generation: 'generation',
  descriptor: [
    'descriptor',
    {
      controlSessionId: 'controlSessionId',
      correlationId: 'correlationId',
      recordingId: 'recordingId',
      startTimestamp: 'startTimestamp',
      stopTimestamp: 'stopTimestamp',
      startPosition: 'startPosition',
      stopPosition: 'stopPosition',
      initialTermId: 'initialTermId',
      segmentFileLength: 'segmentFileLength',
      termBufferLength: 'termBufferLength',
      mtuLength: 'mtuLength',
      sessionId: 'sessionId',
      streamId: 'streamId',
      strippedChannel: 'strippedChannel',
      originalChannel: 'originalChannel',
      sourceIdentity: 'sourceIdentity',
      state: 'state',
    },
  ],
  durablePosition: 'durablePosition',
  spans: ['spans', { position: 'position', minEpoch: 'minEpoch', maxEpoch: 'maxEpoch' }],
  corruption: ['corruption', { position: 'position', end: 'end', reason: 'reason' }],
});

export function corruptionText(recordingId: number, { position, end, reason }: Corruption): MessageText {
  return withFields`recording is corrupt: recordingId=${recordingId} position=${position} end=${end}: ${reason}`;
}

export function commitFilePath(directory: string, recordingId: number): string {
  return `${directory}/${recordingId}.commit`;
}

/** The recordings that have a commit file. */
export function listCommitFiles(files: Files, directory: string): number[] {
  return files
    .list(directory)
    .filter((name) => /^\d{1,16}\.commit$/.test(name))
    .map((name) => Number.parseInt(name, 10));
}

/** Encodes a commit record as one line. A leading line break separates it from any torn line before it. */
export function encodeCommitRecord(record: CommitRecord): Uint8Array {
  const json = JSON.stringify(RECORD_CODEC.encode(record), (_key, each) =>
    typeof each === 'bigint' ? { bigint: String(each) } : each,
  );
  return Buffer.from(encodeLine(json));
}

/**
 * Writes the format headers and the sync marker to the first sector of `head`. The sync marker is written twice, so
 * that one flipped bit does not destroy it.
 */
export function putSyncMarker(head: Uint8Array, { position, epoch, boot }: SyncMarker): Uint8Array {
  // Inlines the JSON encoding of `SYNC_MARKER` for speed, because this runs on every commit.
  const line = encodeLine(`{"position":${position},"epoch":${epoch},"boot":${boot}}`);
  head.set(FORMAT_HEADERS);
  const start = FORMAT_HEADERS.length;
  const end = start + encoder.encodeInto(line, head.subarray(start)).written;
  return head.copyWithin(end, start, end).fill(0, 2 * end - start, SECTOR_LENGTH);
}

/**
 * Reads the commit file of a recording. A corrupt format header is tolerated, because each line has its own checksum.
 * @throws AeronError FORMAT_TOO_NEW.
 */
export function readCommitFile(files: Files, directory: string, recordingId: number): CommitFileContent {
  const path = commitFilePath(directory, recordingId);
  const content = Buffer.from(files.kind(path) === 'file' ? files.read(path) : []);
  checkFormatHeaders(content, path);
  const record = lastIntactLine(RECORD_CODEC, content.subarray(COMMIT_RECORDS_OFFSET));
  const head = content.subarray(0, SECTOR_LENGTH);
  return {
    syncMarker: lastIntactLine(SYNC_MARKER, head),
    isBlank: head.every((byte) => byte === 0),
    record: record?.descriptor?.recordingId === recordingId ? record : undefined,
  };
}

function lastIntactLine<Value>(codec: StoredCodec<Value>, bytes: Buffer): Value | undefined {
  for (const line of bytes.toString().split('\n').reverse()) {
    const json = line.slice(line.indexOf(' ') + 1);
    if (json.startsWith('{') && line.startsWith(`${computeChecksum(json)} `)) {
      return codec.decode(JSON.parse(json, (_key, each) => (each?.bigint === undefined ? each : BigInt(each.bigint))));
    }
  }
  return undefined;
}

function encodeLine(json: string): string {
  return `\n${computeChecksum(json)} ${json}\n`;
}

function computeChecksum(json: string): number {
  const { read, written } = encoder.encodeInto(json, shortBuffer.bytes);
  if (read === json.length) {
    return crc32c(shortBuffer, 0, written) >>> 0;
  }
  const buffer = new AtomicBuffer(Buffer.from(json));
  return crc32c(buffer, 0, buffer.capacity) >>> 0;
}
