// SPDX-License-Identifier: Apache-2.0
/**
 * Derives the lag and the backpressure of each stream from its position counters. All publications and subscriptions
 * with the same stream id and media count together, so that clients that come and go create no new series.
 */
import { DRIVER_COUNTERS } from '../status/driver-counters.ts';

/** Only this many streams get series: first those with backpressure, then those with the most lag. */
export const MAX_REPORTED_STREAMS = 100;

/** A counter of a publication, an image or a subscription. */
interface PositionCounter {
  readonly typeId: number;
  readonly value: number;
  readonly labels: Readonly<Record<string, string>>;
}

export interface StreamLoad {
  readonly streamId: number;
  readonly media: 'ipc' | 'udp';
  subscriberCount: number;
  subscriberLagBytes: number;
  senderLagBytes: number;
  backpressuredCount: number;
}

/** Returns the load of each stream, the worst one first. @param logs the counters of each publication and image. */
export function streamLoadsOf(logs: Iterable<readonly PositionCounter[]>): StreamLoad[] {
  const loads = new Map<string, StreamLoad>();
  for (const ofLog of logs) {
    const { PUBLISHER_POSITION_CONCURRENT, PUBLISHER_LIMIT, RECEIVER_HWM, SENDER_POSITION, SUBSCRIBER_POSITION } =
      DRIVER_COUNTERS;
    const find = ({ typeId }: { typeId: number }) => ofLog.find((counter) => counter.typeId === typeId);
    const head = find(PUBLISHER_POSITION_CONCURRENT) ?? find(RECEIVER_HWM);
    if (head?.labels['stream_id'] === undefined) {
      continue;
    }
    const [streamId, position] = [Number(head.labels['stream_id']), head.value];
    const media = head.labels['channel']?.startsWith('aeron:ipc') ? 'ipc' : 'udp';
    const load = loads.getOrInsertComputed(`${streamId} ${media}`, () => ({
      streamId,
      media,
      subscriberCount: 0,
      subscriberLagBytes: 0,
      senderLagBytes: 0,
      backpressuredCount: 0,
    }));
    const subscribers = ofLog.filter(({ typeId }) => typeId === SUBSCRIBER_POSITION.typeId);
    // The driver updates a publisher's position only periodically, so a reader can appear to be ahead of it.
    const subscriberLagBytes = subscribers.reduce((lag, { value }) => Math.max(lag, position - value), 0);
    const senderLagBytes = Math.max(0, position - (find(SENDER_POSITION)?.value ?? position));
    const isAtLimit = position >= (find(PUBLISHER_LIMIT)?.value ?? Number.POSITIVE_INFINITY);
    load.subscriberCount += subscribers.length;
    load.subscriberLagBytes = Math.max(load.subscriberLagBytes, subscriberLagBytes);
    load.senderLagBytes = Math.max(load.senderLagBytes, senderLagBytes);
    // A publication that is not connected is at its limit too, but nobody lags behind it.
    load.backpressuredCount += Number(isAtLimit && subscriberLagBytes + senderLagBytes > 0);
  }
  const lagOf = (load: StreamLoad): number => Math.max(load.subscriberLagBytes, load.senderLagBytes);
  return [...loads.values()].sort((a, b) => b.backpressuredCount - a.backpressuredCount || lagOf(b) - lagOf(a));
}
