// SPDX-License-Identifier: Apache-2.0
/** The metrics that a service can publish as counters. The node's health endpoint exports these metrics. */

/**
 * The type id of the counters that hold a service's metrics. Each counter's label is a sample line in the Prometheus
 * text format, without the metric name prefix and without the value.
 */
export const SERVICE_METRIC_TYPE_ID = 10_030;

/** The type and the help text of each metric. The counters hold times in nanoseconds. */
export const SERVICE_METRICS = {
  calls_total: ['counter', 'Commands, queries and timers that this member has executed since it started.'],
  errors_total: ['counter', 'Commands, queries and timers that failed, by error code.'],
  call_seconds: ['histogram', 'Time spent in command, query and timer handlers, in seconds.'],
  topic_queries_total: [
    'counter',
    'Topic reads and other topic queries that this member has received since it started.',
  ],
  consumer_lag_messages: [
    'gauge',
    'Messages that a named consumer has not acknowledged. At most 100 consumers are reported. Among the consumers of one owner, those with dead letters have priority, followed by those with the largest lag.',
  ],
  consumer_lag_seconds: ['gauge', "Age of a consumer's oldest unacknowledged message, in seconds."],
  consumer_overdue_seconds: [
    'gauge',
    "Longest time that any of a consumer's unacknowledged messages has been due for delivery, in seconds. Scheduled delays do not count.",
  ],
  consumer_retrying_messages: ['gauge', 'Messages of a consumer that are waiting for a retry.'],
  consumer_delayed_messages: [
    'gauge',
    'Delayed messages that the workers of a consumer have reached, but that are not due.',
  ],
  consumer_done_messages: ['gauge', 'Messages that a consumer has completed: those in its topic minus its lag.'],
  consumer_instances: [
    'gauge',
    'Connected workers of a consumer. For an exclusive consumer, the value is 1 while it has an active instance.',
  ],
  consumer_dead_letters: ['gauge', 'Dead letters of a consumer that have not been redriven.'],
  topic_messages_total: [
    'counter',
    'Messages published to a topic. At most 100 topics are reported. Among the topics of one owner, the largest have priority.',
  ],
  topic_bytes: ['gauge', "Disk space used by a topic's files on this member, in bytes."],
  rows: ['gauge', 'Number of rows in a table.'],
  used: [
    'gauge',
    'Current usage of a resource that has a service limit. For per-caller quotas, this is the usage of the caller closest to its quota.',
  ],
  limit: ['gauge', 'Maximum allowed usage of a resource that has a service limit.'],
  version: ['gauge', 'The active version of the service definition.'],
  feature_level: [
    'gauge',
    "The cluster's feature level: the version of the built-in behaviour of typed services and topics.",
  ],
  feature_level_held: [
    'gauge',
    'Whether an operator has pinned the feature level to keep a rollback possible (1) or not (0).',
  ],
} as const;
