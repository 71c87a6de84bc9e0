// SPDX-License-Identifier: Apache-2.0
/**
 * The commit file `<recordingId>.commit` of a protected recording. Java Aeron ignores it.
 *
 * ```
 * 0             64                   512      4096
 * | format header twice | confirmation twice | unused | record | record | …
 * ```
 *
 * The recorder writes the confirmation in place, and the catalog appends the records. Both are lines with a checksum
 * and JSON. The last intact record counts.
 */
import {
  AtomicBuffer,
  type Files,
  FORMATS,
  formatHeadersOf,
  refuseNewerFormats,
  type StoredForm,
  storedForm,
} from '@aeron/core/internal';
import { crc32c } from '../checksum/checksum.ts';
import type { EpochSpan } from '../checksum/frame-checksums.ts';
import type { RecordingDescriptor } from './recording-descriptor.ts';

/** A disk writes this many bytes wholly or not at all. */
export const SECTOR_LENGTH = 512;
/** The records have blocks of their own, which no write of a confirmation touches. */
export const COMMIT_RECORDS_OFFSET = 4096;

/** Each commit checks a confirmation, and a new AtomicBuffer costs more than its checksum. */
const shortText = Buffer.alloc(128);
const shortBuffer = new AtomicBuffer(shortText);
const encoder = new TextEncoder();

/** The position up to which the recorder has synced an active recording. It is written before any client learns it. */
export interface Confirmation {
  readonly position: number;
  readonly epoch: number;
  /** See `bootTag`. */
  readonly boot: number;
}

/** Confirmed data that is not intact any more. */
export interface Damage {
  /** The first frame that is known to be damaged. */
  readonly position: number;
  /** `damaged`: the last frames are affected. `unknown`: more than the stop position may have been confirmed. */
  readonly end: 'intact' | 'damaged' | 'unknown';
  readonly reason: string;
}

/** A second copy of the catalog entry, with what the catalog has no room for. */
export interface CommitRecord {
  /** Counts the changes of the entry. The generation that starts or extends a recording is the epoch of its frames. */
  readonly generation: number;
  readonly descriptor: RecordingDescriptor;
  readonly durablePosition: number;
  readonly spans: readonly EpochSpan[];
  readonly damage?: Damage | undefined;
}

/** Parts that are missing or damaged are undefined. */
export interface CommitFileContent {
  readonly confirmation: Confirmation | undefined;
  /** Whether the confirmation has only zeros, as it may after a power cut during the creation of the file. */
  readonly isBlank: boolean;
  readonly record: CommitRecord | undefined;
}

const FORMAT_HEADERS = formatHeadersOf(FORMATS.commitFile, FORMATS.commitFile);
const CONFIRMATION = storedForm<Confirmation>({ position: 'position', epoch: 'epoch', boot: 'boot' });

const RECORD = storedForm<CommitRecord>({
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
  damage: ['damage', { position: 'position', end: 'end', reason: 'reason' }],
});

export function damageText(recordingId: number, { position, end, reason }: Damage): string {
  return `recording is damaged: recordingId=${recordingId} position=${position} end=${end}: ${reason}`;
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

/** The line begins with a line break too, which separates it from a torn one. */
export function encodeCommitRecord(record: CommitRecord): Uint8Array {
  const json = JSON.stringify(RECORD.encode(record), (_key, each) =>
    typeof each === 'bigint' ? { bigint: String(each) } : each,
  );
  return Buffer.from(lineOf(json));
}

/** Fills the first sector of `head`. The line is there twice, so that a flipped bit does not lose it. */
export function putConfirmation(head: Uint8Array, confirmation: Confirmation): Uint8Array {
  const line = lineOf(JSON.stringify(CONFIRMATION.encode(confirmation)));
  head.set(FORMAT_HEADERS);
  const { written } = encoder.encodeInto(line + line, head.subarray(FORMAT_HEADERS.length));
  return head.fill(0, FORMAT_HEADERS.length + written, SECTOR_LENGTH);
}

/** A damaged format header loses nothing, because each line has a checksum. @throws AeronError FORMAT_TOO_NEW. */
export function readCommitFile(files: Files, directory: string, recordingId: number): CommitFileContent {
  const path = commitFilePath(directory, recordingId);
  const content = Buffer.from(files.kind(path) === 'file' ? files.read(path) : []);
  refuseNewerFormats(content, path);
  const record = lastIntactLine(RECORD, content.subarray(COMMIT_RECORDS_OFFSET));
  const head = content.subarray(0, SECTOR_LENGTH);
  return {
    confirmation: lastIntactLine(CONFIRMATION, head),
    isBlank: head.every((byte) => byte === 0),
    record: record?.descriptor?.recordingId === recordingId ? record : undefined,
  };
}

function lastIntactLine<Value>(form: StoredForm<Value>, bytes: Buffer): Value | undefined {
  for (const line of bytes.toString().split('\n').reverse()) {
    const json = line.slice(line.indexOf(' ') + 1);
    if (json.startsWith('{') && line.startsWith(`${checkOf(json)} `)) {
      return form.decode(JSON.parse(json, (_key, each) => (each?.bigint === undefined ? each : BigInt(each.bigint))));
    }
  }
  return undefined;
}

function lineOf(json: string): string {
  return `\n${checkOf(json)} ${json}\n`;
}

function checkOf(json: string): number {
  const length = Buffer.byteLength(json);
  if (length > shortText.length) {
    return crc32c(new AtomicBuffer(Buffer.from(json)), 0, length) >>> 0;
  }
  shortText.write(json);
  return crc32c(shortBuffer, 0, length) >>> 0;
}
