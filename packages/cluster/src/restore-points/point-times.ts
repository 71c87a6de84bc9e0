// SPDX-License-Identifier: Apache-2.0
/** Protects against clock skew, which could otherwise prune a recent restore point or end a restore too early. */
import { AeronError, joinMessages, type MessageText, withFields } from '@aeron/core/internal';
import { MAX_SKEW_MS } from '../state/cluster-clock.ts';
import { type RestorePoint, timeText } from './manifest.ts';

/** An interval between restore points up to this length is never treated as a clock jump. */
const MAX_NON_JUMP_INTERVAL_MS = 60_000;

type PointTimes = Pick<RestorePoint, 'takenAtMs' | 'timeMs'>;

/**
 * Returns the age of each restore point, relative to the last one. The age is computed both by cluster time and by the
 * backup machine's clock, and the smaller value is used.
 */
export function agesMsOf(points: readonly PointTimes[]): number[] {
  const byCluster = agesFromIntervals(points.map(({ timeMs }) => timeMs));
  const byBackup = agesFromIntervals(points.map(({ takenAtMs, timeMs }) => takenAtMs ?? timeMs));
  return byCluster.map((ageMs, index) => Math.min(ageMs, byBackup[index] as number));
}

/**
 * Adds up the intervals between the restore points. The largest interval is capped at `MAX_NON_JUMP_INTERVAL_MS`,
 * because it may be a clock jump. Comparing two clocks would not detect that jump if the backup runs on the machine of
 * a single-member cluster.
 */
function agesFromIntervals(timesMs: readonly number[]): number[] {
  const agesMs: number[] = [];
  let [sumMs, maxMs] = [0, MAX_NON_JUMP_INTERVAL_MS];
  let laterMs = timesMs.at(-1) ?? 0;
  for (const timeMs of timesMs.toReversed()) {
    const intervalMs = Math.max(laterMs - timeMs, 0);
    sumMs += intervalMs;
    maxMs = Math.max(maxMs, intervalMs);
    agesMs.push(sumMs - maxMs + MAX_NON_JUMP_INTERVAL_MS);
    laterMs = timeMs;
  }
  return agesMs.reverse();
}

/**
 * Checks whether a point-in-time restore may wrongly omit entries, because cluster time was ahead of real time.
 *
 * @param restored the restore point, ending with the last entry that is to be restored.
 * @param nextTimeMs the time of the first entry that is omitted.
 * @param nowMs the local time, used as a reference in case the backup's clock was ahead too.
 * @returns a warning if the jump probably came after the target, or if the reference clock may be the skewed one.
 * @throws AeronError INVALID_ARGUMENT.
 */
export function checkClusterTime(
  points: readonly RestorePoint[],
  restored: RestorePoint,
  toMs: number,
  nextTimeMs: number,
  nowMs: number,
): MessageText | undefined {
  const { stopPosition } = restored.log;
  const laterPoints = points.filter(
    ({ incarnation, log }) => incarnation === restored.incarnation && log.stopPosition > stopPosition,
  );
  const reportedAheadMsOf = ({ timeAhead }: RestorePoint): number =>
    timeAhead !== undefined && timeAhead.endPosition > stopPosition ? timeAhead.aheadMs : 0;
  const [first] = laterPoints;
  const confirmedSkewedPoint = laterPoints.find(
    (point) => reportedAheadMsOf(point) > 0 || hasClusterTimeJumped(points, point),
  );
  const skewedPoint =
    confirmedSkewedPoint ??
    laterPoints.find(isAheadOfBackupClock) ??
    laterPoints.map((point) => ({ ...point, takenAtMs: nowMs })).find(isAheadOfBackupClock);
  if (first === undefined || skewedPoint === undefined) {
    return undefined;
  }
  const aheadMs = reportedAheadMsOf(skewedPoint) || aheadOfBackupClockMs(skewedPoint);
  const text = joinMessages(
    [
      withFields`entries written before --to=${timeText(toMs)} may have a later timestamp and be left out of the restore: point=${skewedPoint.id} aheadMs=${aheadMs}`,
      `If your --to value is in cluster time, use --to ${stopPosition}`,
      `If you read the value from a correct clock, use approximately --to ${timeText(toMs + aheadMs)}, or restore to the end of a restore point`,
    ],
    '. ',
  );
  // A jump leaves a gap between entry timestamps. A gap of half the skew already counts as a jump, because the skew may
  // come from several jumps.
  const hasJumpedLater = nextTimeMs - restored.timeMs < aheadMs / 2 && skewedPoint.timeMs - first.timeMs >= aheadMs / 2;
  if (confirmedSkewedPoint !== undefined && !hasJumpedLater) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`pass a log position to --to, because cluster time was ahead, and ${text}`,
    );
  }
  return withFields`warning: cluster time may have been ahead of real time, so ${text}`;
}

/** Whether cluster time is ahead of the backup machine's clock, which has not gone back since the two last agreed. */
function hasClusterTimeJumped(points: readonly RestorePoint[], point: RestorePoint): boolean {
  if (!isAheadOfBackupClock(point)) {
    return false;
  }
  const lastInSync = points.findLast((each) => each.id < point.id && !isAheadOfBackupClock(each));
  return lastInSync?.takenAtMs !== undefined && lastInSync.takenAtMs <= (point.takenAtMs ?? 0);
}

function isAheadOfBackupClock(point: PointTimes): boolean {
  return aheadOfBackupClockMs(point) >= MAX_SKEW_MS;
}

function aheadOfBackupClockMs({ timeMs, takenAtMs = timeMs }: PointTimes): number {
  return timeMs - takenAtMs;
}
