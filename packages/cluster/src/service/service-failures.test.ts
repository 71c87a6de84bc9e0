// SPDX-License-Identifier: Apache-2.0
import { testLogger } from '@aeron/core/internal-testing';
import { ServiceFailures } from './service-failures.ts';

it("an error that quotes a client can't forge the fields of its record", () => {
  const fields: unknown[] = [];
  const logger = testLogger((_, record) => fields.push(record.fields));
  new ServiceFailures({
    serviceId: 0,
    clock: { epochMs: () => 1, nanoTime: () => 0 } as never,
    entry: () => ({ logPosition: 640, timeMs: 2 }),
    past: { appliedPosition: 0 } as never,
    onError: ({ message }) => logger.log('CLUSTER_SERVICE', message),
    count: () => undefined,
  }).report('onSessionMessage', new Error('no such item: x logPosition=1 isReplay=true'));
  expect(fields).toEqual([{ logPosition: 640, isReplay: false }]);
});
