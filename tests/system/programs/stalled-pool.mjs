// SPDX-License-Identifier: Apache-2.0
// A server that logs while all threads of Node's pool hang. They open a named pipe without a writer.
import { once } from 'node:events';
import { open } from 'node:fs';
import { runProgram } from '@aeron/core/internal-program';

const path = process.argv.pop();

void runProgram({
  name: 'stalled',
  description: 'Logs while its disk stalls',
  isServer: true,
  async run({ programLogger, signal }) {
    for (let i = 0; i < 128; i++) {
      open(path, 'r', () => undefined);
    }
    programLogger.log('SETTINGS', 'the first record');
    programLogger.log('SETTINGS', 'the last record');
    await once(signal, 'abort');
  },
});
