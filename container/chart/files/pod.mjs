// SPDX-License-Identifier: Apache-2.0
// The first process of a pod: pod.mjs COMMAND…
// It runs the member, and makes the members of the cluster follow the replicas of the stateful set. See
// docs/internals/consensus.md#membership-changes.
import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';

const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
const API_TIMEOUT_MS = 5000;
const CHECK_INTERVAL_MS = 2000;
/** Listing the members takes a process. So the leader does that seldom, unless replicas or term have changed. */
const LIST_INTERVAL_MS = 300_000;
/** Leaves the member time to end by itself before the pod is killed. */
const LEAVE_TIMEOUT_MS = 60_000;
const INGRESS_PORT_OFFSET = 2;

const { env } = process;
const index = Number(env.POD_INDEX);
const setName = env.POD_NAME.slice(0, env.POD_NAME.lastIndexOf('-'));
const [, domain, port] = /^[^.]+\.(.+):(\d+)$/.exec(env.MEMBER_SELF);
const directory = `${env.MEMBER_DIRECTORY}/cluster`;
const bootstrapFile = `${directory}/bootstrap.txt`;
const namespace = readFileSync(`${ACCOUNT}/namespace`, 'utf8');
const log = (text) => console.error(`pod ${env.POD_NAME} ${text}`);
const ingressOf = (pod) => `${setName}-${pod}.${domain}:${Number(port) + INGRESS_PORT_OFFSET}`;

let isStopping = false;
let isRunning = false;
// As the first process of a container, this one gets only the signals that it handles.
const stopped = Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]).then(() => {
  isStopping = true;
});

let status;
do {
  discardIfRemoved();
  await untilWanted();
  status = await runMember(await membersToJoin());
} while (!isStopping && isRemoved());
process.exit(status);

/** @returns the exit status of the member. */
async function runMember(join) {
  if (isStopping) {
    return 0;
  }
  const [command, ...args] = process.argv.slice(2);
  const member = spawn(command, args, { stdio: 'inherit', env: { ...env, AERON_CLUSTER_JOIN: join.join() } });
  const ended = once(member, 'exit');
  const watched = watch(member);
  isRunning = true;
  void ended.then(() => {
    isRunning = false;
  });
  await Promise.race([ended, stopped]);
  if (isRunning) {
    await leave().catch((error) => log(`stays a member: ${error.message}`));
    member.kill('SIGTERM');
  }
  const [code, signal] = await ended;
  await Promise.race([watched, stopped]);
  return code ?? (signal === 'SIGTERM' ? 0 : 1);
}

/** The member writes this file when the cluster has committed its removal. */
function isRemoved() {
  return existsSync(`${directory}/removed.txt`);
}

/** The data of a removed member is of no use. The rename keeps a crash from leaving half of it. */
function discardIfRemoved() {
  const discarded = `${env.MEMBER_DIRECTORY}.discarded`;
  rmSync(discarded, { recursive: true, force: true });
  if (isRemoved()) {
    log('deletes the data of its removed member, and joins as a new one');
    renameSync(env.MEMBER_DIRECTORY, discarded);
    rmSync(discarded, { recursive: true });
  }
}

/** A surplus pod may still run for a while. It must not join again, because each change holds up the clients. */
async function untilWanted() {
  while (!isStopping && !hasRecord() && isSurplus(index, await replicas())) {
    await Promise.race([delay(CHECK_INTERVAL_MS), stopped]);
  }
}

function hasRecord() {
  return existsSync(`${directory}/member-state-0.dat`);
}

/** @returns ingress endpoints. They are empty only for the initial member. */
async function membersToJoin() {
  if (index === 0 && (await isInitialMember())) {
    log('bootstraps the cluster');
    return [];
  }
  const count = Math.max(await replicas().catch(() => 0), index + 1, 2);
  // With its own endpoint among them, an initial member that is still alone goes on.
  return Array.from({ length: count }, (_, pod) => ingressOf(pod));
}

/**
 * Only one volume may bootstrap the cluster: the one whose token is in a ConfigMap, which can be created only once.
 * An empty volume that comes later has another token.
 */
async function isInitialMember() {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const token = (existsSync(bootstrapFile) && readFileSync(bootstrapFile, 'utf8')) || randomUUID();
  if (!existsSync(bootstrapFile) || readFileSync(bootstrapFile, 'utf8') !== token) {
    writeFileSync(bootstrapFile, token, { flush: true });
  }
  const [path, name] = [`/api/v1/namespaces/${namespace}/configmaps`, `${setName}-bootstrapped`];
  const labels = { 'app.kubernetes.io/name': 'aeron-cluster', 'app.kubernetes.io/instance': setName };
  try {
    const claim = await api(path, { metadata: { name, labels }, immutable: true, data: { token } }).catch((error) =>
      error.status === 409 ? api(`${path}/${name}`) : Promise.reject(error),
    );
    if (claim.data?.token === token) {
      return true;
    }
  } catch (error) {
    // A member with data must start while the API is away.
    if (hasRecord()) {
      return false;
    }
    throw error;
  }
  rmSync(bootstrapFile);
  if (!hasRecord()) {
    log(`has an empty volume, and joins the other members. To begin a new cluster, delete the ConfigMap ${name}`);
  }
  return false;
}

/** While the member runs, and leads, it removes those whose pods are no longer wanted, dead ones too. */
async function watch(member) {
  let checked = { text: '', atMs: 0 };
  let lastProblem;
  while (member.exitCode === null && member.signalCode === null && !isStopping) {
    try {
      const { isReady, leadershipTermId, role } = await health();
      if (isReady) {
        rmSync(bootstrapFile, { force: true }); // from now on, a corrupt directory is repaired by the others
      }
      if (isRemoved()) {
        member.kill('SIGTERM'); // an application may outlive its member
      } else if (isReady && role === 'LEADER') {
        const count = await replicas();
        const text = `${count} ${leadershipTermId}`;
        if (count > 0 && (text !== checked.text || Date.now() > checked.atMs + LIST_INTERVAL_MS)) {
          await removeSurplus();
          checked = { text, atMs: Date.now() };
        }
      }
      lastProblem = undefined;
    } catch ({ message }) {
      if (message !== lastProblem) {
        log(`can't adjust the members, and tries again: ${message}`);
      }
      lastProblem = message;
    }
    await delay(CHECK_INTERVAL_MS);
  }
}

async function removeSurplus() {
  const endpoints = new Set((await tool('list-members')).match(/(?<=ingressEndpoint=')[^']+/g));
  const failures = [];
  for (const endpoint of endpoints) {
    const pod = Number(/-(\d+)\./.exec(endpoint.slice(setName.length))?.[1]);
    // Members outside of this set, such as a distant standby, stay.
    if (endpoint === ingressOf(pod) && isSurplus(pod, await replicas())) {
      log(`removes the member of pod ${pod}`);
      await tool('remove-member', endpoint).catch((error) => failures.push(error));
    }
  }
  if (failures.length > 0) {
    throw failures[0];
  }
}

function isSurplus(pod, count) {
  return count > 0 && pod >= count;
}

/** A pod that is no longer wanted runs until its member is removed, because the quorum may need it for that. */
async function leave() {
  const endMs = Date.now() + LEAVE_TIMEOUT_MS;
  const mustLeave = async () => isRunning && !isRemoved() && isSurplus(index, await replicas());
  while (await mustLeave().catch((error) => log(`can't tell whether it must leave: ${error.message}`))) {
    const error = await tool('remove-member', ingressOf(index)).then(
      () => undefined,
      (failure) => failure,
    );
    if (error === undefined || error.message.includes('no such member')) {
      return;
    }
    if (Date.now() > endMs) {
      throw error;
    }
    // The quorum may need this member until a dead one has gone, and a leader that leaves no longer watches for those.
    await removeSurplus().catch(({ message }) => log(`waits for other members to leave: ${message}`));
    await delay(CHECK_INTERVAL_MS / 2);
  }
  // Members do this by themselves when they are closed, but an application may not close its member.
  if (isRunning && (await health()).role === 'LEADER') {
    await tool('transfer-leadership');
  }
}

async function replicas() {
  const { metadata, spec } = await api(`/apis/apps/v1/namespaces/${namespace}/statefulsets/${setName}`);
  return metadata.deletionTimestamp === undefined ? spec.replicas : 0;
}

function health() {
  const url = `http://127.0.0.1:${env.MEMBER_HEALTH.split(':').at(-1)}/ready`;
  return fetch(url, { signal: AbortSignal.timeout(API_TIMEOUT_MS) })
    .then((response) => response.json())
    .catch(() => ({ isReady: false }));
}

function tool(...args) {
  return new Promise((resolve, reject) =>
    execFile('cluster-tool', [directory, ...args], (error, stdout, stderr) =>
      error ? reject(new Error(`${args[0]}: ${(stdout + stderr).trim() || error.message}`)) : resolve(stdout),
    ),
  );
}

/** Gets an object, or creates `body`. */
async function api(path, body) {
  const call = request({
    host: env.KUBERNETES_SERVICE_HOST,
    port: env.KUBERNETES_SERVICE_PORT,
    path,
    method: body === undefined ? 'GET' : 'POST',
    ca: readFileSync(`${ACCOUNT}/ca.crt`),
    // The token is renewed while the pod runs.
    headers: { authorization: `Bearer ${readFileSync(`${ACCOUNT}/token`)}`, 'content-type': 'application/json' },
    signal: AbortSignal.timeout(API_TIMEOUT_MS),
  });
  call.on('error', () => undefined); // after the response has begun, reading it reports the error
  const [response] = await once(call.end(body && JSON.stringify(body)), 'response');
  const text = Buffer.concat(await response.toArray()).toString();
  if (response.statusCode >= 300) {
    const error = new Error(
      `the Kubernetes API rejected the request: path=${path} status=${response.statusCode} ${text}`,
    );
    throw Object.assign(error, { status: response.statusCode });
  }
  return JSON.parse(text);
}
