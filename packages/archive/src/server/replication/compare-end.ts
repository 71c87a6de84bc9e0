// SPDX-License-Identifier: Apache-2.0
/**
 * Compares the end of a replicated recording with its source before the replication resumes. If the source was restored
 * or truncated, it may now have different data at the positions that were copied.
 */
import { NULL_COUNTER_ID } from '@aeron/client/low-level';
import { alignFrame, DATA_HEADER_BLOCK_LENGTH, FRAME_ALIGNMENT, isPaddingFrame } from '@aeron/codecs/internal';
import {
  AeronError,
  AtomicBuffer,
  counterReference,
  GuardedCounter,
  type Task,
  withFields,
} from '@aeron/core/internal';
import type { ArchiveSession } from '../../client/control/archive-session.ts';
import { DEFAULT_REPLAY_STREAM_ID } from '../../client/control/control-channels.ts';
import type { RecordingDescriptor as SourceDescriptor } from '../../client/control/recording-descriptor.ts';
import {
  compareSpans,
  hashOfPayload,
  isStartInsideFrameError,
  type MessageSpan,
  mixIntoHash,
} from '../../client/following/fingerprint.ts';
import { openReplay } from '../../client/replay/open-replay.ts';
import type { Replay } from '../../client/replay/replay.ts';
import { ArchiveError } from '../../common/archive-error.ts';
import { isFrameHeaderAt } from '../../replayer/frame-search.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import { SegmentReader } from '../../storage/segment-store.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { ReplicationPlan } from './replication-plan.ts';
import type { ReplicationTask } from './source-archive.ts';

/** The maximum number of trailing bytes to compare. It exceeds the length of any data frame. */
const MAX_COMPARED_BYTES = 64 * 1024;

/**
 * Compares the last frames of the copy with the same range of the source.
 *
 * @throws ArchiveError GENERIC if they differ; AeronError TIMEOUT if the source does not replay that range.
 */
export function* compareEnd(
  dependencies: ConductorDependencies,
  source: ArchiveSession,
  plan: ReplicationPlan,
  { destination, recording }: { readonly destination: RecordingDescriptor; readonly recording: SourceDescriptor },
): ReplicationTask<void> {
  const span = lastFrames(dependencies, destination, recording.startPosition);
  if (span === undefined) {
    return;
  }
  const { platform, config } = dependencies;
  const details = withFields`comparedFrom=${span[0]} stopPosition=${span[1]}`;
  const deadlineNs = platform.clock.nanoTime() + config.replicationTimeoutNs;
  const task = matchesSource(source, recording.recordingId, plan, span);
  try {
    let step = task.next();
    for (; !step.done && platform.clock.nanoTime() < deadlineNs; step = task.next()) {
      yield 'REPLICATE_DESCRIPTOR';
    }
    if (!step.done || step.value === undefined) {
      throw new AeronError(
        'TIMEOUT',
        withFields`timed out waiting for the source archive to replay the end of the replicated range: ${details}`,
      );
    }
    if (!step.value) {
      const text = `source recording ${recording.recordingId} is not a continuation of recording ${destination.recordingId}`;
      const advice = 'The source was restored or truncated. Replicate it into a new recording';
      throw new ArchiveError(
        'GENERIC',
        withFields`${text}: the two recordings contain different data: ${details}. ${advice}`,
      );
    }
  } finally {
    task.return(undefined);
  }
}

function* matchesSource(
  source: ArchiveSession,
  recordingId: number,
  { replicationChannel: replayChannel, isMultiDestination }: ReplicationPlan,
  span: MessageSpan,
): Task<boolean | undefined> {
  const params = { position: span[0], length: span[1] - span[0] };
  const target = { recordingId, replayChannel, replayStreamId: DEFAULT_REPLAY_STREAM_ID, params };
  try {
    const replay = yield* openReplay(source, target);
    return yield* compareAndClose(source, replay, span, isMultiDestination);
  } catch (error) {
    if (isStartInsideFrameError(error)) {
      return false;
    }
    throw error;
  }
}

function* compareAndClose(
  source: ArchiveSession,
  replay: Replay,
  span: MessageSpan,
  isMultiDestination: boolean,
): Task<boolean | undefined> {
  const statusId = isMultiDestination ? replay.subscription.channelStatusId : NULL_COUNTER_ID;
  const counters = source.aeron.countersReader;
  const channelStatus = statusId < 0 ? undefined : new GuardedCounter(counters, counterReference(counters, statusId));
  let isSame: boolean | undefined;
  try {
    isSame = yield* compareSpans(replay.image, [span], 'fragment');
  } finally {
    replay.close();
  }
  // Wait until the socket of this replay's subscription is closed. The replication may next add a destination with the
  // same endpoint, and the driver can't share one socket between a destination and a subscription.
  while (channelStatus?.isStillAllocated === true) {
    yield 'CLOSE_SOCKET';
  }
  return isSame;
}

/** Returns the range and hash of the copy's last frames; undefined if none starts at or after `sourceStart`. */
function lastFrames(
  { store }: ConductorDependencies,
  copy: RecordingDescriptor,
  sourceStart: number,
): MessageSpan | undefined {
  const { startPosition, stopPosition: end, termBufferLength } = copy;
  const lastTermStart = end - 1 - ((end - 1) % termBufferLength);
  const readStartPosition = Math.max(startPosition, sourceStart, end - MAX_COMPARED_BYTES, lastTermStart);
  if (readStartPosition >= end) {
    return undefined;
  }
  const buffer = AtomicBuffer.allocate(end - readStartPosition);
  using reader = new SegmentReader(store, copy);
  if (reader.open(readStartPosition)) {
    reader.read(readStartPosition, buffer.bytes, 0, buffer.capacity);
  }
  let start: number | undefined;
  let hash = 0;
  for (let offset = 0; offset < buffer.capacity;) {
    const length = buffer.getInt32(offset);
    const isLengthValid = length >= DATA_HEADER_BLOCK_LENGTH && offset + length <= buffer.capacity;
    if (!isLengthValid || !isFrameHeaderAt(copy, readStartPosition + offset, buffer, offset)) {
      offset += FRAME_ALIGNMENT;
      continue;
    }
    start ??= readStartPosition + offset;
    if (!isPaddingFrame(buffer, offset)) {
      const payloadLength = length - DATA_HEADER_BLOCK_LENGTH;
      hash = mixIntoHash(hash, hashOfPayload(buffer, offset + DATA_HEADER_BLOCK_LENGTH, payloadLength));
    }
    offset += alignFrame(length);
  }
  return start === undefined ? undefined : [start, end, hash];
}
