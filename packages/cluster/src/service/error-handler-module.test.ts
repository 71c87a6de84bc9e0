// SPDX-License-Identifier: Apache-2.0
import type { ErrorHandler } from '@aeron/core';
import { planContainer } from './container-options.ts';

const mockFilter = (error: Error, next: ErrorHandler) => error.message !== 'harmless' && next(error);
jest.mock('error-filter', () => ({ createErrorHandler: () => mockFilter }), { virtual: true });
jest.mock('no-handler', () => ({ createErrorHandler: () => ({}) }), { virtual: true });

function planWith(module: string, errorHandler: ErrorHandler) {
  const properties = { 'aeron.cluster.service.delegating.error.handler': module };
  return planContainer({ service: { onSessionMessage() {} }, environment: {}, properties, errorHandler });
}

describe('a delegating error handler', () => {
  it('decides which errors reach the usual handler', async () => {
    const messages: string[] = [];
    const { onError } = await planWith('error-filter', ({ message }) => messages.push(message));
    onError(new Error('harmless'));
    onError(new Error('serious'));
    expect(messages).toEqual(['serious']);
  });

  it('is rejected at the start if it is no function', async () => {
    await expect(planWith('no-handler', () => undefined)).rejects.toThrow('delegating.error.handler=no-handler');
  });
});
