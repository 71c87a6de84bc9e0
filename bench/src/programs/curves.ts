// SPDX-License-Identifier: Apache-2.0
/** Measures one send and read mode at several points. It starts its own servers, with default settings. */
import { once, setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { isMainThread, type MessagePort, parentPort, Worker } from 'node:worker_threads';
import { Aeron } from '@aeron/client';
import { freePort } from '../../../tests/support/ports.ts';
import { aeronArchive } from '../contenders/contender.ts';
import { CURVE_TARGETS, type CurveModeId } from '../curves.ts';
import { integer, text } from './arguments.ts';
import { CURVE_MODES, type Point, SET_UP_MS } from './curves/modes.ts';
import { type Call, JobEnvironment, onceStarted } from './everyday/job-environment.ts';
import { OUR_JOBS } from './everyday/our-jobs.ts';

/** A window lasts until it has this many messages. */
const MIN_MESSAGE_COUNT = 8;
const POLL_MS = 5;

/** A point as plain data, from which each thread makes its own. */
interface Order extends Pick<Point, 'arrived' | 'channel' | 'directory' | 'streamIds'> {
  readonly aeronDirectoryName: string;
  readonly length: number;
}

const modeId = text('way') as CurveModeId;
const way = CURVE_MODES[modeId];

if (isMainThread) {
  const environment = new JobEnvironment();
  await environment.closeAfter(curves(environment));
} else {
  serve(parentPort as MessagePort);
}

/** Prints messages per second by `length/streamCount`. */
async function curves(environment: JobEnvironment): Promise<void> {
  const { medium } = CURVE_TARGETS[modeId];
  const near = medium === 'archive' ? startArchive(environment) : environment.startDriver('near');
  const far = medium === 'udp' ? environment.startDriver('far') : near;
  const call = medium === 'cluster' ? await OUR_JOBS.cluster(environment) : undefined;
  await onceStarted(async () => call?.(Buffer.alloc(32, 255)));
  const worker = way.far && new Worker(new URL(import.meta.url), { argv: process.argv.slice(2) });
  const rates: Record<string, number> = {};
  let nextStreamId = 1000;
  // The first point is measured twice, so that V8 has compiled the code.
  const points = text('points').split(',');
  for (const name of [points[0] as string, ...points]) {
    const [length = 0, streamCount = 0] = name.split('/').map(Number);
    const order = {
      aeronDirectoryName: near,
      channel: medium === 'udp' ? `aeron:udp?endpoint=127.0.0.1:${await freePort()}` : 'aeron:ipc',
      streamIds: Array.from({ length: streamCount }, () => nextStreamId++),
      length,
      arrived: new Float64Array(new SharedArrayBuffer(Float64Array.BYTES_PER_ELEMENT)),
      directory: environment.disk,
    };
    try {
      rates[name] = await measure(order, { worker, far, call });
    } catch (error) {
      throw new Error(`a point has failed: way=${modeId} point=${name}: ${error}`, { cause: error });
    }
  }
  await worker?.terminate();
  console.log(JSON.stringify(rates));
}

function startArchive(environment: JobEnvironment): string {
  const directory = `${environment.memory}/driver`;
  // By default an archive allows only 20 recordings and 20 replays at a time, and the curves need far more.
  const limits = { 'aeron.archive.max.concurrent.recordings': '4000', 'aeron.archive.max.concurrent.replays': '4000' };
  environment.start(
    aeronArchive({ ...limits, 'aeron.dir': directory, 'aeron.archive.dir': `${environment.disk}/archive` }),
  );
  return directory;
}

async function measure(
  order: Order,
  { worker, far, call }: { worker: Worker | undefined; far: string; call: Call | undefined },
): Promise<number> {
  const controller = new AbortController();
  worker?.postMessage({ ...order, aeronDirectoryName: far });
  const ends = [
    run(way.near, order, controller.signal, call),
    worker && once(worker, 'message').then(([failure]) => failure && Promise.reject(new Error(failure))),
  ].filter((end) => end !== undefined);
  try {
    return (await Promise.race([timeRate(order, controller.signal), ...ends])) as number;
  } finally {
    controller.abort();
    worker?.postMessage(undefined);
    await Promise.allSettled(ends);
  }
}

async function timeRate({ arrived, length, streamIds }: Order, signal: AbortSignal): Promise<number> {
  const arrivedCount = (): number => (arrived[0] as number) / length;
  const awaitCount = async (count: number, minMs: number): Promise<number> => {
    const startMs = performance.now();
    await sleep(minMs, undefined, { signal });
    while (arrivedCount() < count) {
      if (performance.now() - startMs > SET_UP_MS) {
        throw new Error(`too few messages arrive: count=${arrivedCount()} expected=${count}`);
      }
      await sleep(POLL_MS, undefined, { signal });
    }
    return performance.now() - startMs;
  };
  await awaitCount(1, 0);
  await sleep(integer('warmUpMs'));
  const before = arrivedCount();
  const count = (streamIds.length > 1 && way.roundCount) || MIN_MESSAGE_COUNT;
  const durationMs = await awaitCount(before + count, integer('windowMs'));
  return (1000 * (arrivedCount() - before)) / durationMs;
}

/** Runs one side of a point. Errors after the point has ended are caused by that shutdown. */
async function run(side: (point: Point) => Promise<unknown>, order: Order, signal: AbortSignal, call?: Call) {
  const aeron = await Aeron.connect({ aeronDirectoryName: order.aeronDirectoryName });
  const point = { ...order, aeron, message: Buffer.alloc(order.length, 1), signal, call };
  setMaxListeners(0, signal);
  try {
    await Promise.race([side(point), once(signal, 'abort')]);
  } finally {
    await aeron.close();
  }
}

/** A command starts a point, and undefined ends it. The response is the failure of the point, if any. */
function serve(port: MessagePort): void {
  let controller = new AbortController();
  port.on('message', (order: Order | undefined) => {
    controller.abort();
    if (order !== undefined && way.far !== undefined) {
      controller = new AbortController();
      run(way.far, order, controller.signal).then(
        () => port.postMessage(undefined),
        (error) => port.postMessage(String(error)),
      );
    }
  });
}
