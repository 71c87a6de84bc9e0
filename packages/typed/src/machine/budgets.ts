// SPDX-License-Identifier: Apache-2.0
/**
 * What a caller can make a service spend: the work of one call, and how the call ends. Work is counted, not
 * measured, so all members refuse the same calls.
 */

import { assert, fail, mixText } from '@aeron/core/internal';
import {
  CALL_ERRORS,
  type CallErrorCode,
  decode,
  decodeOutcome,
  encode,
  encodeOutcome,
  failure,
  LONGEST_MESSAGE,
  NIL,
  type Outcome,
  outcomeFields,
} from '@aeron/services/internal';

/** The unit of work is one row of a loop over a table. */
export const LOOKUP_WORK = 4;
export const WRITE_WORK = 20;

const STORED_REFUSALS = new Map(
  Object.keys(CALL_ERRORS).map((code) => [code, encode(outcomeFields({ code, message: '' })).slice()]),
);

export function workOfBytes(length: number): number {
  return length >>> 4;
}

export interface StoredOutcome {
  readonly outcome: Outcome;
  /** Upper bound of the encoded length. */
  readonly length: number;
}

export interface Execution extends StoredOutcome {
  /** Set if the handler has thrown something other than a declared error. */
  readonly defect?: { readonly thrown: unknown };
  /** Whether the call has passed the checks of its input and its caller, and its handler has begun. */
  readonly hasRun?: boolean;
  /** No handler has run, because an earlier call had the same idempotency key. */
  readonly isRepeated?: boolean;
  /** The handler has published to a topic that is full. A later attempt can find room. */
  readonly waitsForRoom?: boolean;
  /** Set if the outcome was packed for an idempotency key. */
  packed?: PackedOutcome;
}

export function refusal(code: CallErrorCode, message: string): StoredOutcome {
  return { outcome: failure(code, message), length: 3 * LONGEST_MESSAGE };
}

/** The outcome of a command in the form in which it is sent. It is encoded once, for the answer and for the state. */
export interface PackedOutcome {
  readonly code: string | null;
  /** The array of `outcomeFields`. If it was just packed, it is valid until the next one is. */
  readonly bytes: Uint8Array;
  /** Upper bound of the length. It is the same on all members, even if the text of a refusal is not. */
  readonly length: number;
}

export function packed({ outcome, length }: StoredOutcome): PackedOutcome {
  const bytes = encodeOutcome(outcomeFields(outcome));
  const { code } = outcome;
  return { code, bytes, length: code !== null && STORED_REFUSALS.has(code) ? length : bytes.length };
}

/** What the state keeps of an outcome. It leaves out the text of a refusal, which can differ between the members. */
export function storable({ code, bytes }: PackedOutcome): Uint8Array {
  return code === null ? bytes : (STORED_REFUSALS.get(code) ?? bytes);
}

/** @param bytes from `storable`. */
export function restored(bytes: Uint8Array): PackedOutcome {
  return { code: bytes[1] === NIL ? null : unpacked(bytes).code, bytes, length: bytes.length };
}

/** @param bytes from `storable`. */
export function unpacked(bytes: Uint8Array): Outcome {
  const fields = decode(bytes);
  assert(Array.isArray(fields), 'a stored outcome is not an array');
  return decodeOutcome(fields);
}

/** Ends a handler with a result. It has no stack, because a refusal is an ordinary result. */
export class Rejection {
  readonly result: StoredOutcome;
  readonly hash: number;

  constructor(result: StoredOutcome, dataHash = 0) {
    this.result = result;
    this.hash = mixText(dataHash, result.outcome.code ?? fail('a rejection has no code'));
  }
}

/** @throws Rejection. */
export function reject(code: CallErrorCode, message: string, data?: unknown): never {
  const { outcome, length } = refusal(code, message);
  throw new Rejection({ outcome: data === undefined ? outcome : { ...failure(code, message), data }, length });
}

/** The work of the running handler. */
export class Work {
  /** The work of all handlers so far. */
  total = 0;
  #limit = Number.POSITIVE_INFINITY;
  #end = Number.POSITIVE_INFINITY;

  begin(limit: number): void {
    this.#limit = limit;
    this.#end = this.total + limit;
  }

  end(): void {
    this.#end = Number.POSITIVE_INFINITY;
  }

  /** @throws Rejection LIMIT_REACHED, also at each later call, so a handler that catches it fails all the same. */
  spend(amount: number): void {
    this.total += amount;
    if (this.total > this.#end) {
      const advice = 'Use an index, divide the work, or raise the limit. A migration can yield between its rows';
      const text = `the handler reads or writes too much at once: maxWork=${this.#limit}. ${advice}`;
      throw new Rejection(refusal('LIMIT_REACHED', text));
    }
  }
}
