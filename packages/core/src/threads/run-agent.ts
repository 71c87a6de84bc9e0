// SPDX-License-Identifier: Apache-2.0
/** Runs an agent in the calling thread. */

import { AeronError, withFields } from '@aeron/base/internal';
import type { Agent, ErrorHandler } from '../agent/agent.ts';
import { AgentRunner } from '../agent/agent-runner.ts';
import type { IdleStrategy } from '../agent/idle-strategy.ts';
import type { DatagramSocket, Datagrams, NameLookup, Platform } from '../platform/platform.ts';
import { Sleeper } from '../wake/sleeper.ts';
import { WatchSet } from '../wake/watch-set.ts';
import { ThreadOwnerRunner } from './thread-owner-runner.ts';
import { WakeIdleStrategy } from './wake-idle.ts';

/**
 * How an agent shares its thread. A `cooperative` agent never blocks the event loop. An `owner` blocks the event loop
 * for up to 20 ms at a time, which allows shorter idle times and uses less CPU. Use `owner` in worker threads, and in
 * processes that do nothing else.
 */
export type ThreadSharing = 'cooperative' | 'owner';

export interface RunAgentOptions {
  readonly agent: Agent;
  readonly idleStrategy: IdleStrategy;
  /**
   * Whether the agent includes the bytes that it transfers in its work count. If so, the idle strategy `wake` can
   * detect a heavy load, and polls while that load lasts. Default false.
   */
  readonly countsBytes?: boolean | undefined;
  readonly errorHandler: ErrorHandler;
}

export interface RunningAgent {
  /** Resolves when the agent has closed. Rejects if the error handler threw. */
  readonly closed: Promise<void>;
  /** Sets whether the running agent keeps the process alive; default true. */
  set keepAlive(keepAlive: boolean);
  /** Closes the agent. @returns `closed`. Idempotent. */
  close(): Promise<void>;
  /** Closes the agent synchronously, even if called from within a duty cycle. Idempotent. */
  closeNow(): void;
  /** Wakes the agent if it is idling. Call this method when there is work for the agent. */
  wake(): void;
}

/**
 * The platform for all agents of one thread. It tells the runner when the agents need the event loop, and wakes the
 * runner when a datagram arrives.
 */
export interface ThreadPlatform extends Platform {
  readonly eventLoop: EventLoopUsage;
  /** The event sources that can wake this thread. */
  readonly watches: WatchSet;
}

export function threadPlatform(platform: Platform): ThreadPlatform {
  const eventLoop = new EventLoopUsage(platform);
  const watches = new WatchSet(new Sleeper());
  watches.scanSockets = platform.datagrams.scan;
  return { ...platform, ...eventLoop.platform, eventLoop, watches };
}

/** The WatchSet of the thread whose agents use this platform. Undefined if the application invokes the agents. */
export function threadWatches(platform: Platform): WatchSet | undefined {
  return (platform as Partial<ThreadPlatform>).watches;
}

/**
 * Starts the agent and returns after its `onStart`.
 *
 * @param platform the platform that the agent uses.
 * @throws Error if `onStart` failed; the agent is closed then.
 */
export function runAgent(options: RunAgentOptions, platform: ThreadPlatform, sharing: ThreadSharing): RunningAgent {
  const { agent } = options;
  let startError: Error | undefined;
  const errorHandler: ErrorHandler = (error) => {
    startError ??= error;
    options.errorHandler(error);
  };
  const runner = startRunner({ ...options, errorHandler }, platform, sharing);
  if (!runner.isRunning) {
    throw startError ?? new AeronError('AERON', withFields`agent did not start: role=${agent.roleName}`);
  }
  platform.eventLoop.onReadable = runner.wake.bind(runner);
  if (agent.schedule !== undefined) {
    agent.schedule.onWake = platform.eventLoop.onReadable;
  }
  const removeListener = platform.files.onSyncEnd(platform.eventLoop.onReadable);
  const release = (): void => {
    removeListener();
    platform.watches.sleeper.close();
  };
  runner.closed.then(release, release);
  return runner;
}

function startRunner(
  options: RunAgentOptions,
  platform: ThreadPlatform,
  sharing: ThreadSharing,
): AgentRunner | ThreadOwnerRunner {
  const { clock, scheduler, eventLoop, watches, wakePipes } = platform;
  const { agent, errorHandler, idleStrategy: backoff, countsBytes = false } = options;
  const usesWakeStrategy = backoff.alias === 'wake';
  const isWokenBySyncs = usesWakeStrategy && wakePipes?.wait !== undefined;
  const needsEventLoop = (): boolean =>
    sharing === 'cooperative' ||
    (isWokenBySyncs ? eventLoop.isNeededForNetwork : eventLoop.isEventLoopNeeded) ||
    agent.needsEventLoop === true;
  const watch = sharing === 'cooperative' && usesWakeStrategy ? platform.datagrams.watch : undefined;
  const hasUnwatchedSockets = (): boolean => watch === undefined && needsEventLoop() && eventLoop.wait !== undefined;
  // Only an agent that owns its thread may spin. A cooperative agent's spinning would delay the application in the same
  // thread, and the agent may be waiting for that application.
  const maySpin = sharing === 'owner';
  const wake = { agent, watches, backoff, hasUnwatchedSockets, maySpin, countsBytes };
  const idleOptions = usesWakeStrategy
    ? { idleStrategy: new WakeIdleStrategy(wake, platform), sleeper: watches.sleeper }
    : { idleStrategy: backoff };
  if (sharing === 'cooperative') {
    const runner = new AgentRunner({ agent, errorHandler, ...idleOptions });
    runner.startOnEventLoop({ scheduler, clock });
    if (watch !== undefined) {
      // One scan in each iteration of the event loop replaces those of the duty cycles.
      watches.scanSockets = undefined;
      const stopWatching = watch(() => runner.runIfWokenBy(platform.datagrams.scan));
      runner.closed.then(stopWatching, stopWatching);
    }
    return runner;
  }
  const runner = new ThreadOwnerRunner(
    { agent, errorHandler, ...idleOptions, needsEventLoop, wait: () => eventLoop.wait },
    platform,
  );
  runner.start();
  return runner;
}

// Tracks what the agents of a thread wait for on the thread's event loop: datagrams (with the dgram transport), name
// lookups and background syncs of files. While the agents wait for none of these, the thread may block instead of
// returning to the event loop. Blocking uses half as much CPU time, and allows shorter idle times than timers do.

type AgentPlatform = Pick<Platform, 'datagrams' | 'dns' | 'files'>;

export class EventLoopUsage {
  /** Wrappers of the platform's datagram and DNS APIs, which track open sockets and pending lookups. */
  readonly platform: Pick<Platform, 'datagrams' | 'dns'>;
  /** Called when a datagram arrives at a socket whose receive queue was empty. */
  onReadable: () => void = () => undefined;
  readonly #platform: AgentPlatform;
  #sockets: DatagramSocket[] = [];
  #lookups: NameLookup[] = [];

  constructor(platform: AgentPlatform) {
    const { datagrams, dns: names } = platform;
    this.#platform = platform;
    this.platform = {
      datagrams: {
        name: datagrams.name,
        wait: datagrams.wait,
        watch: datagrams.watch,
        scan: datagrams.scan,
        open: (options) => {
          const onReadable = (): void => {
            this.onReadable();
            options.onReadable?.();
          };
          const socket = datagrams.open(datagrams.wait === undefined ? { ...options, onReadable } : options);
          this.#sockets = this.#sockets.filter((other) => !isClosed(other));
          this.#sockets.push(socket);
          return socket;
        },
        interfaces: () => datagrams.interfaces(),
        bufferLimits: () => datagrams.bufferLimits(),
      },
      dns: {
        lookup: (host) => {
          const lookup = names.lookup(host);
          this.#lookups = [...this.#lookups.filter(isPending), lookup];
          return lookup;
        },
      },
    };
  }

  /** Whether the event loop must run for the agents. */
  get isEventLoopNeeded(): boolean {
    return this.isNeededForNetwork || this.#platform.files.pendingSyncCount > 0;
  }

  /** Whether the event loop must run for sockets or DNS lookups. Unlike `isEventLoopNeeded`, it ignores file syncs. */
  get isNeededForNetwork(): boolean {
    const { datagrams } = this.#platform;
    if (this.#lookups.length > 0) {
      this.#lookups = this.#lookups.filter(isPending);
    }
    const hasSockets = datagrams.wait === undefined && this.#hasSockets();
    return hasSockets || this.#lookups.length > 0;
  }

  /** Blocks until a datagram arrives or a timeout. Undefined if no socket is open, or if the transport can't block. */
  get wait(): Datagrams['wait'] {
    return this.#hasSockets() ? this.#platform.datagrams.wait : undefined;
  }

  /** Whether any socket is still open. If the first one in the list has closed, removes all closed sockets first. */
  #hasSockets(): boolean {
    if (this.#sockets[0] !== undefined && isClosed(this.#sockets[0])) {
      this.#sockets = this.#sockets.filter((socket) => !isClosed(socket));
    }
    return this.#sockets.length > 0;
  }
}

function isPending({ state }: NameLookup): boolean {
  return state === 'pending';
}

function isClosed({ state }: DatagramSocket): boolean {
  return state === 'closed' || state === 'failed';
}
