// SPDX-License-Identifier: Apache-2.0
/** The everyday jobs with NATS: core requests, and JetStream with three replicas that sync each write. */
import { writeFileSync } from 'node:fs';
import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { connect, type NatsConnection } from '@nats-io/transport-node';
import { freePort } from '../../../../tests/support/ports.ts';
import type { Command } from '../../contenders/program.ts';
import { text } from '../arguments.ts';
import { type Call, type JobEnvironment, onceStarted } from './job-environment.ts';

const SUBJECT = 's';
const TIMEOUT = { timeout: 20_000 };

export const NATS_JOBS = {
  ipc: requests,
  udp: requests,
  cluster: replicated,
  typed: replicated,
  topics: replicated,
};

export async function respondByNats(): Promise<void> {
  const connection = await connect({ servers: text('server') });
  connection.subscribe(SUBJECT, { callback: (_error, message) => void message.respond(message.data) });
}

async function requests(environment: JobEnvironment): Promise<Call> {
  const connection = await startServers(environment, 1);
  environment.startResponder({ system: 'nats', server: connection.getServer() });
  return (message) => connection.request(SUBJECT, message, TIMEOUT);
}

/** It connects to the stream's leader, as our clients do. */
async function replicated(environment: JobEnvironment): Promise<Call> {
  const { commands, listens } = await planServers(environment, 3);
  commands.forEach((command) => void environment.start(command));
  const connectTo = async (id: number) =>
    environment.own(await onceStarted(() => connect({ servers: listens[id] as string })));
  const first = await connectTo(0);
  const leaderId = await onceStarted(async () => {
    const { streams } = await jetstreamManager(first, { timeout: 500 });
    const leader = (await streams.add({ name: SUBJECT, subjects: [SUBJECT], num_replicas: 3 })).cluster?.leader;
    if (!leader) {
      throw new Error('the stream has no leader');
    }
    return Number(leader.slice(1));
  });
  const client = jetstream(await connectTo(leaderId), TIMEOUT);
  return (message) => client.publish(SUBJECT, message);
}

export async function startServers(environment: JobEnvironment, count: number): Promise<NatsConnection> {
  const { commands, listens } = await planServers(environment, count);
  commands.forEach((command) => void environment.start(command));
  return environment.own(await onceStarted(() => connect({ servers: listens.slice(0, 1) })));
}

/** Writes the settings of the servers, whose names are `n0`, `n1` and so on. */
export async function planServers(
  environment: JobEnvironment,
  count: number,
): Promise<{ commands: Command[]; listens: string[] }> {
  const addresses = (): Promise<string[]> =>
    Promise.all(Array.from({ length: count }, async () => `127.0.0.1:${await freePort()}`));
  const [listens, routes] = [await addresses(), await addresses()];
  const commands = listens.map((listen, id) => {
    const config = {
      server_name: `n${id}`,
      listen,
      jetstream: { store_dir: `${environment.disk}/${id}`, ...(count > 1 && { sync_interval: 'always' }) },
      ...(count > 1 && {
        cluster: { name: 'c', listen: routes[id], routes: routes.map((route) => `nats://${route}`) },
      }),
    };
    writeFileSync(`${environment.disk}/${id}.conf`, JSON.stringify(config, undefined, 1));
    return { command: 'nats-server', args: ['-c', `${environment.disk}/${id}.conf`], endsBySignal: true };
  });
  return { commands, listens };
}
