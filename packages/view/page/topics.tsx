// SPDX-License-Identifier: Apache-2.0
/**
 * The topics tab: rates, lag, and why consumers are stuck. It shows only counters, which contain no message payloads
 * and no message keys.
 */
import {
  type ConsumerStatus,
  clusterText,
  consumerStatusOf,
  formatBytes,
  formatDuration,
  type MemberState,
} from '@aeron/driver/internal-findings';
import { useState } from 'preact/hooks';
import { Card, Empty, formatFrequency, formatNumber, Table, useTruncatedList } from './parts.tsx';
import { Plot } from './plot.tsx';
import type { ViewModel } from './view-model.ts';

/** The colour for each state of a consumer, the most urgent state first. */
const STATE_COLORS: Readonly<Record<ConsumerStatus['state'], string>> = {
  stuck: 'critical',
  behind: 'warning',
  waiting: 'idle',
  working: 'accent',
  'up to date': 'good',
};
/** The maximum number of lines in one plot, which is the number of available colours. */
const LINES_MAX = 5;

export function Topics({ model }: { model: ViewModel }) {
  const [visible, more] = useTruncatedList(
    model.clusters.flatMap(({ key, referenceMember: reference }) =>
      reference?.member.topics.length ? { key, ...reference } : [],
    ),
    8,
  );
  return (
    <>
      {visible.length === 0 && (
        <Empty title="No topic is in use">A topic appears here while a member of its cluster is running.</Empty>
      )}
      {visible.map(({ key, member }) => (
        <ClusterTopics key={key} model={model} clusterKey={key} member={member} />
      ))}
      {more}
    </>
  );
}

function ClusterTopics({ model, clusterKey, member }: { model: ViewModel; clusterKey: string; member: MemberState }) {
  const [selectedTopic, choose] = useState<string>();
  const rankOf = ({ state }: ConsumerStatus): number => Object.keys(STATE_COLORS).indexOf(state);
  const consumers = member.consumers
    .map((consumer) => ({ ...consumer, ...consumerStatusOf(consumer) }))
    .sort((a, b) => rankOf(a) - rankOf(b) || `${a.topic} ${a.name}`.localeCompare(`${b.topic} ${b.name}`));
  const topics = member.topics.toSorted((a, b) => a.name.localeCompare(b.name));
  const plotTopic = topics.find(({ name }) => name === selectedTopic)?.name ?? consumers[0]?.topic ?? topics[0]?.name;
  const linesOf = (measure: string): Record<string, string> =>
    Object.fromEntries(
      consumers
        .filter(({ topic }) => topic === plotTopic)
        .slice(0, LINES_MAX)
        .map(({ name }) => [name, `consumer ${clusterKey}/${plotTopic}/${name} ${measure}`] as const)
        .sort(),
    );
  const topicButton = (name: string) => (
    <button type="button" class="link" aria-label={`Plot ${name}`} onClick={() => choose(name)}>
      {name}
    </button>
  );
  return (
    <Card title={`Topics of ${clusterText(clusterKey)}`}>
      <Table
        title="Consumers"
        rows={consumers}
        keyOf={({ topic, name }) => `${topic} ${name}`}
        columns={{
          Topic: ({ topic }) => topicButton(topic),
          Consumer: ({ name }) => <code>{name}</code>,
          State: ({ state }) => <span class={`badge ${STATE_COLORS[state]}`}>{state}</span>,
          Why: ({ reason }) => reason || '–',
          Instances: ({ instanceCount }) => instanceCount,
          Done: ({ done }) => formatFrequency(done.rate),
          Lag: ({ lagMessages }) => formatNumber(lagMessages),
          Oldest: ({ lagMessages, lagMs }) => (lagMessages === 0 ? '–' : formatDuration(lagMs)),
          'Dead letters': ({ deadLetterCount }) => deadLetterCount ?? '–',
        }}
      />
      <div class="columns">
        <Plot
          model={model}
          title={`Published to ${plotTopic}`}
          lines={{ published: `topic ${clusterKey}/${plotTopic} rate` }}
          format={formatFrequency}
        />
        <Plot model={model} title="Done" lines={linesOf('rate')} format={formatFrequency} />
        <Plot model={model} title="Lag in messages" lines={linesOf('lag')} format={formatNumber} />
      </div>
      <Table
        title="Topics"
        rows={topics}
        keyOf={({ name }) => name}
        columns={{
          Topic: ({ name }) => topicButton(name),
          Published: ({ published }) => formatNumber(published.value),
          Rate: ({ published }) => formatFrequency(published.rate),
          Size: ({ bytes }) => formatBytes(bytes),
        }}
      />
    </Card>
  );
}
