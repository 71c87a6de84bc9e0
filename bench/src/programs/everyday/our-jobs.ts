// SPDX-License-Identifier: Apache-2.0
/** The everyday jobs with this implementation and its default settings. */
import { ArchiveClient } from '@aeron/archive';
import { Aeron } from '@aeron/client';
import { ClusterClient } from '@aeron/cluster';
import * as topicClient from '@aeron/topics';
import * as typedCluster from '@aeron/typed';
import * as v from 'valibot';
import { freeAddress, freePort } from '../../../../tests/support/ports.ts';
import { aeronArchive, type Contender, type DriverProperties, ours, topicServer } from '../../contenders/contender.ts';
import { connect, text } from '../arguments.ts';
import { type Call, type JobEnvironment, onceStarted } from './job-environment.ts';

const STREAMS = { requestStreamId: 1, responseStreamId: 2 };
const ENDPOINTS_PER_MEMBER = 5;

const echo = typedCluster
  .defineService({ version: 1, state: { last: typedCluster.table<Uint8Array, number>() } })
  .command('echo', v.instance(Uint8Array), ({ state }, bytes) => {
    state.last.set(0, bytes);
    return bytes;
  });

export const OUR_JOBS = {
  ipc: (environment: JobEnvironment) => requests(environment, false),
  udp: (environment: JobEnvironment) => requests(environment, true),
  cluster,
  typed,
  topics,
};

export async function respond(): Promise<void> {
  await (await connect()).addResponder(JSON.parse(text('channels')), (request) => request.data);
}

export async function serveEcho(): Promise<void> {
  const member = await typedCluster.serve(echo, {
    self: text('self'),
    members: text('members').split(','),
    directory: text('data'),
  });
  process.once('SIGTERM', member.close);
}

async function requests(environment: JobEnvironment, isUdp: boolean): Promise<Call> {
  const udp = isUdp && {
    requestChannel: `aeron:udp?endpoint=${await freeEndpoint()}`,
    responseChannel: `aeron:udp?control=${await freeEndpoint()}`,
  };
  const channels = { requestChannel: 'aeron:ipc', ...udp, ...STREAMS };
  const near = environment.startDriver('near');
  environment.startResponder({
    system: 'ours',
    directory: isUdp ? environment.startDriver('far') : near,
    channels: JSON.stringify(channels),
  });
  const requester = await environment.own(await Aeron.connect({ aeronDirectoryName: near })).addRequester(channels);
  return (message) => requester.request(message);
}

/** Starts an archive with its driver. @returns a recorded publication over IPC, and its client. */
export async function startRecording(environment: JobEnvironment) {
  const aeronDirectoryName = `${environment.memory}/driver`;
  environment.start(
    aeronArchive({
      'aeron.dir': aeronDirectoryName,
      'aeron.archive.dir': `${environment.disk}/archive`,
      'aeron.archive.control.channel': `aeron:udp?endpoint=${await freeEndpoint()}`,
    }),
  );
  const client = environment.own(await ArchiveClient.connect({ aeronDirectoryName }));
  const { publication, recording } = await client.addRecordedPublication('aeron:ipc', 1001);
  return { client, publication, recording };
}

/** @returns their ingress endpoints. */
export async function startMembers(
  environment: JobEnvironment,
  contender: Contender,
  properties: DriverProperties,
): Promise<string> {
  const members = await Promise.all(
    [0, 1, 2].map(() => Promise.all(Array.from({ length: ENDPOINTS_PER_MEMBER }, freeEndpoint))),
  );
  for (const [id, own] of members.entries()) {
    environment.start(
      contender.clusterNode({
        ...properties,
        'aeron.dir': `${environment.memory}/driver${id}`,
        'aeron.archive.dir': `${environment.disk}/archive${id}`,
        'aeron.archive.control.channel': `aeron:udp?endpoint=${own.at(-1)}`,
        'aeron.cluster.dir': `${environment.disk}/cluster${id}`,
        'aeron.cluster.members': members.map((endpoints, memberId) => [memberId, ...endpoints].join()).join('|'),
        'aeron.cluster.member.id': id,
      }),
    );
  }
  return members.map(([ingress], id) => `${id}=${ingress}`).join();
}

async function cluster(environment: JobEnvironment): Promise<Call> {
  const client = await ClusterClient.connect({
    ingressEndpoints: await startMembers(environment, ours, {}),
    aeronDirectoryName: environment.startDriver('client'),
    messageTimeoutNs: '30s',
    correlationIdOf: ({ data }) => data.readUInt32LE(),
  });
  environment.own(client);
  return (message) => client.request(message, message.readUInt32LE());
}

async function typed(environment: JobEnvironment): Promise<Call> {
  const members = await freeMemberAddresses();
  for (const [id, self] of members.entries()) {
    environment.startResponder({
      system: 'typed',
      self,
      members: members.join(),
      data: `${environment.disk}/member${id}`,
    });
  }
  const client = environment.own(await onceStarted(() => typedCluster.connect(echo, { members })));
  return (message) => client.echo(new Uint8Array(message));
}

async function topics(environment: JobEnvironment): Promise<Call> {
  const members = await freeMemberAddresses();
  for (const [id, self] of members.entries()) {
    environment.start(
      topicServer([`--self=${self}`, `--members=${members}`, `--directory=${environment.disk}/member${id}`]),
    );
  }
  const client = environment.own(await onceStarted(() => topicClient.connect({ members })));
  const topic = await client.topic('calls');
  return (message) => topic.publish(message);
}

async function freeMemberAddresses(): Promise<string[]> {
  return [await freeAddress(), await freeAddress(), await freeAddress()];
}

export async function freeEndpoint(): Promise<string> {
  return `127.0.0.1:${await freePort()}`;
}
