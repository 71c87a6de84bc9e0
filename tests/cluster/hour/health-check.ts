// SPDX-License-Identifier: Apache-2.0
/** Decides whether a long run was healthy: its figures have levelled off, and it has printed nothing alarming. */

/**
 * From the middle third of a run to the last one, a median may grow by `factor`, or by `slack` if that is more.
 *
 * - The memory is that without the young generations. V8 may double them at any time until they reach their limit,
 *   also if nothing leaks. An object that leaks leaves them at its second collection.
 * - A member opens about 20 files of topics between two snapshots. A restarted member starts with those that it needs
 *   for the log since the last snapshot, so its count depends on the moment of the restart. Only a process that runs
 *   through both thirds can show a leak by this comparison.
 */
export const MEASURES = {
  memory: { label: 'memory without mapped files, MiB', factor: 1.1, slack: 10 },
  resident: { label: 'memory with mapped files, MiB', factor: 1.1, slack: 10 },
  young: { label: 'young generations, MiB', factor: 1, slack: Number.POSITIVE_INFINITY },
  descriptors: { label: 'open descriptors', factor: 1, slack: 4 },
  restartedDescriptors: { label: 'open descriptors, with restarts', factor: 1, slack: 20 },
  disk: { label: 'disk, MiB', factor: 1.15, slack: 0 },
  p99: { label: 'p99 of a publish, ms', factor: 1.5, slack: 5 },
} as const;

export interface Point {
  readonly measure: keyof typeof MEASURES;
  readonly name: string;
  readonly minute: number;
  readonly value: number;
}

export interface Line {
  readonly name: string;
  readonly minute: number;
  readonly text: string;
}

export interface Restart {
  readonly name: string;
  readonly minute: number;
  readonly isKill: boolean;
}

/** For this long after a kill, warnings are expected. That does not apply to a planned restart. */
const RESTART_MINUTES = 0.75;
const STACK = / {4}at /;
const PAUSE = /(member|service) \d paused for /;
/** Eight processes share the machine, so a rare pause is real. Frequent ones are a fault, or a false alarm. */
const MAX_PAUSES_PER_MINUTE = 1;
/** Each other line counts as a warning, also one that is not a log message. */
const ROUTINE = [/^\S+ INFO /, PAUSE];

/** The first third is left out, because caches, logs and retention fill up in it. */
export function trendsOf(points: readonly Point[], minutes: number): { text: string; isStable: boolean }[] {
  const curves = new Map(points.map((point) => [`${point.measure} ${point.name}`, point]));
  return [...curves.values()].map(({ measure, name }) => {
    const medianIn = (third: number): number => {
      const values = points
        .filter((point) => point.measure === measure && point.name === name)
        .filter(({ minute }) => Math.floor((3 * minute) / minutes) === third)
        .map(({ value }) => value);
      return values.sort((a, b) => a - b)[values.length >> 1] ?? Number.NaN;
    };
    const [middle, last] = [medianIn(1), medianIn(2)];
    const { label, factor, slack } = MEASURES[measure];
    return {
      text: `${name}: ${label}: middleThird=${Math.round(middle)} lastThird=${Math.round(last)}`,
      isStable: last <= Math.max(factor * middle, middle + slack),
    };
  });
}

/** @returns each line of a stack, and each warning that no restart explains. */
export function alarmingLines(lines: readonly Line[], restarts: readonly Restart[]): Line[] {
  const explains = (restart: Restart, { minute }: Line): boolean =>
    minute >= restart.minute && minute < restart.minute + RESTART_MINUTES && restart.isKill;
  return lines
    .filter(({ text }) => !ROUTINE.some((pattern) => pattern.test(text)))
    .filter((line) => STACK.test(line.text) || !restarts.some((restart) => explains(restart, line)));
}

/** Counts the pauses after the first minute, in which all processes start and compile concurrently. */
export function pausesOf(lines: readonly Line[], minutes: number): { count: number; areRare: boolean } {
  const count = lines
    .filter(({ minute, text }) => minute >= 1 && PAUSE.test(text))
    .reduce((sum, { text }) => sum + Number(/ count=(\d+)/.exec(text)?.[1] ?? 1), 0);
  return { count, areRare: count <= MAX_PAUSES_PER_MINUTE * minutes };
}
