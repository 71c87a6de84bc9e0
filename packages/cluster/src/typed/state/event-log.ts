// SPDX-License-Identifier: Apache-2.0
/** The newest events, and the positions of named consumers. Consumers ask for events, so a slow one holds up nobody. */
import { failure } from '../wire/call-error.ts';
import { type EncodedEvent, endingWith, MAX_VALUE_LENGTH, type Outcome, type ReadEvents } from '../wire/envelope.ts';
import { mix } from '../wire/frozen-copier.ts';
import { ENTRY_LENGTH } from './callers.ts';
import type { PagedMap } from './paged-map.ts';
import type { LoadedSections, Section } from './sections.ts';

const MAX_CURSORS = 10_000;

/**
 * @param length upper bound of the encoded length.
 * @param hash of the name and the data. In the log it also covers the time and all earlier events.
 */
export type StoredEvent = readonly [length: number, hash: number, name: string, timeMs: number, data?: unknown];

export class EventLog {
  firstPosition: number;
  /** The pending request for the next event, by session id. All members keep it, so all give the same answers. */
  readonly waiting: Map<number, ReadEvents>;
  readonly #events: PagedMap<number, StoredEvent>;
  readonly #cursors: PagedMap<string, number>;
  #length = 0;
  /** The hash of the events that were dropped. */
  #firstFingerprint: number;

  constructor(loaded: LoadedSections) {
    this.firstPosition = loaded.get<string, number>('eventRange').get('first') ?? 0;
    this.#firstFingerprint = loaded.get<string, number>('eventRange').get('fingerprint') ?? 0;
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
      [
        'eventRange',
        new Map([
          ['first', this.firstPosition],
          ['fingerprint', this.#firstFingerprint],
        ]),
      ],
      ['eventReaders', this.waiting],
      ['events', this.#events],
      ['cursors', this.#cursors],
    ];
  }

  /** The hash of all events before a position; undefined outside of the retained ones. */
  fingerprintAt(position: number): number | undefined {
    return position === this.firstPosition ? this.#firstFingerprint : this.#events.get(position - 1)?.[1];
  }

  /** @returns the refusal of a position whose fingerprint is from another history. */
  checkHistory(position: number | null, fingerprint: number | undefined): Outcome | undefined {
    const isChecked = position !== null && fingerprint !== undefined && position >= this.firstPosition;
    if (!isChecked || fingerprint === this.fingerprintAt(position)) {
      return undefined;
    }
    const problem = 'this cluster has other events before the position, so events would be skipped';
    const facts = `position=${position} nextPosition=${this.nextPosition}`;
    const advice = 'To go on, pass from: "oldest" or "now"; a named consumer can also start again without from';
    return failure('HISTORY_CHANGED', `${problem}: ${facts}. It was restored or founded anew. ${advice}`);
  }

  append([length, hash, name, timeMs, data]: StoredEvent, maxLength: number): void {
    const { nextPosition } = this;
    const fingerprint = mix(mix(this.fingerprintAt(nextPosition) as number, hash), timeMs | 0) >>> 0;
    this.#events.set(nextPosition, endingWith([length, fingerprint, name, timeMs], data));
    this.#length += ENTRY_LENGTH + length;
    while (this.#length > maxLength) {
      const oldest = this.#events.get(this.firstPosition) as StoredEvent;
      this.#length -= ENTRY_LENGTH + oldest[0];
      this.#firstFingerprint = oldest[1];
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
      const [length, fingerprint, name, timeMs, data] = this.#events.get(position) as StoredEvent;
      room -= length;
      if (room < 0 && batch.length > 0) {
        break;
      }
      batch.push(endingWith([position, fingerprint, name, timeMs], data));
    }
    return [null, batch];
  }

  /** Moves a consumer forwards, never backwards. @returns its `EventPlace`, or null for a name without one. */
  advance(name: string, position: number | null): Outcome {
    const stored = this.#cursors.get(name);
    if (position === null) {
      return [null, stored === undefined ? null : endingWith([stored], this.fingerprintAt(stored))];
    }
    if (position > this.nextPosition) {
      return this.#gone(position);
    }
    if (stored === undefined && this.#cursors.size >= MAX_CURSORS) {
      return failure('LIMIT_REACHED', `there are too many consumer names: name=${name} limit=${MAX_CURSORS}`);
    }
    const next = Math.max(stored ?? 0, position);
    this.#cursors.set(name, next);
    return [null, endingWith([next], this.fingerprintAt(next))];
  }

  #gone(position: number): Outcome {
    const facts = `position=${position} firstPosition=${this.firstPosition} nextPosition=${this.nextPosition}`;
    return failure(
      'EVENTS_GONE',
      `the position is not among the retained events: ${facts}. To go on with a gap, pass from: "oldest"`,
    );
  }
}
