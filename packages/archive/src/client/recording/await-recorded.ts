// SPDX-License-Identifier: Apache-2.0
/** Waits until an archive has written a stream up to a position, or until that would survive a power failure. */
import { NULL_VALUE } from '@aeron/client';
import { AeronError } from '@aeron/core/internal';
import type { ArchiveAccess } from '../archive-access.ts';
import type { ArchiveWaitOptions } from '../archive-operations.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import { queryUntil } from './query-until.ts';

/** @param session in which the wait began. @returns how far the recording has got, at least `position`. */
export async function queryRecorded(
  client: ArchiveAccess,
  recordingId: number,
  position: number,
  options: ArchiveWaitOptions,
  session: ArchiveSession | undefined,
): Promise<number> {
  const facts = `recordingId=${recordingId} position=${position}`;
  const query = async (): Promise<number | undefined> => {
    const stopPosition = await client.getStopPosition(recordingId, options);
    const recorded =
      stopPosition === NULL_VALUE ? await client.getRecordingPosition(recordingId, options) : stopPosition;
    checkNotStoppedBefore(position, stopPosition, facts);
    return recorded >= position ? recorded : undefined;
  };
  return await queryUntil(client, withinOneSession(client, facts, query, session), options, () =>
    notRecordedInTime(recordingId, position, options),
  );
}

export function notRecordedInTime(
  recordingId: number,
  position: number,
  { timeoutMs }: ArchiveWaitOptions,
): AeronError {
  return new AeronError(
    'TIMEOUT',
    `not recorded in time: recordingId=${recordingId} position=${position} timeoutMs=${timeoutMs}`,
  );
}

/** @returns how much of the recording is durable, at least up to `position`. */
export async function awaitDurable(
  client: ArchiveAccess,
  recordingId: number,
  position: number,
  options: ArchiveWaitOptions,
): Promise<number> {
  const facts = `recordingId=${recordingId} position=${position}`;
  const query = async (): Promise<number | undefined> => {
    const durablePosition = await client.getDurablePosition(recordingId, options);
    if (durablePosition >= position) {
      return durablePosition;
    }
    checkNotStoppedBefore(position, await client.getStopPosition(recordingId, options), facts);
    return undefined;
  };
  return await queryUntil(client, withinOneSession(client, facts, query), options, () => {
    return new AeronError('TIMEOUT', `not durable in time: ${facts} timeoutMs=${options.timeoutMs}`);
  });
}

/** An archive that has restarted may have lost the message, and recorded another one at the same position. So its answer proves nothing. */
function withinOneSession<T>(
  client: ArchiveAccess,
  facts: string,
  query: () => Promise<T>,
  first = client.session,
): () => Promise<T> {
  let session = first;
  const check = (): void => {
    session ??= client.session;
    if (session !== client.session && !client.isClosed) {
      const advice =
        'call resumeRecording, then offer again each message with a higher position than the new publication';
      throw new AeronError(
        'ARCHIVE_DISCONNECTED',
        `lost the connection to the archive, so the message may be lost: ${facts}; ${advice}`,
      );
    }
  };
  return () => {
    check();
    return query().finally(check);
  };
}

function checkNotStoppedBefore(position: number, stopPosition: number, facts: string): void {
  if (stopPosition !== NULL_VALUE && stopPosition < position) {
    const problem = 'the recording has stopped before this position';
    throw new AeronError('ARCHIVE', `${problem}: stopPosition=${stopPosition} ${facts}`);
  }
}
