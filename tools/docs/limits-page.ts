// SPDX-License-Identifier: Apache-2.0
/** The page docs/reference/LIMITS.md, generated from the table of limits and from the tables of their settings. */
import { archiveSettings } from '../../packages/archive/src/config/archive-config.ts';
import { consensusModuleSettings } from '../../packages/cluster/src/config/consensus-module-config.ts';
import { containerSettings } from '../../packages/cluster/src/service/container-settings.ts';
import { MAX_CONSUMERS, MAX_TOPICS } from '../../packages/cluster/src/topics/store/topics.ts';
import {
  LIMIT_COUNTER_TYPE_ID,
  LIMITS,
  type LimitName,
  type LimitOwner,
  type LimitRow,
  type LimitValue,
  limitLabel,
} from '../../packages/codecs/src/status/limits.ts';
import { driverSettings } from '../../packages/driver/src/config/driver-config.ts';
import { NO_RULES } from '../../packages/services/src/definition/rules.ts';
import { MAX_LIST_COUNT } from '../../packages/services/src/wire/envelope.ts';
import { GENERATED, markdownTable } from './markdown.ts';

const INTRODUCTION = `# What a peer can make a node spend

${GENERATED}

Each limit is checked before the cost arises, and is counted for each identity. An identity is the name of a [key](../guides/security.md), or an IP address on a
channel without keys. Addresses can be forged, so only keys keep peers apart for certain. Members with keys and local clients have no limits of their own.

Each limit has a [counter](COUNTERS.md) with the type id ${LIMIT_COUNTER_TYPE_ID}, which \`aeron-stat\` shows. [Limits](../limits.md) lists the fixed sizes of tables and buffers.`;

const TYPED = `## Typed services

These limits are the same on all members, so they are [part of the service's definition](SERVICES.md#limits). The callers share the limits on keys, answers and names:
one caller may use such a limit, minus half of what all other callers use together. With a limit of 256 MiB, if one caller holds 100 MiB, another caller may hold 206 MiB. Refused calls count in \`aeron_service_errors_total{code="LIMIT_REACHED"}\`.`;

const { maxWork, keyMemoryLength, answerMemoryLength, eventDiskLength } = NO_RULES.limits;
const usage = (name: string): string => `\`aeron_service_used{name="${name}"}\``;
const TYPED_ROWS = [
  [
    'work of one handler',
    `${maxWork} (\`maxWork\`)`,
    '',
    'The call fails. A message begins no more commands after twice as much, and the client sends the rest again.',
  ],
  ['commands in one message', MAX_LIST_COUNT, '', 'The message is refused.'],
  [
    'waiting reads of one caller that one entry serves',
    '256, or 4 MiB',
    '',
    'The others end without messages, and their clients ask again.',
  ],
  ['loops of one caller over topics', 50_000, '', 'A further loop fails.'],
  [
    'bytes of memory for the messages that a shared consumer has looked at, and that are not done',
    '4 MiB: 10,000 keys, or 250,000 messages behind them; 64 MiB for all consumers',
    '',
    'The consumer gets no newer messages until some are done.',
  ],
  [
    'bytes of rows and timers',
    'a quarter of the heap (`tableMemoryLength`), for all together',
    usage('tableMemoryLength'),
    'Commands that would need more fail.',
  ],
  [
    'bytes of idempotency keys',
    `${keyMemoryLength}, at most an eighth of the heap (\`keyMemoryLength\`)`,
    usage('keyMemoryLength'),
    'Calls with new keys fail.',
  ],
  [
    'bytes of stored answers',
    `${answerMemoryLength}, at most 1/32 of the heap (\`answerMemoryLength\`)`,
    usage('answerMemoryLength'),
    "The caller's longest silent client is forgotten.",
  ],
  ['topics', MAX_TOPICS, usage('topicNames'), 'New topics are refused.'],
  ['consumer names', MAX_CONSUMERS, usage('consumerNames'), 'New names are refused.'],
  [
    'bytes of events that consumers lack',
    `${eventDiskLength} (\`eventDiskLength\`), for all together`,
    usage('eventDiskLength'),
    '`whenEventsFull` applies.',
  ],
];

const OWNERS: Readonly<Record<LimitOwner, string>> = {
  driver: 'media driver',
  archive: 'archive',
  module: 'consensus module',
  service: 'service',
};

const SETTINGS = [driverSettings, archiveSettings, consensusModuleSettings, containerSettings].flatMap(({ rows }) =>
  Object.values<{ readonly property?: string | undefined; readonly defaultText?: string | undefined }>(rows),
);

export function limitsPage(): string {
  const rows = Object.entries<LimitRow>(LIMITS).map(([name, { owner, each, all, periodMs, doc }]) => [
    OWNERS[owner],
    `\`${limitLabel(name as LimitName)}\``,
    valueText(each, periodMs),
    valueText(all, periodMs),
    doc,
  ]);
  const columns = ['part', 'counter', 'default and setting for one identity', 'for all together', 'at the limit'];
  const typed = markdownTable(['what', 'default and setting', 'counter', 'at the limit'], TYPED_ROWS);
  return `${INTRODUCTION}\n\n${markdownTable(columns, rows)}\n\n${TYPED}\n\n${typed}\n`;
}

/** @throws Error if the setting does not exist, or nothing describes its default. */
function valueText(value: LimitValue | undefined, periodMs: number | undefined): string {
  const period = periodMs === undefined ? '' : ` in ${periodMs / 1000} s`;
  if (typeof value !== 'object') {
    return value === undefined ? '' : `${value}${period}`;
  }
  const row = SETTINGS.find(({ property }) => property === value.setting);
  const text = value.fallback ?? row?.defaultText;
  if (row === undefined || text === undefined) {
    throw new Error(`a limit names a setting that is unknown or has no default: setting=${value.setting}`);
  }
  return `${text}${period} (\`${value.setting}\`)`;
}
