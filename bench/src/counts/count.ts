// SPDX-License-Identifier: Apache-2.0
/** `npm run bench -- --count`: see bench/README.md#counting-instructions. */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ours } from '../contenders/contender.ts';
import { namedValue, Program } from '../contenders/program.ts';
import type { Options } from '../options.ts';
import { BASELINE_PATH, type Counts, compare } from './baseline.ts';
import { countCalls, countStart } from './instructions.ts';
import { type CallKind, callCountIn, LOADS } from './loads.ts';
import { EXCLUDED } from './profile.ts';

const INSTRUCTION_KINDS = [...Object.keys(LOADS), 'start'];
const KINDS = [...INSTRUCTION_KINDS, 'kernel'];
/** A profile shows the functions that have at least this share of a count. */
const SHOWN_SHARE = 0.0005;

/** @returns 1 if a count has risen. @throws Error if a program is missing, or a run fails. */
export async function count(root: string, { only, isProfiled, isRecorded }: Options): Promise<number> {
  const unknown = only.find((kind) => !KINDS.includes(kind));
  if (unknown !== undefined) {
    throw new Error(`--count knows no such kind: only=${unknown}. The kinds are ${KINDS.join(', ')}`);
  }
  const chosen = only.length === 0 ? KINDS : only;
  const kinds = INSTRUCTION_KINDS.filter((kind) => chosen.includes(kind));
  if (isRecorded && kinds.length < INSTRUCTION_KINDS.length) {
    throw new Error(`--record writes the counts of all kinds, but --only leaves some out: only=${only}`);
  }
  if (kinds.length > 0) {
    requireProgram('valgrind');
  }
  if (chosen.includes('kernel')) {
    requireProgram('strace');
    await reportKernel();
  }

  const instructions = Object.fromEntries(
    kinds.map((kind) => [kind, kind === 'start' ? reportStart() : reportCalls(kind as CallKind, isProfiled)]),
  );
  const counts: Counts = { nodeVersion: process.versions.node, architecture: process.arch, instructions };
  const path = join(root, BASELINE_PATH);
  if (isRecorded) {
    writeFileSync(path, `${JSON.stringify(counts, undefined, 2)}\n`);
    return 0;
  }
  const { hasFailed, lines } = compare(counts, JSON.parse(readFileSync(path, 'utf8')));
  for (const line of lines) {
    console.log(line);
  }
  return hasFailed ? 1 : 0;
}

function requireProgram(name: string): void {
  if (spawnSync(name, ['--version']).status !== 0) {
    throw new Error(`--count needs Linux, and ${name} on the PATH. On Debian and Ubuntu, run: apt-get install ${name}`);
  }
}

/** These figures depend on the timing of real processes, so no baseline has them. */
async function reportKernel(): Promise<void> {
  const result = await new Program(ours.program('kernel-calls', {}, {})).result();
  const [total, wakeUps] = ['total', 'wakeUps'].map((name) => namedValue(result, name).toFixed(1));
  const mostFrequent = Object.entries(result)
    .filter(([name, perCall]) => name !== 'total' && name !== 'wakeUps' && perCall >= 1)
    .sort(([, a], [, b]) => b - a)
    .map(([name, perCall]) => `${name} ${perCall.toFixed(1)}`);
  console.log(`kernel: ${wakeUps} wake-ups and ${total} system calls for each call (${mostFrequent.join(', ')})`);
}

function reportStart(): number {
  const instructions = countStart();
  console.log(`start: ${shown(instructions)} instructions`);
  return instructions;
}

/** @returns the instructions for each call. */
function reportCalls(kind: CallKind, isProfiled: boolean): number {
  const profile = countCalls(kind);
  const callCount = callCountIn(LOADS[kind], LOADS[kind].windowMs);
  const excluded = EXCLUDED.map((part) => `${part} ${shown(profile[part] / callCount)}`).join(', ');
  console.log(`${kind}: ${shown(profile.counted / callCount)} instructions for each call (left out: ${excluded})`);
  for (const [name, cost] of isProfiled ? [...profile.functions].sort(([, a], [, b]) => b - a) : []) {
    if (cost >= SHOWN_SHARE * profile.counted) {
      console.log(`${shown(cost / callCount).padStart(10)}  ${name}`);
    }
  }
  return Math.round(profile.counted / callCount);
}

function shown(instructions: number): string {
  return Math.round(instructions).toLocaleString('en-US');
}
