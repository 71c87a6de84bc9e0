// SPDX-License-Identifier: Apache-2.0
/** How a stream is named, ranked and coloured. */
import {
  bottleneckOf,
  channelParameter,
  describeClient,
  describeDriver,
  type Flow,
  type FlowReader,
  MIN_REPORTED_DURATION_MS,
  relevanceOf,
  streamPurposeOf,
} from '@aeron/driver/internal-findings';
import { type Searchable, search } from '../search.ts';
import type { ViewModel } from '../view-model.ts';

const STATE_LABELS: Readonly<Record<string, string>> = {
  SUBSCRIBER_BLOCKING: 'blocked',
  SENDER_BLOCKED: 'blocked',
  SUBSCRIBER_SLOW: 'back-pressured',
  SENDER_LIMITED: 'back-pressured',
  PATH_CONGESTED: 'back-pressured',
  RECEIVER_WINDOW_FULL: 'window full',
  SUBSCRIBER_STALLED: 'unread',
  SUBJECT_SUBSCRIBER_BEHIND: 'behind',
  SUBJECT_MESSAGES_DROPPED: 'dropping',
  NOT_CONNECTED: 'no subscriber',
  STREAM_NOT_RECORDED: 'not recorded',
  GAP_OPEN: 'stuck at a gap',
  LOSS: 'losing packets',
};
/** The state colours that indicate a problem, least urgent first. */
const PROBLEM_COLORS = ['warning', 'critical'];

export function stateOf({ findingByFlow }: ViewModel, { key, source }: Flow): { tone: string; word: string } {
  const finding = findingByFlow.get(key);
  if (finding !== undefined) {
    return { tone: finding.severity, word: STATE_LABELS[finding.code] ?? finding.severity };
  }
  return source.position.rate > 0 ? { tone: 'good', word: 'flowing' } : { tone: 'idle', word: 'idle' };
}

/** The subscriber that causes sustained back pressure, if there is one. The findings blame the same subscriber. */
export function findBlockingSubscriber(flow: Flow): FlowReader | undefined {
  return (flow.publication?.backPressuredMs ?? 0) >= MIN_REPORTED_DURATION_MS ? bottleneckOf(flow) : undefined;
}

export function titleOf(flow: Flow): string {
  const { streamId, channel } = flow.source;
  const purpose = streamPurposeOf(flow);
  if (purpose !== undefined) {
    return `${purpose} · ${streamId}`;
  }
  // A subscriber of subjects sends its patterns on the complement of the stream id.
  if (flow.readers.some(({ driver }) => driver.subjectPublishers.some((each) => each.streamId === ~streamId))) {
    return `Subject patterns · ${~streamId}`;
  }
  const alias = channelParameter(channel, 'alias');
  return alias === undefined ? `Stream ${streamId}` : `Stream ${streamId} · ${alias}`;
}

/**
 * Returns the streams that match the filter, with exact matches first. Application streams precede cluster streams,
 * because one failed member causes problems on many cluster streams. Within each group, streams are sorted by problems,
 * then by traffic. Rates are rounded to a power of two, so that the rows do not reorder every second.
 */
export function rankedFlows(model: ViewModel, filter: string): readonly Flow[] {
  const ranked = model.flows
    .map((flow) => ({
      flow,
      urgency: PROBLEM_COLORS.indexOf(stateOf(model, flow).tone),
      isOwn: streamPurposeOf(flow) === undefined,
      relevance: relevanceOf(flow),
      traffic: Math.ceil(Math.log2(1 + flow.source.position.rate)),
    }))
    .sort(
      (a, b) =>
        Number(b.isOwn) - Number(a.isOwn) ||
        b.urgency - a.urgency ||
        b.relevance - a.relevance ||
        b.traffic - a.traffic ||
        a.flow.source.streamId - b.flow.source.streamId,
    )
    .map(({ flow }) => flow);
  return search(ranked, filter, searchableOf);
}

function searchableOf(flow: Flow): Searchable {
  const { source, publication, readers, driver } = flow;
  const clients = [publication?.client ?? [], readers.map(({ subscriber }) => subscriber.client)].flat();
  const { streamId, channel } = source;
  return {
    names: [
      streamId,
      `stream ${streamId}`,
      titleOf(flow),
      channelParameter(channel, 'alias'),
      streamPurposeOf(flow),
      ...clients.map(({ name }) => name),
    ],
    text: [channel, describeDriver(driver), ...clients.map(describeClient)].join(' '),
  };
}

/** Returns the lowest position at each stage of a stream. A stage is undefined if it is absent or not observed. */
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
