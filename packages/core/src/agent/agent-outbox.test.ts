// SPDX-License-Identifier: Apache-2.0
import { AgentOutbox, ThreadLocalQueue } from './agent-queue.ts';
import { IDLE_POLLING, Schedule } from './schedule.ts';

it('an outbox makes its job poll until the waiting commands have found space', () => {
  const queue = new ThreadLocalQueue<number>(2);
  const outbox = new AgentOutbox(queue);
  const schedule = new Schedule({ clock: { nanoTime: () => 0 } });
  outbox.registerRetryJob(schedule.add({ doWork: () => outbox.flush() }, { repeats: false }));
  schedule.doWork();
  outbox.send(1);
  outbox.send(2);
  expect(schedule.idleTimeNs()).toBeGreaterThan(0);

  outbox.send(3);
  expect([schedule.idleTimeNs(), schedule.doWork(), schedule.idleTimeNs()]).toEqual([IDLE_POLLING, 0, IDLE_POLLING]);

  queue.drain(() => undefined, 2);
  expect(schedule.doWork()).toBe(1);
  expect(schedule.idleTimeNs()).toBeGreaterThan(0);
});
