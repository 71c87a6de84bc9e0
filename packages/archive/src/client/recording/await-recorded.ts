// SPDX-License-Identifier: Apache-2.0
/** Waits until an archive has written a stream up to a position, or until that would survive a power failure. */
import { NULL_VALUE } from '@aeron/client';
import { delay } from '@aeron/client/internal';
import { AeronError, isAeronError, NS_PER_MS } from '@aeron/core/internal';
import type { ArchiveAccess } from '../control/archive-access.ts';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import type { ArchiveSession } from '../control/archive-session.ts';

/** An archive answers `AwaitDurableRequest` within about a second, whatever has happened. */
const LONGEST_HOLD_MS = 1200;

/**
 * @param session in which the wait began.
 * @returns the recorded position, at least `position`.
 */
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

/** What the archive has confirmed. */
export interface DurableAnswer {
  /** At least the wanted position. */
  readonly position: number;
  /** Whether the recording was truncated before the wait, and since the archive started. */
  readonly wasCut: boolean;
}

/** @throws AeronError ARCHIVE if the recording is truncated during the wait. */
export async function awaitDurable(
  client: ArchiveAccess,
  recordingId: number,
  position: number,
  options: ArchiveWaitOptions,
): Promise<DurableAnswer> {
  const facts = `recordingId=${recordingId} position=${position}`;
  const timeoutError = () => new AeronError('TIMEOUT', `not durable in time: ${facts} timeoutMs=${options.timeoutMs}`);
  const answerLimitMs = LONGEST_HOLD_MS + client.config.settings.messageTimeoutNs / NS_PER_MS;
  const fields = {
    recordingId,
    position: position < Number.MAX_SAFE_INTEGER ? Math.ceil(position) : Number.MAX_SAFE_INTEGER,
  };
  const awaitAnswer = async (leftMs: number): Promise<number> => {
    try {
      const limits = { ...options, timeoutMs: Math.min(leftMs, answerLimitMs) };
      return (await client.request('AwaitDurableRequest', fields, limits)).relevantId;
    } catch (error) {
      throw isAeronError(error, 'TIMEOUT') && leftMs < answerLimitMs ? timeoutError() : error;
    }
  };
  const countCuts = async (): Promise<number> =>
    (await client.request('CutCountRequest', { recordingId }, options)).relevantId;
  let firstCutCount: number | undefined;
  const query = async (leftMs: number): Promise<DurableAnswer | undefined> => {
    // The second call fails on an archive of the reference, which would never answer the other requests.
    const [cutCount, known] = await Promise.all([
      firstCutCount ?? countCuts(),
      client.getDurablePosition(recordingId, options),
    ]);
    firstCutCount = cutCount;
    const durablePosition = known >= position ? known : await awaitAnswer(leftMs);
    if (durablePosition >= position) {
      if ((await countCuts()) !== cutCount) {
        throw new AeronError('ARCHIVE', `the recording was truncated, so the position may hold other data: ${facts}`);
      }
      return { position: durablePosition, wasCut: cutCount > 0 };
    }
    checkNotStoppedBefore(position, await client.getStopPosition(recordingId, options), facts);
    return undefined;
  };
  return await queryUntil(client, withinOneSession(client, facts, query), options, timeoutError);
}

/**
 * An archive that has restarted may have lost the message, and recorded another one at the same position. So its answer
 * proves nothing.
 */
function withinOneSession<T>(
  client: ArchiveAccess,
  facts: string,
  query: (leftMs: number) => Promise<T>,
  first = client.session,
): (leftMs: number) => Promise<T> {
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
  return (leftMs) => {
    check();
    return query(leftMs).finally(check);
  };
}

function checkNotStoppedBefore(position: number, stopPosition: number, facts: string): void {
  if (stopPosition !== NULL_VALUE && stopPosition < position) {
    const problem = 'the recording has stopped before this position';
    throw new AeronError(
      'ARCHIVE',
      `${problem}: stopPosition=${stopPosition} ${facts}; call resumeRecording to continue the recording`,
    );
  }
}

// Repeats a query with growing pauses, until the archive gives the wanted answer.

const FIRST_INTERVAL_MS = 1;
const MAX_INTERVAL_MS = 50;

/**
 * @param query gets the time that is left. It returns undefined if the answer is not the wanted one yet.
 * @param timeoutError made when `timeoutMs` is over. Without `timeoutMs` it never is.
 */
export async function queryUntil<T>(
  { config }: ArchiveAccess,
  query: (leftMs: number) => Promise<T | undefined>,
  { signal, timeoutMs = Number.POSITIVE_INFINITY }: ArchiveWaitOptions,
  timeoutError: () => Error,
): Promise<T> {
  const { clock, scheduler } = config.platform;
  const deadlineNs = clock.nanoTime() + timeoutMs * NS_PER_MS;
  for (let intervalMs = FIRST_INTERVAL_MS; ; intervalMs = Math.min(2 * intervalMs, MAX_INTERVAL_MS)) {
    signal?.throwIfAborted();
    const answer = await query(Math.max(deadlineNs - clock.nanoTime(), 0) / NS_PER_MS);
    if (answer !== undefined) {
      return answer;
    }
    if (clock.nanoTime() >= deadlineNs) {
      throw timeoutError();
    }
    await delay(scheduler, intervalMs, signal);
  }
}
