// SPDX-License-Identifier: Apache-2.0
/** Time, randomness and the event loop, from what Node, Bun and browsers all have. */
import { NS_PER_MS, nodeModule, Turns } from '@aeron/base/internal';
import type { ClientHost } from '../session/call-transport.ts';

/** Timers overflow beyond this. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** All clients of a thread share its event loop. */
let shared: Omit<ClientHost, 'report'> | undefined;

/** @param report gets the errors and warnings for which no call waits. */
export function portableHost(report: (error: Error) => void): ClientHost {
  shared ??= {
    nowMs: () => performance.now(),
    epochMs: () => Date.now(),
    randomInt32: () => crypto.getRandomValues(new Int32Array(1))[0] as number,
    hostName: nodeModule<{ hostname(): string }>('node:os')?.hostname() ?? 'browser',
    pid: globalThis.process?.pid ?? 0,
    after,
    turns: new Turns({ clock: { nanoTime: () => performance.now() * NS_PER_MS }, scheduler: { soon } }),
  };
  return { ...shared, report };
}

function after(delayMs: number, run: () => void, keepsProcessAlive = false): () => void {
  const timer = setTimeout(run, Math.min(delayMs, LONGEST_TIMER_MS));
  if (!keepsProcessAlive) {
    timer.unref?.(); // the timer of a browser is a number
  }
  return () => clearTimeout(timer);
}

function soon(run: () => void): void {
  if (globalThis.setImmediate !== undefined) {
    globalThis.setImmediate(run);
    return;
  }
  // A browser delays a timer by 4 ms, and by up to a minute in a hidden tab. It does not delay a message.
  const { port1, port2 } = new MessageChannel();
  port1.addEventListener('message', () => {
    port1.close();
    run();
  });
  port1.start();
  port2.postMessage(null);
}
