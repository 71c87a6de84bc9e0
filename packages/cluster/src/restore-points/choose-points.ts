// SPDX-License-Identifier: Apache-2.0
import { AeronError, withFields } from '@aeron/core/internal';
import type { BackupDirectory } from './backup-directory.ts';
import { olderRestorePoint, partsWithin, type RestorePoint, timeText } from './manifest.ts';
import { agesMsOf } from './point-times.ts';

/** The target of a restore. If no field is set, the newest restore point is used. */
export interface RestoreTarget {
  readonly pointId?: number | undefined;
  readonly position?: number | undefined;
  readonly timeMs?: number | undefined;
}

/** A restore point is retained if any rule matches it. If no rule is set, all points are retained. */
export interface RetentionRules {
  readonly keepLast: number | undefined;
  readonly keepWithinMs: number | undefined;
  /** The id of an earlier incarnation whose restore points should all be deleted. */
  readonly droppedIncarnation: string | undefined;
}

/** Parses a log position or a time. The time zone is required, so that all machines resolve the same position. */
export function parseTarget(text: string | undefined): RestoreTarget {
  if (text === undefined) {
    return {};
  }
  if (/^\d{1,15}$/.test(text)) {
    return { position: Number(text) };
  }
  const timeMs = /^\d{4}-\d\d-\d\d[T ].+(Z|[+-]\d\d:?\d\d)$/.test(text) ? Date.parse(text) : Number.NaN;
  if (Number.isNaN(timeMs)) {
    const forms = 'a log position, or a time with its zone such as 2030-01-31T14:05:00Z';
    throw new AeronError('INVALID_ARGUMENT', `expected ${forms}: --to=${text}`);
  }
  return { timeMs };
}

/** Chooses the restore point for a target. For a position, its log is cut off there. @throws AeronError. */
export function choosePoint(backup: BackupDirectory, { pointId, position, timeMs }: RestoreTarget): RestorePoint {
  const target = position ?? timeMs;
  if (target === undefined || backup.points.length === 0) {
    return pointWithId(backup, pointId ?? backup.nextId - 1);
  }
  const chosenId = pointId === undefined ? undefined : pointWithId(backup, pointId).id;
  const points = backup.points.filter(({ id }) => id === (chosenId ?? id));
  const rangeOf = ({ log, ...point }: RestorePoint): readonly [number, number] =>
    position === undefined ? [point.startTimeMs, point.timeMs] : [log.startPosition, log.stopPosition];
  // Prefer the oldest restore point whose own log covers the target, so that later backup runs don't change the choice.
  // Next try points whose log is extended up to the following point, and finally each point's `older` range.
  const candidates = [
    ...points,
    ...points.map((point) => backup.withExtendedLog(point)),
    ...points.flatMap(olderRestorePoint),
  ];
  const coveringPoints = candidates.filter((point) => rangeOf(point)[0] <= target && target <= rangeOf(point)[1]);
  const format = position === undefined ? timeText : String;
  // Several entries can have the same time. Only a log that reaches beyond that time is guaranteed to have them all.
  const furthest = coveringPoints.toSorted((a, b) => b.log.stopPosition - a.log.stopPosition)[0];
  const chosen = coveringPoints.find((point) => timeMs === undefined || timeMs < point.timeMs) ?? furthest;
  if (chosen === undefined) {
    const describe = (point: RestorePoint): string => {
      const [from, to] = rangeOf(point);
      return `restore point ${point.id} covers ${format(from)} to ${format(to)}`;
    };
    const nearest = [
      candidates.toSorted((a, b) => rangeOf(a)[1] - rangeOf(b)[1]).findLast((point) => rangeOf(point)[1] < target),
      candidates.toSorted((a, b) => rangeOf(a)[0] - rangeOf(b)[0]).find((point) => rangeOf(point)[0] > target),
    ].flatMap((point) => (point ? describe(point) : []));
    const problem = `the log in the backup does not cover --to=${format(target)}`;
    const advice =
      'Each restore point covers a range that ends at its last log entry, and list-points shows these ranges. Choose a time or position within a range, or choose a restore point with --point';
    throw new AeronError(
      'INVALID_ARGUMENT',
      `${problem}. Closest to that target, ${nearest.join(', and ')}. ${advice}`,
    );
  }
  const otherIncarnationPoint = coveringPoints.find(({ incarnation }) => incarnation !== chosen.incarnation);
  if (otherIncarnationPoint !== undefined) {
    const problem = `restore points of different cluster incarnations cover --to=${format(target)}`;
    throw new AeronError(
      'INVALID_ARGUMENT',
      `${problem}. Add --point ${chosen.id} or --point ${otherIncarnationPoint.id}`,
    );
  }
  return position === undefined ? chosen : truncatePointAt(chosen, position);
}

/**
 * Rejects a restore to a time if the backup has entries from before that time which the restore would omit.
 *
 * @param restored the restore point, ending with the position and the time of the last entry that is to be restored.
 */
export function checkNoOmittedEntries(
  points: readonly RestorePoint[],
  restored: RestorePoint,
  { pointId, timeMs }: RestoreTarget,
): void {
  if (timeMs === undefined) {
    return;
  }
  const { stopPosition } = restored.log;
  const to = `--to=${timeText(timeMs)}`;
  for (const point of points.flatMap((each) => [each, ...olderRestorePoint(each)])) {
    if (point.incarnation === restored.incarnation) {
      const regression = point.clockRegressions?.find((each) => each.position > stopPosition && each.timeMs <= timeMs);
      if (regression !== undefined) {
        const problem = `cluster time moved backwards, so the log reaches the time ${to} more than once`;
        const details = withFields`firstPassPosition=${stopPosition} stepBackPosition=${regression.position}`;
        throw new AeronError('INVALID_ARGUMENT', withFields`${problem}: ${details}. Pass a log position to --to`);
      }
    } else if (pointId === undefined && restored.timeMs < point.timeMs && point.timeMs <= timeMs) {
      const problem = `restore point ${point.id}, from another cluster incarnation, has entries before ${to} that are newer than those of restore point ${restored.id}`;
      const advice = `Use --point ${point.id} instead of --to, or add --point ${restored.id} to exclude those entries`;
      throw new AeronError('INVALID_ARGUMENT', `${problem}. ${advice}`);
    }
  }
  // After a restore, the new incarnation's log spans times at which the old one ran, but lacks its entries.
  const predecessor = points.find(
    (point) => point.id < restored.id && point.incarnation !== restored.incarnation && point.timeMs > timeMs,
  );
  if (pointId === undefined && predecessor !== undefined) {
    const problem = `restore point ${predecessor.id} shows that an earlier cluster incarnation was still running at ${to}, but the backup is missing that incarnation's log for that time`;
    const advice = `Choose a time that list-points shows for that incarnation, or add --point ${restored.id} to restore the state as of ${timeText(restored.timeMs)}`;
    throw new AeronError('INVALID_ARGUMENT', `${problem}. ${advice}`);
  }
}

export function truncatePointAt(point: RestorePoint, stopPosition: number): RestorePoint {
  const { log } = point;
  return { ...point, log: { ...log, stopPosition, parts: partsWithin(log.parts, log.startPosition, stopPosition) } };
}

function pointWithId(backup: BackupDirectory, id: number): RestorePoint {
  for (const point of backup.points) {
    const end = point.id === id ? point.log.stopPosition : point.replaced.find((each) => each.id === id)?.logPosition;
    if (end !== undefined) {
      return truncatePointAt(point, end);
    }
  }
  const advice = 'Choose another restore point with --point; list-points shows them';
  if (backup.corruptIds.includes(id)) {
    throw new AeronError(
      'FILE_ACCESS',
      withFields`the restore point's manifest is corrupt: path=${backup.manifestPath(id)}. ${advice}`,
    );
  }
  throw backup.points.length === 0
    ? new AeronError('FILE_ACCESS', withFields`the directory has no complete restore point: path=${backup.path}`)
    : new AeronError('INVALID_ARGUMENT', withFields`restore point not found: point=${id}. ${advice}`);
}

/**
 * Returns the ids of the restore points that no rule retains. The retention rules apply only to the incarnation of the
 * newest point, and that point always stays. Ages are relative to that point, not to the current time.
 *
 * @throws AeronError INVALID_ARGUMENT if the dropped incarnation is not an earlier one.
 */
export function expiredIds(
  { points, corruptIds }: Pick<BackupDirectory, 'points' | 'corruptIds'>,
  { keepLast, keepWithinMs, droppedIncarnation }: RetentionRules,
): number[] {
  const earlierIncarnationIds = earlierIncarnations(points);
  if (droppedIncarnation !== undefined && !earlierIncarnationIds.includes(droppedIncarnation)) {
    const details = `--drop-incarnation=${droppedIncarnation} earlierIncarnations=[${earlierIncarnationIds}]`;
    throw new AeronError(
      'INVALID_ARGUMENT',
      `only the restore points of an earlier incarnation can be dropped: ${details}`,
    );
  }
  const droppedIds = points.filter(({ incarnation }) => incarnation === droppedIncarnation).map(({ id }) => id);
  const newest = points.at(-1);
  if (newest === undefined || (keepLast === undefined && keepWithinMs === undefined)) {
    return droppedIds;
  }
  const currentPoints = points.filter(({ incarnation }) => incarnation === newest.incarnation);
  const agesMs = agesMsOf(currentPoints);
  // Also retains the last restore point before the retention period, because it has the state at the start of that
  // period.
  const expired = currentPoints
    .slice(0, -(keepLast ?? 1))
    .filter((_, index) => (agesMs[index + 1] as number) >= (keepWithinMs ?? 0))
    .map(({ id }) => id);
  // A corrupt manifest's incarnation is unknown. So delete its restore point only if a point of the newest incarnation
  // is known to continue its log.
  const isContinued = (id: number): boolean => currentPoints.some(({ continuedId }) => continuedId === id);
  return [...corruptIds.filter((id) => id < (expired.at(-1) ?? 0) && isContinued(id)), ...droppedIds, ...expired];
}

/** Returns the incarnations in a backup, except that of the newest restore point. */
export function earlierIncarnations(points: readonly RestorePoint[]): string[] {
  return [...new Set(points.map(({ incarnation }) => incarnation))].filter(
    (each) => each !== points.at(-1)?.incarnation,
  );
}
