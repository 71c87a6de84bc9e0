// SPDX-License-Identifier: Apache-2.0
/** One job of the thin client. It starts its own servers. */
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { connect, serve, type Topic, type TopicServerCalls } from '@aeron/topics';
import { jetstreamManager } from '@nats-io/jetstream';
import { ours } from '../contenders/contender.ts';
import { Program, type Values } from '../contenders/program.ts';
import { median } from '../report/samples.ts';
import { namedValue } from '../workloads/workload.ts';
import { integer, text } from './arguments.ts';
import { JobEnvironment } from './everyday/job-environment.ts';
import { startServers } from './everyday/nats-jobs.ts';
import { createGatewayToken } from './gateway-token.ts';
import { PEERS } from './topics/logs.ts';
import { BACKLOG_COUNT, IN_FLIGHT, message, publishWhile, rateOf } from './topics/throughput.ts';

const GATEWAYS = ['127.0.0.1:19450', '127.0.0.1:19460', '127.0.0.1:19470'];
const HEALTH = '127.0.0.1:19451';
const START_COUNT = 9;
const TURN_COUNT = 3;
const FOLLOWER_COUNT = 5000;
const CONNECTING_COUNT = 50;
const FOLLOWED_COUNT = 10;
/** A member updates its metrics once a second. */
const METRICS_DELAY_MS = 2500;
const JOBS = { start: timeStart, bundle: measureBundleSize, rates: compareRates, followers: follow };
let token = '';

if (text('job') === 'member') {
  const [id, peers] = [integer('id'), PEERS.slice(0, integer('count'))];
  const health = peers.length === 1 ? HEALTH : undefined;
  const member = await serve({
    self: peers[id],
    members: peers,
    directory: text('data'),
    gateway: { address: GATEWAYS[id], tokenFile: text('tokenFile') },
    health,
  });
  process.once('SIGTERM', member.close);
} else {
  const environment = new JobEnvironment();
  console.log(JSON.stringify(await environment.closeAfter(JOBS[text('job') as keyof typeof JOBS](environment))));
}

function startMembers(environment: JobEnvironment, count: number): void {
  const { tokenFile, ...created } = createGatewayToken(environment.disk);
  token = created.token;
  for (let id = 0; id < count; id++) {
    const args = { job: 'member', id, count, tokenFile, data: `${environment.disk}/member${id}` };
    environment.start({ ...ours.program('gateway', args, {}), endsBySignal: true });
  }
}

async function connectThin(environment: JobEnvironment, memberId = 0): Promise<TopicServerCalls> {
  return environment.own(await connect({ url: `http://${GATEWAYS[memberId]}`, token, connectTimeoutMs: '90s' }));
}

async function mediansOf(count: number, measure: () => Promise<Values>): Promise<Values> {
  const keys = Object.keys(await measure()); // the first run warms up
  const runs: Values[] = [];
  while (runs.length < count) {
    runs.push(await measure());
  }
  const medianOf = (key: string) => median(runs.map((run) => namedValue(run, key)));
  return Object.fromEntries(keys.map((key) => [key, medianOf(key)]));
}

async function timeStart(environment: JobEnvironment): Promise<Values> {
  const system = text('system');
  let address = `http://${GATEWAYS[0]}`;
  if (system === 'ours') {
    startMembers(environment, 1);
    await (await connectThin(environment)).topic('first');
  } else {
    const connection = await startServers(environment, 1);
    await (await jetstreamManager(connection)).streams.add({ name: 'first', subjects: ['first'] });
    address = connection.getServer();
  }
  return mediansOf(START_COUNT, () =>
    new Program(ours.program('first-publish', { system, address, token }, {})).result(),
  );
}

async function measureBundleSize(): Promise<Values> {
  const { buildSync } = await import('esbuild');
  const entryPoints = [fileURLToPath(import.meta.resolve('@aeron/thin-client'))];
  const options = { bundle: true, minify: true, format: 'esm', tsconfigRaw: {}, write: false } as const;
  return { length: gzipSync(buildSync({ entryPoints, ...options }).outputFiles[0]?.contents ?? '').length / 1024 };
}

/** The two transports alternate on one cluster, so that both use the same members. */
async function compareRates(environment: JobEnvironment): Promise<Values> {
  startMembers(environment, PEERS.length);
  const udp = environment.own(await connect({ members: PEERS, connectTimeoutMs: '90s' }));
  const thin = await connectThin(environment, ((udp.cluster.session?.leaderMemberId ?? 0) + 1) % PEERS.length);
  let left = BACKLOG_COUNT;
  await publishWhile(await udp.topic('backlog'), IN_FLIGHT, () => left-- > 0);
  return mediansOf(TURN_COUNT, async () => {
    const [direct, { publish, read }] = [await ratesOf(udp), await ratesOf(thin)];
    return { publish, read, publishShare: publish / direct.publish, readShare: read / direct.read };
  });
}

async function ratesOf(client: TopicServerCalls): Promise<{ publish: number; read: number }> {
  const [live, backlog] = [await client.topic('live'), await client.topic('backlog')];
  const windowMs = integer('windowMs');
  const endMs = performance.now() + windowMs;
  const publish = await rateOf(0, () => publishWhile(live, IN_FLIGHT, () => performance.now() < endMs));
  const read = await rateOf(windowMs, async () => {
    let count = 0;
    for await (const _ of backlog.read({ from: 'start', end: { offset: BACKLOG_COUNT } })) {
      count++;
    }
    return count;
  });
  return { publish, read };
}

async function follow(environment: JobEnvironment): Promise<Values> {
  startMembers(environment, 1);
  const news = await (await connectThin(environment)).topic('news');
  await news.publish(message);
  const bytesBefore = environment.total('residentBytes', false);
  const loops: ReturnType<Topic['read']>[] = [];
  const addFollowers = async (): Promise<void> => {
    for (let i = 0; i < FOLLOWER_COUNT / CONNECTING_COUNT; i++) {
      const loop = (await (await connectThin(environment)).topic('news')).read({ from: 'start' });
      await loop.next();
      loops.push(loop);
    }
  };
  await Promise.all(Array.from({ length: CONNECTING_COUNT }, addFollowers));
  const deliver = async (count: number): Promise<number> => {
    const startMs = performance.now();
    for (let i = 0; i < count; i++) {
      await Promise.all([...loops.map((loop) => loop.next()), news.publish(message)]);
    }
    return (performance.now() - startMs) / count;
  };
  await deliver(FOLLOWED_COUNT / 2);
  const readsBefore = await readCount();
  const time = await deliver(FOLLOWED_COUNT);
  const memory = (environment.total('residentBytes', false) - bytesBefore) / 2 ** 20;
  return { memory, reads: ((await readCount()) - readsBefore) / FOLLOWED_COUNT, time };
}

/** The number of reads, as counted by the service. */
async function readCount(): Promise<number> {
  await sleep(METRICS_DELAY_MS);
  const metrics = await (await fetch(`http://${HEALTH}/metrics`)).text();
  const count = /^aeron_service_topic_queries_total\S* (\d+)$/m.exec(metrics)?.[1];
  if (count === undefined) {
    throw new Error('the metrics of the member count no reads');
  }
  return Number(count);
}
