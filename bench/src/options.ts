// SPDX-License-Identifier: Apache-2.0
/** Parses the command line. */
import { parseArgs } from 'node:util';
import { BASELINE_PATH } from './counts/baseline.ts';
import { MIN_ROUNDS, RECORD_PATH } from './headlines/record.ts';
import { FULL, QUICK, type Scale } from './workloads/scale.ts';

export const HELP = `npm run bench -- [options]
  --quick         only the most telling workloads, briefly: within two minutes
  --headlines     all figures of docs/performance.md, in five rounds; --only takes jobs, such as replicated.typed
  --record        with --headlines: saves each measurement in ${RECORD_PATH}, and skips those that are there; with --count: saves the baseline
  --sweep         looks for cliffs over lengths of messages and numbers of streams; --only takes ways, such as udp or udp.length
  --overload      offers a typed service 0.5 to 10 times its capacity: answered calls, and the p99 of another client
  --restart       the longest call while a follower or the leader restarts, beside a bare program
  --count         counts instructions with valgrind, and fails if they exceed ${BASELINE_PATH}; --only takes raw, typed, publish, start or kernel
  --profile       with --count: also lists the functions that the instructions belong to
  --only TEXT     only workloads of which a name, id or group contains one of these texts (several: separated by commas)
  --ours          leaves Java Aeron and the peers out
  --rounds N      how often each is measured
  --json FILE     also writes everything that was measured
  --docs          measures nothing: writes docs/performance.md and the charts of the README from that record
  --micro [TEXT]  runs the micro-benchmarks of bench/micro, or those whose file name contains the text
  --list          names the workloads`;

const COMMAND_FLAGS = ['help', 'list', 'docs', 'headlines', 'micro', 'sweep', 'overload', 'restart', 'count'] as const;

export interface Options {
  readonly scale: Scale;
  readonly isQuick: boolean;
  readonly only: readonly string[];
  readonly isOursAlone: boolean;
  readonly json: string | undefined;
  readonly isRecorded: boolean;
  readonly isProfiled: boolean;
  readonly micro: string | undefined;
  readonly command: (typeof COMMAND_FLAGS)[number] | 'run';
}

/** @throws Error with the name of the invalid option. */
export function parseOptions(args: readonly string[]): Options {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      quick: { type: 'boolean', default: false },
      headlines: { type: 'boolean', default: false },
      json: { type: 'string' },
      record: { type: 'boolean', default: false },
      only: { type: 'string' },
      ours: { type: 'boolean', default: false },
      rounds: { type: 'string' },
      micro: { type: 'boolean', default: false },
      sweep: { type: 'boolean', default: false },
      overload: { type: 'boolean', default: false },
      restart: { type: 'boolean', default: false },
      count: { type: 'boolean', default: false },
      profile: { type: 'boolean', default: false },
      docs: { type: 'boolean', default: false },
      list: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });
  if (positionals.length > (values.micro ? 1 : 0)) {
    throw new Error(`unexpected argument: ${positionals.at(-1)}`);
  }
  if (values.record && !values.headlines && !values.count) {
    throw new Error('--record needs --headlines or --count');
  }
  const base = values.quick ? QUICK : { ...FULL, ...(values.headlines && { rounds: MIN_ROUNDS }) };
  const command = COMMAND_FLAGS.find((flag) => values[flag]) ?? 'run';
  return {
    scale: values.rounds === undefined ? base : { ...base, rounds: countOf('--rounds', values.rounds) },
    isQuick: values.quick,
    only: listOf(values.only ?? ''),
    isOursAlone: values.ours,
    json: values.json,
    isRecorded: values.record,
    isProfiled: values.profile,
    micro: values.micro ? (positionals[0] ?? '') : undefined,
    command,
  };
}

function listOf(text: string): string[] {
  return text.split(',').filter((part) => part !== '');
}

function countOf(option: string, text: string): number {
  const count = Number(text);
  if (!Number.isInteger(count) || count < 1) {
    throw new Error(`${option} must be a whole number above 0: ${text}`);
  }
  return count;
}
