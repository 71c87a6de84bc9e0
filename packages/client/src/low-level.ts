// SPDX-License-Identifier: Apache-2.0
/**
 * The low-level API: controlled polling, idle strategies, counters, and authentication for servers. It is for code that
 * is ported from Java, and for applications with their own duty cycle. Most applications start with `Aeron`.
 *
 * Like `AtomicBuffer`, the descriptors (`FrameDescriptor`, `LogBufferDescriptor`) and the term readers and scanners do
 * not check the types of their arguments.
 *
 * @packageDocumentation
 */

export {
  ChannelEndpointStatus,
  ChannelUriStringBuilder,
  channelEndpointStatusName,
  DRIVER_COUNTERS,
  type ErrorCodeName,
  type PublicationErrorFrame,
  SYSTEM_COUNTERS,
  SystemCounterId,
} from '@aeron/codecs';
export {
  findHeartbeatCounterId,
  findLocalSocketAddress,
  findLocalSocketAddresses,
  isHeartbeatActive,
  type LogBuffers,
  NULL_VALUE,
  TermGapScanner,
  TermScanner,
} from '@aeron/codecs/internal';
export {
  type AeronErrorOptions,
  type Agent,
  AgentTerminationError,
  type AgentTerminationOptions,
  BackoffIdleStrategy,
  type BackoffLimits,
  type BytesLike,
  ControllableIdle,
  ControllableIdleStrategy,
  type CounterConsumer,
  type CounterMetadataConsumer,
  CounterState,
  CountersReader,
  createIdleStrategy,
  DEFAULT_BACKOFF,
  DEFAULT_COUNTER_TYPE_ID,
  ERROR_CODES,
  type ErrorCategory,
  FixedIdleStrategy,
  IDLE_CONTINUE,
  IDLE_STRATEGY_ALIASES,
  IDLE_YIELD,
  type IdleStrategy,
  type IdleStrategyDependencies,
  INFO_CODES,
  idleStrategyAlias,
  type LogCode,
  MAX_COUNTER_KEY_LENGTH,
  MAX_COUNTER_LABEL_LENGTH,
  NULL_COUNTER_ID,
  ReadableCounter,
  WARNING_CODES,
} from '@aeron/core';
export {
  AgentRunner,
  BusySpinIdleStrategy,
  NoOpIdleStrategy,
  SleepingIdleStrategy,
  SleepingMillisIdleStrategy,
  YieldingIdleStrategy,
} from './api/agents.ts';
export type { DriverActivityOptions, DriverDirectoryOptions, DriverInfo } from './api/driver-directory.ts';
export {
  FrameDescriptor,
  LogBufferDescriptor,
  mapLogBuffers,
  TermBlockScanner,
  TermReader,
} from './api/log-buffer-access.ts';
export type { WritablePublication } from './api/node-streams.ts';
export { appendToCounterLabel, setCounterReferenceId, validateCounterTypeId } from './conductor/aeron-counters.ts';
export {
  CLIENT_CHANNELS,
  type ClientChannelName,
  type ClientDiagnosticMessages,
  type ClientMessage,
} from './conductor/client-diagnostics.ts';
export type {
  AvailableCounterHandler,
  ClientDependencies,
  PublicationErrorFrameHandler,
  UnavailableCounterHandler,
} from './conductor/client-options.ts';
export { type ClientSettings, clientSettings } from './conductor/client-settings.ts';
export { DirectBufferVector } from './publication/direct-buffer-vector.ts';
export type { MessageRange, ReservedValueSupplier } from './publication/message-parts.ts';
export { OFFER_RESULTS, offerAdvice } from './publication/offer-result.ts';
export {
  ALLOW_ALL_AUTHENTICATOR,
  type Authenticator,
  type CredentialsSupplier,
  NULL_CREDENTIALS,
  type SessionProxy,
  SimpleAuthenticator,
  type SimplePrincipal,
} from './servers/authenticator.ts';
export {
  ALLOW_ALL,
  type AuthorisationRule,
  type AuthorisationService,
  type AuthorisationSubject,
  DENY_ALL,
  SimpleAuthorisationService,
} from './servers/authorisation-service.ts';
export type { ConnectConfig, ConnectDependencies } from './servers/connect-dependencies.ts';
export type { SubjectPublisherOptions } from './subjects/subject-publisher.ts';
export type { SubjectStats } from './subjects/subject-router.ts';
export type {
  SubjectSubscriberEvents,
  SubjectSubscriberOptions,
  SubscribeOptions,
} from './subjects/subject-subscriber.ts';
export type { SubjectCallbacks } from './subjects/subject-subscription.ts';
export { BufferBuilder } from './subscription/buffer-builder.ts';
export {
  ControlledFragmentAssembler,
  ImageControlledFragmentAssembler,
  ImageFragmentAssembler,
} from './subscription/fragment-assemblers.ts';
export type { BlockHandler, ControlledFragmentHandler, RawBlockHandler } from './subscription/handlers.ts';
export { ControlledAction } from './subscription/handlers.ts';
export type { ImageSubscription } from './subscription/image-state.ts';
export type { AvailableImageHandler, UnavailableImageHandler } from './subscription/subscription.ts';
export type { EventWaitOptions } from './waiting/waiter.ts';
