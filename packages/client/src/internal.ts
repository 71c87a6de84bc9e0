// SPDX-License-Identifier: Apache-2.0
/** For other packages of this project. Not a stable API. */

export { delay, onAbort, type PendingCall, PendingCalls } from '@aeron/core/internal';
export { MAX_CLIENT_NAME_LENGTH } from './conductor/client-settings.ts';
export * from './index.ts';
export * from './low-level.ts';
export { checkClaim } from './publication/buffer-claim.ts';
export { keepMessage } from './publication/keep-message.ts';
export { MessageEncoder } from './publication/message-encoder.ts';
export {
  checkBatchArguments,
  checkMessage,
  checkMessageAndRange,
  checkPackedMessages,
  toVector,
} from './publication/message-parts.ts';
export { OfferQueue } from './publication/offer-queue.ts';
export { checkOfferResult } from './publication/offer-result.ts';
export type { MarkablePublication } from './publication/publication.ts';
export { checkCredentialsSupplier } from './servers/authenticator.ts';
export * from './servers/authorisation-service.ts';
export { resolveConnectOptions } from './servers/connect-dependencies.ts';
export { CounterWatch } from './servers/counter-watch.ts';
export * from './servers/limit-counters.ts';
export { PeerReader } from './servers/peer-reader.ts';
export {
  addCounter,
  addDescribedCounter,
  addPublication,
  addSubscription,
  PendingResource,
} from './servers/pending-resource.ts';
export * from './servers/reconnecting-link.ts';
export {
  hasInvokedAgents,
  pollUntil,
  RETRY_SOON,
  SessionRunner,
  untilConnected,
  type WaitLimits,
} from './servers/session-runner.ts';
export { Header } from './subscription/header.ts';
export { requireKeptRange } from './subscription/latest-message.ts';
export type { RecordingOrigin } from './subscription/message.ts';
export { MAX_BATCH_MESSAGES, MessageBatchScanner } from './subscription/message-batch-scanner.ts';
export { copyMessage } from './subscription/message-copies.ts';
export { MessageReader, type ReadMode } from './subscription/message-reader.ts';
export { checkPollArguments } from './waiting/arguments.ts';
export { DriverShutdownError } from './waiting/client-errors.ts';
export * from './waiting/resource-conductor.ts';
export { WakeSource } from './waiting/wait-schedule.ts';
export { Waiter } from './waiting/waiter.ts';
