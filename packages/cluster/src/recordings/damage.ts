// SPDX-License-Identifier: Apache-2.0
/** Finds damaged recordings by replaying them. The archive checks each frame, and its checksum if it has one. */
import type { ArchiveSession } from '@aeron/archive';
import { openReplay } from '@aeron/archive/internal';
import { AeronError, isAeronError, type Task, until } from '@aeron/core/internal';
import { recordedPosition } from './archive-calls.ts';

export interface RecordingDamage {
  readonly recordingId: number;
  readonly intactPosition: number;
  readonly confirmedPosition: number;
  readonly reason: string;
}

const REPLAY = { replayChannel: 'aeron:ipc', replayStreamId: 103 };
const FRAGMENT_LIMIT = 16_384;
const found = new WeakMap<ArchiveSession, readonly RecordingDamage[]>();

/** The damage that this session has found. */
export function listDamage(archive: ArchiveSession): Task<readonly RecordingDamage[]> {
  return until('LIST_DAMAGE', () => found.get(archive) ?? []);
}

export function* verifyRecording(
  archive: ArchiveSession,
  recordingId: number,
  position: number,
): Task<RecordingDamage | undefined> {
  const confirmedPosition = yield* recordedPosition(archive, recordingId);
  try {
    if (position < confirmedPosition) {
      yield* replayAll(archive, recordingId, position, confirmedPosition);
    }
    return undefined;
  } catch (error) {
    if (!isAeronError(error, 'ARCHIVE')) {
      throw error;
    }
    const damage = { recordingId, intactPosition: position, confirmedPosition, reason: error.message };
    found.set(archive, [...(found.get(archive) ?? []), damage]);
    return damage;
  }
}

function* replayAll(archive: ArchiveSession, recordingId: number, position: number, stopPosition: number): Task<void> {
  const errors: Error[] = [];
  const replay = yield* openReplay(archive, {
    ...REPLAY,
    recordingId,
    params: { position },
    onError: (error) => errors.push(error),
  });
  try {
    yield* until('VERIFY', () => {
      replay.image.poll(() => undefined, FRAGMENT_LIMIT);
      if (errors.length > 0) {
        throw errors[0];
      }
      if (replay.image.isClosed && replay.image.position < stopPosition) {
        throw new AeronError('ARCHIVE', `the replay ends early: position=${replay.image.position}`);
      }
      return replay.image.position >= stopPosition || undefined;
    });
  } finally {
    replay.close();
  }
}
