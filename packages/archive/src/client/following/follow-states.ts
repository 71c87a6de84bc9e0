// SPDX-License-Identifier: Apache-2.0
/**
 * The states of following a recording. The numbers are those of the state counter of a PersistentSubscription.
 *
 * @source aeron-archive/PersistentSubscription
 */
export const FOLLOW_STATES = {
  AWAIT_ARCHIVE_CONNECTION: 0,
  AWAIT_LIST_RECORDING_RESPONSE: 2,
  AWAIT_REPLAY_RESPONSE: 4,
  AWAIT_REPLAY_SUBSCRIPTION: 6,
  AWAIT_REPLAY_CHANNEL_ENDPOINT: 7,
  AWAIT_REQUEST_PUBLICATION: 9,
  AWAIT_REPLAY_TOKEN: 11,
  /** Reading the recording. */
  REPLAY: 12,
  /** Reading the recording up to where the live stream has begun. */
  ATTEMPT_SWITCH: 13,
  AWAIT_LIVE: 15,
  LIVE: 16,
  FAILED: 17,
} as const;

/** Name of a state. */
export type FollowState = keyof typeof FOLLOW_STATES;
