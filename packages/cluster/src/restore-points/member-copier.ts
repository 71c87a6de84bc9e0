// SPDX-License-Identifier: Apache-2.0
/** Copies a member's finished recordings into a backup: its snapshots, and the log before its newest snapshots. */
import type { RecordingDescriptor } from '@aeron/archive';
import type { ArchiveSession } from '@aeron/archive/low-level';
import {
  AeronError,
  isAeronError,
  type Progress,
  type Task,
  toError,
  withFields,
  withPolling,
} from '@aeron/core/internal';
import type { BackupPlan } from '../backup/backup-options.ts';
import { type BackupSource, type QueryDependencies, queryMember } from '../backup/find-source.ts';
import { describeRecording, recordedPosition } from '../recordings/archive-calls.ts';
import type { BackupDirectory } from './backup-directory.ts';
import { copyOlderFiles } from './file-parts.ts';
import {
  type BackupPart,
  olderRestorePoint,
  type PointFile,
  type PointRecording,
  type PointSnapshot,
  type RestorePoint,
  type SnapshotsAndLog,
  totalBytes,
} from './manifest.ts';
import { MemberSources } from './member-sources.ts';
import { BackupDiskError } from './part-store.ts';
import { PointReader } from './read-point.ts';
import { RecordingWriter } from './recording-parts.ts';
import { ReplayCopy } from './replay-copy.ts';

export interface CopyDependencies extends BackupPlan, QueryDependencies {
  readonly backup: BackupDirectory;
  readonly progress: Progress;
  readonly readsLocalFiles: boolean;
  readonly print: (line: string) => void;
}

/** Data that the backup already has, and need not copy again. */
interface ExistingCopies {
  /** The log parts in the backup that are verified to belong to this member's log. */
  readonly logParts: readonly BackupPart[];
  readonly files: readonly PointFile[];
}

export class MemberCopier {
  readonly #dependencies: CopyDependencies;
  readonly #archive: ArchiveSession;
  readonly #incarnation: string;

  constructor(dependencies: CopyDependencies, archive: ArchiveSession, incarnation: string) {
    this.#dependencies = dependencies;
    this.#archive = archive;
    this.#incarnation = incarnation;
  }

  /** Copies the snapshots that the member's response lists. */
  *snapshots(source: BackupSource): Task<readonly PointSnapshot[]> {
    const { backup } = this.#dependencies;
    const known = this.#pointsOfIncarnation
      .flatMap(withOlderRestorePoint)
      .findLast((point) => hasSameSnapshots(point, source));
    if (known && (yield* backup.parts.findCorrupt(known.snapshots.flatMap(({ parts }) => parts))).length === 0) {
      return known.snapshots;
    }
    const snapshots: PointSnapshot[] = [];
    for (const { recordingId, ...info } of source.response.snapshots.toSorted((a, b) => a.serviceId - b.serviceId)) {
      const stream = yield* requireRecording(this.#archive, recordingId);
      const writer = new RecordingWriter(backup.parts, stream.startPosition);
      const stopPosition = yield* recordedPosition(this.#archive, recordingId);
      const recording = yield* this.#copy('a snapshot', stream, writer, stopPosition);
      snapshots.push({ ...info, timestamp: Number(info.timestamp), ...recording });
    }
    return snapshots;
  }

  /**
   * Copies the older snapshots and log that the member still has from before the snapshots of `source`. A restore point
   * does not need this data, so data that is corrupt or was purged in the meantime is reported and omitted.
   *
   * @param shouldThrowOnFailure whether to throw if the member does not respond, so that another attempt can try
   *   another member.
   */
  *older(
    source: BackupSource,
    copied: ExistingCopies,
    shouldThrowOnFailure: boolean,
  ): Task<SnapshotsAndLog | undefined> {
    const report = (position: number, error: unknown): void =>
      this.#dependencies.print(
        `the restore point omits the log before position ${position}: ${toError(error).message}`,
      );
    try {
      const starts = yield* this.#findOlderReplayStarts(source);
      for (const [index, start] of starts.entries()) {
        try {
          const older = yield* this.#copyFrom(start, snapshotPositionOf(source), copied);
          if (older !== undefined) {
            return older;
          }
        } catch (error) {
          if (!(isAeronError(error) && ['ARCHIVE', 'LOG_GAP', 'SNAPSHOT_UNUSABLE'].includes(error.code))) {
            throw error;
          }
          report(snapshotPositionOf(starts[index + 1] ?? source), error);
        }
      }
    } catch (error) {
      if (shouldThrowOnFailure || error instanceof BackupDiskError) {
        throw error;
      }
      report(snapshotPositionOf(source), error);
    }
    return undefined;
  }

  get #pointsOfIncarnation(): RestorePoint[] {
    return this.#dependencies.backup.points.filter(({ incarnation }) => incarnation === this.#incarnation);
  }

  /** The last restore point, preceded by its older snapshots and log, if any. The next point can reuse their parts. */
  get #reusablePoints(): RestorePoint[] {
    return this.#pointsOfIncarnation.slice(-1).flatMap(withOlderRestorePoint);
  }

  /** Lists the points before the snapshots of `source` from which the member's log can be replayed, oldest first. */
  *#findOlderReplayStarts(source: BackupSource): Task<BackupSource[]> {
    const { endpoint, origin, response } = source;
    const { startPosition } = yield* requireRecording(this.#archive, response.logRecordingId);
    const starts: BackupSource[] = [];
    let position = snapshotPositionOf(source);
    while (position > startPosition) {
      const response = yield* queryMember(this.#dependencies, endpoint, position - 1);
      const olderPosition = response.response.snapshots[0]?.logPosition ?? position;
      if (olderPosition >= position || olderPosition < startPosition) {
        break;
      }
      starts.unshift(response);
      position = olderPosition;
    }
    const hasLogFromStart = position > 0 && startPosition === 0 && origin?.isSeeded !== true;
    return hasLogFromStart ? [{ ...source, response: { ...response, snapshots: [] } }, ...starts] : starts;
  }

  /** Copies the snapshots of `start` and the log after them. @returns undefined if the initial state is unknown. */
  *#copyFrom(start: BackupSource, stopPosition: number, copied: ExistingCopies): Task<SnapshotsAndLog | undefined> {
    const dependencies = this.#dependencies;
    const { backup, progress } = dependencies;
    const snapshots = yield* this.snapshots(start);
    const log = yield* this.#copyLog(start, stopPosition, copied.logParts);
    yield* backup.parts.flush();
    const reader = new PointReader(backup.parts, snapshots);
    yield* reader.readLog(log);
    const { fileLists, startTimeMs, clockRegressions, terms } = reader;
    // A Java member does not report whether its log was seeded from a snapshot, but a seeded log never has term 0.
    if (snapshots.length === 0 && start.origin === undefined && terms[0]?.leadershipTermId !== 0) {
      return undefined;
    }
    progress.expect(totalBytes(fileLists.flat()));
    const sources = new MemberSources(dependencies, this.#archive, start, fileLists);
    try {
      const knownFiles = [copied, ...this.#reusablePoints].flatMap(({ files }) => files);
      const files = yield* withPolling(sources, copyOlderFiles(dependencies, knownFiles, fileLists, sources.pool));
      return { startTimeMs, snapshots, files, log, clockRegressions };
    } finally {
      sources.pool.close();
    }
  }

  /** Copies a log range. Intact parts of `known` are reused for the end of the range, and only the rest is fetched. */
  *#copyLog(start: BackupSource, stopPosition: number, known: readonly BackupPart[]): Task<PointRecording> {
    const { parts: store } = this.#dependencies.backup;
    const startPosition = snapshotPositionOf(start);
    const partsByEndPosition = new Map(known.map((each) => [each.endPosition, each]));
    const reusedParts: BackupPart[] = [];
    let part = known.find(({ position, endPosition }) => position < stopPosition && stopPosition <= endPosition);
    while (part !== undefined && part.endPosition > startPosition && (yield* store.findCorrupt([part])).length === 0) {
      reusedParts.unshift(part);
      part = partsByEndPosition.get(part.position);
    }
    const writer = new RecordingWriter(store, startPosition);
    // Split where the last backup did, so that a re-copied part has the same hash and repairs earlier restore points.
    for (const { endPosition } of this.#reusablePoints.flatMap(({ log }) => log.parts)) {
      writer.splitPositions.add(endPosition);
    }
    const stream = yield* requireRecording(this.#archive, start.response.logRecordingId);
    const reuseStartPosition = Math.max(startPosition, reusedParts[0]?.position ?? stopPosition);
    const fetchedRange = yield* this.#copy('the older log', stream, writer, reuseStartPosition);
    if (fetchedRange.stopPosition !== reuseStartPosition) {
      const details = withFields`logPosition=${fetchedRange.stopPosition} expected=${reuseStartPosition}`;
      throw new AeronError('LOG_GAP', withFields`the older log does not end at an entry boundary: ${details}`);
    }
    return { ...fetchedRange, stopPosition, parts: [...fetchedRange.parts, ...reusedParts] };
  }

  *#copy(
    what: string,
    stream: RecordingDescriptor,
    writer: RecordingWriter,
    stopPosition: number,
  ): Task<PointRecording> {
    const { backup, config, progress } = this.#dependencies;
    const position = writer.splitPosition;
    const copy = new ReplayCopy(this.#archive, (buffer, offset) => writer.add(buffer, offset));
    progress.expect(stopPosition - position);
    try {
      yield* copy.open({ ...replayTarget(config, stream), params: { position, length: stopPosition - position } });
      yield* withPolling(
        { poll: () => backup.parts.poll() && progress.advance(copy.poll()) },
        copy.awaitPosition(stopPosition, config.replicationProgressTimeoutNs, `the copy of ${what} stalled:`),
      );
      return writer.recording(stream, position);
    } finally {
      copy.close();
    }
  }
}

function withOlderRestorePoint(point: RestorePoint): RestorePoint[] {
  return [...olderRestorePoint(point), point];
}

export function snapshotPositionOf({ response }: BackupSource): number {
  return response.snapshots[0]?.logPosition ?? 0;
}

export function replayTarget(config: BackupPlan['config'], { recordingId }: RecordingDescriptor) {
  return { recordingId, replayChannel: config.catchupChannel, replayStreamId: config.logStreamId };
}

/** @throws AeronError LOG_GAP if the member no longer has the recording. */
export function* requireRecording(archive: ArchiveSession, recordingId: number): Task<RecordingDescriptor> {
  const descriptor = yield* describeRecording(archive, recordingId);
  if (descriptor === undefined) {
    throw new AeronError(
      'LOG_GAP',
      withFields`the member purged a recording during the backup: recordingId=${recordingId}`,
    );
  }
  return descriptor;
}

export function hasSameSnapshots({ snapshots }: RestorePoint, { response }: BackupSource): boolean {
  const [own, other] = [snapshots[0], response.snapshots.find(({ serviceId }) => serviceId < 0)];
  return (
    own !== undefined &&
    own.logPosition === other?.logPosition &&
    own.leadershipTermId === other.leadershipTermId &&
    own.timestamp === Number(other.timestamp)
  );
}
