// SPDX-License-Identifier: Apache-2.0
/** Rejections of client commands. The error code tells the client the reason. */
import { type ChannelUri, ErrorCode, invalidUri } from '@aeron/codecs/internal';
import { AeronError, type ErrorCategory, isAeronError, type MessageText } from '@aeron/core/internal';

/** @source aeron-client/ControlProtocolException */
export class ControlProtocolError extends AeronError {
  override readonly name = 'ControlProtocolError';
  /** One of `ErrorCode`. */
  readonly errorCode: number;

  constructor(errorCode: number, message: MessageText, options: { readonly cause?: unknown } = {}) {
    const isTransient = errorCode === ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE;
    const category: ErrorCategory = isTransient ? 'WARN' : 'ERROR';
    super('CONTROL_PROTOCOL', message, { ...options, category });
    this.errorCode = errorCode;
  }
}

/** Throws INVALID_URI with the problem and the channel. The client gets the error code INVALID_CHANNEL. */
export function throwInvalidUri(channel: string | ChannelUri, problem: MessageText): never {
  throw invalidUri(String(channel), problem);
}

/** Like `throwInvalidUri`, for callers that do not have the full channel URI. @throws AeronError INVALID_URI. */
export function throwInvalidChannel(message: MessageText): never {
  throw new AeronError('INVALID_URI', message);
}

// The error code and message that the driver sends to a client.

export interface ErrorResponse {
  readonly errorCode: number;
  readonly message: string;
}

/** The maximum number of nested causes to examine, because a chain of causes can be circular. */
const CAUSE_DEPTH_LIMIT = 16;

/**
 * Returns the error code and the message for a client. An unexpected error gets the code GENERIC_ERROR, and its message
 * starts with the class of the error.
 *
 * @source aeron-driver/ClientCommandAdapter
 */
export function errorResponse(error: unknown): ErrorResponse {
  if (error instanceof ControlProtocolError) {
    return { errorCode: error.errorCode, message: error.message };
  }
  if (isAeronError(error, 'INVALID_URI')) {
    return { errorCode: ErrorCode.INVALID_CHANNEL, message: error.message };
  }
  if (!(error instanceof Error)) {
    return { errorCode: ErrorCode.GENERIC_ERROR, message: String(error) };
  }
  if (isStorageSpaceError(error)) {
    return { errorCode: ErrorCode.STORAGE_SPACE, message: error.message };
  }
  const message = error instanceof AeronError ? error.message : `${error.name}: ${error.message}`;
  return { errorCode: ErrorCode.GENERIC_ERROR, message };
}

/**
 * Returns the error message for a client. INVALID_CHANNEL and GENERIC_ERROR get the same prefix as in the C driver,
 * because applications search messages for that prefix. The messages of the other codes already contain the name of
 * their code.
 */
export function clientErrorText({ errorCode, message }: ErrorResponse): string {
  switch (errorCode) {
    case ErrorCode.INVALID_CHANNEL:
      return `(-${errorCode}) invalid channel: ${message}`;
    case ErrorCode.GENERIC_ERROR:
      return `(-${errorCode}) generic error: ${message}`;
    default:
      return message;
  }
}

function isStorageSpaceError(error: Error): boolean {
  let current: unknown = error;
  for (let depth = 0; current instanceof Error && depth < CAUSE_DEPTH_LIMIT; depth++) {
    if (('code' in current && current.code === 'ENOSPC') || isAeronError(current, 'STORAGE_SPACE')) {
      return true;
    }
    current = current.cause;
  }
  return false;
}
