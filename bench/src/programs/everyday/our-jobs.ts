// SPDX-License-Identifier: Apache-2.0
/** The everyday jobs with this implementation and its default settings. */
import { ArchiveClient } from '@aeron/archive';
import { Aeron } from '@aeron/client';
import { ClusterClient } from '@aeron/cluster';
import { aeronArchive, ours } from '../../contenders/contender.ts';
import { freePort } from '../../contenders/places.ts';
import { connect, text } from '../arguments.ts';
import type { Call, Site } from './site.ts';

const STREAMS = { requestStreamId: 1, responseStreamId: 2 };
const ENDPOINTS_PER_MEMBER = 5;

export const OUR_JOBS = {
  ipc: (site: Site) => requests(site, false),
  udp: (site: Site) => requests(site, true),
  archive,
  cluster,
};

export async function respond(): Promise<void> {
  await (await connect()).addResponder(JSON.parse(text('channels')), (request) => request.data);
}

async function requests(site: Site, isUdp: boolean): Promise<Call> {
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

async function archive(site: Site): Promise<Call> {
  const aeronDirectoryName = `${site.memory}/driver`;
  site.start(aeronArchive({ 'aeron.dir': aeronDirectoryName, 'aeron.archive.dir': `${site.disk}/archive` }));
  const client = site.own(await ArchiveClient.connect({ aeronDirectoryName }));
  const { publication, recording } = await client.addRecordedPublication('aeron:ipc', 1001);
  return async (message) => client.awaitRecorded(recording.recordingId, await publication.offerAsync(message));
}

async function cluster(site: Site): Promise<Call> {
  const members = await Promise.all(
    [0, 1, 2].map(() => Promise.all(Array.from({ length: ENDPOINTS_PER_MEMBER }, freeEndpoint))),
  );
  for (const id of members.keys()) {
    site.start(
      ours.clusterNode({
        'aeron.dir': `${site.memory}/driver${id}`,
        'aeron.archive.dir': `${site.disk}/archive${id}`,
        'aeron.cluster.dir': `${site.disk}/cluster${id}`,
        'aeron.cluster.members': members.map((endpoints, memberId) => [memberId, ...endpoints].join()).join('|'),
        'aeron.cluster.member.id': id,
      }),
    );
  }
  const client = await ClusterClient.connect({
    aeronDirectoryName: site.startDriver('client'),
    ingressEndpoints: members.map(([ingress], id) => `${id}=${ingress}`).join(),
    messageTimeoutNs: '30s',
    keyOf: ({ data }) => data.readUInt32LE(),
  });
  site.own(client);
  return (message) => client.request(message, message.readUInt32LE());
}

async function freeEndpoint(): Promise<string> {
  return `127.0.0.1:${await freePort()}`;
}
