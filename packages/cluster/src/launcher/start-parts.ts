// SPDX-License-Identifier: Apache-2.0
import { isRestartRequest } from '../protocol/restart-request.ts';

/** Starts and closes the components of a node: each component depends on the previous ones. */

export interface Component {
  /** Settles when the component has exited. */
  readonly closed: Promise<void>;
  close(): Promise<void>;
  /** Called before `close` if a service failed, because the consensus module may not have detected the failure yet. */
  onServiceFailed?(): void;
}

/**
 * Starts the components one after the other. If a component can't start, or an already running component exits in the
 * meantime, all other components are closed.
 *
 * @throws any error from the component.
 */
export async function startParts(starts: readonly (() => Promise<Component>)[]): Promise<readonly Component[]> {
  const parts: Component[] = [];
  for (const start of starts) {
    const starting = start();
    try {
      parts.push(await Promise.race([starting, firstExit(parts)]));
    } catch (error) {
      // If the pending start succeeds later, close that component. Ignore its errors: the caller gets the first error.
      void starting.then(
        (part) => part.close().catch(() => undefined),
        () => undefined,
      );
      await closeInReverse(parts);
      throw error;
    }
  }
  return parts;
}

/** Closes all components, even if one fails. */
export async function closeInReverse(parts: readonly Component[]): Promise<void> {
  for (const part of [...parts].reverse()) {
    await part.close().catch(() => undefined); // the component has already reported the error to its error handler
  }
}

/** Rejects when a running component exits, so that a starting component does not wait for it indefinitely. */
function firstExit(parts: readonly Component[]): Promise<never> {
  return Promise.race(
    parts.map(async ({ closed }) => {
      await closed;
      throw new Error('the node cannot start: one of its components stopped');
    }),
  );
}

// Functions that start the consensus module and the services, which can restart while driver and archive keep running.

type PartStarters = readonly (() => Promise<Component>)[];

/**
 * Starts the components. When one exits, all are closed. They start again if one of them threw a `restartRequest`.
 *
 * @param plan returns the start functions of the components. It is called again for each restart.
 * @throws any error from the components in their first start.
 */
export async function startRestartable(plan: () => PartStarters): Promise<Component> {
  let parts = await startParts(plan());
  let isClosing = false;
  let onClose = (): void => undefined;
  const closing = new Promise<void>((resolve) => {
    onClose = resolve;
  });
  const run = async (): Promise<void> => {
    for (;;) {
      const failures = await runUntilExit(parts, closing);
      if (isClosing || failures.length === 0) {
        return;
      }
      // Check all failures: the consensus module may fail because a service exited, before that service's restart
      // request arrives.
      if (!failures.some(isRestartRequest)) {
        throw failures[0];
      }
      parts = await startParts(plan());
    }
  };
  const closed = run();
  closed.catch(() => undefined); // a failure may come before the owner awaits `closed`, which still rejects
  const close = (): Promise<void> => {
    isClosing = true;
    onClose();
    return closed;
  };
  return { closed, close };
}

/**
 * Wraps a component so that only a failure settles `closed`. This is needed because in a cluster shutdown, the services
 * exit before the consensus module.
 */
export function ignoreCleanExit(part: Component): Component {
  return { closed: part.closed.then(() => new Promise(() => undefined)), close: () => part.close() };
}

/**
 * The number of duty cycles in which a closing driver processes its clients' last commands and sends its last packets.
 */
const LAST_CYCLE_COUNT = 32;

/** Wraps a driver that an invoker runs, so that the driver sends the member's last message before it closes. */
export function flushBeforeClose(driver: Component, invoker: { invoke(): number }): Component {
  const close = async (): Promise<void> => {
    for (let i = 0; i < LAST_CYCLE_COUNT; i++) {
      invoker.invoke();
    }
    await driver.close();
  };
  return { closed: driver.closed, close };
}

/**
 * Waits until a component exits or the node closes, then closes all components. @returns their errors if a failure
 * ended the wait, and otherwise an empty array.
 */
async function runUntilExit(parts: readonly Component[], closing: Promise<void>): Promise<unknown[]> {
  const failures: unknown[] = [];
  await Promise.race([closing, ...parts.map(({ closed }) => closed.catch((error) => failures.push(error)))]);
  const hasFailed = failures.length > 0;
  if (!failures.every(isRestartRequest)) {
    for (const part of parts) {
      part.onServiceFailed?.();
    }
  }
  await closeInReverse(parts);
  return hasFailed ? failures : [];
}
