// SPDX-License-Identifier: Apache-2.0
/** Entry point of the worker thread that reads events. */
import { writeSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import { nodePlatform } from '@aeron/core/internal';
import type { ReaderConfig, ReaderRequest, ReaderResponse } from '../reader/reader-config.ts';
import { ReaderThread } from '../reader/reader-thread.ts';
import { loadModule } from './load-module.ts';

const STANDARD_OUTPUT = 1;
const WRITE_RETRY_DELAY_MS = 1;
const sleepBuffer = new Int32Array(new SharedArrayBuffer(4));

const port = parentPort;
if (port === null) {
  throw new Error('reader-thread must be started by @aeron/agent');
}
const post = (response: ReaderResponse): void => port.postMessage(response);
const dependencies = { platform: nodePlatform(), print, post, load: loadModule };
const thread = new ReaderThread(workerData as ReaderConfig, dependencies);
port.on('message', (request: ReaderRequest) => thread.onRequest(request));
thread.run(() => port.close());

/**
 * Writes to standard output, and waits while a pipe is full. It uses the file descriptor directly, because a worker's
 * `process.stdout` goes through the main thread, which may be busy.
 */
function print(bytes: Uint8Array): void {
  for (let at = 0; at < bytes.length;) {
    try {
      at += writeSync(STANDARD_OUTPUT, bytes, at);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'EPIPE') {
        return; // the other end of the pipe is closed
      }
      if (code !== 'EAGAIN') {
        throw error;
      }
      Atomics.wait(sleepBuffer, 0, 0, WRITE_RETRY_DELAY_MS);
    }
  }
}
