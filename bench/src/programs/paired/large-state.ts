// SPDX-License-Identifier: Apache-2.0
/** The workloads of `--paired` with much state. Each slice times a snapshot, a restart and a repair. */
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterTool } from '@aeron/cluster';
import { freeAddress } from '../../../../tests/support/ports.ts';
import { processFootprint } from '../../../../tests/support/proc.ts';
import type { Command, Program } from '../../contenders/program.ts';
import type { Measures, Slice } from '../../paired/workloads.ts';
import { summarize } from '../everyday/call-times.ts';
import type { JobEnvironment } from '../everyday/job-environment.ts';
import { freeEndpoint } from '../everyday/our-jobs.ts';
import type { RunSlice } from './requests.ts';
import { connectState, meanLengthOf, type StateKind, stateRow, stateServer } from './state-servers.ts';

/** Large rows are fewer than `--rows`, so that they fit the default limits. */
const MAX_STATE_BYTES = 128 * 2 ** 20;
const CALL_PAUSE_MS = 5;
const READY_POLL_MS = 20;
const TOOL_OPTIONS = { print: () => undefined, timeoutNs: '10m' } as const;

interface Member {
  readonly directory: string;
  readonly health: string;
  readonly command: Command;
  program: Program;
}

export async function largeState(environment: JobEnvironment, kind: StateKind, memberCount: number): Promise<RunSlice> {
  let cluster: Awaited<ReturnType<typeof startFilled>> | undefined;
  return async (slice) => {
    if (cluster?.size !== slice.size) {
      await cluster?.stop();
      cluster = await startFilled(environment, kind, memberCount, slice);
    }
    const { members, call } = cluster;
    const tools = members.map(({ directory }) => new ClusterTool(`${directory}/cluster`, TOOL_OPTIONS));
    const leaderId = (await Promise.all(tools.map((tool) => tool.isLeader()))).indexOf(true);
    const member = members[(leaderId + 1) % memberCount] as Member;
    const quiet = await withCalls(call, () => sleep(slice.durationMs));
    const takeSnapshot = async (): Promise<void> => {
      if ((await tools[leaderId]?.run('snapshot')) !== 0) {
        throw new Error(`the snapshot failed: leaderId=${leaderId}`);
      }
    };
    // A sole member is timed without calls, and beside the time of JSON for the same rows.
    const load = memberCount === 1 ? undefined : call;
    const snapshot = await withCalls(load, takeSnapshot);
    await call();
    const stop = await withCalls(load, () => member.program.kill('SIGTERM'));
    const restart = await withCalls(load, () => startAgain(environment, member));
    const memoryMiB = processFootprint(member.program.pid).residentBytes / 2 ** 20;
    const common = { snapshotMs: snapshot.elapsedMs, stopMs: stop.elapsedMs, restartMs: restart.elapsedMs, memoryMiB };
    if (load === undefined) {
      return { ...common, ...timeJson(slice) };
    }
    await member.program.kill('SIGKILL');
    rmSync(member.directory, { recursive: true });
    const repair = await withCalls(load, () => startAgain(environment, member));
    const p50s = { snapshotP50Us: snapshot.p50Us, restartP50Us: restart.p50Us, repairP50Us: repair.p50Us };
    return { ...common, repairMs: repair.elapsedMs, p50Us: quiet.p50Us, ...p50s };
  };
}

async function startFilled(environment: JobEnvironment, kind: StateKind, memberCount: number, slice: Slice) {
  const addresses: string[] = [];
  while (addresses.length < memberCount) {
    addresses.push(await freeAddress());
  }
  const members: Member[] = [];
  for (const [id, self] of addresses.entries()) {
    const [directory, health] = [`${environment.disk}/${slice.size}-${id}`, await freeEndpoint()];
    const command = stateServer(kind, { self, members: addresses.join(), directory, health });
    members.push({ directory, health, command, program: environment.start(command) });
  }
  const { client, fill, call } = await connectState(kind, addresses);
  environment.own(client);
  await fill(rowCountOf(slice), slice.size);
  const stop = async (): Promise<void> => {
    await client.close();
    await Promise.all(members.map(({ program }) => program.stop()));
  };
  return { size: slice.size, members, call, stop };
}

function rowCountOf({ rows = 0, size }: Slice): number {
  return Math.min(rows, Math.floor(MAX_STATE_BYTES / meanLengthOf(size)));
}

async function startAgain(environment: JobEnvironment, member: Member): Promise<void> {
  member.program = environment.start(member.command);
  const isReady = () =>
    fetch(`http://${member.health}/ready`).then(
      (response) => response.text().then(() => response.ok),
      () => false, // it does not listen yet
    );
  while (!(await isReady())) {
    if (member.program.hasEnded) {
      throw new Error(member.program.errorOutput());
    }
    await sleep(READY_POLL_MS);
  }
}

/** Times a job, and the calls that are made one after the other meanwhile. */
async function withCalls(call: (() => Promise<unknown>) | undefined, job: () => Promise<unknown>) {
  const timesMs: number[] = [];
  const startMs = performance.now();
  let elapsedMs = 0;
  const makeCalls = async (): Promise<void> => {
    for (; call !== undefined && elapsedMs === 0; await sleep(CALL_PAUSE_MS)) {
      const sentMs = performance.now();
      await call();
      timesMs.push(performance.now() - sentMs);
    }
  };
  const onEnd = (): void => {
    elapsedMs = performance.now() - startMs;
  };
  await Promise.all([job().finally(onEnd), makeCalls()]);
  return { elapsedMs, p50Us: summarize(Float64Array.from(timesMs)).p50Us };
}

function timeJson(slice: Slice): Measures {
  const rows = new Map(Array.from({ length: rowCountOf(slice) }, (_, index) => stateRow(index, slice.size)));
  const startMs = performance.now();
  const text = JSON.stringify([...rows]);
  const parseStartMs = performance.now();
  void new Map(JSON.parse(text));
  return { stringifyMs: parseStartMs - startMs, parseMs: performance.now() - parseStartMs };
}
