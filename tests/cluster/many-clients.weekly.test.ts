// SPDX-License-Identifier: Apache-2.0
// Three members and 1,000 clients on real sockets. Only directories and addresses differ from the defaults.

import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Child } from '../support/child.ts';
import { ClusterNodes } from '../support/cluster-nodes.ts';
import { heldByLogs } from '../support/held-memory.ts';
import { freePort } from '../support/ports.ts';
import { totalCpuMs } from '../support/proc.ts';
import { itUnless, NOT_LINUX } from '../support/skips.ts';
import { useShippedTimeouts } from '../support/timeouts.ts';
import { until } from '../support/until.ts';

useShippedTimeouts();

const CLIENT_COUNT = 1000;
const DRIVER_COUNT = 2;
/** Longer than the session timeout. */
const IDLE_MS = 11_000;
const LIMIT_MS = 180_000;
const MEMBER = join(__dirname, 'programs', 'typed-member.mjs');

const children: Child[] = [];

function start(program: string, args: readonly string[], env = process.env): Child {
  children.push(new Child(join(__dirname, 'programs', program), args, { env }));
  return children.at(-1) as Child;
}

/** @returns how long it took, ms. */
async function timeUntil(what: string, condition: () => boolean | Promise<boolean>): Promise<number> {
  const startMs = Date.now();
  const describe = () => [what, ...children.map(({ stderr }) => stderr.slice(0, 2000))].join('\n');
  const check = () => {
    if (children.some((child) => child.process.exitCode !== null)) {
      throw new Error(`a process has ended during the wait for ${describe()}`);
    }
    return condition();
  };
  await until(check, describe, LIMIT_MS);
  return Date.now() - startMs;
}

itUnless(NOT_LINUX)(
  '1,000 clients connect concurrently, stay while idle, and keep their sessions when the leader is killed',
  async () => {
    await using nodes = await ClusterNodes.plan({ parentDirectory: tmpdir(), hasDriversInSharedMemory: true });
    try {
      const peers = nodes.addresses;
      const healths = [await freePort(), await freePort(), await freePort()].map((port) => `127.0.0.1:${port}`);
      const members = nodes.memberIds.map((id) =>
        nodes.serve(id, MEMBER, { members: peers, health: healths[id], step: 1 }),
      );
      children.push(...members);
      const stateOf = (id: number) =>
        fetch(`http://${healths[id]}/ready`).then(
          (response) => response.json() as Promise<{ isReady?: boolean; role?: string; leadershipTermId?: number }>,
          () => undefined,
        );
      const states = () => Promise.all(peers.map((_, id) => stateOf(id)));
      await timeUntil('the members', async () => (await states()).every((state) => state?.isReady));
      const before = await states();
      const leaderId = before.findIndex((state) => state?.role === 'LEADER');
      const leader = members[leaderId] as Child;

      const groups = Array.from({ length: DRIVER_COUNT }, (_, id) =>
        start('many-clients.mjs', [`${CLIENT_COUNT / DRIVER_COUNT}`, ...peers], {
          ...process.env,
          AERON_DIR: join(nodes.driverDirectory, `clients-${id}`),
        }),
      );
      const linesOf = ({ stdout }: Child): string[] => stdout.split('\n').slice(0, -1);
      const callAll = (round: number): Promise<number> => {
        for (const group of groups) {
          group.process.stdin?.write('call\n');
        }
        return timeUntil(`round ${round}`, () => groups.every((group) => linesOf(group).length > round));
      };
      const connectMs = await timeUntil('the clients', () => groups.every((group) => linesOf(group).length > 0));
      const callMs = await callAll(1);
      const busyMs = totalCpuMs(leader.pid);
      await sleep(IDLE_MS);
      const idleCores = (totalCpuMs(leader.pid) - busyMs) / IDLE_MS;
      const sharedMemory = heldByLogs(nodes.directory(leaderId, 'driver')).reduce((sum, length) => sum + length, 0);
      const after = await stateOf(leaderId);
      await nodes.kill(leaderId);
      const failoverMs = await callAll(2);

      console.log(JSON.stringify({ connectMs, callMs, idleCores, sharedMemory, failoverMs }));
      expect(after?.leadershipTermId).toBe(before[leaderId]?.leadershipTermId);
      const results = groups.flatMap((group) => linesOf(group).flatMap((line) => JSON.parse(line) as number[]));
      expect(results.sort((a, b) => a - b)).toEqual(Array.from({ length: 2 * CLIENT_COUNT }, (_, i) => i + 1));
    } finally {
      await Promise.all(children.map((child) => child.kill()));
    }
  },
  3 * LIMIT_MS,
);
