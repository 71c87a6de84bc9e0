// SPDX-License-Identifier: Apache-2.0

import { once } from 'node:events';
import { join, normalize } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { itUnless, NOT_LINUX } from '../../../../../tests/support/skips.ts';
import { entryScriptName, NodeHost } from './host.ts';
import { NodeThreads } from './threads.ts';

const calls = new Int32Array(new SharedArrayBuffer(4));

async function startThread(): Promise<{ worker: Worker; threadId: number }> {
  const worker = new Worker(join(__dirname, 'fixtures', 'typescript-thread.mjs'), {
    workerData: { module: join(__dirname, 'fixtures', 'host-thread.ts'), calls: calls.buffer },
    stderr: true,
  });
  const [threadId] = (await once(worker, 'message')) as [number];
  return { worker, threadId };
}

describe('NodeHost in a worker thread', () => {
  beforeEach(() => calls.fill(0));

  it('calls all registered exit callbacks when the thread exits, even if one of them throws', async () => {
    const { worker } = await startThread();
    worker.postMessage('exit');
    await once(worker, 'exit');
    expect(calls[0]).toBe(2);
  });

  itUnless(NOT_LINUX)('has a thread id that other threads see disappear when the thread is terminated', async () => {
    const host = new NodeHost();
    const { worker, threadId } = await startThread();
    expect(threadId).not.toBe(host.threadId);
    expect(host.isProcessAlive(threadId)).toBe(true);
    await worker.terminate();
    // The kernel wakes the waiters for a thread before it releases the id.
    for (let i = 0; i < 120_000 && host.isProcessAlive(threadId); i++) {
      await delay(1);
    }
    expect(host.isProcessAlive(threadId)).toBe(false);
  });
});

describe('the ids of threads without /proc', () => {
  const fixture = (name: string): string => join(__dirname, 'fixtures', name);

  it('distinguish a busy thread of this process from a terminated one, and from its children', async () => {
    const host = new NodeHost();
    const data = { module: fixture('busy-thread.ts'), entry: fixture('typescript-thread.mjs'), depth: 1 };
    const thread = new NodeThreads().spawn('busy', data.entry, data);
    const ids = await new Promise<number[]>((resolve) => thread.onMessage((message) => resolve(message as number[])));
    expect(ids.map((id) => host.isOwnThread(id))).toEqual([true, true]);
    await thread.terminate();
    await thread.exited;
    expect(ids.map((id) => host.isOwnThread(id))).toEqual([false, false]);
    // Another process can't tell, so it must not remove the thread's clients before their heartbeats time out.
    expect(ids.map((id) => host.isProcessAlive(id))).toEqual([true, true]);
  });
});

// tests/system/macos.test.ts checks the boot id of macOS.
itUnless(NOT_LINUX)('has the same boot id each time', () => {
  expect(new NodeHost().bootId).toMatch(/^[\da-f-]{36}$/);
  expect(new NodeHost().bootId).toBe(new NodeHost().bootId);
});

it.each([
  ['/srv/billing/risk.mjs', 'risk.mjs'],
  ['/srv/billing/dist/src/index.js', 'billing/index.js'],
  ['/index.js', 'index.js'],
  ['--password=secret', undefined],
])('names the entry script %s', (path, name) => expect(entryScriptName(['node', normalize(path)])).toBe(name));
