// SPDX-License-Identifier: Apache-2.0
/** Doorbells as FIFOs. The sleeper holds a lock on its FIFO, which the kernel releases however the sleeper ends. */

import { chmodSync, statSync } from 'node:fs';
import type { BellPush, Doorbell, Doorbells, WaitResult } from '../../ports.ts';
import { NS_PER_SECOND } from '../../time-units.ts';
import { POLLIN } from '../datagram/batch/linux-constants.ts';
import { type FileAccess, modesFor } from '../file-access.ts';
import { tryLock } from '../file-lock.ts';
import { Fifo } from './fifo.ts';
import { type NativeCalls, nativeCalls } from './native-calls.ts';

const WRITE_BITS = 0o222;
/** Word indexes of three `struct pollfd`. The upper half of the second word holds the result. */
const BELL = 0;
const SOCKETS = 2;
const EVENT_LOOP = 4;
/** `ppoll` ignores it. */
const NO_DESCRIPTOR = -1;

/** Sockets that the event loop does not know. */
export interface PolledSockets {
  /** @returns a descriptor that is readable while one of them is; negative if there are none. */
  prepareWait(): number;
  /** Set after a wait: whether none of them is readable. */
  isQuiet: boolean;
}

export function nodeDoorbells(sockets: PolledSockets | undefined, access?: FileAccess): Doorbells | undefined {
  const native = nativeCalls();
  return native && new NodeDoorbells(native, sockets, access);
}

class NodeDoorbells implements Doorbells {
  readonly fallbackIntervalMs = 1000;
  readonly #native: NativeCalls;
  readonly #sockets: PolledSockets | undefined;
  readonly #access: FileAccess | undefined;
  readonly #polled: Int32Array;
  readonly #timespec = new Int32Array(4);

  constructor(native: NativeCalls, sockets: PolledSockets | undefined, access: FileAccess | undefined) {
    this.#native = native;
    this.#access = access;
    this.#sockets = sockets;
    this.#polled = Int32Array.of(NO_DESCRIPTOR, POLLIN, NO_DESCRIPTOR, POLLIN, native.eventLoopDescriptor, POLLIN);
  }

  create(path: string): boolean {
    const { file, ignoresUmask } = modesFor(path, this.#access);
    if (this.#native.mkfifo(path, file & WRITE_BITS) !== 0) {
      return false;
    }
    // Only writers may read, because a reader can take a ring away from the sleeper.
    const writers = (ignoresUmask ? file : statSync(path).mode) & WRITE_BITS;
    chmodSync(path, writers | (writers << 1));
    return true;
  }

  claim(path: string): Doorbell | undefined {
    const fifo = Fifo.open(path, this.#native);
    if (fifo === undefined || tryLock(fifo.descriptor) === 'locked') {
      return fifo;
    }
    fifo.close();
    return undefined;
  }

  open(path: string): BellPush | undefined {
    return Fifo.open(path, this.#native);
  }

  yieldCore(): void {
    this.#native.yieldCore();
  }

  readonly wait = (doorbell: Doorbell | undefined, timeoutNs: number): WaitResult => {
    const fifo = doorbell as Fifo | undefined;
    const polled = this.#polled;
    polled[BELL] = fifo?.descriptor ?? NO_DESCRIPTOR;
    polled[SOCKETS] = this.#sockets?.prepareWait() ?? NO_DESCRIPTOR;
    this.#timespec[0] = timeoutNs / NS_PER_SECOND;
    this.#timespec[2] = timeoutNs % NS_PER_SECOND;
    const count = this.#native.ppoll(polled, 3, this.#timespec, null);
    if (this.#sockets !== undefined) {
      this.#sockets.isQuiet = count >= 0 && polled[SOCKETS + 1] === POLLIN;
    }
    if (count <= 0) {
      return count === 0 ? 'timeout' : 'event-loop'; // the event loop delivers the signal that has interrupted the call
    }
    if (polled[BELL + 1] !== POLLIN) {
      fifo?.drain();
    }
    return polled[EVENT_LOOP + 1] === POLLIN ? 'woken' : 'event-loop';
  };
}
