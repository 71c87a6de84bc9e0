// SPDX-License-Identifier: Apache-2.0
/** Runs programs/simulated-calls.ts under callgrind. bench/README.md#counting-instructions explains the method. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ours } from '../contenders/contender.ts';
import type { CallKind } from './loads.ts';
import { COLLECTOR, type Profile, profileOf, totalOf } from './profile.ts';

const CALLGRIND_OPTIONS = [
  '--quiet',
  '--tool=callgrind',
  // V8 tells valgrind when it changes code.
  '--smc-check=none',
  '--dump-before=uv_loadavg',
  '--dump-line=no',
  '--compress-strings=no',
];

/** With these, V8 works on one thread, and makes no decision based on time or randomness. */
const DETERMINISTIC_FLAGS = [
  '--predictable',
  '--hash-seed=1',
  '--random-seed=1',
  '--no-memory-reducer',
  '--no-incremental-marking',
  '--min-semi-space-size=16',
  '--max-semi-space-size=16',
];

/** With these, two seconds of calls leave the code as optimised as minutes of them do in a real member. */
const FAST_WARM_UP_FLAGS = [
  '--no-maglev',
  '--invocation-count-for-turbofan=150',
  // The growing files of the simulation would cause full collections, which discard optimised code.
  '--external-memory-accounted-in-global-limit',
  '--initial-old-space-size=3072',
];

/** Valgrind counts `rep stosb` and `rep movsb` once for each byte. With this, glibc does not use them. */
const GLIBC_TUNABLES = 'glibc.cpu.x86_rep_stosb_threshold=0x7fffffff:glibc.cpu.x86_rep_movsb_threshold=0x7fffffff';

/** @returns the instructions of all calls in the window. */
export function countCalls(kind: CallKind): Profile {
  return inDirectory((directory) => {
    const { dump, pid } = run(
      directory,
      kind,
      [
        '--instr-atstart=no',
        '--zero-before=uv_uptime',
        // This charges V8's built-in functions to their callers, so that those of the simulation can be left out.
        '--fn-skip=Builtins_*',
        `--separate-callers40=${COLLECTOR}*`,
      ],
      [
        ...FAST_WARM_UP_FLAGS,
        // Without this option, V8 runs nameless copies of its built-in functions, which `--fn-skip` would miss.
        '--no-short-builtin-calls',
        '--perf-basic-prof',
        `--perf-basic-prof-path=${directory}`,
        `--logfile=${join(directory, 'v8.log')}`,
        '--no-logfile-per-isolate',
      ],
    );
    return profileOf(dump, readFileSync(join(directory, `perf-${pid}.map`), 'utf8'));
  });
}

/** @returns all instructions from the start of Node until a single member has responded to its first call. */
export function countStart(): number {
  return inDirectory((directory) => totalOf(run(directory, 'start', [], []).dump));
}

function run(directory: string, kind: string, callgrindOptions: readonly string[], nodeOptions: readonly string[]) {
  const [vgdbPrefix, output] = [join(directory, 'vgdb'), join(directory, 'counts')];
  const { command, args } = ours.program('simulated-calls', { kind, vgdbPrefix }, {});
  const { status, signal, stderr, pid } = spawnSync(
    'valgrind',
    [
      ...[...CALLGRIND_OPTIONS, ...callgrindOptions, `--vgdb-prefix=${vgdbPrefix}`, `--callgrind-out-file=${output}`],
      ...[command, ...DETERMINISTIC_FLAGS, ...nodeOptions, ...args],
    ],
    { encoding: 'utf8', stdio: ['ignore', 'ignore', 'pipe'], env: { ...process.env, GLIBC_TUNABLES } },
  );
  if (status !== 0) {
    throw new Error(`the count has failed: kind=${kind} status=${status ?? signal}\n${stderr}`);
  }
  return { dump: readFileSync(`${output}.1`, 'utf8'), pid };
}

function inDirectory<T>(use: (directory: string) => T): T {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-bench-'));
  try {
    return use(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
