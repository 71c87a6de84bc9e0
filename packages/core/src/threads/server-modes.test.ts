// SPDX-License-Identifier: Apache-2.0
/** The same two agents in each threading mode, on simulated threads. */

import { AgentTerminationError } from '@aeron/base/internal';
import type { Agent } from '../agent/agent.ts';
import type { AgentInbox, AgentProxy } from '../agent/agent-queue.ts';
import {
  type AgentQueues,
  createRingQueueMemory,
  type RingQueueMemory,
  RingQueues,
  ThreadLocalQueues,
} from '../agent/agent-queues.ts';
import { FixedIdleStrategy } from '../agent/idle-strategy.ts';
import type { Platform } from '../platform/platform.ts';
import type { SimulatedPlatform } from '../platform/sim/simulated-platform.ts';
import { SimulatedWorld } from '../platform/sim/simulated-world.ts';
import { AgentThreads } from './agent-threads.ts';
import { invokeServer } from './invoked-server.ts';
import { runServer } from './local-server.ts';
import { runAgent, threadPlatform } from './run-agent.ts';
import type { RunningServer, Server } from './server.ts';
import { serveAgentThread, serveServerThread } from './server-thread.ts';
import { startServerThread } from './threaded-server.ts';

interface Queues {
  readonly 'to-writer': { readonly text: string };
  readonly 'from-writer': { readonly writtenText: string };
}

const FILE = '/var/written';
const IDLE = new FixedIdleStrategy('test', 1_000_000);
const STEP_NS = 10_000_000;
const ENOUGH_STEPS = 20;

/** Has the writer write three strings, then is idle. */
class Conductor implements Agent {
  readonly roleName = 'conductor';
  readonly replies: string[] = [];
  readonly #writer: AgentProxy<Queues['to-writer']>;
  readonly #inbox: AgentInbox<Queues['from-writer']>;

  constructor(queues: AgentQueues<Queues>) {
    this.#writer = queues.proxy('to-writer');
    this.#inbox = queues.inbox('from-writer');
  }

  onStart(): void {
    for (const text of ['a', 'b', 'c']) {
      this.#writer.offer({ text });
    }
  }

  doWork(): number {
    return this.#inbox.drain(({ writtenText }) => this.replies.push(writtenText), 1);
  }
}

/** Appends strings to a file. Terminates when it is told to write `!`. */
class Writer implements Agent {
  readonly roleName = 'writer';
  readonly #platform: Platform;
  readonly #inbox: AgentInbox<Queues['to-writer']>;
  readonly #conductor: AgentProxy<Queues['from-writer']>;

  constructor(queues: AgentQueues<Queues>, platform: Platform) {
    this.#platform = platform;
    this.#inbox = queues.inbox('to-writer');
    this.#conductor = queues.proxy('from-writer');
  }

  doWork(): number {
    return this.#inbox.drain(({ text }) => {
      if (text === '!') {
        throw new AgentTerminationError('told to end');
      }
      this.#append(text);
      this.#conductor.offer({ writtenText: text });
    }, 1);
  }

  onClose(): void {
    this.#append('.');
  }

  #append(text: string): void {
    const { files } = this.#platform;
    files.write(FILE, Buffer.concat([files.kind(FILE) === 'none' ? Buffer.of() : files.read(FILE), Buffer.from(text)]));
  }
}

interface Fixture {
  readonly world: SimulatedWorld;
  readonly platform: SimulatedPlatform;
  readonly memory: RingQueueMemory<Queues>;
  readonly errors: string[];
  /** What happened to the server's files. */
  readonly events: string[];
}

function fixture(): Fixture {
  const world = new SimulatedWorld(1);
  const platform = world.platform('host');
  const memory = createRingQueueMemory<Queues>(['to-writer', 'from-writer']);
  const all: Fixture = { world, platform, memory, errors: [], events: [] };
  world.registerThread('writer-module', (context) => {
    void serveAgentThread<RingQueueMemory<Queues>>(context, (queueMemory, errorHandler) => {
      const threaded = threadPlatform(platform);
      const agent = new Writer(new RingQueues(queueMemory), threaded);
      return runAgent({ agent, idleStrategy: IDLE, errorHandler }, threaded, 'cooperative');
    });
  });
  world.registerThread('server-module', (context) => {
    void serveServerThread(context, async (thread) => {
      const threaded = threadPlatform(thread.platform(platform));
      return {
        server: await runServer(await withWriterThread(all, threaded), threaded, 'cooperative'),
        info: 'started',
      };
    });
  });
  return all;
}

function server(all: Fixture, agent: Agent, threads?: AgentThreads): Server {
  const onError = (error: Error): void => void all.errors.push(error.message);
  return { agent, idleStrategy: IDLE, threads, onError, close: () => all.events.push('files released') };
}

function withAllAgents(all: Fixture): Server {
  const queues = new ThreadLocalQueues<Queues>();
  const agents: Agent[] = [new Conductor(queues), new Writer(queues, all.platform)];
  return server(all, {
    roleName: 'all',
    onStart: () => agents.forEach((agent) => void agent.onStart?.()),
    doWork: () => agents.reduce((sum, agent) => sum + agent.doWork(), 0),
    onClose: () => agents.forEach((agent) => void agent.onClose?.()),
  });
}

async function withWriterThread(all: Fixture, platform: Platform): Promise<Server> {
  const plan = { name: 'writer', module: 'writer-module', data: all.memory };
  const threads = await AgentThreads.start(platform, [plan], (error) => all.errors.push(error.message));
  return server(all, new Conductor(new RingQueues(all.memory)), threads);
}

const MODES: readonly (readonly [string, (all: Fixture) => Promise<RunningServer>])[] = [
  [
    'all agents in the calling thread',
    async (all) => runServer(withAllAgents(all), threadPlatform(all.platform), 'cooperative'),
  ],
  [
    'the conductor in the calling thread, the writer in another',
    async (all) => {
      const threaded = threadPlatform(all.platform);
      return runServer(await withWriterThread(all, threaded), threaded, 'cooperative');
    },
  ],
  [
    'both agents in threads of their own',
    async (all) =>
      startServerThread(
        all.platform,
        { name: 'server', module: 'server-module', data: undefined },
        {
          onError: (error) => all.errors.push(error.message),
          onFailure: (_failure, hasClosed) => all.events.push(`failed hasClosed=${hasClosed}`),
        },
      ),
  ],
];

/** Lets virtual time pass, and promises settle, until the promise has. */
async function settled<T>(world: SimulatedWorld, promise: Promise<T>): Promise<T> {
  let isSettled = false;
  const settle = (): void => {
    isSettled = true;
  };
  promise.then(settle, settle);
  for (let i = 0; i < 1000 && !isSettled; i++) {
    await step(world);
  }
  return promise;
}

async function step(world: SimulatedWorld): Promise<void> {
  world.step(STEP_NS);
  await new Promise((resolve) => setImmediate(resolve));
}

function written({ platform }: Fixture): string {
  return new TextDecoder().decode(platform.files.read(FILE));
}

describe.each(MODES)('a server with %s', (_name, start) => {
  it('works, and closes its agents before it releases its files', async () => {
    const all = fixture();
    const running = await settled(all.world, start(all));
    for (let i = 0; i < ENOUGH_STEPS; i++) {
      await step(all.world);
    }
    expect(written(all)).toBe('abc');
    await settled(all.world, running.close());
    expect(written(all)).toBe('abc.');
    expect(all.events).toEqual(['files released']);
    expect(all.errors).toEqual([]);
  });

  it('closes gracefully when it is notified of a failure, and rejects with it', async () => {
    const all = fixture();
    const running = await settled(all.world, start(all));
    await expect(settled(all.world, running.fail(new Error('driver is gone')))).rejects.toThrow('driver is gone');
    expect(written(all)).toMatch(/\.$/);
    expect(all.events[0]).toBe('files released');
    expect(all.errors).toContain('driver is gone');
  });
});

describe('a server with an agent that terminates itself', () => {
  it.each([
    [1, ['files released']],
    [2, ['files released', 'failed hasClosed=true']],
  ])('closes its other agents and fails: mode %s', async (mode, events) => {
    const all = fixture();
    const start = MODES[mode]?.[1] as (typeof MODES)[number][1];
    const running = await settled(all.world, start(all));
    new RingQueues<Queues>(all.memory).proxy('to-writer').offer({ text: '!' });
    await expect(settled(all.world, running.closed)).rejects.toThrow('told to end');
    expect(all.events).toEqual(events);
    expect(all.errors).toContain('told to end');
  });
});

it('invokeServer runs the duty cycles manually', async () => {
  const all = fixture();
  const running = invokeServer(withAllAgents(all));
  while (running.invoker.invoke() > 0);
  expect(written(all)).toBe('abc');
  await running.close();
  expect([written(all), all.events]).toEqual(['abc.', ['files released']]);
});

it('a thread that exits right after its server has closed releases the files once', async () => {
  const all = fixture();
  const running = await runServer(withAllAgents(all), threadPlatform(all.platform), 'cooperative');
  await settled(all.world, running.close());
  running.closeNow();
  expect(all.events).toEqual(['files released']);
});

it.each([
  [0, 10, ['failed hasClosed=false']],
  [12, 22, ['failed hasClosed=false']],
  [29, 30, []],
])('a thread that needs 30 s to close, and extends the timeout for %i s, ends after %i s', async (...row) => {
  const [extendedSeconds, expectedSeconds, expectedEvents] = row;
  const { world, platform, events } = fixture();
  const closed = Promise.withResolvers<void>();
  let extend = (): void => undefined;
  world.registerThread('slow-module', (context) => {
    void serveServerThread(context, async (thread) => {
      extend = thread.extendCloseTimeout;
      return { server: { closed: closed.promise, close: () => closed.promise, closeNow: () => undefined } };
    });
  });
  const onFailure = (_: Error, hasClosed: boolean): void => void events.push(`failed hasClosed=${hasClosed}`);
  const spec = { name: 'server', module: 'slow-module', data: undefined };
  const running = await settled(world, startServerThread(platform, spec, { onError: () => undefined, onFailure }));
  extend(); // must not count as a request to close
  await step(world);
  expect(running.isClosing).toBe(false);
  let hasEnded = false;
  const onEnd = (): void => {
    hasEnded = true;
  };
  running.close().then(onEnd, onEnd);
  let steps = 0;
  while (!hasEnded && steps < 4000) {
    await step(world);
    if (++steps % 100 === 0 && steps <= 100 * extendedSeconds) {
      extend();
    } else if (steps === 3000) {
      closed.resolve();
    }
  }
  expect([Math.round(steps / 100), events]).toEqual([expectedSeconds, expectedEvents]);
});
