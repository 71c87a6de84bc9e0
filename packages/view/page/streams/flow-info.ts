// SPDX-License-Identifier: Apache-2.0
/** How a stream is named, ranked and coloured. */
import {
  bottleneckOf,
  channelParameter,
  clientText,
  driverText,
  type Flow,
  type FlowReader,
  LASTING_MS,
} from '@aeron/driver/findings';
import type { Scene } from '../scene.ts';

const STATE_WORDS: Readonly<Record<string, string>> = {
  SUBSCRIBER_BLOCKS: 'blocked',
  SENDER_BLOCKED: 'blocked',
  SUBSCRIBER_SLOW: 'back-pressured',
  SENDER_LIMITED: 'back-pressured',
  RECEIVER_WINDOW_FULL: 'window full',
  SUBSCRIBER_STALLED: 'unread',
  NOT_CONNECTED: 'no subscriber',
  GAP_OPEN: 'stuck at a gap',
  LOSS: 'losing packets',
};
/** The tones of a stream's state, the most interesting first. Streams are ranked in this order. */
const TONES = ['critical', 'warning', 'good', 'notice', 'idle'];

export function stateOf({ findingByFlow }: Scene, { key, source }: Flow): { tone: string; word: string } {
  const finding = findingByFlow.get(key);
  if (finding !== undefined) {
    return { tone: finding.severity, word: STATE_WORDS[finding.code] ?? finding.severity };
  }
  return source.position.rate > 0 ? { tone: 'good', word: 'flowing' } : { tone: 'idle', word: 'idle' };
}

/** The subscriber that causes lasting back pressure, if there is one. The findings blame the same subscriber. */
export function culpritOf(flow: Flow): FlowReader | undefined {
  return (flow.publication?.backPressuredMs ?? 0) >= LASTING_MS ? bottleneckOf(flow) : undefined;
}

export function titleOf({ source: { streamId, channel } }: Flow): string {
  const alias = channelParameter(channel, 'alias');
  return alias === undefined ? `Stream ${streamId}` : `Stream ${streamId} · ${alias}`;
}

/**
 * Returns the streams that match the filter, sorted by state and then by stream id. Sorting by rate would shuffle the
 * rows every second.
 */
export function rankedFlows(scene: Scene, filter: string): Flow[] {
  const words = filter.toLowerCase().split(' ').filter(Boolean);
  const rank = (flow: Flow): number => TONES.indexOf(stateOf(scene, flow).tone);
  return scene.flows
    .filter((flow) => words.every((word) => searchText(flow).includes(word)))
    .sort((a, b) => rank(a) - rank(b) || a.source.streamId - b.source.streamId);
}

function searchText({ source, publication, readers, driver }: Flow): string {
  const clients = [publication?.client ?? [], readers.map(({ subscriber }) => subscriber.client)].flat();
  return ['stream', source.streamId, source.channel, driverText(driver), ...clients.map(clientText)]
    .join(' ')
    .toLowerCase();
}

/**
 * The least advanced position of each stage. Undefined for a stage that the stream lacks, or that is on an unknown
 * machine.
 */
export function stagesOf({ publication, images, readers }: Flow) {
  const least = (values: number[]) => (values.length === 0 ? undefined : values.reduce((a, b) => Math.min(a, b)));
  return {
    published: publication?.position.value,
    sent: publication?.sender?.sent.value,
    received: least(images.map(({ position }) => position.value)),
    consumed: least(readers.map(({ subscriber }) => subscriber.consumed.value)),
  };
}

/**
 * Whether data is flowing from one driver to another. Drivers are sampled at different moments, so the sender's and the
 * receiver's positions of such a stream can't be compared.
 */
export function isSkewed({ driver, source, readers }: Flow): boolean {
  return source.position.rate > 0 && readers.some((reader) => reader.driver !== driver);
}
