// SPDX-License-Identifier: Apache-2.0
/** The log of the simulated cluster. Copies of an entry are the same object, so logs can be compared entry by entry. */
import type { ClusterActionName } from '@aeron/cluster/consensus/inputs';

/** Of a client, on the register that the services keep. */
export interface Operation {
  readonly operationId: number;
  /** Undefined for a read. */
  readonly value: number | undefined;
  /** Everything up to there had been acknowledged to some client before this one asked. */
  readonly acknowledgedPosition: number;
}

export type EntryContent =
  | { readonly type: 'term' }
  | { readonly type: 'action'; readonly action: ClusterActionName; readonly flags: number }
  | { readonly type: 'operation'; readonly operation: Operation };

export interface LogEntry {
  readonly startPosition: number;
  readonly endPosition: number;
  readonly leadershipTermId: number;
  readonly content: EntryContent;
  /** In virtual time. */
  readonly publishedMs: number;
}

export const ENTRY_LENGTH = 32;

/** Entries without a gap. All have the same length, so that positions are indices. */
export class EntryLog {
  readonly startPosition: number;
  readonly entries: LogEntry[] = [];

  constructor(startPosition: number) {
    this.startPosition = startPosition;
  }

  get endPosition(): number {
    return this.startPosition + this.entries.length * ENTRY_LENGTH;
  }

  /** The entry that starts at this position. */
  at(position: number): LogEntry | undefined {
    return this.entries[(position - this.startPosition) / ENTRY_LENGTH];
  }

  push(entry: LogEntry): void {
    if (entry.startPosition !== this.endPosition) {
      throw new Error(`gap in a log: entry=${entry.startPosition} end=${this.endPosition}`);
    }
    this.entries.push(entry);
  }

  /** @returns what was truncated. */
  truncate(position: number): readonly LogEntry[] {
    return this.entries.splice((position - this.startPosition) / ENTRY_LENGTH);
  }
}
