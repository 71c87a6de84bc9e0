// SPDX-License-Identifier: Apache-2.0
import type { ThreadHandle } from '../platform/platform.ts';
import { SimulatedWorld } from '../platform/sim/simulated-world.ts';
import { type FakeThread, FakeThreads } from '../testing/fake-thread.ts';
import type { ThreadEvent } from './thread-messages.ts';
import { RelayedThreads, ThreadRelay } from './thread-relay.ts';

const DATA = { role: 'test' };

/**
 * Both ends. Messages are copied and arrive in a later event loop iteration, unless the server's thread has crashed.
 */
function start(spawnError?: Error) {
  const world = new SimulatedWorld(1);
  const { scheduler, threads } = world.platform('host');
  const played = new FakeThreads();
  played.spawnError = spawnError;
  const { spawned } = played;
  const server = { isRunning: true };
  const post = (event: ThreadEvent): void => {
    const copy = structuredClone(event);
    setImmediate(() => server.isRunning && relayed.onEvent(copy));
  };
  const relay = new ThreadRelay({ scheduler, threads: played }, post);
  const relayed = new RelayedThreads(threads, (request) => {
    const copy = structuredClone(request);
    setImmediate(() => relay.onRequest(copy));
  });
  return { world, relay, relayed, spawned, server };
}

const turn = async (): Promise<void> => {
  await new Promise((resolve) => setImmediate(resolve));
  await new Promise((resolve) => setImmediate(resolve));
};

function eventsOf(thread: ThreadHandle): unknown[] {
  const events: unknown[] = [];
  thread.onMessage((message) => events.push(message));
  thread.onError((error) => events.push(error));
  thread.exited.then((exitCode) => events.push(exitCode));
  return events;
}

describe('threads that a server has its owner start', () => {
  it('behave like threads that the server started itself', async () => {
    const { relayed, spawned } = start();
    const handles = [relayed.spawn('one', 'm', DATA), relayed.spawn('two', 'm', DATA)] as const;
    const events = handles.map(eventsOf);
    handles[1].post({ kind: 'close' });
    await turn();
    const [one, two] = spawned as [FakeThread, FakeThread];
    expect([one, two].map(({ name, data, posted }) => [name, data, posted])).toEqual([
      ['one', DATA, []],
      ['two', DATA, [{ kind: 'close' }]],
    ]);
    one.emit({ kind: 'ready' });
    one.throwError(new RangeError('far out'));
    one.exit(7);
    await turn();
    expect(events).toEqual([
      [{ kind: 'ready' }, expect.objectContaining({ message: 'far out', name: 'RangeError' }), 7],
      [],
    ]);
    const ended = handles[1].terminate();
    await turn();
    await ended;
    expect(two.isTerminated).toBe(true);
  });

  it('report an error and an exit if the thread cannot be started', async () => {
    const { relayed } = start(new Error('no threads left'));
    const events = eventsOf(relayed.spawn('one', 'm', DATA));
    await turn();
    expect(events).toEqual([expect.objectContaining({ message: 'no threads left' }), 1]);
  });

  it('are closed one after the other if the server crashes, and terminated if they do not exit', async () => {
    const { world, relay, relayed, spawned, server } = start();
    for (const name of ['one', 'two', 'three']) {
      relayed.spawn(name, 'm', DATA);
    }
    await turn();
    server.isRunning = false;
    const [one, two, three] = spawned as [FakeThread, FakeThread, FakeThread];
    one.exit(0);
    await turn();
    let isClosed = false;
    const closed = relay.close().then(() => {
      isClosed = true;
    });
    expect([one, two, three].map(({ posted }) => posted)).toEqual([[], [{ kind: 'close' }], []]);
    world.step(4_000_000_000);
    expect(two.isTerminated).toBe(false);
    world.step(2_000_000_000);
    expect(two.isTerminated).toBe(true);
    await turn();
    expect(three.posted).toEqual([{ kind: 'close' }]);
    expect(isClosed).toBe(false);
    three.exit(0);
    await closed;
    relayed.spawn('late', 'm', DATA);
    await turn();
    expect(spawned).toHaveLength(3);
  });

  it('keep the process alive as the server is configured to, also if they start later', async () => {
    const { relay, relayed, spawned } = start();
    relayed.spawn('one', 'm', DATA);
    await turn();
    relay.setKeepAlive(false);
    relayed.spawn('two', 'm', DATA);
    await turn();
    expect(spawned.map(({ keepsProcessAlive }) => keepsProcessAlive)).toEqual([false, false]);
    relay.setKeepAlive(true);
    expect(spawned.map(({ keepsProcessAlive }) => keepsProcessAlive)).toEqual([true, true]);
  });
});
