// SPDX-License-Identifier: Apache-2.0
/**
 * The resources of a typed service whose use callers can increase. Each resource has the gauges `aeron_service_used`
 * and `aeron_service_limit`, a warning, and a row in `docs/reference/LIMITS.md`. All of those are generated from this
 * table.
 */

export interface ResourceRow {
  readonly what: string;
  /** Whose quota the resource counts towards. */
  readonly owner: string;
  /** A number for a fixed limit. For a limit that can be set, a string that describes its default. */
  readonly limit: number | string;
  /** The end of a sentence that begins with "At the limit,". */
  readonly atLimit: string;
  /**
   * Whether calls that use more of this resource are rejected while the disk is full. The other resources are in
   * memory, or fit into the disk reserve.
   */
  readonly needsFreeDisk: boolean;
}

export const RESOURCES = {
  tableMemoryBytes: {
    what: 'bytes of rows and timers',
    owner: 'the service',
    limit: 'a quarter of the heap',
    atLimit:
      'commands that add rows or timers are refused. Delete rows, or raise it with aeron-typed CLUSTER_DIR set-limit tableMemoryBytes SIZE',
    needsFreeDisk: false,
  },
  keyMemoryBytes: {
    what: 'bytes of idempotency keys, and of the ids of messages',
    owner: 'the caller',
    limit: '256 MiB, and at most an eighth of the heap and 1/32 of the disk',
    atLimit:
      'idempotency keys are dropped after keyTtlMs, and if that is not enough, new keys and ids are refused. Shorten duplicateWindow, or raise it with aeron-typed CLUSTER_DIR set-limit keyMemoryBytes SIZE',
    needsFreeDisk: false,
  },
  responseMemoryBytes: {
    what: 'bytes of stored answers',
    owner: 'the caller',
    limit: '64 MiB, and at most 1/32 of the heap and of the disk; less with a storage reserve below 512 MiB',
    atLimit: 'the longest silent clients are forgotten',
    needsFreeDisk: false,
  },
  eventDiskBytes: {
    what: 'bytes of events that a consumer lacks',
    owner: 'the service',
    limit: '1 GiB',
    atLimit: 'whenEventsFull applies. Start the consumer that is behind, or remove it with dropConsumer',
    needsFreeDisk: true,
  },
  topicDiskBytes: {
    what: 'bytes of the files of topics',
    owner: 'the caller that has published them',
    limit: 'a third of the disk without its reserve; none for callers without keys or names',
    atLimit:
      'publishing is refused. Give the topics of its messages a lower maxBytes or maxAge, delete some, or raise it with aeron-typed CLUSTER_DIR set-limit topicDiskBytes SIZE',
    needsFreeDisk: true,
  },
  deadLetterDiskBytes: {
    what: 'bytes of dead letters, including those that were deleted in the last 10 minutes',
    owner: 'the owner of the consumer',
    limit: 'a quarter of the storage reserve',
    atLimit:
      'a failed message stays with its consumer, and comes again. Send dead letters back or delete them, which frees their room after 10 minutes, or raise it with aeron-typed CLUSTER_DIR set-limit deadLetterDiskBytes SIZE',
    needsFreeDisk: false,
  },
  inFlightMemoryBytes: {
    what: 'bytes of memory for messages that are with a worker, or wait for a retry, for their time or for their key',
    owner: 'the owner of the consumer',
    limit: '80 MiB, which is 1.1 million messages, and at most 1/32 of the disk and an eighth of the storage reserve',
    atLimit:
      'a shared consumer with many such messages looks at no newer ones. Remove the cause of their failures, or reset the consumer',
    needsFreeDisk: false,
  },
  topicNames: {
    what: 'topics, including one for the dead letters of each shared consumer',
    owner: 'the owner of the topic or consumer',
    limit: 10_000,
    atLimit: 'new topics and new shared consumers are refused. Delete those that are no longer used',
    needsFreeDisk: false,
  },
  consumerNames: {
    what: 'consumers of all topics',
    owner: 'the owner of the consumer',
    limit: 10_000,
    atLimit: 'new consumers are refused. Remove those that are no longer used with dropConsumer',
    needsFreeDisk: false,
  },
  topicConsumers: {
    what: 'consumers of one topic',
    owner: 'the owner of the consumer',
    limit: 1000,
    atLimit: 'new consumers of the topic are refused. Remove those that are no longer used with dropConsumer',
    needsFreeDisk: false,
  },
  workers: {
    what: 'workers of all shared consumers',
    owner: 'the owner of the consumer',
    limit: 10_000,
    atLimit: 'a further worker fails. Run fewer workers with a higher concurrency',
    needsFreeDisk: false,
  },
  readers: {
    what: 'loops and workers that the leader serves',
    owner: 'the caller',
    limit: 50_000,
    atLimit: 'a further loop fails. End the loops that are no longer used',
    needsFreeDisk: false,
  },
  grants: {
    what: 'grants',
    owner: 'the service',
    limit: 10_000,
    atLimit: 'new grants are refused. Revoke some, or replace several by one with a pattern',
    needsFreeDisk: false,
  },
  consumerMetrics: {
    what: 'consumers that need a place in the metrics, because they have dead letters or are 1,000 messages behind',
    owner: 'the owner of the consumer',
    limit: 100,
    atLimit: 'the metrics leave out some consumers of the callers that have most. aeron-topics lag shows them all',
    needsFreeDisk: false,
  },
  reserveLogBytes: {
    what: 'bytes that calls have added to the log at a full disk, since the last snapshot',
    owner: 'the caller',
    limit: '1/32 of the storage reserve for its consumers, and as much for its other calls',
    atLimit: 'these calls of the caller fail with DISK_FULL. Free some disk space, or add some',
    needsFreeDisk: false,
  },
} as const satisfies Record<string, ResourceRow>;

export type Resource = keyof typeof RESOURCES;

export const RESOURCE_NAMES = Object.keys(RESOURCES) as readonly Resource[];
