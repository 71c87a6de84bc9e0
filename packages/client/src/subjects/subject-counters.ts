// SPDX-License-Identifier: Apache-2.0
/** Shows the state of a subject publisher and of its subscribers to metrics and tools. */
import { type StreamIdentity, SUBJECT_COUNTERS, streamCounter, toAscii } from '@aeron/codecs/internal';
import type { Counter } from '../conductor/counter.ts';
import type { StreamOpener } from '../requests/stream-opener.ts';
import type { WaitOptions } from '../waiting/resource-conductor.ts';
import type { SubjectRouter, SubjectStats } from './subject-router.ts';

/** The counters of this many names outlast their subscribers, so that a scrape still sees their last drops. */
const MAX_DEPARTED_NAMES = 32;

interface CounterGroup {
  readonly counters: Map<keyof SubjectStats, Counter>;
  droppedMessages: number;
}

export class SubjectCounters {
  readonly #aeron: StreamOpener;
  readonly #stream: StreamIdentity;
  readonly #onError: (error: unknown) => void;
  /** By the name of the subscribers. The publisher's own group has no name. */
  readonly #groups = new Map<string | undefined, CounterGroup>();

  constructor(aeron: StreamOpener, channel: string, streamId: number, onError: (error: unknown) => void) {
    this.#aeron = aeron;
    this.#stream = { registrationId: aeron.nextCorrelationId(), sessionId: 0, streamId, channel: toAscii(channel) };
    this.#onError = onError;
  }

  async add(name: string | undefined, options?: WaitOptions): Promise<void> {
    const group: CounterGroup = { counters: new Map(), droppedMessages: 0 };
    this.#groups.set(name, group);
    const rows = Object.values(SUBJECT_COUNTERS).filter((row) => 'isPerSubscriber' in row === (name !== undefined));
    for (const row of rows) {
      const label = name === undefined ? row.label : `${row.label} subscriber=${name}`;
      const { typeId, ...details } = streamCounter({ ...row, label }, this.#stream);
      const counter = await this.#aeron.addCounter(typeId, details, options);
      if (this.#groups.get(name) !== group) {
        counter.close();
        return;
      }
      group.counters.set(row.stat, counter);
    }
  }

  update({ stats, subscribers }: SubjectRouter): void {
    const connected = Map.groupBy(subscribers, ({ name }) => name);
    for (const name of connected.keys().filter((each) => !this.#groups.has(each))) {
      this.add(name).catch((error) => this.#groups.has(name) && this.#onError(error));
    }
    for (const [name, group] of this.#groups) {
      let queuedBytes = 0;
      for (const subscriber of connected.get(name as string) ?? []) {
        queuedBytes += subscriber.queuedBytes;
        group.droppedMessages += subscriber.droppedMessages;
        subscriber.droppedMessages = 0;
      }
      const values = name === undefined ? stats : { ...stats, queuedBytes, droppedMessages: group.droppedMessages };
      for (const [stat, counter] of group.counters) {
        counter.set(values[stat]);
      }
    }
    const departed = [...this.#groups.keys()].filter((name) => name !== undefined && !connected.has(name));
    departed.slice(0, -MAX_DEPARTED_NAMES).forEach(this.#remove);
  }

  [Symbol.dispose](): void {
    this.#groups.keys().forEach(this.#remove);
  }

  readonly #remove = (name: string | undefined): void => {
    this.#groups.get(name)?.counters.forEach((counter) => void counter.close());
    this.#groups.delete(name);
  };
}
