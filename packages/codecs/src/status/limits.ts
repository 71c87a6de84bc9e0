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
  readonly resource: string;
  /** The limit for one identity. */
  readonly perPeer?: LimitValue;
  /** The limit for all identities together. */
  readonly allPeers?: LimitValue;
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
    resource: 'bytes of a term',
    perPeer: { setting: 'aeron.driver.peer.max.term.length' },
    doc: 'The stream is refused. The publisher of an image gets an error frame with the reason.',
  },
  STREAMS: {
    owner: 'driver',
    resource: 'streams',
    perPeer: { setting: 'aeron.driver.peer.max.streams', fallback: '4096' },
    allPeers: { setting: 'aeron.driver.all.peers.max.streams', fallback: '8192' },
    doc: 'The stream is refused in the same way. Images count, and so do the replies and replays that a peer has asked for, until their logs are deleted. A stream counts once for each 16 MiB of its term.',
  },
  INGRESS_IMAGES: {
    owner: 'driver',
    resource: 'images of one subscription',
    perPeer: { setting: 'aeron.cluster.peer.max.sessions', fallback: 'for ingress, 200, or twice this setting,' },
    doc: 'The stream is refused in the same way. An image counts once for each 16 MiB of its term. Only subscriptions with `peer-images` have this limit, and a cluster sets that for its ingress. It does not apply to 127.0.0.1 and ::1.',
  },
  MEMORY: {
    owner: 'driver',
    resource: 'bytes of shared memory',
    perPeer: {
      setting: 'aeron.driver.peer.max.memory.bytes',
      fallback: '1g, or half of the memory budget',
    },
    doc:
      'Above half of it, streams stop growing and reuse their pages, which costs processor time. Near the limit, long messages to the peer wait. ' +
      'At the limit, new streams are rejected, and accepted streams keep flowing. An image takes at most four times what it has received.',
  },
  PAGE_TABLES: {
    owner: 'driver',
    resource: 'bytes of page tables',
    perPeer: { setting: 'aeron.driver.peer.max.memory.bytes', fallback: 'fifteen sixteenths of all' },
    allPeers: { fallback: 'an eighth of a small memory, rising to 768m at 2g, and a quarter of the memory from 3g' },
    doc: 'The stream is rejected. Each stream reserves the page tables of its whole log, which is a 57th of its term length. They count against the memory of the container or the machine, and not against the file system.',
  },
  LARGE_TERMS: {
    owner: 'driver',
    resource: 'new streams with terms above 128 MiB',
    perPeer: 1,
    allPeers: 2,
    periodMs: 750,
    doc: 'Further streams wait for their turn, because each such log can cost a full garbage collection.',
  },
  NEW_STREAMS: {
    owner: 'driver',
    resource: 'new streams',
    perPeer: 1024,
    allPeers: 8192,
    periodMs: 1000,
    doc: 'Frames of further streams are ignored. Their senders repeat them. A refused stream counts eight times.',
  },
  FEEDBACK: {
    owner: 'driver',
    resource: 'bytes of feedback for each byte received',
    perPeer: 3,
    doc: 'Status messages and NAKs of an image wait, until the address has answered a handshake or a round-trip measurement.',
  },
  UNSOLICITED_SETUPS: {
    owner: 'driver',
    resource: 'invitations to a silent address',
    perPeer: 10,
    periodMs: 10_000,
    doc: 'For each publication that a peer has asked for, the pause between SETUP frames doubles up to 1.6 s. With keys, only the key of that peer is tried, four times in 10 s.',
  },
  PENDING_LOOKUPS: {
    owner: 'driver',
    resource: 'publications that wait for a name',
    perPeer: 512,
    allPeers: 1024,
    doc: 'Further replies and replays to a host name are put off until a lookup ends. The limit for one peer does not apply to 127.0.0.1 and ::1.',
  },
  DRIVER_WARNINGS: {
    owner: 'driver',
    resource: 'warnings of the driver',
    perPeer: 20,
    allPeers: 200,
    periodMs: 10_000,
    doc: 'Further refusals are only counted. They get no error frame and no entry in the error log.',
  },
  CONTROL_SESSIONS: {
    owner: 'archive',
    resource: 'control sessions',
    perPeer: { setting: 'aeron.archive.peer.max.sessions' },
    allPeers: { setting: 'aeron.archive.all.peers.max.sessions' },
    doc: 'The client gets an error. While 16 more wait for theirs, further requests are dropped.',
  },
  RECORDINGS: {
    owner: 'archive',
    resource: 'recordings',
    perPeer: { setting: 'aeron.archive.peer.max.recordings', fallback: DEFAULT_QUOTA },
    allPeers: { setting: 'aeron.archive.max.concurrent.recordings' },
    doc: 'The request fails with `MAX_RECORDINGS`.',
  },
  REPLAYS: {
    owner: 'archive',
    resource: 'replays',
    perPeer: { setting: 'aeron.archive.peer.max.replays', fallback: DEFAULT_QUOTA },
    allPeers: { setting: 'aeron.archive.max.concurrent.replays' },
    doc: 'The request fails with `MAX_REPLAYS`.',
  },
  REPLICATIONS: {
    owner: 'archive',
    resource: 'replications',
    perPeer: 100,
    allPeers: 1000,
    doc: 'The request fails with `MAX_RECORDINGS`.',
  },
  REPLAY_TOKENS: {
    owner: 'archive',
    resource: 'replay tokens',
    perPeer: 1000,
    allPeers: 10_000,
    periodMs: 1000,
    doc: 'The request fails.',
  },
  ARCHIVE_ASSEMBLY: {
    owner: 'archive',
    resource: 'bytes of incomplete requests',
    perPeer: 1024 * 1024,
    allPeers: 32 * 1024 * 1024,
    doc: 'The requests of that peer are assembled one after the other. One that is longer than its term allows ends its image. At the limit for all, the peer that holds most loses the image with its longest buffer.',
  },
  POSITION_WAITS: {
    owner: 'archive',
    resource: 'waits for positions',
    perPeer: 10_000,
    allPeers: 30_000,
    doc: 'Further requests are answered at once, and their clients ask again. A wait counts until its client has room for the answer.',
  },
  ARCHIVE_WARNINGS: {
    owner: 'archive',
    resource: 'warnings of the archive',
    perPeer: 20,
    allPeers: 200,
    periodMs: 10_000,
    doc: 'Further invalid requests get no entry in the error log.',
  },
  SESSIONS: {
    owner: 'module',
    resource: 'cluster sessions',
    perPeer: {
      setting: 'aeron.cluster.peer.max.sessions',
      fallback: 'nine tenths of all and at most 90, but all for 127.0.0.1 and ::1',
    },
    allPeers: { setting: 'aeron.cluster.max.sessions' },
    doc: 'The client is refused with `concurrent session limit`. Clients that are being authenticated count, too.',
  },
  CONNECT_REQUESTS: {
    owner: 'module',
    resource: 'connect requests',
    perPeer: {
      setting: 'aeron.cluster.peer.max.sessions',
      fallback: '200, but any number for 127.0.0.1 and ::1; or twice this setting,',
    },
    periodMs: 4000,
    doc: 'Each answer needs a publication. So further requests of that peer are dropped if another peer has a session, or if they would be refused. Our client repeats its request. A request counts once for each 16 MiB of the term of its replies.',
  },
  INGRESS_ASSEMBLY: {
    owner: 'module',
    resource: 'bytes of incomplete messages',
    perPeer: { setting: 'aeron.cluster.peer.max.assembly.bytes' },
    allPeers: {
      setting: 'aeron.cluster.peer.max.assembly.bytes',
      fallback: 'a quarter of the heap, and at least 32m more than this setting',
    },
    doc: 'The messages of that peer are assembled one after the other. One that is longer than its term allows ends its image. At the limit for all, the peer that holds most loses the image with its longest buffer.',
  },
  CONSENSUS_ASSEMBLY: {
    owner: 'module',
    resource: 'bytes of incomplete consensus messages',
    perPeer: 1024 * 1024,
    allPeers: 32 * 1024 * 1024,
    doc: 'The same for the consensus channel, which anybody can reach if the members have no keys.',
  },
  MODULE_WARNINGS: {
    owner: 'module',
    resource: 'warnings of the consensus module',
    perPeer: 20,
    allPeers: 200,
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
  return `Limit reached: ${LIMITS[name].resource}`;
}
