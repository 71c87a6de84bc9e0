// SPDX-License-Identifier: Apache-2.0
/** Operational errors. Test an error's `code`, never its class: `instanceof` fails if a package is installed twice. */

import { fieldsOf, type LogFields, type MessageText, plainText } from './message-text.ts';
import type { WARNING_CODES } from './warning-codes.ts';

/** Severity, as in Java Aeron. */
export type ErrorCategory = 'FATAL' | 'ERROR' | 'WARN';

const error = (doc: string) => ({ category: 'ERROR', doc }) as const;
const fatal = (doc: string) => ({ category: 'FATAL', doc }) as const;

/** One row per code: its default category and its meaning. */
export const ERROR_CODES = {
  AERON: error('An operation failed or was rejected.'),
  CONFIGURATION: error('A setting is missing, malformed, out of range, or conflicts with another setting.'),
  REGISTRATION: error('The driver rejected a command. `errorCode` gives the reason.'),
  DRIVER_TIMEOUT: fatal('No media driver is running, or the driver did not respond in time.'),
  CLIENT_TIMEOUT: fatal('The driver missed the heartbeats of this client, and released its resources.'),
  CONDUCTOR_SERVICE_TIMEOUT: fatal(
    'The driver removed this client, because it was blocked or suspended for longer than the liveness timeout.',
  ),
  IMAGE_LOST: error(
    'A publisher disconnected without ending its stream, revoked it, or left a writable stream unfinished. Its last messages may be missing.',
  ),
  STREAM_GAP: error(
    'A subscription missed messages of a publisher, because the subscriber was too slow or unreachable. Reading again continues after the gap. A channel with `tether=false` or `reliable=false` accepts gaps. A loop over the messages of a cluster throws it after a change of the leader or the session.',
  ),
  ARCHIVE: error('The archive rejected or failed a request. `errorCode` gives the reason.'),
  NOT_RECORDED: error(
    'The archive stopped recording a stream, or failed to record it. A recorded publication closes with this error.',
  ),
  ARCHIVE_DISCONNECTED: error(
    'The connection to the archive was lost. It is unknown whether the request was executed.',
  ),
  CLUSTER: error('A cluster rejected a request, or a cluster component failed.'),
  CLUSTER_RESTART: error(
    "A cluster member stopped in order to rebuild its state. This code appears in the `cause` of the member's error. Restart the member's consensus module with new service instances.",
  ),
  CLUSTER_SERVICE: error(
    'A replicated service threw the error in `cause`. Nothing is rolled back, and the service continues.',
  ),
  CLUSTER_NOT_STANDBY: error(
    'A client with `readFromStandby` connected to a member that cannot serve its reads. Either the member is not a standby, or its service does not implement `onStandbyQuery`.',
  ),
  CLUSTER_SESSION_LOST: error(
    'The cluster session was lost. It is unknown whether the cluster processed the last messages.',
  ),
  CLUSTER_INCARNATION_CHANGED: error(
    'The client reconnected, but the cluster had been restored from a backup or bootstrapped again. Writes that the old cluster acknowledged may be missing.',
  ),
  CLUSTER_PEER_REJECTED: error("A peer belongs to another cluster, or its settings differ from this member's."),
  CLUSTER_DIVERGED: error("The members' services have diverged in state or output. Look for non-deterministic code."),
  CLUSTER_VERSIONS_DIVERGED: error(
    'Members that run different service versions have diverged in state or output. No data is discarded. Roll back the last deployment.',
  ),
  CLUSTER_APP_VERSION: error(
    'The leader, a snapshot or the log has a service version that is incompatible with the deployed version.',
  ),
  CLUSTER_CALL_NOT_ALLOWED: error('A service called the cluster API from a context where the call is not allowed.'),
  LOG_GAP: error('A log range that a member or a backup needs is missing. The message gives the positions.'),
  SNAPSHOT_FAILED: error(
    'A snapshot failed. The log and earlier snapshots remain valid. Fix the cause, and take another snapshot.',
  ),
  SNAPSHOT_UNUSABLE: error(
    'A snapshot is incomplete or of the wrong type. If the member does not recover automatically, run `cluster-tool CLUSTER_DIR invalidate-latest-snapshot`.',
  ),
  AUTHENTICATION_REJECTED: error("The cluster rejected this client's credentials."),
  CHANNEL_ENDPOINT: error('The network endpoint of a channel failed. `statusIndicatorId` names its status counter.'),
  CONTROL_PROTOCOL: error('A command to the driver or its reply is invalid, or the driver is too old for the command.'),
  ACTIVE_DRIVER: error('The driver cannot start, because another driver is using the same directory.'),
  ACTIVE_MARK_FILE: error(
    'Another process is using the directory of this archive, cluster member or clustered service.',
  ),
  CNC_NOT_READY: error('The CnC file does not exist, or the driver is still creating it.'),
  CNC_VERSION: error('The command-and-control file was written by an incompatible version of the driver.'),
  CNC_CORRUPT: error('The CnC file is truncated, or its header contains invalid lengths.'),
  LOG_BUFFER_CORRUPT: error('A log buffer file is truncated or has invalid metadata.'),
  STORAGE_SPACE: error('The file system is full, or a memory limit is reached.'),
  FILE_ACCESS: error('A file or directory is missing, or access is denied.'),
  FORMAT_TOO_NEW: error('The file or message was written by a newer release. Install that release.'),
  MAPPING: error('A file could not be mapped into memory.'),
  INVALID_URI: error('A channel URI is malformed.'),
  INVALID_MESSAGE: error('A received message is truncated, or was not encoded with the expected schema.'),
  INVALID_ARGUMENT: error(
    'An argument is of the wrong type or out of range, or an option is unknown. The call had no effect.',
  ),
  INSUFFICIENT_CAPACITY: error('A ring buffer or another buffer in shared memory is full.'),
  TIMEOUT: error('An operation took longer than its `timeoutMs`.'),
  REQUEST_FAILED: error("A responder failed to handle a request. The message contains the responder's error."),
  MAX_POSITION_EXCEEDED: error(
    'A publication cannot send more messages, because it reached the maximum position. Add a new publication.',
  ),
  CLOSED: error('The object, or the client that owns it, is closed.'),
  REENTRANT_CALL: error('A client was called from within one of its callbacks.'),
  TERMINATED: fatal('An agent terminated itself.'),
  BROADCAST_LAPPED: fatal(
    'The client fell behind, so messages from the driver were overwritten before the client read them.',
  ),
  BROADCAST_CORRUPT: error('An invalid record was dropped from a broadcast buffer.'),
  RING_BUFFER_CORRUPT: error(
    'A ring buffer in shared memory had an invalid record or position. The record was dropped.',
  ),
} as const;

/** Code of an {@link AeronError}. The meaning of a code never changes. */
export type AeronErrorCode = keyof typeof ERROR_CODES | keyof typeof WARNING_CODES;

/** Optional properties of an AeronError. */
export interface AeronErrorOptions {
  readonly category?: ErrorCategory | undefined;
  readonly cause?: unknown;
}

/** An operational failure. */
export class AeronError extends Error {
  override readonly name: string = 'AeronError';
  readonly code: AeronErrorCode;
  readonly category: ErrorCategory;
  /** The values in the message, such as `path` or `sessionId`. Includes the fields of an AeronError in `cause`. */
  readonly fields: LogFields;

  /** @param options its `category` defaults to the category of `code` in the table of error codes. */
  constructor(code: AeronErrorCode, message: MessageText, options: AeronErrorOptions = {}) {
    const { cause } = options;
    super(plainText(message), cause === undefined ? undefined : { cause });
    this.code = code;
    this.fields = { ...(isAeronError(cause) && cause.fields), ...fieldsOf(message) };
    this.category = options.category ?? ERROR_CODES[code as keyof typeof ERROR_CODES]?.category ?? 'WARN';
  }

  /** Whether the category is FATAL: the client or driver can't continue. */
  get isFatal(): boolean {
    return this.category === 'FATAL';
  }
}

/** Whether `error` is an AeronError from any installed copy of this package, and has `code` if one is given. */
export function isAeronError(error: unknown, code?: AeronErrorCode): error is AeronError {
  if (!(error instanceof Error) || !('code' in error) || !('category' in error)) {
    return false;
  }
  return code === undefined
    ? (error.code as string) in ERROR_CODES || error.name === 'AeronError'
    : error.code === code;
}

/** The maximum number of causes to follow, because a chain of causes can be circular. */
export const CAUSE_DEPTH_LIMIT = 8;

/** Finds the operating system error, such as `EACCES`, in an error or among its causes. */
export function systemErrorOf(error: unknown): (Error & { readonly code: string; readonly path?: string }) | undefined {
  let each = error;
  for (let depth = 0; depth <= CAUSE_DEPTH_LIMIT && each instanceof Error; depth++, each = each.cause) {
    if ('code' in each && /^E(AI_)?[A-Z0-9]+$/.test(String(each.code))) {
      return each as Error & { readonly code: string };
    }
  }
  return undefined;
}

/** Whether the operating system denied access. Windows uses EPERM for that. */
export function isPermissionError(error: unknown): boolean {
  return ['EACCES', 'EPERM'].includes(systemErrorOf(error)?.code ?? '');
}

/** An invalid setting, or an invalid combination of settings. */
export class ConfigurationError extends AeronError {
  override readonly name = 'ConfigurationError';

  /** @param message the error message. It should name the settings as the user wrote them, and their values. */
  constructor(message: MessageText, options: AeronErrorOptions = {}) {
    super('CONFIGURATION', message, options);
  }
}

/** Options of an AgentTerminationError. */
export interface AgentTerminationOptions extends AeronErrorOptions {
  /** Whether the termination was requested. If so, the error is not passed to the error handler. */
  readonly isExpected?: boolean;
}

/** Thrown by an agent from `doWork` to terminate itself. */
export class AgentTerminationError extends AeronError {
  override readonly name = 'AgentTerminationError';
  readonly isExpected: boolean;

  /** @param message why the agent terminates. */
  constructor(message: MessageText, options: AgentTerminationOptions = {}) {
    super('TERMINATED', message, options);
    this.isExpected = options.isExpected ?? false;
  }
}

/** Thrown for programming errors and impossible states. Assertions are always active. */
class AssertionError extends Error {
  override readonly name = 'AssertionError';
}

export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) {
    throw new AssertionError(message);
  }
}

/**
 * Throws an assertion error. Use it for an impossible case inside an expression. Unlike `assert`, it is called only on
 * failure, so the normal path has no call overhead.
 */
export function fail(message: string): never {
  throw new AssertionError(message);
}

/** Returns an Error unchanged. Any other thrown value becomes the cause of a new AeronError. */
export function toError(thrown: unknown): Error {
  return thrown instanceof Error
    ? thrown
    : new AeronError('AERON', `thrown value is not an Error: ${describeThrown(thrown)}`, { cause: thrown });
}

/** Converts a thrown value to a string. Unlike `String`, it never throws, even if there is no usable `toString`. */
export function describeThrown(thrown: unknown): string {
  try {
    return String(thrown);
  } catch {
    return typeof thrown;
  }
}
