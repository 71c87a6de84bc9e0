// SPDX-License-Identifier: Apache-2.0
/** The options of `ArchiveClient.consume`. */
import type { FollowListener, LiveChannel } from '../following/follow-recording.ts';
import type { ReplayAddress } from '../following/recording-messages.ts';
import type { CheckpointStore } from './checkpoint.ts';

export interface ConsumeOptions extends FollowListener, ReplayAddress {
  /** Identifies the consumer. It resumes where the last consumer with this name stopped. */
  readonly name: string;
  readonly streamId: number;
  /** A text that the channels of the recordings contain. By default all channels of this stream count. */
  readonly channel?: string | undefined;
  /**
   * A new consumer begins with the oldest recording (`start`, the default), with what is recorded from now on (`now`),
   * or with what was recorded since a point in time.
   */
  readonly from?: 'start' | 'now' | Date | undefined;
  /**
   * The live stream. The consumer switches to it once it has read all older data. By default everything comes from the
   * archive.
   */
  readonly live?: LiveChannel | undefined;
  /** The place for the checkpoints: a directory, `aeron-consumers` by default, or a store of the application. */
  readonly checkpoints?: string | CheckpointStore | undefined;
  /**
   * The interval at which the checkpoint is saved. After a crash, the messages of one interval come again. Default
   * 1000.
   */
  readonly saveIntervalMs?: number | undefined;
  /**
   * Yields copies, which the application may keep. Otherwise `data` is valid only until the next message is requested.
   * Default false.
   */
  readonly copy?: boolean | undefined;
  /** Ends the iteration, which then rejects with the reason of the signal. */
  readonly signal?: AbortSignal | undefined;
}
