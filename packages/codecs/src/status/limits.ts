// SPDX-License-Identifier: Apache-2.0
/**
 * What a peer can make a process spend, one row for each limit. `docs/reference/LIMITS.md` is generated from the rows, and
 * each row has a counter of refusals. A `Ledger` enforces a row. See ADR 193.
 */

/** The reference has no such counters. */
export const LIMIT_COUNTER_TYPE_ID = 10_021;

/** The part that enforces a limit, and adds its counter. */
export type LimitOwner = 'driver' | 'archive' | 'module' | 'service';

export interface LimitRow {
  readonly owner: LimitOwner;
  /** What is counted, as a plural noun. It is part of errors and of the counter's label. */
  readonly what: string;
  /** The limit for one identity. */
  readonly each?: LimitValue;
  /** The limit for all identities together. */
  readonly all?: LimitValue;
  /** If it limits a rate: the time after which counting starts again. */
  readonly periodMs?: number;
  /** What happens at the limit. */
  readonly doc: string;
}

/** A fixed number, or the property of a setting. `fallback` describes a default that is computed. */
export type LimitValue = number | { readonly setting: string; readonly fallback?: string };

export const LIMITS = {
  SESSIONS: {
    owner: 'module',
    what: 'cluster sessions',
    all: { setting: 'aeron.cluster.max.sessions' },
    doc: 'The client is refused with `concurrent session limit`. Clients that are being authenticated count, too.',
  },
} as const satisfies Readonly<Record<string, LimitRow>>;

export type LimitName = keyof typeof LIMITS;

/** The names of the limits of one owner. */
export type LimitOf<Owner extends LimitOwner> = {
  [Name in LimitName]: (typeof LIMITS)[Name]['owner'] extends Owner ? Name : never;
}[LimitName];

export function limitsOf<Owner extends LimitOwner>(owner: Owner): LimitOf<Owner>[] {
  return Object.entries<LimitRow>(LIMITS).flatMap(([name, row]) =>
    row.owner === owner ? [name as LimitOf<Owner>] : [],
  );
}

export function limitLabel(name: LimitName): string {
  return `Limit reached: ${LIMITS[name].what}`;
}
