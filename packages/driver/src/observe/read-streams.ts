// SPDX-License-Identifier: Apache-2.0
/** Derives the state of publications and images from their counters. */
import {
  ARCHIVE_COUNTERS,
  DRIVER_COUNTERS,
  RECORDING_KEY,
  readChannelCounterKey,
  STREAM_COUNTER_KEY_SESSION_ID_OFFSET,
  STREAM_COUNTER_KEY_STREAM_ID_OFFSET,
  type StreamLoss,
  SUBJECT_COUNTERS,
  subscriberInLabel,
} from '@aeron/codecs/internal';
import { parseSize } from '@aeron/core/internal';
import type { CopiedCounter, CounterType } from './counter-table.ts';
import type {
  ImageState,
  PathState,
  PublicationState,
  SubjectPublisherState,
  SubscriberState,
} from './driver-state.ts';
import { channelParameter } from './format.ts';
import { clientOf } from './read-clients.ts';
import type { ImageLengths } from './read-logs.ts';
import type { DriverSample } from './sample.ts';

/**
 * An active publication counts as back-pressured if at most this fraction of its window is free. The fraction is not 0
 * because the publisher limit advances in steps. Over UDP a step exceeds 1/4 of the window, so even a back-pressured
 * publisher briefly has that much free space.
 */
const FULL_WINDOW_FREE_FRACTION = 0.4;
/** The window length to assume if the log metadata has none, as with drivers older than Aeron 1.47. */
const DEFAULT_RECEIVER_WINDOW_LENGTH = 128 * 1024;
/** The counters that have the registration id of a publication or an image in their key. */
const LOG_TYPES = Object.values(DRIVER_COUNTERS).filter(({ key }) => key === 'stream');

/** Reads the state of all publications. @param positions exact publisher positions by registration id, where known. */
export function readPublications(sample: DriverSample, positions: ReadonlyMap<number, number>): PublicationState[] {
  const { trends, clients } = sample;
  const placeholders = unwaitedPublications(sample);
  const recordedSessionIds = new Set(
    sample.table.of(ARCHIVE_COUNTERS.RECORDING_POSITION).map((each) => each.keyInt32(RECORDING_KEY.sessionId)),
  );
  const groups = groupCounters(sample, DRIVER_COUNTERS.PUBLISHER_POSITION_CONCURRENT, LOG_TYPES);
  return groups.map(({ id, counter, readers, find }) => {
    const sender = find(DRIVER_COUNTERS.SENDER_POSITION);
    const consumers = sender === undefined ? readers : [sender, ...readers];
    // The driver updates the publisher's position counter only periodically, so consumers can seem to be ahead of it.
    const published = consumers.reduce(
      (max, { value }) => Math.max(max, value),
      Math.max(counter.value, positions.get(id) ?? 0),
    );
    const slowestPosition = consumers.reduce((least, { value }) => Math.min(least, value), published);
    const limit = find(DRIVER_COUNTERS.PUBLISHER_LIMIT)?.value ?? 0;
    const position = trends.reading(`position ${id}`, published);
    const isConnected = consumers.length > 0 && limit > slowestPosition;
    const hasLimitMoved = trends.reading(`limit ${id}`, limit).rate > 0;
    const isWindowFull =
      limit - published <=
      (hasLimitMoved && position.rate > 0 ? (limit - slowestPosition) * FULL_WINDOW_FREE_FRACTION : 0);
    const hasBacklog = consumers.some(
      (consumer) => consumer.value < published && (position.rate === 0 || isTethered(consumer)),
    );
    const identity = streamIdentityOf(counter);
    const isUnrecorded =
      !recordedSessionIds.has(identity.sessionId) && placeholders.get(id)?.ownerId === counter.ownerId;
    return {
      ...identity,
      id,
      client: clientOf(clients, counter.ownerId),
      position,
      limit,
      sender:
        sender === undefined
          ? null
          : {
              sent: trends.reading(`sent ${id}`, sender.value),
              limit: find(DRIVER_COUNTERS.SENDER_LIMIT)?.value ?? 0,
              backPressure: trends.count(`events ${id}`, find(DRIVER_COUNTERS.SENDER_BACK_PRESSURE_EVENTS)?.value),
            },
      naks: trends.count(`naks ${id}`, find(DRIVER_COUNTERS.SENDER_NAKS_RECEIVED)?.value),
      memoryBytes: find(DRIVER_COUNTERS.LOG_MEMORY)?.value ?? null,
      backPressuredMs: trends.conditionDurationMs(`full ${id}`, isConnected && isWindowFull && hasBacklog),
      blockedMs: trends.conditionDurationMs(
        `blocked ${id}`,
        isConnected && published >= limit && hasBacklog,
        published,
      ),
      unconnectedMs: trends.conditionDurationMs(`unconnected ${id}`, !isConnected, published),
      unrecordedMs: trends.conditionDurationMs(`unrecorded ${id}`, isUnrecorded),
      subscribers: readers.map((reader) => readSubscriber(sample, reader, id, { position: published })),
    };
  });
}

export function readImages(
  sample: DriverSample,
  losses: readonly StreamLoss[],
  lengthsOf: (id: number) => ImageLengths | undefined,
): ImageState[] {
  const { trends } = sample;
  const { CUBIC_WINDOW } = DRIVER_COUNTERS;
  const lostBytes = new Map(losses.map((loss) => [`${loss.streamId} ${loss.sessionId}`, loss.totalBytesLost]));
  return groupCounters(sample, DRIVER_COUNTERS.RECEIVER_POSITION, LOG_TYPES).map(({ id, counter, readers, find }) => {
    const identity = streamIdentityOf(counter);
    const received = readers.reduce((max, { value }) => Math.max(max, value), counter.value);
    const highWaterMark = Math.max(find(DRIVER_COUNTERS.RECEIVER_HWM)?.value ?? 0, received);
    const window = readers.some(({ value }) => value < received)
      ? receiverWindowOf(identity.channel, lengthsOf(id), find(CUBIC_WINDOW, CUBIC_WINDOW.label)?.value)
      : undefined;
    return {
      ...identity,
      id,
      position: trends.reading(`position ${id}`, received),
      highWaterMark,
      gapMs: trends.conditionDurationMs(`gap ${id}`, readers.length > 0 && highWaterMark > received, received),
      naks: trends.count(`naks ${id}`, find(DRIVER_COUNTERS.RECEIVER_NAKS_SENT)?.value),
      memoryBytes: find(DRIVER_COUNTERS.LOG_MEMORY)?.value ?? null,
      lostBytes: trends.count(`lost ${id}`, lostBytes.get(`${identity.streamId} ${identity.sessionId}`)),
      subscribers: readers.map((reader) => readSubscriber(sample, reader, id, { position: received, window })),
    };
  });
}

export function readPaths({ table }: DriverSample): PathState[] {
  const hostOf = ({ key }: CopiedCounter): string => readChannelCounterKey(key) ?? '';
  const [rates, rtts, losses] = [
    DRIVER_COUNTERS.PATH_RATE,
    DRIVER_COUNTERS.PATH_RTT,
    DRIVER_COUNTERS.PATH_LOSS_PERCENT,
  ].map((type) => new Map(table.of(type).map((counter) => [hostOf(counter), counter.value])));
  return table.of(DRIVER_COUNTERS.PATH_LIMIT).map((counter) => {
    const host = hostOf(counter);
    const [rate = 0, rttNs = 0, lossPercent = 0] = [rates, rtts, losses].map((values) => values?.get(host));
    return { host, rate, rttNs, lossPercent, limit: counter.value };
  });
}

export function readSubjectPublishers(sample: DriverSample): SubjectPublisherState[] {
  const { trends, clients } = sample;
  const groups = groupCounters(sample, SUBJECT_COUNTERS.SUBJECT_SUBSCRIBERS, Object.values(SUBJECT_COUNTERS));
  return groups.map(({ id, counter, all, find }) => {
    const { streamId, channel } = streamIdentityOf(counter);
    const readers = [...Map.groupBy(all, ({ label }) => subscriberInLabel(label))].flatMap(([name, counters]) => {
      const read = (type: CounterType): number => counters.find(({ typeId }) => typeId === type.typeId)?.value ?? 0;
      const key = `${id} ${name}`;
      const queuedBytes = read(SUBJECT_COUNTERS.SUBJECT_SUBSCRIBER_QUEUED);
      const dropped = trends.count(`dropped ${key}`, read(SUBJECT_COUNTERS.SUBJECT_SUBSCRIBER_DROPPED_MESSAGES));
      const isShrinking = trends.reading(`room ${key}`, -queuedBytes).rate > 0;
      const behindMs = trends.conditionDurationMs(`behind ${key}`, queuedBytes > 0 && !isShrinking);
      return name === undefined ? [] : { name, queuedBytes, behindMs, droppedMessages: dropped };
    });
    return {
      id,
      streamId,
      channel,
      client: clientOf(clients, counter.ownerId),
      subscribers: counter.value,
      subscriptions: find(SUBJECT_COUNTERS.SUBJECT_SUBSCRIPTIONS)?.value ?? 0,
      queuedBytes: find(SUBJECT_COUNTERS.SUBJECT_QUEUED)?.value ?? 0,
      keptSubjects: find(SUBJECT_COUNTERS.SUBJECT_KEPT_VALUES)?.value ?? 0,
      skippedMessages: trends.count(`skipped ${id}`, find(SUBJECT_COUNTERS.SUBJECT_SKIPPED_MESSAGES)?.value ?? 0),
      droppedMessages: trends.count(`dropped ${id}`, find(SUBJECT_COUNTERS.SUBJECT_DROPPED_MESSAGES)?.value ?? 0),
      readers,
    };
  });
}

/**
 * Reads the channel from a counter's label, because the counter's key has less room and may truncate the channel. An
 * alias can contain spaces, so the channel ends only at the join position or the archive id.
 */
export function channelFromLabel(label: string): string {
  return /aeron(?:-spy)?:.*/.exec(label)?.[0].replace(/( @\d+| - archiveId=-?\d+)$/, '') ?? '';
}

interface ReceiverWindow {
  readonly length: number;
  readonly mtuLength: number;
}

/** How far the sender of an image may get ahead of its slowest subscriber. */
function receiverWindowOf(
  channel: string,
  lengths: ImageLengths | undefined,
  cubicLength: number | undefined,
): ReceiverWindow {
  const channelLength = parseSize(channelParameter(channel, 'rcv-wnd') ?? '');
  const configured = lengths?.receiverWindowLength || (channelLength ?? DEFAULT_RECEIVER_WINDOW_LENGTH);
  const maxLength = (lengths?.termLength || Number.POSITIVE_INFINITY) / 2;
  return {
    length: cubicLength || Math.min(configured, maxLength),
    mtuLength: lengths?.mtuLength ?? 0,
  };
}

function readSubscriber(
  { trends, clients }: DriverSample,
  counter: CopiedCounter,
  sourceId: number,
  { position: available, window }: { readonly position: number; readonly window?: ReceiverWindow | undefined },
): SubscriberState {
  const { value, streamOwnerId: id } = counter;
  const consumed = trends.reading(`consumed ${sourceId} ${id}`, value);
  // The backlog at which the window counts as full. It is less than the window, because the sender learns of the
  // subscriber's progress only in steps, and so never quite fills the window.
  const windowFullThreshold =
    window && Math.max(window.length / 2, consumed.rate > 0 ? 0 : window.length - window.mtuLength);
  return {
    id,
    client: clientOf(clients, counter.ownerId),
    isTethered: isTethered(counter),
    consumed,
    backlogBytes: available - value,
    stalledMs: trends.conditionDurationMs(`stalled ${sourceId} ${id}`, value < available && !isLatest(counter), value),
    windowFullMs: trends.conditionDurationMs(
      `window ${sourceId} ${id}`,
      windowFullThreshold !== undefined && available - value >= windowFullThreshold,
    ),
  };
}

function isTethered(counter: CopiedCounter): boolean {
  return !counter.label.includes('tether=false') && !isLatest(counter);
}

/** Such a subscriber is meant to lag. */
function isLatest({ label }: CopiedCounter): boolean {
  return label.includes('latest=true');
}

/**
 * The publications with `waitForArchive: false`, by registration id. The client of each keeps it connected with a
 * placeholder subscription to its session.
 */
function unwaitedPublications({ table }: DriverSample): Map<number, CopiedCounter> {
  const placeholders = table
    .of(DRIVER_COUNTERS.PLACEHOLDER_POSITION)
    .filter(({ label }) => label.includes('session-id='));
  return new Map(placeholders.map((counter) => [Number(counter.referenceId), counter]));
}

function streamIdentityOf(counter: CopiedCounter): Pick<ImageState, 'streamId' | 'sessionId' | 'channel'> {
  return {
    streamId: counter.keyInt32(STREAM_COUNTER_KEY_STREAM_ID_OFFSET),
    sessionId: counter.keyInt32(STREAM_COUNTER_KEY_SESSION_ID_OFFSET),
    channel: channelFromLabel(counter.label),
  };
}

/** The counters of one publication, image or subject publisher. */
interface CounterGroup {
  readonly id: number;
  /** The counter of the main type. */
  readonly counter: CopiedCounter;
  readonly all: readonly CopiedCounter[];
  /** The positions of the subscribers that read its log. */
  readonly readers: readonly CopiedCounter[];
  /** @param labelPrefix tells counters apart that share a type. */
  find(type: CounterType, labelPrefix?: string): CopiedCounter | undefined;
}

/** Returns a group for each counter of the main type, with the counters of `types` that have its registration id. */
function groupCounters({ table }: DriverSample, main: CounterType, types: readonly CounterType[]): CounterGroup[] {
  const counters = types.flatMap((type) => table.of(type));
  const countersById = Map.groupBy(counters, (each) => each.streamOwnerId);
  const readersById = Map.groupBy(table.of(DRIVER_COUNTERS.SUBSCRIBER_POSITION), (each) => Number(each.referenceId));
  return Array.from(new Map(table.of(main).map((each) => [each.streamOwnerId, each])), ([id, counter]) => ({
    id,
    counter,
    all: countersById.get(id) ?? [],
    readers: readersById.get(id) ?? [],
    find: ({ typeId }, prefix = '') =>
      countersById.get(id)?.findLast((each) => each.typeId === typeId && each.label.startsWith(prefix)),
  }));
}
