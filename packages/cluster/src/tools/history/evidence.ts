// SPDX-License-Identifier: Apache-2.0
/** The log has no results. But each snapshot has their hash, and a member notes the latest one. */
import { readSections } from '../../typed/state/sections.ts';
import type { ReplayedService } from './replayed-service.ts';
import type { HistoryStart, StoredHistory } from './stored-history.ts';

export interface Contradiction {
  readonly text: string;
  /** The snapshot that has other results, if it was one. */
  readonly snapshot: HistoryStart | undefined;
}

export class Evidence {
  /** Up to here, the replay is known to have given the results that the cluster had. */
  confirmedPosition: number;
  readonly #note: StoredHistory['note'];
  readonly #snapshots: ReadonlyMap<number, HistoryStart>;

  constructor({ note, starts }: StoredHistory, start: HistoryStart) {
    this.confirmedPosition = start.logPosition;
    this.#note = note;
    this.#snapshots = new Map(starts.map((each) => [each.logPosition, each]));
  }

  /** Call it after each entry. */
  async check({ cluster: { logPosition, time }, state }: ReplayedService): Promise<Contradiction | undefined> {
    const snapshot = this.#snapshots.get(logPosition);
    const note = this.#note?.logPosition === logPosition && this.#note.time === time ? this.#note : undefined;
    const hash = snapshot === undefined ? note?.hash : await resultHashOf(snapshot);
    if (hash !== undefined && hash !== state.scalars.resultHash) {
      const range = `fromPosition=${this.confirmedPosition} toPosition=${logPosition}`;
      return { snapshot, text: `a call between these positions gives another result than it did: ${range}` };
    }
    this.confirmedPosition = hash === undefined ? this.confirmedPosition : logPosition;
    return undefined;
  }
}

/** The scalars come first, so the rest of the snapshot is not read. */
async function resultHashOf({ readSnapshot }: HistoryStart): Promise<number | undefined> {
  let hash: number | undefined;
  const found = new Error('the hash is found');
  await readSections(readSnapshot?.().body ?? [], () => (name: string, value: number) => {
    if (name === 'resultHash') {
      hash = value;
      throw found;
    }
  }).catch((error) => (error === found ? undefined : Promise.reject(error)));
  return hash;
}
