// SPDX-License-Identifier: Apache-2.0
/** The topics and the shared consumers that wait for a leader entry. See docs/internals/typed-services.md#topics. */

/** The maximum number of leader entries in flight per owner. Each owner has its own queue, so none delays another. */
const MAX_IN_FLIGHT_COUNT = 4;

/** What a leader entry is about. The subject may have been deleted before that entry is applied. */
export interface LeaderEntrySubject {
  readonly owner: string;
  readonly topic: string;
  /** Null if the leader entry is about retention. */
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

  ask(subject: LeaderEntrySubject): void {
    if (!this.has(subject) && this.add(subject) <= MAX_IN_FLIGHT_COUNT) {
      this.due.push(subject);
    }
  }

  /**
   * Adds a subject without making its leader entry due. This is for subjects that are loaded from a snapshot. If such a
   * subject's leader entry was due, it was offered before the snapshot, and the consensus module still has it.
   *
   * @returns the subject's position in its owner's queue, counted from 1.
   */
  add(subject: LeaderEntrySubject): number {
    const queue = this.#byOwner.get(subject.owner) ?? new Map<string, LeaderEntrySubject>();
    this.#byOwner.set(subject.owner, queue.set(subjectKeyOf(subject), subject));
    return queue.size;
  }

  /**
   * Call it when a subject's leader entry has arrived. The owner's next subject is then served, unless `keepsPosition`
   * is true.
   */
  onLeaderEntry(subject: LeaderEntrySubject, keepsPosition: boolean): void {
    if (keepsPosition) {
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
      if (++count === MAX_IN_FLIGHT_COUNT) {
        this.due.push(each);
        return;
      }
    }
  }
}

function subjectKeyOf({ topic, consumer }: LeaderEntrySubject): string {
  return `${topic} ${consumer ?? ''}`;
}
