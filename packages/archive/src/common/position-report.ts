// SPDX-License-Identifier: Apache-2.0
/** An atomic snapshot of a recording's state, which the archive sends to a client that awaits a position. */
export interface PositionReport {
  /** The recorded or the durable position, whichever the client requested. */
  readonly position: number;
  /** The recording's stop position, or -1 while the recording is active. */
  readonly stopPosition: number;
  /** The number of times that the recording has been truncated since the archive started. */
  readonly truncationCount: number;
  /** The session id of the publication that was recorded last. */
  readonly sessionId: number;
}

/** The error message if a recording is truncated while a client waits for one of its positions. */
export const TRUNCATED_MESSAGE =
  'the recording was truncated, so the message that was published at this position may have been deleted or replaced';
