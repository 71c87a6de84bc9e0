// SPDX-License-Identifier: Apache-2.0
/** Reads the state of archives from their counters and catalog files. */

import {
  ARCHIVE_COUNTERS,
  diskLimitsInLabel,
  RECORDING_KEY,
  readArchiveId,
  readRecordingCounterKey,
} from '@aeron/codecs/internal';
import type { Files } from '@aeron/core/internal';
import type { CounterType } from './counter-table.ts';
import { diskFullInMs } from './disk-forecast.ts';
import type { ArchiveState, PublicationState, RecordingState } from './driver-state.ts';
import { ifReadable } from './file-copies.ts';
import { channelParameter } from './format.ts';
import { findStuckAgents } from './heartbeats.ts';
import { type Catalog, readCatalog, scanLength } from './read-catalog.ts';
import type { MarkFileInfo } from './read-mark-files.ts';
import { channelFromLabel } from './read-streams.ts';
import { type DriverSample, MAX_SERVERS_PER_DRIVER } from './sample.ts';
import type { Trends } from './trends.ts';

/** Reads the archives that have counters in the driver. */
export function readArchives(
  sample: DriverSample,
  files: Files,
  publications: readonly PublicationState[],
): ArchiveState[] {
  const { table, trends, markFiles: marks } = sample;
  return table
    .of(ARCHIVE_COUNTERS.CONTROL_SESSIONS)
    .slice(0, MAX_SERVERS_PER_DRIVER)
    .map((sessions) => {
      const archiveId = readArchiveId(sessions.key);
      const id = String(archiveId);
      const counterOf = (type: CounterType) => table.of(type).find(({ key }) => readArchiveId(key) === archiveId);
      const total = (type: CounterType) => trends.reading(`total ${type.typeId} ${id}`, counterOf(type)?.value);
      const replays = publications.filter((publication) => isReplay(publication, sessions.ownerId));
      const mark = marks.find((each) => each.archiveId === id);
      const catalog = mark && readCatalog(files, mark.directory);
      const active = activeRecordings(sample, archiveId, catalog);
      const stored = storedState(files, trends, catalog, active);
      const limits = diskLimitsInLabel(counterOf(ARCHIVE_COUNTERS.DISK_LIMITS)?.label ?? '');
      const segmentLengthOf = (each: number): number => catalog?.entries.get(each)?.segmentFileLength ?? 0;
      return {
        ...stored,
        id,
        firstId: id,
        startMs: mark?.startMs ?? 0,
        written: total(ARCHIVE_COUNTERS.TOTAL_WRITE_BYTES),
        read: total(ARCHIVE_COUNTERS.TOTAL_READ_BYTES),
        sessionCount: sessions.value,
        isHung: findHungThreads(sample, id).length > 0,
        stop: null,
        fullInMs:
          stored.freeBytes === null ? null : diskFullInMs(stored.freeBytes, stored.recordings, limits, segmentLengthOf),
        replayIds: replays.map((replay) => replay.id),
      };
    });
}

/** Reads the archives without counters. One that was just killed counts as running until its heartbeat is overdue. */
export function readStoppedArchives(
  files: Files,
  trends: Trends,
  markFiles: readonly MarkFileInfo[],
  counted: readonly ArchiveState[],
): ArchiveState[] {
  const idle = { value: 0, rate: 0 };
  const activity = { written: idle, read: idle, sessionCount: 0, isHung: false, fullInMs: null, replayIds: [] };
  return markFiles.flatMap(({ archiveId: id, stop = null, directory, startMs }) =>
    id === undefined || counted.some((archive) => archive.id === id)
      ? []
      : {
          ...storedState(files, trends, readCatalog(files, directory), []),
          ...activity,
          id,
          firstId: id,
          startMs,
          stop,
        },
  );
}

function storedState(files: Files, trends: Trends, catalog: Catalog | undefined, active: readonly RecordingState[]) {
  const activeIds = new Set(active.map(({ id }) => id));
  const stopped = [...(catalog?.entries.values() ?? [])]
    .filter(({ recordingId }) => !activeIds.has(recordingId))
    .map((entry) => {
      const { recording } = entry;
      const directory = catalog?.directory ?? '';
      const scan = (): number => ifReadable(() => scanLength(files, directory, entry)) ?? 0;
      return { ...recording, bytes: recording.bytes ?? trends.constant(`length ${directory} ${recording.id}`, scan) };
    });
  const recordings = [...active, ...stopped.reverse()];
  // A mark file can be on a different disk from its archive, so its directory counts only if the catalog is there too.
  return {
    directory: catalog?.directory ?? null,
    freeBytes: (catalog && ifReadable(() => files.usableSpace(catalog.directory))) ?? null,
    recordedBytes: catalog === undefined ? null : recordings.reduce((sum, { bytes }) => sum + (bytes ?? 0), 0),
    recordings,
    omittedCount: 0,
    isCatalogTruncated: catalog?.isTruncated ?? false,
  };
}

/** Finds the archives that have crashed or are hung, because they can't report that themselves. */
export function readArchiveProblems(sample: DriverSample): string[] {
  const { table, markFiles } = sample;
  const ids = new Set(table.of(ARCHIVE_COUNTERS.CONTROL_SESSIONS).map(({ key }) => String(readArchiveId(key))));
  // The driver frees the counters of a crashed archive, so only the mark file remains.
  const crashed = markFiles.flatMap(({ archiveId, stop, directory }) =>
    archiveId !== undefined && stop === 'crashed' && !ids.has(archiveId)
      ? `archive is not running, and did not shut down gracefully: archiveId=${archiveId} directory=${directory}`
      : [],
  );
  const hung = [...ids].slice(0, MAX_SERVERS_PER_DRIVER).flatMap((id) => findHungThreads(sample, id));
  return [...crashed, ...hung].slice(0, MAX_SERVERS_PER_DRIVER);
}

/** Describes an archive's hung threads. A Java archive has no heartbeat counters, so its mark file is used instead. */
function findHungThreads({ table, markFiles, timeMs }: DriverSample, archiveId: string): string[] {
  const heartbeats = table.of(ARCHIVE_COUNTERS.HEARTBEAT).filter(({ key }) => String(readArchiveId(key)) === archiveId);
  const markHeartbeats = markFiles
    .filter((mark) => mark.archiveId === archiveId)
    .map(({ activityTimestampMs }) => ({ label: 'archive', value: activityTimestampMs }));
  return findStuckAgents(heartbeats.length > 0 ? heartbeats : markHeartbeats, timeMs);
}

/**
 * Whether a publication carries a replay. Replays have no dedicated counters, but they are the only publications of an
 * archive whose channel sets a start position.
 */
function isReplay({ client, channel }: PublicationState, archiveClientId: number): boolean {
  return client.id === archiveClientId && channelParameter(channel, 'init-term-id') !== undefined;
}

function activeRecordings(
  { table, trends }: DriverSample,
  archiveId: bigint,
  catalog: Catalog | undefined,
): RecordingState[] {
  return table
    .of(ARCHIVE_COUNTERS.RECORDING_POSITION)
    .filter(({ key }) => readRecordingCounterKey(key)?.archiveId === archiveId)
    .map((counter) => {
      const id = counter.keyInt64(RECORDING_KEY.recordingId);
      const entry = catalog?.entries.get(id);
      return {
        id,
        streamId: Number(counter.label.split(' ')[3]) | 0,
        channel: channelFromLabel(counter.label),
        bytes: entry === undefined ? null : Math.max(0, counter.value - entry.startPosition),
        startMs: entry?.recording.startMs ?? null,
        stopMs: null,
        skippedBytes: entry?.recording.skippedBytes ?? 0,
        isInterrupted: false,
        recorded: trends.reading(`recorded ${archiveId} ${id}`, counter.value),
      };
    });
}
