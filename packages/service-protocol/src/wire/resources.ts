// SPDX-License-Identifier: Apache-2.0
/**
 * The limited resources that callers of a typed service can use up. Each resource has the gauges `aeron_service_used`
 * and `aeron_service_limit`, a warning, and a row in `docs/reference/LIMITS.md`. All of those are generated from this
 * table.
 */

export interface ResourceRow {
  readonly what: string;
  /** Whose quota the resource counts towards. */
  readonly owner: string;
  /** A number for a fixed limit. For a limit that can be set, a string that describes its default. */
  readonly limit: number | string;
  /** What happens at the limit. The text must complete the sentence "At the limit, …". */
  readonly atLimit: string;
  /** Whether calls that use this resource are rejected on a full disk. False if it is in memory or fits the reserve. */
  readonly needsFreeDisk: boolean;
}

export const RESOURCES = {
  tableMemoryBytes: {
    what: 'bytes of rows and timers',
    owner: 'the service',
    limit: 'a quarter of the heap',
    atLimit:
      'commands that add rows or timers are rejected. Delete rows, or raise the limit with aeron-typed CLUSTER_DIR set-limit tableMemoryBytes SIZE',
    needsFreeDisk: false,
  },
  keyMemoryBytes: {
    what: 'bytes of idempotency keys and message ids',
    owner: 'the caller',
    limit: 'the smallest of 256 MiB, 1/8 of the heap and 1/32 of the disk',
    atLimit:
      'idempotency keys older than keyTtlMs are dropped, and if that does not free enough memory, new keys and message ids are rejected. Shorten duplicateWindow, or raise the limit with aeron-typed CLUSTER_DIR set-limit keyMemoryBytes SIZE',
    needsFreeDisk: false,
  },
  responseMemoryBytes: {
    what: 'bytes of stored responses',
    owner: 'the caller',
    limit:
      'the smallest of 64 MiB, 1/32 of the heap, 1/32 of the disk and 1/8 of the storage reserve (a reserve below 16 MiB counts as 16 MiB)',
    atLimit: 'the service discards the stored responses of the clients that have been idle longest',
    needsFreeDisk: false,
  },
  eventDiskBytes: {
    what: 'bytes of events that a consumer has not yet processed',
    owner: 'the service',
    limit: '1 GiB',
    atLimit:
      'commands that emit events are rejected, unless whenEventsFull is drop. Start the lagging consumer, or remove it with dropConsumer',
    needsFreeDisk: true,
  },
  topicDiskBytes: {
    what: 'bytes of topic files',
    owner: 'the caller that published the messages',
    limit: '1/3 of the disk excluding the storage reserve; unlimited for anonymous callers',
    atLimit:
      "publishing is rejected. Lower maxBytes or maxAge of the caller's topics, delete some topics, or raise the limit with aeron-typed CLUSTER_DIR set-limit topicDiskBytes SIZE",
    needsFreeDisk: true,
  },
  deadLetterDiskBytes: {
    what: 'bytes of dead letters, including those deleted in the last 10 minutes',
    owner: "the consumer's owner",
    limit: 'a quarter of the storage reserve',
    atLimit:
      'a failed message is redelivered instead of becoming a dead letter. Redrive or delete dead letters, which frees their space after 10 minutes. Alternatively, raise the limit with aeron-typed CLUSTER_DIR set-limit deadLetterDiskBytes SIZE',
    needsFreeDisk: false,
  },
  inFlightMemoryBytes: {
    what: 'bytes of memory for messages that are in flight, or waiting for a retry or for an earlier message with the same key',
    owner: "the consumer's owner",
    limit:
      'the smallest of 80 MiB (1.1 million messages), 1/32 of the disk and 1/8 of the storage reserve (a reserve below 16 MiB counts as 16 MiB)',
    atLimit:
      'a shared consumer with many such messages stops loading newer messages. Fix the cause of their failures, or reset the consumer',
    needsFreeDisk: false,
  },
  delayedMemoryBytes: {
    what: 'bytes of delayed messages that are not due',
    owner: 'the caller that published the messages',
    limit: 'the same as keyMemoryBytes',
    atLimit: 'publishing with a delay is rejected. Raise keyMemoryBytes, which sets this limit too',
    needsFreeDisk: false,
  },
  topicNames: {
    what: 'topics, including one for the dead letters of each shared consumer',
    owner: 'the owner of the topic or consumer',
    limit: 10_000,
    atLimit: 'new topics and new shared consumers are rejected. Delete unused ones',
    needsFreeDisk: false,
  },
  consumerNames: {
    what: 'consumers of all topics',
    owner: "the consumer's owner",
    limit: 10_000,
    atLimit: 'new consumers are rejected. Remove unused ones with dropConsumer',
    needsFreeDisk: false,
  },
  topicConsumers: {
    what: 'consumers of one topic',
    owner: "the consumer's owner",
    limit: 1000,
    atLimit: 'new consumers of the topic are rejected. Remove unused ones with dropConsumer',
    needsFreeDisk: false,
  },
  workers: {
    what: 'workers of all shared consumers',
    owner: "the consumer's owner",
    limit: 10_000,
    atLimit: 'new workers are rejected. Run fewer workers, and give each a higher concurrency',
    needsFreeDisk: false,
  },
  readers: {
    what: 'read loops and workers that the leader serves',
    owner: 'the caller',
    limit: 50_000,
    atLimit: 'new read loops are rejected. Stop unused ones',
    needsFreeDisk: false,
  },
  grants: {
    what: 'grants',
    owner: 'the service',
    limit: 10_000,
    atLimit: 'new grants are rejected. Revoke some grants, or replace several with one grant for a topic pattern',
    needsFreeDisk: false,
  },
  consumerMetrics: {
    what: 'consumers that need metrics because they have dead letters or are 1,000 messages behind',
    owner: "the consumer's owner",
    limit: 100,
    atLimit:
      'some of these consumers get no metrics, starting with those of the caller that owns the most consumers. Run aeron-topics lag to see them all',
    needsFreeDisk: false,
  },
  reserveLogBytes: {
    what: 'bytes that calls appended to the log since the last snapshot while the disk was full',
    owner: 'the caller',
    limit: "1/32 of the storage reserve for a caller's consumer calls, and another 1/32 for its other calls",
    atLimit:
      "the caller's calls in the exhausted category (consumer calls, or other calls) fail with DISK_FULL. Free or add disk space",
    needsFreeDisk: false,
  },
} as const satisfies Record<string, ResourceRow>;

export type Resource = keyof typeof RESOURCES;

export const RESOURCE_NAMES = Object.keys(RESOURCES) as readonly Resource[];
