// SPDX-License-Identifier: Apache-2.0
/** Parses the command line. */
import { parseArgs } from 'node:util';
import { BASELINE_PATH } from './counts/baseline.ts';
import { MIN_ROUNDS, RECORD_PATH } from './headlines/record.ts';
import type { PairedOptions } from './paired/plan.ts';
import { PAIRED_PEERS, PAIRED_WORKLOADS } from './paired/workloads.ts';

const PAIRED_ROUNDS = 8;

export const HELP = `npm run bench -- [options]
  --headlines     all figures of docs/performance.md, in five rounds; --only takes jobs, such as replicated.typed
  --quick         with --headlines: one brief round, which only shows that each job runs
  --record        with --headlines: saves each measurement in ${RECORD_PATH}, and skips those that are there; with --count: saves the baseline
  --paired        compares this build with others or with peers, in alternating slices; see below
  --sweep         times each interface at a usual size and ten times that, and fails on superlinear growth; --only takes rows, such as archive or ipc.backlog
  --count         counts instructions with valgrind, and fails if they exceed ${BASELINE_PATH}; --only takes raw, typed, publish, start or kernel
  --profile       with --count: also lists the functions that the instructions belong to
  --rounds N      how often each is measured
  --docs          measures nothing: writes docs/performance.md and the charts of the README from that record
  --micro [TEXT]  runs the micro-benchmarks of bench/micro, or those whose file name contains the text

With --paired:
  --against LIST  directories of built checkouts, and peers: ${PAIRED_PEERS.join(', ')}
  --only LIST     ${Object.keys(PAIRED_WORKLOADS).join(', ')}
  --sizes LIST    message lengths, such as 32,mixed,2k; mixed is 40 to 3,000 bytes
  --loads LIST    for workloads with calls: calls in flight or per second, such as 1,200,2000/s
  --links LIST    for the bottleneck: Mbit/s, round trip and queue in ms, such as 100/30/20,100/30/50/1%,20/30/50/shared
  --rows N        for workloads with much state: the number of rows or messages, up to 128 MiB of them
  --rounds N      slices of each side for each size and load; the default is ${PAIRED_ROUNDS}
  --slice MS      the duration of a slice
  --pause MS      a pause before each round, which turns the slices into bursts
  --warm-up MS    the load on each side before the first round
  --env NAME=VALUE  a variable for the processes of this build only; can be repeated`;

const COMMAND_FLAGS = ['help', 'docs', 'headlines', 'paired', 'micro', 'sweep', 'count'] as const;
const PAIRED_FLAGS = ['against', 'sizes', 'loads', 'links', 'rows', 'slice', 'pause', 'warm-up', 'env'] as const;

export interface Options {
  readonly rounds: number;
  readonly isQuick: boolean;
  readonly only: readonly string[];
  readonly isRecorded: boolean;
  readonly isProfiled: boolean;
  readonly micro: string | undefined;
  readonly paired: PairedOptions;
  readonly command: (typeof COMMAND_FLAGS)[number];
}

/** @throws Error with the name of the invalid option. */
export function parseOptions(args: readonly string[]): Options {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      quick: { type: 'boolean', default: false },
      headlines: { type: 'boolean', default: false },
      record: { type: 'boolean', default: false },
      only: { type: 'string' },
      rounds: { type: 'string' },
      micro: { type: 'boolean', default: false },
      paired: { type: 'boolean', default: false },
      against: { type: 'string' },
      sizes: { type: 'string' },
      loads: { type: 'string' },
      links: { type: 'string' },
      rows: { type: 'string' },
      slice: { type: 'string' },
      pause: { type: 'string' },
      'warm-up': { type: 'string' },
      env: { type: 'string', multiple: true },
      sweep: { type: 'boolean', default: false },
      count: { type: 'boolean', default: false },
      profile: { type: 'boolean', default: false },
      docs: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });
  if (positionals.length > (values.micro ? 1 : 0)) {
    throw new Error(`unexpected argument: ${positionals.at(-1)}`);
  }
  if (values.record && !values.headlines && !values.count) {
    throw new Error('--record needs --headlines or --count');
  }
  const misplaced = PAIRED_FLAGS.find((flag) => values[flag] !== undefined && !values.paired);
  if (misplaced !== undefined) {
    throw new Error(`--${misplaced} needs --paired`);
  }
  const command = COMMAND_FLAGS.find((flag) => values[flag]);
  if (command === undefined) {
    throw new Error(`choose what to run: ${COMMAND_FLAGS.map((flag) => `--${flag}`).join(', ')}`);
  }
  const rounds = values.quick ? 1 : values.paired ? PAIRED_ROUNDS : MIN_ROUNDS;
  return {
    rounds: values.rounds === undefined ? rounds : countOf('--rounds', values.rounds),
    isQuick: values.quick,
    only: listOf(values.only ?? ''),
    isRecorded: values.record,
    isProfiled: values.profile,
    micro: values.micro ? (positionals[0] ?? '') : undefined,
    paired: {
      against: listOf(values.against ?? ''),
      sizes: values.sizes?.split(','),
      loads: values.loads?.split(','),
      links: values.links?.split(','),
      rows: values.rows === undefined ? undefined : countOf('--rows', values.rows),
      sliceMs: values.slice === undefined ? undefined : countOf('--slice', values.slice),
      pauseMs: values.pause === undefined ? undefined : countOf('--pause', values.pause, 0),
      warmUpMs: values['warm-up'] === undefined ? undefined : countOf('--warm-up', values['warm-up'], 0),
      variables: values.env ?? [],
    },
    command,
  };
}

function listOf(text: string): string[] {
  return text.split(',').filter((part) => part !== '');
}

function countOf(option: string, text: string, min = 1): number {
  const count = Number(text);
  if (!Number.isInteger(count) || count < min) {
    throw new Error(`${option} must be a whole number from ${min}: ${text}`);
  }
  return count;
}
