// SPDX-License-Identifier: Apache-2.0
/** No known request fills the heap of a gateway, so a module that each thread loads first does it. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freeAddress, freePort } from '../../support/ports.ts';

const PRELOAD = `
const { workerData } = require('node:worker_threads');
if (workerData?.plan?.checkChannel) {
  const channel = new BroadcastChannel('fill');
  channel.unref();
  channel.onmessage = () => {
    channel.postMessage(require('node:v8').getHeapStatistics().heap_size_limit / 2 ** 20);
    for (const all = []; ; ) all.push(Array(100_000).fill(0.5));
  };
}`;

const PROGRAM = `
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { connect, serve } from '@aeron/topics';
const [self, gateway] = process.argv.slice(2);
const member = await serve({ self, members: [self], directory: process.argv[1], gateway });
const client = await connect({ url: 'http://' + gateway, token: member.gatewayToken, connectTimeoutMs: '60s' });
const topic = await client.topic('news');
const channel = new BroadcastChannel('fill');
channel.postMessage(0);
const [{ data: gatewayMiB }] = await once(channel, 'message');
channel.close();
const { offset } = await topic.publish('after the restart', { timeoutMs: '60s' });
const code = "process.exit(process.getBuiltinModule('v8').getHeapStatistics().heap_size_limit / 2 ** 25 | 0)";
const [otherSize] = await once(new Worker(code, { eval: true }), 'exit');
console.log(JSON.stringify({ isSmall: gatewayMiB < 600, othersKeepSize: otherSize >= 32 && otherSize < 40, offset }));
await client.close();
await member.close();`;

it("a gateway has a small heap whatever the member's is, and starts again when it is full", async () => {
  const root = mkdtempSync(join(tmpdir(), 'aeron-heap-'));
  writeFileSync(join(root, 'preload.cjs'), PRELOAD);
  const options = ['--max-old-space-size=1024', '--require', join(root, 'preload.cjs'), '--input-type=module'];
  const args = [join(root, 'data'), await freeAddress(), `localhost:${await freePort()}`];
  const run = promisify(execFile)(process.execPath, [...options, '-e', PROGRAM, ...args], { timeout: 100_000 });
  const { stdout, stderr } = await run.finally(() => rmSync(root, { recursive: true }));
  expect(stdout).toContain('{"isSmall":true,"othersKeepSize":true,"offset":0}');
  expect(stderr).toMatch(/the gateway failed, and will restart.*memory limit/);
}, 120_000);
