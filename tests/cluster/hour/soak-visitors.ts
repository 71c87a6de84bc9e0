// SPDX-License-Identifier: Apache-2.0
/**
 * The clients of the soak run that come and go, until the input ends: `soak-visitors.ts PEER...`. They have a process
 * of their own, so that their starts do not delay the timed client.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@aeron/typed';
import { soakService } from './soak-service.ts';

const VISIT_INTERVAL_MS = 2000;
const CALLS_PER_VISIT = 5;

process.stdin.resume();
while (!process.stdin.readableEnded) {
  await sleep(VISIT_INTERVAL_MS);
  await using client = await connect(soakService, { peers: process.argv.slice(2) });
  for (let id = 0; id < CALLS_PER_VISIT; id++) {
    await client.put({ id, expires: false, padding: new Uint8Array(0) });
  }
}
