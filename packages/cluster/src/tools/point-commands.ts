// SPDX-License-Identifier: Apache-2.0
/** The commands `list-points` and `prune-points`, and helpers for all commands that use restore points. */
import { delay } from '@aeron/client/internal';
import { ConfigurationError, EXIT_SUCCESS, Progress, type Task, withFields } from '@aeron/core/internal';
import { DISK_STEP } from '../files/file-block-reader.ts';
import { BackupDirectory, isMirror } from '../restore-points/backup-directory.ts';
import { choosePoint, earlierIncarnations, expiredIds, type RestoreTarget } from '../restore-points/choose-points.ts';
import { importMirror } from '../restore-points/import-mirror.ts';
import { formatPositions, partsOf, timeText, totalBytes } from '../restore-points/manifest.ts';
import { describeUnverified } from '../restore-points/point-incarnation.ts';
import { restoredBytesOf } from '../restore-points/write-point.ts';
import { scratchDirectoryOf } from './embedded-archive.ts';
import { whileStopped } from './mark-files.ts';
import { type ClusterToolContext, fail } from './tool-context.ts';

/** A task yields to the event loop after this many steps or bytes, so that I/O and signal handlers can run. */
const STEPS_PER_ITERATION = 32;
const BYTES_PER_ITERATION = 4 * 1024 * 1024;
/** After this many event loop iterations without progress, the task sleeps between its steps. */
const SPINS_BEFORE_SLEEP = 100;
const IDLE_SLEEP_MS = 20;

export function listPoints(context: ClusterToolContext): number {
  const backup = loadExistingBackup(context);
  for (const point of backup.points) {
    const { id, incarnation, log, snapshots } = point;
    const extendedPoint = backup.withExtendedLog(point);
    const start = point.older ?? point;
    const [time, fromTime, toTime] = [point.timeMs, start.startTimeMs, extendedPoint.timeMs].map(timeText);
    const isCorrupt = !partsOf(point).every((part) => backup.parts.quickCheck(part));
    const restoredBytes = restoredBytesOf(point);
    const logPosition = log.stopPosition;
    const fromPosition = start.log.startPosition;
    const toPosition = extendedPoint.log.stopPosition;
    const summaryLine = `point=${id} time=${time} ${formatPositions(point)} restoredBytes=${restoredBytes} incarnation=${incarnation}`;
    const rangeText = `  covers ${fromTime} to ${toTime}, positions ${fromPosition} to ${toPosition}`;
    const snapshotPosition = snapshots[0]?.logPosition ?? null;
    const info = { point: id, timeMs: point.timeMs, snapshotPosition, logPosition, restoredBytes, incarnation };
    const ranges = { fromTimeMs: start.startTimeMs, toTimeMs: extendedPoint.timeMs, fromPosition, toPosition };
    context.print(`${summaryLine}${isCorrupt ? ' CORRUPT' : ''}\n${rangeText}`, { ...info, ...ranges, isCorrupt });
  }
  for (const id of backup.corruptIds) {
    context.print(`point=${id} CORRUPT: the restore point's manifest cannot be read`, { point: id, isCorrupt: true });
  }
  return EXIT_SUCCESS;
}

export async function prunePoints(context: ClusterToolContext): Promise<number> {
  const { print, settings } = context;
  if ((settings.keepLast ?? settings.keepWithinMs ?? settings.droppedIncarnation) === undefined) {
    throw new ConfigurationError('specify which restore points to keep, such as --keep-last 7 or --keep-within 14d');
  }
  const backup = loadExistingBackup(context);
  try {
    const ids = expiredIds(settings.isDryRun ? backup : backup.lockToWrite(), settings);
    if (settings.isDryRun) {
      print(withFields`would delete restore points: count=${ids.length} ids=[${ids}]`);
      return EXIT_SUCCESS;
    }
    const newest = backup.points.at(-1);
    const parts = newest === undefined || ids.length === 0 ? [] : partsOf(newest);
    const progress = createProgress(context);
    progress.begin('checking the newest restore point', totalBytes(parts));
    backup.parts.onCorruption = print;
    if ((await runPointTask(context, backup.parts.findCorrupt(parts, progress.advance), progress)).length > 0) {
      return fail(
        context,
        `nothing was deleted, because the newest restore point is corrupt: point=${newest?.id}. Run backup first to create an intact restore point`,
      );
    }
    await runPointTask(context, prune(context, backup));
    print(withFields`retained restore points: count=${backup.points.length}`);
    return reportUnverified(context, backup);
  } finally {
    backup.close();
  }
}

/** Reports restore points whose log could not be verified to match the cluster's history. @returns the exit code. */
export function reportUnverified(context: ClusterToolContext, backup: BackupDirectory): number {
  const problem = describeUnverified(backup);
  return problem === undefined ? EXIT_SUCCESS : fail(context, problem);
}

/** Deletes the restore points that the retention settings have expired, and then the unreferenced backup parts. */
export function* prune(
  { print, settings }: ClusterToolContext,
  backup: BackupDirectory,
  isInUse?: (name: string) => boolean,
): Task<void> {
  const ids = expiredIds(backup, settings);
  backup.remove(ids);
  const freedBytesOrReason = yield* backup.sweep(isInUse);
  if (ids.length > 0) {
    print(
      withFields`deleted restore points: count=${ids.length} ids=[${ids}] freedBytes=${typeof freedBytesOrReason === 'number' ? freedBytesOrReason : 0}`,
    );
  }
  const oldIncarnations = earlierIncarnations(backup.points);
  if (oldIncarnations.length > 0 && (settings.keepLast ?? settings.keepWithinMs) !== undefined) {
    print(
      `restore points of earlier incarnations are retained until prune-points --drop-incarnation deletes them: incarnations=[${oldIncarnations}]`,
    );
  }
  if (typeof freedBytesOrReason === 'string') {
    print(`unused backup files are retained because ${freedBytesOrReason}`);
  }
}

function loadExistingBackup({ directory, platform }: ClusterToolContext): BackupDirectory {
  const backup = new BackupDirectory(platform.files, directory).load();
  if (backup.nextId === 1) {
    choosePoint(backup, {}); // there is no restore point, so this throws the same error as a restore would
  }
  return backup;
}

/** Opens the backup for `action` to read. A `ClusterBackup` mirror is first converted to a temporary restore point. */
export async function withBackup<Result>(
  context: ClusterToolContext,
  target: RestoreTarget,
  action: (backup: BackupDirectory) => Promise<Result>,
): Promise<Result> {
  const { directory, platform, settings } = context;
  const { files } = platform;
  const scratchDirectory = isMirror(files, directory) ? `${scratchDirectoryOf(context)}-point` : undefined;
  const backup = new BackupDirectory(files, scratchDirectory ?? directory);
  try {
    if (scratchDirectory !== undefined) {
      const archiveDirectory = files.canonical(settings.archiveDirectoryName ?? `${directory}/archive`);
      const mirror = { platform, directory, archiveDirectory, backup: backup.lockToWrite() };
      const progress = createProgress(context);
      await whileStopped(context, () => runPointTask(context, importMirror({ ...mirror, progress }, target), progress));
    } else {
      rejectArchiveDirectory(directory, settings);
      backup.lockToRead();
    }
    return await action(backup);
  } finally {
    backup.close();
    if (scratchDirectory !== undefined) {
      files.deleteTree(scratchDirectory);
    }
  }
}

/** @throws ConfigurationError if `--archive-dir` is set, because that option does not apply to restore points. */
export function rejectArchiveDirectory(directory: string, settings: ClusterToolContext['settings']): void {
  if (settings.archiveDirectoryName !== undefined) {
    throw new ConfigurationError(
      withFields`--archive-dir applies only to a member or a ClusterBackup mirror: directory=${directory}`,
    );
  }
}

/** Creates a progress reporter. With `--json` it prints to standard error. */
export function createProgress({ platform, printRejection }: ClusterToolContext): Progress {
  return new Progress(platform.clock, printRejection);
}

/** Runs a task to completion: at full speed while it makes progress, and otherwise with sleeps between steps. */
export async function runPointTask<Result>(
  { platform: { scheduler }, signal }: ClusterToolContext,
  task: Task<Result>,
  progress: Pick<Progress, 'workLength'> = { workLength: 0 },
): Promise<Result> {
  const isDiskStep = (step: unknown): boolean => step === DISK_STEP;
  try {
    for (let idleCount = SPINS_BEFORE_SLEEP; ; idleCount++) {
      const { workLength } = progress;
      let step = task.next();
      for (
        let count = 1;
        count < STEPS_PER_ITERATION && isDiskStep(step.value) && progress.workLength < workLength + BYTES_PER_ITERATION;
        count++
      ) {
        step = task.next();
      }
      if (step.done === true) {
        return step.value;
      }
      idleCount = isDiskStep(step.value) || progress.workLength > workLength ? 0 : idleCount;
      await (idleCount < SPINS_BEFORE_SLEEP
        ? new Promise<void>((resolve) => scheduler.soon(resolve))
        : delay(scheduler, step.value === 'IDLE' && idleCount > 2 * SPINS_BEFORE_SLEEP ? IDLE_SLEEP_MS : 1, signal));
      signal.throwIfAborted();
    }
  } finally {
    task.return(undefined as never);
  }
}
