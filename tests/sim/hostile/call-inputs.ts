// SPDX-License-Identifier: Apache-2.0
/** Makes inputs for the built-in calls from their table. Each field gets one of the candidates that it accepts. */
import type { SeededRandom } from '@aeron/core/internal-testing';
import {
  BUILT_IN_CALLS,
  type BuiltInName,
  type CallRow,
  encodeRecord,
  MAX_DURATION_MS,
  TOPIC_PERMISSIONS,
} from '@aeron/service-protocol/internal';
import type { RecordFields } from '@aeron/service-protocol/wire/records';
import { HOSTILE_HOST } from './hostile-fixture.ts';

export const CALL_NAMES = Object.keys(BUILT_IN_CALLS) as BuiltInName[];

/** The names of one round of an attack, and the fields of the responses in it, such as epochs and leases. */
export interface Known {
  readonly topic: string;
  readonly consumer: string;
  readonly instance: number;
  readonly lease: number;
  readonly ids: readonly number[];
  readonly [field: string]: unknown;
}

type Candidate = (known: Known) => unknown;

/** What a round knows before its first response. The lease is a guess. */
export const GUESSES: Known = { topic: 't', consumer: 'c', instance: 1, lease: 1, ids: [0] };

const constants = (...values: unknown[]): Candidate[] => values.map((value) => () => value);

function records(count: number, fieldsOf: (index: number) => Partial<RecordFields>): Buffer {
  const empty = { key: undefined, id: undefined, headers: {}, value: new Uint8Array(), isPacked: false };
  return Buffer.concat(Array.from({ length: count }, (_, index) => encodeRecord({ ...empty, ...fieldsOf(index) })));
}

/** Within each type, the candidate that costs the members most comes last. */
const CANDIDATES: readonly Candidate[] = [
  ...constants(0, 1, 2, 1000, 100_000, MAX_DURATION_MS, Number.MAX_SAFE_INTEGER, true, false),
  ...constants('', '*', '__proto__', 'n'.repeat(100), 'clients', HOSTILE_HOST, 'responseMemoryBytes', 'last', 'now'),
  ...constants({ offset: 1 }, { offset: 1, fingerprint: 1 }, { offset: 2 ** 40 }, { timeMs: 1 }),
  ...constants({}, { maxBytes: 1024 ** 2, keepUnread: true }, { maxBytes: null, duplicateWindowMs: MAX_DURATION_MS }),
  ...constants(
    { access: { manage: [HOSTILE_HOST], read: [] } },
    { maxAgeMs: 1000 },
    { maxAgeMs: 1000, keepUnread: true },
  ),
  ...constants(
    records(1, () => ({})),
    Buffer.alloc(9000, 0xff),
    records(3, () => ({ headers: { 'aeron-error': 'forged' }, isPacked: true })),
    records(20, (index) => ({ atMs: 2 ** 48 - 1 - index })),
    records(1, () => ({ value: new Uint8Array(12_000) })),
  ),
  ({ consumer }) => records(50, (index) => ({ key: `${index % 7}`, id: `${consumer}-${index}` })),
  ...constants(records(1000, () => ({}))),
  ({ lease, ids }) => [{ lease, ids }],
  // Every list accepts this one. Keeping messages costs more than ending them, and less than failing them.
  ...constants([]),
  ({ lease, ids }) =>
    ids.slice(0, 100).map((id) => ({ lease, id, durationMs: MAX_DURATION_MS, isIsolated: id % 2 === 0 })),
  ({ lease, ids }) => ids.slice(0, 32).map((id) => ({ lease, id, reason: 'lost', error: '', next: MAX_DURATION_MS })),
  ({ lease, ids }) =>
    ids.slice(0, 32).map((id) => ({ lease, id, reason: 'failed', error: `${id}`.padEnd(100), next: 'never' })),
  ({ topic }) => [{ topic, records: records(100, (index) => ({ delayMs: index * 1e9 })) }],
  ...constants({
    segmentOffset: 0,
    segmentFingerprint: 0,
    position: 0,
    end: 100,
    firstOffset: 0,
    nextOffset: 1,
    fingerprint: 1,
  }),
  ...constants([HOSTILE_HOST], TOPIC_PERMISSIONS, null),
  // It follows null, because a call with `from: null` creates no consumer.
  ...constants('start'),
];

/** Chooses a candidate for each field. An attack keeps its choice, so that the effects of its rounds add up. */
export function chooseInput(
  random: SeededRandom,
  name: BuiltInName,
  isGreedy = false,
): (known: Known) => Record<string, unknown> {
  const row: CallRow = BUILT_IN_CALLS[name];
  const fields = Object.entries(row.fields).map(([field, { accepts }]) => {
    const accepted = CANDIDATES.filter((candidate) => accepts(candidate(GUESSES)));
    if (accepted.length === 0) {
      throw new Error(
        `the hostile key has no valid value for a field: call=${name} field=${field}. Add one to CANDIDATES`,
      );
    }
    // A larger amount does more harm. A time or a number of attempts does harm at both ends.
    const extreme = accepted.at(/Ms$|Deliveries$/.test(field) && random.chance(0.5) ? 0 : -1) as Candidate;
    const candidate = isGreedy || random.chance(0.65) ? extreme : random.pick(accepted);
    const usesKnown = isGreedy || random.chance(0.97);
    return (known: Known) => [field, usesKnown && accepts(known[field]) ? known[field] : candidate(known)];
  });
  return (known) => Object.fromEntries(fields.map((entryOf) => entryOf(known)));
}
