// SPDX-License-Identifier: Apache-2.0
/**
 * The errors, durations and sizes of all packages. `@aeron/core` exports them too.
 *
 * @packageDocumentation
 */
export {
  AeronError,
  type AeronErrorCode,
  type AeronErrorOptions,
  AgentTerminationError,
  type AgentTerminationOptions,
  ConfigurationError,
  ERROR_CODES,
  type ErrorCategory,
  isAeronError,
} from './values/aeron-error.ts';
export { INFO_CODES } from './values/info-codes.ts';
export type { LogCode, LogDetails, Logger } from './values/log-message.ts';
export type { LogFields, MessageText, TextWithFields } from './values/message-text.ts';
export {
  DURATION_FORMS,
  type Duration,
  parseDurationMs,
  parseDurationNs,
  parseSize,
  SIZE_FORMS,
  type Size,
  toByteCount,
  toMilliseconds,
} from './values/quantities.ts';
export { WARNING_CODES } from './values/warning-codes.ts';
