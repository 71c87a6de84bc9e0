// SPDX-License-Identifier: Apache-2.0
import type { Transitions } from '@aeron/core/internal';

/**
 * The states of a merge and what may follow each of them.
 *
 * @source aeron-archive/ReplayMerge
 */
export const MERGE_STATES = {
  /** The replay destination has a free port, which is not known yet. */
  RESOLVE_REPLAY_PORT: ['GET_RECORDING_POSITION', 'FAILED', 'CLOSED'],
  /** Asking for the recorded position. */
  GET_RECORDING_POSITION: ['REPLAY', 'FAILED', 'CLOSED'],
  /** Asking for the replay. */
  REPLAY: ['CATCHUP', 'FAILED', 'CLOSED'],
  /** Reading the replay up to the position that the recording had when it was last asked for. */
  CATCHUP: ['ATTEMPT_LIVE_JOIN', 'MERGED', 'FAILED', 'CLOSED'],
  /** Asking for the recorded position again, and adding or using the live stream if the replay is near it. */
  ATTEMPT_LIVE_JOIN: ['CATCHUP', 'FAILED', 'CLOSED'],
  /** Only the live stream is left. */
  MERGED: ['CLOSED'],
  FAILED: ['CLOSED'],
  CLOSED: [],
} as const satisfies Transitions<string>;

/** Name of a state. */
export type MergeState = keyof typeof MERGE_STATES;
