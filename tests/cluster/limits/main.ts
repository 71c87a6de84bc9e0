// SPDX-License-Identifier: Apache-2.0
/**
 * Takes a real cluster of three to its limits. It needs minutes and several GiB, so it is not a test. Build the packages first:
 *
 *     npx tsx tests/cluster/limits/main.ts [sessions] [message] [snapshot] [hang]
 */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Aeron } from '@aeron/client';
import { AeronCluster, type ClusterClient, SESSION_HEADER_LENGTH } from '@aeron/cluster';
import { freePort } from '../../support/ports.ts';
import { ClusterNodes } from '../support/cluster-nodes.ts';

const service = fileURLToPath(new URL('../programs/trial-service.mjs', import.meta.url));
const REQUEST = { timeoutMs: 120_000, isRepeatable: true };
const SESSION_COUNT = 1000;
const CONNECTS_AT_ONCE = 50;
const MAX_MESSAGE_LENGTH = 16 * 1024 * 1024;
const SNAPSHOT_MIB = 1024;

const TRIALS = { sessions, message, snapshot, hang };

const chosen = process.argv.slice(2);
for (const [name, trial] of Object.entries(TRIALS)) {
  if (chosen.length === 0 || chosen.includes(name)) {
    await trial();
  }
}

async function timed(what: string, run: () => Promise<unknown>): Promise<void> {
  const startMs = Date.now();
  await run();
  console.log(`${what}: ${Date.now() - startMs} ms`);
}

function echo(client: ClusterClient, bytes: Buffer): Promise<unknown> {
  return client.request(bytes, ({ data }) => data.equals(bytes), REQUEST);
}

/** Each session has its own streams in both directions, and survives the leader. */
async function sessions(): Promise<void> {
  const properties = { 'aeron.cluster.max.sessions': String(SESSION_COUNT) };
  // The heartbeats of all streams come in bursts.
  const environment = { AERON_SOCKET_SO_RCVBUF: '4m' };
  await using nodes = await ClusterNodes.start({ service, properties, environment });
  await using aeron = await Aeron.connect({ aeronDirectoryName: await nodes.clientDriver() });
  const leaderId = await nodes.untilLeader();
  const options = {
    aeron,
    ingressEndpoints: `${leaderId}=${nodes.endpoints[leaderId]?.[0]}`,
    ingressChannel: 'aeron:udp?term-length=64k',
    egressChannel: `aeron:udp?endpoint=localhost:${await freePort()}|term-length=64k`,
    messageTimeoutNs: '60s',
    newLeaderTimeoutNs: '60s',
  };
  const clients: AeronCluster[] = [];
  const answered = new Set<number>();
  const connect = (egressStreamId: number) =>
    AeronCluster.connect({ onMessage: () => void answered.add(egressStreamId) }, { ...options, egressStreamId });
  const pollUntil = (condition: () => boolean, what: string) =>
    nodes.until(() => {
      for (const client of clients) {
        client.pollEgress();
        assert.ifError(client.closeReason);
      }
      return condition();
    }, what);
  const echoAll = () => {
    let unsent = clients;
    answered.clear();
    return pollUntil(() => {
      unsent = unsent.filter((client) => client.offer('hello') < 0);
      return answered.size === clients.length;
    }, 'all answers');
  };
  await timed(`connected ${SESSION_COUNT} sessions`, async () => {
    while (clients.length < SESSION_COUNT) {
      const streamIds = Array.from({ length: CONNECTS_AT_ONCE }, (_, i) => 1000 + clients.length + i);
      clients.push(...(await Promise.all(streamIds.map(connect))));
      await echoAll();
    }
  });
  await timed('answered all of them', echoAll);
  await timed('killed the leader, and answered all of them again', async () => {
    await nodes.kill(leaderId);
    await pollUntil(() => clients.every(({ leaderMemberId }) => leaderMemberId !== leaderId), 'the next leader');
    await echoAll();
  });
}

/** The longest message of Aeron, before and after a change of leader. */
async function message(): Promise<void> {
  const channel = 'aeron:udp?term-length=128m';
  await using nodes = await ClusterNodes.start({ service, properties: { 'aeron.cluster.log.channel': channel } });
  const client = await nodes.connect({ ingressChannel: channel, egressChannel: `${channel}|endpoint=localhost:0` });
  const echoLongest = () => echo(client, randomBytes(MAX_MESSAGE_LENGTH - SESSION_HEADER_LENGTH));
  await timed('echoed 16 MiB', echoLongest);
  await nodes.kill(await nodes.untilLeader());
  await timed('echoed 16 MiB through the next leader', echoLongest);
  await nodes.startAll();
  await timed('the former leader has caught up', () => nodes.untilLeader());
}

/** The service checks every byte when it loads the snapshot. */
async function snapshot(): Promise<void> {
  const properties = { 'aeron.archive.segment.file.length': '128m' };
  await using nodes = await ClusterNodes.start({
    service,
    properties,
    environment: { SNAPSHOT_MIB: String(SNAPSHOT_MIB) },
  });
  const client = await nodes.connect();
  const termId = nodes.status(0)?.leadershipTermId;
  await client.requestSnapshot();
  await timed(`each member has written ${SNAPSHOT_MIB} MiB`, () =>
    nodes.until(() => nodes.memberIds.every((id) => nodes.status(id)?.snapshotCount === 1), 'the snapshots'),
  );
  assert.equal(nodes.status(0)?.leadershipTermId, termId, 'there was an election');
  await Promise.all(nodes.memberIds.map((id) => nodes.kill(id)));
  await nodes.startAll();
  await timed('each member has loaded it', () => nodes.untilLeader());
  const answer = await client.request('describe', () => true, REQUEST);
  assert.equal(answer.text(), `serviceId=0 loadedMiB=${SNAPSHOT_MIB}`);
}

/** The service of the leader never returns. The liveness timeout has its default. */
async function hang(): Promise<void> {
  await using nodes = await ClusterNodes.start({ service, properties: { 'aeron.client.liveness.timeout': '10s' } });
  const client = await nodes.connect();
  const ended = nodes.expectEnd(await nodes.untilLeader());
  await timed('another leader has answered', () => echo(client, Buffer.from(`block=${join(nodes.folder, 'gate')}`)));
  const { code, stderr } = await ended;
  assert.equal(code, 1);
  console.log(`the former leader has ended:\n${stderr}`);
}
