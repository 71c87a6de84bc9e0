// SPDX-License-Identifier: Apache-2.0
/**
 * Takes real clusters to their limits. It needs minutes and several GiB, so it is not a test. Build the packages first:
 *
 *     npm run script -- tests/cluster/limits/main.ts [sessions] [shared-sessions] [members] [services]
 *       [message] [snapshot] [background-snapshot] [hang] [disks]
 *
 * `disks` mounts small volumes, so put `unshare -rm` in front of the command.
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Aeron } from '@aeron/client';
import { type ClusterClient, SESSION_HEADER_LENGTH } from '@aeron/cluster';
import { AeronCluster } from '@aeron/cluster/low-level';
import { ClusterNodes } from '../../support/cluster-nodes.ts';
import { freePort } from '../../support/ports.ts';
import { SHORT_TIMEOUTS } from '../../support/timeouts.ts';

const service = fileURLToPath(new URL('../programs/trial-service.mjs', import.meta.url));
const REQUEST = { timeoutMs: 120_000, isRepeatable: true };
const SESSION_COUNT = 1000;
const CONNECTS_AT_ONCE = 50;
const MAX_MESSAGE_LENGTH = 16 * 1024 * 1024;
const SNAPSHOT_MIB = 1024;

const TRIALS = {
  sessions: () => sessions(false),
  'shared-sessions': () => sessions(true),
  members,
  services,
  message,
  snapshot: () => snapshot('foreground'),
  'background-snapshot': () => snapshot('background'),
  hang,
  disks,
};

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

/** All sessions survive the leader. They share one stream in each direction, or each has its own. */
async function sessions(isShared: boolean): Promise<void> {
  // A client that gets a late answer asks again, and has two sessions for a moment.
  const properties = {
    'aeron.cluster.max.sessions': String(2 * SESSION_COUNT),
    'aeron.cluster.peer.max.sessions': String(2 * SESSION_COUNT),
  };
  // The heartbeats of all streams come in bursts.
  const environment = { AERON_SOCKET_SO_RCVBUF: '4m' };
  await using nodes = await ClusterNodes.start({
    service,
    properties: { ...SHORT_TIMEOUTS.leader, ...properties },
    environment,
  });
  await using aeron = await Aeron.connect({ aeronDirectoryName: await nodes.clientDriver() });
  const leaderId = await nodes.untilLeader();
  const options = {
    aeron,
    ingressEndpoints: `${leaderId}=${nodes.endpoints[leaderId]?.[0]}`,
    ingressChannel: 'aeron:udp?term-length=64k',
    egressChannel: `aeron:udp?endpoint=localhost:${await freePort()}|term-length=64k`,
    isIngressExclusive: !isShared,
    messageTimeoutNs: '60s',
    newLeaderTimeoutNs: '60s',
  };
  const clients: AeronCluster[] = [];
  const answered = new Set<number>();
  const connect = async (id: number) =>
    clients.push(
      await AeronCluster.connect(
        { onMessage: () => void answered.add(id) },
        { ...options, egressStreamId: isShared ? 102 : id },
      ),
    );
  const pollUntil = (condition: () => boolean, what: string) =>
    nodes.until(async () => {
      await setTimeout(50); // leaves the processors to the drivers
      for (const client of clients) {
        while (client.pollEgress() > 0) {
          // On a shared stream, a client that lags holds up all others.
        }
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
      const goal = clients.length + CONNECTS_AT_ONCE;
      await Promise.all([...streamIds.map(connect), pollUntil(() => clients.length === goal, 'more sessions')]);
      console.log(`sessions=${clients.length} seconds=${Math.round(process.uptime())}`);
      for (const client of clients) {
        client.sendKeepAlive();
      }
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
  await using nodes = await ClusterNodes.start({
    service,
    properties: { ...SHORT_TIMEOUTS.leader, 'aeron.cluster.log.channel': channel },
  });
  const client = await nodes.connect({ ingressChannel: channel, egressChannel: `${channel}|endpoint=localhost:0` });
  const echoLongest = () => echo(client, randomBytes(MAX_MESSAGE_LENGTH - SESSION_HEADER_LENGTH));
  await timed('echoed 16 MiB', echoLongest);
  await nodes.kill(await nodes.untilLeader());
  await timed('echoed 16 MiB through the next leader', echoLongest);
  await nodes.startAll();
  await timed('the former leader has caught up', () => nodes.untilLeader());
}

/** The service checks every byte when it loads the snapshot. */
async function snapshot(mode: 'foreground' | 'background'): Promise<void> {
  const properties = { 'aeron.archive.segment.file.length': '128m' };
  await using nodes = await ClusterNodes.start({
    service,
    properties,
    environment: { SNAPSHOT_MIB: String(SNAPSHOT_MIB), SNAPSHOT_MODE: mode },
  });
  const client = await nodes.connect();
  const termId = nodes.status(0)?.leadershipTermId;
  await client.requestSnapshot();
  let longestMs = 0;
  await timed(`each member has written and read back ${SNAPSHOT_MIB} MiB in the ${mode}`, async () => {
    while (!nodes.memberIds.every((id) => nodes.status(id)?.snapshotCount === 1)) {
      const startMs = Date.now();
      await echo(client, randomBytes(32));
      longestMs = Math.max(longestMs, Date.now() - startMs);
      await setTimeout(10);
    }
  });
  console.log(`the longest answer meanwhile: ${longestMs} ms`);
  assert.equal(nodes.status(0)?.leadershipTermId, termId, 'there was an election');
  await Promise.all(nodes.memberIds.map((id) => nodes.kill(id)));
  await nodes.startAll();
  await timed('each member has loaded it', () => nodes.untilLeader());
  const answer = await client.request('describe', () => true, REQUEST);
  assert.equal(answer.text(), `serviceId=0 loadedMiB=${SNAPSHOT_MIB}`);
}

/** The service of the leader never returns. */
async function hang(): Promise<void> {
  await using nodes = await ClusterNodes.start({
    service,
    properties: { ...SHORT_TIMEOUTS.leader, ...SHORT_TIMEOUTS.client },
  });
  const client = await nodes.connect();
  const ended = nodes.expectEnd(await nodes.untilLeader());
  await timed('another leader has answered', () => echo(client, Buffer.from(`block=${join(nodes.folder, 'gate')}`)));
  const { code, stderr } = await ended;
  assert.equal(code, 1);
  console.log(`the former leader has ended:\n${stderr}`);
}

/** Five and seven members lose as many leaders as they can bear. */
async function members(): Promise<void> {
  for (const count of [5, 7]) {
    await using nodes = await ClusterNodes.start({ service, count, properties: SHORT_TIMEOUTS.leader });
    const client = await nodes.connect();
    await timed(`${count} members have answered without ${count >> 1} leaders, and are complete again`, async () => {
      for (let lost = 0; lost < count >> 1; lost++) {
        await nodes.kill(await nodes.untilLeader());
        await echo(client, randomBytes(32));
      }
      await nodes.startAll();
      await nodes.untilLeader();
    });
  }
}

/** Ten services, each in its thread, restart from their snapshots. */
async function services(): Promise<void> {
  await using nodes = await ClusterNodes.plan({ service, count: 1, environment: { SNAPSHOT_MIB: '1' } });
  const start = () => nodes.runProgram(0, {}, Array<string>(9).fill(service));
  await start();
  await (await nodes.connect()).requestSnapshot();
  await nodes.until(() => nodes.status(0)?.snapshotCount === 1, 'the snapshots');
  await nodes.kill(0);
  await timed('ten services have loaded their snapshots', async () => {
    await start();
    const client = await nodes.connect();
    for (let id = 0; id < 10; id++) {
      await client.request('describe', (answer) => answer.text() === `serviceId=${id} loadedMiB=1`, REQUEST);
    }
  });
}

/** All disks fill up under load. The default reserve stops the intake, and the members still elect a leader. */
async function disks(): Promise<void> {
  await using nodes = await ClusterNodes.plan({
    service,
    properties: { 'aeron.archive.low.storage.space.threshold': '4m' },
  });
  const volumes = nodes.memberIds.map((id) => nodes.directory(id, 'archive'));
  for (const volume of volumes) {
    mkdirSync(volume, { recursive: true });
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=48m', 'tmpfs', volume]);
    writeFileSync(join(volume, 'ballast'), Buffer.alloc(24 * 2 ** 20));
  }
  try {
    await nodes.startAll();
    const client = await nodes.connect();
    const leaderId = await nodes.untilLeader();
    await timed('the leader has stopped its intake', () =>
      nodes.until(() => {
        client.offer(randomBytes(30_000));
        return nodes.node(leaderId).stderr.includes('nearly full');
      }, 'full disks'),
    );
    await nodes.kill(leaderId);
    await nodes.startAll();
    await timed('the full members have a leader again', () => nodes.untilLeader());
    await assert.rejects(
      client.request('hello', (answer) => answer.text() === 'hello', { ...REQUEST, timeoutMs: 2000 }),
      { code: 'TIMEOUT' },
    );
    for (const volume of volumes) {
      rmSync(join(volume, 'ballast'));
    }
    await timed('answered after space was freed', () => echo(client, randomBytes(32)));
  } finally {
    execFileSync('umount', ['--lazy', ...volumes]);
  }
}
