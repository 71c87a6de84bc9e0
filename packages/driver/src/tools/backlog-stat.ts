// SPDX-License-Identifier: Apache-2.0
/**
 * backlog-stat: shows how many bytes of each stream are waiting at the sender and at each subscriber. @source
 * aeron-samples/BacklogStat
 */

import { DRIVER_COUNTERS } from '@aeron/codecs/internal';
import { printable } from '@aeron/core/internal';
import type { CopiedCounter } from '../observe/counter-table.ts';
import { groupByStream, type StreamCounter, type StreamGroup } from './counter-info.ts';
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

/** All positions are stream positions in bytes. */
export interface PublisherBacklog {
  readonly registrationId: number;
  /** The publisher's position when the driver last sampled it. The current position can be higher. */
  readonly position: bigint;
  readonly remainingWindow: bigint;
}

export interface SenderBacklog {
  readonly registrationId: number;
  readonly position: bigint;
  /** Bytes not sent yet. Negative if the sender is ahead of the publisher's sampled position. */
  readonly backlog: bigint;
  readonly remainingWindow: bigint;
}

export interface ReceiverBacklog {
  readonly registrationId: number;
  readonly position: bigint;
  readonly highWaterMark: bigint;
}

export interface SubscriberBacklog {
  readonly registrationId: number;
  readonly position: bigint;
  /** The publication whose log the subscriber reads, over IPC or as a spy. Undefined if it reads an image. */
  readonly publicationId: number | undefined;
  /**
   * How many bytes the subscriber is behind the highest received position, or behind the publication whose log it
   * reads. Undefined if neither position is known.
   */
  readonly backlog: bigint | undefined;
}

export interface StreamBacklog extends Omit<StreamGroup, 'counters'> {
  readonly publisher: PublisherBacklog | undefined;
  readonly sender: SenderBacklog | undefined;
  readonly receiver: ReceiverBacklog | undefined;
  /** Sorted by registration id. */
  readonly subscribers: readonly SubscriberBacklog[];
}

const COUNTER_TYPE_IDS = {
  PUBLISHER_LIMIT: DRIVER_COUNTERS.PUBLISHER_LIMIT.typeId,
  PUBLISHER_POSITION: DRIVER_COUNTERS.PUBLISHER_POSITION_CONCURRENT.typeId,
  SENDER_POSITION: DRIVER_COUNTERS.SENDER_POSITION.typeId,
  SENDER_LIMIT: DRIVER_COUNTERS.SENDER_LIMIT.typeId,
  RECEIVER_POSITION: DRIVER_COUNTERS.RECEIVER_POSITION.typeId,
  RECEIVER_HWM: DRIVER_COUNTERS.RECEIVER_HWM.typeId,
  SUBSCRIBER_POSITION: DRIVER_COUNTERS.SUBSCRIBER_POSITION.typeId,
  PER_IMAGE: DRIVER_COUNTERS.CUBIC_RTT.typeId,
} as const;
const STREAM_TYPE_IDS: ReadonlySet<number> = new Set(Object.values(COUNTER_TYPE_IDS));

/** Returns the backlog of each stream, sorted by session, stream and channel. */
function streamBacklogs(counters: readonly CopiedCounter[]): StreamBacklog[] {
  const groups = groupByStream(counters, STREAM_TYPE_IDS);
  const publishers = groups.flatMap((group) => findPublisher(group.counters) ?? []);
  return groups.map((group) => computeStreamBacklog(group, publishers));
}

function computeStreamBacklog(
  { sessionId, streamId, channel, counters }: StreamGroup,
  publishers: readonly BoundedPosition[],
): StreamBacklog {
  const publisher = findPublisher(counters);
  const sender = findBoundedPosition(counters, COUNTER_TYPE_IDS.SENDER_POSITION, COUNTER_TYPE_IDS.SENDER_LIMIT);
  const receiver = findBoundedPosition(counters, COUNTER_TYPE_IDS.RECEIVER_POSITION, COUNTER_TYPE_IDS.RECEIVER_HWM);
  return {
    sessionId,
    streamId,
    channel,
    publisher: publisher && {
      registrationId: publisher.registrationId,
      position: publisher.position,
      remainingWindow: publisher.bound - publisher.position,
    },
    sender: sender && {
      registrationId: sender.registrationId,
      position: sender.position,
      backlog: (publisher?.position ?? 0n) - sender.position,
      remainingWindow: sender.bound - sender.position,
    },
    receiver: receiver && {
      registrationId: receiver.registrationId,
      position: receiver.position,
      highWaterMark: receiver.bound,
    },
    subscribers: counters
      .filter(({ typeId }) => typeId === COUNTER_TYPE_IDS.SUBSCRIBER_POSITION)
      .map((counter) => computeSubscriberBacklog(counter, receiver, publishers))
      .sort((a, b) => a.registrationId - b.registrationId),
  };
}

/**
 * Calculates the backlog of a subscriber. The subscriber's counter holds the registration id of the image or
 * publication that the subscriber reads. The publication is looked up by that id rather than by channel, because the
 * two URIs can differ.
 */
function computeSubscriberBacklog(
  { stream, value, referenceId }: StreamCounter,
  receiver: BoundedPosition | undefined,
  publishers: readonly BoundedPosition[],
): SubscriberBacklog {
  const publication =
    receiver === undefined
      ? publishers.find(({ registrationId }) => registrationId === Number(referenceId))
      : undefined;
  const sourcePosition = receiver?.bound ?? publication?.position;
  return {
    registrationId: stream.registrationId,
    position: value,
    publicationId: publication?.registrationId,
    backlog: sourcePosition === undefined ? undefined : sourcePosition - value,
  };
}

function findPublisher(counters: readonly StreamCounter[]): BoundedPosition | undefined {
  return findBoundedPosition(counters, COUNTER_TYPE_IDS.PUBLISHER_POSITION, COUNTER_TYPE_IDS.PUBLISHER_LIMIT);
}

interface BoundedPosition {
  readonly registrationId: number;
  readonly position: bigint;
  /** The upper bound of the position: the limit of a publisher or sender, or the high-water mark of a receiver. */
  readonly bound: bigint;
}

/**
 * Finds a position counter, and the counter of its limit or high-water mark. A missing counter counts as 0. If there
 * are several counters of a type, the last one is used.
 */
function findBoundedPosition(
  counters: readonly StreamCounter[],
  positionType: number,
  boundType: number,
): BoundedPosition | undefined {
  const position = counters.findLast(({ typeId }) => typeId === positionType);
  const bound = counters.findLast(({ typeId }) => typeId === boundType);
  const registrationId = (position ?? bound)?.stream.registrationId;
  return registrationId === undefined
    ? undefined
    : { registrationId, position: position?.value ?? 0n, bound: bound?.value ?? 0n };
}
