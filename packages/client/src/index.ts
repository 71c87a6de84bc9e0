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
  ReadableCounter,
} from '@aeron/core';
export type { AeronProgram } from './aeron.ts';
export { Aeron, type CounterDetails } from './aeron.ts';
export type { AeronEvents } from './conductor/callbacks.ts';
export type { WaitOptions } from './conductor/ports.ts';
export type { ImageHandlers } from './conductor/registrations.ts';
export type {
  AeronOptions,
  AvailableCounterHandler,
  ClientDependencies,
  PublicationErrorFrameHandler,
  UnavailableCounterHandler,
} from './config/client-options.ts';
export { type ClientSettings, clientSettings } from './config/client-settings.ts';
export type { ConnectConfig, ConnectDependencies } from './config/connect-dependencies.ts';
export * from './counter/aeron-counters.ts';
export { Counter } from './counter/counter.ts';
export {
  CLIENT_CHANNELS,
  type ClientChannelName,
  type ClientDiagnosticMessages,
  type ClientMessage,
} from './diagnostics/client-channels.ts';
export {
  type DriverActivityOptions,
  DriverDirectory,
  type DriverDirectoryOptions,
  type DriverFacts,
} from './driver-directory.ts';
export * from './errors/client-errors.ts';
export { FeedPublisher, type FeedStreams } from './feed/feed-publisher.ts';
export type { FeedMessage } from './feed/feed-sessions.ts';
export { BufferClaim } from './publication/buffer-claim.ts';
export { ConcurrentPublication } from './publication/concurrent-publication.ts';
export { DirectBufferVector } from './publication/direct-buffer-vector.ts';
export { ExclusivePublication } from './publication/exclusive-publication.ts';
export type { MessageBytes, MessageParts, MessageRange, ReservedValueSupplier } from './publication/message-types.ts';
export type { OfferOptions } from './publication/offer-queue.ts';
export * from './publication/offer-result.ts';
export { Publication } from './publication/publication.ts';
export type { RequestChannels } from './request/request-channels.ts';
export type { Requester, RequesterOptions } from './request/requester.ts';
export type { RequestHandler, Responder, ResponderOptions } from './request/responder.ts';
export { ALLOW_ALL_AUTHENTICATOR, type Authenticator, type SessionProxy } from './security/authenticator.ts';
export {
  ALLOW_ALL,
  type AuthorisationRule,
  type AuthorisationService,
  DENY_ALL,
  SimpleAuthorisationService,
} from './security/authorisation-service.ts';
export { type CredentialsSupplier, NULL_CREDENTIALS } from './security/credentials-supplier.ts';
export { SimpleAuthenticator, type SimplePrincipal } from './security/simple-authenticator.ts';
export { Message } from './streams/message.ts';
export type { BatchesOptions } from './streams/message-batches.ts';
export type { MessageIterator, MessagesOptions } from './streams/message-iterator.ts';
export type { Polling, PollingOptions } from './streams/polling.ts';
export { type ReadableOptions, readable, readableStream } from './streams/readable.ts';
export type { EventWaitOptions } from './streams/wait-for.ts';
export { type WritableOptions, type WritablePublication, writable, writableStream } from './streams/writable.ts';
export { BufferBuilder } from './subscription/buffer-builder.ts';
export { ControlledAction } from './subscription/controlled-action.ts';
export { ControlledFragmentAssembler } from './subscription/controlled-fragment-assembler.ts';
export { FragmentAssembler } from './subscription/fragment-assembler.ts';
export type {
  BlockHandler,
  ControlledFragmentHandler,
  FragmentHandler,
  RawBlockHandler,
} from './subscription/handlers.ts';
export type { Header } from './subscription/header.ts';
export type { Image } from './subscription/image.ts';
export { ImageControlledFragmentAssembler } from './subscription/image-controlled-fragment-assembler.ts';
export { ImageFragmentAssembler } from './subscription/image-fragment-assembler.ts';
export type { ImageSubscription } from './subscription/image-state.ts';
export type { AvailableImageHandler, Subscription, UnavailableImageHandler } from './subscription/subscription.ts';
