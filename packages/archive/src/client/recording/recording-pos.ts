// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the counter with the position of an active recording. Only clients that use the archive's media driver can see
 * it. Reading the counter is the fastest way to track a recording's progress, and is always up to date.
 */

import { CounterState, type CountersReader, NULL_COUNTER_ID, NULL_VALUE } from '@aeron/client/low-level';
import { ARCHIVE_COUNTERS, type RecordingCounterKey, readRecordingCounterKey } from '@aeron/codecs/internal';
import { COUNTER_KEY_OFFSET, counterMetadataOffset } from '@aeron/core';
import {
  COUNTER_METADATA_LENGTH,
  COUNTER_TYPE_ID_OFFSET,
  checkArgument,
  Expect,
  ExpectObject,
  fenceBeforeAcquire,
  readCounter,
  readCounters,
} from '@aeron/core/internal';

/** Pass it as the archive id to find a recording of any archive. */
const ANY_ARCHIVE = BigInt(NULL_VALUE);

/**
 * Finds the position counter of an active recording, and reads its key.
 *
 * @source aeron-archive/RecordingPos
 */
export const RecordingPos = Object.freeze({
  /** The type id of these counters. */
  RECORDING_POSITION_TYPE_ID: ARCHIVE_COUNTERS.RECORDING_POSITION.typeId,
  /** The result of `getRecordingId` if the counter is not a recording position counter. */
  NULL_RECORDING_ID: NULL_VALUE,

  /** @returns the id of the counter, or NULL_COUNTER_ID if the recording is not active. */
  findCounterIdByRecording(counters: CountersReader, recordingId: number, archiveId: bigint = ANY_ARCHIVE): number {
    checkArgument('recordingId', recordingId, Expect.safeInteger);
    return (
      findActiveRecording(counters, (key) => key.recordingId === recordingId, archiveId)?.counterId ?? NULL_COUNTER_ID
    );
  },

  /** Finds the recording of a publication by its session id. @returns the same as `findCounterIdByRecording`. */
  findCounterIdBySession(counters: CountersReader, sessionId: number, archiveId: bigint = ANY_ARCHIVE): number {
    checkArgument('sessionId', sessionId, Expect.int32);
    return findActiveRecording(counters, (key) => key.sessionId === sessionId, archiveId)?.counterId ?? NULL_COUNTER_ID;
  },

  /** @returns the id of the recording, or -1 if the counter is not a recording position counter. */
  getRecordingId(counters: CountersReader, counterId: number): number {
    return readKey(counters, counterId)?.recordingId ?? NULL_VALUE;
  },

  /** @returns the publisher's address; undefined if the counter is not a recording position counter. */
  getSourceIdentity(counters: CountersReader, counterId: number): string | undefined {
    return readKey(counters, counterId)?.sourceIdentity;
  },

  /** Whether the counter is still allocated to this recording. */
  isActive(counters: CountersReader, counterId: number, recordingId: number): boolean {
    checkCounter(counters, counterId);
    checkArgument('recordingId', recordingId, Expect.safeInteger);
    // For speed, read only the recording id from the key. Then recheck the counter's state, because the key of a freed
    // counter reads as recording id 0.
    const offset = counterMetadataOffset(counterId) + COUNTER_KEY_OFFSET;
    if (!isRecordingCounter(counters, counterId) || counters.metaDataBuffer.getRoundedInt64(offset) !== recordingId) {
      return false;
    }
    fenceBeforeAcquire();
    return isRecordingCounter(counters, counterId);
  },
});

/** Finds the counter of a recording and reads it in one step, because the recording may stop at any time. */
export function findActiveRecording(
  counters: CountersReader,
  matches: (key: RecordingCounterKey) => boolean,
  archiveId: bigint = ANY_ARCHIVE,
): { readonly counterId: number; readonly recordingId: number; readonly position: number } | undefined {
  checkArgument('counters', counters, ExpectObject.countersReader);
  checkArgument('archiveId', archiveId, Expect.bigint64);
  return readCounters(counters, ARCHIVE_COUNTERS.RECORDING_POSITION.typeId, (counterId) => {
    const key = readRecordingCounterKey(counters.getCounterKey(counterId));
    return key !== undefined && matches(key) && (archiveId === ANY_ARCHIVE || key.archiveId === archiveId)
      ? { counterId, recordingId: key.recordingId, position: counters.getRoundedCounterValue(counterId) }
      : undefined;
  })[0];
}

function checkCounter(counters: CountersReader, counterId: number): void {
  checkArgument('counters', counters, ExpectObject.countersReader);
  checkArgument('counterId', counterId, Expect.int32);
}

function readKey(counters: CountersReader, counterId: number): RecordingCounterKey | undefined {
  checkCounter(counters, counterId);
  return readCounter(counters, counterId, (id) =>
    isRecordingCounter(counters, id) ? readRecordingCounterKey(counters.getCounterKey(id)) : undefined,
  );
}

function isRecordingCounter({ metaDataBuffer }: CountersReader, counterId: number): boolean {
  const offset = counterId * COUNTER_METADATA_LENGTH;
  return (
    counterId !== NULL_COUNTER_ID &&
    metaDataBuffer.getInt32Volatile(offset) === CounterState.ALLOCATED &&
    metaDataBuffer.getInt32(offset + COUNTER_TYPE_ID_OFFSET) === ARCHIVE_COUNTERS.RECORDING_POSITION.typeId
  );
}
