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

  it('terminates the member if it should have closed the log', () => {
    const operations = operationsThatFail([]);
    operations.begin({ type: 'closeLog', commitPosition: 0, truncatePosition: -1, truncateTermId: -1 });
    expect(() => operations.poll()).toThrow(expect.objectContaining({ code: 'TERMINATED' }));
  });
});

it.each([
  [608, false, 'logFailed'],
  [608, true, 'logFailed'],
  [672, false, 'liveLogMissed'],
  [672, true, 'logFailed'],
  [640, true, undefined],
])(
  'a follower at 640 records only a stream that starts there: position %i, replay %s',
  (joinPosition, isCatchup, type) => {
    const subscription = { imageBySessionId: () => ({ joinPosition }), close: jest.fn() };
    const start = jest.fn(() => ['AWAIT_RECORDING']);
    const operations = new LogOperations({
      aeron: { nextCorrelationId: () => 1, asyncAddSubscription: () => 1, getSubscription: () => subscription },
      config: { logChannel: 'aeron:udp', member: { logEndpoint: 'a:1', catchupEndpoint: 'a:2' } },
      platform: { clock: { nanoTime: () => 0 } },
      streams: { destinations: { open: () => [], closeAll: jest.fn() } },
      recording: { format: {}, start },
      submit: jest.fn(),
      onError: jest.fn(),
    } as never);
    operations.begin({
      type: 'joinLogAsFollower',
      leaderMemberId: 1,
      logSessionId: 7,
      position: 640,
      isCatchup,
      isStartup: false,
    });
    expect([operations.poll()?.type, start.mock.calls.length]).toEqual([type, joinPosition === 640 ? 1 : 0]);
  },
);
