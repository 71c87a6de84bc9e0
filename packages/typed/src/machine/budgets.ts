// SPDX-License-Identifier: Apache-2.0
/**
 * Limits the work that one call can make a service do, and defines the outcomes with which a call ends. Work is counted
 * in abstract units instead of elapsed time, so all members reject the same calls.
 */

import { assert } from '@aeron/core/internal';
import {
  CALL_ERRORS,
  type CallErrorCode,
  decode,
  decodeOutcome,
  encode,
  encodeOutcome,
  failure,
  MAX_ERROR_MESSAGE_LENGTH,
  NIL,
  type Outcome,
  outcomeFields,
} from '@aeron/service-protocol/internal';

/** The cost of a lookup and of a write, in work units. Visiting one row in a table scan costs one unit. */
export const LOOKUP_WORK = 4;
export const WRITE_WORK = 20;

const REJECTION_BYTES_BY_CODE = new Map(
  Object.keys(CALL_ERRORS).map((code) => [code, encode(outcomeFields({ code, message: '' })).slice()]),
);

export function workOfBytes(length: number): number {
  return length >>> 4;
}

export interface StoredOutcome {
  readonly outcome: Outcome;
  /** An upper bound for the length of the encoded outcome, in bytes. */
  readonly length: number;
}

export interface Execution extends StoredOutcome {
  /** Set if the handler threw something other than a declared error. */
  readonly handlerFailure?: { readonly thrown: unknown };
  /** Whether the call passed its input and permission checks, and its handler started. */
  readonly hasRun?: boolean;
  /** True if the handler was skipped, because an earlier call had the same idempotency key. */
  readonly isDuplicate?: boolean;
  /** Set if the handler published to a full topic. A later attempt may succeed. */
  readonly waitsForCapacity?: boolean;
  /** The encoded outcome, if it has already been encoded in order to store it with an idempotency key. */
  packed?: PackedOutcome;
}

export function rejection(code: CallErrorCode, message: string): StoredOutcome {
  return { outcome: failure(code, message), length: 3 * MAX_ERROR_MESSAGE_LENGTH };
}

/** The encoded outcome of a command. It is encoded once, and used for the response and for the replicated state. */
export interface PackedOutcome {
  readonly code: string | null;
  /** The encoded result of `outcomeFields`. If `packed` produced these bytes, its next call overwrites them. */
  readonly bytes: Uint8Array;
  /** An upper bound for the length of `bytes`. It is the same on all members, although error messages may differ. */
  readonly length: number;
}

export function packed({ outcome, length }: StoredOutcome): PackedOutcome {
  const bytes = encodeOutcome(outcomeFields(outcome));
  const { code } = outcome;
  return { code, bytes, length: code !== null && REJECTION_BYTES_BY_CODE.has(code) ? length : bytes.length };
}

/** Returns an outcome's bytes for the replicated state, without the error message, which can differ between members. */
export function storableBytes({ code, bytes }: PackedOutcome): Uint8Array {
  return code === null ? bytes : (REJECTION_BYTES_BY_CODE.get(code) ?? bytes);
}

/** Wraps the result of `storableBytes`, so that it can be sent again. */
export function restoreOutcome(bytes: Uint8Array): PackedOutcome {
  return { code: bytes[1] === NIL ? null : unpackOutcome(bytes).code, bytes, length: bytes.length };
}

/** Decodes the result of `storableBytes`. */
export function unpackOutcome(bytes: Uint8Array): Outcome {
  const fields = decode(bytes);
  assert(Array.isArray(fields), 'a stored outcome is not an array');
  return decodeOutcome(fields);
}

/** Thrown to end a handler with a given outcome. It has no stack trace, because a rejection is an ordinary result. */
export class Rejection {
  readonly result: StoredOutcome;
  readonly dataHash: number;

  constructor(result: StoredOutcome, dataHash = 0) {
    this.result = result;
    this.dataHash = dataHash;
  }
}

/** @throws Rejection. */
export function reject(code: CallErrorCode, message: string, data?: unknown): never {
  const { outcome, length } = rejection(code, message);
  throw new Rejection({ outcome: data === undefined ? outcome : { ...failure(code, message), data }, length });
}

/** Counts the work units that handlers use, and enforces the limit of the running handler. */
export class WorkMeter {
  /** The work units that all handlers have used so far. */
  total = 0;
  #handlerLimit = Number.POSITIVE_INFINITY;
  #maxTotal = Number.POSITIVE_INFINITY;

  begin(limit: number): void {
    this.#handlerLimit = limit;
    this.#maxTotal = this.total + limit;
  }

  end(): void {
    this.#maxTotal = Number.POSITIVE_INFINITY;
  }

  /** Charges work to the running handler. @throws Rejection LIMIT_REACHED whenever the handler is over its limit. */
  spend(amount: number): void {
    this.total += amount;
    if (this.total > this.#maxTotal) {
      const advice =
        'Use an index, split the work, or raise the limit. In a migration, split the work by yielding between rows';
      const text = `the handler exceeded the work budget, which limits the table reads and writes of one call: maxWork=${this.#handlerLimit}. ${advice}`;
      throw new Rejection(rejection('LIMIT_REACHED', text));
    }
  }
}
