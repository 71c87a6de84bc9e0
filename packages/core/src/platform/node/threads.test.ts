// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { NodeThreads } from './threads.ts';

it("passes on only a thread's own messages, and not the reports for node --watch", async () => {
  const thread = new NodeThreads().spawn('watched', join(__dirname, 'fixtures', 'watched-thread.mjs'), undefined);
  const received: unknown[] = [];
  thread.onMessage((message) => received.push(message));
  await thread.exited;
  expect(received).toEqual([null]);
});
