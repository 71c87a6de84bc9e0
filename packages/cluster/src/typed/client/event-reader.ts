// SPDX-License-Identifier: Apache-2.0
/**
 * Reads events in batches. The client names the position each time, so a failover can cause neither gaps nor repeats.
 */
import { CallError } from '../wire/call-error.ts';
import {
  CURSOR,
  type EncodedEvent,
  isCount,
  isName,
  NAME_RULE,
  READ_EVENTS,
  type ServiceStatus,
  STATUS,
} from '../wire/envelope.ts';
import { type Calls, invalid } from './calls.ts';

const WITHOUT_END = Number.POSITIVE_INFINITY;

/** The start position of a loop over events. */
export interface EventOptions {
  /**
   * The cluster stores the position of this consumer, after the events whose loop body has ended. The next loop with
   * the name goes on there. After a crash, events of the last two batches can come again.
   */
  readonly name?: string | undefined;
  /** Default: the stored position of `name`, `oldest` for a new name, and `now` without a name. */
  readonly from?: number | 'oldest' | 'now' | undefined;
  /** The loop rejects with its reason when it fires. */
  readonly signal?: AbortSignal | undefined;
}

interface AnyEvent {
  readonly position: number;
  readonly name: string;
  readonly timeMs: number;
  readonly data: unknown;
}

interface Start {
  readonly position: number;
  /** The events from there on, if they were read already. */
  readonly batch?: readonly EncodedEvent[] | undefined;
}

/** The service keeps one waiting request for each session, so loops at the same position share it. */
interface SharedRead {
  readonly batch: Promise<unknown>;
  readonly abort: AbortController;
  loopCount: number;
}

export class EventReader {
  readonly #calls: Calls;
  readonly #batchLength: number;
  /** Keyed by position. */
  readonly #reads = new Map<number, SharedRead>();

  constructor(calls: Calls, batchLength: number) {
    this.#calls = calls;
    this.#batchLength = batchLength;
  }

  async *events({ name, from, signal }: EventOptions = {}): AsyncGenerator<AnyEvent, void> {
    if (name !== undefined && !isName(name)) {
      throw invalid(`the name of a consumer must have ${NAME_RULE}: name=${name}`);
    }
    let position = 0;
    /** Undefined while there is nothing to store. */
    let storedPosition: number | undefined;
    let storing: Promise<unknown> | undefined;
    try {
      const start = await this.#start(name, from, signal);
      position = start.position;
      storedPosition = name === undefined ? undefined : position;
      for (let ready = start.batch; ; ready = undefined) {
        const [batch] = await Promise.all([ready ?? this.#read(position, signal), storing]);
        for (const [, eventName, timeMs, data] of batch) {
          signal?.throwIfAborted();
          yield { position, name: eventName, timeMs, data };
          position++;
        }
        storing = name === undefined ? undefined : this.#store(name, position, { signal, timeoutMs: WITHOUT_END });
      }
    } catch (error) {
      signal?.throwIfAborted();
      if (!isClosed(error)) {
        throw error;
      }
    } finally {
      if (name !== undefined && position > (storedPosition ?? position)) {
        await this.#store(name, position, {}).catch((error) => (isClosed(error) ? undefined : Promise.reject(error)));
      }
    }
  }

  async #start(name: string | undefined, from: EventOptions['from'], signal: AbortSignal | undefined): Promise<Start> {
    const wait = { signal, timeoutMs: WITHOUT_END };
    if (name !== undefined && from === undefined) {
      const stored = (await this.#store(name, null, wait)) as number | null;
      if (stored !== null) {
        return { position: stored };
      }
      const start = await this.#start(name, 'oldest', signal);
      await this.#store(name, start.position, wait);
      return start;
    }
    if (from === 'oldest') {
      const { firstEventPosition } = (await this.#calls.ask((id) => [STATUS, id], 'events', wait)) as ServiceStatus;
      // In a full log, each new event drops the oldest one. So only the service can tell which one that is.
      const read = this.#calls.ask((id) => [READ_EVENTS, id, null, this.#batchLength], 'events', wait);
      const batch = (await read) as readonly EncodedEvent[];
      return batch[0] === undefined ? { position: firstEventPosition } : { position: batch[0][0], batch };
    }
    if (from === undefined || from === 'now') {
      const status = (await this.#calls.ask((id) => [STATUS, id], 'events', wait)) as ServiceStatus;
      return { position: status.nextEventPosition };
    }
    if (!isCount(from)) {
      throw invalid(`expected a position, "oldest" or "now": from=${from}`);
    }
    return { position: from };
  }

  #store(name: string, position: number | null, wait: Parameters<Calls['ask']>[2]): Promise<unknown> {
    return this.#calls.ask((id) => [CURSOR, id, name, position], 'events', wait);
  }

  #read(position: number, signal: AbortSignal | undefined): Promise<readonly EncodedEvent[]> {
    const shared = this.#reads.get(position) ?? this.#beginRead(position);
    shared.loopCount++;
    return new Promise((resolve, reject) => {
      const onAbort = (): void => {
        reject(signal?.reason);
        if (--shared.loopCount === 0) {
          this.#endRead(position, shared);
          shared.abort.abort();
        }
      };
      signal?.addEventListener('abort', onAbort, { once: true });
      if (signal?.aborted) {
        onAbort();
      }
      const ended = shared.batch.finally(() => {
        signal?.removeEventListener('abort', onAbort);
        this.#endRead(position, shared);
      });
      ended.then((batch) => resolve(batch as EncodedEvent[]), reject);
    });
  }

  #beginRead(position: number): SharedRead {
    const abort = new AbortController();
    const wait = { signal: abort.signal, timeoutMs: WITHOUT_END };
    const batch = this.#calls.ask((id) => [READ_EVENTS, id, position, this.#batchLength], 'events', wait);
    const shared = { batch, abort, loopCount: 0 };
    this.#reads.set(position, shared);
    return shared;
  }

  #endRead(position: number, shared: SharedRead): void {
    if (this.#reads.get(position) === shared) {
      this.#reads.delete(position);
    }
  }
}

function isClosed(error: unknown): boolean {
  return error instanceof CallError && error.code === 'CLOSED';
}
