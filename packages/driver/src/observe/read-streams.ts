// SPDX-License-Identifier: Apache-2.0
/** Assembles publications and images from their counters. */
import {
  DRIVER_COUNTERS,
  STREAM_COUNTER_KEY_REGISTRATION_ID_OFFSET,
  STREAM_COUNTER_KEY_SESSION_ID_OFFSET,
  STREAM_COUNTER_KEY_STREAM_ID_OFFSET,
  type StreamLoss,
} from '@aeron/codecs/internal';
import { addTo, type CopiedCounter, type CounterType } from './counter-table.ts';
import type { ImageState, PublicationState, SubscriberState } from './driver-state.ts';
import { clientOf } from './read-clients.ts';
import type { Sample } from './sample.ts';

/**
 * The window of a moving stream counts as full if at most this fraction of it is free. The publisher limit moves in
 * steps, which over UDP exceed a quarter of a window. Just after a step, even a back-pressured publisher has that much
 * room.
 */
const MOVING_WINDOW_SLACK = 0.4;

export function readPublications(sample: Sample): PublicationState[] {
  const { trends, clients } = sample;
  const limits = byRegistration(sample, DRIVER_COUNTERS.PUBLISHER_LIMIT);
  const senders = byRegistration(sample, DRIVER_COUNTERS.SENDER_POSITION);
  const senderLimits = byRegistration(sample, DRIVER_COUNTERS.SENDER_LIMIT);
  const events = byRegistration(sample, DRIVER_COUNTERS.SENDER_BACK_PRESSURE_EVENTS);
  const naks = byRegistration(sample, DRIVER_COUNTERS.SENDER_NAKS_RECEIVED);
  const memories = byRegistration(sample, DRIVER_COUNTERS.LOG_MEMORY);
  const subscribers = subscribersBySource(sample);
  return [...byRegistration(sample, DRIVER_COUNTERS.PUBLISHER_POSITION_CONCURRENT)].map(([id, counter]) => {
    const readers = subscribers.get(id) ?? [];
    const sender = senders.get(id);
    const consumers = sender === undefined ? readers : [sender, ...readers];
    // The driver copies the publisher's position only now and then, so consumers can seem to be ahead of it.
    const published = consumers.reduce((front, { value }) => Math.max(front, value), counter.value);
    const rear = consumers.reduce((least, { value }) => Math.min(least, value), published);
    const limit = limits.get(id)?.value ?? 0;
    const position = trends.reading(`position ${id}`, published);
    const isConnected = consumers.length > 0 && limit > rear;
    const isFull = limit - published <= (position.rate > 0 ? (limit - rear) * MOVING_WINDOW_SLACK : 0);
    const hasBacklog = consumers.some(
      (consumer) => consumer.value < published && (position.rate === 0 || isTethered(consumer)),
    );
    return {
      ...identityOf(counter),
      id,
      client: clientOf(clients, counter.ownerId),
      position,
      limit,
      sender:
        sender === undefined
          ? null
          : {
              sent: trends.reading(`sent ${id}`, sender.value),
              limit: senderLimits.get(id)?.value ?? 0,
              backPressure: trends.count(`events ${id}`, events.get(id)?.value),
            },
      naks: trends.count(`naks ${id}`, naks.get(id)?.value),
      memoryBytes: memories.get(id)?.value ?? null,
      backPressuredMs: trends.heldMs(`full ${id}`, isConnected && isFull && hasBacklog),
      unconnectedMs: trends.heldMs(`unconnected ${id}`, !isConnected, published),
      subscribers: readers.map((reader) => subscriberOf(sample, reader, id, published)),
    };
  });
}

export function readImages(sample: Sample, losses: readonly StreamLoss[]): ImageState[] {
  const { trends } = sample;
  const highWaterMarks = byRegistration(sample, DRIVER_COUNTERS.RECEIVER_HWM);
  const naks = byRegistration(sample, DRIVER_COUNTERS.RECEIVER_NAKS_SENT);
  const memories = byRegistration(sample, DRIVER_COUNTERS.LOG_MEMORY);
  const subscribers = subscribersBySource(sample);
  const lost = new Map(losses.map((loss) => [`${loss.streamId} ${loss.sessionId}`, loss.totalBytesLost]));
  return [...byRegistration(sample, DRIVER_COUNTERS.RECEIVER_POSITION)].map(([id, counter]) => {
    const identity = identityOf(counter);
    const readers = subscribers.get(id) ?? [];
    const received = readers.reduce((front, { value }) => Math.max(front, value), counter.value);
    const highWaterMark = Math.max(highWaterMarks.get(id)?.value ?? 0, received);
    return {
      ...identity,
      id,
      position: trends.reading(`position ${id}`, received),
      highWaterMark,
      gapMs: trends.heldMs(`gap ${id}`, readers.length > 0 && highWaterMark > received, received),
      naks: trends.count(`naks ${id}`, naks.get(id)?.value),
      memoryBytes: memories.get(id)?.value ?? null,
      lostBytes: trends.count(`lost ${id}`, lost.get(`${identity.streamId} ${identity.sessionId}`)),
      subscribers: readers.map((reader) => subscriberOf(sample, reader, id, received)),
    };
  });
}

/** Takes the channel from a counter's label, which has more room for the channel than the counter's key has. */
export function channelIn(label: string): string {
  return /aeron(?:-spy)?:\S*/.exec(label)?.[0] ?? '';
}

function subscriberOf(
  { trends, clients }: Sample,
  counter: CopiedCounter,
  sourceId: number,
  available: number,
): SubscriberState {
  const id = counter.keyInt64(STREAM_COUNTER_KEY_REGISTRATION_ID_OFFSET);
  const { value } = counter;
  return {
    id,
    client: clientOf(clients, counter.ownerId),
    isTethered: isTethered(counter),
    consumed: trends.reading(`consumed ${sourceId} ${id}`, value),
    backlogBytes: available - value,
    stalledMs: trends.heldMs(`stalled ${sourceId} ${id}`, value < available, value),
  };
}

function isTethered({ label }: CopiedCounter): boolean {
  return !label.includes('tether=false');
}

function identityOf(counter: CopiedCounter): Pick<ImageState, 'streamId' | 'sessionId' | 'channel'> {
  return {
    streamId: counter.keyInt32(STREAM_COUNTER_KEY_STREAM_ID_OFFSET),
    sessionId: counter.keyInt32(STREAM_COUNTER_KEY_SESSION_ID_OFFSET),
    channel: channelIn(counter.label),
  };
}

function byRegistration({ table }: Sample, type: CounterType): Map<number, CopiedCounter> {
  return new Map(
    table.of(type).map((counter) => [counter.keyInt64(STREAM_COUNTER_KEY_REGISTRATION_ID_OFFSET), counter]),
  );
}

/** Groups the subscribers' position counters by the registration id of the publication or image that they read. */
function subscribersBySource({ table }: Sample): Map<number, CopiedCounter[]> {
  const groups = new Map<number, CopiedCounter[]>();
  for (const counter of table.of(DRIVER_COUNTERS.SUBSCRIBER_POSITION)) {
    addTo(groups, Number(counter.referenceId), counter);
  }
  return groups;
}
