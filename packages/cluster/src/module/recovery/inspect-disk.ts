// SPDX-License-Identifier: Apache-2.0
/**
 * Gathers the facts for `judgeDisk`. It verifies all that the member would load: one set of snapshots, and the log
 * after it. Each file may be intact by itself, so it also reads what the record says about them. It writes nothing.
 */

import { ArchiveError } from '@aeron/archive';
import { listDamage, openReplay, type RecordingDamage, verifyRecording } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import type { FragmentHandler } from '@aeron/client';
import { CLUSTER_SCHEMA, NewLeadershipTermEventFlyweight } from '@aeron/codecs/cluster';
import { alignFrame, DATA_HEADER_BEGIN_FLAG, DATA_HEADER_BLOCK_LENGTH } from '@aeron/codecs/internal';
import { type SbeHandlers, SbeRouter } from '@aeron/codecs/sbe';
import { AeronError, type Task, until } from '@aeron/core/internal';
import type { LogTerm } from '../../consensus/log-terms.ts';
import {
  type DiskFacts,
  EMPTY_LOG,
  type LogExtent,
  type RecoveryBase,
  recoveryBases,
} from '../../consensus/plan-recovery.ts';
import { describeRecording, stopRecording } from '../../recordings/archive-calls.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';
import { SNAPSHOT_TYPE_ID } from '../snapshots/module-snapshot.ts';

const FRAGMENT_LIMIT = 16_384;
const TERM_EVENT_LENGTH = alignFrame(DATA_HEADER_BLOCK_LENGTH + NewLeadershipTermEventFlyweight.computeLength());

interface Range extends LogExtent {
  readonly recordingId: number;
}

type Disk = ModuleDependencies & { readonly archive: ArchiveSession };

export function* inspectDisk(disk: Disk): Task<DiskFacts> {
  const { entries, terms } = disk.recordingLog;
  const { record } = disk.memberFiles;
  const recordingId = terms.at(-1)?.recordingId;
  const log = recordingId === undefined ? EMPTY_LOG : yield* findRange(disk, recordingId);
  const unusable: DiskFacts['unusable'][number][] = [];
  const isImported = record.historyId === undefined && record.isRestored !== true;
  const facts = { ...record, entries, isImported, log, base: undefined, unusable, terms: [] };
  for (const base of log === undefined ? [] : recoveryBases(entries, log, disk.config.serviceCount)) {
    const reason = yield* checkSnapshots(disk, base);
    if (reason === undefined) {
      const tail = { ...(log as LogExtent), startPosition: base.logPosition };
      return { ...facts, base, ...(recordingId !== undefined && (yield* checkLog(disk, { ...tail, recordingId }))) };
    }
    unusable.push({ logPosition: base.logPosition, reason });
  }
  return facts;
}

export function damageText(subject: 'a snapshot' | 'the log', damage: RecordingDamage): string {
  return `${subject} is damaged: recordingId=${damage.recordingId} position=${damage.intactPosition}: ${damage.reason}`;
}

/** A killed module may have left the recording active. It has an end only when it has stopped. */
function* findRange({ archive }: Disk, recordingId: number): Task<Range | undefined> {
  const { startPosition } = (yield* describeRecording(archive, recordingId)) ?? {};
  return startPosition === undefined
    ? undefined
    : { recordingId, startPosition, stopPosition: yield* stopRecording(archive, recordingId) };
}

/** @returns the first problem. */
function* checkSnapshots(disk: Disk, { logPosition, recordingIds }: RecoveryBase): Task<string | undefined> {
  for (const [index, recordingId] of recordingIds.entries()) {
    const range = yield* findRange(disk, recordingId);
    if (range === undefined) {
      return `the archive does not have a snapshot: recordingId=${recordingId}`;
    }
    const damage = yield* verifyRecording(disk.archive, recordingId, range.startPosition);
    if (damage !== undefined) {
      return damageText('a snapshot', damage);
    }
    const markers: { readonly typeId: number; readonly logPosition: number }[] = [];
    yield* read(disk, range, (position) => position > range.startPosition, {
      SnapshotMarker: (marker) => void markers.push(marker.toObject()),
    });
    const [marker] = markers;
    const isOfOwner = marker !== undefined && (marker.typeId === SNAPSHOT_TYPE_ID) === (index === 0);
    // A snapshot at position 0 is from an earlier log.
    if (!isOfOwner || (logPosition > 0 && marker.logPosition !== logPosition)) {
      const facts = `recordingId=${recordingId} logPosition=${marker?.logPosition ?? -1} expected=${logPosition}`;
      return `a recording is not the snapshot that recording.log names: ${facts}`;
    }
  }
  return undefined;
}

/** @param log the part behind the snapshots to load. */
function* checkLog(disk: Disk, log: Range): Task<Partial<DiskFacts>> {
  const { recordingId, startPosition } = log;
  try {
    const found =
      (yield* listDamage(disk.archive)).find(
        (each) => each.recordingId === recordingId && each.intactPosition >= startPosition,
      ) ?? (yield* verifyRecording(disk.archive, recordingId, startPosition));
    return found === undefined
      ? { terms: [...(yield* readTermStart(disk, log)), ...(yield* readLastTerm(disk, log))] }
      : { logDamage: { reason: damageText('the log', found), isEndKnown: found.confirmedPosition >= 0 } };
  } catch (error) {
    if (error instanceof ArchiveError && error.errorCode === 'INVALID_POSITION') {
      const reason = `the log does not fit the positions that the member has stored: ${error.message}`;
      return { logDamage: { reason, isEndKnown: false } };
    }
    throw error;
  }
}

/** Reads the log where the last stored term with entries begins. */
function* readTermStart(disk: Disk, log: Range): Task<DiskFacts['terms']> {
  const stored = disk.recordingLog.terms.findLast((term) => term.termBaseLogPosition < log.stopPosition);
  if (stored === undefined || stored.termBaseLogPosition < log.startPosition) {
    return [];
  }
  const logged: LogTerm[] = [];
  const range = { ...log, startPosition: stored.termBaseLogPosition };
  const fragmentCount = yield* read(disk, range, () => logged.length > 0, termHandlers(logged));
  const isPadding = fragmentCount === 0 && range.stopPosition - range.startPosition < TERM_EVENT_LENGTH;
  return isPadding ? [] : [{ stored, logged: logged[0] }];
}

/** Finds the last term that begins after the stored commit position. The record may be older than the log. */
function* readLastTerm(disk: Disk, log: Range): Task<DiskFacts['terms']> {
  const startPosition = Math.max(log.startPosition, disk.memberFiles.record.commitPosition);
  const terms: LogTerm[] = [];
  yield* read(disk, { ...log, startPosition }, () => false, termHandlers(terms));
  const logged = terms.at(-1);
  const stored =
    logged && disk.recordingLog.terms.findLast((term) => term.termBaseLogPosition <= logged.termBaseLogPosition);
  return stored === undefined ? [] : [{ stored, logged }];
}

type Handlers = SbeHandlers<typeof CLUSTER_SCHEMA.messages, void, void>;

function termHandlers(terms: LogTerm[]): Handlers {
  return {
    NewLeadershipTermEvent: ({ leadershipTermId, termBaseLogPosition }) =>
      void terms.push({ leadershipTermId, termBaseLogPosition }),
  };
}

/** Replays a range until `isEnough`, or to its end. @returns the number of fragments. */
function* read(
  { archive, config: { replayChannel, replayStreamId } }: Disk,
  { recordingId, startPosition, stopPosition }: Range,
  isEnough: (position: number) => boolean,
  handlers: Handlers,
): Task<number> {
  if (startPosition >= stopPosition) {
    return 0;
  }
  const router = new SbeRouter(CLUSTER_SCHEMA, handlers);
  const { header: sbe, id } = CLUSTER_SCHEMA;
  const onFragment: FragmentHandler = (buffer, offset, length, { flags }) => {
    if ((flags & DATA_HEADER_BEGIN_FLAG) !== 0 && length >= sbe.length && sbe.schemaId(buffer, offset) === id) {
      router.route(buffer, offset, length, undefined);
    }
  };
  const params = { position: startPosition, length: stopPosition - startPosition };
  const replay = yield* openReplay(archive, { recordingId, replayChannel, replayStreamId, params });
  const { image } = replay;
  const isDone = (): boolean => image.position >= stopPosition || isEnough(image.position);
  let fragmentCount = 0;
  try {
    yield* until('CROSS_CHECK', () => {
      // The first fragment is often enough.
      fragmentCount += image.poll(onFragment, fragmentCount === 0 ? 1 : FRAGMENT_LIMIT);
      return isDone() || image.isClosed || image.isEndOfStream || undefined;
    });
    if (!isDone()) {
      const facts = `recordingId=${recordingId} position=${image.position} stopPosition=${stopPosition}`;
      throw new AeronError('CLUSTER', `a replay has ended too early: ${facts}`);
    }
    return fragmentCount;
  } finally {
    replay.close();
  }
}
