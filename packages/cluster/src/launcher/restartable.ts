// SPDX-License-Identifier: Apache-2.0
/** Consensus module and services as one part of a node that can restart while driver and archive keep running. */
import { isRestartRequest } from '../restart-request.ts';
import { closeInReverse, type Part, startParts } from './start-parts.ts';

type Starts = readonly (() => Promise<Part>)[];

/**
 * Starts the parts. When one ends, all are closed. They start again if one of them has thrown a `restartRequest`.
 *
 * @param plan is called for each start.
 * @throws what the parts throw in their first start.
 */
export async function startRestartable(plan: () => Starts): Promise<Part> {
  let parts = await startParts(plan());
  let isClosing = false;
  let onClose = (): void => undefined;
  const closing = new Promise<void>((resolve) => {
    onClose = resolve;
  });
  const run = async (): Promise<void> => {
    for (;;) {
      const failures = await runToEnd(parts, closing);
      if (isClosing || failures.length === 0) {
        return;
      }
      // The module may notice the end of a service before the request of that service arrives.
      if (!failures.some(isRestartRequest)) {
        throw failures[0];
      }
      parts = await startParts(plan());
    }
  };
  const closed = run();
  closed.catch(() => undefined);
  const close = (): Promise<void> => {
    isClosing = true;
    onClose();
    return closed;
  };
  return { closed, close };
}

/** When the cluster shuts down, the services end first. The module still has work to do then. */
export function endingOnlyByFailure(part: Part): Part {
  return { closed: part.closed.then(() => new Promise(() => undefined)), close: () => part.close() };
}

/** @returns the errors of the parts; none if the first one has ended cleanly. */
async function runToEnd(parts: readonly Part[], closing: Promise<void>): Promise<unknown[]> {
  const failures: unknown[] = [];
  await Promise.race([closing, ...parts.map(({ closed }) => closed.catch((error) => failures.push(error)))]);
  const hasFailed = failures.length > 0;
  await closeInReverse(parts);
  return hasFailed ? failures : [];
}
