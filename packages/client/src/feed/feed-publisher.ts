// SPDX-License-Identifier: Apache-2.0
/**
 * The publisher's side of a feed: a stream of updates, and a second stream with snapshots for subscribers that join late or have missed
 * something.
 *
 * Both streams have the same session id. The reserved value in the frame header of a snapshot is the position of the updates that it
 * contains. With both, a subscriber finds the first update that follows.
 */
import type { WaitOptions } from '../conductor/ports.ts';
import type { ExclusivePublication } from '../publication/exclusive-publication.ts';
import type { AwaitableMessage } from '../publication/offer-queue.ts';
import { withParameters } from '../request/request-channels.ts';
import type { StreamOpener } from '../stream-opener.ts';

/** Where a feed is published. Publisher and subscribers use the same values. */
export interface FeedStreams {
  readonly channel: string;
  readonly updateStreamId: number;
  readonly snapshotStreamId: number;
}

/** Publishes a feed: updates, and now and then a snapshot. */
export class FeedPublisher {
  /** For the updates. */
  readonly updates: ExclusivePublication;
  readonly #snapshots: ExclusivePublication;

  private constructor(updates: ExclusivePublication, snapshots: ExclusivePublication) {
    this.updates = updates;
    this.#snapshots = snapshots;
  }

  /** @internal For `Aeron.addFeedPublisher`. */
  static async open(aeron: StreamOpener, streams: FeedStreams, options: WaitOptions): Promise<FeedPublisher> {
    const { channel, updateStreamId, snapshotStreamId } = streams;
    const updates = await aeron.addExclusivePublication(channel, updateStreamId, options);
    try {
      const snapshotChannel = withParameters(channel, { 'session-id': updates.sessionId });
      return new FeedPublisher(
        updates,
        await aeron.addExclusivePublication(snapshotChannel, snapshotStreamId, options),
      );
    } catch (error) {
      updates.close();
      throw error;
    }
  }

  /**
   * Publishes a snapshot, without waiting. It must contain all updates that were published before this call. Subscribers that have
   * the stream already ignore it.
   *
   * @returns as `Publication.offer`. After a negative result nothing was published: try again with the next snapshot.
   */
  offerSnapshot(message: AwaitableMessage): number {
    const position = BigInt(this.updates.position);
    return this.#snapshots.offer(message, () => position);
  }

  /** Closes both streams. Idempotent. */
  close(): void {
    this.#snapshots.close();
    this.updates.close();
  }

  /** As `close`, for `using`. */
  [Symbol.dispose](): void {
    this.close();
  }
}
