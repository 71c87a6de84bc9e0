// SPDX-License-Identifier: Apache-2.0
/** The public API. Other packages of this project use `./internal`. */

export {
  ChannelEndpointStatus,
  ChannelUri,
  ChannelUriStringBuilder,
  channelEndpointStatusName,
  channelUri,
  DRIVER_COUNTERS,
  ErrorCode,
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
  NULL_VALUE,
} from '@aeron/codecs/internal';
// Exported by name, because the build drops a star export of another package when two entry points share a chunk.
export {
  AeronError,
  type AeronErrorCode,
  type AeronErrorOptions,
  type Agent,
  AgentTerminationError,
  type AgentTerminationOptions,
  AtomicBuffer,
  BackoffIdleStrategy,
  type BackoffLimits,
  type BytesLike,
  ConfigurationError,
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
  type ErrorHandler,
  FixedIdleStrategy,
  IDLE_CONTINUE,
  IDLE_STRATEGY_ALIASES,
  IDLE_YIELD,
  type IdleStrategy,
  type IdleStrategyDependencies,
  idleStrategyAlias,
  isAeronError,
  MAX_COUNTER_KEY_LENGTH,
  MAX_COUNTER_LABEL_LENGTH,
  NULL_COUNTER_ID,
  type OpenOnce,
  openOnce,
  ReadableCounter,
} from '@aeron/core';
export type { AeronProgram } from './api/aeron.ts';
export { Aeron, type CounterDetails } from './api/aeron.ts';
export {
  type DriverActivityOptions,
  DriverDirectory,
  type DriverDirectoryOptions,
  type DriverFacts,
} from './api/driver-directory.ts';
export type { FeedMessage } from './api/feed.ts';
export { FeedPublisher, type FeedStreams } from './api/feed.ts';
export {
  type ReadableOptions,
  readable,
  readableStream,
  type WritableOptions,
  type WritablePublication,
  writable,
  writableStream,
} from './api/node-streams.ts';
export type { RequestChannels } from './api/request-channels.ts';
export type { Requester, RequesterOptions } from './api/requester.ts';
export type { RequestHandler, Responder, ResponderOptions } from './api/responder.ts';
export * from './conductor/aeron-counters.ts';
export type { AeronEvents } from './conductor/callbacks.ts';
export {
  CLIENT_CHANNELS,
  type ClientChannelName,
  type ClientDiagnosticMessages,
  type ClientMessage,
} from './conductor/client-diagnostics.ts';
export type {
  AeronOptions,
  AvailableCounterHandler,
  ClientDependencies,
  PublicationErrorFrameHandler,
  UnavailableCounterHandler,
} from './conductor/client-options.ts';
export { type ClientSettings, clientSettings } from './conductor/client-settings.ts';
export { Counter } from './conductor/counter.ts';
export type { ImageHandlers } from './conductor/registrations.ts';
export { BufferClaim } from './publication/buffer-claim.ts';
export { ConcurrentPublication } from './publication/concurrent-publication.ts';
export { DirectBufferVector } from './publication/direct-buffer-vector.ts';
export { ExclusivePublication } from './publication/exclusive-publication.ts';
export type { MessageBytes, MessageParts, MessageRange, ReservedValueSupplier } from './publication/message-parts.ts';
export type { OfferOptions } from './publication/offer-queue.ts';
export * from './publication/offer-result.ts';
export { Publication } from './publication/publication.ts';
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
export { BufferBuilder } from './subscription/buffer-builder.ts';
export {
  ControlledFragmentAssembler,
  FragmentAssembler,
  ImageControlledFragmentAssembler,
  ImageFragmentAssembler,
} from './subscription/fragment-assemblers.ts';
export type {
  BlockHandler,
  ControlledFragmentHandler,
  FragmentHandler,
  RawBlockHandler,
} from './subscription/handlers.ts';
export { ControlledAction } from './subscription/handlers.ts';
export type { Header } from './subscription/header.ts';
export type { Image } from './subscription/image.ts';
export type { ImageSubscription } from './subscription/image-state.ts';
export { Message } from './subscription/message.ts';
export type { BatchesOptions, MessageIterator, MessagesOptions } from './subscription/message-iterator.ts';
export type { Polling, PollingOptions } from './subscription/polling.ts';
export type { AvailableImageHandler, Subscription, UnavailableImageHandler } from './subscription/subscription.ts';
export * from './waiting/client-errors.ts';
export type { WaitOptions } from './waiting/ports.ts';
export type { EventWaitOptions } from './waiting/waiter.ts';
