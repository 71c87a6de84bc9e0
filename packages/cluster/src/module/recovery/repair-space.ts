// SPDX-License-Identifier: Apache-2.0
/**
 * Frees disk space so that a member can install snapshots. If the member has space for both the old and the new data,
 * it keeps the old data until it switches to the new. Otherwise it deletes the old data first. It still remembers its
 * votes and where its log ended, just like a member whose snapshots are corrupt. See
 * docs/internals/recovery.md#low-disk-space.
 */
import { ArchiveError } from '@aeron/archive';
import { segmentBasePosition } from '@aeron/archive/internal';
import { AeronError, type Task, withFields, withOpenFile } from '@aeron/core/internal';
import { DISK_LOW, DISK_OK, EXHAUSTED_FRACTION } from '../../consensus/disk-levels.ts';
import { type FileLists, filePath, namesOnDisk, serviceFilesDirectory } from '../../files/service-file-list.ts';
import { describeRecording, purgeRecording, purgeSegments } from '../../recordings/archive-calls.ts';
import { usableDiskBytes } from '../base/module-dependencies.ts';
import type { DiskAccess } from './start-dependencies.ts';

const READINESS_SUBJECT = 'room';
/** The free space that a deletion needs, because the archive first writes the pending deletion to disk. */
const BYTES_NEEDED_TO_DELETE = 16 * 1024;

export class RepairSpace {
  /** Whether old recordings were deleted. If so, the member can't fall back on its old data. */
  hasDeletedOldData = false;
  /**
   * The member's old recordings, which may be deleted to free disk space. Undefined while the cluster may need them.
   */
  deletableRecordingIds: readonly number[] | undefined;
  readonly #disk: DiskAccess;
  /** The snapshot set whose service files did not fit on the disk at the last attempt. */
  #oversizedSnapshots: { readonly logPosition: number; readonly lists: FileLists } | undefined;
  #isWaitingForSpace = false;

  constructor(disk: DiskAccess) {
    this.#disk = disk;
  }

  /** Frees space for the snapshots at this position. @returns false if their service files are known not to fit. */
  *freeForSnapshots(logPosition: number): Task<boolean> {
    if (this.#oversizedSnapshots?.logPosition === logPosition) {
      return yield* this.freeForFiles(logPosition, this.#oversizedSnapshots.lists);
    }
    const { storageReserveBytes } = this.#disk.config;
    if (storageReserveBytes > 0 && usableDiskBytes(this.#disk) < storageReserveBytes) {
      this.#disk.counters.diskLevel.set(DISK_LOW);
      yield* this.#discardRecordings();
    }
    return true;
  }

  /**
   * Frees space after copying snapshots failed on a full disk. After the first failure, it deletes the old recordings.
   * After a further failure, it truncates the largest service file, and the removed part is copied again later. It
   * never deletes a whole service file, because only the snapshots can tell which files are still needed.
   */
  *onFailedCopy(error: unknown): Task<void> {
    if (
      error instanceof ArchiveError &&
      error.errorCode === 'STORAGE_SPACE' &&
      this.deletableRecordingIds !== undefined
    ) {
      if (this.hasDeletedOldData) {
        this.#truncateLargestFile();
      }
      yield* this.#discardRecordings();
    }
  }

  /** Frees space for the service files that the snapshots list. @returns whether the files fit. */
  *freeForFiles(logPosition: number, lists: FileLists): Task<boolean> {
    const disk = this.#disk;
    const { storageReserveBytes } = disk.config;
    const missingLength = this.#missingLengthOf(lists);
    if (usableDiskBytes(disk) < missingLength + storageReserveBytes && this.deletableRecordingIds !== undefined) {
      yield* this.#discardRecordings();
      this.#deleteUnlistedFiles(lists);
    }
    // The files may use a part of the disk reserve. The other members may be low on space too, and may need this member
    // for a quorum before they can delete anything.
    const neededBytes = Math.ceil(missingLength + 2 * EXHAUSTED_FRACTION * storageReserveBytes);
    const hasEnoughSpace = usableDiskBytes(disk) >= neededBytes;
    this.#oversizedSnapshots = hasEnoughSpace ? undefined : { logPosition, lists };
    this.#report(hasEnoughSpace, neededBytes);
    return hasEnoughSpace;
  }

  #report(hasEnoughSpace: boolean, neededBytes: number): void {
    const { counters, onError, readiness, membership } = this.#disk;
    counters.diskLevel.set(hasEnoughSpace ? DISK_OK : DISK_LOW);
    if (hasEnoughSpace) {
      readiness.clear(READINESS_SUBJECT);
    } else if (!this.#isWaitingForSpace) {
      const problem = `the disk of member ${membership.memberId} has insufficient space for the cluster's data`;
      const details = withFields`neededBytes=${neededBytes} usableSpace=${usableDiskBytes(this.#disk)}`;
      const advice =
        'Delete data in the cluster, or give this member more disk space. The repair then continues automatically';
      readiness.report(READINESS_SUBJECT, 'STORAGE_SPACE', problem);
      onError(new AeronError('STORAGE_SPACE', withFields`${problem}: ${details}. ${advice}`));
    }
    this.#isWaitingForSpace = !hasEnoughSpace;
  }

  #missingLengthOf(lists: FileLists): number {
    const { config, platform } = this.#disk;
    let sum = 0;
    for (const [serviceId, list] of lists.entries()) {
      for (const { name, length } of list) {
        const path = filePath(serviceFilesDirectory(config.servicesDirectoryName, serviceId), name);
        sum += Math.max(0, length - (platform.files.kind(path) === 'file' ? platform.files.length(path) : 0));
      }
    }
    return sum;
  }

  /** Deletes the old recordings. Invalidates their snapshots first, so that a restart after a crash can't load them. */
  *#discardRecordings(): Task<void> {
    const { archive, logger, recordingLog, membership } = this.#disk;
    if (this.hasDeletedOldData || !this.deletableRecordingIds?.length) {
      return;
    }
    this.hasDeletedOldData = true;
    logger.log(
      'DATA_DISCARDED',
      withFields`member ${membership.memberId} is deleting its log and snapshots to free space for the other members' data: usableSpace=${usableDiskBytes(this.#disk)}`,
    );
    recordingLog.invalidate(({ type }) => type === 'SNAPSHOT');
    yield* this.#disk.memberFiles.storeInBackground();
    if (usableDiskBytes(this.#disk) < BYTES_NEEDED_TO_DELETE) {
      this.#truncateLargestFile();
    }
    for (const recordingId of this.deletableRecordingIds.toSorted((a, b) => b - a)) {
      const log =
        recordingId === recordingLog.terms.at(-1)?.recordingId && (yield* describeRecording(archive, recordingId));
      if (!log) {
        yield* purgeRecording(archive, recordingId);
      } else if (segmentBasePosition(log, log.stopPosition) > log.startPosition) {
        yield* purgeSegments(archive, recordingId, segmentBasePosition(log, log.stopPosition));
      }
    }
  }

  #truncateLargestFile(): void {
    const {
      config,
      platform: { files },
    } = this.#disk;
    const [largest] = Array.from({ length: config.serviceCount }, (_, id) =>
      serviceFilesDirectory(config.servicesDirectoryName, id),
    )
      .flatMap((directory) => Array.from(namesOnDisk(files, directory).dat, (name) => filePath(directory, name)))
      .map((path) => ({ path, length: files.length(path) }))
      .sort((a, b) => b.length - a.length);
    if (largest !== undefined) {
      const keptLength =
        largest.length - Math.ceil(BYTES_NEEDED_TO_DELETE + EXHAUSTED_FRACTION * config.storageReserveBytes);
      withOpenFile(files, largest.path, 'read-write', (file) => file.truncate(Math.max(0, keptLength)));
    }
  }

  #deleteUnlistedFiles(lists: FileLists): void {
    const { config, platform } = this.#disk;
    for (const [serviceId, list] of lists.entries()) {
      const directory = serviceFilesDirectory(config.servicesDirectoryName, serviceId);
      const listedNames = new Set(list.map(({ name }) => name));
      for (const name of [...namesOnDisk(platform.files, directory).dat].filter((each) => !listedNames.has(each))) {
        platform.files.deleteFile(filePath(directory, name));
      }
    }
  }
}
