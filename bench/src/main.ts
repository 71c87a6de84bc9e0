// SPDX-License-Identifier: Apache-2.0
/** `npm run bench`: see `--help`. bench/README.md explains what is measured and how. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { JAVA, javaContender } from './contenders/contender.ts';
import { writeDocs } from './docs-page.ts';
import { JAVA_AERON_VERSION, prepareJavaPrograms } from './java/maven.ts';
import { runMicro } from './micro-runner.ts';
import { compareNodes } from './node-versions.ts';
import { HELP, type Options, parseOptions } from './options.ts';
import { overload } from './overload.ts';
import { distance, phases } from './phases.ts';
import { writeEverydayChart } from './report/chart.ts';
import { describeMachine, machine } from './report/machine.ts';
import { mergeResults, type Results, readResults, writeResults } from './report/results.ts';
import { rowsOf } from './report/rows.ts';
import { Samples } from './report/samples.ts';
import { textTable } from './report/table.ts';
import { restart } from './restart.ts';
import { runAll } from './run.ts';
import { sweep } from './sweep.ts';
import { tail } from './tail.ts';
import { WORKLOADS } from './workloads/all.ts';
import { headlineWorkloads } from './workloads/headlines.ts';
import type { Workload } from './workloads/workload.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const COMMANDS = {
  help: () => say(HELP),
  list: () => say(WORKLOADS.flatMap(({ metrics }) => metrics.slice(0, 1).map(({ id }) => id)).join('\n')),
  docs: async () => say(`wrote ${(await writeDocs(ROOT)).join(', ')}`),
  chart: async ({ chart }: Options) => say(`wrote ${await writeEverydayChart(ROOT, readResults(chart ?? '').samples)}`),
  micro: ({ micro }: Options) => runMicro(ROOT, micro ?? ''),
  node: (options: Options) => compareNodes(ROOT, fileURLToPath(import.meta.url), options),
  sweep: (options: Options) => sweep(ROOT, options),
  overload: (options: Options) => overload(ROOT, options),
  tail: (options: Options) => tail(ROOT, options),
  phases: (options: Options) => phases(ROOT, options),
  distance: (options: Options) => distance(ROOT, options),
  restart: (options: Options) => restart(ROOT, options),
  run,
} as const satisfies Record<Options['command'], (options: Options) => number | Promise<number>>;

process.exitCode = await main();

async function main(): Promise<number> {
  try {
    const options = parseOptions(process.argv.slice(2));
    return await COMMANDS[options.command](options);
  } catch (error) {
    console.error((error as Error).message);
    return 2;
  }
}

function say(text: string): number {
  console.log(text);
  return 0;
}

/** @returns 1 if a workload failed. Slow results are not failures. */
async function run(options: Options): Promise<number> {
  const workloads = chosen(options);
  if (workloads.length === 0) {
    throw new Error(`--only matches no workload: ${options.only.join(',')}`);
  }
  const java = javaProgramsFor(options, workloads);
  const contender = javaContender(java);
  console.log(describeMachine());
  const info = {
    date: new Date().toISOString(),
    machine: machine(),
    scale: options.scale,
    java: 'missing' in java ? `not measured: ${java.missing}` : JAVA_AERON_VERSION,
  };
  console.log(`Compared with: ${JAVA} client and driver ${info.java}, measured turn by turn.`);
  const samples = new Samples();
  await runAll({ workloads, scale: options.scale, java: contender, withPeers: !options.isOursAlone }, samples);
  console.log(`\n${textTable(rowsOf(workloads, samples), contender !== undefined)}`);
  write(options, { info, samples });
  return samples.hasFailures ? 1 : 0;
}

function javaProgramsFor(
  { isOursAlone }: Options,
  workloads: readonly Workload[],
): ReturnType<typeof prepareJavaPrograms> {
  if (isOursAlone) {
    return { missing: 'it was left out by --ours' };
  }
  return workloads.every(({ isOursOnly }) => isOursOnly) ? { missing: 'no workload uses it' } : prepareJavaPrograms();
}

function write({ json, record }: Options, results: Results): void {
  if (json !== undefined) {
    writeResults(json, results);
  }
  if (record !== undefined) {
    mergeResults(join(ROOT, 'bench', 'results', `${record}.json`), results);
  }
}

function chosen({ only, isQuick, isHeadlines }: Options): readonly Workload[] {
  return (isHeadlines ? headlineWorkloads() : WORKLOADS).filter(
    (workload) =>
      (!isQuick || workload.isQuick || only.length > 0) &&
      (only.length === 0 || only.some((text) => matches(workload, text))),
  );
}

function matches({ group, metrics }: Workload, text: string): boolean {
  return group.includes(text) || metrics.some(({ id, name }) => id.includes(text) || name.includes(text));
}
