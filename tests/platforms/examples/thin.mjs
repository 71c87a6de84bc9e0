// SPDX-License-Identifier: Apache-2.0
// The suite of clients over this platform's WebSocket. The argument is the Node that runs the member.
import { spawn } from 'node:child_process';
import { runSuite } from './suite-client.mjs';

const options = JSON.stringify({ directory: 'thin-data', gateway: 'localhost:9080' });
const member = spawn(process.argv[2], ['suite-member.mjs', options], { stdio: 'inherit' });
try {
  console.log(await runSuite('http://localhost:9080'));
} finally {
  member.kill('SIGKILL');
}
