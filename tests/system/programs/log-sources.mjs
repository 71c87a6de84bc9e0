// SPDX-License-Identifier: Apache-2.0
// A server that writes lines in each way that we have. The text of each line names the priority that it needs.
import { AeronError } from '@aeron/core';
import { ComponentLogger, consoleLogger } from '@aeron/core/internal';
import { runProgram } from '@aeron/core/internal-program';

void runProgram({
  name: 'server',
  description: 'Logs, and fails before its start',
  isServer: true,
  run({ logger }) {
    for (const target of [logger, consoleLogger(), consoleLogger('log')]) {
      const component = new ComponentLogger('part', target);
      component.log('WAITING', 'priority 6');
      component.log('SETTING_NOT_APPLIED', 'priority 4\npriority 4');
      component.logError(new AeronError('TIMEOUT', 'priority 3\npriority 3'));
    }
    logger.writeLine('[0] 2027-01-02T09:14:03.120Z WARN  consensus[0]: priority 4');
    logger.writeLine('{"time":"2027-01-02T09:14:03.120Z","level":"error","message":"priority 3"}');
    logger.writeLine('priority 6');
    throw new AeronError('TIMEOUT', 'priority 3\npriority 3');
  },
});
