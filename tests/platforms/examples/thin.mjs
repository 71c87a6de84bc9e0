// SPDX-License-Identifier: Apache-2.0
// The suite of clients over this platform's WebSocket. The argument is the Node that runs the member.
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { runSuite } from './suite-client.mjs';

const token = crypto.randomUUID();
writeFileSync('thin.token', token, { mode: 0o600 });
const gateway = { address: 'localhost:9080', tokenFile: 'thin.token' };
const options = JSON.stringify({ directory: 'thin-data', gateway });
const member = spawn(process.argv[2], ['suite-member.mjs', options], { stdio: 'inherit' });
try {
  console.log(await runSuite('http://localhost:9080', token));
} finally {
  member.kill('SIGKILL');
}
