// SPDX-License-Identifier: Apache-2.0
/**
 * The timers and clocks of the runtime, for all code that runs in a thread of the application. The application's tests
 * may replace the global timers with fakes, but remote peers still run in real time. So the functions are looked up
 * once, when this module loads.
 */
import { nodeModule } from '../values/node-module.ts';

/**
 * Returns the real implementation of a global, even if a test faked it before this module was loaded. Jest, Vitest and
 * Sinon all use `@sinonjs/fake-timers`, which stores each original as `fake.clock._<name>`.
 */
export function originalGlobal<Value>(name: string, value: Value): Value {
  return (value as { readonly clock?: Record<string, Value> } | undefined)?.clock?.[`_${name}`] ?? value;
}

/** In a test with a simulated DOM, the global timers are not Node's. */
const timers = nodeModule<typeof globalThis>('node:timers') ?? globalThis;
const realPerformance = originalGlobal('performance', globalThis.performance);

/** Returns an unfaked global function, bound to `globalThis`, because browsers reject any other `this` for timers. */
function bindRealGlobal<Name extends keyof typeof globalThis>(
  owner: typeof globalThis,
  name: Name,
): (typeof globalThis)[Name] {
  return originalGlobal(name, owner[name])?.bind(globalThis);
}

/** The handle that `setImmediate` returns. */
export interface Immediate {
  ref(): this;
  unref(): this;
}

export const realTime = {
  /** Same as `Date.now`. */
  epochMs: originalGlobal('Date', Date).now,
  /** Same as `performance.now`. */
  nowMs: realPerformance.now.bind(realPerformance),
  /** The time at which `nowMs` was 0, in ms since the Unix epoch. */
  originMs: realPerformance.timeOrigin,
  setTimeout: bindRealGlobal(timers, 'setTimeout'),
  clearTimeout: bindRealGlobal(timers, 'clearTimeout'),
  setInterval: bindRealGlobal(timers, 'setInterval'),
  clearInterval: bindRealGlobal(timers, 'clearInterval'),
  /** Undefined in a browser. The type is declared explicitly, so that it does not depend on Node's typings. */
  setImmediate: bindRealGlobal(timers, 'setImmediate') as (callback: () => void) => Immediate,
  clearImmediate: bindRealGlobal(timers, 'clearImmediate') as (immediate: Immediate | undefined) => void,
  queueMicrotask: bindRealGlobal(globalThis, 'queueMicrotask'),

  sleep(durationMs: number, keepsProcessAlive = true): Promise<void> {
    return new Promise((resolve) => {
      const timer = realTime.setTimeout(resolve, durationMs);
      if (!keepsProcessAlive) {
        timer.unref();
      }
    });
  },
} as const;
