// SPDX-License-Identifier: Apache-2.0
/**
 * Implements wake pipes, through which a sleeping thread is woken, as FIFOs. The sleeping thread locks its FIFO. The
 * kernel releases that lock when the thread exits, even after a crash.
 */
import { chmodSync, closeSync, constants, fstatSync, openSync, statSync } from 'node:fs';
import { Socket } from 'node:net';
import { realTime, withoutTrace } from '@aeron/base/internal';
import type { WaitResult, WakePipe, WakePipes, WakePipeWriter } from '../platform.ts';
import { NS_PER_SECOND } from '../time-units.ts';
import { tryLock } from './file-lock.ts';
import { bindKoffi, type Koffi } from './native/bind-koffi.ts';
import { type EventLoop, eventLoop } from './native/event-loop.ts';
import { type FileAccess, modesFor } from './native/file-access.ts';
import { POLLIN } from './native/native-sockets.ts';

const WRITE_BITS = 0o222;
/** The Int32Array indexes of three `struct pollfd` records. `revents` is the upper half of a record's second int. */
const PIPE_POLLFD_INDEX = 0;
const SOCKETS_POLLFD_INDEX = 2;
const EVENT_LOOP_POLLFD_INDEX = 4;
/** A descriptor value that `ppoll` ignores. */
const NO_DESCRIPTOR = -1;

/** Sockets that are polled directly, and are not registered with the event loop. */
export interface PolledSockets {
  /** @returns a descriptor that is readable while any of the sockets is readable; negative if there are no sockets. */
  prepareWait(): number;
  /** Set after each wait. True if none of the sockets is readable. */
  isIdle: boolean;
}

export function nodeWakePipes(sockets: PolledSockets | undefined, access?: FileAccess): WakePipes | undefined {
  // Only a socket lets the event loop watch a pipe, and Node's permission model counts that as network access.
  const native = process.permission?.has('net') === false ? undefined : nativeCalls();
  return native && new NodeWakePipes(native, sockets, access);
}

class NodeWakePipes implements WakePipes {
  readonly fallbackIntervalMs = 1000;
  readonly #native: NativeCalls;
  readonly #sockets: PolledSockets | undefined;
  readonly #access: FileAccess | undefined;
  readonly #pollFds: Int32Array;
  readonly #timespec = new Int32Array(4);

  constructor(native: NativeCalls, sockets: PolledSockets | undefined, access: FileAccess | undefined) {
    this.#native = native;
    this.#access = access;
    this.#sockets = sockets;
    this.#pollFds = Int32Array.of(NO_DESCRIPTOR, POLLIN, NO_DESCRIPTOR, POLLIN, native.eventLoop.descriptor, POLLIN);
  }

  create(path: string): boolean {
    const { file, ignoresUmask } = modesFor(path, this.#access);
    if (this.#native.mkfifo(path, file & WRITE_BITS) !== 0) {
      return false;
    }
    // Grant read permission only to users who may also write, because any reader can consume a wake-up signal.
    const writeBits = (ignoresUmask ? file : Number(statSync(path, { bigint: true }).mode)) & WRITE_BITS;
    chmodSync(path, writeBits | (writeBits << 1));
    return true;
  }

  claim(path: string): WakePipe | undefined {
    const fifo = Fifo.open(path, this.#native);
    if (fifo === undefined || tryLock(fifo.descriptor) === 'locked') {
      return fifo;
    }
    fifo.close();
    return undefined;
  }

  open(path: string): WakePipeWriter | undefined {
    return Fifo.open(path, this.#native);
  }

  yieldCpu(): void {
    this.#native.yieldCpu();
  }

  readonly wait = (wakePipe: WakePipe | undefined, timeoutNs: number, ignoresSockets = false): WaitResult => {
    const fifo = wakePipe as Fifo | undefined;
    const pollFds = this.#pollFds;
    pollFds[PIPE_POLLFD_INDEX] = fifo?.descriptor ?? NO_DESCRIPTOR;
    const socketsDescriptor = this.#sockets?.prepareWait() ?? NO_DESCRIPTOR;
    pollFds[SOCKETS_POLLFD_INDEX] = ignoresSockets ? NO_DESCRIPTOR : socketsDescriptor;
    if (dueLocalWakeUpCount > 0) {
      return 'event-loop'; // Another sleeper of this thread waits for its microtask.
    }
    this.#timespec[0] = timeoutNs / NS_PER_SECOND;
    this.#timespec[2] = timeoutNs % NS_PER_SECOND;
    const count = this.#native.ppoll(pollFds, 3, this.#timespec, null);
    if (this.#sockets !== undefined) {
      this.#sockets.isIdle = !ignoresSockets && count >= 0 && pollFds[SOCKETS_POLLFD_INDEX + 1] === POLLIN;
    }
    if (count <= 0) {
      return count === 0 ? 'timeout' : 'event-loop'; // a signal interrupted `ppoll`; the event loop must deliver it
    }
    if (pollFds[PIPE_POLLFD_INDEX + 1] !== POLLIN) {
      fifo?.drain();
    }
    return pollFds[EVENT_LOOP_POLLFD_INDEX + 1] === POLLIN ? 'woken' : 'event-loop';
  };
}

/** A FIFO is always opened for both reading and writing, so opening never blocks, and writing never raises SIGPIPE. */
const OPEN_FLAGS = constants.O_RDWR | constants.O_NONBLOCK | constants.O_NOFOLLOW | constants.O_NOCTTY;
const F_DUPFD_CLOEXEC = 1030;
const CLOSED_DESCRIPTOR = -1;
/** The buffer for writing to and draining FIFOs. Its content does not matter. */
const SCRATCH_BUFFER = new Uint8Array(1024);

/**
 * A sleeper that is woken by its own thread runs in a microtask, this often in one iteration of the event loop. That
 * covers a request and its response. Further wake-ups go through the FIFO, so that a busy stream forms batches.
 */
const MAX_LOCAL_WAKE_UPS = 2;

/** The pipes to which this thread's event loop listens, by id. */
const listeningPipes = new Map<string, Fifo>();
let dueLocalWakeUpCount = 0;

class Fifo implements WakePipe, WakePipeWriter {
  descriptor: number;
  /** Its device and inode. A new driver has other pipes at the same paths. */
  readonly #id: string;
  readonly #native: NativeCalls;
  #socket: Socket | undefined;
  #listener: (() => void) | undefined;
  #localWakeUpCount = 0;

  private constructor(id: string, descriptor: number, native: NativeCalls) {
    this.descriptor = descriptor;
    this.#id = id;
    this.#native = native;
  }

  /**
   * Opens a FIFO. Returns undefined if the path is a symbolic link or a regular file. Another user may have put such a
   * file there, so it must never be written to.
   */
  static open(path: string, native: NativeCalls): Fifo | undefined {
    let descriptor: number;
    try {
      descriptor = openSync(path, OPEN_FLAGS);
    } catch {
      return undefined; // whatever the reason, the caller continues without this wake pipe
    }
    const stats = fstatSync(descriptor, { bigint: true });
    if (stats.isFIFO()) {
      return new Fifo(`${stats.dev}:${stats.ino}`, descriptor, native);
    }
    closeSync(descriptor);
    return undefined;
  }

  /**
   * Wakes the sleeping thread. A failed write is ignored: the failure means that the FIFO is full, and a full FIFO
   * wakes the thread too.
   */
  wake(): void {
    const local = listeningPipes.get(this.#id);
    if (local === undefined || local.#localWakeUpCount === MAX_LOCAL_WAKE_UPS) {
      this.#native.write(this.descriptor, SCRATCH_BUFFER, 1);
    } else {
      withoutTrace(local.#scheduleLocalWakeUp);
    }
  }

  readonly #scheduleLocalWakeUp = (): void => {
    if (this.#localWakeUpCount++ === 0) {
      realTime.setImmediate(this.#onNextIteration);
    }
    dueLocalWakeUpCount++;
    realTime.queueMicrotask(this.#onLocalWakeUp);
  };

  readonly #onLocalWakeUp = (): void => {
    dueLocalWakeUpCount--;
    this.#listener?.();
  };

  readonly #onNextIteration = (): void => {
    this.#localWakeUpCount = 0;
  };

  drain(): void {
    this.#native.read(this.descriptor, SCRATCH_BUFFER, SCRATCH_BUFFER.length);
  }

  listen(listener: () => void): void {
    // The socket gets a duplicate of the descriptor. A worker thread closes both its sockets and its files when it
    // exits, so a shared descriptor would be closed twice.
    const fd = this.#native.fcntl(this.descriptor, F_DUPFD_CLOEXEC, 0);
    const callback = (): boolean => {
      listener();
      return true;
    };
    const options = { fd, readable: true, writable: false, onread: { buffer: SCRATCH_BUFFER, callback } };
    this.#socket = new Socket(options).resume().unref();
    this.#listener = listener;
    listeningPipes.set(this.#id, this);
  }

  setKeepAlive(keepAlive: boolean): void {
    if (keepAlive) {
      this.#socket?.ref();
    } else {
      this.#socket?.unref();
    }
  }

  close(): void {
    if (this.descriptor !== CLOSED_DESCRIPTOR) {
      this.#socket?.destroy();
      this.#socket = undefined;
      if (this.#listener !== undefined) {
        listeningPipes.delete(this.#id);
        this.#listener = undefined;
      }
      closeSync(this.descriptor);
      this.descriptor = CLOSED_DESCRIPTOR;
    }
  }
}

// The system calls of wake pipes, through koffi. They are loaded on first use, in each thread.

/** Bindings of the C functions for wake pipes. A result of -1 means a failure. */
export interface NativeCalls {
  mkfifo(path: string, mode: number): number;
  fcntl(descriptor: number, command: number, argument: number): number;
  read(descriptor: number, target: Uint8Array, length: number): number;
  write(descriptor: number, source: Uint8Array, length: number): number;
  ppoll(descriptors: Int32Array, count: number, timespec: Int32Array, signalMask: null): number;
  yieldCpu(): number;
  readonly eventLoop: EventLoop;
}

let loaded: NativeCalls | Error | undefined;

/** Loads the bindings. @returns undefined except in Node on 64-bit Linux. */
function nativeCalls(): NativeCalls | undefined {
  const loop = eventLoop();
  loaded ??= loop && bindKoffi((koffi: Koffi<number>) => bind(koffi, loop));
  return loaded instanceof Error ? undefined : loaded;
}

function bind(koffi: Koffi<number>, loop: EventLoop): NativeCalls {
  const library = koffi.load(null);
  return {
    mkfifo: library.func('int mkfifo(const char *, uint32_t)'),
    fcntl: library.func('int fcntl(int, int, int)'),
    read: library.func('int read(int, void *, size_t)'),
    write: library.func('int write(int, void *, size_t)'),
    ppoll: library.func('int ppoll(void *, size_t, void *, void *)'),
    yieldCpu: library.func('int sched_yield()'),
    eventLoop: loop,
  };
}
