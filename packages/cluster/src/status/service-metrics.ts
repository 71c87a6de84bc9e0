// SPDX-License-Identifier: Apache-2.0
/** The metrics that a service can publish as counters. The health endpoint of its node exports them. */

/**
 * The type id of the counters that hold a service's metrics. The label of such a counter is a sample in the text format
 * of Prometheus, without the prefix and the value.
 */
export const SERVICE_METRIC_TYPE_ID = 10_030;

/** The type and the help text of each metric. The counters hold times in nanoseconds. */
export const SERVICE_METRICS = {
  calls_total: ['counter', 'Commands, queries and timers that this member has run since its start.'],
  errors_total: ['counter', 'Those that have failed, by the code of the error.'],
  call_seconds: ['histogram', 'The time that their handlers took.'],
  topic_queries_total: ['counter', 'Reads and other queries about topics that this member has got since its start.'],
  consumer_lag_messages: [
    'gauge',
    'Messages that a named consumer has not done, for 100 consumers: those of each owner that are furthest behind.',
  ],
  consumer_lag_seconds: ['gauge', 'The age of the oldest of them.'],
  consumer_overdue_seconds: ['gauge', 'For how long one of them has been due. Planned waits do not count.'],
  consumer_retrying_messages: ['gauge', 'Those that wait for a retry.'],
  consumer_delayed_messages: ['gauge', 'Those that wait for their time, as far as the workers have come.'],
  consumer_done_messages: ['gauge', 'The messages of its topic, less its lag.'],
  consumer_instances: ['gauge', 'Its workers that are connected, or 1 while a loop has the name of a single consumer.'],
  consumer_dead_letters: [
    'gauge',
    'Its dead letters that have not been sent back. Consumers with some are shown first.',
  ],
  topic_messages_total: [
    'counter',
    'Messages that were published to a topic, for 100 topics: the largest of each owner.',
  ],
  topic_bytes: ['gauge', 'What the files of a topic take on this member.'],
  rows: ['gauge', 'Rows of a table.'],
  used: ['gauge', 'How much of a limit is used. Where each caller has a quota, by the caller that is nearest to it.'],
  limit: ['gauge', 'How much may be used.'],
  version: ['gauge', 'The version whose rules apply.'],
  feature_level: ['gauge', 'The feature level of the cluster: the version of the built-in rules.'],
  feature_level_held: ['gauge', 'It is 1 while an operator keeps the feature level from rising.'],
} as const;
