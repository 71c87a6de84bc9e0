// SPDX-License-Identifier: Apache-2.0
/**
 * `npm run sim`: simulates whole systems seed by seed, or fuzzes. Prints its progress, how much it ran, and how to
 * reproduce a failure.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { type FuzzBudget, fuzz } from './fuzz/fuzz.ts';
import { runSeeds, type SeedRange, type SeedTotals } from './run-seeds.ts';
import { SCENARIOS } from './scenarios.ts';
import { SeedWorker, serveSeeds } from './seed-worker.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const PROGRESS_INTERVAL_MS = 5000;
/** Beside the bundle that runs. */
const FAILURE_DIRECTORY = join(dirname(process.argv[1] as string), 'failures');
const DEFAULT_MINUTES = '1';

const USAGE = `usage: npm run sim -- [--scenario NAME] [--minutes N | --seeds N] [--first S] [--workers N] [--built]
       npm run sim -- --scenario NAME --seed S
       npm run sim -- --fuzz-minutes N | --fuzz N [--first S]

  --scenario NAME    ${Object.keys(SCENARIOS).join(', ')} or all (default)
  --except NAMES     leave out these scenarios, separated by commas
  --minutes N        run new seeds for this time, divided among the scenarios (default: ${DEFAULT_MINUTES})
  --seeds N          run this number of seeds for each scenario
  --first S          first seed, or 'random' (default: 1)
  --workers N        number of processes that run seeds (default: 1)
  --built            the scenarios of whole nodes run on the built packages instead of the sources
  --seed S           run only this seed, and print all of its failure
  --fuzz-minutes N   instead, send mutated and random frames and commands for this time
  --fuzz N           instead, send this number of mutated and random frames and commands`;

interface Options {
  readonly scenarios: readonly string[];
  /** 0: this process runs the seeds, which suits a debugger. */
  readonly workerCount: number;
  readonly seeds: SeedRange;
  readonly fuzz: FuzzBudget | undefined;
}

if (process.argv[2] === '--serve') {
  serveSeeds();
} else {
  process.exitCode = await main(process.argv.slice(2));
}

async function main(args: string[]): Promise<number> {
  const options = parse(args);
  if (options === undefined) {
    console.error(USAGE);
    return 2;
  }
  if (options.fuzz !== undefined) {
    return runFuzz(options.seeds.first, options.fuzz);
  }
  let failures = 0;
  for (const scenario of options.scenarios) {
    failures += await runScenario(scenario, options);
  }
  return failures === 0 ? 0 : 1;
}

/** @returns undefined if the arguments are invalid. */
function parse(args: string[]): Options | undefined {
  try {
    const { values } = parseArgs({
      args,
      options: {
        scenario: { type: 'string', default: 'all' },
        except: { type: 'string' },
        minutes: { type: 'string' },
        seeds: { type: 'string' },
        first: { type: 'string' },
        workers: { type: 'string', default: '1' },
        built: { type: 'boolean' },
        seed: { type: 'string' },
        'fuzz-minutes': { type: 'string' },
        fuzz: { type: 'string' },
      },
    });
    const chosen = values.scenario === 'all' ? Object.keys(SCENARIOS) : [values.scenario];
    const except = values.except?.split(',') ?? [];
    const scenarios = chosen.filter((name) => !except.includes(name));
    if (scenarios.length === 0 || ![chosen, except].flat().every((name) => Object.hasOwn(SCENARIOS, name))) {
      return undefined;
    }
    const first = values.first === 'random' ? Date.now() : wholeNumber(values.seed ?? values.first ?? '1');
    const fuzzMinutes = values['fuzz-minutes'];
    const isFuzz = fuzzMinutes !== undefined || values.fuzz !== undefined;
    const count = values.seed === undefined ? wholeNumber(values.seeds ?? '1') : 1;
    const minutes = values.seed === undefined && values.seeds === undefined ? (values.minutes ?? DEFAULT_MINUTES) : '0';
    return {
      scenarios,
      workerCount: values.seed === undefined ? wholeNumber(values.workers) : 0,
      seeds: { first, count, budgetMs: (duration(minutes) * MINUTE_MS) / scenarios.length },
      fuzz: isFuzz
        ? { count: wholeNumber(values.fuzz ?? '1'), budgetMs: duration(fuzzMinutes ?? '0') * MINUTE_MS }
        : undefined,
    };
  } catch (error) {
    console.error((error as Error).message);
    return undefined;
  }
}

function wholeNumber(text: string): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value) || value < 1) {
    throw new RangeError(`not a whole number above 0: ${text}`);
  }
  return value;
}

function duration(minutes: string): number {
  const value = Number(minutes);
  if (!(value >= 0 && value < Number.POSITIVE_INFINITY)) {
    throw new RangeError(`not a number of minutes: ${minutes}`);
  }
  return value;
}

/** @returns the exit code. */
async function runFuzz(first: number, budget: FuzzBudget): Promise<number> {
  const startMs = Date.now();
  const shows = progressTimer();
  try {
    const { count, rounds, grownBy } = await fuzz(first, budget, (done) => {
      if (shows()) {
        console.log(`fuzz: ${done} frames and commands in ${secondsSince(startMs)} s`);
      }
    });
    console.log(
      `fuzz: ${count} frames and commands with ${rounds} seeds from ${first} in ${secondsSince(startMs)} s, ` +
        `memory grew by ${grownBy} bytes`,
    );
    return 0;
  } catch (error) {
    console.error(`fuzz: ${(error as Error).message}`);
    return 1;
  }
}

/** @returns how many seeds failed. */
async function runScenario(scenario: string, { seeds: range, workerCount }: Options): Promise<number> {
  const startMs = Date.now();
  const shows = progressTimer();
  let shownCount = 0;
  const onSeed = ({ seedCount, failures }: SeedTotals): void => {
    for (const { seed, message } of failures.slice(shownCount)) {
      console.error(workerCount === 0 ? message : storeFailure(`${scenario}-${seed}.txt`, message));
    }
    shownCount = failures.length;
    if (shows()) {
      console.log(`${scenario}: ${seedCount} seeds, ${failures.length} failed`);
    }
  };
  const workers = Array.from({ length: workerCount }, () => new SeedWorker());
  const runners = workers.map((worker) => worker.run.bind(worker));
  const totals = await runSeeds(scenario, range, onSeed, workerCount === 0 ? undefined : runners);
  for (const worker of workers) {
    worker.close();
  }
  const { seedCount, failures, messages, checkedLength, virtualMs, actions } = totals;
  console.log(`${scenario}: ${[...actions].map(([name, times]) => `${name} ${times}`).join(', ')}`);
  console.log(
    `${scenario}: ${seedCount - failures.length} of ${seedCount} seeds from ${range.first} passed in ` +
      `${secondsSince(startMs)} s: ${messages} messages, ${checkedLength} bytes checked, ` +
      `${(virtualMs / HOUR_MS).toFixed(1)} hours of virtual time`,
  );
  if (failures.length > 0) {
    console.log(`${scenario}: failed seeds: ${failures.map(({ seed }) => seed).join(' ')}`);
  }
  return failures.length;
}

/** @returns the first line of the report, and where the rest is. */
function storeFailure(name: string, report: string): string {
  const path = join(FAILURE_DIRECTORY, name);
  mkdirSync(FAILURE_DIRECTORY, { recursive: true });
  writeFileSync(path, `${report}\n`);
  return `${report.split('\n', 1)[0]}\n  see ${path}`;
}

function secondsSince(startMs: number): string {
  return ((Date.now() - startMs) / 1000).toFixed(1);
}

/** Returns true at most once per interval. */
function progressTimer(): () => boolean {
  let shownMs = Date.now();
  return () => {
    const isDue = Date.now() - shownMs > PROGRESS_INTERVAL_MS;
    shownMs = isDue ? Date.now() : shownMs;
    return isDue;
  };
}
