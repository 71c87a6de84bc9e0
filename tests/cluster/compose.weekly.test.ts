// SPDX-License-Identifier: Apache-2.0
// In CI, packaging/container checks the files, and sim/cluster-nodes/traps has a member that returns at a new address.
/**
 * The commands and settings of container/compose.cluster.yaml and of the Dockerfile, in network namespaces. Needs
 * Linux, root and iproute2.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Child } from '../support/child.ts';
import { namespacesProblem } from '../support/namespaces.ts';
import { itUnless } from '../support/skips.ts';
import { useShippedTimeouts } from '../support/timeouts.ts';
import { ComposeEngine } from './support/compose-engine.ts';

useShippedTimeouts();

const NODES = ['node0', 'node1', 'node2'];
const DOCTOR = ['aeron-cluster', 'config', 'doctor'];
const LIMIT_MS = 120_000;
const containers = new Map<string, Child>();

async function until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  for (const endMs = Date.now() + LIMIT_MS; !(await condition()); await sleep(500)) {
    if (Date.now() > endMs || [...containers.values()].some(({ isRunning }) => !isRunning)) {
      const outputs = [...containers].map(([name, { stdout, stderr }]) => `${name}:\n${stdout}${stderr}`);
      throw new Error(`waited in vain for ${what}\n${outputs.join('\n')}`);
    }
  }
}

itUnless(namespacesProblem())(
  'three containers find each other by name, serve a client, and take back a leader that returns at another address',
  async () => {
    const engine = new ComposeEngine('compose.cluster.yaml');
    const up = (name: string): void => {
      engine.attach(name);
      containers.set(name, engine.run(name));
    };
    const outputOf = (name: string): string => containers.get(name)?.stdout ?? '';
    const answerCount = (): number => outputOf('client').split('came back').length - 1;
    try {
      engine.attach('node0');
      const before = await engine.run('node0', DOCTOR).ended;
      expect(before).toMatchObject({
        code: 0,
        stdout: expect.stringMatching(/node1 does not resolve.*ok +shared memory: free=256m/s),
      });
      containers.set('node0', engine.run('node0'));
      await until('a start without the names of the others', () => outputOf('node0').includes('node is running'));
      expect(await engine.isHealthy('node0')).toBe(false);
      expect(await engine.run('node0', DOCTOR).ended).toMatchObject({
        code: 1,
        stdout: expect.stringContaining("can't be bound"),
      });

      up('node1');
      up('node2');
      for (const name of NODES) {
        await until(`${name} to be ready`, () => engine.isHealthy(name));
      }
      up('client');
      await until('an answer', () => answerCount() > 0);

      const leader = `node${/Connected to member (\d)/.exec(outputOf('client'))?.[1]}`;
      containers.get(leader)?.signal('SIGTERM');
      await containers.get(leader)?.ended;
      engine.detach(leader);
      up(leader);
      await until(`${leader} to be ready again`, () => engine.isHealthy(leader));
      const count = answerCount();
      await until('another answer', () => answerCount() > count);
    } finally {
      await engine.close();
    }
  },
  3 * LIMIT_MS,
);

itUnless(namespacesProblem())(
  'each gateway of the topic server serves a caller that has a token, and no other',
  async () => {
    const engine = new ComposeEngine('compose.topics.yaml');
    const exec = async (...words: string[]): Promise<string> => {
      const ended = await engine.run('node0', words).ended;
      expect(ended).toMatchObject({ code: 0, stderr: '' });
      return ended.stdout.trim();
    };
    const publish = (name: string, token: string): Promise<string> => {
      const request = JSON.stringify({ method: 'POST', body: 'a', headers: { authorization: `Bearer ${token}` } });
      const url = `http://${name}:9080/topics/trips/messages`;
      return exec('node', '-e', `fetch('${url}', ${request}).then((answer) => answer.text()).then(console.log)`);
    };
    try {
      const key = `${engine.peersFolder}/shop.key`;
      containers.clear();
      NODES.forEach((name) => void engine.attach(name));
      const peersFile = `${engine.peersFolder}/peers.txt`;
      await exec('aeron-key', 'new', key, '--cluster', 'production', '--role', 'client', '--peers', peersFile);
      NODES.forEach((name) => void containers.set(name, engine.run(name)));
      for (const name of NODES) {
        await until(`the gateway of ${name}`, () => containers.get(name)?.stdout.includes('gateway is at') === true);
        await until(`${name} to be ready`, () => engine.isHealthy(name));
      }
      await exec('aeron-topics', 'grant', 'shop', 'create,publish,read', 'trips');
      const token = await exec('aeron-key', 'token', key);
      for (const [offset, name] of NODES.entries()) {
        expect(await publish(name, 'none')).toContain('UNAUTHENTICATED');
        expect(await publish(name, token)).toContain(`"offset":${offset}`);
      }
    } finally {
      await engine.close();
    }
  },
  3 * LIMIT_MS,
);
