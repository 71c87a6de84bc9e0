// SPDX-License-Identifier: Apache-2.0
/** The error codes of the control protocol and of error frames. */

import { widenStrings } from '@aeron/core/internal';

/** An error code. */
export interface ErrorCodeRow {
  readonly value: number;
  /** Describes the situation in which the code is sent. */
  readonly doc: string;
}

/**
 * The reasons for which a driver rejects a command, or a receiver rejects a stream.
 *
 * @source aeron-client/ErrorCode
 */
export const ERROR_CODE_ROWS = /* @__PURE__ */ widenStrings({
  UNKNOWN_CODE_VALUE: {
    value: -1,
    doc: 'Stands in for a received error code that this version does not know. A driver never sends it.',
  },
  UNUSED: { value: 0, doc: 'Never sent.' },
  INVALID_CHANNEL: {
    value: 1,
    doc: 'The channel is malformed, or its parameters conflict with each other, with another channel, or with a limit.',
  },
  UNKNOWN_SUBSCRIPTION: {
    value: 2,
    doc: 'No subscription has this registration id, or the command does not apply to that subscription.',
  },
  UNKNOWN_PUBLICATION: { value: 3, doc: 'No publication has this registration id.' },
  CHANNEL_ENDPOINT_ERROR: {
    value: 4,
    doc: 'A channel endpoint failed after it was opened. In this error, the correlation id field holds the id of the status counter of that endpoint.',
  },
  UNKNOWN_COUNTER: { value: 5, doc: 'No counter of this client has this registration id.' },
  UNKNOWN_COMMAND_TYPE_ID: {
    value: 6,
    doc: 'The driver does not recognise the command. The client may be newer than the driver.',
  },
  MALFORMED_COMMAND: { value: 7, doc: 'A command is too short or contains an invalid length.' },
  NOT_SUPPORTED: {
    value: 8,
    doc: 'The driver does not support the request. Only the Java and C drivers may send this code.',
  },
  UNKNOWN_HOST: {
    value: 9,
    doc: "A host name cannot be resolved. This implementation's driver sends INVALID_CHANNEL instead.",
  },
  RESOURCE_TEMPORARILY_UNAVAILABLE: {
    value: 10,
    doc: 'The command needs a resource that is still being closed. Retry the command. This is a warning, and is not recorded in the error log.',
  },
  GENERIC_ERROR: {
    value: 11,
    doc: 'Any other error. The error message gives the details, for example EADDRINUSE and the affected channel.',
  },
  STORAGE_SPACE: {
    value: 12,
    doc: 'The file system of the driver’s directory has insufficient space for a log buffer.',
  },
  IMAGE_REJECTED: { value: 13, doc: 'A subscriber rejected the image. The publisher receives the reason.' },
  PUBLICATION_REVOKED: {
    value: 14,
    doc: "A publication was revoked. Neither this driver nor Java Aeron's sends this code.",
  },
} as const satisfies Readonly<Record<string, ErrorCodeRow>>);

type Rows = typeof ERROR_CODE_ROWS;
/** Name of an error code. */
export type ErrorCodeName = keyof Rows;

/** Error codes by name. */
export const ErrorCode = Object.fromEntries(
  Object.entries(ERROR_CODE_ROWS).map(([name, { value }]) => [name, value]),
) as { readonly [Name in ErrorCodeName]: Rows[Name]['value'] };

const ERROR_NAMES_BY_VALUE: ReadonlyMap<number, ErrorCodeName> = new Map(
  (Object.entries(ErrorCode) as [ErrorCodeName, number][]).map(([name, value]) => [value, name]),
);

/** The name of an error code. `UNKNOWN_CODE_VALUE` if this version does not know it. */
export function errorCodeName(value: number): ErrorCodeName {
  return ERROR_NAMES_BY_VALUE.get(value) ?? 'UNKNOWN_CODE_VALUE';
}
