// SPDX-License-Identifier: Apache-2.0
/**
 * Enforces the disk limits. The recorder asks before it writes into another segment, and gets it once enough old files
 * are deleted. See docs/internals/archive.md#retention.
 */
import { type Task, toError } from '@aeron/core/internal';
import { segmentBasePosition } from '../../common/segment-files.ts';
import { NULL_POSITION, type RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import { type RetainedSegment, retainedRecording } from '../../storage/retention-plan.ts';
import type { SegmentBases } from '../../storage/segment-store.ts';
import type { Session } from '../base/sessions.ts';
import { type DiskLimit, type DiskPlan, type LimitedRecording, planDiskLimit } from '../rules/disk-limit-rules.ts';
import { LimitedRecordings } from '../rules/limited-recordings.ts';
import { applyDeletion, belongsToCluster, RETENTION_INTERVAL_NS, RetentionLog, WAITING_FOR_DISK } from './retention.ts';
import type { ServerOperations } from './server-operations.ts';

const RETRY_DELAY_NS = 100_000_000;
const FILES_PER_STEP = 100;

interface RecordingState extends Omit<LimitedRecording, 'segments'> {
  /** The recorded position, if the recording is active. */
  readonly position: number | undefined;
}

/** For each limit, its plan and the recordings from which that was made. */
type Plans = [DiskPlan, readonly LimitedRecording[]][];

export class DiskLimits implements Session {
  readonly isDone = false;
  readonly #archive: ServerOperations;
  readonly #limits: readonly DiskLimit[];
  readonly #log: RetentionLog;
  /** The finished segments of the last pass. A pass reads only the attributes of the other files. */
  #completeSegments = new Map<string, RetainedSegment>();
  /** Undefined if the next pass must read all recordings. */
  #byLimit: ReadonlyMap<DiskLimit, LimitedRecordings> | undefined;
  readonly #changedIds = new Set<number>();
  #notBeforeMs: ReadonlyMap<number, number> = new Map();
  #nextFullPassNs = 0;
  #pass: Task<boolean> | undefined;
  #nextPassNs: number | undefined;
  #isRetrying = false;

  constructor(archive: ServerOperations) {
    this.#archive = archive;
    this.#limits = archive.dependencies.diskLimits;
    this.#log = new RetentionLog(archive.dependencies.logger);
    archive.dependencies.catalog.onChange = (recordingId) => this.#changedIds.add(recordingId);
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
      // Files can also change without the catalog.
      if (nowNs >= this.#nextFullPassNs) {
        this.#nextFullPassNs = nowNs + RETENTION_INTERVAL_NS;
        this.#byLimit = undefined;
      }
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
      this.#byLimit = undefined;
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
    const plans = (yield* this.#planChanges()) ?? (yield* this.#planAll());
    let isSuccess = true;
    for (const [plan, limited] of plans) {
      isSuccess = (yield* this.#enforce(plan, limited)) && isSuccess;
    }
    return isSuccess;
  }

  /** Reads only the recordings that are active or have changed. @returns undefined if that does not suffice. */
  *#planChanges(): Task<Plans | undefined> {
    const byLimit = this.#byLimit;
    if (byLimit === undefined) {
      return undefined;
    }
    const planned = [...byLimit.values()].flatMap((each) => each.planned);
    const active = planned.flatMap(({ descriptor }) => (isActive(descriptor) ? [descriptor.recordingId] : []));
    const ids = new Set([...this.#changedIds, ...active]);
    this.#changedIds.clear();
    const states = this.#statesOf([...ids].flatMap((id) => this.#archive.dependencies.catalog.find(id) ?? []));
    const described = yield* this.#describe(states, this.#completeSegments);
    const plans: Plans = [];
    for (const [limit, recordings] of byLimit) {
      const covered = described.filter(({ descriptor }) => this.#limitOf(descriptor.streamId) === limit);
      const byId = new Map(covered.map((each) => [each.descriptor.recordingId, each]));
      ids.forEach((id) => void recordings.update(id, byId.get(id)));
      const plan = recordings.plan(limit.maxBytes);
      if (plan === undefined) {
        return undefined;
      }
      plans.push([plan, recordings.planned]);
    }
    return plans;
  }

  *#planAll(): Task<Plans> {
    const { dependencies, segmentTimes } = this.#archive;
    const known = this.#completeSegments;
    this.#completeSegments = new Map();
    this.#changedIds.clear();
    const all = [...dependencies.catalog.matching()];
    const states = this.#statesOf(all);
    this.#notBeforeMs = segmentTimes.notBeforeMs(all);
    // The positions were read before the files are listed, so that no segment before a position is missed.
    const described = yield* this.#describe(states, known, segmentTimes.list());
    const covered = Map.groupBy(described, ({ descriptor }) => this.#limitOf(descriptor.streamId));
    this.#byLimit = new Map(this.#limits.map((limit) => [limit, new LimitedRecordings(covered.get(limit) ?? [])]));
    return this.#limits.map((limit) => {
      const limited = covered.get(limit) ?? [];
      return [planDiskLimit(limited, limit.maxBytes), limited];
    });
  }

  #statesOf(descriptors: readonly RecordingDescriptor[]): RecordingState[] {
    const { dependencies, recordings } = this.#archive;
    return (
      descriptors
        .filter(({ streamId }) => this.#limitOf(streamId) !== undefined)
        // No limit covers an active recording of a cluster, and a new one of an application has no time index yet.
        .filter((descriptor) => isActive(descriptor) || !belongsToCluster(dependencies, descriptor))
        .map((descriptor) => {
          const active = isActive(descriptor) ? recordings.find(descriptor.recordingId) : undefined;
          const { position, writeLimit, segmentRequest: request } = active ?? {};
          return { descriptor, position, writeLimit, request };
        })
    );
  }

  #limitOf(streamId: number): DiskLimit | undefined {
    return this.#limits.find(({ covers }) => covers(streamId));
  }

  *#enforce({ deletions, writeLimits }: DiskPlan, limited: readonly LimitedRecording[]): Task<boolean> {
    const { dependencies, recordings } = this.#archive;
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

  /** @param listed the files of the whole directory. Without them, each segment is looked up by its name. */
  *#describe(
    states: readonly RecordingState[],
    known: ReadonlyMap<string, RetainedSegment>,
    listed?: SegmentBases,
  ): Task<LimitedRecording[]> {
    const { segmentTimes, dependencies } = this.#archive;
    const limited: LimitedRecording[] = [];
    let fileCount = 0;
    for (const { descriptor, position, ...state } of states) {
      const { recordingId, segmentFileLength, startPosition, stopPosition, stopTimestamp } = descriptor;
      const currentBase = position === undefined ? Infinity : segmentBasePosition(descriptor, position);
      const isStored = (base: number): boolean =>
        known.has(`${recordingId}-${base}`) || dependencies.store.has(recordingId, base);
      const stored = listed
        ? listed.get(recordingId)
        : basesUpTo(descriptor, position ?? stopPosition).filter(isStored);
      const bases = retainedRecording(descriptor, stored, () => ({ modifiedMs: 0 })).segments;
      const segments: RetainedSegment[] = [];
      for (const { basePosition } of bases.filter((each) => each.basePosition < currentBase)) {
        // An extension or a truncation changes the last segment of a stopped recording, and so its key.
        const isLast = position === undefined && basePosition + segmentFileLength > stopPosition;
        const key = `${recordingId}-${basePosition}${isLast ? `-${stopPosition}-${stopTimestamp}` : ''}`;
        const segment = known.get(key) ?? this.#inspect(descriptor, basePosition);
        segments.push(segment);
        this.#completeSegments.set(key, segment);
        if (!known.has(key) && ++fileCount % FILES_PER_STEP === 0) {
          yield 'INSPECT_FILES';
        }
      }
      if (position !== undefined) {
        const isEmpty = position === Math.max(currentBase, startPosition);
        segments.push(
          isEmpty
            ? { basePosition: currentBase, modifiedMs: Number.MAX_SAFE_INTEGER, isEmpty }
            : this.#inspect(descriptor, currentBase),
        );
      }
      limited.push({ descriptor, segments, startsBehind: segmentTimes.startsBehind(descriptor), ...state });
    }
    return limited;
  }

  #inspect({ recordingId }: RecordingDescriptor, basePosition: number): RetainedSegment {
    const { dependencies, segmentTimes } = this.#archive;
    // A client may have deleted the segment between two steps.
    const times = dependencies.store.has(recordingId, basePosition)
      ? segmentTimes.timesOf(recordingId, basePosition, this.#notBeforeMs.get(recordingId))
      : { modifiedMs: Number.MIN_SAFE_INTEGER, fileTimeMs: Number.MAX_SAFE_INTEGER, isEmpty: true };
    return { basePosition, ...times, indexLength: dependencies.store.timeFileLength(recordingId, basePosition) };
  }
}

function isActive({ stopPosition }: RecordingDescriptor): boolean {
  return stopPosition === NULL_POSITION;
}

function basesUpTo(descriptor: RecordingDescriptor, position: number): number[] {
  const { startPosition, segmentFileLength } = descriptor;
  const firstBase = segmentBasePosition(descriptor, startPosition);
  const length = Math.floor((position - firstBase) / segmentFileLength) + 1;
  return Array.from({ length }, (_, index) => firstBase + index * segmentFileLength);
}
