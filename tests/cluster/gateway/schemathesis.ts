// SPDX-License-Identifier: Apache-2.0
/** Lets Schemathesis try the OpenAPI document of a real member. It needs Python, and installs Schemathesis itself. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { serve } from '@aeron/typed';
import { http, newKey } from '../../support/gateway-http.ts';
import { freeAddress } from '../../support/ports.ts';
import { shop } from './shop.ts';

const TOOLS = join(import.meta.dirname, '..', '..', '..', '.build', 'schemathesis');
const PROGRAM = join(TOOLS, 'bin', 'schemathesis');
const CHECKS =
  'not_a_server_error,content_type_conformance,response_schema_conformance,unsupported_method,ignored_auth';
/** Random names would mostly get 404, and random waits would take hours. */
const HOOKS = `
import schemathesis

@schemathesis.hook
def before_call(context, case, kwargs):
    for part in (case.path_parameters, case.query, case.body):
        if not hasattr(part, "get"):
            continue
        if "wait" in part or (part is case.body and case.path.endswith("/take")):
            part["wait"] = 0
        if len(str(part)) % 4 > 0 and not case.path.endswith((".delete", ".dropConsumer")):
            part.update({name: "known" for name in ("topic", "consumer") if name in part})
`;

import { Subprocess } from '../../support/child.ts';

if (!existsSync(PROGRAM)) {
  execFileSync('python3', ['-m', 'venv', TOOLS], { stdio: 'inherit' });
  execFileSync(join(TOOLS, 'bin', 'pip'), ['install', '--quiet', 'schemathesis>=4,<5'], { stdio: 'inherit' });
}
const directory = mkdtempSync(join(tmpdir(), 'aeron-schemathesis-'));
const { line, token } = newKey('tester');
const peersFile = join(directory, 'peers.txt');
writeFileSync(peersFile, line, { mode: 0o600 });
writeFileSync(join(directory, 'hooks.py'), HOOKS);
const member = await serve(
  shop.allow('admin', () => true).allow('topics', () => true),
  { self: await freeAddress(), directory, gateway: { address: 'localhost:0', peersFile } },
);
await http(`${member.gatewayUrl}/topics/known/messages`, { token, json: 1 });
await http(`${member.gatewayUrl}/topics/known/consumers/known/take`, { token, json: {} });
const options = ['--checks', CHECKS, '--header', `Authorization: Bearer ${token}`, '--request-timeout', '60'];
const run = new Subprocess(
  PROGRAM,
  ['run', `${member.gatewayUrl}/openapi.json`, ...options, ...process.argv.slice(2)],
  {
    cwd: directory,
    env: { ...process.env, SCHEMATHESIS_HOOKS: 'hooks', PYTHONPATH: directory },
    stdio: 'inherit',
  },
);
const { code } = await run.exited;
await member.close();
rmSync(directory, { recursive: true });
console.log(code === 0 ? '1 passed, 0 failed' : '0 passed, 1 failed');
process.exitCode = code === 0 ? 0 : 1;
