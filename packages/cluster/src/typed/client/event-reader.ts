// SPDX-License-Identifier: Apache-2.0
/**
 * Reads events in batches. The client names the position each time, so a failover can cause neither gaps nor repeats.
 */
import { CallError } from '../wire/call-error.ts';
import {
  CURSOR,
  checkpointText,
  decodeBatch,
  decodePlace,
  type EventBatch,
  type EventPlace,
  isCount,
  isName,
  MAX_FILTER_COUNT,
  NAME_RULE,
  parseCheckpoint,
  READ_EVENTS,
  type ServiceStatus,
  STATUS,
} from '../wire/envelope.ts';
import { type CallOptions, type Calls, invalid } from './calls.ts';

const WITHOUT_END = Number.POSITIVE_INFINITY;

/** Where a loop over events starts, and which it gets. */
export interface EventOptions<Name = string> {
  /**
   * The cluster stores the position of this consumer, after the events whose loop body has ended, and keeps the later
   * events for it. The next loop with the name goes on there. After a crash, events of the last two batches can come again.
   */
  readonly name?: string | undefined;
  /**
   * The `checkpoint` of the last event that was handled, `oldest` or `now`. Default: the stored position of `name`,
   * `oldest` for a new name, and `now` without a name. `{ position }` begins at that event of the present history,
   * so it is not for a position that was stored.
   */
  readonly from?: string | { readonly position: number } | undefined;
  /** Only the events with these names, at most 64. The others are not sent. */
  readonly only?: readonly Name[] | undefined;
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

/** Where a loop stands. */
type Place = EventPlace<number | null>;
/** Only the service can tell which event is the oldest. */
const OLDEST: Place = { position: null };

type Filter = readonly string[] | null;

/** The service keeps one waiting request for each filter of a session, so loops at the same position share it. */
interface SharedRead {
  readonly batch: Promise<EventBatch>;
  readonly abort: AbortController;
  loopCount: number;
}

export class EventReader {
  readonly #calls: Pick<Calls, 'ask'>;
  readonly #names: ReadonlyMap<string, unknown>;
  readonly #batchLength: number;
  /** Keyed by place and filter. */
  readonly #reads = new Map<string, SharedRead>();

  constructor(calls: Pick<Calls, 'ask'>, names: ReadonlyMap<string, unknown>, batchLength: number) {
    this.#names = names;
    this.#calls = calls;
    this.#batchLength = batchLength;
  }

  async *events({ name, from, only, signal }: EventOptions = {}): AsyncGenerator<AnyEvent, void> {
    if (name !== undefined && !isName(name)) {
      throw invalid(`the name of a consumer must have ${NAME_RULE}: name=${name}`);
    }
    const filter = this.#filterOf(only);
    const wait = { signal, timeoutMs: WITHOUT_END };
    let place: Place = OLDEST;
    /** Undefined while there is nothing to store. */
    let storedPosition: number | undefined;
    let storing: Promise<unknown> | undefined;
    try {
      place = await this.#start(name, from, wait);
      // In a full log, each new event drops the oldest one. So only the service can tell which one that is.
      let ready = place.position === null ? await this.#read(place, filter, signal) : undefined;
      place = ready?.start ?? place;
      if (name !== undefined) {
        await this.#store(name, place, wait);
        storedPosition = place.position as number;
      }
      for (; ; ready = undefined) {
        const [{ events, next }]: [EventBatch, unknown] = await Promise.all([
          ready ?? this.#read(place, filter, signal),
          storing,
        ]);
        for (const { position, fingerprint, name: eventName, timeMs, data } of events) {
          signal?.throwIfAborted();
          yield { position, checkpoint: checkpointText(position + 1, fingerprint), name: eventName, timeMs, data };
          place = { position: position + 1, fingerprint };
        }
        place = next;
        storing = name === undefined ? undefined : this.#store(name, place, wait);
      }
    } catch (error) {
      signal?.throwIfAborted();
      if (!isClosed(error)) {
        throw error;
      }
    } finally {
      if (name !== undefined && storedPosition !== undefined && place.position !== storedPosition) {
        await this.#store(name, place, {}).catch((error) => (isClosed(error) ? undefined : Promise.reject(error)));
      }
    }
  }

  #filterOf(only: EventOptions['only']): Filter {
    if (only === undefined) {
      return null;
    }
    if (!Array.isArray(only) || only.length > MAX_FILTER_COUNT || !only.every((name) => this.#names.has(name))) {
      const known = [...this.#names.keys()].join();
      throw invalid(`expected a list of at most ${MAX_FILTER_COUNT} names of events: only=${only} known=${known}`);
    }
    return [...only].sort();
  }

  async #start(name: string | undefined, from: EventOptions['from'], wait: CallOptions): Promise<Place> {
    if (name !== undefined && from === undefined) {
      const stored = await this.#store(name, OLDEST, wait);
      return stored === null || stored === undefined ? OLDEST : decodePlace(stored);
    }
    if (from === 'oldest') {
      return OLDEST;
    }
    const given = parseCheckpoint(from);
    if (given !== undefined) {
      return given;
    }
    const position = typeof from === 'object' ? from?.position : undefined;
    if (from !== undefined && from !== 'now' && !isCount(position)) {
      const reason = 'A number alone is refused, because a restored cluster uses positions again';
      throw invalid(`expected the checkpoint of an event, "oldest", "now" or { position }: from=${from}. ${reason}`);
    }
    const status = (await this.#calls.ask((id) => ({ type: STATUS, id }), 'events', wait)) as ServiceStatus;
    const end = parseCheckpoint(status.checkpoint) as EventPlace;
    // A read that waits needs a fingerprint, because the cluster may be restored meanwhile.
    return position === undefined || position === end.position ? end : { position };
  }

  #store(name: string, { position, fingerprint }: Place, wait: CallOptions): Promise<unknown> {
    return this.#calls.ask((id) => ({ type: CURSOR, id, name, position, fingerprint }), 'events', wait);
  }

  #read(place: Place, filter: Filter, signal: AbortSignal | undefined): Promise<EventBatch> {
    const key = JSON.stringify([place.position, place.fingerprint, filter]);
    const shared = this.#reads.get(key) ?? this.#beginRead(key, place, filter);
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
      ended.then(resolve, reject);
    });
  }

  #beginRead(key: string, { position, fingerprint }: Place, filter: Filter): SharedRead {
    const abort = new AbortController();
    const wait = { signal: abort.signal, timeoutMs: WITHOUT_END };
    const batch = this.#calls
      .ask(
        (id) => ({ type: READ_EVENTS, id, position, fingerprint, maxLength: this.#batchLength, names: filter }),
        'events',
        wait,
      )
      .then(decodeBatch);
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
