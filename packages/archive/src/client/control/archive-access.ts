// SPDX-License-Identifier: Apache-2.0
/** The part of an `ArchiveClient` that its helpers use: the operations of the archive, and the current connection. */
import type { EventEmitter } from 'node:events';
import type { Aeron } from '@aeron/client';
import type { WaitLimits } from '@aeron/client/internal';
import type { ArchiveClientConfig } from './archive-client-options.ts';
import type { ArchiveOperations, ArchiveWaitOptions } from './archive-operations.ts';
import type { ArchiveSession } from './archive-session.ts';
import type { RecordingDescriptor } from './recording-descriptor.ts';

/** Selects recordings. A field that is left out matches all of them. */
export interface RecordingFilter extends ArchiveWaitOptions {
  readonly fromRecordingId?: number | undefined;
  readonly streamId?: number | undefined;
  /** A substring of the channel. */
  readonly channel?: string | undefined;
  readonly sessionId?: number | undefined;
}

export interface ArchiveAccess extends Omit<ArchiveOperations<object>, keyof EventEmitter> {
  readonly config: ArchiveClientConfig;
  /** The client of the media driver. It is replaced when the media driver restarts. */
  readonly aeron: Aeron;
  /** Undefined while there is no connection. */
  readonly session: ArchiveSession | undefined;
  readonly isConnected: boolean;
  readonly isClosed: boolean;
  /** The error that ends a wait for a connection, or undefined if callers may keep waiting. */
  readonly failure: Error | undefined;
  /** Waits for a connection, by default up to the message timeout. */
  awaitSession(options: ArchiveWaitOptions): Promise<ArchiveSession>;
  recordings(filter?: RecordingFilter): AsyncGenerator<RecordingDescriptor, undefined>;
  /** Calls `probe` after each poll, and resolves with its first result that is not undefined. */
  until<T>(probe: () => T | undefined, limits: WaitLimits, timeoutError: () => Error): Promise<T>;
  poll(): number;
}
