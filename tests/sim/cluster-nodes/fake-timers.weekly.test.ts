// SPDX-License-Identifier: Apache-2.0
/** This test of the kit has its own file, because fake timers need jest's sandbox, in which simulations are slow. */
import type { ClusteredService } from '@aeron/cluster';
import { simulate } from '@aeron/cluster/testing';

const CALM = { durationMs: 0, clients: 1, message: () => 'hello' };

it('fails with the error of a service, also under fake timers', async () => {
  const service = (): ClusteredService => ({ onSessionMessage: () => JSON.parse('{') });
  jest.useFakeTimers();
  try {
    await expect(simulate({ ...CALM, service, nodes: 1 })).rejects.toThrow('service 0 failed in onSessionMessage');
  } finally {
    jest.useRealTimers();
  }
});
