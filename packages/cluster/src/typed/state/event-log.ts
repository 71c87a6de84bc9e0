// SPDX-License-Identifier: Apache-2.0
/** The newest events, and the positions of named consumers. Consumers ask for events, so a slow one holds up nobody. */
import { failure } from '../wire/call-error.ts';
import { type EncodedEvent, endingWith, MAX_VALUE_LENGTH, type Outcome, type ReadEvents } from '../wire/envelope.ts';
import { ENTRY_LENGTH } from './callers.ts';
import type { PagedMap } from './paged-map.ts';
import type { LoadedSections, Section } from './sections.ts';

const MAX_CURSORS = 10_000;

/** @param length upper bound of the encoded length. */
export type StoredEvent = readonly [length: number, name: string, timeMs: number, data?: unknown];

export class EventLog {
  firstPosition: number;
  /** The pending request for the next event, by session id. All members keep it, so all give the same answers. */
  readonly waiting: Map<number, ReadEvents>;
  readonly #events: PagedMap<number, StoredEvent>;
  readonly #cursors: PagedMap<string, number>;
  #length = 0;

  constructor(loaded: LoadedSections) {
    this.firstPosition = loaded.get<string, number>('eventRange').get('first') ?? 0;
    this.waiting = new Map(loaded.get<number, ReadEvents>('eventReaders'));
    this.#events = loaded.get('events');
    this.#cursors = loaded.get('cursors');
    for (const [, [length]] of this.#events) {
      this.#length += ENTRY_LENGTH + length;
    }
  }

  get nextPosition(): number {
    return this.firstPosition + this.#events.size;
  }

  sections(): Section[] {
    return [
      ['eventRange', new Map([['first', this.firstPosition]])],
      ['eventReaders', this.waiting],
      ['events', this.#events],
      ['cursors', this.#cursors],
    ];
  }

  append(event: StoredEvent, maxLength: number): void {
    this.#events.set(this.nextPosition, event);
    this.#length += ENTRY_LENGTH + event[0];
    while (this.#length > maxLength) {
      this.#length -= ENTRY_LENGTH + (this.#events.get(this.firstPosition) as StoredEvent)[0];
      this.#events.delete(this.firstPosition++);
    }
  }

  /**
   * The events from a position or the oldest one on: at least one if there is any, and otherwise at most `maxLength`
   * bytes.
   */
  read(wanted: number | null, maxLength: number): Outcome {
    const { firstPosition, nextPosition } = this;
    const from = wanted ?? firstPosition;
    if (from < firstPosition || from > nextPosition) {
      return this.#gone(from);
    }
    const batch: EncodedEvent[] = [];
    let room = Math.min(maxLength, MAX_VALUE_LENGTH);
    for (let position = from; position < nextPosition; position++) {
      const [length, name, timeMs, data] = this.#events.get(position) as StoredEvent;
      room -= length;
      if (room < 0 && batch.length > 0) {
        break;
      }
      batch.push(endingWith([position, name, timeMs], data));
    }
    return [null, batch];
  }

  /** Moves a consumer forwards, never backwards. @returns its position, or null for a name without one. */
  advance(name: string, position: number | null): Outcome {
    const stored = this.#cursors.get(name);
    if (position === null) {
      return [null, stored ?? null];
    }
    if (position > this.nextPosition) {
      return this.#gone(position);
    }
    if (stored === undefined && this.#cursors.size >= MAX_CURSORS) {
      return failure('LIMIT_REACHED', `there are too many consumer names: name=${name} limit=${MAX_CURSORS}`);
    }
    const next = Math.max(stored ?? 0, position);
    this.#cursors.set(name, next);
    return [null, next];
  }

  #gone(position: number): Outcome {
    const facts = `position=${position} firstPosition=${this.firstPosition} nextPosition=${this.nextPosition}`;
    return failure('EVENTS_GONE', `the position is not among the retained events: ${facts}`);
  }
}
