// SPDX-License-Identifier: Apache-2.0
/**
 * Reads events in batches. The client names the position each time, so a failover can cause neither gaps nor repeats.
 */
import { CallError } from '../wire/call-error.ts';
import {
  CURSOR,
  checkpointText,
  type EncodedEvent,
  type EventPlace,
  endingWith,
  isCount,
  isName,
  NAME_RULE,
  parseCheckpoint,
  READ_EVENTS,
  type ServiceStatus,
  STATUS,
} from '../wire/envelope.ts';
import { type CallOptions, type Calls, invalid } from './calls.ts';

const WITHOUT_END = Number.POSITIVE_INFINITY;

/** The start position of a loop over events. */
export interface EventOptions {
  /**
   * The cluster stores the position of this consumer, after the events whose loop body has ended. The next loop with
   * the name goes on there. After a crash, events of the last two batches can come again.
   */
  readonly name?: string | undefined;
  /**
   * The `checkpoint` of the last event that was handled, `oldest` or `now`. Default: the stored position of `name`,
   * `oldest` for a new name, and `now` without a name. `{ position }` begins at that event of the present history,
   * so it is not for a position that was stored.
   */
  readonly from?: string | { readonly position: number } | undefined;
  /** The loop rejects with its reason when it fires. */
  readonly signal?: AbortSignal | undefined;
}

interface AnyEvent {
  readonly position: number;
  readonly checkpoint: string;
  readonly name: string;
  readonly timeMs: number;
  readonly data: unknown;
}

interface Start {
  readonly place: EventPlace;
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
  /** Keyed by position and fingerprint. */
  readonly #reads = new Map<string, SharedRead>();

  constructor(calls: Calls, batchLength: number) {
    this.#calls = calls;
    this.#batchLength = batchLength;
  }

  async *events({ name, from, signal }: EventOptions = {}): AsyncGenerator<AnyEvent, void> {
    if (name !== undefined && !isName(name)) {
      throw invalid(`the name of a consumer must have ${NAME_RULE}: name=${name}`);
    }
    let place: EventPlace = [0];
    /** Undefined while there is nothing to store. */
    let storedPosition: number | undefined;
    let storing: Promise<unknown> | undefined;
    try {
      const start = await this.#start(name, from, signal);
      place = start.place;
      storedPosition = name === undefined ? undefined : place[0];
      for (let ready = start.batch; ; ready = undefined) {
        const [batch] = await Promise.all([ready ?? this.#read(place, signal), storing]);
        for (const [position, fingerprint, eventName, timeMs, data] of batch) {
          signal?.throwIfAborted();
          yield { position, checkpoint: checkpointText(position + 1, fingerprint), name: eventName, timeMs, data };
          place = [position + 1, fingerprint];
        }
        storing = name === undefined ? undefined : this.#store(name, place, { signal, timeoutMs: WITHOUT_END });
      }
    } catch (error) {
      signal?.throwIfAborted();
      if (!isClosed(error)) {
        throw error;
      }
    } finally {
      if (name !== undefined && place[0] > (storedPosition ?? place[0])) {
        await this.#store(name, place, {}).catch((error) => (isClosed(error) ? undefined : Promise.reject(error)));
      }
    }
  }

  async #start(name: string | undefined, from: EventOptions['from'], signal: AbortSignal | undefined): Promise<Start> {
    const wait = { signal, timeoutMs: WITHOUT_END };
    if (name !== undefined && from === undefined) {
      const stored = (await this.#store(name, [null], wait)) as EventPlace | null;
      if (stored !== null) {
        return { place: stored };
      }
      const start = await this.#start(name, 'oldest', signal);
      await this.#store(name, start.place, wait);
      return start;
    }
    const given = parseCheckpoint(from);
    if (given !== undefined) {
      return { place: given };
    }
    const position = typeof from === 'object' ? from?.position : undefined;
    if (from !== undefined && from !== 'now' && from !== 'oldest' && !isCount(position)) {
      const reason = 'A number alone is refused, because a restored cluster uses positions again';
      throw invalid(`expected the checkpoint of an event, "oldest", "now" or { position }: from=${from}. ${reason}`);
    }
    const status = (await this.#calls.ask((id) => [STATUS, id], 'events', wait)) as ServiceStatus;
    const end = parseCheckpoint(status.checkpoint) as EventPlace;
    if (from === 'oldest') {
      // In a full log, each new event drops the oldest one. So only the service can tell which one that is.
      const read = this.#calls.ask((id) => [READ_EVENTS, id, null, this.#batchLength], 'events', wait);
      const batch = (await read) as readonly EncodedEvent[];
      return batch[0] === undefined ? { place: end } : { place: [batch[0][0]], batch };
    }
    // A read that waits needs a fingerprint, because the cluster may be restored meanwhile.
    return { place: position === undefined || position === end[0] ? end : [position] };
  }

  #store(name: string, [position, fingerprint]: EventPlace | [null], wait: CallOptions): Promise<unknown> {
    return this.#calls.ask((id) => endingWith([CURSOR, id, name, position], fingerprint), 'events', wait);
  }

  #read(place: EventPlace, signal: AbortSignal | undefined): Promise<readonly EncodedEvent[]> {
    const key = place.join();
    const shared = this.#reads.get(key) ?? this.#beginRead(key, place);
    shared.loopCount++;
    return new Promise((resolve, reject) => {
      const onAbort = (): void => {
        reject(signal?.reason);
        if (--shared.loopCount === 0) {
          this.#endRead(key, shared);
          shared.abort.abort();
        }
      };
      signal?.addEventListener('abort', onAbort, { once: true });
      if (signal?.aborted) {
        onAbort();
      }
      const ended = shared.batch.finally(() => {
        signal?.removeEventListener('abort', onAbort);
        this.#endRead(key, shared);
      });
      ended.then((batch) => resolve(batch as EncodedEvent[]), reject);
    });
  }

  #beginRead(key: string, [position, fingerprint]: EventPlace): SharedRead {
    const abort = new AbortController();
    const wait = { signal: abort.signal, timeoutMs: WITHOUT_END };
    const batch = this.#calls.ask(
      (id) => endingWith([READ_EVENTS, id, position, this.#batchLength], fingerprint),
      'events',
      wait,
    );
    const shared = { batch, abort, loopCount: 0 };
    this.#reads.set(key, shared);
    return shared;
  }

  #endRead(key: string, shared: SharedRead): void {
    if (this.#reads.get(key) === shared) {
      this.#reads.delete(key);
    }
  }
}

function isClosed(error: unknown): boolean {
  return error instanceof CallError && error.code === 'CLOSED';
}
