// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps mappings from deadlocking `process.exit` (https://github.com/nodejs/node/issues/54918).
 *
 * V8 counts a new mapping as allocated memory. Until the next full garbage collection, the heap is then over its limit,
 * and a compiler thread that needs memory waits for the main thread to collect. An exiting main thread never does, and
 * waits for that compiler thread. So a collection that is still due runs just before the exit.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { isMainThread } from 'node:worker_threads';
import { isBunOrDeno } from '../native/runtime.ts';

/** V8 lets the heap exceed its limit by at least twice this much before it blocks other threads. */
const MIN_UNCOLLECTED_BYTES = 16 * 1024 * 1024;

/** Refers to an object as old as the last mapping. Only a full collection clears a WeakRef. */
let sinceLastMapping: WeakRef<object> | undefined;
let uncollectedBytes = 0;

/** Call this for each new ArrayBuffer over mapped memory. */
export function collectBeforeExit(length: number): void {
  // A worker thread releases its compiler threads when it exits.
  if (!isMainThread || isBunOrDeno()) {
    return;
  }
  if (sinceLastMapping === undefined) {
    process.on('exit', collectIfDue);
  }
  uncollectedBytes = length + (sinceLastMapping?.deref() === undefined ? 0 : uncollectedBytes);
  sinceLastMapping = new WeakRef({});
}

function collectIfDue(): void {
  if (uncollectedBytes >= MIN_UNCOLLECTED_BYTES && sinceLastMapping?.deref() !== undefined) {
    setFlagsFromString('--expose-gc');
    runInNewContext('gc()');
  }
}
