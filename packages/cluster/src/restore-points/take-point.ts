// SPDX-License-Identifier: Apache-2.0
/**
 * Creates restore points from one member, until an error occurs. See docs/internals/recovery.md#backups.
 *
 *     query ─▶ snapshots ─▶ log ─▶ files ─▶ older snapshots and log ─▶ check ─▶ manifest
 *
 * The log is copied before the files, because the member purges it sooner. A backup in follow mode keeps receiving the
 * log afterwards.
 */
import type { RecordingDescriptor } from '@aeron/archive';
import type { ArchiveSession } from '@aeron/archive/low-level';
import { AeronError, isAeronError, type Task, withFields, withTimeout } from '@aeron/core/internal';
import { type BackupSource, connectToSource, findSource, queryMember } from '../backup/find-source.ts';
import { incarnationText, NO_INCARNATION } from '../consensus/plan-rejoin.ts';
import { recordedPosition } from '../recordings/archive-calls.ts';
import { LogComparison, lastTermOf } from './compare-logs.ts';
import { copyFiles } from './file-parts.ts';
import { type PointFile, type PointSnapshot, partsOf, partsWithin, type RestorePoint, totalBytes } from './manifest.ts';
import {
  type CopyDependencies,
  hasSameSnapshots,
  MemberCopier,
  replayTarget,
  requireRecording,
  snapshotPositionOf,
} from './member-copier.ts';
import { MemberSources } from './member-sources.ts';
import { type Lineage, lastPointOf, nextLineage } from './point-incarnation.ts';
import { PointReader } from './read-point.ts';
import { RecordingWriter } from './recording-parts.ts';
import { ReplayCopy } from './replay-copy.ts';

/** The response timeout in follow mode, in which the member is queried about once a second. It outlasts an election. */
const STALL_TIMEOUT_NS = 3e9;
/** A manifest lists at most this many restore points that it replaced. That covers over an hour in follow mode. */
const MAX_REPLACED_COUNT = 2000;
/**
 * After this many failures, the log between two restore points is no longer copied. That part of the log may be
 * corrupt, and neither point requires it.
 */
const MAX_FAILED_GAP_COPY_COUNT = 2;

export interface TakerDependencies extends CopyDependencies {
  /** Whether the backup keeps receiving the log after the first restore point (follow mode). */
  readonly follows: boolean;
  readonly acceptedIncarnation: string | undefined;
}

/** The state that a backup run keeps across its retries. */
export interface RetryState {
  /** The id of the newest restore point of this run. It is the only point that the run may replace. */
  pointId: number | undefined;
  /** How many attempts have failed while copying the log between the restore point `pointId` and the next snapshot. */
  failedLogCopyCount: number;
  /** Whether an attempt failed since the restore point `pointId`. If so, errors in copying older log are tolerated. */
  hasFailed: boolean;
}

interface BaseSnapshots {
  readonly snapshots: readonly PointSnapshot[];
  readonly files: readonly PointFile[];
  readonly reader: PointReader;
  readonly older?: RestorePoint['older'];
}

export class RestorePointTaker {
  readonly #dependencies: TakerDependencies;
  readonly #retryState: RetryState;
  #copier!: MemberCopier;
  #lineage!: Lineage;
  #source!: BackupSource;
  #archive!: ArchiveSession;
  #logDescriptor!: RecordingDescriptor;
  #writer!: RecordingWriter;
  #logCopy!: ReplayCopy;
  #baseSnapshots: BaseSnapshots | undefined;
  #fileSources: MemberSources | undefined;
  /** The newest restore point, if the log that is being copied continues it. */
  #previousPoint: RestorePoint | undefined;
  /** The log position that the next restore point must reach. */
  #targetPosition = 0;

  constructor(dependencies: TakerDependencies, retryState: RetryState) {
    this.#dependencies = dependencies;
    this.#retryState = retryState;
  }

  /** Polls the archive session and the running copies. Call it between task steps. */
  poll(): void {
    const { backup, progress } = this.#dependencies;
    this.#archive?.poll();
    this.#fileSources?.poll();
    if (backup.parts.poll() && this.#logCopy !== undefined) {
      progress.advance(this.#logCopy.poll());
    }
  }

  close(): void {
    if (
      this.#baseSnapshots === undefined &&
      this.#logCopy !== undefined &&
      this.#logCopy.position < this.#snapshotPosition
    ) {
      this.#retryState.failedLogCopyCount++;
    }
    this.#logCopy?.close();
    this.#archive?.close();
  }

  /** Whether the next restore point needs this part. */
  readonly isInUse = (name: string): boolean => this.#writer.parts.some((part) => part.name === name);

  *takeFirst(endpoints: readonly string[]): Task<RestorePoint> {
    const dependencies = this.#dependencies;
    this.#source = yield* findSource(dependencies, endpoints);
    this.#archive = yield* connectToSource(dependencies, this.#source.member);
    this.#logDescriptor = yield* requireRecording(this.#archive, this.#source.response.logRecordingId);
    yield* this.#updateTargetPosition();
    const comparison = new LogComparison(
      dependencies,
      this.#archive,
      this.#source,
      this.#logDescriptor,
      this.#targetPosition,
    );
    this.#lineage = yield* this.#findLineage(comparison);
    this.#copier = new MemberCopier(dependencies, this.#archive, this.#incarnation);
    this.#previousPoint = yield* this.#continuedPoint(comparison);
    dependencies.progress.begin('backing up');
    const snapshots = yield* this.#copier.snapshots(this.#source);
    yield* this.#startLog();
    this.#baseSnapshots = yield* this.#addOlderHistory(yield* this.#copyBase(snapshots));
    const point = yield* this.#finishPoint(this.#baseSnapshots, true);
    dependencies.progress.end();
    return point;
  }

  /**
   * Takes the next restore point. @param refresh whether to check for new snapshots and corrupt parts. @returns the
   * newest point.
   */
  *takeNext(refresh: boolean): Task<RestorePoint> {
    if (refresh) {
      const { endpoint, response: before } = this.#source;
      const incarnation = this.#memberIncarnation;
      this.#source = yield* queryMember(this.#dependencies, endpoint);
      const { memberId, logRecordingId } = this.#source.response;
      if (
        memberId !== before.memberId ||
        logRecordingId !== before.logRecordingId ||
        incarnation !== this.#memberIncarnation
      ) {
        throw new AeronError(
          'CLUSTER',
          withFields`the member at this endpoint, or its log, has been replaced since the backup connected: endpoint=${endpoint}`,
        );
      }
      if (this.#snapshotPosition > (this.#baseSnapshots?.snapshots[0]?.logPosition ?? 0)) {
        this.#baseSnapshots = yield* this.#copyBase(yield* this.#copier.snapshots(this.#source));
      }
    }
    const timeoutMessage = withFields`no response from the member. It is down, partitioned or stalled: endpoint=${this.endpoint}`;
    const { clock } = this.#dependencies.platform;
    yield* withTimeout(clock, STALL_TIMEOUT_NS, timeoutMessage, this.#updateTargetPosition());
    return yield* this.#finishPoint(this.#baseSnapshots as BaseSnapshots, refresh);
  }

  /** The endpoint of the member that is being copied. Undefined until a member has been found. */
  get endpoint(): string | undefined {
    return this.#source?.endpoint;
  }

  get #incarnation(): string {
    return this.#lineage.incarnation;
  }

  get #snapshotPosition(): number {
    return snapshotPositionOf(this.#source);
  }

  /** The cluster's incarnation id. A cluster with Java members has none, so the log's initial term id is used. */
  get #memberIncarnation(): string {
    const { incarnationId = NO_INCARNATION } = this.#source.origin ?? {};
    return incarnationId === NO_INCARNATION
      ? `log-${this.#logDescriptor.initialTermId >>> 0}`
      : incarnationText(incarnationId);
  }

  *#findLineage(comparison: LogComparison): Task<Lineage> {
    const { acceptedIncarnation, backup } = this.#dependencies;
    const lastPoint = lastPointOf(backup.points, this.#memberIncarnation);
    const continuity = lastPoint && (yield* comparison.compare(lastPoint));
    if (lastPoint !== undefined && continuity === 'differs') {
      backup.markContradicted(lastPoint.id);
    }
    return nextLineage(backup, this.#memberIncarnation, continuity, acceptedIncarnation);
  }

  *#updateTargetPosition(): Task<void> {
    const position = yield* recordedPosition(this.#archive, this.#logDescriptor.recordingId);
    this.#targetPosition = Math.max(position, this.#snapshotPosition);
  }

  /** Returns the newest restore point if the member's log continues it, judging by the point's last entry. */
  *#continuedPoint(comparison: LogComparison): Task<RestorePoint | undefined> {
    const { backup } = this.#dependencies;
    const { endpoint } = this.#source;
    const point = backup.points.findLast(({ incarnation }) => incarnation === this.#incarnation);
    if (point === undefined || point.log.startPosition > this.#snapshotPosition) {
      return undefined;
    }
    const { log } = point;
    const isEndInMemberLog =
      log.stopPosition >= this.#logDescriptor.startPosition && log.stopPosition <= this.#targetPosition;
    const hasGivenUpOnGapCopy =
      log.stopPosition < this.#snapshotPosition && this.#retryState.failedLogCopyCount >= MAX_FAILED_GAP_COPY_COUNT;
    if (!isEndInMemberLog || hasGivenUpOnGapCopy || (yield* backup.parts.findCorrupt(log.parts)).length > 0) {
      return undefined;
    }
    if (log.parts.length === 0) {
      return hasSameSnapshots(point, yield* queryMember(this.#dependencies, endpoint, log.startPosition))
        ? point
        : undefined;
    }
    return (yield* comparison.hasLastEntryOf(log)) ? point : undefined;
  }

  *#startLog(): Task<void> {
    const { backup, config, follows, progress } = this.#dependencies;
    const position = this.#previousPoint?.log.stopPosition ?? this.#snapshotPosition;
    if (position < this.#logDescriptor.startPosition) {
      throw new AeronError(
        'LOG_GAP',
        withFields`the member purged the log after its snapshot: logPosition=${position}`,
      );
    }
    this.#writer = new RecordingWriter(backup.parts, position);
    this.#writer.parts = [...(this.#previousPoint?.log.parts ?? [])];
    this.#writer.splitPositions.add(this.#snapshotPosition);
    // Split where the newest restore point did, so that a re-copied part repairs a corrupt one in older points.
    for (const { endPosition } of backup.points.findLast(({ incarnation }) => incarnation === this.#incarnation)?.log
      .parts ?? []) {
      this.#writer.splitPositions.add(endPosition);
    }
    progress.expect(this.#targetPosition - position);
    const length = follows ? undefined : this.#targetPosition - position;
    // The member sends nothing beyond its commit position.
    const params = { position, length, boundingLimitCounterId: this.#source.response.commitPositionCounterId };
    this.#logCopy = new ReplayCopy(this.#archive, (buffer, offset) => this.#writer.add(buffer, offset));
    yield* this.#logCopy.open({ ...replayTarget(config, this.#logDescriptor), params });
  }

  *#copyBase(snapshots: readonly PointSnapshot[]): Task<BaseSnapshots> {
    const dependencies = this.#dependencies;
    yield* dependencies.backup.parts.flush();
    const reader = new PointReader(dependencies.backup.parts, snapshots);
    dependencies.progress.expect(totalBytes(reader.fileLists.flat()));
    const sources = new MemberSources(dependencies, this.#archive, this.#source, reader.fileLists);
    this.#fileSources = sources;
    try {
      // Finish copying the log first. On a slow link, a running copy of the log would make the reads of files time out.
      yield* this.#awaitTargetPosition();
      const files = yield* copyFiles(dependencies, this.#incarnation, reader.fileLists, sources.pool);
      return { snapshots, reader, files };
    } catch (error) {
      if (isAeronError(error, 'SNAPSHOT_UNUSABLE')) {
        const { response } = yield* queryMember(dependencies, this.#source.endpoint, this.#snapshotPosition);
        if (response.snapshots[0]?.logPosition !== this.#snapshotPosition) {
          throw new AeronError('LOG_GAP', 'the member purged the snapshot while its files were being copied');
        }
      }
      throw error;
    } finally {
      this.#fileSources = undefined;
      sources.pool.close();
    }
  }

  *#addOlderHistory(base: BaseSnapshots): Task<BaseSnapshots> {
    const previous = this.#previousPoint;
    // In follow mode, only the first restore point copies the older log, because later points are contiguous with it.
    // Otherwise, on a member that never purges, each manifest would list every part that the run has written.
    if (previous !== undefined && previous.id === this.#retryState.pointId) {
      return { ...base, older: previous.log.startPosition === this.#snapshotPosition ? previous.older : undefined };
    }
    this.#writer.flushPart();
    yield* this.#dependencies.backup.parts.flush();
    const logParts = [...(previous?.older?.log.parts ?? []), ...this.#writer.parts];
    const older = yield* this.#copier.older(this.#source, { ...base, logParts }, !this.#retryState.hasFailed);
    return { ...base, older };
  }

  #awaitTargetPosition(): Task<void> {
    const timeoutMessage =
      'no log data arrived from the member. The cluster may lack the majority that it needs to commit new entries:';
    const { progressTimeoutNs } = this.#dependencies.config;
    return this.#logCopy.awaitPosition(this.#targetPosition, progressTimeoutNs, timeoutMessage);
  }

  *#finishPoint({ snapshots, files, reader, older }: BaseSnapshots, shouldVerifyAllParts: boolean): Task<RestorePoint> {
    const { backup, platform } = this.#dependencies;
    const { configuration, response } = this.#source;
    yield* this.#awaitTargetPosition();
    const log = this.#writer.recording(this.#logDescriptor, snapshots[0]?.logPosition ?? 0);
    yield* backup.parts.flush();
    yield* reader.readLog(log);
    // Store no restore point after an election, because the membership may have changed between the terms. A point must
    // never list fewer voters than the cluster had when it committed the point's log.
    if ((reader.terms.at(-1)?.leadershipTermId ?? Number.POSITIVE_INFINITY) > response.lastLeadershipTermId) {
      throw new AeronError('CLUSTER', 'an election took place during the backup, so the restore point was not stored');
    }
    if (reader.logPosition !== log.stopPosition) {
      const details = withFields`logPosition=${log.stopPosition} expected=${reader.logPosition}`;
      throw new AeronError('CLUSTER', withFields`the log does not match the snapshot: ${details}`);
    }
    const point = {
      id: backup.nextId,
      ...this.#lineage,
      startTimeMs: reader.startTimeMs,
      timeMs: reader.timeMs,
      clockRegressions: [...reader.clockRegressions],
      takenAtMs: Math.floor(platform.clock.epochMs()),
      timeAhead: timeAheadOf(this.#source, log.stopPosition),
      configuration,
      snapshots,
      log,
      files,
      older,
      termBaseLogPosition: response.lastTermBaseLogPosition,
      term: lastTermOf(this.#source, this.#logDescriptor),
      replaced: [],
    };
    if (shouldVerifyAllParts && (yield* backup.parts.findCorrupt(partsOf(point))).length > 0) {
      throw new AeronError('FILE_ACCESS', 'a data file of the restore point is corrupt, and must be copied again');
    }
    this.#previousPoint = this.#store(point, shouldVerifyAllParts);
    Object.assign(this.#retryState, { pointId: this.#previousPoint.id, failedLogCopyCount: 0, hasFailed: false });
    this.#writer.parts = partsWithin(this.#writer.parts, log.startPosition, Number.POSITIVE_INFINITY);
    return this.#previousPoint;
  }

  /**
   * Stores the restore point, which may replace this run's previous one. @param force store even if the log has not
   * grown.
   */
  #store(point: RestorePoint, force: boolean): RestorePoint {
    const { backup } = this.#dependencies;
    const previous = this.#previousPoint;
    if (previous === undefined) {
      backup.add(point);
    } else if (previous.id !== this.#retryState.pointId || previous.log.startPosition !== point.log.startPosition) {
      const parts = partsWithin(this.#writer.parts, previous.log.stopPosition, point.log.startPosition);
      backup.add({ ...point, continuedId: previous.id, bridge: { afterId: previous.id, parts } });
    } else if (force || previous.log.stopPosition < point.log.stopPosition) {
      const replaced = [...previous.replaced, { id: previous.id, logPosition: previous.log.stopPosition }];
      const { continuedId, bridge } = previous;
      backup.add({ ...point, continuedId, bridge, replaced: replaced.slice(-MAX_REPLACED_COUNT) });
      backup.remove([previous.id]);
    }
    return backup.points.at(-1) as RestorePoint;
  }
}

function timeAheadOf({ summary }: BackupSource, stopPosition: number): RestorePoint['timeAhead'] {
  const { aheadMs = 0, aheadEndPosition = -1 } = summary ?? {};
  return aheadMs > 0 ? { aheadMs, endPosition: aheadEndPosition < 0 ? stopPosition : aheadEndPosition } : undefined;
}
