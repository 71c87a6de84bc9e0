// SPDX-License-Identifier: Apache-2.0
/**
 * Collects the details for `assessDisk`, without writing anything. It verifies all data that the member would load: one
 * set of snapshots, and the log after it. Intact files may still be inconsistent with each other, so it also reads what
 * the member record says about them.
 */

import { ArchiveError, type RecordingDescriptor } from '@aeron/archive';
import { listCorruption, verifyRecording } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import { alignFrame, DATA_HEADER_BLOCK_LENGTH } from '@aeron/codecs/internal';
import { CLUSTER_SCHEMA, NewLeadershipTermEventFlyweight } from '@aeron/codecs/internal-cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import { type Platform, plainText, type Task } from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import type { LogTerm } from '../../consensus/log-terms.ts';
import {
  type DiskInfo,
  EMPTY_LOG,
  type LogExtent,
  type RecoveryBase,
  recoveryBases,
} from '../../consensus/plan-recovery.ts';
import type { MemberFiles } from '../../files/member-files.ts';
import type { RecordingLog } from '../../files/recording-log.ts';
import {
  type FileLists,
  findIncompleteFiles,
  missingDataText,
  namesOnDisk,
  serviceFilesDirectory,
} from '../../files/service-file-list.ts';
import { describeRecording } from '../../recordings/archive-calls.ts';
import { readRecording } from '../../recordings/read-recording.ts';
import { corruptionText, ownerAt, verifySnapshot } from '../../recordings/snapshot-format.ts';

const TERM_EVENT_LENGTH = alignFrame(DATA_HEADER_BLOCK_LENGTH + NewLeadershipTermEventFlyweight.computeLength());

interface RecordingRange extends LogExtent {
  readonly recordingId: number;
}

/** A read-only view of the member's disk. */
interface DiskView {
  readonly archive: ArchiveSession;
  readonly config: ConsensusModuleConfig;
  readonly platform: Pick<Platform, 'files'>;
  readonly memberFiles: Pick<MemberFiles, 'record'>;
  readonly recordingLog: Pick<RecordingLog, 'entries' | 'terms'>;
}

export interface InspectedDisk extends DiskInfo {
  /** The service files of the newest intact snapshots. A file is complete unless it is too short or unverified. */
  readonly intactFiles: FileLists;
  /** Set if a newer snapshot set is unusable only because needed service file blocks are missing. */
  readonly incompleteFiles?: { readonly lists: FileLists; readonly reason: string } | undefined;
}

/** Verifies the member's snapshots and log. Their recordings must have stopped. */
export function* inspectDisk(disk: DiskView): Task<InspectedDisk> {
  const { entries, terms } = disk.recordingLog;
  const { record } = disk.memberFiles;
  const recordingId = terms.at(-1)?.recordingId;
  const descriptor = recordingId === undefined ? undefined : yield* describeRecording(disk.archive, recordingId);
  const log = recordingId === undefined ? EMPTY_LOG : descriptor;
  const logOrigins =
    descriptor !== undefined && record.logOrigin?.recordingId === descriptor.recordingId
      ? { stored: record.logOrigin.origin, found: recordingIdentity(descriptor) }
      : undefined;
  const unusable: DiskInfo['unusable'][number][] = [];
  const isImported = record.incarnationId === undefined && record.origin === undefined;
  const info = {
    ...record,
    entries,
    isImported,
    log,
    logOrigins,
    base: undefined,
    unusable,
    terms: [],
    intactFiles: [],
  };
  let files: Pick<InspectedDisk, 'intactFiles' | 'incompleteFiles'> | undefined;
  for (const base of log === undefined ? [] : recoveryBases(entries, log, disk.config.serviceCount)) {
    const lists = yield* checkSnapshots(disk, base);
    const found = typeof lists === 'string' ? undefined : yield* checkFiles(disk, lists);
    const reason = typeof lists === 'string' ? lists : found?.incompleteFiles?.reason;
    files ??= found;
    if (reason === undefined) {
      const logAfterSnapshot = { startPosition: base.logPosition, stopPosition: log?.stopPosition ?? 0 };
      const logInfo = recordingId !== undefined && (yield* checkLog(disk, { ...logAfterSnapshot, recordingId }));
      return { ...info, ...files, base, ...logInfo };
    }
    unusable.push({ logPosition: base.logPosition, reason });
  }
  return { ...info, ...files };
}

/** Identifies a recording by its creation time and its first stream's session id. Extending it changes neither. */
export function recordingIdentity({ originalChannel, startTimestamp }: RecordingDescriptor): string {
  return `${startTimestamp}/${/session-id=(-?\d+)/.exec(originalChannel)?.[1] ?? ''}`;
}

/** Verifies a snapshot set. @returns the first problem as a string, or else the files that the snapshots list. */
export function* checkSnapshots(
  { archive, config }: DiskView,
  { logPosition, recordingIds }: RecoveryBase,
): Task<string | FileLists> {
  const lists: FileLists[number][] = [];
  for (const [index, recordingId] of recordingIds.entries()) {
    const found =
      (yield* describeRecording(archive, recordingId))?.startPosition !== 0
        ? `snapshot recording not found in the archive: recordingId=${recordingId}`
        : yield* verifySnapshot(archive, { ...config, recordingId, owner: ownerAt(index) }, logPosition);
    if (typeof found === 'string') {
      return found;
    }
    lists.push(found.files);
  }
  return lists.slice(1);
}

function* checkFiles(
  { config, platform }: DiskView,
  lists: FileLists,
): Task<Pick<InspectedDisk, 'intactFiles' | 'incompleteFiles'>> {
  let reason: string | undefined;
  for (const [serviceId, list] of lists.entries()) {
    const directory = serviceFilesDirectory(config.servicesDirectoryName, serviceId);
    const { needed } = namesOnDisk(platform.files, directory);
    const incomplete = yield* findIncompleteFiles(
      platform.files,
      directory,
      list.filter(({ name }) => needed.has(name)),
    );
    reason ??= missingDataText(directory, incomplete);
  }
  return { intactFiles: lists, incompleteFiles: reason === undefined ? undefined : { lists, reason } };
}

/** Verifies the log. @param log the part of the log after the snapshots that the member would load. */
export function* checkLog(disk: DiskView, log: RecordingRange): Task<Partial<DiskInfo>> {
  const { recordingId, startPosition } = log;
  try {
    const found =
      (yield* listCorruption(disk.archive)).find(
        (each) => each.recordingId === recordingId && each.intactPosition >= startPosition,
      ) ?? (yield* verifyRecording(disk.archive, recordingId, startPosition));
    return found === undefined
      ? { terms: [...(yield* readTermStart(disk, log)), ...(yield* readLastTerm(disk, log))] }
      : {
          logCorruption: { reason: plainText(corruptionText('the log', found)), isEndKnown: found.ackedPosition >= 0 },
        };
  } catch (error) {
    if (error instanceof ArchiveError && error.errorCode === 'INVALID_POSITION') {
      const reason = `the log does not match the member's stored positions: ${error.message}`;
      return { logCorruption: { reason, isEndKnown: false } };
    }
    throw error;
  }
}

/** Returns the last non-empty term in recording.log, with the term event that the log has at its start. */
function* readTermStart(disk: DiskView, log: RecordingRange): Task<DiskInfo['terms']> {
  const stored = disk.recordingLog.terms.findLast((term) => term.termBaseLogPosition < log.stopPosition);
  if (stored === undefined || stored.termBaseLogPosition < log.startPosition) {
    return [];
  }
  const range = { ...log, startPosition: stored.termBaseLogPosition };
  const { terms, fragmentCount } = yield* readTerms(disk, range, 1);
  const hasOnlyPadding = fragmentCount === 0 && range.stopPosition - range.startPosition < TERM_EVENT_LENGTH;
  return hasOnlyPadding ? [] : [{ stored, logged: terms[0] }];
}

/** Finds the last term event in the log after the stored commit position. recording.log may not list that term. */
function* readLastTerm(disk: DiskView, log: RecordingRange): Task<DiskInfo['terms']> {
  const startPosition = Math.max(log.startPosition, disk.memberFiles.record.commitPosition);
  const logged = (yield* readTerms(disk, { ...log, startPosition })).terms.at(-1);
  const stored =
    logged && disk.recordingLog.terms.findLast((term) => term.termBaseLogPosition <= logged.termBaseLogPosition);
  return stored === undefined ? [] : [{ stored, logged }];
}

/** Finds the terms that begin in a range of the log, at most `maxCount` of them. */
function* readTerms({ archive, config }: DiskView, range: RecordingRange, maxCount = Number.POSITIVE_INFINITY) {
  const terms: LogTerm[] = [];
  const router = new SbeRouter(CLUSTER_SCHEMA, {
    NewLeadershipTermEvent: ({ leadershipTermId, termBaseLogPosition }) =>
      terms.push({ leadershipTermId, termBaseLogPosition }),
  });
  const { header, id } = CLUSTER_SCHEMA;
  const fragmentCount = yield* readRecording(archive, { ...config, ...range }, (buffer, offset, length) => {
    if (length >= header.length && header.schemaId(buffer, offset) === id) {
      router.route(buffer, offset, length, undefined);
    }
    return terms.length >= maxCount;
  });
  return { terms, fragmentCount };
}
