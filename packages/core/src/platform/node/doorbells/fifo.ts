// SPDX-License-Identifier: Apache-2.0
/** An open FIFO, as either end of a doorbell. */
import { closeSync, constants, fstatSync, openSync } from 'node:fs';
import { Socket } from 'node:net';
import type { BellPush, Doorbell } from '../../ports.ts';
import type { NativeCalls } from './native-calls.ts';

/** Every writer is also a reader. So opening never blocks, and writing never raises SIGPIPE. */
const OPEN_FLAGS = constants.O_RDWR | constants.O_NONBLOCK | constants.O_NOFOLLOW | constants.O_NOCTTY;
const F_DUPFD_CLOEXEC = 1030;
const CLOSED = -1;
/** The content means nothing. */
const BYTES = new Uint8Array(1024);

export class Fifo implements Doorbell, BellPush {
  descriptor: number;
  readonly #native: NativeCalls;
  #socket: Socket | undefined;

  private constructor(descriptor: number, native: NativeCalls) {
    this.descriptor = descriptor;
    this.#native = native;
  }

  /** Another user may have put a link or a file there. Nothing is ever written to those. */
  static open(path: string, native: NativeCalls): Fifo | undefined {
    let descriptor: number;
    try {
      descriptor = openSync(path, OPEN_FLAGS);
    } catch {
      return undefined; // the caller does without, whatever the reason
    }
    if (fstatSync(descriptor).isFIFO()) {
      return new Fifo(descriptor, native);
    }
    closeSync(descriptor);
    return undefined;
  }

  /** A write fails only if the FIFO is full, and then the sleeper wakes anyway. */
  ring(): void {
    this.#native.write(this.descriptor, BYTES, 1);
  }

  drain(): void {
    this.#native.read(this.descriptor, BYTES, BYTES.length);
  }

  listen(listener: () => void): void {
    // A worker thread closes both its sockets and its files when it ends. So they must not share a descriptor.
    const fd = this.#native.fcntl(this.descriptor, F_DUPFD_CLOEXEC, 0);
    const callback = (): boolean => {
      listener();
      return true;
    };
    const options = { fd, readable: true, writable: false, onread: { buffer: BYTES, callback } };
    this.#socket = new Socket(options).resume().unref();
  }

  holdProcess(isHeld: boolean): void {
    if (isHeld) {
      this.#socket?.ref();
    } else {
      this.#socket?.unref();
    }
  }

  close(): void {
    if (this.descriptor !== CLOSED) {
      this.#socket?.destroy();
      this.#socket = undefined;
      closeSync(this.descriptor);
      this.descriptor = CLOSED;
    }
  }
}
