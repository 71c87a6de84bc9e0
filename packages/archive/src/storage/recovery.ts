// SPDX-License-Identifier: Apache-2.0
/**
 * Repairs recordings when an archive starts after a crash: finds the last complete frame, and removes what follows it.
 * Then each recording is a clean prefix of its stream, and holds at least what was acknowledged as durable.
 *
 * - The archive was killed, the machine kept running: everything that was written is there. Only the last write may be
 *   incomplete.
 * - The machine crashed: any part since the last sync may be missing, so each frame from there on is checked.
 *
 * A recording is never truncated below its durable position. Its corruption is recorded instead.
 *
 * For each recording, recording-end.ts gathers the details, the tables in plan-repair.ts decide, and this file applies
 * the plan.
 *
 * @source aeron-archive/Catalog
 */
import { INTERRUPTED } from '@aeron/codecs/internal';
import { type Clock, type Files, toError, withFields } from '@aeron/core/internal';
import type { Checksum } from '../checksum/checksum.ts';
import { ArchiveError } from '../common/archive-error.ts';
import {
  DELETED_SEGMENT_SUFFIX,
  listSegments,
  PREPARED_SEGMENT_SUFFIX,
  SEGMENT_SUFFIX,
  segmentBasePosition,
} from '../common/segment-files.ts';
import type { ArchiveConfig } from '../config/archive-config.ts';
import type { Catalog } from './catalog.ts';
import { mergeCorruption } from './catalog-rules.ts';
import type { CommitRecord } from './commit-file.ts';
import { frameProblem } from './frame-cursor.ts';
import { planProtectedRepair, planUnprotectedRepair, type RepairPlan } from './plan-repair.ts';
import { NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';
import {
  type IntactEnd,
  inspectProtected,
  inspectUnprotected,
  MAX_EPOCH_LOOKAHEAD,
  MAX_STARTUP_SYNC_BYTES,
  type ProtectedInspection,
} from './recording-end.ts';
import { bootTag } from './recovery-mark.ts';
import type { FoundCommitFile } from './restore-catalog.ts';
import { SegmentStore } from './segment-store.ts';
import { isResourceExhausted, verifyFrames } from './verify-frames.ts';

const MAX_REPAIR_ATTEMPTS = 2;

/** The repair of one recording. */
export interface RecordingRepair {
  readonly recordingId: number;
  /** -1 if the recording was active. */
  readonly oldStopPosition: number;
  readonly stopPosition: number;
  /** Why data was truncated. Undefined if no incomplete data was found. */
  readonly loss: string | undefined;
}

export interface RecoveryDependencies {
  readonly files: Files;
  readonly clock: Pick<Clock, 'epochMs'>;
  readonly config: Pick<ArchiveConfig, 'archiveDirectoryName'>;
  /** The payload checksum with which the frames were recorded, if any. */
  readonly checksum?: Checksum | undefined;
  readonly bootId?: string | undefined;
  /** Fail instead of truncating or hiding a corrupt recording. */
  readonly isStrict?: boolean;
  /** The result of `restoreCatalog`. */
  readonly commitFiles?: ReadonlyMap<number, FoundCommitFile>;
}

/**
 * Repairs the recordings that need it. A recording that can't be repaired does not affect the other recordings.
 *
 * @returns the recordings that changed.
 * @throws Error of the file system, if the directory or the catalog can't be accessed.
 */
export function recoverRecordings(catalog: Catalog, dependencies: RecoveryDependencies): readonly RecordingRepair[] {
  const { archiveDirectoryName } = dependencies.config;
  const names = dependencies.files.list(archiveDirectoryName);
  for (const name of names.filter((each) => each.endsWith(PREPARED_SEGMENT_SUFFIX))) {
    dependencies.files.deleteFile(`${archiveDirectoryName}/${name}`); // a preallocated segment file never holds data
  }
  const segments = listSegments(names);
  // If the catalog was not synced, it may lack recordings whose segment files exist. Do not reuse their ids.
  catalog.nextRecordingId = [...segments.keys()].reduce((highest, id) => Math.max(highest, id), -1) + 1;
  const recovery = new Recovery(catalog, dependencies);
  const repairs = [...catalog.matching()].flatMap(
    (descriptor) => recovery.repair(descriptor, segments.get(descriptor.recordingId) ?? []) ?? [],
  );
  catalog.makeDurable(); // This also syncs the directory, in which files may have been deleted.
  return repairs;
}

class Recovery {
  readonly #catalog: Catalog;
  readonly #dependencies: RecoveryDependencies;
  readonly #store: SegmentStore;
  readonly #boot: number;

  constructor(catalog: Catalog, dependencies: RecoveryDependencies) {
    this.#catalog = catalog;
    this.#dependencies = dependencies;
    this.#store = new SegmentStore(dependencies.files, dependencies.config.archiveDirectoryName);
    this.#boot = bootTag(dependencies.bootId);
  }

  /** Repairs one recording, retrying once. If both attempts fail, hides the recording until the next startup. */
  repair(
    descriptor: RecordingDescriptor,
    segments: readonly number[],
    remainingAttempts: number = MAX_REPAIR_ATTEMPTS,
  ): RecordingRepair | undefined {
    try {
      const record = this.#catalog.commitRecords.get(descriptor.recordingId);
      return record === undefined
        ? this.#repairUnprotected(descriptor, segments)
        : this.#repairProtected(record, segments);
    } catch (error) {
      if (this.#dependencies.isStrict) {
        throw error;
      }
      if (remainingAttempts > 1) {
        return this.repair(descriptor, segments, remainingAttempts - 1);
      }
      if (isResourceExhausted(error)) {
        throw error; // Don't hide the recording, because a cluster member would conclude that its log is lost.
      }
      const { recordingId, stopPosition } = descriptor;
      const { message } = toError(error);
      this.#catalog.exclude(recordingId, message);
      return { recordingId, oldStopPosition: stopPosition, stopPosition, loss: message };
    }
  }

  #repairUnprotected(descriptor: RecordingDescriptor, segments: readonly number[]): RecordingRepair | undefined {
    const { recordingId, stopPosition: oldStopPosition } = descriptor;
    const mark = this.#catalog.recoveryMark(recordingId);
    const baseInfo = { descriptor, mark, boot: this.#boot, lastSegmentPosition: segments.at(-1) ?? 0 };
    const info = inspectUnprotected(this.#store, baseInfo, this.#dependencies.checksum);
    const plan = planUnprotectedRepair(info);
    const { stopPosition, rewritePosition, isDurable, mayHaveTrailingData } = plan;
    this.#throwIfStrictAndCorrupt(descriptor, { position: info.intactPosition, corruption: info.fault });
    if (rewritePosition !== undefined) {
      this.#store.rewrite(descriptor, rewritePosition, stopPosition);
    }
    if (plan.corruption !== undefined) {
      // Only a commit file can store the corruption. It lists no epochs, because the frames have no checksums.
      this.#stopProtected({ generation: 0, spans: [], descriptor, durablePosition: stopPosition }, plan);
      return { recordingId, oldStopPosition, stopPosition, loss: undefined };
    }
    const hadTrailingData = mayHaveTrailingData && this.#removeTrailingData(descriptor, stopPosition, segments);
    if (stopPosition !== oldStopPosition) {
      const stopTimestamp = this.#dependencies.clock.epochMs();
      this.#catalog.update(recordingId, { stopPosition, stopTimestamp, correlationId: INTERRUPTED });
    }
    if (isDurable) {
      this.#catalog.setDurablePosition(recordingId, stopPosition);
    }
    const loss = info.fault ?? (hadTrailingData ? 'data after the stop position' : undefined);
    const wasRepaired = stopPosition !== oldStopPosition || loss !== undefined;
    return wasRepaired ? { recordingId, oldStopPosition, stopPosition, loss } : undefined;
  }

  #repairProtected(record: CommitRecord, segments: readonly number[]): RecordingRepair | undefined {
    const { descriptor } = record;
    const { recordingId, stopPosition: oldStopPosition } = descriptor;
    const durablePosition = Math.max(record.durablePosition, this.#catalog.durablePosition(recordingId));
    const commitFile = this.#dependencies.commitFiles?.get(recordingId);
    const currentRecord = { ...record, durablePosition };
    const details = inspectProtected(this.#store, currentRecord, {
      mayHaveMissingBlocks: this.#catalog.recoveryMark(recordingId)?.boot !== this.#boot,
      isDurablePositionExact:
        this.#boot !== 0 &&
        commitFile?.syncMarker?.boot === this.#boot &&
        commitFile.syncMarker.position === durablePosition,
      syncMarker: commitFile?.syncMarker ? 'intact' : commitFile?.isSyncMarkerBlank === false ? 'corrupt' : 'blank',
      commitFileGeneration: commitFile?.record?.generation ?? 0,
      superseded: commitFile?.superseded,
    });
    const plan = planProtectedRepair(details);
    const { stopPosition, corruption } = plan;
    if (this.#dependencies.isStrict) {
      this.#throwIfStrictAndCorrupt(descriptor, {
        position: corruption?.position ?? stopPosition,
        corruption: corruption?.reason ?? this.#tornFrameProblem(details),
      });
    }
    // Find where the intact unsynced data ends. `corruption` cannot tell, because it is only the first fault in the
    // recording.
    const intactEnd =
      corruption === undefined
        ? stopPosition
        : verifyFrames(this.#store, descriptor, currentRecord.spans, durablePosition, stopPosition).position;
    // At sync level 0, gigabytes may be unsynced. If none of it can be lost yet, a later sync makes it durable.
    const defersSync =
      corruption === undefined &&
      !details.mayHaveMissingBlocks &&
      stopPosition - durablePosition > MAX_STARTUP_SYNC_BYTES;
    if (!defersSync) {
      this.#store.rewrite(descriptor, durablePosition, intactEnd);
    }
    if (
      stopPosition !== oldStopPosition ||
      (durablePosition < stopPosition && !defersSync) ||
      corruption !== undefined
    ) {
      this.#stopProtected({ ...currentRecord, durablePosition: defersSync ? durablePosition : stopPosition }, plan);
    }
    const shouldKeepTrailingData = this.#catalog.commitRecords.get(recordingId)?.corruption?.end === 'unknown';
    const hadTrailingData =
      !shouldKeepTrailingData &&
      !this.#hasCleanEnd(currentRecord, segments) &&
      this.#removeTrailingData(descriptor, stopPosition, segments);
    const loss = hadTrailingData ? 'data that was never acknowledged as durable' : undefined;
    return stopPosition === oldStopPosition ? undefined : { recordingId, oldStopPosition, stopPosition, loss };
  }

  #tornFrameProblem({ descriptor, isTailTorn, tail }: ProtectedInspection): string | undefined {
    const hasHeader = isTailTorn && frameProblem(this.#store, descriptor, tail.position) === undefined;
    return hasHeader ? 'the last frame is incomplete' : undefined;
  }

  /**
   * Whether a recording had stopped, was synced, and is followed by zeros. The rest of its last segment need not be
   * read at every startup, which is slow if the file is not sparse. An extension clears that rest in any case.
   */
  #hasCleanEnd({ descriptor, durablePosition }: CommitRecord, segments: readonly number[]): boolean {
    const { stopPosition } = descriptor;
    return (
      durablePosition === stopPosition &&
      (segments.at(-1) ?? 0) <= stopPosition &&
      verifyFrames(this.#store, descriptor, [], stopPosition, stopPosition + 1).isUnwritten
    );
  }

  #stopProtected(record: CommitRecord, { stopPosition, corruption }: RepairPlan): void {
    const stopFields = stopPosition !== record.descriptor.stopPosition && {
      stopPosition,
      stopTimestamp: this.#dependencies.clock.epochMs(),
      correlationId: INTERRUPTED,
    };
    const stopped = { ...record, descriptor: { ...record.descriptor, ...stopFields } };
    if (corruption === undefined) {
      this.#catalog.putProtected(stopped, 'always');
      return;
    }
    // If the end is unknown, the recording may have used later epochs than its files list. Advance the generation past
    // them, so that no epoch is reused. Store the corruption before the stop position, because the next startup might
    // not detect it again once the recording is stopped.
    const generation = record.generation + (corruption.end === 'unknown' ? MAX_EPOCH_LOOKAHEAD : 0);
    const corrupt = { ...stopped, generation, corruption: mergeCorruption(record.corruption, corruption) };
    this.#catalog.commitRecords.store({ ...corrupt, generation: generation + 1 });
    this.#catalog.putProtected(corrupt, 'always');
  }

  /** In strict mode, throws if the recording is corrupt or is missing data at its end. Call it before any change. */
  #throwIfStrictAndCorrupt(
    { recordingId, stopPosition }: RecordingDescriptor,
    { position, corruption }: Omit<IntactEnd, 'isTorn'>,
  ): void {
    if (this.#dependencies.isStrict && (corruption !== undefined || position < stopPosition)) {
      const details = withFields`recordingId=${recordingId} position=${position}: ${corruption ?? 'data at the end of the recording is missing'}`;
      const advice =
        "Copy the recording's files if you need them, then start the archive once without aeron.archive.recovery.strict.";
      throw new ArchiveError('GENERIC', withFields`recording is corrupt: ${details}. ${advice}`);
    }
  }

  /**
   * Removes the data after the end of a recording, so that neither this archive nor Java's ever reads it as frames. If
   * the recording had already stopped, later segment files are renamed instead of deleted. They would still be needed
   * if the stop position came from an old copy of the catalog.
   *
   * @returns whether there was any such data.
   */
  #removeTrailingData(descriptor: RecordingDescriptor, position: number, segments: readonly number[]): boolean {
    const { files } = this.#dependencies;
    const lastSegmentBase = segmentBasePosition(descriptor, position);
    let hadTrailingData = false;
    for (const base of segments.filter((each) => each >= lastSegmentBase)) {
      const path = this.#store.pathOf(descriptor.recordingId, base);
      if (files.kind(path) === 'none') {
        continue; // an earlier, failed attempt at this repair has already removed the file
      }
      if (base === lastSegmentBase) {
        hadTrailingData = this.#store.clearTail(descriptor, position) || hadTrailingData;
      } else if (descriptor.stopPosition === NULL_POSITION) {
        files.deleteFile(path);
        hadTrailingData = true;
      } else {
        files.rename(path, path + DELETED_SEGMENT_SUFFIX.slice(SEGMENT_SUFFIX.length));
        hadTrailingData = true;
      }
    }
    return hadTrailingData;
  }
}
