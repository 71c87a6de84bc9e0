// SPDX-License-Identifier: Apache-2.0
/**
 * The topics and the shared consumers that wait for a leader entry: a log entry with data that the leader read from a
 * topic's files. See docs/internals/typed-services.md#topics.
 */

/** The maximum number of leader entries in flight per owner. Each owner has its own queue, so none delays another. */
const MAX_IN_FLIGHT_PER_OWNER = 4;

/** The topic or consumer that a leader entry concerns. It may have been deleted before that entry is applied. */
export interface LeaderEntrySubject {
  readonly owner: string;
  readonly topic: string;
  /** The consumer's name; null if the leader entry is for the topic's retention. */
  readonly consumer: string | null;
}

export class LeaderEntryQueue {
  /** The subjects for which a leader entry must be offered while the current log entry is applied. */
  readonly due: LeaderEntrySubject[] = [];
  readonly #byOwner = new Map<string, Map<string, LeaderEntrySubject>>();

  all(): LeaderEntrySubject[] {
    return [...this.#byOwner.values()].flatMap((queue) => [...queue.values()]);
  }

  has(subject: LeaderEntrySubject): boolean {
    return this.#byOwner.get(subject.owner)?.has(subjectKeyOf(subject)) === true;
  }

  request(subject: LeaderEntrySubject): void {
    if (!this.has(subject) && this.add(subject) <= MAX_IN_FLIGHT_PER_OWNER) {
      this.due.push(subject);
    }
  }

  /**
   * Queues a subject without offering its leader entry. Loading a snapshot needs this, because the consensus module
   * still has any leader entry that was already offered. @returns the subject's 1-based position in its owner's queue.
   */
  add(subject: LeaderEntrySubject): number {
    const queue = this.#byOwner.get(subject.owner) ?? new Map<string, LeaderEntrySubject>();
    this.#byOwner.set(subject.owner, queue.set(subjectKeyOf(subject), subject));
    return queue.size;
  }

  /** Requests a leader entry for the owner's next subject, or for the same subject if `shouldRequestAgain`. */
  onLeaderEntry(subject: LeaderEntrySubject, shouldRequestAgain: boolean): void {
    if (shouldRequestAgain) {
      this.due.push(subject);
      return;
    }
    const queue = this.#byOwner.get(subject.owner);
    if (queue?.delete(subjectKeyOf(subject)) !== true) {
      return;
    }
    if (queue.size === 0) {
      this.#byOwner.delete(subject.owner);
    }
    let count = 0;
    for (const each of queue.values()) {
      if (++count === MAX_IN_FLIGHT_PER_OWNER) {
        this.due.push(each);
        return;
      }
    }
  }
}

function subjectKeyOf({ topic, consumer }: LeaderEntrySubject): string {
  return `${topic} ${consumer ?? ''}`;
}
