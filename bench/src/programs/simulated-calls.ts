// SPDX-License-Identifier: Apache-2.0
/**
 * Calls simulated members in one thread, so that each run executes the same instructions. It runs under callgrind, see
 * counts/instructions.ts.
 */
import { execFileSync } from 'node:child_process';
import { loadavg, uptime } from 'node:os';
import { type SimulatedCluster, simulate } from '@aeron/cluster/testing';
import { topicService } from '@aeron/topics';
import { defineService, table } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { type CallKind, callCountIn, LOADS } from '../counts/loads.ts';
import { text } from './arguments.ts';
import { createService } from './cluster-service.ts';

/** As many datagrams as a real socket sends or receives in one batch. */
const RUN_LIMIT = 64;
const MAX_CALL_MS = 20;

/** The members differ from real ones only in their paths and in shorter terms and segments. */
const SIMULATION = {
  hasFixedOrder: true,
  observesServices: false,
  properties: {
    'aeron.term.buffer.length': '1m',
    'aeron.cluster.log.channel': 'aeron:udp?term-length=4m',
    'aeron.archive.segment.file.length': '16m',
  },
  prepare: ({ world }: SimulatedCluster) => {
    world.network.maxBatchSize = RUN_LIMIT;
  },
};

const echo = defineService({ version: 1, state: { last: table<Uint8Array, number>() } }).command(
  'echo',
  v.instance(Uint8Array),
  ({ state }, bytes) => {
    state.last.set(0, bytes);
    return bytes;
  },
);

let responseCount = 0;
const countResponse = (): void => void responseCount++;

function counted(response: Promise<unknown>): boolean {
  void response.then(countResponse);
  return true;
}

const runRaw = (kind: CallKind) =>
  simulate({ ...SIMULATION, service: createService }, async (cluster) => {
    const client = await cluster.connect();
    client.on('message', countResponse);
    await measure(kind, cluster, (message) => client.offer(message) > 0);
  });

const RUNS = {
  raw: () => runRaw('raw'),
  lone: () => runRaw('lone'),
  typed: () =>
    simulateService({ ...SIMULATION, service: echo }, async ({ cluster, connect }) => {
      const client = await connect();
      await measure('typed', cluster, (message) => counted(client.echo(message)));
    }),
  publish: () =>
    simulateService({ ...SIMULATION, service: topicService }, async ({ cluster, connect }) => {
      const topic = await (await connect()).topic('counted');
      await measure('publish', cluster, (message) => counted(topic.publish(message)));
    }),
  start: () =>
    simulateService({ ...SIMULATION, service: echo, nodes: 1 }, async ({ connect }) => {
      await (await connect()).echo(new Uint8Array(1));
      endCount();
    }),
};

await RUNS[text('kind') as keyof typeof RUNS]();

/**
 * The calls start at a fixed rate of virtual time, whether or not earlier ones have completed.
 *
 * @param call returns false under back pressure.
 */
async function measure(
  kind: CallKind,
  cluster: SimulatedCluster,
  call: (message: Uint8Array<ArrayBuffer>) => boolean,
): Promise<void> {
  const load = LOADS[kind];
  const { length, batchSize, intervalMs, warmUpMs, windowMs } = load;
  const message = Uint8Array.from({ length }, (_, index) => index);
  let callCount = 0;
  const callFor = async (durationMs: number): Promise<void> => {
    const endCallCount = callCount + callCountIn(load, durationMs);
    for (; callCount < endCallCount; await cluster.advance(intervalMs)) {
      for (let left = batchSize; left > 0 && callCount < endCallCount && call(message); left--) {
        callCount++;
      }
    }
  };

  // The first child process makes V8 discard optimised code, so that must happen before the warm-up.
  setInstrumentation('off');
  await callFor(warmUpMs);
  setInstrumentation('on');
  beginCount();
  await callFor(windowMs);
  endCount();
  // A count must not fall because calls were lost, or are still pending.
  const waitingCount = callCount - responseCount;
  if (waitingCount > callCountIn(load, MAX_CALL_MS)) {
    throw new Error(`the members fall behind the calls: waitingCount=${waitingCount}`);
  }
}

/** Without instrumentation, the warm-up is several times as fast. */
function setInstrumentation(state: 'on' | 'off'): void {
  execFileSync('vgdb', [`--pid=${process.pid}`, `--vgdb-prefix=${text('vgdbPrefix')}`, 'instrumentation', state]);
}

function beginCount(): void {
  uptime(); // callgrind sets its counts to zero in uv_uptime
}

function endCount(): void {
  loadavg(); // callgrind writes its counts in uv_loadavg
}
