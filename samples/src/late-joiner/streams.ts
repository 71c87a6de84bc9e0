// SPDX-License-Identifier: Apache-2.0
/**
 * A stream of updates, and a second stream with snapshots for subscribers that join late or have missed something.
 *
 * Both streams have the same session id. The reserved value in a snapshot's frame header is the position of the last
 * update that the snapshot contains. From the session id and that position, a subscriber finds the first update after
 * the snapshot.
 */
import { type Aeron, AeronError, ChannelUri, type MessageBytes } from '@aeron/client';
import { type Change, Sessions } from './sessions.ts';

/** Publisher and subscribers use the same values. */
export interface Streams {
  readonly channel: string;
  readonly updateStreamId: number;
  readonly snapshotStreamId: number;
}

/** The publications close with the client. */
export async function addPublications(aeron: Aeron, { channel, updateStreamId, snapshotStreamId }: Streams) {
  const updates = await aeron.addExclusivePublication(channel, updateStreamId);
  const snapshotChannel = ChannelUri.parse(channel);
  snapshotChannel.put('session-id', String(updates.sessionId));
  const snapshots = await aeron.addExclusivePublication(snapshotChannel.toString(), snapshotStreamId);
  return {
    updates,
    /** The snapshot must contain all earlier updates. After a negative result, retry with the next one. */
    offerSnapshot(snapshot: MessageBytes): number {
      const position = BigInt(updates.position);
      return snapshots.offer(snapshot, () => position);
    },
  };
}

/**
 * Delivers a snapshot first, and then every update that follows it. After a loss, another snapshot comes first.
 *
 * @param signal stops the read, which then rejects with its reason.
 */
export async function readChanges(
  aeron: Aeron,
  { channel, updateStreamId, snapshotStreamId }: Streams,
  onChange: (change: Change) => void,
  signal: AbortSignal,
): Promise<void> {
  const sessions = new Sessions(onChange);
  using updates = await aeron.addSubscription(channel, updateStreamId, {
    unavailableImageHandler: (image) => sessions.remove(image),
    signal,
  });
  using snapshots = await aeron.addSubscription(channel, snapshotStreamId, { signal });
  const readUpdates = async (): Promise<void> => {
    for await (const message of updates.messages({ signal })) {
      sessions.onUpdate(message.image, message);
    }
  };
  const readSnapshots = async (): Promise<void> => {
    for await (const message of snapshots.messages({ signal })) {
      const image = updates.imageBySessionId(message.sessionId);
      if (image !== undefined) {
        sessions.onSnapshot(image, message, Number(message.reservedValue));
      }
    }
  };
  await Promise.all([readAcrossGaps(readUpdates), readAcrossGaps(readSnapshots)]);
}

/** A gap is harmless here, because the next snapshot replaces the missed updates. */
async function readAcrossGaps(read: () => Promise<void>): Promise<void> {
  for (;;) {
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof AeronError && error.code === 'STREAM_GAP')) {
        throw error;
      }
    }
  }
}
