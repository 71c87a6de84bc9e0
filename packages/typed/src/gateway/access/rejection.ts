// SPDX-License-Identifier: Apache-2.0
/** The errors that the gateway itself returns. */
import { type Format, newerVersionError } from '@aeron/core/internal';
import { CallError, type CallErrorCode, type TransientReason } from '@aeron/service-protocol/internal';

const MAX_TEXT_LENGTH = 1000;

export type OnError = (error: Error) => void;

export function rejection(code: CallErrorCode, text: string): CallError {
  return new CallError(code, text, { outcome: 'not-applied' });
}

/** A token rejection that is temporary and not the caller's fault. A thin client retries after it. */
export class TransientRejection extends CallError {
  readonly reason: TransientReason;

  constructor(reason: TransientReason, text: string) {
    super('UNAUTHENTICATED', text, { outcome: 'not-applied' });
    this.reason = reason;
  }
}

/** Returns a `CallError` unchanged. Any other error is logged, and replaced by a generic error for the client. */
export function asCallError(thrown: unknown, onError: OnError): CallError {
  if (thrown instanceof CallError) {
    return thrown;
  }
  onError(thrown instanceof Error ? thrown : new Error(String(thrown)));
  return new CallError('UNAVAILABLE', "internal gateway error. See the gateway's log for the cause", {
    outcome: 'unknown',
  });
}

/** Returns the error's message without its code and outcome, truncated because it may quote client input. */
export function rejectionMessage({ text }: CallError): string {
  return text.slice(0, MAX_TEXT_LENGTH);
}

/** Returns a rejection if the client requests a newer format version than this release supports. */
export function versionRejection(format: Format, version: number): CallError | undefined {
  const error = newerVersionError(format, version);
  return error && rejection('FORMAT_TOO_NEW', error.message);
}
