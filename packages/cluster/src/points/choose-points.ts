// SPDX-License-Identifier: Apache-2.0
/** The rules for choosing the point that a restore uses, and the points that a prune deletes. */
import { AeronError } from '@aeron/core/internal';
import type { BackupDirectory } from './backup-directory.ts';
import { partsWithin, type RestorePoint, timeText } from './manifest.ts';

/** What to restore. If no field is set, the newest point is restored. */
export interface RestoreTarget {
  readonly pointId?: number | undefined;
  readonly position?: number | undefined;
  readonly timeMs?: number | undefined;
}

/** A point stays if one of the rules keeps it. Without a rule, all stay. */
export interface KeepRules {
  readonly keepLast: number | undefined;
  readonly keepWithinMs: number | undefined;
}

/**
 * Parses a log position or a time. A time must name its zone, so that every machine of a restore gets the same
 * position.
 */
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

/** @returns a point whose log ends at the position, or covers the time. @throws AeronError. */
export function choosePoint(backup: BackupDirectory, { pointId, position, timeMs }: RestoreTarget): RestorePoint {
  const wanted = position ?? timeMs;
  if (wanted === undefined || backup.points.length === 0) {
    return pointWithId(backup, pointId ?? backup.nextId - 1);
  }
  const chosenId = pointId === undefined ? undefined : pointWithId(backup, pointId).id;
  const points = backup.points.filter(({ id }) => id === (chosenId ?? id));
  const rangeOf = ({ log, ...point }: RestorePoint): readonly [number, number] =>
    position === undefined ? [point.startTimeMs, point.timeMs] : [log.startPosition, log.stopPosition];
  // The oldest point whose own log covers the target is preferred, so that later backup runs do not change the choice.
  // Points whose log was extended up to the next point come second.
  const candidates = [...points, ...points.map((point) => backup.extended(point))];
  const covering = candidates.filter((point) => rangeOf(point)[0] <= wanted && wanted <= rangeOf(point)[1]);
  const textOf = position === undefined ? timeText : String;
  const [found] = covering;
  if (found === undefined) {
    const nearest = [
      candidates.findLast((point) => rangeOf(point)[1] < wanted),
      candidates.find((point) => rangeOf(point)[0] > wanted),
    ].flatMap((point) =>
      point
        ? `point ${point.id} covers ${rangeOf(point)
            .map((each) => textOf(each))
            .join(' to ')}`
        : [],
    );
    const problem = `the log in the backup does not cover --to=${textOf(wanted)}`;
    const advice = 'list-points shows all ranges. Choose a place in one of them, or a point with --point';
    throw new AeronError('INVALID_ARGUMENT', `${problem}. Nearest to it, ${nearest.join(', and ')}. ${advice}`);
  }
  const other = covering.find(({ incarnation }) => incarnation !== found.incarnation);
  if (other !== undefined) {
    const problem = `points of different incarnations cover --to=${textOf(wanted)}`;
    throw new AeronError('INVALID_ARGUMENT', `${problem}. Add --point ${found.id} or --point ${other.id}`);
  }
  return position === undefined ? found : endingAt(found, position);
}

export function endingAt(point: RestorePoint, stopPosition: number): RestorePoint {
  const { log } = point;
  return { ...point, log: { ...log, stopPosition, parts: partsWithin(log.parts, log.startPosition, stopPosition) } };
}

function pointWithId(backup: BackupDirectory, id: number): RestorePoint {
  for (const point of backup.points) {
    const end = point.id === id ? point.log.stopPosition : point.replaced.find((each) => each.id === id)?.logPosition;
    if (end !== undefined) {
      return endingAt(point, end);
    }
  }
  const advice = 'Choose another one with --point; list-points shows them';
  if (backup.damagedIds.includes(id)) {
    throw new AeronError(
      'FILE_ACCESS',
      `the manifest of the point is damaged: path=${backup.manifestPath(id)}. ${advice}`,
    );
  }
  throw backup.points.length === 0
    ? new AeronError('FILE_ACCESS', `the directory has no complete restore point: path=${backup.path}`)
    : new AeronError('INVALID_ARGUMENT', `the backup has no such point: point=${id}. ${advice}`);
}

/** Returns the ids of the points that no rule keeps. The newest point is always kept. */
export function expiredIds(
  { points, damagedIds }: Pick<BackupDirectory, 'points' | 'damagedIds'>,
  { keepLast, keepWithinMs }: KeepRules,
  nowMs: number,
): number[] {
  if (points.length === 0 || (keepLast === undefined && keepWithinMs === undefined)) {
    return [];
  }
  const expired = points
    .slice(0, -(keepLast ?? 1))
    .filter(({ timeMs }) => keepWithinMs === undefined || timeMs < nowMs - keepWithinMs)
    .map(({ id }) => id);
  return [...damagedIds.filter((id) => id < (expired.at(-1) ?? 0)), ...expired];
}
