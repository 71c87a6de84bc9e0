// SPDX-License-Identifier: Apache-2.0
/** The everyday jobs with this implementation and its default settings. */
import { ArchiveClient } from '@aeron/archive';
import { Aeron } from '@aeron/client';
import { ClusterClient } from '@aeron/cluster';
import * as typedCluster from '@aeron/typed';
import * as v from 'valibot';
import { freePort } from '../../../../tests/support/ports.ts';
import { aeronArchive, type Contender, type DriverProperties, ours } from '../../contenders/contender.ts';
import { connect, text } from '../arguments.ts';
import { type Call, type JobSite, onceStarted } from './site.ts';

const STREAMS = { requestStreamId: 1, responseStreamId: 2 };
const ENDPOINTS_PER_MEMBER = 5;
/** `serve` also uses the ports after its own, so these can't be chosen by the system. */
const TYPED_PEERS = ['localhost:19340', 'localhost:19350', 'localhost:19360'];

const echo = typedCluster
  .defineService({ version: 1, state: { last: typedCluster.table<Uint8Array, number>() } })
  .command('echo', v.instance(Uint8Array), ({ state }, bytes) => {
    state.last.set(0, bytes);
    return bytes;
  });

export const OUR_JOBS = {
  ipc: (site: JobSite) => requests(site, false),
  udp: (site: JobSite) => requests(site, true),
  archive,
  cluster,
  typed,
};

export async function respond(): Promise<void> {
  await (await connect()).addResponder(JSON.parse(text('channels')), (request) => request.data);
}

export async function serveEcho(): Promise<void> {
  const member = await typedCluster.serve(echo, { self: text('self'), peers: TYPED_PEERS, directory: text('data') });
  process.once('SIGTERM', member.close);
}

async function requests(site: JobSite, isUdp: boolean): Promise<Call> {
  const udp = isUdp && {
    requestChannel: `aeron:udp?endpoint=${await freeEndpoint()}`,
    responseChannel: `aeron:udp?control=${await freeEndpoint()}`,
  };
  const channels = { requestChannel: 'aeron:ipc', ...udp, ...STREAMS };
  const near = site.startDriver('near');
  site.startResponder({
    system: 'ours',
    directory: isUdp ? site.startDriver('far') : near,
    channels: JSON.stringify(channels),
  });
  const requester = await site.own(await Aeron.connect({ aeronDirectoryName: near })).addRequester(channels);
  return (message) => requester.request(message);
}

async function archive(site: JobSite): Promise<Call> {
  const aeronDirectoryName = `${site.memory}/driver`;
  site.start(aeronArchive({ 'aeron.dir': aeronDirectoryName, 'aeron.archive.dir': `${site.disk}/archive` }));
  const client = site.own(await ArchiveClient.connect({ aeronDirectoryName }));
  const { publication, recording } = await client.addRecordedPublication('aeron:ipc', 1001);
  return async (message) => client.awaitRecorded(recording.recordingId, await publication.offerAsync(message));
}

/** @returns their ingress endpoints. */
export async function startMembers(site: JobSite, contender: Contender, properties: DriverProperties): Promise<string> {
  const members = await Promise.all(
    [0, 1, 2].map(() => Promise.all(Array.from({ length: ENDPOINTS_PER_MEMBER }, freeEndpoint))),
  );
  for (const [id, own] of members.entries()) {
    site.start(
      contender.clusterNode({
        ...properties,
        'aeron.dir': `${site.memory}/driver${id}`,
        'aeron.archive.dir': `${site.disk}/archive${id}`,
        'aeron.archive.control.channel': `aeron:udp?endpoint=${own.at(-1)}`,
        'aeron.cluster.dir': `${site.disk}/cluster${id}`,
        'aeron.cluster.members': members.map((endpoints, memberId) => [memberId, ...endpoints].join()).join('|'),
        'aeron.cluster.member.id': id,
      }),
    );
  }
  return members.map(([ingress], id) => `${id}=${ingress}`).join();
}

async function cluster(site: JobSite): Promise<Call> {
  const client = await ClusterClient.connect({
    ingressEndpoints: await startMembers(site, ours, {}),
    aeronDirectoryName: site.startDriver('client'),
    messageTimeoutNs: '30s',
    keyOf: ({ data }) => data.readUInt32LE(),
  });
  site.own(client);
  return (message) => client.request(message, message.readUInt32LE());
}

async function typed(site: JobSite): Promise<Call> {
  for (const [id, self] of TYPED_PEERS.entries()) {
    site.startResponder({ system: 'typed', self, data: `${site.disk}/member${id}` });
  }
  const client = site.own(await onceStarted(() => typedCluster.connect(echo, { peers: TYPED_PEERS })));
  return (message) => client.echo(new Uint8Array(message));
}

export async function freeEndpoint(): Promise<string> {
  return `127.0.0.1:${await freePort()}`;
}
