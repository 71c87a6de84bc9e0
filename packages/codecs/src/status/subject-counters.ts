// SPDX-License-Identifier: Apache-2.0
/** The table of the counters of a subject publisher. Java Aeron has no such counters. Each has a stream's key. */

/**
 * `stat` is the property of the publisher's `stats` that has the value. A row with `isPerSubscriber` has one counter
 * for each name of a subscriber, which `subscriberInLabel` reads.
 */
export const SUBJECT_COUNTERS = {
  SUBJECT_SUBSCRIBERS: {
    typeId: 10_041,
    label: 'subject subscribers',
    stat: 'subscribers',
    key: 'stream',
    owner: 'client',
    kind: 'gauge',
    doc: 'Subscribers that are connected to a subject publisher.',
  },
  SUBJECT_SUBSCRIPTIONS: {
    typeId: 10_042,
    label: 'subject subscriptions',
    stat: 'subscriptions',
    key: 'stream',
    owner: 'client',
    kind: 'gauge',
    doc: 'Subscriptions that a subject publisher serves.',
  },
  SUBJECT_QUEUED: {
    typeId: 10_043,
    label: 'subject queued bytes',
    stat: 'queuedBytes',
    key: 'stream',
    owner: 'client',
    kind: 'gauge',
    unit: 'bytes',
    doc: 'Memory of queued messages for ordered subscriptions.',
  },
  SUBJECT_KEPT_VALUES: {
    typeId: 10_044,
    label: 'subject kept values',
    stat: 'keptSubjects',
    key: 'stream',
    owner: 'client',
    kind: 'gauge',
    doc: 'Subjects whose last value a publisher keeps.',
  },
  SUBJECT_SKIPPED_MESSAGES: {
    typeId: 10_045,
    label: 'subject skipped messages',
    stat: 'skippedMessages',
    key: 'stream',
    owner: 'client',
    kind: 'count',
    doc: 'Values that a subject publisher replaced by a newer one before it sent them.',
  },
  SUBJECT_DROPPED_MESSAGES: {
    typeId: 10_046,
    label: 'subject dropped messages',
    stat: 'droppedMessages',
    key: 'stream',
    owner: 'client',
    kind: 'count',
    doc: 'Messages that a subject publisher discarded, because the queue for a reader was full.',
  },
  SUBJECT_SUBSCRIBER_QUEUED: {
    typeId: 10_047,
    label: 'subject subscriber queued bytes',
    stat: 'queuedBytes',
    isPerSubscriber: true,
    key: 'stream',
    owner: 'client',
    kind: 'gauge',
    unit: 'bytes',
    doc: 'Memory of queued messages for the subscribers with one name.',
  },
  SUBJECT_SUBSCRIBER_DROPPED_MESSAGES: {
    typeId: 10_048,
    label: 'subject subscriber dropped messages',
    stat: 'droppedMessages',
    isPerSubscriber: true,
    key: 'stream',
    owner: 'client',
    kind: 'count',
    doc: 'Messages that a subject publisher discarded for the subscribers with one name.',
  },
} as const;

/** The name of the subscriber that a counter describes. Its label starts like `… subscriber=relay.mjs@edge-1:`. */
export function subscriberInLabel(label: string): string | undefined {
  return /^subject [a-z ]+ subscriber=([^\s:]+):/.exec(label)?.[1];
}
