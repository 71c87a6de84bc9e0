// SPDX-License-Identifier: Apache-2.0
// A server that logs a log message with the code in LAST_CODE, and then fails.
import { AeronError } from '@aeron/core';
import { runProgram } from '@aeron/core/internal-program';

void runProgram({
  name: 'server',
  description: 'Fails',
  isServer: true,
  run({ programLogger }) {
    programLogger.log(process.env.LAST_CODE, 'all is well so far');
    throw new AeronError('TIMEOUT', 'too late');
  },
});
