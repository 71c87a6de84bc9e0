// SPDX-License-Identifier: Apache-2.0
/** Worker threads. */

import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import type { ThreadContext, ThreadHandle, Threads } from '../platform.ts';
import { NS_PER_MS } from '../time-units.ts';
import { heapOptionMiB, isDebugged, nodeOption } from './host.ts';
import { bindAllNow } from './native/bind-koffi.ts';
import { hasPackageSymlinks, installedUrl } from './native/installed-file.ts';
import { isBunOrDeno } from './native/runtime.ts';
import { trackWorker } from './thread-ids.ts';

class NodeThread implements ThreadHandle {
  readonly name: string;
  readonly exited: Promise<number>;
  readonly #worker: Worker;
  readonly #errorsBeforeListener: Error[] = [];
  #onError: ((error: Error) => void) | undefined;

  constructor(name: string, module: string, data: unknown, heapMiB: number | undefined) {
    this.name = name;
    isDebugged(); // caches its result, which the new thread then inherits
    const restoreHeapOption = heapMiB === undefined ? () => undefined : suspendHeapOption();
    // Pass the heap limit explicitly, because `--max-old-space-size` may be disabled while another thread starts.
    const maxOldGenerationSizeMb = heapMiB ?? heapOptionMiB();
    const resourceLimits = maxOldGenerationSizeMb === undefined ? undefined : { maxOldGenerationSizeMb };
    // `Reflect.construct` hides this call from Turbopack, which treats the argument of `new Worker` as a pattern of
    // files to bundle, and fails on a computed URL.
    this.#worker = Reflect.construct(Worker, [entryUrlOf(module), { name, workerData: data, resourceLimits }]);
    trackWorker(this.#worker);
    this.#worker.once('online', restoreHeapOption).once('exit', restoreHeapOption);
    this.exited = new Promise((resolve) => {
      this.#worker.once('exit', resolve);
    });
    // Without a listener, an error in the worker would also crash the thread that started it.
    this.#worker.on('error', (error: unknown) => this.#deliver(isError(error) ? error : new Error(String(error))));
  }

  post(message: unknown): void {
    this.#worker.postMessage(message);
  }

  onMessage(listener: (message: unknown) => void): void {
    this.#worker.on('message', (message: unknown) => {
      if (!isWatchReport(message)) {
        listener(message);
      }
    });
  }

  onError(listener: (error: Error) => void): void {
    this.#onError = listener;
    for (const error of this.#errorsBeforeListener.splice(0)) {
      listener(error);
    }
  }

  setKeepAlive(keepAlive: boolean): void {
    if (keepAlive) {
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
      this.#errorsBeforeListener.push(error);
    } else {
      this.#onError(error);
    }
  }
}

/** Whether a message is one that Node itself sends under `node --watch`, to report a worker's imports. */
function isWatchReport(message: unknown): boolean {
  return typeof message === 'object' && message !== null && ('watch:import' in message || 'watch:require' in message);
}

/** One object for each thread that is starting. While the set is not empty, the heap options are disabled. */
const heapOptionSuspensions = new Set<object>();

/**
 * Turns the options for the heap's size off while a thread starts, because V8 prefers them to the thread's own limit.
 * Heaps that exist already keep their sizes.
 *
 * @returns an idempotent function that turns the options on again.
 */
function suspendHeapOption(): () => void {
  const options = Object.entries({
    'max-old-space-size': heapOptionMiB(),
    'max-heap-size': nodeOption('max-heap-size'),
  }).filter(([, sizeMiB]) => sizeMiB !== undefined && !isBunOrDeno());
  const suspension = {};
  heapOptionSuspensions.add(suspension);
  options.forEach(([name]) => void setFlagsFromString(`--${name}=0`));
  return () => {
    if (heapOptionSuspensions.delete(suspension) && heapOptionSuspensions.size === 0) {
      options.forEach(([name, sizeMiB]) => void setFlagsFromString(`--${name}=${sizeMiB}`));
    }
  };
}

/**
 * Returns the URL with which a thread starts. With `--input-type`, Node rejects a file as the first module, so the
 * thread then starts with a `data:` module that imports the file.
 *
 * Filtering `--input-type` out of `execArgv` would not work. Node rejects process-wide options in an explicit
 * `execArgv`, and reads NODE_OPTIONS anyway.
 */
function entryUrlOf(module: string): URL {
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
      // In Deno, the message port has no close(). Instead, a thread exits once its message port has no listeners.
      for (const listener of listeners) {
        port.off('message', listener);
      }
      port.close?.();
    },
  };
}

/** Implements `Threads` with worker threads. `park` is accurate to about 0.1 ms. */
export class NodeThreads implements Threads {
  readonly mayBlock = !isMainThread;
  readonly #parkWord = new Int32Array(new SharedArrayBuffer(4));

  spawn(name: string, module: string, data: unknown, heapMiB?: number): ThreadHandle {
    return new NodeThread(name, module, data, heapMiB);
  }

  park(durationNs: number): void {
    Atomics.wait(this.#parkWord, 0, 0, durationNs / NS_PER_MS);
  }
}

/** Duck-types an Error. `instanceof` fails for worker errors, which Node may rebuild in another realm. */
function isError(value: unknown): value is Error {
  return typeof value === 'object' && value !== null && 'message' in value && 'stack' in value;
}

/**
 * Returns the URL of the module that a thread runs. In a build this is always the ES module, even if the caller was
 * loaded with `require`, because a thread can run either format.
 *
 * @param name the name of the entry module, without extension. In a build, the module is next to the caller.
 * @param sourceDirectory the module's directory in the sources, relative to the caller.
 * @param callerUrl `import.meta.url` of the caller. A CommonJS bundle has none.
 * @returns URL of the module.
 */
export function threadModule(name: string, sourceDirectory: string, callerUrl: string | undefined): string {
  const entry = callerUrl?.endsWith('.ts') ? `${sourceDirectory}/${name}.ts` : `./${name}.js`;
  return new URL(entry, installedUrl(callerUrl)).href;
}

/**
 * Whether a thread could run the module at this URL. The result is false if the module's file is missing, as can happen
 * after bundling with esbuild, or if the module would be unable to import its dependencies.
 */
export function isModulePresent(url: string): boolean {
  return url.startsWith('file:') && existsSync(new URL(url)) && hasPackageSymlinks(url);
}
