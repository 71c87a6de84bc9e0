// SPDX-License-Identifier: Apache-2.0
/**
 * Runs a program with a client, and runs it again with a new client after the driver was lost.
 *
 * ```text
 *   connect ──► program ──► returns or throws while the client is open ──► close, done
 *      ▲           │
 *      └───────────┴── the client has closed because of an error: wait for the program to end, then connect again
 * ```
 */

import { AeronError, isAeronError } from '@aeron/core';
import { onAbort } from '@aeron/core/internal';

/** The members of `Aeron` that `runWithReconnect` uses. */
interface RunClient {
  readonly closeReason: Error | undefined;
  once(event: 'close', listener: () => void): unknown;
  off(event: 'close', listener: () => void): unknown;
  close(): Promise<void>;
}

type RunCallback<Client, Result> = (aeron: Client, signal: AbortSignal) => Result | Promise<Result>;

/** Runs `program`, and runs it again whenever the driver was lost. `reportError` receives each connect timeout. */
export async function runWithReconnect<Client extends RunClient, Result>(
  connect: () => Promise<Client>,
  program: RunCallback<Client, Result>,
  reportError: (error: Error) => void,
  signal: AbortSignal | undefined,
): Promise<Result> {
  for (;;) {
    signal?.throwIfAborted();
    const aeron = await connect().catch((error: unknown) => {
      if (!isAeronError(error, 'DRIVER_TIMEOUT')) {
        throw error; // only a driver timeout is worth retrying
      }
      reportError(error);
      return undefined;
    });
    const outcome = aeron && (await runOnce(aeron, program, signal));
    if (outcome !== undefined) {
      return outcome.result;
    }
  }
}

/** Runs the program once. Returns undefined if an error closed the client, so that the program must run again. */
async function runOnce<Client extends RunClient, Result>(
  aeron: Client,
  program: RunCallback<Client, Result>,
  signal: AbortSignal | undefined,
): Promise<{ readonly result: Result } | undefined> {
  const runAbortController = new AbortController();
  const onClose = (): void =>
    runAbortController.abort(aeron.closeReason ?? new AeronError('CLOSED', 'Aeron client is closed'));
  const handleAbort = (): void => runAbortController.abort(signal?.reason);
  aeron.once('close', onClose);
  const removeListener = onAbort(signal, handleAbort);
  try {
    const result = await program(aeron, runAbortController.signal);
    return aeron.closeReason === undefined ? { result } : undefined;
  } catch (error) {
    if (aeron.closeReason === undefined || signal?.aborted) {
      throw error;
    }
    // Ignore this error: it follows from losing the driver, which was already reported to the error handler.
    return undefined;
  } finally {
    removeListener();
    aeron.off('close', onClose);
    await aeron.close();
  }
}
