// SPDX-License-Identifier: Apache-2.0
// All threads of a process must have the same monotonic clock, also a thread that starts late.
import assert from 'node:assert';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { isMainThread, parentPort, Worker } from 'node:worker_threads';
import { nodePlatform } from '@aeron/core/internal';

const TOLERANCE_NS = 100e6;
const { clock } = nodePlatform();

if (isMainThread) {
  await sleep(3000);
  const worker = new Worker(new URL(import.meta.url));
  await once(worker, 'message');
  const beforeNs = clock.nanoTime();
  worker.postMessage('read');
  const [workerNs] = await once(worker, 'message');
  const afterNs = clock.nanoTime();
  await worker.terminate();
  assert(
    workerNs > beforeNs - TOLERANCE_NS && workerNs < afterNs + TOLERANCE_NS,
    `the clocks of two threads differ: beforeNs=${beforeNs} workerNs=${workerNs} afterNs=${afterNs}`,
  );
} else {
  parentPort.on('message', () => parentPort.postMessage(clock.nanoTime()));
  parentPort.postMessage('ready');
}
