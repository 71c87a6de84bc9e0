// SPDX-License-Identifier: Apache-2.0
/** `npm run bench`: see `--help`. bench/README.md explains what is measured and how. */

import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { JAVA_AERON_VERSION } from '../../tests/support/maven.ts';
import { JAVA, javaContender } from './contenders/contender.ts';
import { count } from './counts/count.ts';
import { curves } from './curves.ts';
import { measureHeadlines } from './headlines/measure.ts';
import { writeDocs } from './headlines/publish.ts';
import { prepareJavaPrograms } from './java/maven.ts';
import { runMicro } from './micro-runner.ts';
import { HELP, type Options, parseOptions } from './options.ts';
import { overload } from './overload.ts';
import { comparePaired } from './paired/compare.ts';
import { describeMachine, machine } from './report/machine.ts';
import { rowsOf } from './report/rows.ts';
import { Samples } from './report/samples.ts';
import { textTable } from './report/table.ts';
import { restart } from './restart.ts';
import { runAll } from './run.ts';
import { sweep } from './sweep.ts';
import { WORKLOADS } from './workloads/all.ts';
import type { Workload } from './workloads/workload.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const COMMANDS = {
  help: () => say(HELP),
  list: () => say(WORKLOADS.flatMap(({ metrics }) => metrics.slice(0, 1).map(({ id }) => id)).join('\n')),
  docs: async () => say(`wrote ${(await writeDocs(ROOT)).join(', ')}`),
  headlines: (options: Options) => measureHeadlines(ROOT, options),
  micro: ({ micro }: Options) => runMicro(ROOT, micro ?? ''),
  paired: (options: Options) => comparePaired(ROOT, options),
  sweep,
  curves,
  overload,
  restart,
  count: (options: Options) => count(ROOT, options),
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
  if (options.json !== undefined) {
    writeFileSync(options.json, `${JSON.stringify({ ...info, samples }, undefined, 1)}\n`);
  }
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

function chosen({ only, isQuick }: Options): readonly Workload[] {
  return WORKLOADS.filter(
    (workload) =>
      (!isQuick || workload.isQuick || only.length > 0) &&
      (only.length === 0 || only.some((text) => matches(workload, text))),
  );
}

function matches({ group, metrics }: Workload, text: string): boolean {
  return group.includes(text) || metrics.some(({ id, name }) => id.includes(text) || name.includes(text));
}
