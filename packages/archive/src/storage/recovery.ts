// SPDX-License-Identifier: Apache-2.0
/**
 * Repairs recordings when an archive starts after a crash: finds the last whole frame, and removes what is behind it. Then each
 * recording is a clean prefix of its stream, and holds at least what was confirmed as durable.
 *
 * - The archive was killed, the machine went on: everything that was written is there. Only the last write may be incomplete.
 * - The machine went down: any part since the last sync may be missing, so each frame from there on is looked at.
 *
 * @source aeron-archive/Catalog
 */
import { type Clock, type Files, toError } from '@aeron/core/internal';
import { type Checksum, createChecksum } from '../checksum/checksum.ts';
import { ArchiveError } from '../errors/archive-error.ts';
import type { ArchiveConfig } from '../server/config/archive-config.ts';
import type { Catalog } from './catalog.ts';
import { createFrameBuffer, FrameCursor } from './frame-cursor.ts';
import { findIntactEnd, type IntactEnd } from './intact-end.ts';
import { NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';
import { bootTag } from './recovery-mark.ts';
import {
  DELETED_SEGMENT_SUFFIX,
  listSegments,
  PREPARED_SEGMENT_SUFFIX,
  SEGMENT_SUFFIX,
  segmentBasePosition,
  segmentFileName,
} from './segment-files.ts';
import { removeRemains } from './segment-tail.ts';

/** How often to try to repair a recording. */
const ATTEMPTS = 2;

/** The repair of one recording. */
export interface RecordingRepair {
  readonly recordingId: number;
  /** -1 if the recording was active. */
  readonly oldStopPosition: number;
  readonly stopPosition: number;
  /** Why the recording ends there. Undefined if nothing was lost: only its stop position was missing. */
  readonly loss: string | undefined;
}

export interface RecoveryServices {
  readonly files: Files;
  readonly clock: Pick<Clock, 'epochMs'>;
  readonly config: Pick<ArchiveConfig, 'archiveDirectoryName' | 'recordChecksum'>;
  readonly bootId?: string | undefined;
  /** Fail instead of cutting a damaged recording or hiding it. */
  readonly isStrict?: boolean;
}

/**
 * Repairs what needs it. One recording that can't be repaired does not affect the others.
 *
 * @returns the recordings that changed.
 * @throws Error of the file system, for the directory or the catalog.
 */
export function recoverRecordings(catalog: Catalog, services: RecoveryServices): readonly RecordingRepair[] {
  const { archiveDirectoryName } = services.config;
  const names = services.files.list(archiveDirectoryName);
  for (const name of names.filter((each) => each.endsWith(PREPARED_SEGMENT_SUFFIX))) {
    services.files.deleteFile(`${archiveDirectoryName}/${name}`); // never held any data
  }
  const segments = listSegments(names);
  // A catalog that was not synced may have forgotten recordings whose files are there.
  catalog.nextRecordingId = [...segments.keys()].reduce((highest, id) => Math.max(highest, id), -1) + 1;
  const recovery = new Recovery(catalog, services);
  const repairs: RecordingRepair[] = [];
  for (const descriptor of catalog.matching()) {
    const repair = recovery.repair(descriptor, segments.get(descriptor.recordingId) ?? []);
    if (repair !== undefined) {
      repairs.push(repair);
    }
  }
  if (repairs.length > 0) {
    services.files.syncDirectory(archiveDirectoryName); // for the files that were deleted
  }
  return repairs;
}

class Recovery {
  readonly #catalog: Catalog;
  readonly #services: RecoveryServices;
  readonly #boot: number;
  readonly #buffer = createFrameBuffer();
  readonly #checksum: Checksum | undefined;

  constructor(catalog: Catalog, services: RecoveryServices) {
    const { recordChecksum } = services.config;
    this.#catalog = catalog;
    this.#services = services;
    this.#boot = bootTag(services.bootId);
    this.#checksum = recordChecksum && createChecksum(recordChecksum);
  }

  /**
   * If the disk fails twice, the recording can't be used until the archive starts again. Clients that look for recordings would not
   * see it until then, so an error that passes must not be enough.
   */
  repair(
    descriptor: RecordingDescriptor,
    segments: readonly number[],
    attemptCount: number = ATTEMPTS,
  ): RecordingRepair | undefined {
    try {
      return this.#repair(descriptor, segments);
    } catch (error) {
      if (this.#services.isStrict) {
        throw error;
      }
      if (attemptCount > 1) {
        return this.repair(descriptor, segments, attemptCount - 1);
      }
      const { recordingId, stopPosition } = descriptor;
      const { message } = toError(error);
      this.#catalog.exclude(recordingId, message);
      return { recordingId, oldStopPosition: stopPosition, stopPosition, loss: message };
    }
  }

  #repair(descriptor: RecordingDescriptor, segments: readonly number[]): RecordingRepair | undefined {
    const { recordingId, stopPosition: oldStopPosition } = descriptor;
    const mark = this.#catalog.recoveryMark(recordingId);
    const wasActive = oldStopPosition === NULL_POSITION;
    const mayLackBlocks = mark !== undefined && mark.boot !== this.#boot;
    const lastSegment = segments.at(-1) ?? 0;
    let end: IntactEnd = { position: oldStopPosition, damage: undefined };
    if (wasActive || (mayLackBlocks && mark.durablePosition < oldStopPosition)) {
      end = this.#findEnd(descriptor, mayLackBlocks ? mark.durablePosition : lastSegment, mayLackBlocks);
    }
    const stopPosition = wasActive ? end.position : Math.min(end.position, oldStopPosition);
    this.#checkCut(descriptor, end);
    const mayHaveRemains = wasActive || mayLackBlocks || lastSegment > segmentBasePosition(descriptor, stopPosition);
    const hadRemains = mayHaveRemains && this.#removeRemains(descriptor, stopPosition, segments);
    if (stopPosition !== oldStopPosition) {
      const stopTimestamp = this.#services.clock.epochMs();
      this.#catalog.update(recordingId, { stopPosition, stopTimestamp });
    }
    if (mayLackBlocks) {
      this.#catalog.setDurablePosition(recordingId, stopPosition); // it was read back from the disk
    }
    const loss = end.damage ?? (hadRemains ? 'data behind the stop position' : undefined);
    const isRepair = stopPosition !== oldStopPosition || loss !== undefined;
    return isRepair ? { recordingId, oldStopPosition, stopPosition, loss } : undefined;
  }

  /** @throws ArchiveError in strict mode, before anything of the recording is changed. */
  #checkCut({ recordingId, stopPosition }: RecordingDescriptor, { position, damage }: IntactEnd): void {
    if (this.#services.isStrict && (damage !== undefined || position < stopPosition)) {
      const facts = `recordingId=${recordingId} position=${position}: ${damage ?? 'its end is missing'}`;
      const advice = 'Copy its files if you need them, then start once without aeron.archive.recovery.strict.';
      throw new ArchiveError('GENERIC', `recording is damaged: ${facts}. ${advice}`);
    }
  }

  #findEnd(descriptor: RecordingDescriptor, from: number, mayLackBlocks: boolean): IntactEnd {
    const { files, config } = this.#services;
    const position = Math.max(descriptor.startPosition, from);
    const frame = new FrameCursor(files, config.archiveDirectoryName, descriptor, position, this.#buffer);
    try {
      return findIntactEnd(frame, mayLackBlocks, this.#checksum);
    } finally {
      frame.close();
    }
  }

  /**
   * Removes what lies behind the end, so that neither archive ever takes it for data. Whole segments behind a recording that had stopped
   * are renamed only: perhaps the catalog is an old copy, and they are wanted.
   *
   * @returns whether there was anything.
   */
  #removeRemains(descriptor: RecordingDescriptor, position: number, segments: readonly number[]): boolean {
    const { files, config } = this.#services;
    const lastBase = segmentBasePosition(descriptor, position);
    let hadRemains = false;
    for (const base of segments.filter((each) => each >= lastBase)) {
      const path = `${config.archiveDirectoryName}/${segmentFileName(descriptor.recordingId, base)}`;
      if (files.kind(path) === 'none') {
        continue; // an attempt that failed later has removed it
      }
      if (base === lastBase) {
        hadRemains = removeRemains(files, path, position - base, descriptor.segmentFileLength) || hadRemains;
      } else if (descriptor.stopPosition === NULL_POSITION) {
        files.deleteFile(path);
        hadRemains = true;
      } else {
        files.rename(path, path + DELETED_SEGMENT_SUFFIX.slice(SEGMENT_SUFFIX.length));
        hadRemains = true;
      }
    }
    return hadRemains;
  }
}
