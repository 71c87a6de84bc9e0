// SPDX-License-Identifier: Apache-2.0
// Calls the service of tests/cluster/programs/typed-member.mjs in an endless loop: client.mjs OPTIONS_AS_JSON
import { setTimeout as delay } from 'node:timers/promises';
import { connect, defineService } from '@aeron/typed';
import * as v from 'valibot';

const LIMIT_MS = 90_000;
const counter = defineService({ version: 1 }).command('add', v.void(), () => 0);
const client = await connect(counter, { ...JSON.parse(process.argv[2]), connectTimeoutMs: LIMIT_MS });
for (;;) {
  const startMs = Date.now();
  await client.add(undefined, { timeoutMs: LIMIT_MS });
  console.log(JSON.stringify({ startMs, endMs: Date.now(), ...client.cluster.session }));
  await delay(50);
}
