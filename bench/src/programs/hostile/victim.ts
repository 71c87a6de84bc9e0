// SPDX-License-Identifier: Apache-2.0
/** The members under attack. They have keys, gateways, an identity provider, and the heap that the Helm chart gives. */
import { execFileSync } from 'node:child_process';
import { generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { join } from 'node:path';
import { defineService, type Schema, type ServeOptions, serve } from '@aeron/typed';
import * as v from 'valibot';
import { Child } from '../../../../tests/support/child.ts';
import type { JobEnvironment } from '../everyday/job-environment.ts';

const FIRST_PORT = 19_600;
const ISSUER = 'https://login.example.com/';
export const ROOM_COUNT = 1000;
/** The query for the memory retained by a member's gateway thread. */
export const GATEWAY_MEMORY = 'gatewayMemory';

const Line = v.object(Object.fromEntries(Array.from({ length: 16 }, (_, index) => [`field${index}`, v.string()])));
const Order = v.object({ lines: v.pipe(v.array(Line), v.maxLength(100)) });
/** Stands for a library that can't stop at the first issue. */
const ThoroughOrder: Schema = { '~standard': { version: 1, validate: Order['~standard'].validate } };
const Filter: v.GenericSchema = v.nullable(
  v.union(['and', 'or'].map((kind) => v.object({ lines: v.lazy(() => Filter), kind: v.literal(kind) }))),
);
/** A widespread pattern, whose time grows with the square of a string's length. */
const Invitation = v.object({ email: v.pipe(v.string(), v.regex(/^[^\s@]+@[^\s@]+\.[^\s@]+$/)) });
const service = defineService({ version: 1, topics: true })
  .command('ping', v.null(), () => 'pong')
  .command('order', Order, () => 'taken')
  .command('import', ThoroughOrder, () => 'taken')
  .command('filter', Filter, () => 'set')
  .command('upload', v.pipe(v.string(), v.parseJson(), v.array(Line)), () => 'taken')
  .command('invite', Invitation, () => 'sent')
  .command('promote', Invitation, () => 'done')
  .query('quote', Order, () => 1)
  .query('lookUp', Invitation, () => 1)
  .allow('promote', ({ caller }) => caller === 'user:admin')
  .allow('*', ({ caller }) => caller !== 'user:outcast');

/** What a client needs to reach one gateway, as any user. */
export interface Target {
  readonly port: number;
  readonly healthPort: number;
  readonly hasTls: boolean;
  readonly providerKey: string;
}

export function tokenOf({ providerKey }: Target, name: string): string {
  const claims = { sub: name, iss: ISSUER, aud: 'events', exp: Math.floor(Date.now() / 1000) + 3600 };
  const parts = [{ alg: 'EdDSA', kid: 'one' }, claims];
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  return `${signed}.${sign(null, Buffer.from(signed), providerKey).toString('base64url')}`;
}

export function times<Result>(count: number, make: (index: number) => Promise<Result>): Promise<Result[]> {
  return Promise.all(Array.from({ length: count }, (_, index) => make(index)));
}

/** Runs in the process of a member. On request of its parent, it prepares the topics, and reports the leader. */
export async function runMember(options: ServeOptions): Promise<void> {
  const asked = once(process, 'message');
  const member = await serve(service, options);
  const [roomCount] = await asked;
  const client = await member.connect();
  await client.admin.grant('user:alice', ['publish', 'read'], 'news');
  await client.admin.grant('*', ['read'], 'room*');
  await client.admin.grant('user:mallory', ['publish'], 'room0');
  await client.topic('news');
  for (let first = 0; first < roomCount; first += 100) {
    await times(Math.min(100, roomCount), (index) => client.topic(`room${first + index}`));
  }
  process.on('message', async (question) => question === GATEWAY_MEMORY && process.send?.(await gatewayBytes()));
  process.send?.(client.cluster.session?.leaderMemberId);
}

/** Collects the garbage of the gateway's thread, and returns what is left. Only the inspector reaches that thread. */
async function gatewayBytes(): Promise<number> {
  const session = new Session();
  session.connect();
  try {
    const attached = new Promise<string>((resolve) =>
      session.on('NodeWorker.attachedToWorker', ({ params }) => {
        if (params.workerInfo.title.includes('gateway')) {
          resolve(params.sessionId);
        }
      }),
    );
    await session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
    const sessionId = await attached;
    const ask = async (method: string, params = {}) => {
      const completed = once(session, 'NodeWorker.receivedMessageFromWorker');
      await session.post('NodeWorker.sendMessageToWorker', {
        sessionId,
        message: JSON.stringify({ id: 1, method, params }),
      });
      return JSON.parse((await completed)[0].params.message).result;
    };
    await ask('HeapProfiler.collectGarbage');
    const expression = 'process.memoryUsage().heapUsed + process.memoryUsage().arrayBuffers';
    return (await ask('Runtime.evaluate', { expression })).result.value;
  } finally {
    session.disconnect();
  }
}

/** This program in another process and role. */
export class RoleProcess extends Child {
  constructor(role: 'member' | 'attacker', plan: object) {
    super(process.argv[1] as string, [`--${role}`, JSON.stringify(plan)], {
      execArgv: ['--max-old-space-size=1280'],
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    });
  }

  /** Sends a message, and waits for the next one from the process. */
  async ask(message: number | string): Promise<unknown> {
    this.process.send(message);
    const failed = this.ended.then(() =>
      Promise.reject(new Error(`a child process has ended before it responded: pid=${this.pid}: ${this.stderr}`)),
    );
    return (await Promise.race([once(this.process, 'message'), failed]))[0];
  }

  async close(): Promise<void> {
    await this.kill();
  }
}

/** Writes the files of a cluster. @returns for each member, its options and its gateway. */
export function planMembers({ disk, memory }: JobEnvironment, count: number, hasTls: boolean) {
  const write = (name: string, text: string): string => {
    writeFileSync(join(disk, name), text, { mode: 0o600 });
    return join(disk, name);
  };
  const { publicKey, privateKey } = generateKeyPairSync('ed25519');
  const providerKey = String(privateKey.export({ format: 'pem', type: 'pkcs8' }));
  const jwks = write('jwks', JSON.stringify({ keys: [{ ...publicKey.export({ format: 'jwk' }), kid: 'one' }] }));
  const securityKeyFile = write('member.key', `aeron-private-key:${randomBytes(32).toString('base64')}`);
  const securityPeersFile = write('peers', '');
  const tls = { certFile: join(disk, 'cert'), keyFile: join(disk, 'key') };
  if (hasTls) {
    const words =
      'req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=gateway -out cert -keyout key';
    execFileSync('openssl', words.split(' '), { cwd: disk, stdio: 'pipe' });
  }
  const peers = Array.from({ length: count }, (_, id) => `127.0.0.1:${FIRST_PORT + 10 * id}`);
  return peers.map((self, id): { options: ServeOptions; target: Target } => {
    const port = FIRST_PORT + 10 * id + 8;
    const provider = { jwks, issuer: ISSUER, audience: 'events' };
    const gateway = { address: `127.0.0.1:${port}`, provider, ...(hasTls && { tls }) };
    const [directory, properties] = [join(disk, `member${id}`), { 'aeron.dir': join(memory, `member${id}`) }];
    const healthPort = port + 1;
    const health = `127.0.0.1:${healthPort}`;
    const options = {
      self,
      members: peers,
      directory,
      health,
      gateway,
      securityKeyFile,
      securityPeersFile,
      properties,
    };
    return { options, target: { port, healthPort, hasTls, providerKey } };
  });
}
