// SPDX-License-Identifier: Apache-2.0
/**
 * The retained events, and the positions of named consumers. Consumers ask for events, so a slow one holds up nobody.
 * The newest events are always retained, and older ones while a named consumer lacks them.
 */
import { hash as digest } from 'node:crypto';
import type { ServiceLimits } from '../definition/shape.ts';
import { failure } from '../wire/call-error.ts';
import { decode, encode } from '../wire/encoding.ts';
import {
  type EventBatch,
  type EventPlace,
  endingWith,
  type Failure,
  MAX_VALUE_LENGTH,
  type Outcome,
  type SentEvent,
} from '../wire/envelope.ts';
import { Shares } from './budgets.ts';
import { type Block, EventBlocks, type EventFiles } from './event-blocks.ts';
import type { RowLoader, Section } from './sections.ts';

export const MAX_CONSUMERS = 10_000;
/** The most events that one read passes over because of its filter. */
export const MAX_SKIPPED_EVENTS = 2000;
/** By the upper bounds of the events. A read decodes a whole block. */
const MAX_BLOCK_LENGTH = 256 * 1024;
const MIN_BLOCKS_IN_MEMORY = 8;

export interface StoredEvent {
  /** Upper bound of the encoded length. */
  readonly length: number;
  /** The hash of the name and the data. In the log it also covers the time and all earlier events. */
  readonly hash: number;
  readonly name: string;
  readonly timeMs: number;
  readonly data: unknown;
}

/** An event as blocks and snapshots have it. */
type EventRow = readonly [length: number, hash: number, name: string, timeMs: number, data?: unknown];

const rowOf = ({ length, hash, name, timeMs, data }: StoredEvent): EventRow =>
  endingWith([length, hash, name, timeMs], data);
const eventOf = ([length, hash, name, timeMs, data]: EventRow): StoredEvent => ({ length, hash, name, timeMs, data });

export interface Consumer {
  readonly identity: string;
  readonly name: string;
  position: number;
}

/** The events that are in no block yet begin at `tailPosition`. */
export interface EventScalars {
  tailPosition: number;
  tailFingerprint: number;
  readonly memberSecret: string;
}

export class EventLog {
  readonly consumerShares = new Shares();
  readonly #scalars: EventScalars;
  readonly #blocks: EventBlocks;
  readonly #consumers = new Map<string, Consumer>();
  #tail: StoredEvent[] = [];
  #tailLength = 0;
  #decoded: { readonly block: Block; readonly events: readonly StoredEvent[] } | undefined;

  constructor(scalars: EventScalars, disk: EventFiles) {
    this.#scalars = scalars;
    this.#blocks = new EventBlocks(disk);
  }

  get firstPosition(): number {
    return this.#blocks.all[0]?.firstPosition ?? this.#scalars.tailPosition;
  }

  get nextPosition(): number {
    return this.#scalars.tailPosition + this.#tail.length;
  }

  /** Bytes of the retained events, without the newest few. */
  get length(): number {
    return this.#blocks.length;
  }

  get consumers(): Iterable<Readonly<Consumer>> {
    return this.#consumers.values();
  }

  /** The named consumer that is furthest behind. */
  get slowest(): Readonly<Consumer> | undefined {
    let slowest: Consumer | undefined;
    for (const consumer of this.#consumers.values()) {
      slowest = slowest === undefined || consumer.position < slowest.position ? consumer : slowest;
    }
    return slowest;
  }

  sections(): Section[] {
    return [
      [['consumers'], Array.from(this.consumers, ({ identity, name, position }) => [name, [identity, position]])],
      [['eventBlocks'], this.#blocks.frozen()],
      [['events'], this.#tail.map(rowOf).entries()],
    ];
  }

  readonly loadConsumer: RowLoader<string, readonly [string, number]> = (name, [identity, position]) =>
    this.#addConsumer({ identity, name, position });

  readonly loadEvent: RowLoader<number, EventRow> = (_, row) => this.#push(eventOf(row));

  blockLoader({ eventMemoryLength }: ServiceLimits): RowLoader<number, readonly [number, Uint8Array]> {
    return (firstPosition, [fingerprint, bytes]) => {
      this.#blocks.add(firstPosition, fingerprint, bytes);
      this.#blocks.spill(eventMemoryLength);
    };
  }

  /** The hash of all events before a position; undefined outside of the retained ones. */
  fingerprintAt(position: number): number | undefined {
    if (position === this.#scalars.tailPosition) {
      return this.#scalars.tailFingerprint;
    }
    return position === this.firstPosition ? this.#blocks.all[0]?.fingerprint : this.#eventAt(position - 1)?.hash;
  }

  placeAt(position: number): EventPlace {
    return { position, fingerprint: this.fingerprintAt(position) };
  }

  /** @returns the refusal of a position whose fingerprint is from another history. */
  checkHistory(position: number | null, fingerprint: number | undefined): Failure | undefined {
    const isChecked = position !== null && fingerprint !== undefined && position >= this.firstPosition;
    if (!isChecked || fingerprint === this.fingerprintAt(position)) {
      return undefined;
    }
    const problem = 'this cluster has other events before the position, so events would be skipped';
    const facts = `position=${position} nextPosition=${this.nextPosition}`;
    const advice = 'To go on, pass from: "oldest" or "now"; a named consumer can also start again without from';
    return failure('HISTORY_CHANGED', `${problem}: ${facts}. It was restored or founded anew. ${advice}`);
  }

  /** Whether the events that consumers lack have reached their limit. */
  isFull({ eventMemoryLength, eventDiskLength }: ServiceLimits): boolean {
    return this.length > eventMemoryLength + eventDiskLength;
  }

  append({ length, hash, name, timeMs, data }: StoredEvent, limits: ServiceLimits): void {
    const scalars = this.#scalars;
    // Anybody can read fingerprints. Without the secret, they would confirm guesses of forbidden events.
    const text = `${scalars.memberSecret} ${this.fingerprintAt(this.nextPosition)} ${hash} ${timeMs}`;
    const fingerprint = Number.parseInt(digest('sha256', text).slice(0, 8), 16);
    this.#push({ length, hash: fingerprint, name, timeMs, data });
    if (this.#tailLength >= Math.min(MAX_BLOCK_LENGTH, limits.eventMemoryLength / MIN_BLOCKS_IN_MEMORY)) {
      this.#blocks.add(scalars.tailPosition, scalars.tailFingerprint, encode(this.#tail.map(rowOf)));
      this.#decoded = { block: this.#blocks.all.at(-1) as Block, events: this.#tail };
      scalars.tailPosition = this.nextPosition;
      scalars.tailFingerprint = fingerprint;
      this.#tail = [];
      this.#tailLength = 0;
      this.trim(limits);
    }
  }

  /** Drops the blocks that need not be retained, and moves others to the disk. */
  trim(limits: ServiceLimits): void {
    const blocks = this.#blocks;
    if (blocks.length <= limits.eventMemoryLength) {
      return;
    }
    const neededPosition = this.slowest?.position ?? Number.POSITIVE_INFINITY;
    const mayDrop = (): boolean =>
      (blocks.all[1]?.firstPosition ?? this.#scalars.tailPosition) <= neededPosition ||
      (limits.whenEventsFull === 'drop' && this.isFull(limits));
    while (blocks.length > limits.eventMemoryLength && mayDrop()) {
      blocks.dropOldest();
    }
    blocks.spill(limits.eventMemoryLength);
  }

  /**
   * The wanted events from a position or the oldest one on: about `maxLength` bytes, but at least one.
   *
   * @returns a batch, which has no events if it has only passed over unwanted ones, or if there are none.
   */
  read(wanted: number | null, maxLength: number, isWanted: (event: StoredEvent) => boolean): Outcome<EventBatch> {
    const { firstPosition, nextPosition } = this;
    let position = wanted ?? firstPosition;
    if (position < firstPosition || position > nextPosition) {
      return this.#gone(position);
    }
    const batch: SentEvent[] = [];
    const start = this.placeAt(position);
    let lastFingerprint = start.fingerprint;
    let room = Math.min(maxLength, MAX_VALUE_LENGTH);
    // Long events that nobody wants must not make one read decode thousands of blocks.
    let skipRoom = 4 * MAX_BLOCK_LENGTH;
    let skipCount = 0;
    for (; position < nextPosition && skipCount < MAX_SKIPPED_EVENTS && skipRoom > 0; position++) {
      const event = this.#eventAt(position) as StoredEvent;
      const { length, hash: fingerprint, name, timeMs, data } = event;
      if (length > room && batch.length > 0) {
        break;
      }
      if (isWanted(event)) {
        room -= length;
        batch.push({ position, fingerprint, name, timeMs, data });
      } else {
        skipRoom -= length;
        skipCount++;
      }
      lastFingerprint = fingerprint;
    }
    return { code: null, result: { events: batch, start, next: { position, fingerprint: lastFingerprint } } };
  }

  /** Moves a consumer forwards, never backwards. @returns its place, or null for a name without one. */
  advance(identity: string, name: string, position: number | null): Outcome<EventPlace | null> {
    let consumer = this.#consumers.get(keyOf(identity, name));
    if (position !== null && position > this.nextPosition) {
      return this.#gone(position);
    }
    if (position !== null && consumer === undefined) {
      if (this.consumerShares.isFull(identity, MAX_CONSUMERS)) {
        const advice = 'Remove those that are no longer used with dropConsumer';
        return failure('LIMIT_REACHED', `this caller has too many consumer names: name=${name}. ${advice}`);
      }
      consumer = { identity, name, position };
      this.#addConsumer(consumer);
    }
    if (consumer === undefined) {
      return { code: null, result: null };
    }
    consumer.position = Math.max(consumer.position, position ?? 0);
    return { code: null, result: this.placeAt(consumer.position) };
  }

  /** @returns whether there was such a consumer. */
  dropConsumer(identity: string, name: string): boolean {
    const isFound = this.#consumers.delete(keyOf(identity, name));
    this.consumerShares.add(identity, isFound ? -1 : 0);
    return isFound;
  }

  #addConsumer(consumer: Consumer): void {
    this.#consumers.set(keyOf(consumer.identity, consumer.name), consumer);
    this.consumerShares.add(consumer.identity, 1);
  }

  #push(event: StoredEvent): void {
    this.#tail.push(event);
    this.#tailLength += event.length;
  }

  #eventAt(position: number): StoredEvent | undefined {
    const { tailPosition } = this.#scalars;
    if (position >= tailPosition || position < this.firstPosition) {
      return this.#tail[position - tailPosition];
    }
    if (this.#decoded?.events[position - this.#decoded.block.firstPosition] === undefined) {
      const block = this.#blocks.all.findLast(({ firstPosition }) => firstPosition <= position) as Block;
      this.#decoded = { block, events: (decode(this.#blocks.read(block)) as EventRow[]).map(eventOf) };
    }
    return this.#decoded.events[position - this.#decoded.block.firstPosition];
  }

  #gone(position: number): Failure {
    const facts = `position=${position} firstPosition=${this.firstPosition} nextPosition=${this.nextPosition}`;
    return failure(
      'EVENTS_GONE',
      `the position is not among the retained events: ${facts}. To go on with a gap, pass from: "oldest"`,
    );
  }
}

function keyOf(identity: string, name: string): string {
  return `${name.length} ${name}${identity}`;
}
