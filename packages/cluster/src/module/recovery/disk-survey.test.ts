// SPDX-License-Identifier: Apache-2.0
import { AeronError } from '@aeron/core';
import { DiskSurvey } from './disk-survey.ts';

it.each([
  ['CLOSED', 0],
  ['TIMEOUT', 1],
] as const)('a report whose request to the archive ends with %s logs %d errors', (code, count) => {
  const onError = jest.fn();
  const error = new AeronError(code, 'no start position');
  const archive = {
    request: (_name: string, _fields: object, { onDone }: { onDone(result: object): void }) => onDone({ error }),
  };
  const survey = new DiskSurvey({ config: {}, onError } as never, {} as never);
  survey.report({ type: 'DiskQuery', correlationId: 1, memberId: 1 }, { archive, recording: {} } as never, false);
  expect(onError).toHaveBeenCalledTimes(count);
});
