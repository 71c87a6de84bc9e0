// SPDX-License-Identifier: Apache-2.0
/** Fake threads. The test triggers their messages, errors and exits. */
import type { ThreadHandle, Threads } from '../platform/platform.ts';
import type { MessageFromWorker } from '../threads/thread-messages.ts';

export class FakeThread implements ThreadHandle {
  readonly name: string;
  readonly data: unknown;
  readonly exited: Promise<number>;
  /** Messages that the thread was sent. */
  readonly posted: unknown[] = [];
  keepsProcessAlive = true;
  isTerminated = false;
  /** Makes the thread send a message. */
  emit: (message: MessageFromWorker) => void = () => undefined;
  /** Makes the thread throw an uncaught error. */
  throwError: (error: Error) => void = () => undefined;
  exit: (exitCode: number) => void = () => undefined;

  constructor(name: string, data: unknown) {
    this.name = name;
    this.data = data;
    this.exited = new Promise((resolve) => {
      this.exit = resolve;
    });
  }

  post(message: unknown): void {
    this.posted.push(message);
  }

  onMessage(listener: (message: unknown) => void): void {
    this.emit = listener;
  }

  onError(listener: (error: Error) => void): void {
    this.throwError = listener;
  }

  setKeepAlive(keepAlive: boolean): void {
    this.keepsProcessAlive = keepAlive;
  }

  async terminate(): Promise<void> {
    this.isTerminated = true;
    this.exit(1);
  }
}

/** A threads API whose `spawn` returns a FakeThread instead of starting a real thread. */
export class FakeThreads implements Threads {
  readonly mayBlock = true;
  readonly spawned: FakeThread[] = [];
  /** While this is set, `spawn` throws it. */
  spawnError: Error | undefined;

  spawn(name: string, _module: string, data: unknown): FakeThread {
    if (this.spawnError !== undefined) {
      throw this.spawnError;
    }
    const thread = new FakeThread(name, data);
    this.spawned.push(thread);
    return thread;
  }

  park(): void {}
}
