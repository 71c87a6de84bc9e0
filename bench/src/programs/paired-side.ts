// SPDX-License-Identifier: Apache-2.0
/** One side of a workload of `--paired`. It starts its own servers, and runs a slice for each request. */
import type { PairedName, System } from '../paired/workloads.ts';
import { text } from './arguments.ts';
import { JobEnvironment } from './everyday/job-environment.ts';
import { NATS_JOBS } from './everyday/nats-jobs.ts';
import { OUR_JOBS } from './everyday/our-jobs.ts';
import { bottleneck } from './paired/bottleneck.ts';
import { calls, coldStart, firstResponse } from './paired/calls.ts';
import { echo } from './paired/echo.ts';
import type { EchoPath } from './paired/echo-systems.ts';
import { largeState } from './paired/large-state.ts';
import { type RunSlice, serveSlices } from './paired/requests.ts';
import { idle, LOSS, oneWay, record, replay } from './paired/streams.ts';
import { subjects, subscribing } from './paired/subjects.ts';

const system = text('system') as System;
const environment = new JobEnvironment();

const callsOf = (job: keyof typeof OUR_JOBS) => () =>
  calls(environment, (system === 'nats' ? NATS_JOBS : OUR_JOBS)[job](environment));
const echoOver = (path: EchoPath) => () => echo(environment, system === 'tcp' ? 'tcp' : path);

const STARTS: Readonly<Record<PairedName, () => Promise<RunSlice>>> = {
  ipc: () => oneWay(environment, system, { media: 'ipc' }),
  'ipc-no-copy': () => oneWay(environment, system, { media: 'ipc', copy: false }),
  'ipc-bursts': () => oneWay(environment, system, { media: 'ipc' }),
  udp: () => oneWay(environment, system, { media: 'udp' }),
  'udp-bursts': () => oneWay(environment, system, { media: 'udp' }),
  'udp-1500': () => oneWay(environment, system, { media: 'udp', hasLink: true }),
  'udp-loss': () => oneWay(environment, system, { media: 'udp', properties: LOSS }),
  bottleneck: () => bottleneck(environment, system),
  'ipc-round-trip': callsOf('ipc'),
  'udp-round-trip': callsOf('udp'),
  'ipc-echo': echoOver('ipc'),
  'udp-echo': echoOver('udp'),
  'event-loop-echo': echoOver('event-loop'),
  'ipc-idle': () => idle(environment, system, 'ipc'),
  'udp-idle': () => idle(environment, system, 'udp'),
  subjects: () => subjects(environment, system, false),
  'subjects-latency': () => subjects(environment, system, true),
  subscribe: () => calls(environment, subscribing(environment, system)),
  record: () => record(environment),
  replay: () => replay(environment),
  start: async () => firstResponse,
  'cold-start': async () => coldStart,
  'state-alone': () => largeState(environment, 'table', 1),
  state: () => largeState(environment, 'table', 3),
  'state-indexes': () => largeState(environment, 'indexes', 3),
  'state-topic': () => largeState(environment, 'topic', 3),
  cluster: callsOf('cluster'),
  typed: callsOf('typed'),
  topics: callsOf('topics'),
};

// An exit kills the servers and removes the directories, which the default action of a signal would not.
process.on('SIGINT', () => process.exit(1)).on('SIGTERM', () => process.exit(1));
process.stdout.on('error', () => undefined); // the benchmark has exited, so the input ends too

await environment.closeAfter(serveSlices(STARTS[text('workload') as PairedName]));
process.exit(0);
