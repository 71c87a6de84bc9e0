// SPDX-License-Identifier: Apache-2.0
/** Reads the state of archives from their counters and catalog files. */

import { ARCHIVE_COUNTERS, RECORDING_KEY, readArchiveId, readRecordingCounterKey } from '@aeron/codecs/internal';
import {
  RecordingState as EntryState,
  RECORDING_DESCRIPTOR_HEADER_STATE_OFFSET,
  RecordingDescriptorFlyweight,
} from '@aeron/codecs/internal-archive';
import type { Files, OpenFile } from '@aeron/core/internal';
import type { CounterType } from './counter-table.ts';
import type { ArchiveState, MetricReading, PublicationState, RecordingState } from './driver-state.ts';
import { copyUsedPart, ifReadable, readFileRange, withFile } from './file-copies.ts';
import { channelParameter } from './format.ts';
import { findStuckAgents, STUCK_AFTER_MS } from './heartbeats.ts';
import { channelFromLabel } from './read-streams.ts';
import { type DriverSample, MAX_SERVERS_PER_DRIVER } from './sample.ts';

/** The length of the catalog's header, and also of the header of each catalog entry. */
const CATALOG_HEADER_LENGTH = 32;
/** The maximum number of catalog bytes to read, which is enough for about 60,000 recordings. */
const CATALOG_LENGTH_MAX = 16 * 1024 * 1024;

type Catalog = Map<number, { readonly startPosition: number; readonly recording: RecordingState }>;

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
      const total = (type: CounterType, parts: readonly (MetricReading | null)[]): MetricReading => {
        const counter = table.of(type).find(({ key }) => readArchiveId(key) === archiveId);
        return counter === undefined ? sumReadings(parts) : trends.reading(`total ${type.typeId} ${id}`, counter.value);
      };
      const replays = publications.filter((publication) => isReplay(publication, sessions.ownerId));
      const directory = marks.find((mark) => mark.archiveId === id)?.directory;
      const { catalog, isCatalogTruncated = false } =
        (directory === undefined
          ? undefined
          : ifReadable(() => withFile(files, `${directory}/archive.catalog`, readCatalog))) ?? {};
      // A mark file can be on a different disk from its archive, so use its directory only if the catalog is there too.
      const archiveDir = catalog === undefined ? undefined : directory;
      const active = activeRecordings(sample, archiveId, catalog);
      const activeIds = new Set(active.map((recording) => recording.id));
      const stopped = [...(catalog?.values() ?? [])]
        .map(({ recording }) => recording)
        .filter((recording) => !activeIds.has(recording.id));
      return {
        id,
        directory: archiveDir ?? null,
        freeBytes: archiveDir === undefined ? null : (ifReadable(() => files.usableSpace(archiveDir)) ?? null),
        recordedBytes:
          archiveDir === undefined ? null : [...active, ...stopped].reduce((sum, { bytes }) => sum + (bytes ?? 0), 0),
        written: total(
          ARCHIVE_COUNTERS.TOTAL_WRITE_BYTES,
          active.map(({ recorded }) => recorded),
        ),
        read: total(
          ARCHIVE_COUNTERS.TOTAL_READ_BYTES,
          replays.map(({ position }) => position),
        ),
        sessionCount: sessions.value,
        isHung: findHungThreads(sample, id).length > 0,
        recordings: [...active, ...stopped.reverse()],
        omittedCount: 0,
        isCatalogTruncated,
        replayIds: replays.map((replay) => replay.id),
      };
    });
}

/** Finds the archives that have crashed or are hung, because they can't report that themselves. */
export function readArchiveProblems(sample: DriverSample): string[] {
  const { table, markFiles, timeMs } = sample;
  const ids = new Set(table.of(ARCHIVE_COUNTERS.CONTROL_SESSIONS).map(({ key }) => String(readArchiveId(key))));
  // The driver frees the counters of a crashed archive, so only the mark file remains.
  const crashed = markFiles.flatMap(({ archiveId = '', activityTimestampMs = 0, directory }) =>
    activityTimestampMs > 0 && timeMs - activityTimestampMs > STUCK_AFTER_MS && !ids.has(archiveId)
      ? `archive is not running, and did not shut down gracefully: archiveId=${archiveId} directory=${directory}`
      : [],
  );
  const hung = [...ids].slice(0, MAX_SERVERS_PER_DRIVER).flatMap((id) => findHungThreads(sample, id));
  return [...crashed, ...hung].slice(0, MAX_SERVERS_PER_DRIVER);
}

/** Describes an archive's hung threads. A Java archive has no heartbeat counters, so its mark file is used instead. */
function findHungThreads({ table, markFiles, timeMs }: DriverSample, archiveId: string): string[] {
  const heartbeats = table
    .of(ARCHIVE_COUNTERS.HEARTBEAT)
    .filter(({ key }) => String(readArchiveId(key)) === archiveId)
    .map(({ label, value }) => [label.split(' ', 1)[0], value] as const);
  const markHeartbeats = markFiles
    .filter((mark) => mark.archiveId === archiveId)
    .map(({ activityTimestampMs = 0 }) => ['archive', activityTimestampMs] as const);
  return findStuckAgents(heartbeats.length > 0 ? heartbeats : markHeartbeats, timeMs);
}

/** Adds up readings. This is the fallback for an archive that has no counters for its total bytes written and read. */
function sumReadings(parts: readonly (MetricReading | null)[]): MetricReading {
  const sum = (field: keyof MetricReading) => parts.reduce((total, part) => total + (part?.[field] ?? 0), 0);
  return { value: sum('value'), rate: sum('rate') };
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
      const startPosition = catalog?.get(id)?.startPosition;
      return {
        id,
        streamId: Number(counter.label.split(' ')[3]) | 0,
        channel: channelFromLabel(counter.label),
        bytes: startPosition === undefined ? null : Math.max(0, counter.value - startPosition),
        recorded: trends.reading(`recorded ${archiveId} ${id}`, counter.value),
      };
    });
}

function readCatalog(file: OpenFile): { catalog: Catalog; isCatalogTruncated: boolean } {
  const buffer = copyUsedPart(file, 0, CATALOG_LENGTH_MAX);
  const descriptor = new RecordingDescriptorFlyweight();
  const catalog: Catalog = new Map();
  let offset = CATALOG_HEADER_LENGTH;
  while (offset + CATALOG_HEADER_LENGTH <= buffer.capacity) {
    const length = buffer.getInt32(offset);
    const descriptorOffset = offset + CATALOG_HEADER_LENGTH;
    if (
      length <= 0 ||
      descriptorOffset + length > buffer.capacity ||
      descriptor.wrapWithoutHeader(buffer, descriptorOffset).validate(length) !== undefined
    ) {
      break;
    }
    if (buffer.getInt32(offset + RECORDING_DESCRIPTOR_HEADER_STATE_OFFSET) === EntryState.VALID) {
      const { recordingId: id, streamId, strippedChannel, startPosition, stopPosition } = descriptor;
      const bytes = Math.max(0, stopPosition - startPosition);
      catalog.set(id, { startPosition, recording: { id, streamId, channel: strippedChannel, bytes, recorded: null } });
    }
    offset = descriptorOffset + length;
  }
  const isCatalogTruncated = buffer.capacity === CATALOG_LENGTH_MAX && readFileRange(file, offset, 4).getInt32(0) > 0;
  return { catalog, isCatalogTruncated };
}
