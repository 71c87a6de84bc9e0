// SPDX-License-Identifier: Apache-2.0
import { MessageQueue } from './message-queue.ts';

it('is awaited before it requests more, so that the process stays alive', async () => {
  const wasAwaited: boolean[] = [];
  const queue: MessageQueue = new MessageQueue(
    () => undefined,
    (result) => {
      wasAwaited.push(queue.isAwaited);
      return result;
    },
  );
  const next = queue.next();
  expect(wasAwaited).toEqual([true]);
  queue.end();
  expect(await next).toEqual({ done: true, value: undefined });
});
