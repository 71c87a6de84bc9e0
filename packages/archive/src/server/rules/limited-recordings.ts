// SPDX-License-Identifier: Apache-2.0
/**
 * The recordings under one disk limit. A plan needs only the oldest ones, which it may delete, and those that have
 * changed. The others count with their sum, so the cost of a plan does not grow with the history.
 */
import { oldestFirst } from '../../storage/retention-plan.ts';
import { type DiskPlan, type LimitedRecording, planDiskLimit } from './disk-limit-rules.ts';

/** So many segments can be deleted before all recordings must be sorted again. */
const OLDEST_SEGMENT_COUNT = 256;

export class LimitedRecordings {
  readonly #planned = new Map<number, LimitedRecording>();
  readonly #oldestSegments = new Set<string>();
  /** The bytes of each recording that is not in `#planned`. */
  readonly #otherBytes = new Map<number, number>();
  #otherTotal = 0;

  constructor(all: readonly LimitedRecording[]) {
    const segments = oldestFirst(all);
    const oldest = segments.slice(0, OLDEST_SEGMENT_COUNT);
    // A plan spares the newest segment, so it must see that one.
    const newest = segments.findLast(({ hasData }) => hasData)?.recording;
    const needed = new Set([...oldest.map(({ recording }) => recording), newest]);
    for (const recording of all.filter((each) => needed.has(each) || each.writeLimit !== undefined)) {
      this.#planned.set(recording.descriptor.recordingId, recording);
    }
    for (const { recording, index } of oldest) {
      this.#oldestSegments.add(`${recording.descriptor.recordingId}-${recording.segments[index]?.basePosition}`);
    }
    for (const { recording, length } of segments) {
      const { recordingId } = recording.descriptor;
      if (!this.#planned.has(recordingId)) {
        this.#otherBytes.set(recordingId, (this.#otherBytes.get(recordingId) ?? 0) + length);
        this.#otherTotal += length;
      }
    }
  }

  /** The recordings that `plan` considers. All active ones are among them. */
  get planned(): LimitedRecording[] {
    return [...this.#planned.values()];
  }

  /** @param recording undefined if it is not under this limit any more. */
  update(recordingId: number, recording: LimitedRecording | undefined): void {
    this.#otherTotal -= this.#otherBytes.get(recordingId) ?? 0;
    this.#otherBytes.delete(recordingId);
    if (recording === undefined) {
      this.#planned.delete(recordingId);
    } else {
      this.#planned.set(recordingId, recording);
    }
  }

  /** @returns undefined if the oldest segments do not suffice, so that all recordings must be considered. */
  plan(maxBytes: number): DiskPlan | undefined {
    const plan = planDiskLimit(this.planned, maxBytes, this.#otherTotal);
    const deleted = plan.deletions.flatMap(({ recordingId, basePositions }) =>
      basePositions.map((basePosition) => `${recordingId}-${basePosition}`),
    );
    const isExact = plan.fits && deleted.every((segment) => this.#oldestSegments.has(segment));
    return isExact || this.#otherBytes.size === 0 ? plan : undefined;
  }
}
