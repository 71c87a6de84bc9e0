// SPDX-License-Identifier: Apache-2.0
/**
 * Assigns counters to metrics, which Prometheus calls families. Each system counter has its own metric. So does each
 * counter type of streams, channels, clients, archives and clusters, and each counter type for which the application
 * defines a metric. All other counters share one metric.
 */
import { ARCHIVE_COUNTERS, type ArchiveCounterRow } from '../status/archive-counters.ts';
import { CLUSTER_COUNTERS, type ClusterCounterRow } from '../status/cluster-counters.ts';
import type { CounterKind, CounterUnit } from '../status/counter-kinds.ts';
import { DRIVER_COUNTERS, type DriverCounterRow, SYSTEM_COUNTER_TYPE_ID } from '../status/driver-counters.ts';
import { SUBJECT_COUNTERS } from '../status/subject-counters.ts';
import { SYSTEM_COUNTERS } from '../status/system-counters.ts';

/** The unit in which a metric is exported. */
export type MetricUnit = 'bytes' | 'seconds';

/** Describes the metric for a type of counter that the application has added. */
export interface CustomMetric {
  /** Full name of the metric, such as `orders_queue_depth`. The prefix is not added. */
  readonly name: string;
  /** Description of the metric. */
  readonly help?: string;
  /** `count` for a counter that only increases. Default `gauge`. */
  readonly kind?: CounterKind;
}

/** Describes one metric, whose samples are the values of one or more counters. */
export interface CounterFamily {
  /** The words of the name, such as `['sender', 'position']`. Each metrics library joins them with its separator. */
  readonly nameParts: readonly string[];
  /** The complete metric name, used instead of the prefix and `nameParts`. */
  readonly fullName?: string;
  readonly kind: CounterKind;
  readonly unit: MetricUnit | undefined;
  /** Whether the samples are the buckets, the sum and the count of a histogram. */
  readonly isHistogram: boolean;
  /** The factor that converts a counter's value to `unit`. */
  readonly factor: number;
  readonly help: string;
}

const UNIT_CONVERSIONS: Readonly<Record<CounterUnit, { readonly unit: MetricUnit; readonly factor: number }>> = {
  bytes: { unit: 'bytes', factor: 1 },
  ns: { unit: 'seconds', factor: 1e-9 },
  ms: { unit: 'seconds', factor: 1e-3 },
};
const NO_UNIT = { unit: undefined, factor: 1 } as const;

interface FamilyInfo {
  readonly name: string;
  readonly kind: CounterKind;
  readonly unit?: CounterUnit;
  readonly isHistogram?: boolean;
  readonly doc: string;
}

function createFamily({ name, kind, unit, isHistogram = false, doc }: FamilyInfo): CounterFamily {
  const { unit: metricUnit, factor } = unit === undefined ? NO_UNIT : UNIT_CONVERSIONS[unit];
  // In the help text, "the label" means the counter's label. Reword it, or readers would think of a Prometheus label.
  const help = doc.replace(/(?<=the )label/gi, 'label in aeron-stat');
  return { nameParts: name.toLowerCase().split('_'), kind, unit: metricUnit, isHistogram, factor, help };
}

function gauge(name: string, doc: string, unit?: CounterUnit): CounterFamily {
  return createFamily({ name, kind: 'gauge', doc, ...(unit && { unit }) });
}

/** The `up` metric: 1 while the driver runs. It is the only metric that is always present. */
export const UP_FAMILY: CounterFamily = gauge('UP', '1 if the driver is running, 0 if not.');

/** The age of the driver's heartbeat. This metric exists only if the source of the counters reports that age. */
export const HEARTBEAT_AGE_FAMILY: CounterFamily = gauge(
  'DRIVER_HEARTBEAT_AGE',
  "Time since the driver's last heartbeat.",
  'ms',
);

/** The `cluster_up` metric, derived from the state of the consensus module. */
export const CLUSTER_UP_FAMILY: CounterFamily = gauge('CLUSTER_UP', '1 if the member is running.');

/** The `cluster_ready` metric, derived from the consensus module state, the election state and the problem counters. */
export const CLUSTER_READY_FAMILY: CounterFamily = gauge(
  'CLUSTER_READY',
  '1 if the member is the leader, or has caught up with a leader.',
);

/** The number of stream ids in use, which may be more than have series. */
export const STREAMS_FAMILY: CounterFamily = gauge('STREAMS', 'Number of streams, by stream id and media.');

/** The metrics of a stream, by the property of `StreamLoad` that they show. */
export const STREAM_LOAD_FAMILIES = {
  subscriberCount: gauge('STREAM_SUBSCRIBERS', 'Number of subscribers, counted once for each publisher.'),
  subscriberLagBytes: gauge(
    'STREAM_SUBSCRIBER_LAG',
    'Data that the slowest subscriber on this driver has not read.',
    'bytes',
  ),
  senderLagBytes: gauge(
    'STREAM_SENDER_LAG',
    'Data that is published but not sent, for the publication with the most.',
    'bytes',
  ),
  backpressuredCount: gauge(
    'STREAM_BACKPRESSURED_PUBLICATIONS',
    'Number of publications that reject offers, because a subscriber or the network is slow.',
  ),
} as const;

const SYSTEM_FAMILIES: readonly CounterFamily[] = SYSTEM_COUNTERS.map(createFamily);

/** The table row that describes a type of counter of a stream, a channel, a client, an archive or a cluster. */
export type CounterRow =
  DriverCounterRow | ArchiveCounterRow | (Omit<ClusterCounterRow, 'key'> & { readonly key: 'cluster' | 'none' });

const COUNTER_TYPE_FAMILIES: readonly { readonly row: CounterRow; readonly family: CounterFamily }[] = [
  ...Object.entries<CounterRow>(DRIVER_COUNTERS),
  ...Object.entries<CounterRow>(SUBJECT_COUNTERS),
  // Drop the prefix `TOTAL_`, because the name of a metric that only increases ends with `total` anyway.
  ...Object.entries<CounterRow>(ARCHIVE_COUNTERS).map(
    ([name, row]) => [`ARCHIVE_${name.replace(/^TOTAL_/, '')}`, row] as const,
  ),
  ...Object.entries<ClusterCounterRow>(CLUSTER_COUNTERS).map(([name, row]) => {
    const metric = row.metric ?? name.replace(/^(CLUSTER|TOTAL)_/, '').replace('CONTAINER', 'SERVICE');
    return [`CLUSTER_${metric}`, { key: 'cluster', ...row }] as const;
  }),
].map(([name, row]) => ({ row, family: createFamily({ name, ...row }) }));

/** The catch-all metric for counters that have no dedicated one. The counter's label identifies each sample. */
const CATCH_ALL_FAMILY: CounterFamily = gauge(
  'COUNTER',
  'Application counters without a dedicated metric, and counters that this version does not recognise.',
);

/** All built-in metrics, that is, all except those that the application defines. */
export const COUNTER_FAMILIES: readonly CounterFamily[] = [
  UP_FAMILY,
  HEARTBEAT_AGE_FAMILY,
  CLUSTER_UP_FAMILY,
  CLUSTER_READY_FAMILY,
  STREAMS_FAMILY,
  ...Object.values(STREAM_LOAD_FAMILIES),
  ...SYSTEM_FAMILIES,
  ...COUNTER_TYPE_FAMILIES.map(({ family }) => family),
  CATCH_ALL_FAMILY,
];

/** Families of the application's counters, by type id. */
export type CustomFamilies = ReadonlyMap<number, CounterFamily>;

/** Creates the families for the custom metrics that an application has defined. */
export function customFamilies(metrics: Readonly<Record<number, CustomMetric>> = {}): CustomFamilies {
  return new Map(
    Object.entries(metrics).map(([typeId, { name, help, kind = 'gauge' }]) => {
      const family = createFamily({ name, kind, doc: help ?? `Application counters with type id ${typeId}.` });
      return [Number(typeId), { ...family, fullName: name }];
    }),
  );
}

/** Whether this is a system counter's metric. A driver has one such counter, so its sample needs no labels. */
export function isSystemFamily(family: CounterFamily): boolean {
  return SYSTEM_FAMILIES.includes(family);
}

/** The family of a counter and its row in the table of driver, archive or cluster counters, if it has one. */
export interface FoundFamily {
  readonly family: CounterFamily;
  readonly row: CounterRow | undefined;
}

/** Finds a counter's metric. @param label the counter's label, which distinguishes counters with the same type id. */
export function findFamily(typeId: number, counterId: number, label: string, custom: CustomFamilies): FoundFamily {
  const family = custom.get(typeId) ?? (typeId === SYSTEM_COUNTER_TYPE_ID ? SYSTEM_FAMILIES[counterId] : undefined);
  if (family !== undefined) {
    return { family, row: undefined };
  }
  const ofType = COUNTER_TYPE_FAMILIES.filter(({ row }) => row.typeId === typeId);
  return (
    ofType.find(({ row }) => label.startsWith(row.label)) ?? ofType[0] ?? { family: CATCH_ALL_FAMILY, row: undefined }
  );
}
