// SPDX-License-Identifier: Apache-2.0
/**
 * What an operator does over the years, on real nodes under load. The cluster begins with one member, grows to three,
 * and replaces its initial member. After each step the client checks that no confirmed message is lost or doubled.
 * Build the packages first:
 *
 *     npm run script -- tests/cluster/drill/main.ts
 */

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ClusterNodes } from '../../support/cluster-nodes.ts';
import { SHORT_TIMEOUTS } from '../../support/timeouts.ts';
import { clusterTool } from '../support/cluster-tool.ts';
import { LedgerClient } from '../support/ledger-client.ts';

const SERVICE = fileURLToPath(new URL('../../system/programs/ledger-service.mjs', import.meta.url));
/** More than one segment of the log, so that a purge has something to delete. */
const MESSAGES_BEFORE_PURGE = 4000;

await using nodes = await ClusterNodes.start({
  count: 1,
  launcher: (all, id) =>
    all.runProgram(id, id === 0 ? { 'aeron.cluster.members': all.members.split('|')[0] ?? '' } : joining(all, id)),
  properties: { ...SHORT_TIMEOUTS.leader, 'aeron.archive.segment.file.length': '256k' },
});
await using ledger = await LedgerClient.start(nodes);
const backup = join(nodes.folder, 'backup');
/** The ids of the present members. */
let memberIds = [0];

await step('the cluster grows to three members', async () => {
  await addMember();
  await addMember();
});

await step('the initial member is replaced', async () => {
  await addMember();
  const ended = nodes.expectEnd(0);
  await onMember(1, 'remove-member', '0');
  await ended;
  memberIds = memberIds.slice(1);
});

const consensusEndpoints = memberIds.map((id) => nodes.endpoints[id]?.[1]).join();

await step('rolling restart with leadership transfer', async () => {
  await onMember(await nodes.untilLeader(), 'transfer-leadership');
  for (const id of memberIds) {
    await nodes.untilLeader();
    await nodes.stop(id); // a leader transfers leadership on SIGTERM
    await ledger.untilAnswered();
    await nodes.startNode(id);
  }
});

await step('snapshot and purge', async () => {
  await ledger.untilAnswered(MESSAGES_BEFORE_PURGE);
  await onMember(await nodes.untilLeader(), 'snapshot');
  await ledger.checkMembers(memberIds);
  for (const id of memberIds) {
    await onMember(id, 'purge', '1');
  }
});

await step('the leader loses its disk', async () => {
  const id = await nodes.untilLeader();
  await nodes.kill(id);
  nodes.wipe(id);
  await ledger.untilAnswered();
  await nodes.startNode(id);
});

await step('backup under load', async () => {
  await tool(backup, 'backup', consensusEndpoints);
  await tool(backup, 'verify-backup', SERVICE);
});

await step('all disks are lost and restored', async () => {
  // No backup can have what is confirmed after it, so the client waits from the last backup until the disks are gone.
  ledger.isPaused = true;
  await ledger.checkMembers(memberIds);
  await tool(backup, 'backup', consensusEndpoints);
  await Promise.all(memberIds.map((id) => nodes.kill(id)));
  ledger.isPaused = false;
  for (const id of memberIds) {
    nodes.wipe(id);
    await tool(backup, 'restore', nodes.directory(id, 'cluster'), nodes.directory(id, 'archive'));
  }
  await Promise.all(memberIds.map((id) => nodes.startNode(id)));
});

console.log('the drill has passed: nothing is lost and nothing is doubled');

async function step(title: string, act: () => Promise<void>): Promise<void> {
  console.log(title);
  await act();
  await nodes.untilLeader();
  await ledger.untilAnswered();
  console.log(`  all members have the same ${await ledger.checkMembers(memberIds)} messages`);
}

/** A member that has joined names only itself, and keeps `join`, also with the initial member in it. */
function joining({ endpoints, members }: ClusterNodes, id: number): Record<string, string> {
  const others = endpoints.filter((_, other) => other !== id).map(([ingress]) => ingress);
  return { 'aeron.cluster.members': members.split('|')[id] ?? '', 'aeron.cluster.join': others.join() };
}

async function addMember(): Promise<void> {
  const id = await nodes.planNode();
  await onMember(await nodes.untilLeader(), 'add-member', nodes.addresses[id] ?? '');
  await nodes.startNode(id);
  memberIds.push(id);
  const votes = async (): Promise<boolean> =>
    (await ledger.client.members()).some((member) => member.id === id && member.role === 'voter');
  await nodes.until(votes, `member ${id} votes`);
}

function onMember(memberId: number, ...args: readonly string[]): Promise<void> {
  return tool(nodes.directory(memberId, 'cluster'), ...args);
}

async function tool(...args: readonly string[]): Promise<void> {
  const result = await clusterTool(args, { env: { ...process.env, LEDGER_FOLDER: nodes.ledgerFolder } });
  if (!result.startsWith('0')) {
    throw new Error(`cluster-tool ${args.join(' ')} has failed: ${result}\n${nodes.reports()}`);
  }
  console.log(result.slice(2).replace(/^/gm, '  '));
}
