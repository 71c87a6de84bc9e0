// SPDX-License-Identifier: Apache-2.0
/** `npm run bench -- --count`: see bench/README.md#counting-instructions. */
import { spawnSync } from 'node:child_process';
import type { Options } from '../options.ts';
import { countCalls, countStart } from './instructions.ts';
import { type CallKind, LOADS } from './loads.ts';
import { LEFT_OUT } from './profile.ts';

const KINDS = [...Object.keys(LOADS), 'start'];
/** A profile shows the functions that have at least this share of a count. */
const SHOWN_SHARE = 0.0005;

export function count({ only, isProfiled }: Options): number {
  const unknown = only.find((kind) => !KINDS.includes(kind));
  if (unknown !== undefined) {
    throw new Error(`with --count, --only takes ${KINDS.join(', ')}: ${unknown}`);
  }
  if (spawnSync('valgrind', ['--version']).status !== 0) {
    throw new Error('--count needs valgrind on the PATH. On Debian and Ubuntu, run: apt-get install valgrind');
  }
  for (const kind of only.length === 0 ? KINDS : only) {
    if (kind === 'start') {
      console.log(`start: ${shown(countStart())} instructions`);
    } else {
      reportCalls(kind as CallKind, isProfiled);
    }
  }
  return 0;
}

/** @returns the instructions for each call. */
function reportCalls(kind: CallKind, isProfiled: boolean): number {
  const profile = countCalls(kind);
  const callCount = LOADS[kind].callsPerMs * LOADS[kind].windowMs;
  const leftOut = LEFT_OUT.map((part) => `${part} ${shown(profile[part] / callCount)}`).join(', ');
  console.log(`${kind}: ${shown(profile.counted / callCount)} instructions for each call (left out: ${leftOut})`);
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
