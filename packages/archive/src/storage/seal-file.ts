// SPDX-License-Identifier: Apache-2.0
/**
 * The side file `<recordingId>.seal` of a protected recording. The reference ignores it.
 *
 * ```
 * 0                                  512
 * | confirmation twice, set in place   | record | record | …
 * ```
 *
 * The recorder writes the confirmation, and the catalog appends the records. Each is one line with a checksum and
 * JSON. The last intact record counts.
 */
import { AtomicBuffer, type Files } from '@aeron/core/internal';
import { crc32c } from '../checksum/checksum.ts';
import type { EpochSpan } from '../checksum/epoch-spans.ts';
import type { RecordingDescriptor } from './recording-descriptor.ts';

export const SEAL_RECORDS_OFFSET = 512;

/** How far the recorder has synced an active recording. It is on the disk before anybody is told. */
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
export interface SealRecord {
  /** Counts the changes of the entry. The generation that starts or extends a recording is the epoch of its frames. */
  readonly generation: number;
  readonly descriptor: RecordingDescriptor;
  readonly durablePosition: number;
  readonly spans: readonly EpochSpan[];
  readonly damage?: Damage | undefined;
}

/** Parts that are missing or damaged are undefined. */
export interface SealContent {
  readonly confirmation: Confirmation | undefined;
  /** Whether there was a confirmation that can't be read. */
  readonly isConfirmationLost: boolean;
  readonly record: SealRecord | undefined;
}

export function damageText(recordingId: number, { position, end, reason }: Damage): string {
  return `recording is damaged: recordingId=${recordingId} position=${position} end=${end}: ${reason}`;
}

export function sealFilePath(directory: string, recordingId: number): string {
  return `${directory}/${recordingId}.seal`;
}

/** The recordings that have a seal file. */
export function listSealFiles(files: Files, directory: string): number[] {
  return files
    .list(directory)
    .filter((name) => /^\d{1,16}\.seal$/.test(name))
    .map((name) => Number.parseInt(name, 10));
}

/** The line begins with a line break too, which separates it from a torn one. */
export function encodeSealLine(value: Confirmation | SealRecord): Uint8Array {
  const json = JSON.stringify(value, (_key, each) => (typeof each === 'bigint' ? { bigint: String(each) } : each));
  return Buffer.from(`\n${checkOf(json)} ${json}\n`);
}

/** Twice, so that a flipped bit does not lose it. */
export function encodeConfirmation(confirmation: Confirmation): Uint8Array {
  const line = encodeSealLine(confirmation);
  return Buffer.concat([line, line]);
}

export function readSealFile(files: Files, directory: string, recordingId: number): SealContent {
  const path = sealFilePath(directory, recordingId);
  const content = Buffer.from(files.kind(path) === 'file' ? files.read(path) : []);
  const record = lastIntactLine<SealRecord>(content.subarray(SEAL_RECORDS_OFFSET));
  const head = content.subarray(0, SEAL_RECORDS_OFFSET);
  const confirmation = lastIntactLine<Confirmation>(head);
  return {
    confirmation,
    isConfirmationLost: confirmation === undefined && head.some((byte) => byte !== 0),
    record: record?.descriptor?.recordingId === recordingId ? record : undefined,
  };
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

function checkOf(json: string): number {
  const bytes = new AtomicBuffer(Buffer.from(json));
  return crc32c(bytes, 0, bytes.capacity) >>> 0;
}
