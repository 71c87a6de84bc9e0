// SPDX-License-Identifier: Apache-2.0
/**
 * The manifest of a restore point. See docs/internals/recovery.md#backups. Its file has two lines after its format
 * headers:
 *
 *     CRC-32 of the JSON
 *     JSON
 */
import { crc32 } from 'node:zlib';
import {
  encodeFormatHeaders,
  FORMATS,
  type MessageText,
  REPLICATED_FORMATS,
  type StoredNames,
  skipFormatHeaders,
  storedCodec,
  withFields,
} from '@aeron/core/internal';
import type { MemberConfiguration } from '../consensus/addresses.ts';
import type { TermIdentity } from '../files/log-summary.ts';
import { CONFIGURATION_FIELD_NAMES } from '../files/member-record.ts';
import { isListedName, type ListedFile } from '../files/service-file-list.ts';

const FORMAT_HEADERS = encodeFormatHeaders(FORMATS.restorePoint, ...REPLICATED_FORMATS);

/** The directory for the parts of the log and the snapshots. */
export const RECORDINGS_DIRECTORY = 'archive';
/** Matches the path of a part, whose file name is the first half of its SHA-256 hash. */
export const PART_PATH_PATTERN = /^(archive|service-files\/\d+)\/[\da-f]{32}\.part$/;

/** An immutable data file in the backup. */
export interface BackupPart {
  /** The path relative to the backup directory. */
  readonly name: string;
  readonly length: number;
  /** The start of the range that the part covers in a service file or a recording. */
  readonly position: number;
  readonly endPosition: number;
}

/** The stream parameters that an archive needs for a recording. */
export interface PointStreamInfo {
  readonly initialTermId: number;
  readonly termBufferLength: number;
  readonly segmentFileLength: number;
  readonly mtuLength: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly strippedChannel: string;
  readonly originalChannel: string;
}

/** A recording in a restore point. Its parts hold complete messages, so they may exceed its position range. */
export interface PointRecording {
  readonly stream: PointStreamInfo;
  readonly startPosition: number;
  readonly stopPosition: number;
  readonly parts: readonly BackupPart[];
}

export interface SnapshotInfo {
  readonly serviceId: number;
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
  readonly logPosition: number;
  readonly timestamp: number;
}

export type PointSnapshot = SnapshotInfo & PointRecording;

export interface PointFile extends ListedFile {
  readonly serviceId: number;
  readonly parts: readonly BackupPart[];
}

/** The files that a run has copied. An interrupted run leaves this list for the next run. */
export interface PointFiles {
  /** The cluster's incarnation id. It gets a suffix such as `.1` if the cluster may have lost log entries. */
  readonly incarnation: string;
  readonly files: readonly PointFile[];
}

/** The end position and the time of an entry at which cluster time went backwards. */
export interface ClockRegression {
  readonly position: number;
  readonly timeMs: number;
}

/** A set of snapshots, their service files, and the log after them. A restore can end anywhere in that log. */
export interface SnapshotsAndLog {
  /** The cluster's time at the start of the log, in ms since the Unix epoch. */
  readonly startTimeMs: number;
  /** The snapshots, with the consensus module's first. There are none if the log begins at 0. */
  readonly snapshots: readonly PointSnapshot[];
  readonly files: readonly PointFile[];
  readonly log: PointRecording;
  readonly clockRegressions?: readonly ClockRegression[] | undefined;
}

export interface RestorePoint extends PointFiles, SnapshotsAndLog {
  readonly id: number;
  /** The cluster time of the last entry. The restore point contains every command that was acknowledged before it. */
  readonly timeMs: number;
  /** When the restore point was stored, by the clock of the backup's machine. */
  readonly takenAtMs?: number | undefined;
  /** Set if the member found cluster time to be ahead of the wall clocks, in the log up to `endPosition`. */
  readonly timeAhead?: { readonly aheadMs: number; readonly endPosition: number } | undefined;
  /** The id of the earlier restore point whose log this point is proven to continue. */
  readonly continuedId?: number | undefined;
  /** Earlier restore points whose log this one may not continue. Cleared once the operator accepts the incarnation. */
  readonly unverifiedIds?: readonly number[] | undefined;
  /** The member's last leadership term, if the member can identify it. */
  readonly term?: TermIdentity | undefined;
  /** Where the member's last leadership term began. Undefined for a restore point from a mirror. */
  readonly termBaseLogPosition?: number | undefined;
  /** The cluster's members. Undefined for a restore point from a mirror of Java Aeron, which does not know them. */
  readonly configuration: MemberConfiguration | undefined;
  /** The member's oldest snapshots, and its log from there up to `snapshots`. Only a restore with `--to` needs them. */
  readonly older?: SnapshotsAndLog | undefined;
  /** The log between an earlier restore point and this one. Only a restore of the earlier point uses it. */
  readonly bridge?: { readonly afterId: number; readonly parts: readonly BackupPart[] } | undefined;
  /** The restore points that this one replaced as `--follow` extended the log. Their ids can still be restored. */
  readonly replaced: readonly { readonly id: number; readonly logPosition: number }[];
}

const PART_FIELD_NAMES: StoredNames<BackupPart> = {
  name: 'name',
  length: 'length',
  position: 'position',
  endPosition: 'endPosition',
};

const RECORDING_FIELD_NAMES: StoredNames<PointRecording> = {
  stream: [
    'stream',
    {
      initialTermId: 'initialTermId',
      termBufferLength: 'termBufferLength',
      segmentFileLength: 'segmentFileLength',
      mtuLength: 'mtuLength',
      sessionId: 'sessionId',
      streamId: 'streamId',
      strippedChannel: 'strippedChannel',
      originalChannel: 'originalChannel',
    },
  ],
  startPosition: 'startPosition',
  stopPosition: 'stopPosition',
  parts: ['parts', PART_FIELD_NAMES],
};

const SNAPSHOTS_AND_LOG_NAMES: StoredNames<SnapshotsAndLog> = {
  startTimeMs: 'startTimeMs',
  snapshots: [
    'snapshots',
    {
      serviceId: 'serviceId',
      leadershipTermId: 'leadershipTermId',
      termBaseLogPosition: 'termBaseLogPosition',
      logPosition: 'logPosition',
      timestamp: 'timestamp',
      ...RECORDING_FIELD_NAMES,
    },
  ],
  log: ['log', RECORDING_FIELD_NAMES],
  clockRegressions: ['clockRegressions', { position: 'position', timeMs: 'timeMs' }],
  files: [
    'files',
    {
      serviceId: 'serviceId',
      name: 'name',
      length: 'length',
      checksum: 'checksum',
      abandoned: ['abandoned', { from: 'from', to: 'to' }],
      parts: ['parts', PART_FIELD_NAMES],
    },
  ],
};

const MANIFEST_CODEC = storedCodec<PointFiles & Partial<RestorePoint>>({
  id: 'id',
  incarnation: 'incarnation',
  timeMs: 'timeMs',
  takenAtMs: 'takenAtMs',
  timeAhead: ['timeAhead', { aheadMs: 'aheadMs', endPosition: 'endPosition' }],
  continuedId: 'continuedId',
  unverifiedIds: 'unverifiedIds',
  term: ['term', { leadershipTermId: 'leadershipTermId', logSessionId: 'logSessionId' }],
  configuration: ['configuration', CONFIGURATION_FIELD_NAMES],
  termBaseLogPosition: 'termBaseLogPosition',
  ...SNAPSHOTS_AND_LOG_NAMES,
  older: ['older', SNAPSHOTS_AND_LOG_NAMES],
  bridge: ['bridge', { afterId: 'afterId', parts: ['parts', PART_FIELD_NAMES] }],
  replaced: ['replaced', { id: 'id', logPosition: 'logPosition' }],
});

export function encodeManifest(content: PointFiles): Uint8Array {
  const json = JSON.stringify(MANIFEST_CODEC.encode(content));
  return Buffer.concat([FORMAT_HEADERS, Buffer.from(`${crc32(json)}\n${json}\n`)]);
}

/** @returns undefined if the manifest is corrupt. @throws AeronError FORMAT_TOO_NEW. */
export function decodeManifest<Content extends PointFiles>(bytes: Uint8Array, path: string): Content | undefined {
  const [checksum, json = ''] = Buffer.from(skipFormatHeaders(FORMAT_HEADERS, bytes, path) ?? [])
    .toString()
    .split('\n');
  if (checksum !== String(crc32(json))) {
    return undefined;
  }
  try {
    const content = MANIFEST_CODEC.decode(JSON.parse(json)) as Content;
    return isWellFormed(content) ? content : undefined;
  } catch {
    return undefined;
  }
}

/** Checks that no name in a manifest escapes its directory, and that the parts leave no gaps. */
function isWellFormed(content: Pick<PointFiles, 'files'> & Partial<RestorePoint>): boolean {
  const { files, snapshots = [], log, bridge, older } = content;
  const isContiguous = (parts: readonly BackupPart[]): boolean =>
    parts.every(
      (part, i) => PART_PATH_PATTERN.test(part.name) && (i === 0 || part.position === parts[i - 1]?.endPosition),
    );
  const covers = (parts: readonly BackupPart[], from: number, to: number): boolean =>
    isContiguous(parts) && (parts[0]?.position ?? from) <= from && (parts.at(-1)?.endPosition ?? from) >= to;
  return (
    (older === undefined || isWellFormed(older)) &&
    isContiguous(bridge?.parts ?? []) &&
    [...snapshots, ...(log ? [log] : [])].every((each) => covers(each.parts, each.startPosition, each.stopPosition)) &&
    files.every(
      (file) => Number.isInteger(file.serviceId) && isListedName(file.name) && covers(file.parts, 0, file.length),
    )
  );
}

/** The parts needed to restore from this restore point. */
export function partsOf({ snapshots, log, files }: SnapshotsAndLog): BackupPart[] {
  return [...snapshots, log, ...files].flatMap(({ parts }) => parts);
}

/** Returns the `older` range of a restore point as a restorable point, or an empty list if there is none. */
export function olderRestorePoint({ older, ...point }: RestorePoint): RestorePoint[] {
  return older === undefined ? [] : [{ ...point, ...older, timeMs: point.startTimeMs }];
}

export function partsWithin(parts: readonly BackupPart[], from: number, to: number): BackupPart[] {
  return parts.filter(({ position, endPosition }) => endPosition > from && position < to);
}

export function totalBytes(items: readonly { readonly length: number }[]): number {
  return items.reduce((sum, { length }) => sum + length, 0);
}

export function formatPositions({ snapshots, log }: RestorePoint): MessageText {
  return withFields`snapshotPosition=${snapshots[0]?.logPosition ?? 'none'} logPosition=${log.stopPosition}`;
}

export function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
