// SPDX-License-Identifier: Apache-2.0
import { ThreadLocalQueue } from './agent-queue.ts';
import { createQueueMemory, RingQueueInbox, RingQueueProxy } from './agent-queues.ts';

interface Example {
  readonly kind: string;
  readonly id: number;
  readonly receiverId: bigint;
  readonly missing: string | undefined;
}

function example(id: number): Example {
  return { kind: 'example', id, receiverId: -(2n ** 63n) + BigInt(id), missing: undefined };
}

function queues() {
  const memory = createQueueMemory();
  const local = new ThreadLocalQueue<Example>();
  return [
    ['within a thread', local, local],
    ['between threads', new RingQueueProxy<Example>(memory), new RingQueueInbox<Example>(memory)],
  ] as const;
}

describe.each(queues())('agent queue %s', (_name, proxy, inbox) => {
  it('is empty before the first offer and after all commands were drained', () => {
    const drain = (): number => inbox.drain(() => undefined, 10);
    const before = drain();
    proxy.offer(example(1));
    expect([before, drain(), drain()]).toEqual([0, 1, 0]);
  });

  it('delivers commands in order, up to the limit', () => {
    for (let id = 0; id < 5; id++) {
      expect(proxy.offer(example(id))).toBe(true);
    }
    const ids: number[] = [];
    expect(inbox.drain((command) => ids.push(command.id), 2)).toBe(2);
    expect(inbox.drain((command) => ids.push(command.id), 10)).toBe(3);
    expect(inbox.drain((command) => ids.push(command.id), 10)).toBe(0);
    expect(ids).toEqual([0, 1, 2, 3, 4]);
  });

  it('preserves all values, including bigints', () => {
    proxy.offer(example(7));
    inbox.drain((command) => expect(command).toEqual(example(7)), 1);
  });

  it('rejects offers when full and accepts them again after draining', () => {
    let offered = 0;
    while (proxy.offer(example(offered))) {
      offered++;
    }
    expect(proxy.isFull).toBe(true);
    const ids: number[] = [];
    while (inbox.drain((command) => ids.push(command.id), 100) > 0);
    expect(ids).toEqual(Array.from({ length: offered }, (_, id) => id));
    expect(proxy.isFull).toBe(false);
  });
});

it('delivers a command at once that lies after the end of the ring', () => {
  const memory = createQueueMemory();
  const [proxy, inbox] = [new RingQueueProxy<string>(memory), new RingQueueInbox<string>(memory)];
  for (let i = 0; i < 30; i++) {
    proxy.offer('x'.repeat(100_000));
    expect(inbox.drain(() => undefined, 10)).toBe(1);
  }
});

it('reports a full ring while it still has space for the longest ordinary command', () => {
  const proxy = new RingQueueProxy<{ readonly uris: readonly string[] }>(createQueueMemory());
  let isAccepted = true;
  while (isAccepted && !proxy.isFull) {
    isAccepted = proxy.offer({ uris: [] });
  }
  expect(isAccepted).toBe(true);
  const longestUri = '"'.repeat(4095); // JSON escapes each character
  expect(proxy.offer({ uris: [longestUri, 'u'.repeat(4095)] })).toBe(true);
});
