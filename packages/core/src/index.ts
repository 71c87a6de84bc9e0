// SPDX-License-Identifier: Apache-2.0
/** Public entry for applications. Other packages of this project use `./internal`. */

export {
  AeronError,
  type AeronErrorCode,
  type AeronErrorOptions,
  AgentTerminationError,
  type AgentTerminationOptions,
  ConfigurationError,
  DURATION_FORMS,
  type Duration,
  ERROR_CODES,
  type ErrorCategory,
  INFO_CODES,
  isAeronError,
  type LogCode,
  type LogDetails,
  type LogFields,
  type Logger,
  type MessageText,
  parseDurationMs,
  parseDurationNs,
  parseSize,
  SIZE_FORMS,
  type Size,
  type TextWithFields,
  toByteCount,
  toMilliseconds,
  WARNING_CODES,
} from '@aeron/base';
export * from './agent/agent.ts';
export * from './agent/idle-strategy.ts';
export * from './base/open-once.ts';
export * from './buffer/atomic-buffer.ts';
export {
  createIdleStrategy,
  IDLE_STRATEGY_ALIASES,
  type IdleStrategyDependencies,
  idleStrategyAlias,
} from './config/idle-strategy-settings.ts';
export type { ServerDependencies } from './config/server-dependencies.ts';
export * from './counters/counters-descriptor.ts';
export * from './counters/counters-reader.ts';
export * from './counters/readable-counter.ts';
