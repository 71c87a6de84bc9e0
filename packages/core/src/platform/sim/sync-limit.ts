// SPDX-License-Identifier: Apache-2.0
/**
 * Fails a duty cycle that performs too many blocking disk syncs (fsync). Agents share threads, so on a slow disk such a
 * cycle would block other agents for longer than their timeouts. See docs/internals/testing.md#simulation.
 */

const MAX_SYNCS_PER_CYCLE = 2;

/** The paths that the current duty cycle has synced with blocking calls; undefined between duty cycles. */
let currentCycleSyncs: string[] | undefined;

/** Called by the simulated disk for each blocking sync. */
export function recordBlockingSync(path: string): void {
  currentCycleSyncs?.push(path);
}

/** Runs `act` without counting its syncs against the current duty cycle, for example to verify a disk copy. */
export function outsideDutyCycle<Result>(act: () => Result): Result {
  const outerCycleSyncs = currentCycleSyncs;
  currentCycleSyncs = undefined;
  try {
    return act();
  } finally {
    currentCycleSyncs = outerCycleSyncs;
  }
}

/**
 * Runs one duty cycle of an agent. The sync limit does not apply to the cycle in which the agent closes, because
 * closing flushes everything.
 *
 * @returns the work count.
 * @throws Error if the cycle has blocked for more than two syncs.
 */
export function invokeWithSyncLimit(invoker: { invoke(): number; readonly isClosed?: boolean }): number {
  const outerCycleSyncs = currentCycleSyncs;
  const cycleSyncs: string[] = [];
  currentCycleSyncs = cycleSyncs;
  let workCount: number;
  try {
    workCount = invoker.invoke();
  } finally {
    currentCycleSyncs = outerCycleSyncs;
  }
  if (cycleSyncs.length > MAX_SYNCS_PER_CYCLE && invoker.isClosed !== true) {
    throw new Error(`one duty cycle blocked on more than ${MAX_SYNCS_PER_CYCLE} syncs, for these paths: ${cycleSyncs}`);
  }
  return workCount;
}
