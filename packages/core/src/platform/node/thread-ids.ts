// SPDX-License-Identifier: Apache-2.0
/**
 * Thread ids for systems without `/proc`, where Node can't identify the operating system's threads. A driver needs
 * these ids to distinguish a busy thread of its own process from one that was terminated.
 *
 * The threads of a process share a table of the running workers that `NodeThreads` has spawned. A worker's parent
 * updates the table, because a terminated worker can't remove its own entry. Other processes know nothing of these ids,
 * and rely on heartbeats.
 */
import { randomInt } from 'node:crypto';
import { getEnvironmentData, isMainThread, setEnvironmentData, threadId, type Worker } from 'node:worker_threads';

const TABLE_KEY = 'aeron.threads';
/** The lowest id of a worker thread. It is above all process ids, so thread ids and process ids can't collide. */
const MIN_WORKER_ID = 2 ** 31;
/**
 * The table index of a random base for thread ids, which keeps them distinct across processes. The rest of the table
 * holds (thread id, parent id) pairs.
 */
const ID_BASE_INDEX = 0;
const MAX_THREADS = 512;
const FREE_SLOT = 0;

const workerTable = sharedTable();

function sharedTable(): Uint32Array {
  const inherited = getEnvironmentData(TABLE_KEY) as unknown as SharedArrayBuffer | undefined;
  const words = new Uint32Array(inherited ?? new SharedArrayBuffer((1 + 2 * MAX_THREADS) * 4));
  if (inherited === undefined) {
    words[ID_BASE_INDEX] = MIN_WORKER_ID + randomInt(2 ** 30);
    // The cast is needed because `setEnvironmentData` accepts any cloneable value, although its type does not say so.
    setEnvironmentData(TABLE_KEY, words.buffer as unknown as number);
  }
  return words;
}

/** The id of the calling thread. The main thread has the id of its process. */
export function portableThreadId(): number {
  return isMainThread ? process.pid : (workerTable[ID_BASE_INDEX] as number) + threadId;
}

/** Whether this is the id of a worker thread, of any process. The operating system does not know such an id. */
export function isWorkerId(id: number): boolean {
  return id >= MIN_WORKER_ID;
}

/** Lists a child worker in the shared table until it exits. If the table is full, only heartbeats show it is alive. */
export function trackWorker(worker: Worker): void {
  const id = (workerTable[ID_BASE_INDEX] as number) + worker.threadId;
  for (let index = 1; index < workerTable.length; index += 2) {
    if (Atomics.compareExchange(workerTable, index, FREE_SLOT, id) === FREE_SLOT) {
      Atomics.store(workerTable, index + 1, portableThreadId());
      worker.once('exit', () => {
        Atomics.store(workerTable, index + 1, FREE_SLOT);
        Atomics.store(workerTable, index, FREE_SLOT);
      });
      return;
    }
  }
}

/** Whether this is the main thread of this process, or a tracked worker that is still running. */
export function isRunningThread(id: number): boolean {
  for (let index = 1; isWorkerId(id) && index < workerTable.length; index += 2) {
    if (Atomics.load(workerTable, index) === id) {
      // Check the parent too: terminating a parent also terminates its children, but leaves their entries in the table.
      return isRunningThread(Atomics.load(workerTable, index + 1));
    }
  }
  return id === process.pid;
}
