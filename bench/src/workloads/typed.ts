// SPDX-License-Identifier: Apache-2.0
/** Three members of a typed service, with default settings and on a disk. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ours, type ProgramArguments, type ProgramName } from '../contenders/contender.ts';
import { type Command, Program } from '../contenders/program.ts';
import { totalOf } from '../function-calls.ts';
import { namedValue, type Workload } from './workload.ts';

/** Each member needs six consecutive ports. These are below the range from which the system chooses. */
const PEERS = ['localhost:19310', 'localhost:19320', 'localhost:19330'];
const peers = PEERS.join();

const pause: Workload = {
  group: 'Cluster',
  isOursOnly: true,
  metrics: [
    {
      id: 'cluster.pause',
      name: 'longest typed command during two snapshots of a million accounts',
      unit: 'ms',
      isHigherBetter: false,
      targets: { '': { atMost: 100 } },
    },
  ],
  run: ({ scale: { warmUpMs } }) =>
    withMembers(plainProgram, async (_directory, data) => {
      const result = await new Program(plainProgram('typed-pause', { peers, data, warmUpMs })).result();
      return { 'cluster.pause': namedValue(result, 'pauseMs') };
    }),
};

const functionCalls: Workload = {
  group: 'Cluster',
  isOursOnly: true,
  metrics: [
    {
      id: 'cluster.function-calls',
      name: 'function calls for one typed command, in three members and the client',
      unit: 'calls',
      isHigherBetter: false,
    },
  ],
  run: ({ scale: { warmUpMs, windowMs } }) =>
    withMembers(countedProgram, async (directory) => {
      const args = { peers, directory, warmUpMs, windowMs: 2 * windowMs };
      const result = await new Program(countedProgram('counted-client', args, directory)).result();
      const total = readdirSync(directory)
        .filter((name) => name.startsWith('counts-'))
        .reduce((sum, name) => sum + totalOf(JSON.parse(readFileSync(join(directory, name), 'utf8'))), 0);
      return { 'cluster.function-calls': total / namedValue(result, 'callCount') };
    }),
};

export const typed: readonly Workload[] = [pause, functionCalls];

function plainProgram(name: ProgramName, args: ProgramArguments): Command {
  return ours.program(name, args, {});
}

function countedProgram(name: ProgramName, args: ProgramArguments, directory: string): Command {
  const program = plainProgram(name, args);
  const counter = new URL(`count-calls.js?${new URLSearchParams({ directory })}`, import.meta.url);
  return { ...program, args: ['--import', counter.href, ...program.args] };
}

/** @param use gets a temporary directory, and the directories of the members in it, separated by commas. */
async function withMembers<T>(
  program: typeof countedProgram,
  use: (directory: string, data: string) => Promise<T>,
): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-bench-'));
  const data = PEERS.map((_, id) => join(directory, String(id)));
  const members = PEERS.map(
    (self, id) =>
      new Program(program('typed-member', { service: 'accounts', self, peers, data: data[id] as string }, directory)),
  );
  try {
    return await use(directory, data.join());
  } finally {
    await Promise.all(members.map((member) => member.stop()));
    rmSync(directory, { recursive: true, force: true });
  }
}
