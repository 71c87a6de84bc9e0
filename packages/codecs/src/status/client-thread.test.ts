// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { AtomicBuffer, COUNTER_REFERENCE_ID_OFFSET, CountersReader, counterOffset } from '@aeron/core/internal';
import { hasClientThreadExited, putClientThread } from './client-thread.ts';

const COUNTER_ID = 3;
const THREAD_ID = 4_194_303;
/** A typical inode of a PID namespace; as an int32 it is negative. */
const NAMESPACE = 4_026_531_836;

function newCounters(): CountersReader {
  return new CountersReader(AtomicBuffer.allocate(512 * 8), AtomicBuffer.allocate(128 * 8));
}

const hostWith = (pidNamespace: number, ...alive: number[]) => ({
  pidNamespace,
  isProcessAlive: (id: number) => alive.includes(id),
});

describe('the thread of a client', () => {
  it('has exited when its id is no longer in use', () => {
    const counters = newCounters();
    putClientThread(counters, COUNTER_ID, { threadId: THREAD_ID, pidNamespace: NAMESPACE });
    expect(hasClientThreadExited(counters, COUNTER_ID, hostWith(NAMESPACE, THREAD_ID))).toBe(false);
    expect(hasClientThreadExited(counters, COUNTER_ID, hostWith(NAMESPACE))).toBe(true);
  });

  it('is never considered exited while the client stores it', async () => {
    const memory = new SharedArrayBuffer(128 * 8);
    const counters = new CountersReader(AtomicBuffer.allocate(512 * 8), new AtomicBuffer(memory));
    putClientThread(counters, COUNTER_ID, { threadId: THREAD_ID, pidNamespace: NAMESPACE });
    const field = new BigInt64Array(memory, counterOffset(COUNTER_ID) + COUNTER_REFERENCE_ID_OFFSET, 1);
    const storeAgain = `
      const { workerData: field, parentPort } = require('node:worker_threads');
      const [id] = field;
      for (parentPort.postMessage('runs'); ; ) Atomics.xor(field, 0, id);`;
    const writer = new Worker(storeAgain, { eval: true, workerData: field });
    await once(writer, 'message');
    const host = hostWith(NAMESPACE, THREAD_ID);
    let endedCount = 0;
    for (const endMs = Date.now() + 1000; Date.now() < endMs;) {
      endedCount += Number(hasClientThreadExited(counters, COUNTER_ID, host));
    }
    await writer.terminate();
    expect(endedCount).toBe(0);
  });

  it('is assumed to run by a driver in another PID namespace', () => {
    const counters = newCounters();
    putClientThread(counters, COUNTER_ID, { threadId: THREAD_ID, pidNamespace: NAMESPACE });
    expect(hasClientThreadExited(counters, COUNTER_ID, hostWith(NAMESPACE + 1))).toBe(false);
  });

  it('is assumed to run if the client did not store it', () => {
    const counters = newCounters();
    expect(hasClientThreadExited(counters, COUNTER_ID, hostWith(0))).toBe(false);
    putClientThread(counters, COUNTER_ID, { threadId: 0, pidNamespace: NAMESPACE });
    expect(hasClientThreadExited(counters, COUNTER_ID, hostWith(NAMESPACE))).toBe(false);
  });
});
