// SPDX-License-Identifier: Apache-2.0
/** Implements `ClientHost` (time, randomness and the event loop) with APIs that Node, Bun and browsers all have. */
import { EventLoopYielder, NS_PER_MS, nodeModule, realTime } from '@aeron/base/internal';
import type { ClientHost } from '../session/call-transport.ts';

/** The maximum delay that `setTimeout` supports. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** All clients of a thread share this object, because they share the thread's event loop. */
let sharedHost: Omit<ClientHost, 'report'> | undefined;

/** Creates a `ClientHost`. `report` receives the errors and warnings that are not related to a pending call. */
export function portableHost(report: (error: Error) => void): ClientHost {
  sharedHost ??= {
    nowMs: realTime.nowMs,
    epochMs: realTime.epochMs,
    randomInt32: () => crypto.getRandomValues(new Int32Array(1))[0] as number,
    hostName: nodeModule<{ hostname(): string }>('node:os')?.hostname() ?? 'browser',
    pid: globalThis.process?.pid ?? 0,
    after,
    yielder: new EventLoopYielder({
      clock: { nanoTime: () => realTime.nowMs() * NS_PER_MS },
      scheduler: { soon: runInNextIteration },
    }),
  };
  return { ...sharedHost, report };
}

function after(delayMs: number, run: () => void, keepsProcessAlive = false): () => void {
  const timer = realTime.setTimeout(run, Math.min(delayMs, MAX_TIMER_MS));
  if (!keepsProcessAlive) {
    timer.unref?.(); // in a browser, a timer is a number and has no `unref`
  }
  return () => realTime.clearTimeout(timer);
}

function runInNextIteration(run: () => void): void {
  if (realTime.setImmediate !== undefined) {
    realTime.setImmediate(run);
    return;
  }
  if (globalThis.MessageChannel === undefined) {
    realTime.setTimeout(run); // some edge runtimes have only timers
    return;
  }
  // A browser has no `setImmediate`. A MessageChannel is used instead of a timer, because browsers delay timers by 4
  // ms, and by up to a minute in a hidden tab.
  const { port1, port2 } = new MessageChannel();
  port1.addEventListener('message', () => {
    port1.close();
    run();
  });
  port1.start();
  port2.postMessage(null);
}
