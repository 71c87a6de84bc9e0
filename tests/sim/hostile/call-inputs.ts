// SPDX-License-Identifier: Apache-2.0
/** Makes inputs for the built-in calls from their table. Each field gets one of the candidates that it accepts. */
import type { SeededRandom } from '@aeron/core/testing';
import { encodeRecord, type RecordFields } from '../../../packages/cluster/src/typed/wire/records.ts';
import {
  CHECKS,
  MAX_DURATION_MS,
  MAX_FAILED_COUNT,
  type Taken,
} from '../../../packages/cluster/src/typed/wire/topic-calls.ts';
import { HOSTILE_HOST } from './hostile-scene.ts';

export type CallName = keyof typeof CHECKS;
export const CALL_NAMES = Object.keys(CHECKS) as CallName[];

/** The names of one round of an attack, and the fields of the answers in it, such as epochs and leases. */
export interface Known {
  readonly topic: string;
  readonly consumer: string;
  readonly messages: readonly Taken[];
  readonly [field: string]: unknown;
}

type Candidate = (known: Known) => unknown;

/** What a round knows before its first answer. The lease is a guess. */
export const GUESSES: Known = { topic: 't', consumer: 'c', lease: 1, messages: [[0, 1, 0, new Uint8Array()]] };

const constants = (...values: unknown[]): Candidate[] => values.map((value) => () => value);

function records(count: number, fieldsOf: (index: number) => Partial<RecordFields>): Buffer {
  const empty = { key: undefined, id: undefined, headers: {}, value: new Uint8Array(), isPacked: false };
  return Buffer.concat(Array.from({ length: count }, (_, index) => encodeRecord({ ...empty, ...fieldsOf(index) })));
}

/** Within each type, the candidate that costs the members most comes last. */
const CANDIDATES: readonly Candidate[] = [
  ...constants(0, 1, 2, 1000, 100_000, MAX_DURATION_MS, Number.MAX_SAFE_INTEGER, true, false),
  ...constants('', '*', '__proto__', 'n'.repeat(100), 'clients', HOSTILE_HOST, 'last', 'now'),
  ...constants({ offset: 1 }, { offset: 1, fingerprint: 1 }, { offset: 2 ** 40 }, { timeMs: 1 }, 'start'),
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
    records(1, () => ({ value: new Uint8Array(12_000) })),
  ),
  ({ consumer }) => records(50, (index) => ({ key: `${index % 7}`, id: `${consumer}-${index}` })),
  ...constants(records(1000, () => ({}))),
  ({ messages, lease }) => messages.slice(0, 200).map(([item]) => [item, lease, MAX_DURATION_MS]),
  ({ messages, lease }) => messages.slice(0, MAX_FAILED_COUNT).map(([item]) => [item, lease, 'e'.repeat(100)]),
  ...constants([HOSTILE_HOST], [], null),
];

/** Chooses a candidate for each field. An attack keeps its choice, so that the effects of its rounds add up. */
export function chooseInput(random: SeededRandom, name: CallName): (known: Known) => Record<string, unknown> {
  const fields = Object.entries(CHECKS[name]).map(([field, accepts]) => {
    const accepted = CANDIDATES.filter((candidate) => accepts(candidate(GUESSES)));
    if (accepted.length === 0) {
      throw new Error(`the field accepts none of the candidates, so add one: call=${name} field=${field}`);
    }
    // A larger amount does more harm. A time or a number of attempts does harm at both ends.
    const extreme = accepted.at(/Ms$|Deliveries$/.test(field) && random.chance(0.5) ? 0 : -1) as Candidate;
    const candidate = random.chance(0.65) ? extreme : random.pick(accepted);
    const usesKnown = random.chance(0.97);
    return (known: Known) => [field, usesKnown && field in known ? known[field] : candidate(known)];
  });
  return (known) => Object.fromEntries(fields.map((entryOf) => entryOf(known)));
}
