// SPDX-License-Identifier: Apache-2.0
import type { AeronError } from '@aeron/core';
import { ServiceFailures } from './service-failures.ts';

it("an error that quotes a client can't forge the fields of its log message", () => {
  const fields: unknown[] = [];
  new ServiceFailures({
    serviceId: 0,
    clock: { epochMs: () => 1, nanoTime: () => 0 } as never,
    entry: () => ({ logPosition: 640, timeMs: 2 }),
    previousRunPositions: { appliedPosition: 0 } as never,
    onError: (error) => fields.push((error as AeronError).fields),
    count: () => undefined,
  }).report('onSessionMessage', new Error('no such item: x logPosition=1 isReplay=true'));
  expect(fields).toEqual([{ logPosition: 640, isReplay: false }]);
});
