// SPDX-License-Identifier: Apache-2.0
import { AgentTerminationError, createIdleStrategy } from '@aeron/core';
import type { Counter } from '../conductor/counter.ts';
import {
  AgentRunner,
  BusySpinIdleStrategy,
  NoOpIdleStrategy,
  SleepingIdleStrategy,
  SleepingMillisIdleStrategy,
  YieldingIdleStrategy,
} from './agents.ts';

it.each([
  BusySpinIdleStrategy,
  NoOpIdleStrategy,
  SleepingIdleStrategy,
  SleepingMillisIdleStrategy,
  YieldingIdleStrategy,
])('%p idles like the setting with the name of its Java class', (Strategy) => {
  expect(new Strategy()).toEqual(createIdleStrategy(`org.agrona.concurrent.${Strategy.name}`));
});

it('a sleeping strategy takes its period, and rejects one that is not positive', () => {
  expect(new SleepingMillisIdleStrategy(5).idle(0)).toBe(5e6);
  expect(() => new SleepingIdleStrategy(-1)).toThrow('sleepPeriodNs=-1');
});

it('a runner counts and reports the errors of its agent, until the agent terminates', async () => {
  const events: string[] = [];
  const errors = [new Error('failed'), new AgentTerminationError('ended')];
  const counter = { isClosed: false, increment: () => events.push('counted') } as Counter;
  const runner = new AgentRunner(new YieldingIdleStrategy(), ({ message }) => events.push(message), counter, {
    roleName: 'failing',
    doWork() {
      throw errors.shift();
    },
    onClose: () => events.push('closed'),
  });
  await runner.run();
  expect(events).toEqual(['counted', 'failed', 'counted', 'ended', 'closed']);
  expect(runner.isClosed).toBe(true);
});
