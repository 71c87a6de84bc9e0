// SPDX-License-Identifier: Apache-2.0
/** Parses the command line. */
import { parseArgs } from 'node:util';
import { FULL, QUICK, type Scale } from './workloads/scale.ts';

export const HELP = `npm run bench -- [options]
  --quick         only the most telling workloads, briefly: within two minutes
  --headlines     only what docs/performance.md compares with Java Aeron
  --sweep         looks for cliffs over lengths of messages and numbers of streams; --only takes ways, such as udp or udp.length
  --overload      offers a typed service 0.5 to 10 times its capacity: answered calls, and the p99 of another client
  --tail          latency at fixed rates, with snapshots, beside NATS and Java Aeron; --only takes rows, such as cluster.typed or archive
  --phases        a topic server under full load: cold, warm and after a failover; --only takes 256 or KiB
  --distance      the same with a delay between the members, and the socket limits of a stock Linux; it needs root
  --restart       the longest call while a follower or the leader restarts, beside a bare program
  --seconds N     how long each run of --tail lasts (default 36), or each window of --phases and --distance (default 10)
  --only TEXT     only workloads of which a name, id or group contains one of these texts (several: separated by commas)
  --ours          leaves Java Aeron and the peers out
  --rounds N      how often each is measured
  --json FILE     also writes everything that was measured
  --record NAME   the same into bench/results/NAME.json, beside what other parts of the run put there; with --node into nodes/NAME.md
  --docs          measures nothing: writes the tables and charts of the docs from bench/results
  --chart FILE    measures nothing: draws the chart of the README from the results of --only everyday
  --node LIST     compares Node versions, such as 20,22,24,26, which are installed for it
  --micro [TEXT]  runs the micro-benchmarks of bench/micro, or those whose file name contains the text
  --list          names the workloads`;

export interface Options {
  readonly scale: Scale;
  readonly isQuick: boolean;
  readonly isHeadlines: boolean;
  readonly only: readonly string[];
  readonly isOursAlone: boolean;
  readonly json: string | undefined;
  readonly record: string | undefined;
  readonly node: readonly string[] | undefined;
  readonly micro: string | undefined;
  readonly chart: string | undefined;
  readonly seconds: number | undefined;
  readonly command:
    | 'run'
    | 'tail'
    | 'chart'
    | 'help'
    | 'list'
    | 'docs'
    | 'node'
    | 'micro'
    | 'sweep'
    | 'overload'
    | 'phases'
    | 'distance'
    | 'restart';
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
      record: { type: 'string' },
      chart: { type: 'string' },
      only: { type: 'string' },
      ours: { type: 'boolean', default: false },
      rounds: { type: 'string' },
      node: { type: 'string' },
      micro: { type: 'boolean', default: false },
      sweep: { type: 'boolean', default: false },
      overload: { type: 'boolean', default: false },
      tail: { type: 'boolean', default: false },
      phases: { type: 'boolean', default: false },
      distance: { type: 'boolean', default: false },
      restart: { type: 'boolean', default: false },
      seconds: { type: 'string' },
      docs: { type: 'boolean', default: false },
      list: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });
  if (positionals.length > (values.micro ? 1 : 0)) {
    throw new Error(`unexpected argument: ${positionals.at(-1)}`);
  }
  if (values.record !== undefined && !/^[\w.-]+$/.test(values.record)) {
    throw new Error(`--record must be a name of letters, digits, dots and dashes: ${values.record}`);
  }
  if (values.seconds !== undefined && !(values.tail || values.phases || values.distance)) {
    throw new Error(`--seconds needs --tail, --phases or --distance: ${values.seconds}`);
  }
  const base = values.quick ? QUICK : FULL;
  const flags = [
    'help',
    'list',
    'docs',
    'chart',
    'micro',
    'sweep',
    'overload',
    'tail',
    'phases',
    'distance',
    'restart',
  ] as const;
  const command = flags.find((flag) => values[flag]) ?? (values.node === undefined ? 'run' : 'node');
  return {
    scale: values.rounds === undefined ? base : { ...base, rounds: countOf('--rounds', values.rounds) },
    isQuick: values.quick,
    isHeadlines: values.headlines,
    only: listOf(values.only ?? ''),
    isOursAlone: values.ours,
    chart: values.chart,
    json: values.json,
    record: values.record,
    node: values.node === undefined ? undefined : listOf(values.node),
    micro: values.micro ? (positionals[0] ?? '') : undefined,
    seconds: values.seconds === undefined ? undefined : countOf('--seconds', values.seconds),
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
