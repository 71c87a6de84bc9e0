// SPDX-License-Identifier: Apache-2.0
// Runs a call of starts.mjs, prints what the process holds as a line of JSON, and exits without closing. With
// `terminate` the call runs in a worker thread, and a second line reports what is left after its end. The main thread
// of that process never loads Aeron.
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readdirSync, readFileSync, readlinkSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isMainThread, parentPort, Worker } from 'node:worker_threads';
import { STARTS } from './starts.mjs';

const [start, ending, directory, port, blockMs] = process.argv.slice(2);
const print = (value) => writeSync(1, `${JSON.stringify(value)}\n`);
const block = (durationMs) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs);
const SLOW_EXIT_MS = 1000;

function held() {
  const mapped = readFileSync('/proc/self/maps', 'utf8').match(/\/dev\/shm\/\S*/g) ?? [];
  const open = readdirSync('/proc/self/fd').map((name) => {
    try {
      return readlinkSync(`/proc/self/fd/${name}`);
    } catch {
      return ''; // the descriptor of the listing itself
    }
  });
  return {
    files: [...new Set([...mapped, ...open.filter((path) => path.startsWith('/dev/shm/'))])],
    listeners: ['SIGINT', 'SIGTERM', 'SIGHUP', 'uncaughtException', 'unhandledRejection'].filter(
      (name) => process.listenerCount(name) > 0,
    ),
  };
}

if (ending === 'terminate' && isMainThread) {
  const worker = new Worker(new URL(import.meta.url), { argv: process.argv.slice(2) });
  await once(worker, 'message');
  print(held());
  await worker.terminate();
  const socket = createSocket('udp4').bind(Number(port), '127.0.0.1');
  await once(socket, 'listening');
  print(held());
  socket.close();
} else {
  const alive = setInterval(() => undefined, 1000);
  const { work, unref } = await STARTS[start](directory, Number(port));
  await work();
  isMainThread ? print(held()) : parentPort.postMessage('ready');
  if (process.env.ENDING === 'kill') {
    process.kill(process.pid, 'SIGKILL');
  } else if (ending === 'return') {
    unref();
    clearInterval(alive);
  } else if (ending === 'exit') {
    process.exit(3);
  } else if (ending === 'throw') {
    throw new Error('planned');
  } else if (ending === 'pause') {
    // The test stops the process while a piece of work is under way. Then only this thread is blocked, with another one
    // under way.
    const stopped = work();
    process.kill(process.pid, 'SIGSTOP');
    await stopped;
    await sleep(1200);
    const blocked = work();
    block(Number(blockMs));
    await blocked;
    await sleep(1200);
    await work();
    // A busy machine can hold this thread after its exit callbacks, while the other threads continue.
    process.on('exit', () => block(SLOW_EXIT_MS));
    process.exit(0);
  }
}
