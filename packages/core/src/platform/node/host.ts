// SPDX-License-Identifier: Apache-2.0
/** Properties of this process and its machine. */

import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import * as os from 'node:os';
import { basename, dirname, isAbsolute, sep } from 'node:path';
import { getHeapStatistics } from 'node:v8';
import { getEnvironmentData, isMainThread, resourceLimits, setEnvironmentData } from 'node:worker_threads';
import { consoleLogger, dispatchLogMessage, errorLogMessage, realTime, toError } from '@aeron/base/internal';
import type { Host, ThreadWatch } from '../platform.ts';
import { bootId } from './boot-id.ts';
import { cgroupMemory } from './cgroup.ts';
import { loadOptionalModule } from './native/bind-koffi.ts';
import { canFreePages, pageSize } from './native/native-memory.ts';
import { isBunOrDeno } from './native/runtime.ts';
import { runWithTimeout } from './run-with-timeout.ts';
import { socketOwner } from './socket-owners.ts';
import { readSystemFile } from './system-file.ts';
import { isRunningThread, isWorkerId, portableThreadId } from './thread-ids.ts';
import { NodeThreadWatch } from './thread-watch.ts';

const SHARED_MEMORY_DIRECTORY = '/dev/shm';

/**
 * Returns a function that adds a callback for an event of the process, and returns its remover. The callbacks share one
 * listener, because Node warns about more than ten listeners.
 */
function sharedListener(event: 'exit' | 'beforeExit'): (callback: () => void) => () => void {
  const callbacks = new Set<() => void>();
  const listener = (): void => callbacks.forEach((callback) => void callback());
  return (callback) => {
    if (callbacks.size === 0) {
      process.on(event, listener);
    }
    callbacks.add(callback);
    return () => {
      if (callbacks.delete(callback) && callbacks.size === 0) {
        process.off(event, listener);
      }
    };
  };
}

const addExitCallback = /* @__PURE__ */ sharedListener('exit');
const addBeforeExitCallback = /* @__PURE__ */ sharedListener('beforeExit');

/** The size of the old generation that the process was started with, in MiB or as a share of the memory. */
export function heapOptionMiB(): number | undefined {
  const percentage = nodeOption('max-old-space-size-percentage');
  if (percentage === undefined) {
    return nodeOption('max-old-space-size');
  }
  // Without a limit, `constrainedMemory` is 0 or the largest uint64.
  const limitBytes = process.constrainedMemory();
  const memoryBytes = limitBytes > 0 && limitBytes < 2 ** 64 ? limitBytes : os.totalmem();
  return Math.floor((Math.floor(memoryBytes / 1024 ** 2) * percentage) / 100);
}

/** The value of a numeric option with which the process was started. */
export function nodeOption(name: string): number | undefined {
  const options = `${process.env['NODE_OPTIONS']} ${process.execArgv.join(' ')}`.replaceAll('_', '-');
  return Number([...options.matchAll(new RegExp(`--${name}[= ]+"?([\\d.]+)`, 'g'))].at(-1)?.[1]) || undefined;
}

/** Implements `Host` for the real process. `environment` is a copy, so later changes of `process.env` are ignored. */
export class NodeHost implements Host {
  readonly pid = process.pid;
  readonly userName = userName();
  readonly hostName = os.hostname();
  readonly entryScriptName = entryScriptName(process.argv);
  readonly temporaryDirectory = os.tmpdir();
  readonly operatingSystem = process.platform;
  readonly hasSharedMemoryDirectory =
    process.platform === 'linux' &&
    (fs.statSync(SHARED_MEMORY_DIRECTORY, { bigint: true, throwIfNoEntry: false })?.isDirectory() ?? false);
  readonly serverListDirectory =
    `${this.hasSharedMemoryDirectory ? SHARED_MEMORY_DIRECTORY : this.temporaryDirectory}/aeron-${this.userName}-servers`;
  readonly environment: Readonly<Record<string, string | undefined>> = Object.freeze({ ...process.env });
  readonly pageSize = pageSize();
  readonly canFreePages = canFreePages();
  readonly threadId = threadId();
  readonly pidNamespace = numberFromSymlink('/proc/self/ns/pid', /\[(\d+)\]$/);

  readonly bootId = bootId();
  readonly runWithTimeout = runWithTimeout;
  readonly socketOwner = process.platform === 'linux' ? socketOwner : undefined;

  get heapBytes(): number {
    // V8's `heap_size_limit` includes the young generation, which matters when the heap is small. So the configured
    // size of the old generation is taken into account, too.
    const oldGenerationBytes =
      (heapOptionMiB() || resourceLimits?.maxOldGenerationSizeMb || Number.POSITIVE_INFINITY) * 1024 ** 2;
    return Math.floor(Math.min(oldGenerationBytes, getHeapStatistics().heap_size_limit, this.memoryBytes / 2));
  }

  get memoryBytes(): number {
    return cgroupMemory()?.limitBytes ?? os.totalmem();
  }

  isProcessAlive(id: number): boolean {
    if (!Number.isInteger(id) || id <= 0) {
      return false; // `kill` interprets 0 and negative ids as process groups
    }
    if (isWorkerId(id)) {
      return true; // assume it is alive, because only the process that owns a worker thread can check that thread
    }
    try {
      process.kill(id, 0);
      return true;
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === 'EPERM';
    }
  }

  isOwnThread(id: number): boolean {
    return isRunningThread(id) || (hasOwnProc() && fs.existsSync(`/proc/self/task/${id}`));
  }

  canThreadRun(id: number): boolean {
    if (isWorkerId(id) || !this.isProcessAlive(id)) {
      return false;
    }
    // The state follows the command name, which is in parentheses and may contain any character.
    // If `/proc` is absent or hides the thread, only `kill` can tell.
    return !hasOwnProc() || !/\) [ZX] [^)]*$/.test(readSystemFile(`/proc/${id}/stat`) ?? '');
  }

  isDebugged(): boolean {
    return isDebugged();
  }

  onExit(callback: (hasFailed?: boolean) => void): () => void {
    // Each call has its own wrapper, so that the same callback can be registered twice.
    return addExitCallback(() => {
      try {
        callback(Number(process.exitCode ?? 0) !== 0);
      } catch (error) {
        // Log the error and continue: no caller can catch it during exit, and the other callbacks must still run.
        dispatchLogMessage(consoleLogger(), errorLogMessage(toError(error), 'process', realTime.epochMs()));
      }
    });
  }

  onBeforeExit(callback: () => void): () => void {
    return addBeforeExitCallback(callback);
  }

  watchThread(): ThreadWatch {
    return new NodeThreadWatch();
  }

  randomInt32(): number {
    return randomBytes(4).readInt32LE(0);
  }

  sharedMemory(name: string): SharedArrayBuffer | undefined {
    const memory: unknown = getEnvironmentData(name);
    return memory instanceof SharedArrayBuffer ? memory : undefined;
  }

  publishSharedMemory(name: string, memory: SharedArrayBuffer): void {
    // The cast is needed because `setEnvironmentData` accepts any cloneable value, although its type does not say so.
    setEnvironmentData(name, memory as unknown as string);
  }
}

const DEBUGGED_KEY = 'aeron.debugged';
const EXPECTS_DEBUGGER_KEY = 'aeron.expects.debugger';

/** Makes `isDebugged` true. The main thread calls this function before starting a thread that has its own inspector. */
export function expectDebugger(): void {
  setEnvironmentData(EXPECTS_DEBUGGER_KEY, true);
}

/**
 * Whether the inspector is open, so that a debugger can attach. Only the main thread can determine that, and it passes
 * the result to the threads that it starts afterwards.
 */
export function isDebugged(): boolean {
  if (isMainThread) {
    const inspector = loadOptionalModule('node:inspector').module as { url?(): string | undefined } | undefined;
    setEnvironmentData(DEBUGGED_KEY, !isBunOrDeno() && inspector?.url?.() !== undefined);
  }
  return getEnvironmentData(DEBUGGED_KEY) === true || getEnvironmentData(EXPECTS_DEBUGGER_KEY) === true;
}

/** Returns the id of this thread. On Linux, this is the kernel's thread id, which can be used like a process id. */
function threadId(): number {
  return (hasOwnProc() && numberFromSymlink('/proc/thread-self', /\/(\d+)$/)) || portableThreadId();
}

/**
 * Whether `/proc` numbers processes as `kill` does. A PID namespace may still have the `/proc` of its parent, whose
 * numbers belong to other processes here.
 */
function hasOwnProc(): boolean {
  return numberFromSymlink('/proc/self', /^(\d+)$/) === process.pid;
}

/** Extracts a number from the target of a symbolic link; 0 if there is no such link. */
function numberFromSymlink(path: string, pattern: RegExp): number {
  try {
    return Number(pattern.exec(fs.readlinkSync(path))?.[1] ?? 0);
  } catch {
    return 0;
  }
}

/**
 * Returns the file name of the entry script. Many applications start in `index.js`, so such a name gets its project
 * directory as a prefix, as in `billing/index.js`.
 */
export function entryScriptName([, path = '']: readonly string[]): string | undefined {
  // Node makes a script's path absolute. Anything else is a user argument (as with `--eval`), and may be a secret.
  if (!isAbsolute(path)) {
    return undefined;
  }
  const name = basename(path);
  const directories = dirname(path).split(sep);
  const project = directories.findLast((each) => !/^(src|dist|build|lib|bin)$/.test(each));
  return /^(index|main)\b/.test(name) && project ? `${project}/${name}` : name;
}

function userName(): string {
  try {
    return os.userInfo().username;
  } catch {
    // The user database has no entry for this user id.
    return process.env['USER'] ?? process.env['USERNAME'] ?? 'default';
  }
}
