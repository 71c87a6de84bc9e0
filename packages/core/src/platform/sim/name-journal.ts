// SPDX-License-Identifier: Apache-2.0
/**
 * Changes of file names that are not on the simulated disk yet. Files that were created, renamed or deleted survive a power
 * failure for certain only once their directory was synced, or after the time in which a journalling file system commits by
 * itself.
 */
import type { SeededRandom } from '../../testing/seeded-random.ts';
import { parentPath } from './sim-path.ts';

/** Commit interval of ext4. */
const COMMIT_INTERVAL_MS = 5000;

/** One name and what it referred to before the change; undefined if it did not exist. */
export interface NameChange<Node> {
  readonly path: string;
  readonly before: Node | undefined;
}

interface Entry<Node> {
  readonly timeMs: number;
  readonly directories: readonly string[];
  /** All changes of one call: they survive together or not at all. */
  readonly changes: readonly NameChange<Node>[];
}

export class NameJournal<Node> {
  #entries: Entry<Node>[] = [];

  add(changes: readonly NameChange<Node>[], nowMs: number): void {
    this.#commitOld(nowMs);
    const directories = [...new Set(changes.map(({ path }) => parentPath(path)))];
    this.#entries.push({ timeMs: nowMs, directories, changes });
  }

  /** @returns a function that makes the present changes in this directory durable, and those that they build on. */
  startSync(directory: string): () => void {
    const directories = new Set([directory]);
    const synced = new Set<Entry<Node>>();
    for (const entry of [...this.#entries].reverse()) {
      if (entry.directories.some((each) => directories.has(each))) {
        for (const each of entry.directories) {
          directories.add(each);
        }
        synced.add(entry);
      }
    }
    return () => {
      this.#entries = this.#entries.filter((entry) => !synced.has(entry));
    };
  }

  /** Empties the journal. @returns the changes that a power failure undoes, newest first. */
  takeLost(fate: 'random' | 'lost' | 'kept', random: SeededRandom, nowMs: number): readonly NameChange<Node>[] {
    this.#commitOld(nowMs);
    const entries = this.#entries;
    this.#entries = [];
    if (fate === 'kept') {
      return [];
    }
    const survivorCount = fate === 'lost' ? 0 : random.nextInt(entries.length + 1);
    return entries
      .slice(survivorCount)
      .flatMap(({ changes }) => changes)
      .reverse();
  }

  #commitOld(nowMs: number): void {
    const firstYoung = this.#entries.findIndex(({ timeMs }) => nowMs - timeMs < COMMIT_INTERVAL_MS);
    this.#entries.splice(0, firstYoung < 0 ? this.#entries.length : firstYoung);
  }
}
