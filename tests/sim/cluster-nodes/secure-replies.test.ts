// SPDX-License-Identifier: Apache-2.0
/**
 * A client names the channel for its replies, and a member opens it. This test tries to turn that against the members.
 */
import { Aeron } from '@aeron/client';
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { KEY_PROPERTIES } from '@aeron/driver/testing/security-harness';
import { CLUSTER_PROTOCOL_VERSION } from '../../../packages/cluster/src/config/versions.ts';
import { MessageWriter } from '../../../packages/cluster/src/protocol/message-writer.ts';
import { createCounter } from './counter-service.ts';
import { giveKeys } from './swarm/keys.ts';

const LOG_STREAM_ID = 100;
const INGRESS_STREAM_ID = 101;
const CHANNEL = 'aeron:udp?endpoint=clients:7000';

function connectTo({ world }: SimulatedCluster, host: string): Promise<Aeron> {
  return Aeron.connect({ platform: world.platform(host), aeronDirectoryName: '/dev/shm/aeron' });
}

/** @returns a function that sends a connect request with the key of a client. */
async function replyRequests(cluster: SimulatedCluster, ingress: string | undefined) {
  const aeron = await connectTo(cluster, 'clients');
  const publication = await aeron.addExclusivePublication(`aeron:udp?endpoint=${ingress}`, INGRESS_STREAM_ID);
  await cluster.until(() => publication.isConnected);
  return (responseChannel: string, responseStreamId: number) =>
    new MessageWriter().send(publication, 'SessionConnectRequest', {
      correlationId: 1,
      responseStreamId,
      version: CLUSTER_PROTOCOL_VERSION,
      responseChannel,
      encodedCredentials: new Uint8Array(0),
      clientInfo: '',
    });
}

function outcomeOf(adding: Promise<unknown>): Promise<string> {
  return adding.then(
    () => 'free',
    (error: Error) => error.message,
  );
}

it('the replies of a client take no port, session id, spy or ingress of a member', () =>
  simulate(
    { service: createCounter, properties: KEY_PROPERTIES, prepare: giveKeys, timeLimitMs: 9000 },
    async (cluster) => {
      await cluster.connect(); // starts the driver of the clients
      await cluster.settle();
      await cluster.until(() => cluster.entryCount === 2); // the term, and the session of that client
      const { entryCount } = cluster;
      const { properties, id, host } = cluster.leader as SimulatedNode;
      const [, ingress, , log] = properties['aeron.cluster.members']?.split('|')[id]?.split(',') ?? [];
      const otherPort = `${host.addresses[0]}:7001`;
      const member = await connectTo(cluster, host.name);
      const spy = await member.addSubscription(`aeron-spy:${CHANNEL}`, 7);
      const spyForClients = await member.addSubscription(`aeron-spy:${CHANNEL}|security=clients`, 7);

      const askForReplies = await replyRequests(cluster, ingress);
      askForReplies(`${CHANNEL}|control=${log}|linger=3600s`, 5);
      askForReplies(`${CHANNEL}|interface=${otherPort}`, 6);
      askForReplies(CHANNEL, 7);
      askForReplies(`${CHANNEL}|session-id=5`, LOG_STREAM_ID);
      askForReplies(`aeron:udp?endpoint=${ingress}`, INGRESS_STREAM_ID);
      await cluster.until(() => spyForClients.imageCount > 0);
      await cluster.throughout(500, () => expect([spy.imageCount, cluster.entryCount]).toEqual([0, entryCount]));

      expect({
        logPort: await outcomeOf(member.addSubscription(`aeron:udp?endpoint=${log}`, LOG_STREAM_ID)),
        otherPort: await outcomeOf(member.addSubscription(`aeron:udp?endpoint=${otherPort}`, LOG_STREAM_ID)),
        sessionId: await outcomeOf(member.addExclusivePublication(`${CHANNEL}|session-id=5`, LOG_STREAM_ID)),
        imageCounts: [spy.imageCount, spyForClients.imageCount],
        loopedSessionCount: cluster.entryCount - entryCount,
      }).toEqual({ logPort: 'free', otherPort: 'free', sessionId: 'free', imageCounts: [0, 1], loopedSessionCount: 0 });
    },
  ));
