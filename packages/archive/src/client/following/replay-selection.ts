// SPDX-License-Identifier: Apache-2.0
/** Turns the name and the offsets of a replay into ids and dates. */
import { deletedBytesBefore, deletedBytesOf, type ListedRecording } from '@aeron/codecs/internal';
import { withFields } from '@aeron/core/internal';
import { type Offset, resolveOffset } from '../../common/recording-names.ts';
import { FollowError } from './follow-error.ts';

/** A recording id, a list of them, or the name of all recordings that have it. */
export type ReplayedRecordings = number | readonly number[] | string;

interface Range {
  readonly from?: unknown;
  readonly end?: unknown;
}

export type WithoutOffsets<Options extends Range> = Omit<Options, 'from' | 'end'> & {
  readonly from?: Exclude<Options['from'], Offset> | Date;
  readonly end?: Exclude<Options['end'], Offset> | Date;
};

interface Selection<Options extends Range> {
  readonly ids: number | readonly number[];
  readonly options: WithoutOffsets<Options>;
  /** By recording id: the bytes of the deleted recordings before it. */
  readonly deletedBytes: ReadonlyMap<number, number>;
}

/**
 * @param listed the recordings of a name, also the deleted ones. For an offset, the oldest recording is enough.
 * @throws FollowError if no recording has the name, or if all of a range of dates was deleted.
 */
export function selectReplay<Options extends Range>(
  recordings: ReplayedRecordings,
  given: Options,
  listed: readonly ListedRecording[],
): Selection<Options> {
  const found = listed.filter(({ isDeleted }) => !isDeleted);
  const from = resolveOffset<Options['from']>(given.from, found);
  const end = resolveOffset<Options['end']>(given.end, found);
  const options = { ...given, from, end };
  if (typeof recordings !== 'string') {
    return { ids: recordings, options, deletedBytes: new Map() };
  }
  const [first] = found;
  if (first === undefined) {
    throw new FollowError('RECORDING_NOT_FOUND', withFields`no recording has this name: name=${recordings}`);
  }
  const [fromMs, endMs = Infinity] = [from, end].map((each) => (each instanceof Date ? each.getTime() : undefined));
  const inRange = listed.filter(
    (each) => each.startTimestamp < endMs && (each.stopPosition < 0 || each.stopTimestamp >= (fromMs ?? Infinity)),
  );
  if (inRange.every(({ isDeleted }) => isDeleted) && inRange.some((each) => deletedBytesOf(each) > 0)) {
    const text = withFields`retention or a purge has deleted the recordings in this range of dates: name=${recordings}`;
    throw new FollowError('INVALID_START_POSITION', text);
  }
  // A single recording needs no times, which a Java archive does not have.
  const ids = found.length === 1 ? first.recordingId : found.map(({ recordingId }) => recordingId);
  // An empty recording has no message that could report its gap, so it counts like a deleted one.
  const parts = listed.map((each) => (each.stopPosition === each.startPosition ? { ...each, isDeleted: true } : each));
  return { ids, options, deletedBytes: deletedBytesBefore(parts, fromMs) };
}
