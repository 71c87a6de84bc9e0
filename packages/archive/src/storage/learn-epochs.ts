// SPDX-License-Identifier: Apache-2.0
/**
 * Only the seal file says where each epoch begins. If it was lost or is old, the frames tell it again. Otherwise a later
 * fault could bring back frames that were truncated, and nobody would notice. See ADR 103.
 */
import { type EpochSpan, joinSpans, spanOf, UNSEALED } from '../checksum/epoch-spans.ts';
import { NULL_POSITION } from './recording-descriptor.ts';
import type { SealRecord } from './seal-file.ts';
import type { SegmentStore } from './segment-store.ts';
import { READ_ATTEMPTS, termStartOf, verifyFrames } from './verify-frames.ts';

/**
 * Narrows the spans of a restored record to the epochs that its frames have now. It reads the whole recording, unless
 * the seal file has known the epoch of the last frame. That is so after each ordinary crash.
 *
 * @param knownGeneration of the seal file as it was found; 0 if it was lost.
 * @returns the record as it is, if the files can't be read. The recovery, a replay or the scrub reports that.
 */
export function learnEpochs(store: SegmentStore, record: SealRecord, knownGeneration: number): SealRecord {
  // No later start learns the epochs, so one transient error must not end it.
  for (let attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
    try {
      return hasLaterEpoch(store, record, knownGeneration) ? { ...record, spans: readSpans(store, record) } : record;
    } catch {
      // One recording must not prevent the start.
    }
  }
  return record;
}

function hasLaterEpoch(store: SegmentStore, record: SealRecord, epoch: number): boolean {
  const { descriptor, spans, durablePosition } = record;
  const lastTermStart = termStartOf(descriptor, durablePosition - 1);
  return verifyFrames(store, descriptor, spans, lastTermStart, endOf(record)).lastEpoch > epoch;
}

function readSpans(store: SegmentStore, record: SealRecord): readonly EpochSpan[] {
  let { spans } = record;
  // After a truncation, a span of an old seal file may begin within a frame.
  let position = record.descriptor.startPosition;
  for (const [index, span] of record.spans.entries()) {
    const to = Math.min(record.spans[index + 1]?.position ?? Number.POSITIVE_INFINITY, endOf(record));
    for (const run of runsOf(store, record, Math.max(span.position, position), to)) {
      spans = joinSpans(joinSpans(spans, run.span.position, [run.span]), run.end, record.spans);
      position = run.end;
    }
  }
  return spans;
}

function endOf({ descriptor: { stopPosition } }: SealRecord): number {
  return stopPosition === NULL_POSITION ? Number.POSITIVE_INFINITY : stopPosition;
}

/** The ranges of frames with one epoch, up to the first frame that is damaged or has no seal. */
function* runsOf(
  store: SegmentStore,
  { descriptor, spans }: SealRecord,
  from: number,
  to: number,
): Generator<{ readonly span: EpochSpan; readonly end: number }> {
  for (let position = from; position < to; ) {
    const { lastEpoch } = verifyFrames(store, descriptor, spans, position, position + 1);
    if (lastEpoch === UNSEALED) {
      return;
    }
    const span = spanOf(position, lastEpoch);
    position = verifyFrames(store, descriptor, [span], position, to).position;
    yield { span, end: position };
  }
}
