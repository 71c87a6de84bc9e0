// SPDX-License-Identifier: Apache-2.0
// A server that never finishes its shutdown. It gets its first signal a second time, as it does under npx.
import { runProgram } from '@aeron/core/internal-program';

/** Longer than the time in which a repeated signal does not count. */
const BLOCKED_MS = 1100;

await runProgram({
  name: 'slow-stop',
  description: 'Stops slowly.',
  isServer: true,
  run({ signal }) {
    setInterval(() => {}, 1000);
    signal.addEventListener('abort', () => {
      process.once('SIGINT', () => console.log('survived'));
      process.kill(process.pid, 'SIGINT');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, BLOCKED_MS);
    });
    console.log('ready');
    return new Promise(() => {});
  },
});
