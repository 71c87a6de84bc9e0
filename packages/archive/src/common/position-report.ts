// SPDX-License-Identifier: Apache-2.0
/** An atomic snapshot of a recording's state, which the archive sends to a client that awaits a position. */
export interface PositionReport {
  /** The recorded or the durable position, whichever the client requested. */
  readonly position: number;
  /** -1 while the recording is active. */
  readonly stopPosition: number;
  /** How often the recording has been truncated since the archive started. */
  readonly truncationCount: number;
  /** The session id of the publication that was recorded last. */
  readonly sessionId: number;
}

/** The error message for a wait during which the recording was truncated. */
export const TRUNCATED = 'the recording was truncated, so the position may hold other data than was published there';
