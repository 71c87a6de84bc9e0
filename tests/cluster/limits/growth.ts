// SPDX-License-Identifier: Apache-2.0
// Prints what one typed command costs the leader as members and standbys are added. It needs Linux and the built
// packages:
//
//     npm run script -- tests/cluster/limits/growth.ts
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import { connect, defineService } from '@aeron/typed';
import * as v from 'valibot';
import { ClusterNodes } from '../../support/cluster-nodes.ts';

const PROGRAM = fileURLToPath(new URL('../programs/typed-member.mjs', import.meta.url));
const CALL_COUNT = 1000;
const MICROS_PER_TICK = 10_000;

await using nodes = await ClusterNodes.plan({
  count: 7,
  parentFolder: tmpdir(),
  hasDriversInSharedMemory: true,
  properties: { 'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL' },
});
const [first] = nodes.addresses as [string];
nodes.serve(0, PROGRAM, { step: 1 });
const counter = defineService({ version: 1 }).command('add', v.void(), () => 0);
await using client = await connect(counter, { peers: [first], aeronDirectoryName: await nodes.clientDriver() });

await call(5 * CALL_COUNT); // V8 optimises the leader's code meanwhile
await measure();
for (const count of [3, 5, 7]) {
  const pair = [count - 2, count - 1];
  for (const id of pair) {
    nodes.serve(id, PROGRAM, { step: 1, join: first, standby: true });
    await nodes.until(async () => (await inStep()).length > id, `member ${id} is in step`);
  }
  if (count === 5) {
    await measure();
  }
  for (const id of pair) {
    await client.cluster.promoteMember(id);
  }
  await call(count === 3 ? 2 * CALL_COUNT : 0);
  await measure();
}

async function call(count: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    await client.add();
  }
}

async function inStep() {
  return (await client.cluster.members()).filter(({ isInStep }) => isInStep);
}

async function measure(): Promise<void> {
  await call(CALL_COUNT / 5);
  const { pid } = nodes.node(client.cluster.session?.leaderMemberId ?? 0);
  const read = () => {
    const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ').slice(13);
    return (Number(user) + Number(system)) * MICROS_PER_TICK;
  };
  const before = read();
  await call(CALL_COUNT);
  const processorMicros = Math.round((read() - before) / CALL_COUNT);
  console.log({ roles: (await inStep()).map(({ role }) => role).join(), processorMicros });
}
