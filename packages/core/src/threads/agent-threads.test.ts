// SPDX-License-Identifier: Apache-2.0
import { SimulatedWorld } from '../platform/sim/simulated-world.ts';
import { type FakeThread, FakeThreads } from '../testing/fake-thread.ts';
import { AgentThreads } from './agent-threads.ts';
import { serveAgentThread } from './server-thread.ts';

const NAMES = ['recorder', 'replayer', 'cleaner'];
const SECOND_NS = 1_000_000_000;

function start() {
  const world = new SimulatedWorld(1);
  const { scheduler } = world.platform('host');
  const threads = new FakeThreads();
  const errors: string[] = [];
  const plans = NAMES.map((name) => ({ name, module: 'module', data: { role: name } }));
  const starting = AgentThreads.start({ threads, scheduler }, plans, (error) => errors.push(error.message));
  const [recorder, replayer, cleaner] = threads.spawned as [FakeThread, FakeThread, FakeThread];
  return { world, starting, spawned: threads.spawned, recorder, replayer, cleaner, errors };
}

async function started() {
  const all = start();
  for (const thread of all.spawned) {
    thread.emit({ kind: 'ready' });
  }
  return { ...all, threads: await all.starting };
}

/** What a thread does after `close`. */
function end(thread: FakeThread): void {
  thread.emit({ kind: 'closed' });
  thread.exit(0);
}

const turn = () => new Promise((resolve) => setImmediate(resolve));

describe('AgentThreads', () => {
  it('starts a thread for each spec', async () => {
    const { spawned } = await started();
    expect(spawned.map(({ name, data }) => [name, data])).toEqual(NAMES.map((name) => [name, { role: name }]));
  });

  it('passes on the errors of the agents', async () => {
    const { recorder, errors } = await started();
    recorder.emit({ kind: 'error', error: { name: 'Error', message: 'disk is slow' } });
    expect(errors).toEqual(['disk is slow']);
  });

  it('closes one thread after the other', async () => {
    const { threads, spawned, errors } = await started();
    let isClosed = false;
    const closed = threads.close().then(() => {
      isClosed = true;
    });
    for (const [index, thread] of spawned.entries()) {
      expect(spawned.map(({ posted }) => posted.length)).toEqual(spawned.map((_, other) => (other <= index ? 1 : 0)));
      expect(isClosed).toBe(false);
      end(thread);
      await turn();
    }
    await closed;
    expect(errors).toEqual([]);
  });

  it('closes the other threads if an agent fails to start, and throws its error', async () => {
    const { starting, recorder, replayer, cleaner, errors } = start();
    const failure = starting.catch((error: unknown) => error);
    recorder.emit({ kind: 'ready' });
    cleaner.emit({ kind: 'ready' });
    replayer.emit({ kind: 'failed', error: { name: 'AeronError', message: 'no room', code: 'STORAGE_SPACE' } });
    replayer.exit(1);
    await turn();
    expect(recorder.posted).toEqual([{ kind: 'close' }]);
    end(recorder);
    await turn();
    expect(replayer.posted).toEqual([]);
    end(cleaner);
    expect(await failure).toMatchObject({ message: 'no room', code: 'STORAGE_SPACE' });
    expect(errors).toEqual([]);
  });

  it.each([
    [
      'reports a failure',
      (thread: FakeThread) => thread.emit({ kind: 'failed', error: { name: 'Error', message: 'boom' } }),
      'boom',
    ],
    ['throws', (thread: FakeThread) => thread.throwError(new Error('bang')), 'bang'],
    ['just exits', () => undefined, 'exited unexpectedly: name=replayer exitCode=3'],
  ] as const)('reports a crash of a thread that %s', async (_how, prepare, message) => {
    const { threads, recorder, replayer, cleaner, errors } = await started();
    prepare(replayer);
    replayer.exit(3);
    expect((await threads.failed).message).toContain(message);
    expect(errors).toEqual([expect.stringContaining(message)]);
    const closed = threads.close().catch((error: unknown) => error);
    end(recorder);
    await turn();
    expect(cleaner.posted).toHaveLength(1);
    end(cleaner);
    expect(await closed).toMatchObject({ message: expect.stringContaining(message) });
  });

  it('reports an agent that terminated itself as a crash, with a single error', async () => {
    const { threads, recorder, errors } = await started();
    const error = { name: 'AgentTerminationError', message: 'disk is gone', code: 'TERMINATED' as const };
    recorder.emit({ kind: 'error', error });
    recorder.emit({ kind: 'closed', error });
    recorder.exit(0);
    expect(await threads.failed).toMatchObject({ message: 'disk is gone', code: 'TERMINATED' });
    expect(errors).toEqual(['disk is gone']);
  });

  it('closes without an error if an agent terminated itself just before', async () => {
    const { threads, recorder, replayer, cleaner, errors } = await started();
    const error = { name: 'AgentTerminationError', message: 'disk is gone', code: 'TERMINATED' as const };
    recorder.emit({ kind: 'error', error });
    const closed = threads.close();
    recorder.emit({ kind: 'closed', error });
    recorder.exit(0);
    end(replayer);
    end(cleaner);
    await closed;
    expect(errors).toEqual(['disk is gone']);
  });

  it('terminates a thread that does not exit within 5 s', async () => {
    const { world, threads, recorder, replayer, cleaner } = await started();
    const closed = threads.close().catch((error: unknown) => error);
    world.step(4 * SECOND_NS);
    expect(recorder.isTerminated).toBe(false);
    world.step(2 * SECOND_NS);
    expect(recorder.isTerminated).toBe(true);
    await turn();
    end(replayer);
    await turn();
    end(cleaner);
    expect(await closed).toMatchObject({ message: 'agent thread did not exit in time: name=recorder' });
  });

  it.each([false, true])('sets whether the threads keep the process alive: %s', async (isHeld) => {
    const { threads, spawned } = await started();
    threads.setKeepAlive(!isHeld);
    threads.setKeepAlive(isHeld);
    expect(spawned.map(({ keepsProcessAlive }) => keepsProcessAlive)).toEqual([isHeld, isHeld, isHeld]);
  });
});

describe('the thread of an agent', () => {
  it('exits after its start if it was told to close during it', async () => {
    const posted: unknown[] = [];
    let send: (message: unknown) => void = () => undefined;
    const context = {
      data: undefined,
      post: (message: unknown) => posted.push(message),
      onMessage: (listener: typeof send) => {
        send = listener;
      },
      onExit: () => undefined,
      close: () => undefined,
    };
    void serveAgentThread(context, async () => {
      send({ kind: 'close' });
      let close = (): void => undefined;
      const closed = new Promise<void>((resolve) => {
        close = resolve;
      });
      return { closed, close: async () => close(), closeNow: close, keepAlive: true, wake: () => undefined };
    });
    await turn();
    expect(posted).toMatchObject([{ kind: 'ready' }, { kind: 'closed' }]);
  });
});
