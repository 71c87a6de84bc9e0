// SPDX-License-Identifier: Apache-2.0
/**
 * The topics that a client waits for, and what the schedules of a thread share. A watch stays armed until its topic is signalled, so
 * idle topics cost nothing when their owner falls asleep or wakes up.
 */
import type { Clock } from '../platform/ports.ts';
import type { Sleeper } from './sleeper.ts';
import type { Topic } from './topic.ts';

/** A store is visible to all cores long before this time is over. */
export const STORE_DELAY_NS = 200_000;

/**
 * `standing`: armed before each sleep; its owner polls while the topic is not announced. `optional`: the same, but it
 * never makes its owner poll. `on-demand`: as `standing`, from `want` until the next signal.
 */
export type WatchKind = 'standing' | 'optional' | 'on-demand';

export interface Watch {
  /** Has the watch armed before the next sleep. */
  want(): void;
  /** Call it before the memory of the topic is unmapped. Idempotent. */
  close(): void;
}

interface Entry {
  readonly topic: Topic;
  readonly kind: WatchKind;
  state: 'unwanted' | 'wanted' | 'armed' | 'closed';
  epoch: number;
  fire(): void;
}

/** A test for work that nothing announces, and that is too rare to poll for. It costs less than a pass. */
export interface Probe {
  readonly intervalNs: number;
  /** Wakes the duty if it has work. @returns whether it did. */
  look(): boolean;
}

export class WatchSet {
  /** A thread that is woken calls it at least once in its interval. */
  probe: Probe | undefined = undefined;
  readonly sleeper: Sleeper;
  /** Whether the thread idles by the strategy `wake`. Only then do sockets wake its duties, and deadlines use their slack. */
  isWoken = false;
  /** Whether duties arm their topics. If not, a duty polls from its next signal on. */
  isArming = false;
  /** See `Datagrams.survey`. */
  surveySockets: (() => void) | undefined = undefined;
  /** Whether the current pass has not surveyed the sockets yet. */
  isSurveyDue = false;
  /** Result of `arm`: whether there is a producer that wakes nobody. */
  isPolled = false;
  /** Result of `arm`: whether the owner must poll again in a millisecond. See `Topic`. */
  isUnsure = false;
  readonly #clock: Pick<Clock, 'nanoTime'>;
  /** The first `#wantedCount` are valid. Shrinking the array would allocate when it grows again. */
  #wanted: Entry[] = [];
  #wantedCount = 0;
  #sureAtNs = 0;

  constructor(sleeper: Sleeper, clock: Pick<Clock, 'nanoTime'>) {
    this.sleeper = sleeper;
    this.#clock = clock;
  }

  /** @param onSignal must not call code of the application. */
  add(topic: Topic, kind: WatchKind = 'standing', onSignal?: () => void): Watch {
    const fire = (): void => {
      if (entry.state === 'armed') {
        this.#reset(entry);
        onSignal?.();
      }
    };
    const entry: Entry = { topic, kind, state: 'unwanted', epoch: -1, fire };
    this.sleeper.add(topic.key, entry);
    this.#reset(entry);
    return { want: () => this.#want(entry), close: () => this.#close(entry) };
  }

  /** Call it after a poll without work. @returns true if the owner must poll, and call it again, before it sleeps. */
  arm(): boolean {
    const count = this.#wantedCount;
    let mustPoll = this.isUnsure && this.#clock.nanoTime() >= this.#sureAtNs;
    this.isUnsure &&= !mustPoll;
    this.isPolled = false;
    this.#wantedCount = 0;
    for (let i = 0; i < count; i++) {
      const entry = this.#wanted[i] as Entry;
      if (this.#tryArm(entry)) {
        mustPoll = true;
      } else {
        this.isPolled ||= entry.kind !== 'optional';
        this.#reset(entry);
      }
    }
    return mustPoll;
  }

  #tryArm(entry: Entry): boolean {
    const { topic } = entry;
    const slot = topic.isAnnounced ? this.sleeper.slotIn(topic.file) : -1;
    const epoch = slot < 0 ? -1 : topic.arm(slot);
    if (epoch < 0) {
      return false;
    }
    if (epoch !== entry.epoch) {
      entry.epoch = epoch;
      this.isUnsure = true;
      this.#sureAtNs = this.#clock.nanoTime() + STORE_DELAY_NS;
    }
    entry.state = 'armed';
    return true;
  }

  #reset(entry: Entry): void {
    entry.state = 'unwanted';
    if (entry.kind !== 'on-demand') {
      this.#want(entry);
    }
  }

  #want(entry: Entry): void {
    if (entry.state === 'unwanted') {
      entry.state = 'wanted';
      this.#wanted[this.#wantedCount++] = entry;
    }
  }

  #close(entry: Entry): void {
    if (entry.state === 'closed') {
      return;
    }
    entry.state = 'closed';
    this.sleeper.remove(entry.topic.key, entry);
    this.#wanted = this.#wanted.slice(0, this.#wantedCount).filter((other) => other !== entry);
    this.#wantedCount = this.#wanted.length;
  }
}
