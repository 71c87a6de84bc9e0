// SPDX-License-Identifier: Apache-2.0
/**
 * Waits until a datagram arrives at a socket of this thread, and reports which sockets have one. Only sockets that the
 * thread reads from are watched, because an unread datagram would end every wait immediately.
 *
 * @hot
 */

import { realTime } from '@aeron/base/internal';
import { NS_PER_SECOND } from '../../time-units.ts';
import { EPOLL_CTL_ADD, EPOLLIN, type NativeSockets, POLLIN, systemCallError } from '../native/native-sockets.ts';
import { NativeBlock } from './native-block.ts';

/** EPOLL_CLOEXEC */
const CLOSE_ON_EXEC = 0x80000;
/** Offsets in the native block, which holds a `struct pollfd`, a `struct timespec` and a `struct epoll_event`. */
const POLL_DESCRIPTOR_OFFSET = 0;
const POLL_EVENTS_OFFSET = 4;
const TIMEOUT_OFFSET = 8;
const EPOLL_EVENT_OFFSET = 24;
const BLOCK_LENGTH = 40;
const TIMEOUT_LENGTH = 16;

/** `struct epoll_event` is packed on x64 only. */
const EVENT_DATA_OFFSET = process.arch === 'x64' ? 4 : 8;
const EVENT_LENGTH = EVENT_DATA_OFFSET + 8;
/** The most sockets that one `epoll_wait` reports. If more are ready, successive calls report them round-robin. */
const EVENTS_PER_SCAN = 1024;
/** Up to this many sockets, reading each one directly costs no more than an `epoll_wait` call. */
const DIRECT_POLL_MAX_SOCKETS = 3;
const SLOW_YIELD_MS = 1.5;
const YIELD_BACKOFF_MS = 200;
/** Scan numbers wrap around at this mask, so that V8 can store them as small integers. */
const SCAN_MASK = 0x3fffffff;

const { floor } = Math;

/**
 * The state of one watched socket. A scan is one numbered `epoll_wait` call. `usedScan` is the last scan that `isEmpty`
 * consulted for this socket. `readyScan` is the last scan that reported the socket as readable.
 */
export interface SocketWatch {
  usedScan: number;
  readyScan: number;
  readonly onReadable: (() => void) | undefined;
}

export class SocketSelector {
  /** Set when a wait found no readable socket, so that the next `scan` can skip its system call. */
  isIdle = false;
  readonly #native: NativeSockets;
  readonly #block: NativeBlock;
  readonly #timeout: Uint8Array;
  readonly #events: NativeBlock;
  /** The watched sockets, by descriptor. */
  readonly #watches = new Map<number, SocketWatch>();
  #epoll: number;
  #borrowerCount = 0;
  #scanNumber = 0;
  #isScanStale = true;
  #hasWaited = false;
  /** Whether the thread calls `scan`. If so, it already polls only the sockets that are readable. */
  #isScanCalledByThread = false;
  #nextYieldMs = 0;

  constructor(native: NativeSockets) {
    this.#native = native;
    this.#block = new NativeBlock(native, BLOCK_LENGTH);
    this.#timeout = this.#block.bytes.subarray(TIMEOUT_OFFSET, TIMEOUT_OFFSET + TIMEOUT_LENGTH);
    this.#events = new NativeBlock(native, EVENTS_PER_SCAN * EVENT_LENGTH);
    this.#epoll = -1;
  }

  /** @cold */
  add(descriptor: number, onReadable?: () => void): SocketWatch {
    this.#open();
    this.#block.putInt32(EPOLL_EVENT_OFFSET, EPOLLIN);
    this.#block.putWord(EPOLL_EVENT_OFFSET + EVENT_DATA_OFFSET, descriptor);
    if (
      this.#native.epollControl(this.#epoll, EPOLL_CTL_ADD, descriptor, this.#block.address + EPOLL_EVENT_OFFSET) < 0
    ) {
      throw systemCallError('epoll_ctl', this.#native.errno(), `descriptor=${descriptor}`);
    }
    const watch = { usedScan: this.#scanNumber, readyScan: -1, onReadable };
    this.#watches.set(descriptor, watch);
    return watch;
  }

  /** Stops watching a closed socket. The kernel has already removed it from the epoll set. @cold */
  unwatch(descriptor: number): void {
    this.#watches.delete(descriptor);
    this.#closeIfUnused();
  }

  /**
   * Whether reading the socket can be skipped. One `epoll_wait` call checks all sockets. Each socket may use that
   * call's result once, so the result can be one duty cycle old. A stale result is safe only in a thread that sleeps in
   * `wait`, because there a missed datagram ends that sleep immediately.
   */
  isEmpty(watch: SocketWatch): boolean {
    if (this.#isScanCalledByThread || !this.#hasWaited || this.#watches.size <= DIRECT_POLL_MAX_SOCKETS) {
      return false;
    }
    if (this.#isScanStale || watch.usedScan === this.#scanNumber) {
      this.#runScan();
    }
    watch.usedScan = this.#scanNumber;
    return watch.readyScan !== this.#scanNumber;
  }

  /** Calls `onReadable` for each socket that has a datagram. */
  readonly scan = (): void => {
    this.#isScanCalledByThread = true;
    if (this.isIdle) {
      this.isIdle = false;
    } else if (this.#watches.size > 0) {
      this.#runScan();
    }
  };

  /**
   * Invalidates the result of the last `epoll_wait` call. Call this method before each sleep.
   *
   * @returns a descriptor that is readable while any socket is readable; -1 if there are no sockets.
   */
  prepareWait(): number {
    this.#hasWaited = true;
    this.#isScanStale = true;
    return this.#epoll;
  }

  /** Blocks until a datagram or a signal arrives, or the timeout expires. A timeout of 0 only yields the CPU. */
  wait(timeoutNs: number): void {
    this.prepareWait();
    if (timeoutNs === 0) {
      this.#yield();
      return;
    }
    const block = this.#block;
    const seconds = floor(timeoutNs / NS_PER_SECOND);
    block.putWord(TIMEOUT_OFFSET, seconds);
    block.putWord(TIMEOUT_OFFSET + 8, timeoutNs - seconds * NS_PER_SECOND);
    this.#native.ppoll(block.bytes, this.#epoll < 0 ? 0 : 1, this.#timeout, null);
  }

  /** Keeps the descriptor open for an event loop, until the returned function is called. @cold */
  lend(watch: (descriptor: number) => () => void): () => void {
    const stop = watch(this.#open());
    this.#borrowerCount++;
    return () => {
      stop();
      this.#borrowerCount--;
      this.#closeIfUnused();
    };
  }

  /** @cold */
  #closeIfUnused(): void {
    if (this.#epoll >= 0 && this.#watches.size === 0 && this.#borrowerCount === 0) {
      this.#native.close(this.#epoll);
      this.#epoll = -1;
    }
  }

  /**
   * Yields the CPU. On a machine with too few cores, the thread that will send the next datagram may be waiting for
   * this core. But the core may go to a spinning thread instead, which keeps the core for a whole time slice. So after
   * a slow yield, this method does not yield again for a while.
   */
  #yield(): void {
    const startMs = realTime.nowMs();
    if (startMs < this.#nextYieldMs) {
      return;
    }
    this.#native.schedYield();
    if (realTime.nowMs() - startMs > SLOW_YIELD_MS) {
      this.#nextYieldMs = startMs + YIELD_BACKOFF_MS;
    }
  }

  #runScan(): void {
    this.#scanNumber = (this.#scanNumber + 1) & SCAN_MASK;
    this.#isScanStale = false;
    const count = this.#native.epollWait(this.#epoll, this.#events.bytes, EVENTS_PER_SCAN, 0);
    for (let i = 0; i < count; i++) {
      const watch = this.#watches.get(this.#events.view.getInt32(i * EVENT_LENGTH + EVENT_DATA_OFFSET, true));
      if (watch !== undefined) {
        watch.readyScan = this.#scanNumber;
        watch.onReadable?.();
      }
    }
  }

  /** @returns a descriptor that is readable while any socket is. @cold */
  #open(): number {
    if (this.#epoll >= 0) {
      return this.#epoll;
    }
    this.#epoll = this.#native.epollCreate(CLOSE_ON_EXEC);
    if (this.#epoll < 0) {
      throw systemCallError('epoll_create1', this.#native.errno(), 'too many open files');
    }
    this.#block.putInt32(POLL_DESCRIPTOR_OFFSET, this.#epoll);
    this.#block.putInt32(POLL_EVENTS_OFFSET, POLLIN);
    return this.#epoll;
  }
}
