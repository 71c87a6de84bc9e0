// SPDX-License-Identifier: Apache-2.0
import type { LogDependencies } from './log-dependencies.ts';
import { LogOperations } from './log-operations.ts';

function operationsThatFail(errors: string[]): LogOperations {
  const dependencies = {
    aeron: {
      nextCorrelationId: () => {
        throw new Error('disk full');
      },
    },
    rollBack: () => {
      throw new Error('disk full');
    },
    onError: ({ message }: Error) => errors.push(message),
  };
  return new LogOperations(dependencies as unknown as LogDependencies);
}

describe('a log operation that fails', () => {
  it('is reported, and the rules look for a leader again', () => {
    const errors: string[] = [];
    const operations = operationsThatFail(errors);
    operations.begin({ type: 'openLogPublication', position: 0 });
    expect(operations.poll()).toEqual({ type: 'logFailed', reason: 'disk full', isEndOfStream: false });
    expect(errors).toEqual(['disk full']);
  });

  it('ends the member if it should have closed the log', () => {
    const operations = operationsThatFail([]);
    operations.begin({ type: 'closeLog', commitPosition: 0, truncatePosition: -1, truncateTermId: -1 });
    expect(() => operations.poll()).toThrow(expect.objectContaining({ code: 'TERMINATED' }));
  });
});
