// SPDX-License-Identifier: Apache-2.0
/** Runs sessions: work that takes many conductor duty cycles. A failed session is closed without affecting others. */
import type { ErrorHandler } from '@aeron/core';
import { isAeronError, type Job, type Task, toError, until } from '@aeron/core/internal';

export interface Session {
  /** Runs one step of the session. If it throws, the session has failed. @returns the work count. */
  doWork(nowNs: number): number;
  /** Whether nothing is left to do. The session is then closed and removed. */
  readonly isDone: boolean;
  /** Whether the conductor may sleep: new work for this session either wakes the conductor or can wait 100 ms. */
  readonly isDormant?: boolean;
  /** Reports the failure to the client that waits for the session. `close` is called afterwards. */
  fail?(error: Error): void;
  /** Releases everything that the session holds. Called once. */
  close(): void;
}

export class Sessions {
  /** The job that runs the sessions. It is set once the conductor exists. */
  job: Job | undefined;
  readonly #sessions: Session[] = [];
  readonly #onError: ErrorHandler;
  #hasSyncPermit = true;

  /** @param onError receives the errors that sessions throw. */
  constructor(onError: ErrorHandler) {
    this.#onError = onError;
  }

  get areAllDormant(): boolean {
    return this.#sessions.every((session) => session.isDormant === true);
  }

  add(session: Session): void {
    this.#sessions.push(session);
    this.job?.wake();
  }

  /**
   * Acquires the permit to block the thread for up to two file syncs. There is only one permit per duty cycle, so that
   * a slow disk can't starve other agents.
   */
  tryAcquireSyncPermit(): boolean {
    const wasPermitAvailable = this.#hasSyncPermit;
    this.#hasSyncPermit = false;
    return wasPermitAvailable;
  }

  *acquireSyncPermit(): Task<void> {
    yield* until('AWAIT_SYNC_TURN', () => this.tryAcquireSyncPermit() || undefined);
  }

  /** Runs a task as a session. If the archive closes first, neither callback is called. */
  run(task: Task<void>, onDone: () => void, fail: (error: Error) => void): void {
    const session = {
      isDone: false,
      doWork: (): number => {
        session.isDone = task.next().done === true;
        if (session.isDone) {
          onDone();
        }
        return Number(session.isDone);
      },
      fail,
      close: () => undefined,
    };
    this.add(session);
  }

  doWork(nowNs: number): number {
    this.#hasSyncPermit = true;
    let workCount = 0;
    // Iterate backwards, because sessions are added and removed during the loop.
    for (let i = this.#sessions.length - 1; i >= 0; i--) {
      const session = this.#sessions[i] as Session;
      let hasFailed = false;
      try {
        workCount += session.doWork(nowNs);
      } catch (thrown) {
        hasFailed = true;
        this.#reportError(thrown);
        this.#runSafely(() => session.fail?.(toError(thrown)));
      }
      if (hasFailed || session.isDone) {
        this.#sessions.splice(i, 1);
        this.#runSafely(() => session.close());
      }
    }
    return workCount;
  }

  /** Closes all sessions, newest first, because a closing session may notify an older one. */
  closeAll(): void {
    for (const session of this.#sessions.splice(0).reverse()) {
      this.#runSafely(() => session.close());
    }
  }

  #runSafely(step: () => void): void {
    try {
      step();
    } catch (thrown) {
      this.#reportError(thrown);
    }
  }

  /** Reports a session's error. Rethrows an AgentTerminationError, which must stop the whole archive. */
  #reportError(thrown: unknown): void {
    if (isAeronError(thrown, 'TERMINATED')) {
      throw thrown;
    }
    this.#onError(toError(thrown));
  }
}
