// SPDX-License-Identifier: Apache-2.0
/** The errors of a call to a typed service. */
import { widenStrings } from '@aeron/base/internal';
import type { Failure } from './envelope.ts';

export const MAX_ERROR_MESSAGE_LENGTH = 500;

/** The built-in error codes, with their meanings. A service declares its own codes in `errors`. */
export const CALL_ERRORS = /* @__PURE__ */ widenStrings({
  INVALID_INPUT: 'The schema rejects the input, or it is not plain data.',
  INVALID_MESSAGE: 'The message does not follow the envelope.',
  FORMAT_TOO_NEW: 'A newer release has written the message.',
  UNKNOWN_CALL: 'The current version of the service has no such command or query.',
  UNAUTHENTICATED: 'The gateway needs a token, and got none, or one that is invalid, expired or revoked.',
  FORBIDDEN: 'The caller has no permission for the call.',
  HANDLER_FAILED: 'The handler has thrown something other than a declared error, or an operator has had it skipped.',
  NOT_UNIQUE: 'The command has set a row whose values another row has in a unique index.',
  KEY_REUSED: 'The idempotency key was used for another command or input.',
  LIMIT_REACHED:
    'The call does too much work, or there is no room for its rows, its idempotency key, its messages or its name.',
  DISK_FULL:
    'No majority has the free space of `aeron.cluster.storage.reserve.bytes`. Reading and deleting still work.',
  NOT_STARTED: 'The commands before it in its list have done too much work. Our client sends it again by itself.',
  NOT_READY: 'Not all members run the version to activate, or not all were asked for the messages to give up.',
  CLIENT_EXPIRED: 'The service has dropped the answers for this client to bound its memory.',
  UNKNOWN_TOPIC: 'There is no such topic, or it was deleted.',
  UNKNOWN_CONSUMER: 'The topic has no such consumer, or it was dropped.',
  MESSAGES_DELETED: 'Retention has deleted the next message of the loop.',
  MESSAGES_CORRUPT: 'No member has supplied an intact copy of the next messages. `data` has their topic and offsets.',
  BEING_REPAIRED: 'The member is asking the others for damaged messages. Our client asks again by itself.',
  INVALID_VALUE: 'The schema of this client rejects the value of a stored message.',
  FENCED: 'The name of the consumer, or the message of a worker, has gone to another instance.',
  OUT_OF_ORDER:
    'A later publish of this client has been applied already, or the message of a sink is not the next one.',
  INCARNATION_CHANGED:
    'The cluster was restored or bootstrapped again while the call waited, or it lacks the messages before the checkpoint.',
  READ_ONLY: 'A standby serves no commands, no named consumers, and nothing else that writes.',
  TOO_STALE: 'The state of the standby may be older than `maxAgeMs`.',
  NOT_STANDBY: 'The member is no standby any more, because it was promoted.',
  UNAVAILABLE: 'The gateway is ending, is at a limit, or can reach no leader. Try again, also at another gateway.',
  TIMEOUT: 'No answer has come in time.',
  ABORTED: 'The signal has fired.',
  CLOSED: 'The client was closed.',
  SESSION_LOST: 'The service keeps closing the session, for example because the answer is too long for the channel.',
} as const);

/** A built-in error code, as opposed to one that a service declares. */
export type CallErrorCode = keyof typeof CALL_ERRORS;

/**
 * Whether the code means that the service's own logic rejected a valid command. A sink then counts its message as done.
 */
export function isRejectionByService(code: string): boolean {
  return code === 'NOT_UNIQUE' || !Object.hasOwn(CALL_ERRORS, code);
}

/** The error of a failed call. */
export class CallError<Code extends string = string, Data = unknown> extends Error {
  override readonly name = 'CallError';
  /** One of {@link CALL_ERRORS}, or an error that the service has declared. */
  readonly code: Code;
  /** `not-applied`: this call changed nothing, and never will. `unknown`: it may have been applied, or may still be. */
  readonly outcome: 'not-applied' | 'unknown';
  /** The data that the handler passed to `fail`. For an input that the client's schema rejects, the schema's issues. */
  readonly data: Data;
  /** @internal The message without the code and the outcome. */
  readonly text: string;

  /** @internal */
  constructor(code: Code, message: string, info: { outcome: CallError['outcome']; data?: Data; cause?: unknown }) {
    super(`${message}: code=${code} outcome=${info.outcome}`, 'cause' in info ? { cause: info.cause } : {});
    this.code = code;
    this.text = message;
    this.outcome = info.outcome;
    this.data = info.data as Data;
  }
}

/**
 * Creates the response for a built-in error. No logic may depend on the message, which differs between versions of Node
 * and of libraries.
 */
export function failure(code: CallErrorCode, message: string): Failure {
  return { code, message: message.slice(0, MAX_ERROR_MESSAGE_LENGTH).replace(/[\p{Cs}\ufeff]/gu, '?') };
}

/**
 * Returns the message of a failure, or a standard message for its code. Stored failures have no message, because
 * rewording a stored message would change replicated results (docs/internals/typed-services.md#feature-levels).
 */
export function failureMessage({ code, message }: Failure): string {
  const known = Object.hasOwn(CALL_ERRORS, code) ? CALL_ERRORS[code as CallErrorCode] : undefined;
  return message || (known ?? `the service refuses the call with ${code}`);
}

/**
 * Returns the message of a thrown value.
 *
 * @param thrown any value, even one that can't be converted to a string.
 */
export function errorMessageOf(thrown: unknown): string {
  try {
    return String((thrown as Error | undefined)?.message ?? thrown);
  } catch {
    return 'an unprintable value';
  }
}
