// SPDX-License-Identifier: Apache-2.0
/**
 * Enforces the disk limits. The recorder asks before it writes into another segment, and gets it once enough old files
 * are deleted. See docs/internals/archive.md#retention.
 */
import { type Task, toError } from '@aeron/core/internal';
import { segmentBasePosition } from '../../common/segment-files.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import { type RetainedSegment, retainedRecording } from '../../storage/retention-plan.ts';
import type { Session } from '../base/sessions.ts';
import { type DiskLimit, type LimitedRecording, planDiskLimit } from '../rules/disk-limit-rules.ts';
import { applyDeletion, belongsToCluster, RETENTION_INTERVAL_NS, RetentionLog, WAITING_FOR_DISK } from './retention.ts';
import type { ServerOperations } from './server-operations.ts';

const RETRY_DELAY_NS = 100_000_000;
const FILES_PER_STEP = 100;

export class DiskLimits implements Session {
  readonly isDone = false;
  readonly #archive: ServerOperations;
  readonly #limits: readonly DiskLimit[];
  readonly #log: RetentionLog;
  /** The segments that were complete in the last pass, by path. A pass reads only the attributes of the other files. */
  #completeSegments = new Map<string, RetainedSegment>();
  #pass: Task<boolean> | undefined;
  #nextPassNs: number | undefined;
  #isRetrying = false;

  constructor(archive: ServerOperations) {
    this.#archive = archive;
    this.#limits = archive.dependencies.diskLimits;
    this.#log = new RetentionLog(archive.dependencies.logger);
  }

  get isDormant(): boolean {
    return this.#pass === undefined && (this.#isRetrying || !this.#archive.recordings.needsDiskCheck);
  }

  /** Runs one step. Unless something is recorded, the first pass waits, so that an operator can fix a wrong limit. */
  doWork(nowNs: number): number {
    const { recordings, dependencies } = this.#archive;
    this.#nextPassNs ??= nowNs + RETENTION_INTERVAL_NS;
    if (this.isDormant && nowNs < this.#nextPassNs) {
      return 0;
    }
    if (this.#pass === undefined) {
      recordings.needsDiskCheck = false;
      this.#pass = this.#enforceAll();
    }
    try {
      const { value, done } = this.#pass.next();
      if (done !== true) {
        return value === WAITING_FOR_DISK ? 0 : 1;
      }
      this.#isRetrying = !value;
    } catch (error) {
      this.#isRetrying = true;
      dependencies.onError(toError(error));
    }
    this.#pass = undefined;
    this.#nextPassNs = nowNs + (this.#isRetrying ? RETRY_DELAY_NS : RETENTION_INTERVAL_NS);
    return 1;
  }

  close(): void {
    this.#pass = undefined;
  }

  /** @returns false if a deletion failed. */
  *#enforceAll(): Task<boolean> {
    const known = this.#completeSegments;
    this.#completeSegments = new Map();
    let isSuccess = true;
    for (const limit of this.#limits) {
      isSuccess = (yield* this.#enforce(limit, known)) && isSuccess;
    }
    return isSuccess;
  }

  *#enforce(limit: DiskLimit, known: ReadonlyMap<string, RetainedSegment>): Task<boolean> {
    const { dependencies, recordings } = this.#archive;
    const limited = yield* this.#describe(limit, known);
    const { deletions, writeLimits } = planDiskLimit(limited, limit.maxBytes);
    let isSuccess = true;
    for (const deletion of deletions) {
      const { recordingId } = deletion;
      const planned = limited.find(({ descriptor }) => descriptor.recordingId === recordingId)?.descriptor;
      if (dependencies.config.retentionDryRun) {
        this.#log.add({ ...deletion, isDeleted: false });
      } else if (planned?.stopPosition !== dependencies.catalog.find(recordingId)?.stopPosition) {
        isSuccess = false; // the recording has changed since the plan was made
      } else {
        const outcome = yield* applyDeletion(this.#archive, deletion, { isEviction: true });
        this.#log.add(outcome);
        isSuccess &&= outcome.isDeleted;
      }
    }
    for (const { descriptor, request } of isSuccess ? limited : []) {
      const active = request && recordings.find(descriptor.recordingId);
      const writeLimit = writeLimits.get(descriptor.recordingId);
      if (writeLimit !== undefined && active?.segmentRequest?.position === request?.position) {
        active?.grantSegment(writeLimit);
      } else if (active?.segmentRequest?.isBlocked) {
        recordings.needsDiskCheck = true; // the full segment can be deleted only once its sync is complete
      }
    }
    return isSuccess;
  }

  *#describe({ covers }: DiskLimit, known: ReadonlyMap<string, RetainedSegment>): Task<LimitedRecording[]> {
    const { dependencies, recordings, segmentTimes } = this.#archive;
    const { catalog, store } = dependencies;
    // The positions are read before the files are listed, so that no segment before a position is missed.
    const all = [...catalog.matching()];
    const states = all
      .filter((descriptor) => covers(descriptor.streamId) && !belongsToCluster(catalog, descriptor))
      .map((descriptor) => {
        const active = recordings.find(descriptor.recordingId);
        return {
          descriptor,
          position: active?.position,
          writeLimit: active?.writeLimit,
          request: active?.segmentRequest,
        };
      });
    const listed = segmentTimes.list();
    const notBeforeMs = segmentTimes.notBeforeMs(all);
    const limited: LimitedRecording[] = [];
    let fileCount = 0;
    for (const { descriptor, position, ...state } of states) {
      const { recordingId } = descriptor;
      const currentBase = position === undefined ? Infinity : segmentBasePosition(descriptor, position);
      const bases = retainedRecording(descriptor, listed.get(recordingId), () => 0).segments;
      const segments: RetainedSegment[] = [];
      for (const { basePosition } of bases.filter((each) => each.basePosition < currentBase)) {
        const path = store.pathOf(recordingId, basePosition);
        const segment = known.get(path) ?? this.#inspect(descriptor, basePosition, notBeforeMs.get(recordingId));
        segments.push(segment);
        if (position !== undefined || basePosition + descriptor.segmentFileLength <= descriptor.stopPosition) {
          this.#completeSegments.set(path, segment);
        }
        if (!known.has(path) && ++fileCount % FILES_PER_STEP === 0) {
          yield 'INSPECT_FILES';
        }
      }
      if (position !== undefined) {
        const indexLength = store.timeFileLength(recordingId, currentBase);
        segments.push({ basePosition: currentBase, modifiedMs: Number.MAX_SAFE_INTEGER, indexLength });
      }
      limited.push({ descriptor, segments, ...state });
    }
    return limited;
  }

  #inspect({ recordingId }: RecordingDescriptor, basePosition: number, notBeforeMs?: number): RetainedSegment {
    const { dependencies, segmentTimes } = this.#archive;
    // A client may have deleted the segment between two steps.
    const modifiedMs = dependencies.store.has(recordingId, basePosition)
      ? segmentTimes.writtenMs(recordingId, basePosition, notBeforeMs)
      : Number.MIN_SAFE_INTEGER;
    return { basePosition, modifiedMs, indexLength: dependencies.store.timeFileLength(recordingId, basePosition) };
  }
}
