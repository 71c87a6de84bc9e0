// SPDX-License-Identifier: Apache-2.0
/** Callbacks on the event loop of this thread. Not for hot code, because each call allocates. */
import { clearImmediate, clearTimeout, setImmediate, setTimeout } from 'node:timers';
import type { Scheduler } from '../ports.ts';

interface Handle {
  cancel(): void;
}

/** Uses the real timers even if a test has replaced the global ones. */
export class NodeScheduler implements Scheduler {
  /** The event loop sleeps although an unreferenced immediate is pending. This timer ends that sleep. */
  #nudge: NodeJS.Timeout | undefined;

  soon(callback: () => void, keepAlive = true): unknown {
    const immediate = setImmediate(callback);
    if (!keepAlive) {
      immediate.unref();
      this.#nudge = this.#nudge?.refresh() ?? setTimeout(() => undefined, 1).unref();
    }
    return { cancel: () => clearImmediate(immediate) } satisfies Handle;
  }

  after(delayMs: number, callback: () => void, keepAlive: boolean): unknown {
    const timeout = setTimeout(callback, Math.max(1, Math.ceil(delayMs)));
    if (!keepAlive) {
      timeout.unref();
    }
    return { cancel: () => clearTimeout(timeout) } satisfies Handle;
  }

  cancel(handle: unknown): void {
    (handle as Handle | undefined)?.cancel();
  }
}
