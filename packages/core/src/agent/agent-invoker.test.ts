// SPDX-License-Identifier: Apache-2.0
import { AgentTerminationError } from '@aeron/base/internal';
import type { Agent } from './agent.ts';
import { AgentInvoker } from './agent-invoker.ts';

function recordingAgent(work: () => number = () => 1): { agent: Agent; calls: string[] } {
  const calls: string[] = [];
  const agent: Agent = {
    roleName: 'tester',
    onStart: () => calls.push('start'),
    doWork: () => {
      calls.push('work');
      return work();
    },
    onClose: () => calls.push('close'),
  };
  return { agent, calls };
}

describe('AgentInvoker', () => {
  const errors: Error[] = [];
  const errorHandler = (error: Error): void => {
    errors.push(error);
  };
  beforeEach(() => errors.splice(0));

  it('starts, works and closes an agent once', () => {
    const { agent, calls } = recordingAgent();
    const invoker = new AgentInvoker({ agent, errorHandler });
    expect(invoker.invoke()).toBe(0);
    invoker.start();
    invoker.start();
    expect(invoker.invoke()).toBe(1);
    invoker.close();
    invoker.close();
    expect(invoker.invoke()).toBe(0);
    expect(calls).toEqual(['start', 'work', 'close']);
  });

  it('closes an agent that never started', () => {
    const { agent, calls } = recordingAgent();
    const invoker = new AgentInvoker({ agent, errorHandler });
    invoker.close();
    invoker.start();
    expect(calls).toEqual(['close']);
    expect(invoker.isRunning).toBe(false);
  });

  it('reports a failed start and closes the agent', () => {
    const { agent, calls } = recordingAgent();
    const failing = {
      ...agent,
      onStart: () => {
        throw new Error('no start');
      },
    };
    const invoker = new AgentInvoker({ agent: failing, errorHandler });
    invoker.start();
    expect(errors.map(String)).toEqual(['Error: no start']);
    expect(calls).toEqual(['close']);
    expect(invoker.isClosed).toBe(true);
  });

  it('reports errors of a duty cycle and continues', () => {
    const { agent } = recordingAgent(() => {
      throw 'a string';
    });
    const invoker = new AgentInvoker({ agent, errorHandler });
    invoker.start();
    invoker.invoke();
    invoker.invoke();
    expect(invoker.isRunning).toBe(true);
    expect(errors.map((error) => error.message)).toEqual([
      'thrown value is not an Error: a string',
      'thrown value is not an Error: a string',
    ]);
  });

  it.each([
    [false, 1],
    [true, 0],
  ])(
    'closes an agent that throws an AgentTerminationError with isExpected=%s, and reports it %i times',
    (isExpected, reports) => {
      const { agent, calls } = recordingAgent(() => {
        throw new AgentTerminationError('enough', { isExpected });
      });
      const invoker = new AgentInvoker({ agent, errorHandler });
      invoker.start();
      invoker.invoke();
      expect(invoker.isRunning).toBe(false);
      expect(calls).toEqual(['start', 'work', 'close']);
      expect(errors).toHaveLength(reports);
    },
  );

  it('reports an error of onClose', () => {
    const agent: Agent = {
      roleName: 'tester',
      doWork: () => 0,
      onClose: () => {
        throw new Error('no close');
      },
    };
    new AgentInvoker({ agent, errorHandler }).close();
    expect(errors.map((error) => error.message)).toEqual(['no close']);
  });
});
