// SPDX-License-Identifier: Apache-2.0
/** One client starts costly calls at a fixed rate, whether or not they get responses. Another one times cheap calls. */
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@aeron/typed';
import { integer, text } from './arguments.ts';
import { Latencies } from './latencies.ts';
import { COSTLY_CALL_MS, costly } from './typed-service.ts';

const WARM_UP_MS = 1000;
const TICK_MS = 10;
const NS_PER_MS = 1e6;

const peers = text('peers').split(',');
const windowMs = integer('windowMs');
const callsPerMs = Number(text('load')) / COSTLY_CALL_MS;
await using light = await connect(costly, { members: peers });
// Its backlog is never delivered, which is no fault here.
await using heavy = await connect(costly, {
  members: peers,
  aeron: light.cluster.aeron,
  errorHandler: () => undefined,
});
const latencies = new Latencies(windowMs);
const lightCalls: Promise<unknown>[] = [];
const startMs = performance.now();
const elapsedMs = (): number => performance.now() - startMs;
const isMeasuring = (): boolean => elapsedMs() >= WARM_UP_MS && elapsedMs() < WARM_UP_MS + windowMs;
let completedCount = 0;

for (let offeredCount = 0; elapsedMs() < WARM_UP_MS + windowMs; await sleep(TICK_MS)) {
  for (; offeredCount < elapsedMs() * callsPerMs; offeredCount++) {
    heavy.work().then(onResponse, (error) => error.code === 'CLOSED' || Promise.reject(error));
  }
  if (isMeasuring()) {
    const calledMs = performance.now();
    lightCalls.push(light.ping().then(() => latencies.addMs(performance.now() - calledMs)));
  }
}
await Promise.all(lightCalls);
const lightP99Ms = (latencies.percentiles()['p99'] as number) / NS_PER_MS;
console.log(JSON.stringify({ responsesPerSecond: (1000 * completedCount) / windowMs, lightP99Ms }));

function onResponse(): void {
  completedCount += isMeasuring() ? 1 : 0;
}
