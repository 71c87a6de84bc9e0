// SPDX-License-Identifier: Apache-2.0
/**
 * Only the seal file says where each epoch begins. If it was lost or is old, the frames tell it again. Otherwise a later
 * fault could bring back frames that were truncated, and nobody would notice. See ADR 103.
 */
import { type EpochSpan, joinSpans, spanOf, UNSEALED } from '../checksum/epoch-spans.ts';
import { NULL_POSITION } from './recording-descriptor.ts';
import type { SealRecord } from './seal-file.ts';
import type { SegmentStore } from './segment-store.ts';
import { termStartOf, verifyFrames } from './verify-frames.ts';

/**
 * Narrows the spans of a restored record to the epochs that its frames have now. It reads the whole recording, unless
 * the seal file has known the epoch of the last frame. That is so after each ordinary crash.
 *
 * @param knownGeneration of the seal file as it was found; 0 if it was lost.
 * @throws Error of the file system, except for an unreadable sector.
 */
export function learnEpochs(store: SegmentStore, record: SealRecord, knownGeneration: number): SealRecord {
  const { descriptor, durablePosition } = record;
  const { startPosition, stopPosition } = descriptor;
  const end = stopPosition === NULL_POSITION ? Number.POSITIVE_INFINITY : stopPosition;
  let { spans } = record;
  try {
    const lastTermStart = termStartOf(descriptor, durablePosition - 1);
    if (verifyFrames(store, descriptor, spans, lastTermStart, end).lastEpoch <= knownGeneration) {
      return record;
    }
    for (const [index, span] of record.spans.entries()) {
      const to = Math.min(record.spans[index + 1]?.position ?? end, end);
      for (const run of runsOf(store, record, Math.max(span.position, startPosition), to)) {
        spans = joinSpans(joinSpans(spans, run.span.position, [run.span]), run.end, record.spans);
      }
    }
  } catch (error) {
    // The start goes on. A replay or the scrub reports that sector.
    if ((error as { readonly code?: unknown }).code !== 'EIO') {
      throw error;
    }
  }
  return { ...record, spans };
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
