// SPDX-License-Identifier: Apache-2.0
/** The page docs/reference/LIMITS.md, generated from the table of limits and from the tables of their settings. */
import { archiveSettings } from '../../packages/archive/src/config/archive-config.ts';
import { consensusModuleSettings } from '../../packages/cluster/src/config/consensus-module-config.ts';
import { containerSettings } from '../../packages/cluster/src/service/container-settings.ts';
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
import { MAX_LIST_COUNT, MAX_LIST_LENGTH } from '../../packages/service-protocol/src/wire/envelope.ts';
import { RESOURCES } from '../../packages/service-protocol/src/wire/resources.ts';
import { GENERATED, markdownTable } from './markdown.ts';

const INTRODUCTION = `# Resource limits

${GENERATED}

Each limit is checked before the resource is allocated, and is counted per identity. An identity is the name of a [key](../guides/operating/security.md), or an IP address on a
channel without keys. Addresses can be forged, so only keys reliably distinguish peers. The per-identity limits do not apply to local clients, or to members that have keys.

Each limit has a [counter](COUNTERS.md) with the type id ${LIMIT_COUNTER_TYPE_ID}, which \`aeron-stat\` shows. A driver also has [fixed bounds](TRANSPORT.md#driver-limits).`;

const QUOTAS = `## Quotas

A quota is the part of a limit that one peer or caller may use. There are three kinds:

| class | what it limits | for whom | quota | replicated |
| --- | --- | --- | --- | --- |
| \`PeerQuotas\` | [streams, memory and sessions](#drivers-archives-and-members) of a driver, an archive or a consensus module | each identity of a peer | a fixed amount, as long as the total for all peers stays within its limit | no, each process counts separately |
| \`CallerQuotas\` | [the resources of a typed service](#typed-services), such as the bytes of topics | each caller | the resource's limit, minus half of what the other callers use | yes, except for \`readers\` and \`reserveLogBytes\`, which only the responding member counts |
| \`GatewayQuotas\` | [the connections and buffers of a gateway](GATEWAY.md#limits) | each caller that a token names | three quarters of the capacity that other callers are not using; a full gateway reclaims capacity from the caller that uses the most | no, each gateway counts separately |

## Drivers, archives and members`;

const TYPED = `## Typed services

All memory and storage that callers can consume counts against one of the following resources.
Under [the quota](#quotas), with a limit of 256 MiB, if one caller holds 100 MiB, another caller may hold 206 MiB.
A resource whose owner is the service has one limit that all callers share. The slots of \`consumerMetrics\` are assigned to the consumers' owners round-robin.

Each resource has the gauges \`aeron_service_used{name="…"}\` and \`aeron_service_limit{name="…"}\`. They show the values of the owner that is closest to its limit.
When an owner reaches 80 % of its limit, a member logs a warning that names the owner.
Rejected calls are counted in \`aeron_service_errors_total{code="LIMIT_REACHED"}\`, unless the leader rejected them before appending them to the log.
[SERVICES](SERVICES.md#limits) lists the limits you can change, and [CALLS](CALLS.md) lists the resources that each call can consume.`;

const TYPED_ROWS = [
  ['commands in one message', MAX_LIST_COUNT, 'The message is rejected.'],
  [
    'pending reads of one caller that are served per log entry',
    '256, or 4 MiB',
    'The reads beyond the limit return no messages, and their clients retry.',
  ],
  ['bytes of a message that has several commands', MAX_LIST_LENGTH, 'The message is rejected.'],
  [
    'bytes of memory for the loaded but unacknowledged messages of one shared consumer',
    '4 MiB: 10,000 keys, or 250,000 messages that wait for an earlier message with the same key',
    'The consumer receives no newer messages until some are acknowledged.',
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
  const rows = Object.entries<LimitRow>(LIMITS).map(
    ([name, { owner, perPeer: each, allPeers: all, periodMs, doc }]) => [
      OWNERS[owner],
      `\`${limitLabel(name as LimitName)}\``,
      valueText(each, periodMs),
      valueText(all, periodMs),
      doc,
    ],
  );
  const columns = ['part', 'counter', 'default and setting per identity', 'total for all identities', 'at the limit'];
  const typed = markdownTable(['what', 'default and setting', 'at the limit'], TYPED_ROWS);
  const resources = markdownTable(
    ['resource', 'what it counts', 'owner', 'limit', 'at the limit'],
    Object.entries(RESOURCES).map(([name, { what, owner, limit, atLimit }]) => [
      `\`${name}\``,
      what,
      owner,
      limit,
      atLimit,
    ]),
  );
  return `${INTRODUCTION}\n\n${QUOTAS}\n\n${markdownTable(columns, rows)}\n\n${TYPED}\n\n${resources}\n\nBesides [\`maxWork\`](SERVICES.md#limits), these limits apply to each call or consumer:\n\n${typed}\n`;
}

/** @throws Error if the setting does not exist, or nothing describes its default. */
function valueText(value: LimitValue | undefined, periodMs: number | undefined): string {
  const period = periodMs === undefined ? '' : ` in ${periodMs / 1000} s`;
  if (typeof value !== 'object') {
    return value === undefined ? '' : `${value}${period}`;
  }
  if (value.setting === undefined) {
    return `${value.fallback}${period}`;
  }
  const row = SETTINGS.find(({ property }) => property === value.setting);
  const text = value.fallback ?? row?.defaultText;
  if (row === undefined || text === undefined) {
    throw new Error(`a limit names a setting that is unknown or has no default: setting=${value.setting}`);
  }
  return `${text}${period} (\`${value.setting}\`)`;
}
