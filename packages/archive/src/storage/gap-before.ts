// SPDX-License-Identifier: Apache-2.0
/** Decides which gap is stored with a new recording. See docs/internals/archive.md#following-a-feed. */
import {
  ChannelUri,
  feedKeysOf,
  INTERRUPTED,
  PREVIOUS_STOP_PARAMETER,
  previousStopOf,
  RESUMED_AT_PARAMETER,
} from '@aeron/codecs/internal';
import { isSameFeed } from '../common/feed-channel.ts';
import type { Catalog } from './catalog.ts';
import { NULL_POSITION, type RecordingDescriptor } from './recording-descriptor.ts';

type Start = Pick<
  RecordingDescriptor,
  'streamId' | 'sessionId' | 'initialTermId' | 'originalChannel' | 'startPosition'
>;

export interface Outage {
  /** Whether the request to record is older than its subscription, as after a restart. */
  readonly isResumed: boolean;
  /** Whether the archive stores the request. Java's requests keep their channel after a deliberate stop. */
  readonly isKept: boolean;
  /** Whether the publisher may have begun before that subscription. */
  readonly mayBeOlder: boolean;
  /** The position from which the subscription has skipped the publisher's messages, if it has. */
  readonly missingFrom: number | undefined;
  /** How long ago the archive has continued after a suspension. */
  readonly sinceSuspensionMs: number;
}

/** After a suspension, the recording of a publisher that has given up stays active until its image times out. */
const UNNOTICED_END_MS = 15_000;

/** @returns the channel to store, with both ends of any gap. */
export function channelWithGap(catalog: Catalog, start: Start, outage: Outage): string {
  const previousStop = gapStartOf(catalog, start, outage);
  if (previousStop === undefined) {
    return start.originalChannel;
  }
  const uri = ChannelUri.parse(start.originalChannel);
  uri.put(PREVIOUS_STOP_PARAMETER, String(previousStop));
  uri.put(RESUMED_AT_PARAMETER, String(start.startPosition));
  return uri.toString();
}

function gapStartOf(catalog: Catalog, start: Start, outage: Outage): number | undefined {
  const { isResumed, isKept, mayBeOlder, missingFrom } = outage;
  const { streamId, sessionId, initialTermId, originalChannel, startPosition } = start;
  const stated = missingFrom ?? previousStopOf(start);
  const own = catalog.findLast({ streamId, sessionId, includesDeleted: true });
  if (own?.initialTermId === initialTermId) {
    const wasPaused = isKept && own.stopPosition < startPosition && isSameFeed(own.originalChannel, originalChannel);
    const hasGap = own.stopPosition !== NULL_POSITION && (isResumed || wasPaused || own.correlationId === INTERRUPTED);
    return previousStopOf(start) ?? (hasGap ? own.stopPosition : missingFrom);
  }
  const known = isResumed && mayBeOlder ? 0 : (stated ?? startPosition);
  if (known < startPosition) {
    return known;
  }
  // Nobody knows how much the previous publisher has sent after its recording stopped, so that counts as one byte.
  const previous = catalog.findLast({ feed: feedKeysOf(start)[0], includesDeleted: true });
  const mayHaveEnded = previous?.stopPosition === NULL_POSITION && outage.sinceSuspensionMs < UNNOTICED_END_MS;
  return mayHaveEnded || previous?.correlationId === INTERRUPTED ? startPosition - 1 : stated;
}
