// SPDX-License-Identifier: Apache-2.0
/**
 * backlog-stat: shows how many bytes of each stream are waiting at the sender and at each subscriber. @source
 * aeron-samples/BacklogStat
 */

import { DRIVER_COUNTERS } from '@aeron/codecs/internal';
import { printable } from '@aeron/core/internal';
import type { CopiedCounter } from '../observe/counter-table.ts';
import { groupByStream, type StreamGroup } from './counter-info.ts';
import { takeSnapshot, warnIfDriverStopped } from './driver-snapshot.ts';
import { jsonLine } from './text.ts';
import { cncFileLine, joinLines, type ToolContext } from './tool-context.ts';

export interface BacklogOptions {
  /** Whether to include the subscribers that read the publication's own log, which are IPC subscribers and spies. */
  readonly all: boolean;
}

/** Prints the backlog of each stream. @throws the errors of `openCncFile`. */
export async function* backlogStat(context: ToolContext, options: BacklogOptions): AsyncGenerator<string> {
  const snapshot = await takeSnapshot(context);
  warnIfDriverStopped(context, snapshot);
  const streams = streamBacklogs(snapshot.counters);
  yield context.json
    ? jsonLine({ timestampMs: snapshot.timestampMs, path: snapshot.path, streams })
    : joinLines([cncFileLine(snapshot.path), ...streams.flatMap((stream) => backlogLines(stream, options))]);
}

/** Formats a stream as a small tree. */
function backlogLines(stream: StreamBacklog, { all }: BacklogOptions): string[] {
  const { sessionId, streamId, channel, receiver, subscribers } = stream;
  const lines = [`sessionId=${sessionId} streamId=${streamId} channel=${channel} : `, ...publisherLines(stream)];
  if (receiver !== undefined) {
    lines.push(`┌─receiver ${receiver.registrationId} is at position ${receiver.position}`);
  } else if (all && subscribers.length > 0) {
    lines.push('┌─no receiver');
  }
  if (receiver !== undefined || all) {
    lines.push(...subscribers.map((subscriber, index) => subscriberLine(subscriber, index === subscribers.length - 1)));
  }
  return [...lines.map(printable), ''];
}

function publisherLines({ publisher, sender }: StreamBacklog): string[] {
  if (publisher === undefined) {
    return [];
  }
  const { registrationId, position, remainingWindow } = publisher;
  const publisherLine = `┌─for publisher ${registrationId} the last sampled position is ${position} (~${remainingWindow} bytes before back-pressure)`;
  if (sender === undefined) {
    return [publisherLine, '└─no sender'];
  }
  const progress = sender.backlog >= 0n ? `has to send ${sender.backlog} bytes` : `is at position ${sender.position}`;
  const window = `(${sender.remainingWindow} bytes remaining in the sender window)`;
  return [publisherLine, `└─sender ${sender.registrationId} ${progress} ${window}`];
}

function subscriberLine(
  { registrationId, position, publicationId, backlog }: SubscriberBacklog,
  isLast: boolean,
): string {
  const progress = backlog === undefined ? `is at position ${position}` : `has ${backlog} backlog bytes`;
  const source = publicationId === undefined ? '' : ` of publication ${publicationId}`;
  return `${isLast ? '└' : '├'}─subscriber ${registrationId} ${progress}${source}`;
}

// Calculates the backlog at each stage of a stream: how far the sender is behind the publisher, and each subscriber
// behind its source. Pure. @source aeron-samples/BacklogStat

/** A position in bytes, with the id of its publication, image or subscription. */
interface Stage {
  readonly registrationId: number;
  readonly position: bigint;
}

interface SubscriberBacklog extends Stage {
  /** The publication whose log the subscriber reads, over IPC or as a spy. Undefined if it reads an image. */
  readonly publicationId: number | undefined;
  /** How far it is behind the highest received position, or behind its publication. Undefined if neither is known. */
  readonly backlog: bigint | undefined;
}

interface StreamBacklog extends Omit<StreamGroup, 'counters'> {
  /** The position is the one that the driver last sampled. The current position can be higher. */
  readonly publisher: (Stage & { readonly remainingWindow: bigint }) | undefined;
  /** The backlog is negative if the sender is ahead of the publisher's sampled position. */
  readonly sender: (Stage & { readonly backlog: bigint; readonly remainingWindow: bigint }) | undefined;
  readonly receiver: (Stage & { readonly highWaterMark: bigint }) | undefined;
  /** Sorted by registration id. */
  readonly subscribers: readonly SubscriberBacklog[];
}

/** The counter of each stage's position, and that of its upper bound. */
const STAGES = {
  publisher: [DRIVER_COUNTERS.PUBLISHER_POSITION_CONCURRENT, DRIVER_COUNTERS.PUBLISHER_LIMIT],
  sender: [DRIVER_COUNTERS.SENDER_POSITION, DRIVER_COUNTERS.SENDER_LIMIT],
  receiver: [DRIVER_COUNTERS.RECEIVER_POSITION, DRIVER_COUNTERS.RECEIVER_HWM],
};
const STREAM_TYPES = [...Object.values(STAGES).flat(), DRIVER_COUNTERS.SUBSCRIBER_POSITION, DRIVER_COUNTERS.CUBIC_RTT];

/** Returns the backlog of each stream, sorted by session, stream and channel. */
function streamBacklogs(all: readonly CopiedCounter[]): StreamBacklog[] {
  const groups = groupByStream(all, STREAM_TYPES);
  const publishers = groups.flatMap(({ counters }) => findStage(counters, 'publisher')[0] ?? []);
  return groups.map(({ counters, ...stream }) => {
    const [publisher, publisherLimit] = findStage(counters, 'publisher');
    const [sender, senderLimit] = findStage(counters, 'sender');
    const [receiver, highWaterMark] = findStage(counters, 'receiver');
    const backlog = (publisher?.position ?? 0n) - (sender?.position ?? 0n);
    const subscribers = counters
      .filter(({ typeId }) => typeId === DRIVER_COUNTERS.SUBSCRIBER_POSITION.typeId)
      .map(({ streamOwnerId: registrationId, exactValue: position, referenceId }) => {
        // The publication is looked up by its id rather than by channel, because the two URIs can differ.
        const source = receiver ? undefined : publishers.find((each) => each.registrationId === Number(referenceId));
        const backlog = receiver ? highWaterMark - position : source && source.position - position;
        return { registrationId, position, publicationId: source?.registrationId, backlog };
      });
    return {
      ...stream,
      publisher: publisher && { ...publisher, remainingWindow: publisherLimit - publisher.position },
      sender: sender && { ...sender, backlog, remainingWindow: senderLimit - sender.position },
      receiver: receiver && { ...receiver, highWaterMark },
      subscribers: subscribers.sort((a, b) => a.registrationId - b.registrationId),
    };
  });
}

/** Finds a stage and its upper bound. A missing counter counts as 0. Of several of a type, the last is used. */
function findStage(counters: readonly CopiedCounter[], name: keyof typeof STAGES): [Stage | undefined, bigint] {
  const [position, bound] = STAGES[name].map((type) => counters.findLast(({ typeId }) => typeId === type.typeId));
  const owner = position ?? bound;
  const stage = owner && { registrationId: owner.streamOwnerId, position: position?.exactValue ?? 0n };
  return [stage, bound?.exactValue ?? 0n];
}
