// SPDX-License-Identifier: Apache-2.0
import { RecordingState } from '@aeron/codecs/internal-archive';
import { planRetention, type RetainedRecording } from './retention-plan.ts';

const SEGMENT_LENGTH = 1024 * 1024;
const NOW_MS = 1000;

/** A recording with a full segment for each time at which one was written. */
function recording(recordingId: number, modifiedMs: readonly number[], isActive = false): RetainedRecording {
  return {
    descriptor: {
      controlSessionId: 0,
      correlationId: 0,
      recordingId,
      startTimestamp: 0,
      stopTimestamp: isActive ? -1 : (modifiedMs.at(-1) ?? 0),
      startPosition: 0,
      stopPosition: isActive ? -1 : modifiedMs.length * SEGMENT_LENGTH,
      initialTermId: 0,
      segmentFileLength: SEGMENT_LENGTH,
      termBufferLength: SEGMENT_LENGTH,
      mtuLength: 1408,
      sessionId: 0,
      streamId: 0,
      strippedChannel: '',
      originalChannel: '',
      sourceIdentity: '',
      state: RecordingState.VALID,
    },
    segments: modifiedMs.map((time, index) => ({ basePosition: index * SEGMENT_LENGTH, modifiedMs: time })),
  };
}

const cutsOf = (...args: Parameters<typeof planRetention>) =>
  planRetention(...args).map(({ recordingId, newStartPosition }) => [
    recordingId,
    newStartPosition === undefined ? 'all' : newStartPosition / SEGMENT_LENGTH,
  ]);

describe('retention', () => {
  const recordings = [recording(1, [100, 200]), recording(2, [150, 300, 900]), recording(3, [50, 60], true)];

  it('keeps everything without limits', () => {
    expect(planRetention(recordings, {}, NOW_MS)).toEqual([]);
  });

  it('by age deletes old segments, but never the last one of an active recording', () => {
    expect(cutsOf(recordings, { maxAgeMs: 750 }, NOW_MS)).toEqual([
      [1, 'all'],
      [2, 1],
      [3, 1],
    ]);
  });

  it('by size deletes the oldest data first', () => {
    expect(cutsOf(recordings, { maxBytes: 5 * SEGMENT_LENGTH }, NOW_MS)).toEqual([
      [1, 1],
      [3, 1],
    ]);
  });

  it('by number deletes the stopped recordings with the oldest last write', () => {
    expect(cutsOf(recordings, { maxCount: 2 }, NOW_MS)).toEqual([[1, 'all']]);
    expect(cutsOf(recordings, { maxCount: 0 }, NOW_MS)).toEqual([
      [1, 'all'],
      [2, 'all'],
    ]);
  });
});
