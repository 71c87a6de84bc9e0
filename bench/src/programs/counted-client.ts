// SPDX-License-Identifier: Apache-2.0
/** Calls one typed command after the other, while count-calls.ts counts. Prints how many. */
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@aeron/typed';
import { integer, text } from './arguments.ts';
import { accounts } from './typed-service.ts';

/** A thread that sleeps may be this late with its timers. No call is made around the ends of the window. */
const MARGIN_MS = 400;

await using client = await connect(accounts, { members: text('peers').split(',') });
const callUntil = async (endMs: number): Promise<number> => {
  let count = 0;
  for (; Date.now() < endMs; count++) {
    await client.deposit('account');
  }
  return count;
};

await callUntil(Date.now() + integer('warmUpMs'));
const fromMs = Date.now() + MARGIN_MS;
const untilMs = fromMs + MARGIN_MS + integer('windowMs');
writeFileSync(join(text('folder'), 'next'), JSON.stringify({ fromMs, untilMs }));
renameSync(join(text('folder'), 'next'), join(text('folder'), 'window'));
await sleep(2 * MARGIN_MS);
const callCount = await callUntil(untilMs - MARGIN_MS / 10);
await sleep(2 * MARGIN_MS);
console.log(JSON.stringify({ callCount }));
