// SPDX-License-Identifier: Apache-2.0
/** The client that reads at a standby. Each answer of a standby is wrapped in one that tells its age. See ADR 208. */
import type { ClusterClient } from '../../client/cluster-client.ts';
import type { Rules } from '../definition/rules.ts';
import { CallError } from '../wire/call-error.ts';
import { decodeAgedOutcome, STATUS } from '../wire/envelope.ts';
import { type CallOptions, type Calls, invalid, resultOf } from './calls.ts';
import { type EventOptions, EventReader } from './event-reader.ts';

/** The options of a query at a standby. */
export interface StandbyOptions extends CallOptions {
  /** The call fails with TOO_OLD if its answer has a higher `ageMs`. Default: no limit. */
  readonly maxAgeMs?: number | undefined;
}

/** The answer of a standby. */
export interface Aged<Value> {
  readonly value: Value;
  /** The answer reflects all commands that were committed this long before it arrived. It is an upper bound. */
  readonly ageMs: number;
}

/** Replaces the members of an ordinary client that differ. */
export function standbyMembers(rules: Rules, calls: Calls, { aeron }: ClusterClient, batchLength: number): object {
  const aged = async (what: string, ask: () => Promise<unknown>, { maxAgeMs = Infinity }: StandbyOptions = {}) => {
    if (!(maxAgeMs >= 0)) {
      throw invalid(`${what}: expected an age of 0 or more: maxAgeMs=${maxAgeMs}`);
    }
    const startMs = calls.nowMs();
    const answer = decodeAgedOutcome(await ask());
    // The standby tells the age at the arrival of the query, which was at some time during this call.
    const ageMs = Math.ceil(answer.ageMs + calls.nowMs() - startMs);
    if (ageMs > maxAgeMs) {
      const text = `${what}: the state of the standby may be too old: ageMs=${ageMs} maxAgeMs=${maxAgeMs}`;
      throw new CallError('TOO_OLD', text, { outcome: 'not-applied', data: { ageMs } });
    }
    return { value: resultOf(what, answer.outcome, 'not-applied'), ageMs };
  };
  const ask: Calls['ask'] = async (build, what, options) =>
    (await aged(what, () => calls.ask(build, what, options))).value;
  const reader = new EventReader({ ask }, rules.events, batchLength);
  const queries = Array.from(rules.queries, ([name, { schema }]) => [
    name,
    (input: unknown, options?: StandbyOptions) =>
      aeron.waits.turns.pass(aged(name, () => calls.query(name, schema, input, options), options)),
  ]);
  const refuse = (name: string) => async () => resultOf(name, { code: 'READ_ONLY', message: '' }, 'not-applied');
  return {
    ...Object.fromEntries([...queries, ...Array.from(rules.commands.keys(), (name) => [name, refuse(name)])]),
    events: (options?: EventOptions) => reader.events(options),
    status: (options?: StandbyOptions) =>
      aged('status', () => calls.ask((id) => ({ type: STATUS, id }), 'status', options), options),
  };
}
