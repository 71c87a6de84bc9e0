// SPDX-License-Identifier: Apache-2.0
// A server that logs 20 MB in one burst, and then a message every 20 ms. It reports on standard error.
import { setTimeout as sleep } from 'node:timers/promises';
import { withFields } from '@aeron/core/internal';
import { runProgram } from '@aeron/core/internal-program';

void runProgram({
  name: 'flood',
  description: 'Floods its log',
  isServer: true,
  async run({ programLogger, signal }) {
    let index = 0;
    while (index < 5000) {
      programLogger.log('SETTINGS', withFields`index=${index++} ${'x'.repeat(4000)}`);
    }
    if (process.env.PRINTS) {
      console.log('x'.repeat(1e6)); // as a service might
    }
    console.error('flooded');
    while (!signal.aborted) {
      programLogger.log('SETTINGS', withFields`index=${index++}`);
      await sleep(20);
    }
  },
});
