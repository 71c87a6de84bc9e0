// SPDX-License-Identifier: Apache-2.0
/**
 * The layer below `ArchiveClient`, with Java Aeron's classes. It is for code that is ported from Java, and for
 * applications with their own duty cycle. Applications start with `ArchiveClient` in the main entry.
 *
 * @packageDocumentation
 */

export { AeronArchive, type AeronArchiveEvents, SourceLocation } from './client/aeron-archive.ts';
export { resolveArchiveClientOptions } from './client/control/archive-client-options.ts';
export type { ArchiveProxy, ArchiveRequestFields, ArchiveRequestName } from './client/control/archive-proxy.ts';
export { type ControlHandlers, ControlStream } from './client/control/archive-proxy.ts';
export type { ArchiveRequest, ArchiveRequestOptions, RequestObserver } from './client/control/archive-request.ts';
export { ArchiveSession, type ArchiveSessionListener } from './client/control/archive-session.ts';
export { AsyncConnect, CONNECT_STEPS, type ConnectStep } from './client/control/async-connect.ts';
export type { PersistentSubscriptionOptions } from './client/following/persistent-subscription.ts';
export { PersistentSubscription } from './client/following/persistent-subscription.ts';
export { RecordingEventsAdapter, type RecordingEventsListener } from './client/recording/recording-events-adapter.ts';
export { RecordingPos } from './client/recording/recording-pos.ts';
export type { MergeState } from './client/replay/replay-merge.ts';
export { ReplayMerge, type ReplayMergeOptions } from './client/replay/replay-merge.ts';
