// SPDX-License-Identifier: Apache-2.0
/**
 * Tasks with which a cluster member asks the archive to protect recordings with checksums and syncs, and to list
 * corrupt recordings. The caller must poll the session while a task runs. A Java archive does not protect recordings
 * and does not report corruption.
 */

import type { Task } from '@aeron/core/internal';
import type { RecordingCorruption } from '../../common/recording-corruption.ts';
import type { ArchiveRequest } from '../control/archive-request.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import { awaitExtension } from '../control/await-extension.ts';
import { awaitDone } from '../replay/open-replay.ts';

const MAX_LISTED_CORRUPTIONS = 100;

const supportsIntegrityBySession = new WeakMap<ArchiveSession, boolean>();

/**
 * Protects all later recordings and replications of the session: they get frame checksums, and are synced unless the
 * sync level was set to 0.
 *
 * @returns the sync level of these recordings; undefined if the archive can't protect them.
 */
export function* protectRecordings(session: ArchiveSession): Task<number | undefined> {
  return yield* requestIfSupported(session, () => session.request('ProtectRecordingsRequest', {}));
}

/** Lists the corruption that the archive has found so far, newest recordings first. */
export function* listCorruption(session: ArchiveSession): Task<readonly RecordingCorruption[]> {
  return (yield* canVerify(session))
    ? (yield* awaitDone(
        'AWAIT_ARCHIVE',
        session.request('ListCorruptionRequest', { maxCount: MAX_LISTED_CORRUPTIONS }),
      )).descriptors
    : [];
}

/**
 * Verifies a recording, from the frame at `fromPosition` to the end of the recording.
 *
 * @returns the first corruption in that range, which may be a corrupt end of the recording.
 * @throws ArchiveError UNKNOWN_RECORDING, INVALID_POSITION.
 */
export function* verifyRecording(
  session: ArchiveSession,
  recordingId: number,
  fromPosition = 0,
): Task<RecordingCorruption | undefined> {
  for (let position = fromPosition; position >= 0 && (yield* canVerify(session));) {
    const { descriptors, relevantId } = yield* awaitDone(
      'AWAIT_ARCHIVE',
      session.request('VerifyRecordingRequest', { recordingId, position }),
    );
    if (descriptors.length > 0) {
      return descriptors[0];
    }
    position = relevantId;
  }
  return undefined;
}

/** Whether the archive verifies recordings. A Java archive does not. */
export function* canVerify(session: ArchiveSession): Task<boolean> {
  if (!supportsIntegrityBySession.has(session)) {
    yield* requestIfSupported(session, () => session.request('ListCorruptionRequest', { maxCount: 0 }));
  }
  return supportsIntegrityBySession.get(session) === true;
}

/**
 * Sends a request that Java Aeron's protocol lacks.
 *
 * @returns the response's `relevantId`; undefined if the request is unsupported.
 */
function* requestIfSupported<Descriptor>(
  session: ArchiveSession,
  send: () => ArchiveRequest<Descriptor>,
): Task<number | undefined> {
  if (session.archiveId === -1n) {
    return undefined; // the archive is too old even for `ArchiveIdRequest`
  }
  const request = send();
  const isSupported = yield* awaitExtension('AWAIT_ARCHIVE', session, request);
  if (request.error !== undefined) {
    throw request.error;
  }
  supportsIntegrityBySession.set(session, isSupported);
  return isSupported ? request.relevantId : undefined;
}
