// SPDX-License-Identifier: Apache-2.0
/** The page docs/reference/COUNTERS.md, generated from the tables of counters and of the layouts of their keys. */

import { SERVICE_METRIC_PREFIX } from '../../packages/cluster/src/launcher/node-health.ts';
import { SERVICE_METRIC_TYPE_ID, SERVICE_METRICS } from '../../packages/cluster/src/status/service-metrics.ts';
import {
  type CounterFamily,
  findFamily,
  STREAM_LOAD_FAMILIES,
  STREAMS_FAMILY,
} from '../../packages/codecs/src/metrics/counter-families.ts';
import { prometheusName } from '../../packages/codecs/src/metrics/prometheus.ts';
import { MAX_REPORTED_STREAMS } from '../../packages/codecs/src/metrics/stream-loads.ts';
import {
  ARCHIVE_COUNTERS,
  type ArchiveCounterKeyKind,
  type ArchiveCounterRow,
} from '../../packages/codecs/src/status/archive-counters.ts';
import { CLUSTER_COUNTERS } from '../../packages/codecs/src/status/cluster-counters.ts';
import type { CounterKind, CounterUnit } from '../../packages/codecs/src/status/counter-kinds.ts';
import {
  COUNTER_TYPE_RANGES,
  type CounterKeyKind,
  DRIVER_COUNTERS,
  type DriverCounterRow,
  FIRST_APPLICATION_COUNTER_TYPE_ID,
  SYSTEM_COUNTER_TYPE_ID,
  TRANSPORT_COUNTER_TYPE_RANGES,
} from '../../packages/codecs/src/status/driver-counters.ts';
import { SUBJECT_COUNTERS } from '../../packages/codecs/src/status/subject-counters.ts';
import {
  SECURITY_COUNTER_TYPE_ID,
  SECURITY_COUNTERS,
  SYSTEM_COUNTERS,
  type SystemCounterRow,
} from '../../packages/codecs/src/status/system-counters.ts';
import { NAME_ENTRY_COUNTER } from '../../packages/driver/src/naming/resolver-counters.ts';
import { DATAGRAM_TRANSPORT_COUNTER } from '../../packages/driver/src/status/system-counters.ts';
import { diagram } from '../codegen/diagram.ts';
import type { MessageLayout } from '../codegen/model.ts';
import * as keyLayouts from '../codegen/tables/status/counter-keys.layout.ts';
import { GENERATED, markdownTable } from './markdown.ts';

const INTRODUCTION = `# Counters

${GENERATED} Type ids, labels and keys are those of the Java and C drivers, which lack the type ids 190 to 195, and those from 10000.

Counters are 64-bit numbers in \`cnc.dat\`. Each has a type id, a label for humans, and a key of at most 112
bytes for applications. [\`aeron-stat\`](TOOLS.md#aeron-stat) shows them live. Applications read them with \`aeron.countersReader\`.
You can [export them as metrics](../guides/operating/monitoring.md#metrics-for-prometheus-and-opentelemetry) to Prometheus and OpenTelemetry, under the names in the column "metric".

A \`count\` only increases. A \`gauge\` can also decrease. Metrics convert ns and ms to seconds. Two metrics do not come from counters: \`aeron_up\`, and
\`aeron_driver_heartbeat_age_seconds\`.`;

const STREAMS = `## Lag and backpressure

These metrics are derived from the positions of all publications and subscriptions with the same \`stream_id\` and \`media\`. Only the ${MAX_REPORTED_STREAMS} streams with backpressure
or the most lag have series. A publisher's position is updated about once a second. Positions include frame headers.

${markdownTable(
  ['metric', 'meaning'],
  [STREAMS_FAMILY, ...Object.values(STREAM_LOAD_FAMILIES)].map((family) => [
    `\`${prometheusName(family, 'aeron')}\``,
    family.help,
  ]),
)}`;

const SYSTEM = `## System counters

Their type id is ${SYSTEM_COUNTER_TYPE_ID}. Each driver has one of each. Some labels end with a version, a
threading mode or a threshold. These counters belong to no client.`;

const DRIVER = `## Counters of streams, channels and clients

Each publication, image, channel and client has its own counters. Several rows can share a type id. The label of a stream's counter ends
with *registration id, session id, stream id, channel*. **Owner** is the id in the counter's owner field: the client that
added the publication or subscription, or none (0 or -1).`;

const OTHERS = `## Other counters of the driver

The second counter also exists in the C driver.`;

const ARCHIVE = `## Archive

The counters of archives, and those of clients with a \`PersistentSubscription\`. They are in the \`cnc.dat\` of the media driver that the archive uses. Labels end
with the id of the archive. The key is the archive id as an int64, unless the row specifies a different key.`;

const CLUSTER = `## Cluster

The counters of consensus modules, services and backups. They are in the \`cnc.dat\` of the node's media driver. A key starts with the int32 cluster id,
except the key of the recovery counter. For a service or a session, the int32 service id or the int64 session id follows the cluster id.

A Java member has the counters with type ids below 10000, which are exported as the same metrics. These metrics have the label \`cluster_id\`. The metrics of a service also have \`service_id\`. \`aeron_cluster_up\` and \`aeron_cluster_ready\` are derived from the state counters.`;

const TYPED = `## Typed services

A typed service has a counter with the type id ${SERVICE_METRIC_TYPE_ID} for each time series of the metrics below. [\`/metrics\`](../guides/typed/operating.md#metrics) exports these metrics, the system counters,
the counters of [limits](LIMITS.md), and the cluster counters, except those of individual sessions.
Every \`/metrics\` endpoint also has \`aeron_shared_memory_free_bytes\` and \`process_resident_memory_bytes\`. The endpoint of a member or an archive also has \`aeron_disk_free_bytes\`.`;

/** How a row describes its key. The introduction names the usual one. */
const ARCHIVE_KEYS: Readonly<Record<ArchiveCounterKeyKind, string>> = {
  archive: '',
  agent: '',
  controlSession: ' Key: int64 archive id, int64 control session id.',
  recording: ' Key: int64 recording id, int32 session id, int32 length, source identity, int64 archive id.',
  none: ' No key.',
};

const KEYS = `## Keys

Keys are little-endian. A channel that is too long is truncated.`;

const APPLICATION = `## Counters of applications

\`aeron.addCounter(typeId, …)\` accepts type ids of ${FIRST_APPLICATION_COUNTER_TYPE_ID} and above. These counters become the metric \`aeron_counter\` with labels, or a metric with
[a name of your choice](../guides/operating/monitoring.md#metrics-for-prometheus-and-opentelemetry). Lower type ids are reserved for Aeron's components:`;

/** Names of the keys in the page, and their layouts. */
const KEY_NAMES: Readonly<Record<CounterKeyKind, string>> = {
  stream: keyLayouts.streamCounterKey.name,
  channel: keyLayouts.channelCounterKey.name,
  localSocketAddress: keyLayouts.localSocketAddressKey.name,
  heartbeat: keyLayouts.heartbeatTimestampKey.name,
  empty: 'none',
  index: 'int32 index',
};

export function countersPage(): string {
  return [
    INTRODUCTION,
    STREAMS,
    SYSTEM,
    markdownTable(['id', 'label', 'kind', 'meaning', 'metric'], SYSTEM_COUNTERS.map(systemRow)),
    DRIVER,
    markdownTable(
      ['type id', 'label', 'kind', 'key', 'owner', 'meaning', 'metric'],
      Object.values({ ...DRIVER_COUNTERS, ...SUBJECT_COUNTERS }).map(driverRow),
    ),
    OTHERS,
    markdownTable(
      ['type id', 'label', 'kind', 'key', 'owner', 'meaning'],
      [DATAGRAM_TRANSPORT_COUNTER, NAME_ENTRY_COUNTER].map(({ typeId, label, key, doc }) => [
        typeId,
        `\`${label}\``,
        'gauge',
        key,
        'driver',
        doc,
      ]),
    ),
    `A driver with [transport security](../guides/operating/security.md) has these counters, all with the type id ${SECURITY_COUNTER_TYPE_ID}.`,
    markdownTable(
      ['label', 'meaning'],
      Object.values(SECURITY_COUNTERS).map(({ label, doc }) => [`\`${label}\``, doc]),
    ),
    ARCHIVE,
    markdownTable(['type id', 'label', 'kind', 'meaning', 'metric'], Object.values(ARCHIVE_COUNTERS).map(archiveRow)),
    CLUSTER,
    markdownTable(
      ['type id', 'label', 'kind', 'owner', 'meaning', 'metric'],
      Object.values(CLUSTER_COUNTERS).map((row) => [
        row.typeId,
        `\`${row.label}\``,
        kindText(row),
        row.owner,
        row.doc,
        metricText(findFamily(row.typeId, 0, row.label, NO_OWN_METRICS).family),
      ]),
    ),
    TYPED,
    markdownTable(
      ['metric', 'type', 'meaning'],
      Object.entries(SERVICE_METRICS).map(([name, [type, help]]) => [
        `\`${SERVICE_METRIC_PREFIX}${name}\``,
        type,
        help,
      ]),
    ),
    KEYS,
    ...Object.values(keyLayouts).map(keyText),
    APPLICATION,
    markdownTable(
      ['type ids', 'of'],
      [...COUNTER_TYPE_RANGES, ...TRANSPORT_COUNTER_TYPE_RANGES].map(({ from, to, owner }) => [
        `${from} to ${to}`,
        owner,
      ]),
    ),
  ]
    .join('\n\n')
    .concat('\n');
}

const NO_OWN_METRICS = new Map<number, CounterFamily>();

function systemRow({ id, label, kind, unit, doc }: SystemCounterRow): readonly (string | number)[] {
  const { family } = findFamily(SYSTEM_COUNTER_TYPE_ID, id, label, NO_OWN_METRICS);
  return [id, `\`${label.trim().replace(/:$/, '')}\``, kindText({ kind, unit }), doc, metricText(family)];
}

function driverRow(row: DriverCounterRow): readonly (string | number)[] {
  const { typeId, label, key, owner, doc } = row;
  const { family } = findFamily(typeId, 0, label, NO_OWN_METRICS);
  return [typeId, `\`${label}\``, kindText(row), KEY_NAMES[key], owner, doc, metricText(family)];
}

function archiveRow(row: ArchiveCounterRow): readonly (string | number)[] {
  const { family } = findFamily(row.typeId, 0, row.label, NO_OWN_METRICS);
  const label = row.key === 'agent' ? `<agent> ${row.label}` : row.label;
  return [row.typeId, `\`${label}\``, kindText(row), row.doc + ARCHIVE_KEYS[row.key], metricText(family)];
}

function kindText(row: { kind: CounterKind; unit?: CounterUnit | undefined; isHistogram?: true }): string {
  return row.isHistogram ? 'histogram' : [row.kind, row.unit ?? []].flat().join(', ');
}

function metricText(family: CounterFamily): string {
  return `\`${prometheusName(family, 'aeron')}\``;
}

function keyText(layout: MessageLayout): string {
  return [`### ${layout.name}`, layout.doc, ['```text', ...diagram(layout), '```'].join('\n')].join('\n\n');
}
