// SPDX-License-Identifier: Apache-2.0
/** A real etcd, kube-apiserver and kube-controller-manager, in the network namespace of this process. */

import { execFile, execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { openSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Subprocess } from '../support/child.ts';
import { until } from '../support/until.ts';

export const API_ADDRESS = '10.78.0.1';
export const API_PORT = 6443;
export const PROGRAMS = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'helm', 'kubectl'];
const CONTROLLERS = 'statefulset,disruption,serviceaccount,root-ca-cert-publisher,garbagecollector,pvc-protection';
export const LIMIT_MS = 180_000;

/** Retries a call until it succeeds. A timeout names its last error. */
export async function untilAccepted(call: () => Promise<unknown>, what: string): Promise<void> {
  let lastError: unknown;
  const attempt = (): Promise<unknown> =>
    call().catch((error) => {
      lastError = error;
    });
  await until(attempt, () => `${what}; the last attempt failed with ${lastError}`, LIMIT_MS);
}

/** For a call about a pod that may have been deleted (404) or replaced (409) meanwhile. */
export function ignoreIfGone(error: Error & { readonly status?: number }): void {
  // A patch that names the uid of a replaced object is mistaken for an attempt to change the uid.
  const isReplaced = error.status === 409 || (error.status === 422 && error.message.includes('"field":"metadata.uid"'));
  if (error.status !== 404 && !isReplaced) {
    throw error;
  }
}

export class ControlPlane {
  readonly #directory: string;
  readonly #token = randomUUID();

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** The servers exit with the process namespace of this run. */
  async start(): Promise<void> {
    const [key, certificate, tokens, config] = ['api.key', 'api.crt', 'tokens.csv', 'config'].map((name) =>
      join(this.#directory, name),
    ) as [string, string, string, string];
    const subject = ['-subj', '/CN=api', '-addext', `subjectAltName=IP:${API_ADDRESS}`];
    const output = ['-nodes', '-keyout', key, '-out', certificate];
    execFileSync('openssl', ['req', '-x509', '-newkey', 'rsa:2048', ...subject, ...output], { stdio: 'ignore' });
    writeFileSync(tokens, `${this.#token},admin,1,system:masters\n`);
    const cluster = { server: `https://${API_ADDRESS}:${API_PORT}`, 'certificate-authority': certificate };
    const lists = {
      clusters: [{ name: 'test', cluster }],
      users: [{ name: 'test', user: { token: this.#token } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    };
    const content = { apiVersion: 'v1', kind: 'Config', 'current-context': 'test', ...lists };
    writeFileSync(config, JSON.stringify(content), { mode: 0o600 });
    this.#serve('etcd', { 'data-dir': '/dev/shm/etcd' });
    this.#serve('kube-apiserver', {
      'etcd-servers': 'http://127.0.0.1:2379',
      'advertise-address': API_ADDRESS,
      'secure-port': API_PORT,
      'tls-cert-file': certificate,
      'tls-private-key-file': key,
      'token-auth-file': tokens,
      'authorization-mode': 'RBAC',
      'service-account-issuer': 'https://test',
      'service-account-key-file': key,
      'service-account-signing-key-file': key,
      'service-cluster-ip-range': '10.79.0.0/24',
    });
    // The controller manager exits if the API server is not healthy within 10 s.
    await untilAccepted(() => this.run('kubectl', 'get', '--raw', '/readyz'), 'the API server');
    this.#serve('kube-controller-manager', {
      kubeconfig: config,
      controllers: CONTROLLERS,
      'root-ca-file': certificate,
      'leader-elect': false,
      'secure-port': 0,
    });
  }

  /** Runs helm or kubectl. @returns its output. */
  async run(program: string, ...args: string[]): Promise<string> {
    const env = { ...process.env, HOME: this.#directory, KUBECONFIG: join(this.#directory, 'config') };
    return (await promisify(execFile)(program, args, { env })).stdout;
  }

  call<Result>(path: string, method = 'GET', body?: unknown): Promise<Result> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const text = body === undefined ? '' : JSON.stringify(body);
    const headers = { authorization: `Bearer ${this.#token}`, 'content-type': type, 'content-length': text.length };
    const ca = readFileSync(join(this.#directory, 'api.crt'));
    return new Promise((resolve, reject) => {
      const call = request({ host: API_ADDRESS, port: API_PORT, path, method, headers, ca }, async (response) => {
        const reply = Buffer.concat(await response.toArray()).toString();
        if ((response.statusCode ?? 0) < 300) {
          resolve(JSON.parse(reply));
        } else {
          const status = response.statusCode;
          reject(Object.assign(new Error(`${method} ${path}: status=${status} ${reply}`), { status }));
        }
      });
      call.on('error', reject).end(text);
    });
  }

  #serve(program: string, options: Readonly<Record<string, unknown>>): void {
    const output = openSync(join(this.#directory, `${program}.log`), 'a');
    const args = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
    // A program that can't start ends the run, as an unhandled rejection.
    void once(new Subprocess(program, args, { stdio: ['ignore', output, output] }).process, 'spawn');
  }
}
