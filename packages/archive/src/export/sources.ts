// SPDX-License-Identifier: Apache-2.0
/** Groups recordings by the publisher that made them, and gives each group its own name. Pure functions. */
import { ChannelUri, feedOf, nameOf } from '@aeron/codecs/internal';
import { NULL_POSITION, type RecordingDescriptor } from '../storage/recording-descriptor.ts';

export type SourceRecording = Pick<
  RecordingDescriptor,
  | 'recordingId'
  | 'streamId'
  | 'sessionId'
  | 'initialTermId'
  | 'originalChannel'
  | 'strippedChannel'
  | 'sourceIdentity'
  | 'startTimestamp'
  | 'stopPosition'
>;

/** One publisher of a stream, across its restarts and those of the archive. */
export interface Source {
  /** Unique in an export. */
  readonly name: string;
  readonly streamId: number;
  readonly channel: string;
  readonly recordingName: string | undefined;
  readonly recordingIds: readonly number[];
}

type Parts<Recording> = [Recording, ...Recording[]];

/**
 * @param names the names that the user gave to streams.
 * @param lastTimeOf when a stopped recording got its last message. A killed publisher's recording stops much later.
 */
export function findSources<Recording extends SourceRecording>(
  recordings: readonly Recording[],
  names: ReadonlyMap<number, string | undefined>,
  lastTimeOf: (recording: Recording) => number,
): Source[] {
  const sorted = recordings.toSorted((a, b) => a.recordingId - b.recordingId);
  const feeds = Map.groupBy(sorted, (each) => `${each.streamId} ${feedOf(each.originalChannel)} ${hostOf(each)}`);
  const sources = [...feeds.values()].flatMap((feed) => splitConcurrent(feed, lastTimeOf));
  const byName = Map.groupBy(sources, ([{ streamId }]) => names.get(streamId) ?? `stream-${streamId}`);
  return [...byName].flatMap(([name, group]) => nameSources(name, group));
}

/** A new session continues a source only if it starts after that source's last message. */
function splitConcurrent<Recording extends SourceRecording>(
  feed: readonly Recording[],
  lastTimeOf: (recording: Recording) => number,
): Parts<Recording>[] {
  const sources: { readonly parts: Parts<Recording>; readonly endMs: number }[] = [];
  const sessions = Map.groupBy(feed, ({ sessionId, initialTermId }) => `${sessionId} ${initialTermId}`);
  for (const session of sessions.values() as Iterable<Parts<Recording>>) {
    const last = session.at(-1) as Recording;
    const endMs = last.stopPosition === NULL_POSITION || sessions.size === 1 ? Infinity : lastTimeOf(last);
    // If several sources have ended, nothing tells which one has restarted.
    const [ended, other] = sources.filter((each) => each.endMs < session[0].startTimestamp);
    if (ended !== undefined && other === undefined) {
      ended.parts.push(...session);
      Object.assign(ended, { endMs });
    } else {
      sources.push({ parts: session, endMs });
    }
  }
  return sources.map(({ parts }) => parts);
}

/** Adds the most readable suffix that tells the sources apart. */
function nameSources(name: string, group: readonly Parts<SourceRecording>[]): Source[] {
  const labelOf = [recordingNameOf, addressOf, hostOf].find(
    (each) => new Set(group.map(([first]) => each(first))).size === group.length,
  );
  const byRecordingName = Map.groupBy(group, ([first]) => recordingNameOf(first));
  // Two publishers of one name must not cost all other sources their names.
  if (labelOf === undefined && byRecordingName.size > 1) {
    return [...byRecordingName].flatMap(([label, named]) => nameSources(`${name}/${label}`, named));
  }
  return group.map((parts) => {
    const [first] = parts;
    return {
      name: group.length === 1 ? name : `${name}/${labelOf?.(first) ?? `recording-${first.recordingId}`}`,
      streamId: first.streamId,
      channel: first.strippedChannel,
      recordingName: nameOf(first.originalChannel),
      recordingIds: parts.map(({ recordingId }) => recordingId),
    };
  });
}

function recordingNameOf({ originalChannel }: SourceRecording): string {
  return nameOf(originalChannel) ?? 'unnamed';
}

function addressOf({ originalChannel }: SourceRecording): string {
  const uri = ChannelUri.parse(originalChannel);
  return uri.get('control') ?? uri.get('endpoint') ?? uri.media;
}

/** A sender gets another port when its driver restarts. */
function hostOf({ sourceIdentity }: SourceRecording): string {
  return /^(\S+):\d+(?!\S)/.exec(sourceIdentity)?.[1] ?? 'local';
}
