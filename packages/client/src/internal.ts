// SPDX-License-Identifier: Apache-2.0
/** For other packages of this project. Not a stable API. */

export { delay } from './conductor/delay.ts';
export { onAbort } from './conductor/on-abort.ts';
export * from './conductor/ports.ts';
export { MAX_CLIENT_NAME_LENGTH } from './config/client-settings.ts';
export { resolveConnectOptions } from './config/connect-dependencies.ts';
export * from './counter/limit-counters.ts';
export { DriverShutdownError } from './errors/client-errors.ts';
export * from './index.ts';
export { addCounter, addPublication, addSubscription, PendingResource } from './pending-resource.ts';
export { OfferQueue } from './publication/offer-queue.ts';
export * from './reconnecting-link.ts';
export * from './security/fail-closed.ts';
export { MessageReader, type ReadMode } from './streams/message-reader.ts';
export { PeerReader } from './subscription/peer-reader.ts';
export { CounterWatch } from './waiting/counter-watch.ts';
export { type PendingCall, PendingCalls } from './waiting/pending-calls.ts';
export {
  hasInvokedAgents,
  pollUntil,
  RETRY_SOON,
  SessionRunner,
  untilConnected,
  type WaitLimits,
} from './waiting/session-runner.ts';
export { WakeSource } from './waiting/wait-schedule.ts';
export { Waiter } from './waiting/waiter.ts';
