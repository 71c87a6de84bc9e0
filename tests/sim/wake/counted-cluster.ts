// SPDX-License-Identifier: Apache-2.0
/**
 * A program for function-calls.slow.test.ts. Three simulated nodes, in the threads of real ones, answer typed commands.
 * It prints the calls of each function for one command: first with one client, and then beside idle clients and
 * recordings.
 */
import { readFileSync } from 'node:fs';
import { Archive, ArchiveClient } from '@aeron/archive';
import { ClusterClient, ClusteredServiceContainer, ConsensusModule } from '@aeron/cluster';
import { connect, defineService, table } from '@aeron/cluster/typed';
import { createIdleStrategy, runAgent, threadPlatform } from '@aeron/core/internal';
import { MediaDriver } from '@aeron/driver';
import * as v from 'valibot';
import { countFunctionCalls } from '../../../bench/src/function-calls.ts';
import { NodeAgent } from '../../../packages/cluster/src/launcher/cluster-node.ts';
import { serviceOfRules } from '../../../packages/cluster/src/typed/service/typed-service.ts';
import { SleepyWorld } from './sleepy-world.ts';

const HOSTS = ['a', 'b', 'c'];
const COMMAND_COUNT = 200;
const IDLE_COUNT = 30;
/** A simulated sync takes a millisecond. A wake-up that is lost costs at least 50. */
const COMMAND_MS = 5;
/** The followers apply the last commands this much later. */
const HELD_MS = 55;
const OUR_CODE = /^packages\/(?!.*\/(sim|testing)\b)/;

const takeCounts = countFunctionCalls((url) => url === import.meta.url);
const echo = defineService({ version: 1, state: { last: table<Uint8Array, number>() } }).command(
  'echo',
  v.instance(Uint8Array),
  ({ state }, bytes) => {
    state.last.set(0, bytes);
    return bytes;
  },
);
const MESSAGE = new Uint8Array(32);
const members = HOSTS.map((host, id) => [id, ...[9002, 9003, 9004, 9005, 9001].map((port) => `${host}:${port}`)]);
const ingressEndpoints = HOSTS.map((host, id) => `${id}=${host}:9002`).join();
const properties = {
  'aeron.cluster.members': members.join('|'),
  // `SleepyWorld` turns syncs off. This restores the level that a cluster is shipped with.
  'aeron.archive.file.sync.level': '1',
  'aeron.archive.protect.recordings': 'true',
  'aeron.archive.max.concurrent.recordings': '100',
  'aeron.cluster.ingress.channel': 'aeron:udp?term-length=64k',
};
const world = new SleepyWorld(1, properties, true);

for (const host of HOSTS) {
  world.world.host(host); // so that their names resolve from the start
}
await world.driver('client');
for (const [clusterMemberId, host] of HOSTS.entries()) {
  await startNode(host, clusterMemberId);
}
const options = () => ({ ...world.process('client'), ingressEndpoints, egressChannel: 'aeron:udp?endpoint=client:0' });
const client = await world.within(10_000, connect(echo, { ...options(), aeron: world.client('client') }));
const alone = await countCommands();
const archive = await world.within(1000, ArchiveClient.connect(world.process('a')));
for (let i = 0; i < IDLE_COUNT; i++) {
  await world.within(1000, ClusterClient.connect(options()));
  await world.within(1000, archive.addRecordedPublication('aeron:ipc', 2000 + i));
}
console.log(JSON.stringify({ alone, crowded: await countCommands(), errors: world.errors.map(String) }));

async function startNode(host: string, clusterMemberId: number): Promise<void> {
  const { callingThread: _, ...server } = world.server(host);
  const platform = threadPlatform(server.platform);
  const node = new NodeAgent(platform);
  const idleStrategy = createIdleStrategy('wake');
  runAgent({ agent: node, idleStrategy, errorHandler: server.errorHandler }, platform, 'guest');
  const common = { ...server, platform };
  const invoked = { ...common, threadingMode: 'INVOKER' } as const;
  node.add('driver', (await world.within(100, MediaDriver.launch(invoked))).invoker);
  const controlChannel = `aeron:udp?endpoint=${host}:9001`;
  node.add('archive', (await world.within(100, Archive.launch({ ...invoked, controlChannel }))).invoker);
  const module = ConsensusModule.launch({ ...common, clusterMemberId, callingThread: 'invoked' });
  node.add('module', (await world.within(100, module)).invoker);
  const service = serviceOfRules({ rules: () => echo.rules });
  await world.within(100, ClusteredServiceContainer.launch({ ...world.server(host), service }));
}

async function countCommands(): Promise<Record<string, number>> {
  await world.within(1000, client.echo(MESSAGE));
  await world.pass(1000);
  takeCounts();
  for (let i = 0; i < COMMAND_COUNT; i++) {
    await world.within(COMMAND_MS, client.echo(MESSAGE));
  }
  await world.pass(HELD_MS);
  const counts = takeCounts();
  // The bundler puts the path of each file before its code.
  const bundle = readFileSync(new URL(import.meta.url), 'utf8');
  const byFunction: Record<string, number> = {};
  for (const [key, count] of Object.entries(counts)) {
    const start = bundle.lastIndexOf('\n// ', Number(key.split(':').at(-1))) + '\n// '.length;
    const name = `${bundle.slice(start, bundle.indexOf('\n', start))} ${key.slice(0, key.lastIndexOf(' '))}`;
    if (OUR_CODE.test(name)) {
      byFunction[name] = (byFunction[name] ?? 0) + count / COMMAND_COUNT;
    }
  }
  return byFunction;
}
