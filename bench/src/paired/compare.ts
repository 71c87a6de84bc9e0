// SPDX-License-Identifier: Apache-2.0
/**
 * `--paired`: all sides keep running, and take turns in short slices. The slices of one round meet the same
 * disturbances, so their ratio varies much less than that of separate runs.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Program } from '../contenders/program.ts';
import type { Options } from '../options.ts';
import { describeMachine } from '../report/machine.ts';
import { median } from '../report/samples.ts';
import { type PlannedWorkload, parseLink, planWorkloads } from './plan.ts';
import { pairedRatio, ratioText } from './ratio.ts';
import { otherSide, type Side, thisBuild } from './sides.ts';
import { type Link, type Measures, PAIRED_MEASURES, type Slice } from './workloads.ts';

const LABEL_WIDTH = 42;
const VALUE_WIDTH = 11;
const RATIO_WIDTH = 18;

/** @returns 1 if a workload failed. Slow results are not failures. */
export async function comparePaired(root: string, { only, paired, rounds }: Options): Promise<number> {
  const workloads = planWorkloads(only, paired);
  const first = thisBuild(root, paired.variables);
  const others = paired.against.map((name) => otherSide(root, name));
  console.log(describeMachine());
  console.log(`Medians of ${rounds} rounds. Each ratio is this build ÷ the other side, with its 95 % interval.`);
  let exitCode = 0;
  for (const workload of workloads) {
    const sides = others.filter(({ system }) => system === 'ours' || workload.peers.includes(system));
    if (sides.length > 0 || others.length === 0 || only.length > 0) {
      await compare(workload, [first, ...sides], rounds).catch((error: Error) => {
        console.error(`FAILED ${workload.name}: ${error.message}`);
        exitCode = 1;
      });
    }
  }
  return exitCode;
}

async function compare(workload: PlannedWorkload, sides: readonly Side[], rounds: number): Promise<void> {
  const head = sides.map((side, index): Cell => [side.name, index === 0 ? undefined : 'ratio']);
  console.log(`\n${lineOf(workload.name, head)}`);
  await measurePaired(workload, sides, rounds, print);
}

/** @param onResults gets the rounds of each side, for one size and load. */
export async function measurePaired(
  workload: PlannedWorkload,
  sides: readonly Side[],
  rounds: number,
  onResults: (slice: Slice, results: readonly Measures[][]) => void,
): Promise<void> {
  const { name, sizes, loads = [undefined], rows, warmUpMs, sliceMs, pauseMs } = workload;
  const links = workload.links?.map(parseLink) ?? [undefined];
  const slices = sizes.flatMap((size) =>
    loads.flatMap((load) => links.map((link): Slice => ({ size, load, link, rows, durationMs: sliceMs }))),
  );
  const programs: Program[] = [];
  try {
    // A side looks for free ports, so it starts only after the previous one has bound its own.
    for (const side of sides) {
      programs.push(new Program(side.command(name)));
      await programs.at(-1)?.ask('start');
    }
    for (const slice of slices) {
      await runRounds(programs, slice, Math.ceil(warmUpMs / sliceMs / slices.length), 0);
    }
    for (const slice of slices) {
      onResults(slice, await runRounds(programs, slice, rounds, pauseMs));
    }
  } finally {
    await Promise.all(programs.map((program) => program.stop()));
  }
}

/** Every other round runs backwards, so that no side is always first. @returns the results of each side. */
async function runRounds(
  programs: readonly Program[],
  slice: Slice,
  rounds: number,
  pauseMs: number,
): Promise<Measures[][]> {
  const turns = programs.map((program) => ({ program, results: [] as Measures[] }));
  for (let round = 0; round < rounds; round++) {
    await sleep(pauseMs);
    for (const { program, results } of round % 2 === 0 ? turns : turns.toReversed()) {
      results.push(await program.ask(slice));
    }
  }
  return turns.map(({ results }) => results);
}

function print({ size, load, link }: Slice, results: readonly Measures[][]): void {
  const loadText = load && ('inFlight' in load ? `, ${load.inFlight} in flight` : `, ${load.perSecond}/s`);
  const linkText = link && `, ${textOfLink(link)}`;
  for (const [key, unit] of Object.entries(PAIRED_MEASURES)) {
    const series = results.map((ofSide) => ofSide.flatMap((measures) => measures[key as keyof Measures] ?? []));
    const [own = []] = series;
    if (own.length > 0) {
      const cells = series.map(
        (values, index): Cell => [
          values.length === 0 ? '' : numberText(median(values)),
          index === 0 ? undefined : hasRatio(own, values) ? ratioText(pairedRatio(own, values)) : '',
        ],
      );
      console.log(lineOf(`  ${size === 'mixed' ? size : `${size} B`}${loadText ?? linkText ?? ''}: ${unit}`, cells));
    }
  }
}

export function textOfLink({ megabits, rttMs, queueMs, lossPercent, isShared }: Link): string {
  return `${megabits}/${rttMs}/${queueMs}${lossPercent > 0 ? `/${lossPercent}%` : ''}${isShared ? '/shared' : ''}`;
}

type Cell = readonly [value: string, ratio: string | undefined];

function lineOf(label: string, cells: readonly Cell[]): string {
  const texts = cells.map(([value, ratio]) => `${value.padStart(VALUE_WIDTH)}  ${ratio?.padEnd(RATIO_WIDTH) ?? ''}`);
  return `${label.padEnd(LABEL_WIDTH)}${texts.join('')}`.trimEnd();
}

/** TCP reports no retransmissions, and a stream may have none. */
function hasRatio(own: readonly number[], other: readonly number[]): boolean {
  return other.length > 0 && [...own, ...other].every((value) => value > 0);
}

function numberText(value: number): string {
  return value >= 100 ? value.toFixed(0) : value.toPrecision(3);
}
