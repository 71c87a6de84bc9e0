// SPDX-License-Identifier: Apache-2.0
/** Worker threads. */

import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import type { ThreadContext, ThreadHandle, Threads } from '../platform.ts';
import { NS_PER_MS } from '../time-units.ts';
import { isDebugged } from './host.ts';
import { bindAllNow } from './native/bind-koffi.ts';
import { hasLinks, installedUrl } from './native/installed-file.ts';

class NodeThread implements ThreadHandle {
  readonly name: string;
  readonly exited: Promise<number>;
  readonly #worker: Worker;
  readonly #early: Error[] = [];
  #onError: ((error: Error) => void) | undefined;

  constructor(name: string, module: string, data: unknown) {
    this.name = name;
    isDebugged(); // the new thread inherits the answer
    // Turbopack takes the argument of `new Worker` for a pattern of files to bundle, and fails on this one.
    this.#worker = Reflect.construct(Worker, [entryOf(module), { name, workerData: data }]);
    this.exited = new Promise((resolve) => {
      this.#worker.once('exit', resolve);
    });
    // Without a listener an error of the worker would end this thread.
    this.#worker.on('error', (error: unknown) => this.#deliver(isError(error) ? error : new Error(String(error))));
  }

  post(message: unknown): void {
    this.#worker.postMessage(message);
  }

  onMessage(listener: (message: unknown) => void): void {
    this.#worker.on('message', listener);
  }

  onError(listener: (error: Error) => void): void {
    this.#onError = listener;
    for (const error of this.#early.splice(0)) {
      listener(error);
    }
  }

  holdProcess(isHeld: boolean): void {
    if (isHeld) {
      this.#worker.ref();
    } else {
      this.#worker.unref();
    }
  }

  async terminate(): Promise<void> {
    await this.#worker.terminate();
  }

  #deliver(error: Error): void {
    if (this.#onError === undefined) {
      this.#early.push(error);
    } else {
      this.#onError(error);
    }
  }
}

/**
 * A thread inherits all options of Node. They can't be listed without some, because Node rejects those of the whole
 * process in a list, and reads NODE_OPTIONS anyway. With --input-type Node refuses a file as the first module, so a
 * module without a file imports it.
 */
function entryOf(module: string): URL {
  const url = module.startsWith('file:') ? new URL(module) : pathToFileURL(module);
  const hasInputType = [...process.execArgv, process.env['NODE_OPTIONS'] ?? ''].some((text) =>
    /--input[-_]type/.test(text),
  );
  return hasInputType
    ? new URL(`data:text/javascript,${encodeURIComponent(`import ${JSON.stringify(url.href)}`)}`)
    : url;
}

/** The context of the calling worker thread. @throws Error on the main thread. */
export function nodeThreadContext(): ThreadContext {
  const port = parentPort;
  if (port === null) {
    throw new Error('this module must run in a worker thread');
  }
  bindAllNow();
  const listeners: ((message: unknown) => void)[] = [];
  return {
    data: workerData,
    post: (message) => port.postMessage(message),
    onMessage: (listener) => {
      listeners.push(listener);
      port.on('message', listener);
    },
    onExit: (callback) => void process.once('exit', callback),
    close: () => {
      // The port of Deno has no close(). There a thread ends when nothing listens to its port.
      for (const listener of listeners) {
        port.off('message', listener);
      }
      port.close?.();
    },
  };
}

/** `park` is exact to about 0.1 ms. */
export class NodeThreads implements Threads {
  readonly mayBlock = !isMainThread;
  readonly #word = new Int32Array(new SharedArrayBuffer(4));

  spawn(name: string, module: string, data: unknown): ThreadHandle {
    return new NodeThread(name, module, data);
  }

  park(durationNs: number): void {
    Atomics.wait(this.#word, 0, 0, durationNs / NS_PER_MS);
  }
}

/** Node rebuilds errors from workers, possibly with the Error class of another realm, so `instanceof` does not work. */
function isError(value: unknown): value is Error {
  return typeof value === 'object' && value !== null && 'message' in value && 'stack' in value;
}

// Finds the modules that threads run.

/**
 * In a build it is always the ES module, even for a caller that was loaded with `require`. A thread can run either.
 *
 * @param name of the entry, without extension. In a build it lies beside the caller.
 * @param sourceFolder where it lies in the sources, relative to the caller.
 * @param callerUrl `import.meta.url` of the caller. A CommonJS bundle has none.
 * @returns URL of the module.
 */
export function threadModule(name: string, sourceFolder: string, callerUrl: string | undefined): string {
  const entry = callerUrl?.endsWith('.ts') ? `${sourceFolder}/${name}.ts` : `./${name}.js`;
  return new URL(entry, installedUrl(callerUrl)).href;
}

/**
 * False in a bundle that has kept no trace of the installed files, as those of esbuild, or if the module could not
 * import its dependencies.
 */
export function isModulePresent(url: string): boolean {
  return url.startsWith('file:') && existsSync(new URL(url)) && hasLinks(url);
}
