// SPDX-License-Identifier: Apache-2.0
// Prints what one typed command costs the leader as members and standbys are added. It needs Linux and the built
// packages:
//
//     node tests/cluster/limits/growth.mjs
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { connect, defineService } from '@aeron/typed';
import * as v from 'valibot';

const PROGRAM = fileURLToPath(new URL('../programs/typed-member.mjs', import.meta.url));
const CALL_COUNT = 1000;
const MICROS_PER_TICK = 10_000;

const folders = [`${tmpdir()}/aeron-growth-`, '/dev/shm/aeron-growth-'].map((prefix) => mkdtempSync(prefix));
const members = [];

function start(more) {
  const id = members.length;
  const properties = {
    'aeron.dir': `${folders[1]}/${id}`,
    'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL',
  };
  const options = { self: `127.0.0.1:${24_000 + 10 * id}`, directory: `${folders[0]}/${id}`, properties, step: 1 };
  const args = [PROGRAM, JSON.stringify({ ...options, ...more })];
  members.push(spawn(process.execPath, args, { stdio: ['pipe', 'ignore', 'ignore'] }));
}

start({});
try {
  const counter = defineService({ version: 1 }).command('add', v.void(), () => 0);
  await grow(await connect(counter, { peers: ['127.0.0.1:24000'] }));
} finally {
  await Promise.all(members.map((member) => member.kill('SIGKILL') && once(member, 'exit')));
  folders.map((folder) => rmSync(folder, { recursive: true }));
}

async function grow(client) {
  const call = async (count) => {
    for (let i = 0; i < count; i++) {
      await client.add();
    }
  };
  const inStep = async () => (await client.cluster.members()).filter(({ isInStep }) => isInStep);
  const measure = async () => {
    await call(CALL_COUNT / 5);
    const id = client.cluster.session.leaderMemberId;
    const read = () => {
      const [user, system] = readFileSync(`/proc/${members[id].pid}/stat`, 'utf8').split(' ').slice(13);
      return (Number(user) + Number(system)) * MICROS_PER_TICK;
    };
    const before = read();
    await call(CALL_COUNT);
    const processorMicros = Math.round((read() - before) / CALL_COUNT);
    console.log({ roles: (await inStep()).map(({ role }) => role).join(), processorMicros });
  };
  await call(5 * CALL_COUNT); // V8 optimises the leader's code meanwhile
  await measure();
  while (members.length < 7) {
    const pair = [members.length, members.length + 1];
    for (const id of pair) {
      start({ join: '127.0.0.1:24000', standby: true });
      while ((await inStep()).length <= id) {
        await delay(100);
      }
    }
    if (members.length === 5) {
      await measure();
    }
    for (const id of pair) {
      await client.cluster.promoteMember(id);
    }
    await call(members.length === 3 ? 2 * CALL_COUNT : 0);
    await measure();
  }
  await client.close();
}
