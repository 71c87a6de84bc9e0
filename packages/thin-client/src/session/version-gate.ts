// SPDX-License-Identifier: Apache-2.0
/**
 * Holds a call back until the service version that defines its handler is active. An older handler may give the
 * same input another meaning. See docs/internals/typed-services.md#versions.
 *
 * The active version never falls within one incarnation of a cluster. So the client needs to see it only once.
 */
import { INT32_MAX, onAbort } from '@aeron/base/internal';
import { CallError } from '@aeron/service-protocol/internal';
import type { CallTransport } from './call-transport.ts';

/**
 * How long a client's calls wait for an activation. That is enough for members that have just started. After it, such
 * calls fail at once, so that they don't delay the other calls during a long rolling upgrade.
 */
const MAX_WAIT_MS = 5000;
const POLL_INTERVAL_MS = 100;

/** A call of a handler. `version` is the service version that last defined the handler, in the caller's code. */
export interface GatedCall {
  readonly name: string;
  readonly version: number;
  readonly timeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

interface Waiter extends GatedCall {
  /** Lets the call continue, or fails it. */
  end(error?: unknown): void;
}

export class VersionGate {
  readonly #transport: CallTransport;
  readonly #askVersion: (signal: AbortSignal) => Promise<number>;
  /** In the order of the calls. */
  readonly #waiters = new Set<Waiter>();
  /** The active version is at least this one. No handler runs before the first version. */
  #version = 1;
  #incarnationId: string | undefined;
  #waitEndMs: number | undefined;
  /** Set while `#serve` runs. It aborts the question once no call waits for the answer. */
  #serving: AbortController | undefined;

  /** @param askVersion returns the active version. It has no timeout of its own. */
  constructor(transport: CallTransport, askVersion: (signal: AbortSignal) => Promise<number>) {
    this.#transport = transport;
    this.#askVersion = askVersion;
    if (transport.isStandby) {
      // The next session may be with a standby that lags further.
      transport.onSessionLost(() => {
        this.#version = 1;
      });
    }
  }

  /** Whether a call can be sent now. It can't while earlier calls wait, because calls keep their order. */
  isOpenFor(version: number): boolean {
    return this.#serving === undefined && this.isActive(version);
  }

  /** Resolves when the call is next. @throws CallError with the outcome `not-applied`. */
  wait(call: GatedCall): Promise<void> {
    const { name, timeoutMs, signal } = call;
    if (signal?.aborted) {
      return Promise.reject(abortedError(call));
    }
    return new Promise((resolve, reject) => {
      const waiter: Waiter = {
        ...call,
        end: (error) => {
          this.#waiters.delete(waiter);
          cancelTimer?.();
          removeListener();
          if (error === undefined) {
            return resolve();
          }
          reject(error);
          if (this.#waiters.size === 0) {
            this.#serving?.abort();
          }
        },
      };
      const onTimeout = (): void => {
        const text = `${name}: timed out waiting for the active service version: version=${call.version} timeoutMs=${timeoutMs}${this.#transport.describeStall?.() ?? ''}`;
        waiter.end(notApplied('TIMEOUT', text));
      };
      const cancelTimer = timeoutMs <= INT32_MAX ? this.#transport.host.after(timeoutMs, onTimeout) : undefined;
      const removeListener = onAbort(signal, () => waiter.end(abortedError(call)));
      this.#waiters.add(waiter);
      if (this.#serving === undefined) {
        void this.#serve();
      }
    });
  }

  isActive(version: number): boolean {
    return version <= 1 || (version <= this.#version && this.#incarnationId === this.#transport.incarnationId());
  }

  async #serve(): Promise<void> {
    const { host } = this.#transport;
    while (this.#waiters.size > 0) {
      this.#serving = new AbortController();
      const { signal } = this.#serving;
      // A later call may have been made after an activation that the answer does not show yet.
      const asking = new Set(this.#waiters);
      try {
        if (![...asking].every(({ version }) => this.isActive(version))) {
          this.#learn(await this.#askVersion(signal));
        }
      } catch (error) {
        for (const waiter of signal.aborted ? [] : asking) {
          waiter.end(error);
        }
      }
      const mustWait = this.#endWaits(asking);
      // The released calls continue in microtasks, which no new call may overtake.
      await (mustWait ? new Promise<void>((resolve) => host.after(POLL_INTERVAL_MS, resolve, true)) : undefined);
    }
    this.#serving = undefined;
  }

  #learn(version: number): void {
    this.#waitEndMs = version === this.#version ? this.#waitEndMs : undefined;
    this.#version = version;
    this.#incarnationId = this.#transport.incarnationId();
  }

  /** Releases or fails the calls in their order. @returns whether the next one waits for an activation. */
  #endWaits(asked: ReadonlySet<Waiter>): boolean {
    const nowMs = this.#transport.host.nowMs();
    for (const waiter of this.#waiters) {
      if (this.isActive(waiter.version)) {
        waiter.end();
      } else if (!asked.has(waiter)) {
        return false;
      } else {
        this.#waitEndMs ??= nowMs + MAX_WAIT_MS;
        if (nowMs < this.#waitEndMs) {
          return true;
        }
        const details = `version=${waiter.version} activeVersion=${this.#version}`;
        const text = `${waiter.name}: the service version that this call was written for is not active yet: ${details}`;
        waiter.end(notApplied('NOT_READY', text));
      }
    }
    return false;
  }
}

function notApplied(code: string, text: string): CallError {
  return new CallError(code, text, { outcome: 'not-applied' });
}

function abortedError({ name, signal }: GatedCall): CallError {
  return new CallError('ABORTED', `${name}: the call was aborted`, { outcome: 'not-applied', cause: signal?.reason });
}
