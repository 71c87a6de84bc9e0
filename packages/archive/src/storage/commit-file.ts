// SPDX-License-Identifier: Apache-2.0
/**
 * The commit file `<recordingId>.commit` of a protected recording. The reference ignores it.
 *
 * ```
 * 0                    512                                7680
 * | confirmation twice | two slots for a copy of the tail | record | record | …
 * ```
 *
 * The recorder writes confirmation and slots in place, and the catalog appends the records. Confirmations and records
 * are lines with a checksum and JSON. The last intact record counts.
 */
import { AtomicBuffer, type Files } from '@aeron/core/internal';
import { crc32c } from '../checksum/checksum.ts';
import type { EpochSpan } from '../checksum/epoch-spans.ts';
import type { RecordingDescriptor } from './recording-descriptor.ts';
import { type CopyLabel, hasHeldCopy, readCopy, SECTOR_LENGTH, SLOTS_END } from './tail-copy.ts';

export const COMMIT_RECORDS_OFFSET = SLOTS_END;
/** Enough to recognise a record, and no longer than the label of a sector. Bytes. */
const FIRST_RECORD_PREFIX_LENGTH = 16;

/** Each commit checks a confirmation, and a new AtomicBuffer costs more than its checksum. */
const shortText = Buffer.alloc(128);
const shortBuffer = new AtomicBuffer(shortText);
const encoder = new TextEncoder();

/**
 * The position up to which the recorder has synced an active recording. It is on the disk before any client learns it.
 */
export interface Confirmation {
  readonly position: number;
  readonly epoch: number;
  /** See `bootTag`. */
  readonly boot: number;
}

interface StoredConfirmation extends Confirmation {
  /** Set if the frames from `position` on were synced at the same time as this note. */
  readonly copy?: Pick<CopyLabel, 'slot' | 'to'>;
}

/** Frames that count as confirmed, although their segment may not have been synced. */
export interface CopiedTail {
  readonly from: number;
  readonly to: number;
  /** Undefined if the copy is damaged, or must not be used. */
  readonly frames: Uint8Array | undefined;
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
  /** It ends at the position of the confirmation. */
  readonly tail: CopiedTail | undefined;
  /** Whether there was a confirmation that can't be read. */
  readonly isConfirmationLost: boolean;
  readonly record: CommitRecord | undefined;
}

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
  const json = JSON.stringify(record, (_key, each) => (typeof each === 'bigint' ? { bigint: String(each) } : each));
  return Buffer.from(lineOf(json));
}

/** Fills the first sector of `head`. The line is there twice, so that a flipped bit does not lose it. */
export function putConfirmation(head: Uint8Array, confirmation: StoredConfirmation): void {
  const line = lineOf(JSON.stringify(confirmation));
  head.fill(0, encoder.encodeInto(line + line, head).written, SECTOR_LENGTH);
}

export function readCommitFile(files: Files, directory: string, recordingId: number): CommitFileContent {
  const path = commitFilePath(directory, recordingId);
  const content = Buffer.from(files.kind(path) === 'file' ? files.read(path) : []);
  const record = lastIntactLine<CommitRecord>(content.subarray(recordsOffsetOf(content)));
  const head = content.subarray(0, SECTOR_LENGTH);
  const stored = lastIntactLine<StoredConfirmation>(head);
  const tail = stored && tailOf(content, stored);
  return {
    confirmation: stored && { position: tail?.to ?? stored.position, epoch: stored.epoch, boot: stored.boot },
    tail,
    isConfirmationLost: stored === undefined && (head.some((byte) => byte !== 0) || hasHeldCopy(content)),
    record: record?.descriptor?.recordingId === recordingId ? record : undefined,
  };
}

/**
 * Before ADR 133 the records followed the first sector. They count until the next extension has synced its record and
 * formats the slots. Payload in a slot can't pose as them, because the label of its sector comes first.
 */
function recordsOffsetOf(content: Buffer): number {
  const start = content.toString('latin1', SECTOR_LENGTH, SECTOR_LENGTH + FIRST_RECORD_PREFIX_LENGTH);
  return /^\n\d{1,10} \{"\w/.test(start) ? SECTOR_LENGTH : COMMIT_RECORDS_OFFSET;
}

/** A damaged copy may have been whole, so its frames may have been confirmed. */
function tailOf(content: Uint8Array, { position: from, epoch, copy }: StoredConfirmation): CopiedTail | undefined {
  if (copy === undefined) {
    return undefined;
  }
  const frames = readCopy(content, { ...copy, epoch, from });
  return frames === 'torn' ? undefined : { from, to: copy.to, frames: frames === 'damaged' ? undefined : frames };
}

function lastIntactLine<Value>(bytes: Buffer): Value | undefined {
  for (const line of bytes.toString().split('\n').reverse()) {
    const json = line.slice(line.indexOf(' ') + 1);
    if (json.startsWith('{') && line.startsWith(`${checkOf(json)} `)) {
      return JSON.parse(json, (_key, each) => (each?.bigint === undefined ? each : BigInt(each.bigint)));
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
