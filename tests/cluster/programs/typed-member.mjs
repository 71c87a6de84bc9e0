// SPDX-License-Identifier: Apache-2.0
// A member of a typed service: typed-member.mjs OPTIONS_AS_JSON. Lines on standard input are "glitch" and "close".
import { createInterface } from 'node:readline';
import { defineService, serve, table } from '@aeron/typed';
import * as v from 'valibot';

const { step, ...options } = JSON.parse(process.argv[2]);
let glitch = 0;

const counter = defineService({ version: 1, state: { counts: table() } }).command('add', v.void(), ({ state }) => {
  state.counts.set('n', (state.counts.get('n') ?? 0) + step + glitch);
  glitch = 0;
  return state.counts.get('n');
});

const member = await serve(
  counter.command('hang', v.void(), () => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)),
  options,
);
console.log('serving');
const lines = createInterface({ input: process.stdin });
// A removed member exits on its own.
void member.closed.then(() => lines.close());
for await (const line of lines) {
  if (line === 'close') {
    break;
  }
  glitch = 1000;
  console.log('the next command goes wrong');
}
await member.close();
await member.closed;
process.stdin.destroy();
