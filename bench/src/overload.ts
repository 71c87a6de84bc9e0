// SPDX-License-Identifier: Apache-2.0
/**
 * `npm run bench -- --overload`: offers a typed service from half to ten times the calls that it can serve. Measures
 * its throughput, and the latency of another client's calls in the meantime.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ours } from './contenders/contender.ts';
import { Program } from './contenders/program.ts';
import type { Options } from './options.ts';
import { describeMachine } from './report/machine.ts';
import { namedValue } from './workloads/workload.ts';

const LOADS = [0.5, 0.75, 1, 1.5, 2, 5, 10];
/**
 * One member is enough, because the service is the bottleneck. The port is below the range from which the system
 * chooses.
 */
const PEER = 'localhost:19340';

interface OverloadPoint {
  /** The offered calls, as a multiple of the capacity. */
  readonly load: number;
  readonly responsesPerSecond: number;
  readonly lightP99Ms: number;
}

/** @returns the exit code. A call that fails ends the run. */
export async function overload({ isQuick }: Options): Promise<number> {
  console.log(describeMachine());
  for (const load of LOADS) {
    const point = await measure(load, isQuick ? 1500 : 6000);
    console.log(`load=${load} responsesPerSecond=${point.responsesPerSecond} lightP99Ms=${point.lightP99Ms}`);
  }
  return 0;
}

/** Each load gets a new member, so that none inherits a backlog. */
async function measure(load: number, windowMs: number): Promise<OverloadPoint> {
  const data = mkdtempSync(join(tmpdir(), 'aeron-bench-'));
  const member = new Program(ours.program('typed-member', { service: 'costly', self: PEER, peers: PEER, data }, {}));
  try {
    const result = await new Program(ours.program('overload-clients', { peers: PEER, load, windowMs }, {})).result();
    const rounded = (name: string): number => Number(namedValue(result, name).toPrecision(3));
    return { load, responsesPerSecond: rounded('responsesPerSecond'), lightP99Ms: rounded('lightP99Ms') };
  } finally {
    await member.stop();
    rmSync(data, { recursive: true, force: true });
  }
}
