// SPDX-License-Identifier: Apache-2.0
/** The options of a PersistentSubscription, and their checks. */
import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError } from '@aeron/core/internal';
import type { ArchiveClientConfig, ArchiveClientOptions } from '../config/archive-client-options.ts';
import { type FollowListener, FROM_LIVE } from '../following/follow-recording.ts';
import { checkReplayChannel } from '../following/replay-channel.ts';

/** The options of a persistent subscription. */
export interface PersistentSubscriptionOptions {
  /** The options of the archive client, including the Aeron client to use. */
  readonly archive: ArchiveClientOptions;
  readonly recordingId: number;
  /** `FROM_START`, `FROM_LIVE` (the default), or the end position of the last message that was read. */
  readonly startPosition?: number | undefined;
  readonly liveChannel: string;
  readonly liveStreamId: number;
  /** Channel on which the archive replays; see `AeronArchive.replay`. */
  readonly replayChannel: string;
  readonly replayStreamId: number;
  readonly listener?: FollowListener | undefined;
}

/** @throws AeronError INVALID_ARGUMENT, INVALID_URI. */
export function checkPersistentOptions(
  options: PersistentSubscriptionOptions,
  { channels }: ArchiveClientConfig,
): void {
  const { recordingId, startPosition = FROM_LIVE, replayChannel, liveChannel } = options;
  ChannelUri.parse(liveChannel);
  if (!(recordingId >= 0)) {
    throw new AeronError('INVALID_ARGUMENT', `recordingId must be 0 or more: recordingId=${recordingId}`);
  }
  if (!(startPosition >= FROM_LIVE)) {
    throw new AeronError('INVALID_ARGUMENT', `startPosition must be -2 or more: startPosition=${startPosition}`);
  }
  checkReplayChannel(replayChannel, channels);
}
