// SPDX-License-Identifier: Apache-2.0
/**
 * A thread for writes that may block, such as those to a log file. Node's thread pool is unsuitable: syncs to a stalled
 * data disk can occupy all its threads, which would stop logging just when it is needed.
 */
import { Worker } from 'node:worker_threads';

/** The states of the current write. A compare-and-swap decides whether the writer thread or the caller performs it. */
const WRITE_STATE = { NONE: 0, POSTED: 1, RUNNING: 2 } as const;

/** The source is an inline string, because a bundler could not find a separate file. It imports no project code. */
const WORKER_SOURCE = `
const { parentPort, workerData: { descriptor, state } } = require('node:worker_threads');
const { writeSync } = require('node:fs');
parentPort.on('message', (bytes) => {
  if (Atomics.compareExchange(state, 0, ${WRITE_STATE.POSTED}, ${WRITE_STATE.RUNNING}) !== ${WRITE_STATE.POSTED}) return;
  let result;
  try {
    result = writeSync(descriptor, bytes);
  } catch ({ code }) {
    result = { code };
  }
  Atomics.store(state, 0, ${WRITE_STATE.NONE});
  Atomics.notify(state, 0);
  parentPort.postMessage(result);
});`;

/** The number of bytes written, or the error. */
export type WriteResult = number | { readonly code?: string | undefined };

export class WriterThread {
  readonly #state = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  readonly #worker: Worker;

  /**
   * @param onResult gets the result of each write.
   * @param onFailure is called if the thread has died.
   * @throws Error if this process may not start threads.
   */
  constructor(descriptor: number, onResult: (result: WriteResult) => void, onFailure: () => void) {
    // Pass an empty `execArgv` and `env`, so that the worker does not run the application's preload modules.
    const workerData = { descriptor, state: this.#state };
    this.#worker = new Worker(WORKER_SOURCE, {
      eval: true,
      execArgv: [],
      env: {},
      workerData,
      name: 'aeron-log-writer',
    });
    this.#worker.on('error', onFailure).on('message', (result: WriteResult) => {
      this.#worker.unref();
      onResult(result);
    });
  }

  /** Starts a write, and keeps the process alive until the write completes. Only one write may run at a time. */
  write(bytes: Uint8Array): void {
    Atomics.store(this.#state, 0, WRITE_STATE.POSTED);
    this.#worker.ref();
    this.#worker.postMessage(bytes);
  }

  /**
   * Cancels the current write if the writer thread has not started it, and otherwise waits up to `timeoutMs` for the
   * write to finish.
   *
   * @returns true if the write was cancelled, so that the caller must do the write itself.
   */
  reclaimWrite(timeoutMs: number): boolean {
    if (Atomics.compareExchange(this.#state, 0, WRITE_STATE.POSTED, WRITE_STATE.NONE) === WRITE_STATE.POSTED) {
      return true;
    }
    Atomics.wait(this.#state, 0, WRITE_STATE.RUNNING, timeoutMs);
    return false;
  }
}
