// SPDX-License-Identifier: Apache-2.0
/** The topics and the shared consumers that wait for a note of the leader. See ADR 262. */

/** Each owner has a queue, and only this many of its notes are on their way. So no owner delays another. */
const ASKED_COUNT = 4;

/** What a note is about. It may have been deleted by the time of the note. */
export interface NoteSubject {
  readonly owner: string;
  readonly topic: string;
  /** Null if the note is about retention. */
  readonly consumer: string | null;
}

export class NoteQueue {
  /** The subjects for which the present entry has to offer a note. */
  readonly due: NoteSubject[] = [];
  readonly #byOwner = new Map<string, Map<string, NoteSubject>>();

  all(): NoteSubject[] {
    return [...this.#byOwner.values()].flatMap((queue) => [...queue.values()]);
  }

  has(subject: NoteSubject): boolean {
    return this.#byOwner.get(subject.owner)?.has(keyOf(subject)) === true;
  }

  ask(subject: NoteSubject): void {
    if (!this.has(subject) && this.add(subject) <= ASKED_COUNT) {
      this.due.push(subject);
    }
  }

  /** Adds a subject of a snapshot, whose note the consensus module has if it was due. @returns its place, from 1 on. */
  add(subject: NoteSubject): number {
    const queue = this.#byOwner.get(subject.owner) ?? new Map<string, NoteSubject>();
    this.#byOwner.set(subject.owner, queue.set(keyOf(subject), subject));
    return queue.size;
  }

  /** The note has come, so the next subject of its owner gets a turn, unless this one keeps it. */
  onNote(subject: NoteSubject, keepsTurn: boolean): void {
    if (keepsTurn) {
      this.due.push(subject);
      return;
    }
    const queue = this.#byOwner.get(subject.owner);
    if (queue?.delete(keyOf(subject)) !== true) {
      return;
    }
    if (queue.size === 0) {
      this.#byOwner.delete(subject.owner);
    }
    let count = 0;
    for (const each of queue.values()) {
      if (++count === ASKED_COUNT) {
        this.due.push(each);
        return;
      }
    }
  }
}

function keyOf({ topic, consumer }: NoteSubject): string {
  return `${topic} ${consumer ?? ''}`;
}
