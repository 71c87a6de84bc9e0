// SPDX-License-Identifier: Apache-2.0
/**
 * The commit file `<recordingId>.commit` of a recording. Java Aeron ignores it.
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
  currentNameOf,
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
import type { CommitVersion } from '../checksum/frame-digest.ts';
import { SECTOR_LENGTH } from './bad-sectors.ts';
import type { RecordingDescriptor } from './recording-descriptor.ts';

/** The first commit record starts a new disk block, so writing a sync marker never touches a record. */
export const COMMIT_RECORDS_OFFSET = 4096;

const syncMarkerJsonBuffer = AtomicBuffer.allocate(128);
const encoder = new TextEncoder();
const POSITION_KEY = encoder.encode('{"position":');
const EPOCH_KEY = encoder.encode(',"epoch":');
const BOOT_KEY = encoder.encode(',"boot":');
const [LINE_FEED, SPACE, MINUS, ZERO, CLOSING_BRACE] = [0x0a, 0x20, 0x2d, 0x30, 0x7d];

/** The position up to which an active recording is synced. The marker is written before any client is told of it. */
export interface SyncMarker {
  readonly position: number;
  readonly epoch: number;
  /** Identifies the boot of the machine during which the marker was written. See `bootTag`. */
  readonly boot: number;
}

/** Describes acknowledged data that has become corrupt. */
export interface Corruption {
  /** The position of the first frame that is known to be corrupt. */
  readonly position: number;
  /** Whether the recording's end is corrupt too. `unknown`: acknowledged data may be missing past the stop position. */
  readonly end: 'intact' | 'corrupt' | 'unknown';
  readonly reason: string;
}

/** A second copy of a recording's catalog entry, plus the fields for which the catalog has no space. */
export interface CommitRecord {
  /** The entry's version number. When the recording starts or is extended, it becomes the epoch of the new frames. */
  readonly generation: number;
  readonly descriptor: RecordingDescriptor;
  readonly durablePosition: number;
  readonly spans: readonly EpochSpan[];
  readonly corruption?: Corruption | undefined;
  /** Set when the file is created. Undefined stands for 1. */
  readonly version?: CommitVersion | undefined;
}

/** The parsed content of a commit file. Parts that are missing or corrupt are undefined. */
export interface CommitFileContent {
  readonly syncMarker: SyncMarker | undefined;
  /** Whether the sync marker has only zeros, as it may after a power failure during the creation of the file. */
  readonly isSyncMarkerBlank: boolean;
  readonly record: CommitRecord | undefined;
}

const FORMAT_HEADERS = { 1: formatHeadersOf(1), 2: formatHeadersOf(2) };
const SYNC_MARKER_CODEC = storedCodec<SyncMarker>({ position: 'position', epoch: 'epoch', boot: 'boot' });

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
  version: 'version',
});

export function corruptionText(recordingId: number, { position, end, reason }: Corruption): MessageText {
  return withFields`recording is corrupt: recordingId=${recordingId} position=${position} end=${end}: ${reason}`;
}

export function commitFilePath(directory: string, recordingId: number): string {
  return `${directory}/${recordingId}.commit`;
}

/** Returns the ids of the recordings that have a commit file. */
export function listCommitFiles(files: Files, directory: string): number[] {
  return files
    .list(directory)
    .filter((name) => /^\d{1,16}\.commit$/.test(name))
    .map((name) => Number.parseInt(name, 10));
}

/** Encodes a commit record as one line. A leading line break separates it from a partially written line before it. */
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
export function putSyncMarker(
  head: Uint8Array,
  { position, epoch, boot }: SyncMarker,
  version: CommitVersion,
): Uint8Array {
  // This gives the same bytes as `encodeLine`, but builds no strings, because it runs on every commit.
  const json = syncMarkerJsonBuffer.bytes;
  let length = putDecimal(json, putText(json, 0, POSITION_KEY), position);
  length = putDecimal(json, putText(json, length, EPOCH_KEY), epoch);
  length = putDecimal(json, putText(json, length, BOOT_KEY), boot);
  json[length++] = CLOSING_BRACE;

  const start = putText(head, 0, FORMAT_HEADERS[version]);
  head[start] = LINE_FEED;
  let end = putDecimal(head, start + 1, crc32c(syncMarkerJsonBuffer, 0, length) >>> 0);
  head[end++] = SPACE;
  for (let i = 0; i < length; i++) {
    head[end++] = json[i] as number;
  }
  head[end++] = LINE_FEED;
  return head.copyWithin(end, start, end).fill(0, 2 * end - start, SECTOR_LENGTH);
}

function formatHeadersOf(version: CommitVersion): Uint8Array {
  const format = { ...FORMATS.commitFile, version };
  return encodeFormatHeaders(format, format);
}

/** @returns the offset after the text. */
function putText(target: Uint8Array, offset: number, text: Uint8Array): number {
  target.set(text, offset);
  return offset + text.length;
}

/** Writes a safe integer in ASCII. @returns the offset after it. */
function putDecimal(target: Uint8Array, offset: number, value: number): number {
  let end = offset + 1;
  if (value < 0) {
    target[offset] = MINUS;
    return putDecimal(target, end, -value);
  }
  for (let limit = 10; limit <= value; limit *= 10) {
    end++;
  }
  for (let index = end - 1, rest = value; index >= offset; index--) {
    const quotient = Math.floor(rest / 10);
    target[index] = ZERO + (rest - 10 * quotient);
    rest = quotient;
  }
  return end;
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
    syncMarker: lastIntactLine(SYNC_MARKER_CODEC, head),
    isSyncMarkerBlank: head.every((byte) => byte === 0),
    record: record?.descriptor?.recordingId === recordingId ? withCurrentEnd(record) : undefined,
  };
}

function withCurrentEnd(record: CommitRecord): CommitRecord {
  const { corruption } = record;
  return corruption ? { ...record, corruption: { ...corruption, end: currentNameOf(corruption.end) } } : record;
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
  const buffer = new AtomicBuffer(Buffer.from(json));
  return crc32c(buffer, 0, buffer.capacity) >>> 0;
}
