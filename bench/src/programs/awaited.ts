// SPDX-License-Identifier: Apache-2.0
/** One job of `--headlines` with default settings. All sides but Java Aeron run the same code, with `await`. */

import { type Contender, javaContender } from '../contenders/contender.ts';
import type { Values } from '../contenders/program.ts';
import { integer, text } from './arguments.ts';
import { nextMessage, timeCalls } from './everyday/call-times.ts';
import { type Call, JobEnvironment, onceStarted } from './everyday/job-environment.ts';
import { NATS_JOBS } from './everyday/nats-jobs.ts';
import { OUR_JOBS } from './everyday/our-jobs.ts';
import { measureLifeCycle, SYSTEMS } from './life-cycle.ts';
import { startJavaCalls } from './tail/java-calls.ts';
import { CALL_LENGTH, measureTail } from './tail/offered-rates.ts';
import { timePacedCalls } from './tail/paced-calls.ts';
import { type OpenLog, startJetStream, startOurs } from './topics/logs.ts';
import { BACKLOG_COUNT, IN_FLIGHT, MESSAGE_LENGTH, publishWhile, rateOf } from './topics/throughput.ts';

const WARM_UP_RATE = 2000;
const WARM_UP_CALLERS = 20;
/** Less than the timeout after which the benchmark kills this program, which would leave the servers running. */
const LIMIT_MS = 115_000;

const warmUpMs = integer('replicatedWarmUpMs');
const windowMs = integer('replicatedWindowMs');
const pacedMs = integer('pacedMs');
const environment = new JobEnvironment();

const JOBS = {
  'request.ipc': async () => measureRequests(await OUR_JOBS.ipc(environment)),
  'request.udp': async () => measureRequests(await OUR_JOBS.udp(environment)),
  'request.nats': async () => measureRequests(await NATS_JOBS.udp(environment)),
  'replicated.raw': async () => measureCalls(await OUR_JOBS.cluster(environment)),
  'replicated.typed': async () => measureCalls(await OUR_JOBS.typed(environment)),
  'replicated.topics': async () => measureTopics(await startOurs(environment), warmUpMs),
  'replicated.nats': async () => {
    const open = await startJetStream(environment);
    const calls = await measureCalls((await open('calls')).publish);
    // A short warm-up suffices here, because the calls above were publishes to the same servers.
    return { ...calls, ...(await measureTopics(open, warmUpMs / 5)) };
  },
  'replicated.java': measureJavaTail,
  'life.ours': async () => measureLifeCycle(environment, await SYSTEMS.ours(environment)),
  'life.nats': async () => measureLifeCycle(environment, await SYSTEMS.nats(environment)),
  'life.etcd': async () => measureLifeCycle(environment, await SYSTEMS.etcd(environment)),
};

setTimeout(() => {
  console.error(`the job has not ended in time: limitMs=${LIMIT_MS}`);
  process.exit(1);
}, LIMIT_MS).unref();
console.log(JSON.stringify(await environment.closeAfter<Values>(JOBS[text('job') as keyof typeof JOBS]())));

async function measureRequests(call: Call): Promise<Values> {
  await onceStarted(() => call(nextMessage(32)));
  await timeCalls(call, WARM_UP_CALLERS, integer('warmUpMs') / 2);
  await timeCalls(call, 1, integer('warmUpMs'));
  return { callUs: (await timeCalls(call, 1, integer('windowMs'))).p50Us };
}

/** The warm-up has each kind of load that is measured afterwards. Its first tenth shows the cost of a cold start. */
async function measureCalls(call: Call): Promise<Values> {
  await onceStarted(() => call(nextMessage(32)));
  const paced = (perSecond: number, durationMs = pacedMs) =>
    timePacedCalls(call, { perSecond, length: CALL_LENGTH, warmUpMs: 0, durationMs });
  const coldCallMs = await medianMs(call, 0.1 * warmUpMs);
  await timeCalls(call, WARM_UP_CALLERS, 0.2 * warmUpMs);
  await timeCalls(call, WARM_UP_CALLERS, 0.3 * warmUpMs, CALL_LENGTH);
  await paced(WARM_UP_RATE, 0.15 * warmUpMs);
  await medianMs(call, 0.25 * warmUpMs);
  const callMs = await medianMs(call, windowMs);
  const tail = await measureTail({ timeCalls: paced, memoryBytes: () => environment.total('proportionalBytes') });
  return { coldCallMs, callMs, ...tail };
}

async function measureJavaTail(): Promise<Values> {
  const paced = await startJavaCalls(environment, javaContender(JSON.parse(text('java'))) as Contender);
  await paced(WARM_UP_RATE, warmUpMs);
  return measureTail({
    timeCalls: (perSecond) => paced(perSecond, pacedMs),
    memoryBytes: () => environment.total('proportionalBytes', false), // this process only watches
  });
}

async function medianMs(call: Call, durationMs: number, length?: number): Promise<number> {
  return (await timeCalls(call, 1, durationMs, length)).p50Us / 1000;
}

async function measureTopics(open: OpenLog, topicsWarmUpMs: number): Promise<Values> {
  const [backlog, live] = [await open('backlog'), await open('live')];
  const warmAtMs = performance.now() + topicsWarmUpMs;
  let left = BACKLOG_COUNT;
  await publishWhile(backlog, IN_FLIGHT, () => left-- > 0);
  let consumerCount = 0;
  const work = (): Promise<number> => backlog.work(`w${consumerCount++}`).then(() => BACKLOG_COUNT);
  const measure = async (durationMs: number): Promise<Values> => ({
    publishMs: await medianMs(live.publish, durationMs, MESSAGE_LENGTH),
    publishRate: (await timeCalls(live.publish, IN_FLIGHT, durationMs, MESSAGE_LENGTH)).perSecond / 1000,
    workRate: await rateOf(durationMs, work),
  });
  while (performance.now() < warmAtMs) {
    await measure(Math.min(windowMs, (warmAtMs - performance.now()) / 3));
  }
  return measure(windowMs);
}
