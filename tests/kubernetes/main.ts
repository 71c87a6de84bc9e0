// SPDX-License-Identifier: Apache-2.0
/**
 * Installs the Helm chart in a real control plane, and scales, updates and corrupts it while a client counts.
 *
 *     npm run script -- tests/kubernetes/main.ts
 *
 * It needs Linux and root. If the programs of Kubernetes are not on the PATH, it installs them with micromamba.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { connect, defineService } from '@aeron/typed';
import * as v from 'valibot';
import { createNetwork, timed } from '../chaos/machine.ts';
import { until } from '../support/until.ts';
import { ControlPlane, LIMIT_MS, PROGRAMS, untilAccepted } from './control-plane.ts';
import { Kubelet, NAMESPACE, OBJECTS } from './kubelet.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const PACKAGES = ['etcd', 'kubernetes-server=1.34', 'kubernetes-client=1.34', 'kubernetes-helm'];
/** With `--topics`, the members are a topic server, and the client counts by the offsets of its messages. */
const HAS_TOPICS = process.argv.includes('--topics');
const SERVE = HAS_TOPICS
  ? ['aeron-topics', 'serve', '--self=$(MEMBER_SELF)', '--directory=$(MEMBER_DIRECTORY)', '--health=$(MEMBER_HEALTH)']
  : ['node', 'tests/kubernetes/member.mjs', 'serve'];
const MODULE = HAS_TOPICS ? 'packages/topics/dist/index.js' : 'tests/kubernetes/member.mjs';
const NODE = ['aeron-cluster', 'node', '--health=$(MEMBER_HEALTH)', MODULE];
const WAIT = { timeoutMs: 120_000 };

const given = process.env['KUBERNETES_TEST_DIRECTORY'];
if (given === undefined) {
  runInNamespaces();
} else {
  await run(given);
  process.exit();
}

function runInNamespaces(): void {
  const tools = join(ROOT, '.build', 'kubernetes');
  process.env['PATH'] += `:${join(tools, 'bin')}`;
  const missingOf = (names: readonly string[]) => names.filter((name) => spawnSync('which', [name]).status !== 0);
  const installer = missingOf(PROGRAMS).length > 0 ? ['micromamba'] : [];
  const missing = missingOf(['unshare', 'ip', 'nft', 'setpriv', 'openssl', ...installer]);
  if (process.platform !== 'linux' || process.getuid?.() !== 0 || missing.length > 0) {
    console.error(`The Kubernetes test needs Linux, root and some programs: missing=[${missing}]`);
    process.exit(2);
  }
  if (installer.length > 0) {
    execFileSync('micromamba', ['create', '-y', '-q', '-p', tools, '-c', 'conda-forge', ...PACKAGES]);
  }
  const directory = mkdtempSync(join(tmpdir(), 'aeron-kubernetes-'));
  const again = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const { status } = spawnSync('unshare', ['--net', '--mount', '--pid', '--mount-proc', '--kill-child', ...again], {
    stdio: 'inherit',
    // That configuration has no paths to the sources, so the client uses the built packages.
    env: { ...process.env, KUBERNETES_TEST_DIRECTORY: directory, TSX_TSCONFIG_PATH: join(ROOT, 'tsconfig.base.json') },
  });
  if (status === 0) {
    rmSync(directory, { recursive: true });
    console.log('1 passed, 0 failed');
  } else {
    console.log(`The output of pods and servers is in ${directory}\n0 passed, 1 failed`);
    process.exitCode = 1;
  }
}

async function run(directory: string): Promise<void> {
  const step = (text: string): void => console.log(timed(text));
  chmodSync(directory, 0o755);
  createNetwork();
  const plane = new ControlPlane(directory);
  const kubelet = new Kubelet(plane, directory);
  const kubectl = (...args: string[]) => plane.run('kubectl', '--namespace', NAMESPACE, ...args);
  const helm = (values: Readonly<Record<string, unknown>>) => {
    const settings = Object.entries(values).map(([name, value]) => `--set-json=${name}=${JSON.stringify(value)}`);
    const chart = join(ROOT, 'container', 'chart');
    return plane.run('helm', 'upgrade', '--install', 'bank', chart, '-n', NAMESPACE, '--reuse-values', ...settings);
  };
  const keys = join(directory, 'keys');
  const newKeys = (...args: string[]) =>
    execFileSync(
      join(ROOT, 'node_modules', '.bin', 'aeron-key'),
      ['new', ...args, '--cluster', 'test', '--peers', 'peers.txt'],
      {
        cwd: keys,
      },
    );
  mkdirSync(keys);
  newKeys('0.key', '1.key', '2.key', '3.key', '4.key', '--role', 'member');
  newKeys('../client.key', '--role', 'client');
  await plane.start();
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  await plane.call('/api/v1/namespaces', 'POST', { metadata: { name: NAMESPACE, labels } });
  await kubectl('create', 'secret', 'generic', 'bank-keys', `--from-file=${keys}`);
  void kubelet.run();

  step('installs three members that use serve');
  await assert.rejects(helm({}), /the members need keys/);
  await helm({ 'keys.secretName': 'bank-keys', command: SERVE });
  await until(() => kubelet.pods.get('bank-0')?.isReady, 'pod 0', LIMIT_MS);
  const counter = defineService({ version: 1 }).command('add', v.void(), () => 0);
  const connectWith = (securityKeyFile: string) =>
    connect(counter, {
      members: [`bank-0.bank.${NAMESPACE}.svc.cluster.local:9000`],
      securityKeyFile,
      securityPeersFile: join(keys, 'peers.txt'),
      connectTimeoutMs: WAIT.timeoutMs,
      errorHandler: () => undefined, // the names of pods come and go
    });
  if (HAS_TOPICS) {
    const operator = await connectWith(join(keys, '0.key'));
    await operator.topic('counts', WAIT);
    await operator.admin.grant('client', ['publish'], 'counts', WAIT);
    await operator.close();
  }
  const client = await connectWith(join(directory, 'client.key'));
  const topic = HAS_TOPICS ? await client.topic('counts', WAIT) : undefined;
  const add = async (): Promise<number> =>
    topic === undefined ? client.add(undefined, WAIT) : (await topic.publish(`${count}`, WAIT)).offset + 1;
  let count = 0;
  let longestMs = 0;
  const callAllTheTime = async (): Promise<void> => {
    for (; ; await delay(100)) {
      const startMs = performance.now();
      assert.equal(await add(), ++count);
      longestMs = Math.max(longestMs, Math.round(performance.now() - startMs));
    }
  };
  void callAllTheTime();
  const members = () => client.cluster.members(WAIT);
  const settle = async (replicas: number): Promise<void> => {
    const pods = Array.from({ length: replicas }, (_, index) => `bank-${index}`);
    const isSettled = async (): Promise<boolean> => {
      const voters = (await members()).map(({ address, isInSync, role }) =>
        isInSync && role === 'voter' ? address.split('.')[0] : '',
      );
      const areReady = kubelet.pods.size === replicas && pods.every((name) => kubelet.pods.get(name)?.isReady);
      return areReady && voters.sort().join() === pods.join();
    };
    await until(isSettled, `${replicas} voters with ready pods`, LIMIT_MS);
    const before = count;
    await until(() => count > before, 'another response', LIMIT_MS);
    step(`  done: count=${count} maxWaitMs=${longestMs}`);
    longestMs = 0;
  };
  const uids = () => [0, 1, 2].map((index) => kubelet.pods.get(`bank-${index}`)?.pod.metadata.uid);
  const linesWith = (text: string): string[] => kubelet.lines.filter((line) => line.includes(text));
  await settle(3);
  const metrics = await fetch(`http://${kubelet.pods.get('bank-1')?.address}:9100/metrics`);
  assert.match(await metrics.text(), /^aeron_/m);
  const podRoot = `/proc/${kubelet.pods.get('bank-1')?.process?.pid}/root`;
  const directories = readdirSync(`${podRoot}/run`).filter((name) => /^aeron-(key|peers)/.test(name));
  const files = directories.flatMap((name) => readdirSync(`${podRoot}/run/${name}`));
  assert.deepEqual(files.sort(), ['own.key', 'peers.txt']);
  assert.deepEqual(readFileSync(`${podRoot}/run/aeron-key/own.key`), readFileSync(join(keys, '1.key')));
  assert.throws(() => writeFileSync(`${podRoot}/var/lib/other`, ''), /EROFS/);

  step('grows to five, and shrinks to one while a surplus pod is dead');
  const [firstUid] = uids();
  await helm({ replicas: 5 });
  await settle(5);
  await kubelet.crash('bank-4');
  await helm({ replicas: 1 });
  await settle(1);
  assert.equal(uids()[0], firstUid, 'scaling has restarted pod 0');

  step('grows to three, with the old volumes');
  await kubectl('scale', 'statefulset', 'bank', '--replicas=3');
  await settle(3);
  assert.equal(linesWith('deletes the data of its removed member').length, 2);

  step('rolls out aeron-cluster node');
  const old = uids();
  const start = kubelet.lines.length;
  await helm({ replicas: 3, command: NODE });
  await until(() => uids().every((uid) => uid !== undefined && !old.includes(uid)), 'new pods', LIMIT_MS);
  await settle(3);
  const rollout = kubelet.lines.slice(start).join('\n');
  assert.match(rollout, /transferring leadership/);
  assert.doesNotMatch(rollout, /leader heartbeat timeout/);

  step('evicts pod 0, and loses its volume');
  const evict = (name: string) =>
    plane.call(`${OBJECTS}/pods/${name}/eviction`, 'POST', {
      apiVersion: 'policy/v1',
      kind: 'Eviction',
      metadata: { name },
    });
  const evicted = uids()[0];
  await plane.call(`${OBJECTS}/persistentvolumeclaims/data-bank-0`, 'DELETE');
  await untilAccepted(() => evict('bank-0'), 'the eviction');
  await assert.rejects(evict('bank-1'), /disruption budget/);
  await until(() => ![undefined, evicted].includes(uids()[0]), 'a new pod', LIMIT_MS);
  await settle(3);
  assert.equal(linesWith('has an empty volume').length, 1);

  assert.equal(linesWith('bootstraps the cluster').length, 1);
  assert.equal(new Set(linesWith('incarnationId=').map((line) => line.split('=').at(-1))).size, 1);
  assert.deepEqual(kubelet.incidents, []);
}
