// SPDX-License-Identifier: Apache-2.0
/** The HTTP status and the body for each error. */
import { CallError, type CallErrorCode } from '@aeron/service-protocol/internal';
import { rejectionMessage } from '../access/rejection.ts';
import { toJson } from './json.ts';

/** The HTTP status for the errors that a service declares. */
export const SERVICE_ERROR_STATUS = 422;

export const HTTP_STATUS_BY_CODE: Readonly<Record<CallErrorCode, number>> = {
  INVALID_INPUT: 400,
  INVALID_MESSAGE: 400,
  FORMAT_TOO_NEW: 400,
  UNAUTHENTICATED: 401,
  FORBIDDEN: 403,
  READ_ONLY: 403,
  UNKNOWN_CALL: 404,
  UNKNOWN_TOPIC: 404,
  UNKNOWN_CONSUMER: 404,
  NOT_UNIQUE: 409,
  NOT_READY: 409,
  FENCED: 409,
  OUT_OF_ORDER: 409,
  INCARNATION_CHANGED: 409,
  MESSAGES_DELETED: 410,
  KEY_REUSED: 422,
  INVALID_VALUE: 422,
  LIMIT_REACHED: 429,
  HANDLER_FAILED: 500,
  MESSAGES_CORRUPT: 500,
  SESSION_LOST: 502,
  UNAVAILABLE: 503,
  NOT_STARTED: 503,
  CLIENT_EXPIRED: 503,
  BEING_REPAIRED: 503,
  TOO_STALE: 503,
  NOT_STANDBY: 503,
  ABORTED: 503,
  CLOSED: 503,
  TIMEOUT: 504,
  DISK_FULL: 507,
};

/** An `INVALID_INPUT` error with an explicit HTTP status, such as 413, instead of the default 400. */
export class RequestError extends CallError {
  readonly status: number;

  constructor(status: 400 | 405 | 413 | 414 | 415 | 426 | 431, text: string) {
    super('INVALID_INPUT', text, { outcome: 'not-applied' });
    this.status = status;
  }
}

export function statusOf(error: CallError): number {
  if (error instanceof RequestError) {
    return error.status;
  }
  return Object.hasOwn(HTTP_STATUS_BY_CODE, error.code)
    ? HTTP_STATUS_BY_CODE[error.code as CallErrorCode]
    : SERVICE_ERROR_STATUS;
}

export function errorBodyOf(error: CallError): string {
  const { code, outcome, data } = error;
  return JSON.stringify({ code, outcome, message: rejectionMessage(error), data: toJson(data) });
}
