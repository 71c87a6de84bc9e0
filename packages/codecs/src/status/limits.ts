// SPDX-License-Identifier: Apache-2.0
/**
 * The limits on the resources that a peer can make a process spend, one row for each limit. `docs/reference/LIMITS.md`
 * is generated from the rows. Each row has a counter of refusals, and a `PeerQuotas` object that enforces it. See
 * docs/internals/transport.md#limits-for-peers.
 */

/** The type id of the counters of refusals. Java Aeron has no such counters. */
export const LIMIT_COUNTER_TYPE_ID = 10_021;

/** The component that enforces a limit, and adds the limit's counter of refusals. */
export type LimitOwner = 'driver' | 'archive' | 'module' | 'service';

export interface LimitRow {
  readonly owner: LimitOwner;
  /** What is counted, as a plural noun. It is part of errors and of the counter's label. */
  readonly what: string;
  /** The limit for one identity. */
  readonly each?: LimitValue;
  /** The limit for all identities together. */
  readonly all?: LimitValue;
  /** For a limit on a rate, the period after which counting starts again. */
  readonly periodMs?: number;
  /** What happens at the limit. */
  readonly doc: string;
}

/**
 * The value of a limit: a fixed number, or the property name of a setting. If the setting's default is computed,
 * `fallback` describes that default. A limit that is computed and has no setting has only a `fallback`.
 */
export type LimitValue =
  | number
  | { readonly setting: string; readonly fallback?: string }
  | { readonly setting?: undefined; readonly fallback: string };

/** See `quotaBoundsOf`. */
const DEFAULT_QUOTA = 'nine tenths of all, but all for 127.0.0.1 and ::1';

/**
 * The maximum length of the `clientInfo` of a connect request, which archive and cluster keep in memory. The clients of
 * both implementations send at most about 300 characters.
 */
export const MAX_CLIENT_INFO_LENGTH = 1024;

export const LIMITS = {
  TERM_LENGTH: {
    owner: 'driver',
    what: 'bytes of a term',
    each: { setting: 'aeron.driver.peer.max.term.length' },
    doc: 'The stream is refused. The publisher of an image gets an error frame with the reason.',
  },
  STREAMS: {
    owner: 'driver',
    what: 'streams',
    each: { setting: 'aeron.driver.peer.max.streams', fallback: '4096' },
    all: { setting: 'aeron.driver.all.peers.max.streams', fallback: '8192' },
    doc: 'The stream is refused in the same way. Images count, and so do the replies and replays that a peer has asked for, until their logs are deleted. A stream counts once for each 16 MiB of its term.',
  },
  INGRESS_IMAGES: {
    owner: 'driver',
    what: 'images of one subscription',
    each: { setting: 'aeron.cluster.peer.max.sessions', fallback: 'for ingress, 200, or twice this setting,' },
    doc: 'The stream is refused in the same way. An image counts once for each 16 MiB of its term. Only subscriptions with `peer-images` have this limit, and a cluster sets that for its ingress. It does not apply to 127.0.0.1 and ::1.',
  },
  MEMORY: {
    owner: 'driver',
    what: 'bytes of shared memory',
    each: {
      setting: 'aeron.driver.peer.max.memory.bytes',
      fallback: '1g, or half of the memory budget',
    },
    doc:
      'Above half of it, streams stop growing and reuse their pages, which costs processor time. Near the limit, long messages to the peer wait. ' +
      'At the limit, new streams are rejected, and accepted streams keep flowing. An image takes at most four times what it has received.',
  },
  PAGE_TABLES: {
    owner: 'driver',
    what: 'bytes of page tables',
    each: { setting: 'aeron.driver.peer.max.memory.bytes', fallback: 'fifteen sixteenths of all' },
    all: { fallback: 'an eighth of a small memory, rising to 768m at 2g, and a quarter of the memory from 3g' },
    doc: 'The stream is rejected. Each stream reserves the page tables of its whole log, which is a 57th of its term length. They count against the memory of the container or the machine, and not against the file system.',
  },
  LONG_TERMS: {
    owner: 'driver',
    what: 'new streams with terms above 128 MiB',
    each: 1,
    all: 2,
    periodMs: 750,
    doc: 'Further streams wait for their turn, because each such log can cost a full garbage collection.',
  },
  NEW_STREAMS: {
    owner: 'driver',
    what: 'new streams',
    each: 1024,
    all: 8192,
    periodMs: 1000,
    doc: 'Frames of further streams are ignored. Their senders repeat them. A refused stream counts eight times.',
  },
  FEEDBACK: {
    owner: 'driver',
    what: 'bytes of feedback for each byte received',
    each: 3,
    doc: 'Status messages and NAKs of an image wait, until the address has answered a handshake or a round-trip measurement.',
  },
  INVITATIONS: {
    owner: 'driver',
    what: 'invitations to a silent address',
    each: 10,
    periodMs: 10_000,
    doc: 'For each publication that a peer has asked for, the pause between SETUP frames doubles up to 1.6 s. With keys, only the key of that peer is tried, four times in 10 s.',
  },
  PENDING_LOOKUPS: {
    owner: 'driver',
    what: 'publications that wait for a name',
    each: 512,
    all: 1024,
    doc: 'Further replies and replays to a host name are put off until a lookup ends. The limit for one peer does not apply to 127.0.0.1 and ::1.',
  },
  DRIVER_WARNINGS: {
    owner: 'driver',
    what: 'warnings of the driver',
    each: 20,
    all: 200,
    periodMs: 10_000,
    doc: 'Further refusals are only counted. They get no error frame and no entry in the error log.',
  },
  CONTROL_SESSIONS: {
    owner: 'archive',
    what: 'control sessions',
    each: { setting: 'aeron.archive.peer.max.sessions' },
    all: { setting: 'aeron.archive.all.peers.max.sessions' },
    doc: 'The client gets an error. While 16 more wait for theirs, further requests are dropped.',
  },
  RECORDINGS: {
    owner: 'archive',
    what: 'recordings',
    each: { setting: 'aeron.archive.peer.max.recordings', fallback: DEFAULT_QUOTA },
    all: { setting: 'aeron.archive.max.concurrent.recordings' },
    doc: 'The request fails with `MAX_RECORDINGS`.',
  },
  REPLAYS: {
    owner: 'archive',
    what: 'replays',
    each: { setting: 'aeron.archive.peer.max.replays', fallback: DEFAULT_QUOTA },
    all: { setting: 'aeron.archive.max.concurrent.replays' },
    doc: 'The request fails with `MAX_REPLAYS`.',
  },
  REPLICATIONS: {
    owner: 'archive',
    what: 'replications',
    each: 100,
    all: 1000,
    doc: 'The request fails with `MAX_RECORDINGS`.',
  },
  REPLAY_TOKENS: {
    owner: 'archive',
    what: 'replay tokens',
    each: 1000,
    all: 10_000,
    periodMs: 1000,
    doc: 'The request fails.',
  },
  ARCHIVE_ASSEMBLY: {
    owner: 'archive',
    what: 'bytes of incomplete requests',
    each: 1024 * 1024,
    all: 32 * 1024 * 1024,
    doc: 'The requests of that peer are assembled one after the other. One that is longer than its term allows ends its image. At the limit for all, the peer that holds most loses the image with its longest buffer.',
  },
  POSITION_WAITS: {
    owner: 'archive',
    what: 'waits for positions',
    each: 10_000,
    all: 30_000,
    doc: 'Further requests are answered at once, and their clients ask again. A wait counts until its client has room for the answer.',
  },
  ARCHIVE_WARNINGS: {
    owner: 'archive',
    what: 'warnings of the archive',
    each: 20,
    all: 200,
    periodMs: 10_000,
    doc: 'Further invalid requests get no entry in the error log.',
  },
  SESSIONS: {
    owner: 'module',
    what: 'cluster sessions',
    each: {
      setting: 'aeron.cluster.peer.max.sessions',
      fallback: 'nine tenths of all and at most 90, but all for 127.0.0.1 and ::1',
    },
    all: { setting: 'aeron.cluster.max.sessions' },
    doc: 'The client is refused with `concurrent session limit`. Clients that are being authenticated count, too.',
  },
  CONNECT_REQUESTS: {
    owner: 'module',
    what: 'connect requests',
    each: {
      setting: 'aeron.cluster.peer.max.sessions',
      fallback: '200, but any number for 127.0.0.1 and ::1; or twice this setting,',
    },
    periodMs: 4000,
    doc: 'Each answer needs a publication. So further requests of that peer are dropped if another peer has a session, or if they would be refused. Our client repeats its request. A request counts once for each 16 MiB of the term of its replies.',
  },
  INGRESS_ASSEMBLY: {
    owner: 'module',
    what: 'bytes of incomplete messages',
    each: { setting: 'aeron.cluster.peer.max.assembly.bytes' },
    all: {
      setting: 'aeron.cluster.peer.max.assembly.bytes',
      fallback: 'a quarter of the heap, and at least 32m more than this setting',
    },
    doc: 'The messages of that peer are assembled one after the other. One that is longer than its term allows ends its image. At the limit for all, the peer that holds most loses the image with its longest buffer.',
  },
  CONSENSUS_ASSEMBLY: {
    owner: 'module',
    what: 'bytes of incomplete consensus messages',
    each: 1024 * 1024,
    all: 32 * 1024 * 1024,
    doc: 'The same for the consensus channel, which anybody can reach if the members have no keys.',
  },
  MODULE_WARNINGS: {
    owner: 'module',
    what: 'warnings of the consensus module',
    each: 20,
    all: 200,
    periodMs: 10_000,
    doc: 'Further invalid messages get no entry in the error log.',
  },
} as const satisfies Readonly<Record<string, LimitRow>>;

export type LimitName = keyof typeof LIMITS;

/** The names of the limits of one owner. */
export type LimitOf<Owner extends LimitOwner> = {
  [Name in LimitName]: (typeof LIMITS)[Name]['owner'] extends Owner ? Name : never;
}[LimitName];

export function limitsOf<Owner extends LimitOwner>(owner: Owner): LimitOf<Owner>[] {
  return Object.entries<LimitRow>(LIMITS).flatMap(([name, row]) =>
    row.owner === owner ? [name as LimitOf<Owner>] : [],
  );
}

export function limitLabel(name: LimitName): string {
  return `Limit reached: ${LIMITS[name].what}`;
}
