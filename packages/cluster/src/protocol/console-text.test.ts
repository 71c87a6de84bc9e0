// SPDX-License-Identifier: Apache-2.0
import { AgentTerminationError, ConfigurationError, tooNew } from '@aeron/core/internal';
import { consoleText } from './console-text.ts';

it.each([
  ['a bug', new TypeError('x is undefined'), true],
  ['refused settings', new ConfigurationError('the port is missing'), false],
  ['a deliberate end', new AgentTerminationError('this release is too old'), false],
  ['data of a newer release', tooNew('templateId=1999'), false],
])('the end of a node shows a stack only for a bug: %s', (_, cause, hasStack) => {
  const text = consoleText(new AgentTerminationError(`the service can't start: ${cause.message}`, { cause }));
  expect(/^\s+at /m.test(text)).toBe(hasStack);
  expect(text).toContain(cause.message);
});
