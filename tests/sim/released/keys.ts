// SPDX-License-Identifier: Apache-2.0
/** What `aeron-key` writes, and a revocation list. The keys protect nothing. A gateway reads only real files. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { mock } from 'node:test';
import { decodeKey, encodeKey, parsePeers } from '@aeron/codecs/internal';
import { nodePlatform } from '@aeron/core/internal';
import { readPrivateKey } from '@aeron/driver/security/key-files';
import { Tokens } from '@aeron/typed/gateway/access/tokens';
import type { GatewayConfig } from '@aeron/typed/gateway/config/gateway-config';
import { bytesOf, type Files, type Fixture } from './stored.ts';

const HOST = 'operator';
const PEERS = [
  ['node', 'member'],
  ['shop', 'client'],
  ['fired', 'client'],
];
/** The caller that each token proves, or null if it is revoked: by its key, caller or id, or as a whole. */
const CALLERS = { shop: 'shop', gone: null, fired: null, 'shop-by-id': null, 'shop-whole': null };

async function inDirectory<Result>(use: (directory: string) => Promise<Result>): Promise<Result> {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-keys-'));
  try {
    return await use(directory);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

export const KEYS_FIXTURE: Fixture = {
  write: () =>
    inDirectory(async (cwd) => {
      const program = resolve('packages/driver/dist/bin/aeron-key.js');
      const run = (line: string): string =>
        execFileSync(process.execPath, [program, ...line.split(' ')], { cwd, encoding: 'utf8' });
      for (const [name, role] of [...PEERS, ['gone', 'client']]) {
        run(`new ${name}.key --cluster prod --role ${role} --peers peers.txt`);
      }
      const issue = (name: string): { token: string; id: string } => {
        const issued = JSON.parse(run(`token ${name.split('-')[0]}.key --expires 365d --json`));
        writeFileSync(join(cwd, `${name}.token`), issued.token);
        return issued;
      };
      const [, , , byId, whole] = Object.keys(CALLERS).map(issue);
      run('revoke gone --peers peers.txt');
      writeFileSync(join(cwd, 'revoked.txt'), `# callers, ids and tokens\nfired\n${byId?.id}\n${whole?.token}\n`);
      const files: Files = {};
      for (const name of readdirSync(cwd)) {
        const bytes = readFileSync(join(cwd, name));
        files[name] = [bytes.length, bytes.toString('base64')];
      }
      return { filesByHost: { [HOST]: files }, atMs: Date.now(), content: null };
    }),
  check: ({ filesByHost: { [HOST]: files = {} }, atMs }) =>
    inDirectory(async (directory) => {
      const pathOf = (name: string): string => join(directory, name);
      for (const name of Object.keys(files)) {
        writeFileSync(pathOf(name), bytesOf(files, name), { mode: 0o600 });
      }
      const platform = nodePlatform();
      const { peers, problems } = parsePeers(bytesOf(files, 'peers.txt').toString());
      assert.deepEqual(problems, []);
      assert.deepEqual(
        peers.map(({ name, role, key, cluster }) => [name, role, key, cluster]),
        PEERS.map(([name, role]) => {
          const { privateKey, cluster } = readPrivateKey(platform.files, pathOf(`${name}.key`));
          return [name, role, encodeKey(platform.cryptography.keyPair(decodeKey(privateKey)).publicKey), cluster];
        }),
      );
      const config = { peersFile: pathOf('peers.txt'), revokedFile: pathOf('revoked.txt') };
      const tokens = new Tokens(config as GatewayConfig, assert.ifError);
      // A gateway reads its files again before it rejects an unknown key.
      const timer = setInterval(() => tokens.check(), 1);
      // A token is valid for at most a year.
      mock.timers.enable({ apis: ['Date'], now: atMs });
      const callers: Record<string, string | null> = {};
      for (const name of Object.keys(CALLERS)) {
        const bearer = { address: '127.0.0.1', network: '127.0.0.1', hasEnded: false, end() {} };
        callers[name] = await tokens.admit(bearer, bytesOf(files, `${name}.token`).toString()).then(
          ({ caller }) => caller,
          ({ code }) => (code === 'UNAUTHENTICATED' ? null : code),
        );
      }
      mock.timers.reset();
      clearInterval(timer);
      assert.deepEqual(callers, CALLERS);
    }),
};
