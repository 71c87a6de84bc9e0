// SPDX-License-Identifier: Apache-2.0
/** What a member reports about its topics: how full their resources are, and which topics and consumers get metrics. */
import { withFields } from '@aeron/core/internal';
import { type EffectiveRules, EVENTS_TOPIC, RESOURCES, type Resource } from '@aeron/service-protocol/internal';
import { highestUsageOf, pickRoundRobin, type Usage } from '../../machine/caller-quotas.ts';
import { type Consumer, deadLetterCountOf, lagOf, type Topic } from '../store/topic.ts';
import type { Topics } from '../store/topics.ts';
import type { TopicState } from './topic-host.ts';

/** At most this many topics, and this many consumers, get metrics. Each metric value uses a media driver counter. */
const MAX_REPORTED_COUNT = RESOURCES.consumerMetrics.limit;
/** A consumer counts against the metrics limit only from this lag on, in messages. Below it, it is keeping up. */
const MIN_SIGNIFICANT_LAG = 1000;

/** For each resource, the usage of the owner or the topic with the least free capacity. */
export function topicUsage({ topics, keys }: TopicState, rules: EffectiveRules) {
  const { ownerUsage, grants } = topics;
  const { limits, anonymousDiskBytes } = rules;
  const all = [...topics.all.values()];
  const namedUsage = ownerUsage.topicBytes.usage(limits.topicDiskBytes);
  const anonymous =
    anonymousDiskBytes < Number.MAX_SAFE_INTEGER ? [ownerUsage.anonymousBytes.usage(anonymousDiskBytes)] : [];
  const topicWithMostConsumers = all.reduce((a, b) => (b.consumers.size > a.consumers.size ? b : a));
  const lagging = rankedConsumers(topics).filter(({ rank }) => rank >= MIN_SIGNIFICANT_LAG);
  return {
    keyMemoryBytes: keys.quotas.usage(limits.keyMemoryBytes),
    eventDiskBytes: eventUsage(topics.get(EVENTS_TOPIC), limits.eventDiskBytes),
    topicDiskBytes: highestUsageOf(namedUsage, anonymous),
    deadLetterDiskBytes: ownerUsage.deadLetterBytes.usage(limits.deadLetterDiskBytes),
    inFlightMemoryBytes: ownerUsage.inFlightMemory.usage(ownerUsage.inFlightLimit),
    delayedMemoryBytes: ownerUsage.delayedMemory.usage(limits.keyMemoryBytes),
    workers: ownerUsage.workers.usage(RESOURCES.workers.limit),
    topicNames: ownerUsage.topicNames.usage(RESOURCES.topicNames.limit),
    consumerNames: ownerUsage.consumerNames.usage(RESOURCES.consumerNames.limit),
    topicConsumers: {
      ...topicWithMostConsumers.consumerQuotas.usage(RESOURCES.topicConsumers.limit),
      details: withFields`topic=${topicWithMostConsumers.name}`,
    },
    grants: { identity: undefined, used: grants.count, limit: RESOURCES.grants.limit },
    // The owner with the most lagging consumers is the owner of the last item in round-robin order.
    consumerMetrics: {
      identity: pickRoundRobin(lagging, lagging.length).at(-1)?.owner,
      used: lagging.length,
      limit: MAX_REPORTED_COUNT,
    },
  } satisfies Partial<Record<Resource, Usage>>;
}

/** The topics that get metrics: the largest topics of each owner. */
export function reportedTopics({ all }: Topics): Topic[] {
  const topicsInUse = [...all.values()].filter(({ log, consumers }) => log.nextOffset > 0 || consumers.size > 0);
  return pickRoundRobin(
    topicsInUse.sort((a, b) => b.log.length - a.log.length),
    MAX_REPORTED_COUNT,
  );
}

/** The consumers that get metrics. Per owner, those with dead letters come first, then those with the most lag. */
export function reportedConsumers(topics: Topics): { readonly topic: Topic; readonly consumer: Consumer }[] {
  return pickRoundRobin(
    rankedConsumers(topics).sort((a, b) => b.rank - a.rank),
    MAX_REPORTED_COUNT,
  );
}

function rankedConsumers({ all }: Topics) {
  return [...all.values()]
    .filter(({ consumers }) => consumers.size > 0)
    .flatMap((topic) =>
      Array.from(topic.consumers.values(), (consumer) => {
        const rank = deadLetterCountOf(topic, consumer.name) > 0 ? Number.MAX_SAFE_INTEGER : lagOf(topic, consumer);
        return { topic, consumer, owner: consumer.owner, rank };
      }),
    );
}

/** Estimates the bytes of events that the slowest consumer has not read, from the average event size. */
function eventUsage({ log, consumers }: Topic, limit: number): Usage {
  const [slowest] = [...consumers.values()].sort((a, b) => a.offset - b.offset);
  if (slowest === undefined || log.isEmpty) {
    return { identity: undefined, used: 0, limit };
  }
  const fraction = Math.min(1, (log.nextOffset - slowest.offset) / (log.nextOffset - log.firstOffset));
  return {
    identity: slowest.owner,
    used: Math.round(fraction * log.length),
    limit,
    details: withFields`consumer=${slowest.name}`,
  };
}
