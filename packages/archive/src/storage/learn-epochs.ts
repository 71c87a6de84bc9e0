// SPDX-License-Identifier: Apache-2.0
/**
 * Each extension of a recording has a new epoch in its frame checksums, and only the commit file lists these ranges. If that
 * file is lost or old, the list is rebuilt from the frames. Without the list, truncated frames in an old copy of a
 * segment would pass as valid. See ADR 103.
 */
import { type EpochSpan, joinSpans, NO_EPOCH, spanOf } from '../checksum/epoch-spans.ts';
import type { CommitRecord } from './commit-file.ts';
import { NULL_POSITION } from './recording-descriptor.ts';
import type { SegmentStore } from './segment-store.ts';
import { READ_ATTEMPTS, termStartOf, verifyFrames } from './verify-frames.ts';

/**
 * A record that was restored from the catalog accepts many epochs at each position. The result accepts only the epoch
 * of the frame that is there now. This reads the whole recording. An ordinary crash loses no epoch, and then only the
 * last term is read.
 *
 * @param knownGeneration of the commit file as it was found; 0 if it was lost.
 * @returns the record as it is, if the files can't be read. The recovery, a replay or the scrub reports that.
 */
export function learnEpochs(store: SegmentStore, record: CommitRecord, knownGeneration: number): CommitRecord {
  // The next start finds a current commit file and skips this step. So a read error is worth another attempt now.
  for (let attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
    try {
      return hasLaterEpoch(store, record, knownGeneration) ? { ...record, spans: readSpans(store, record) } : record;
    } catch {
      // The archive must still start and serve its other recordings.
    }
  }
  return record;
}

function hasLaterEpoch(store: SegmentStore, record: CommitRecord, epoch: number): boolean {
  const { descriptor, spans, durablePosition } = record;
  const lastTermStart = termStartOf(descriptor, durablePosition - 1);
  return verifyFrames(store, descriptor, spans, lastTermStart, endOf(record)).lastEpoch > epoch;
}

function readSpans(store: SegmentStore, record: CommitRecord): readonly EpochSpan[] {
  let { spans } = record;
  // An old commit file may describe frames that were replaced by longer ones. Its spans can then begin inside a frame,
  // so each scan goes on where the last one has ended.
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

function endOf({ descriptor: { stopPosition } }: CommitRecord): number {
  return stopPosition === NULL_POSITION ? Number.POSITIVE_INFINITY : stopPosition;
}

/** The ranges of frames with one epoch, up to the first frame that is damaged or has no frame checksum. */
function* runsOf(
  store: SegmentStore,
  { descriptor, spans }: CommitRecord,
  from: number,
  to: number,
): Generator<{ readonly span: EpochSpan; readonly end: number }> {
  for (let position = from; position < to; ) {
    const { lastEpoch } = verifyFrames(store, descriptor, spans, position, position + 1);
    if (lastEpoch === NO_EPOCH) {
      return;
    }
    const span = spanOf(position, lastEpoch);
    position = verifyFrames(store, descriptor, [span], position, to).position;
    yield { span, end: position };
  }
}
