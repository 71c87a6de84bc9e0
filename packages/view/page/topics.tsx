// SPDX-License-Identifier: Apache-2.0
/**
 * The tab of topics: rates, lag, and why consumers wait. It shows only counters, which contain no message payloads and
 * no message keys.
 */
import {
  bytesText,
  type ConsumerStanding,
  clusterText,
  durationText,
  type MemberState,
  standingOf,
} from '@aeron/driver/internal-findings';
import { useState } from 'preact/hooks';
import { Card, Empty, frequencyText, numberText, Table, useFirst } from './parts.tsx';
import { Plot } from './plot.tsx';
import type { Scene } from './scene.ts';

/** The tone for each state of a consumer, the most urgent state first. */
const TONES: Readonly<Record<ConsumerStanding['state'], string>> = {
  stuck: 'critical',
  behind: 'warning',
  waiting: 'idle',
  working: 'accent',
  'up to date': 'good',
};
/** The most lines in one plot, which is the number of colours that a plot has. */
const LINES_MAX = 5;

export function Topics({ scene }: { scene: Scene }) {
  const [shown, more] = useFirst(
    scene.clusters.flatMap(({ key, witness }) => (witness?.member.topics.length ? { key, ...witness } : [])),
    8,
  );
  return (
    <>
      {shown.length === 0 && (
        <Empty title="No topic is in use">A topic appears here while a member of its cluster is running.</Empty>
      )}
      {shown.map(({ key, member }) => (
        <ClusterTopics key={key} scene={scene} clusterKey={key} member={member} />
      ))}
      {more}
    </>
  );
}

function ClusterTopics({ scene, clusterKey, member }: { scene: Scene; clusterKey: string; member: MemberState }) {
  const [chosen, choose] = useState<string>();
  const rankOf = ({ state }: ConsumerStanding): number => Object.keys(TONES).indexOf(state);
  const consumers = member.consumers
    .map((consumer) => ({ ...consumer, ...standingOf(consumer) }))
    .sort((a, b) => rankOf(a) - rankOf(b) || `${a.topic} ${a.name}`.localeCompare(`${b.topic} ${b.name}`));
  const topics = member.topics.toSorted((a, b) => a.name.localeCompare(b.name));
  const plotted = topics.find(({ name }) => name === chosen)?.name ?? consumers[0]?.topic ?? topics[0]?.name;
  const linesOf = (measure: string): Record<string, string> =>
    Object.fromEntries(
      consumers
        .filter(({ topic }) => topic === plotted)
        .slice(0, LINES_MAX)
        .map(({ name }) => [name, `consumer ${clusterKey}/${plotted}/${name} ${measure}`] as const)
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
          State: ({ state }) => <span class={`badge ${TONES[state]}`}>{state}</span>,
          Why: ({ reason }) => reason || '–',
          Instances: ({ instanceCount }) => instanceCount,
          Done: ({ done }) => frequencyText(done.rate),
          Lag: ({ lagMessages }) => numberText(lagMessages),
          Oldest: ({ lagMessages, lagMs }) => (lagMessages === 0 ? '–' : durationText(lagMs)),
          'Dead letters': ({ deadLetterCount }) => deadLetterCount ?? '–',
        }}
      />
      <div class="columns">
        <Plot
          scene={scene}
          title={`Published to ${plotted}`}
          lines={{ published: `topic ${clusterKey}/${plotted} rate` }}
          format={frequencyText}
        />
        <Plot scene={scene} title="Done" lines={linesOf('rate')} format={frequencyText} />
        <Plot scene={scene} title="Lag in messages" lines={linesOf('lag')} format={numberText} />
      </div>
      <Table
        title="Topics"
        rows={topics}
        keyOf={({ name }) => name}
        columns={{
          Topic: ({ name }) => topicButton(name),
          Published: ({ published }) => numberText(published.value),
          Rate: ({ published }) => frequencyText(published.rate),
          Size: ({ bytes }) => bytesText(bytes),
        }}
      />
    </Card>
  );
}
