// SPDX-License-Identifier: Apache-2.0
/** How long a caller waits while three synced members start, and when their leader is stopped or killed. */
import { setTimeout as sleep } from 'node:timers/promises';
import * as topics from '@aeron/topics';
import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';
import { topicServer } from '../contenders/contender.ts';
import type { Command, Program, Values } from '../contenders/program.ts';
import type { JobEnvironment } from './everyday/job-environment.ts';
import { planServers } from './everyday/nats-jobs.ts';
import { freeEndpoint } from './everyday/our-jobs.ts';
import { PEERS } from './topics/logs.ts';

const PAUSE_MS = 10;
/**
 * The callers of JetStream and etcd abandon an attempt after this time, and retry. This implementation's client does
 * that automatically.
 */
const ATTEMPT_MS = 250;
const TIMEOUT_MS = 60_000;
const WARM_UP_MS = 2000;
/** For a member to start and catch up. */
const REJOIN_MS = 5000;

interface System {
  readonly commands: readonly Command[];
  connect(): Promise<Caller>;
}

interface Caller {
  write(): Promise<unknown>;
  /** The leader's index in `commands`. */
  leaderId(): Promise<number>;
}

export const SYSTEMS = { ours: planTopics, nats: planJetStream, etcd: planEtcd };

export async function measureLifeCycle(environment: JobEnvironment, { commands, connect }: System): Promise<Values> {
  const startMs = performance.now();
  const members = commands.map((command) => environment.start(command));
  const caller = await connect();
  await caller.write();
  const firstResponseMs = performance.now() - startMs;
  const startCpuMs = environment.total('cpuMs', false) / members.length;
  await maxGapMs(caller, sleep(WARM_UP_MS));
  const stoppedId = await caller.leaderId();
  const restart = async (): Promise<void> => {
    await (members[stoppedId] as Program).kill('SIGTERM');
    members[stoppedId] = environment.start(commands[stoppedId] as Command);
    await sleep(REJOIN_MS);
  };
  const restartGapMs = await maxGapMs(caller, restart());
  const killGapMs = await maxGapMs(caller, (members[await caller.leaderId()] as Program).kill('SIGKILL'));
  return { firstResponseMs, startCpuMs, restartGapMs, killGapMs };
}

/** @returns the longest time between two responses, up to the first write that starts after the event. */
async function maxGapMs(caller: Caller, event: Promise<void>): Promise<number> {
  let hasEnded = false;
  const ended = event.finally(() => {
    hasEnded = true;
  });
  let longestMs = 0;
  for (let isLast = false; !isLast;) {
    const startMs = performance.now();
    await sleep(PAUSE_MS);
    isLast = hasEnded;
    await caller.write();
    longestMs = Math.max(longestMs, performance.now() - startMs);
  }
  await ended;
  return longestMs;
}

async function planTopics(environment: JobEnvironment): Promise<System> {
  return {
    commands: PEERS.map((self, id) =>
      topicServer([`--self=${self}`, `--members=${PEERS}`, `--directory=${environment.disk}/${id}`]),
    ),
    async connect() {
      const client = environment.own(await topics.connect({ members: PEERS }));
      const topic = await client.topic('t');
      return { write: () => topic.publish('x'), leaderId: async () => Number(client.cluster.session?.leaderMemberId) };
    },
  };
}

async function planJetStream(environment: JobEnvironment): Promise<System> {
  const { commands, listens } = await planServers(environment, PEERS.length);
  return {
    commands,
    async connect() {
      const connection = environment.own(
        await untilDone(() => connect({ servers: listens, maxReconnectAttempts: -1 })),
      );
      const { streams } = await jetstreamManager(connection, { timeout: ATTEMPT_MS, checkAPI: false });
      await untilDone(() => streams.add({ name: 't', subjects: ['t'], num_replicas: commands.length }));
      const client = jetstream(connection, { timeout: ATTEMPT_MS });
      return {
        write: () => untilDone(() => client.publish('t', 'x')),
        leaderId: async () => Number((await untilDone(() => streams.info('t'))).cluster?.leader?.slice(1)),
      };
    },
  };
}

async function planEtcd(environment: JobEnvironment): Promise<System> {
  const newUrls = () => Promise.all(PEERS.map(async () => `http://${await freeEndpoint()}`));
  const [clientUrls, peerUrls] = [await newUrls(), await newUrls()];
  const commands = peerUrls.map((peerUrl, id) => ({
    command: 'etcd',
    args: [
      `--name=n${id}`,
      `--data-dir=${environment.disk}/${id}`,
      `--listen-client-urls=${clientUrls[id]}`,
      `--advertise-client-urls=${clientUrls[id]}`,
      `--listen-peer-urls=${peerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      `--initial-cluster=${peerUrls.map((url, index) => `n${index}=${url}`)}`,
    ],
    endsBySignal: true,
  }));
  let failureCount = 0;
  const put = () =>
    post(`${clientUrls[failureCount % clientUrls.length]}/v3/kv/put`, { key: 'eA==', value: 'eA==' }).catch((error) => {
      failureCount++;
      throw error;
    });
  const leaderId = async (): Promise<number> => {
    const responses = await untilDone(() =>
      Promise.all(clientUrls.map((url) => post(`${url}/v3/maintenance/status`, {}))),
    );
    return responses.map((text) => JSON.parse(text)).findIndex(({ leader, header }) => leader === header.member_id);
  };
  return { commands, connect: async () => ({ write: () => untilDone(put), leaderId }) };
}

async function post(url: string, body: object): Promise<string> {
  const response = await fetch(url, {
    method: 'POST',
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(ATTEMPT_MS),
  });
  const text = await response.text();
  if (!response.ok) {
    throw new Error(`etcd has rejected a request: url=${url}: ${text}`);
  }
  return text;
}

async function untilDone<Result>(attempt: () => Promise<Result>): Promise<Result> {
  for (const endMs = performance.now() + TIMEOUT_MS; performance.now() < endMs;) {
    try {
      return await attempt();
    } catch {
      await sleep(PAUSE_MS); // the last attempt reports the error
    }
  }
  return await attempt();
}
