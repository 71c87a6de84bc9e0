// SPDX-License-Identifier: Apache-2.0
/**
 * The limits on the resources that a peer can make a process use, one row for each limit. `docs/reference/LIMITS.md` is
 * generated from the rows. Each row has a rejection counter, and a `PeerQuotas` object that enforces the limit. See
 * docs/internals/transport.md#limits-for-peers.
 */

/** The type id of the rejection counters. Java Aeron has no such counters. */
export const LIMIT_COUNTER_TYPE_ID = 10_021;

/** The component that enforces a limit, and adds the limit's rejection counter. */
export type LimitOwner = 'driver' | 'archive' | 'module' | 'service';

export interface LimitRow {
  readonly owner: LimitOwner;
  /** What is counted, as a plural noun. The noun appears in error messages and in the counter's label. */
  readonly resource: string;
  /** The limit for one peer. Peers are distinguished by their `Identity`. */
  readonly perPeer?: LimitValue;
  /** The limit for all peers together. */
  readonly allPeers?: LimitValue;
  /** For a rate limit, the period after which the count resets. */
  readonly periodMs?: number;
  /** Describes the behaviour when the limit is reached. */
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

/** Describes the default per-peer quota that `quotaBoundsOf` computes. */
const DEFAULT_QUOTA_DESCRIPTION = '90 % of the limit for all peers, or 100 % for 127.0.0.1 and ::1';

/**
 * The maximum length of `clientInfo` in a connect request, because the archive and the cluster keep it in memory. This
 * implementation's clients and Java Aeron's send at most about 300 characters.
 */
export const MAX_CLIENT_INFO_LENGTH = 1024;

export const LIMITS = {
  TERM_LENGTH: {
    owner: 'driver',
    resource: 'bytes per term',
    perPeer: { setting: 'aeron.driver.peer.max.term.length' },
    doc: 'The stream is rejected, and a remote publisher gets the reason.',
  },
  STREAMS: {
    owner: 'driver',
    resource: 'streams',
    perPeer: { setting: 'aeron.driver.peer.max.streams', fallback: '4096' },
    allPeers: { setting: 'aeron.driver.all.peers.max.streams', fallback: '8192' },
    doc: 'The stream is rejected, and a remote publisher gets an error. The limit covers the streams that a peer sends, and the reply and replay streams that it requested, until their log buffers are deleted. A stream counts once per 16 MiB of term length.',
  },
  INGRESS_IMAGES: {
    owner: 'driver',
    resource: 'images per subscription',
    perPeer: {
      setting: 'aeron.cluster.peer.max.sessions',
      fallback: 'for ingress, the larger of 200 and twice the following setting,',
    },
    doc: 'The stream is rejected, and its publisher receives an error frame. A stream counts once per 16 MiB of term length. The limit applies only to subscriptions with the channel parameter `peer-images`, which a cluster sets for client requests. 127.0.0.1 and ::1 are exempt.',
  },
  MEMORY: {
    owner: 'driver',
    resource: 'bytes of shared memory',
    perPeer: {
      setting: 'aeron.driver.peer.max.memory.bytes',
      fallback: '1g or half of the memory budget, whichever is smaller',
    },
    doc:
      'Above half of the limit, log buffers reuse their pages instead of allocating more, which costs CPU time. Near the limit, large messages to the peer are delayed. ' +
      'At the limit, new streams are rejected, and accepted streams keep flowing. An incoming stream uses at most four times as much memory as the data that it has received.',
  },
  PAGE_TABLES: {
    owner: 'driver',
    resource: 'bytes of page tables',
    perPeer: { setting: 'aeron.driver.peer.max.memory.bytes', fallback: '15/16 of the limit for all peers' },
    allPeers: {
      fallback:
        '1/8 of the memory on small hosts, rising to 768m on a host with 2g, and 1/4 of the memory on hosts with 3g or more',
    },
    doc: 'The stream is rejected. Each stream reserves 1/57 of its term length for the kernel page tables that map its log buffer. Page tables count against the memory of the container or the machine, and not against the file system.',
  },
  LARGE_TERMS: {
    owner: 'driver',
    resource: 'new streams with terms above 128 MiB',
    perPeer: 1,
    allPeers: 2,
    periodMs: 750,
    doc: 'Further streams are queued, because allocating such a large log buffer can trigger a full garbage collection.',
  },
  NEW_STREAMS: {
    owner: 'driver',
    resource: 'new streams',
    perPeer: 1024,
    allPeers: 8192,
    periodMs: 1000,
    doc: 'Frames of further streams are ignored, and are later sent again. A stream that the driver rejects counts as eight new streams.',
  },
  FEEDBACK: {
    owner: 'driver',
    resource: 'feedback bytes per received byte',
    perPeer: 3,
    doc: "The driver holds back status messages and NAKs to a sender until the sender's address is verified. A response to a handshake or a round-trip measurement verifies it.",
  },
  UNSOLICITED_SETUPS: {
    owner: 'driver',
    resource: 'unsolicited SETUP frames to an unresponsive address',
    perPeer: 10,
    periodMs: 10_000,
    doc: "The driver slows its connection attempts (SETUP frames) for each publication that a peer requested, doubling the interval up to 1.6 s. With encryption enabled, the driver attempts four handshakes in 10 s, and only with that peer's key.",
  },
  PENDING_LOOKUPS: {
    owner: 'driver',
    resource: 'publications waiting for name resolution',
    perPeer: 512,
    allPeers: 1024,
    doc: 'Further replies and replays to a host name are deferred until a lookup completes. The per-peer limit does not apply to 127.0.0.1 and ::1.',
  },
  DRIVER_WARNINGS: {
    owner: 'driver',
    resource: 'driver warnings',
    perPeer: 20,
    allPeers: 200,
    periodMs: 10_000,
    doc: 'Further rejections are only counted, and reach neither the publisher nor the error log.',
  },
  CONTROL_SESSIONS: {
    owner: 'archive',
    resource: 'control sessions',
    perPeer: { setting: 'aeron.archive.peer.max.sessions' },
    allPeers: { setting: 'aeron.archive.all.peers.max.sessions' },
    doc: 'The client receives an error. While 16 rejected clients are still waiting to receive that error, further requests are dropped.',
  },
  RECORDINGS: {
    owner: 'archive',
    resource: 'recordings',
    perPeer: { setting: 'aeron.archive.peer.max.recordings', fallback: DEFAULT_QUOTA_DESCRIPTION },
    allPeers: { setting: 'aeron.archive.max.concurrent.recordings' },
    doc: 'The request fails with `MAX_RECORDINGS`.',
  },
  REPLAYS: {
    owner: 'archive',
    resource: 'replays',
    perPeer: { setting: 'aeron.archive.peer.max.replays', fallback: DEFAULT_QUOTA_DESCRIPTION },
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
    doc: "The peer's requests are assembled one at a time. If a request is too large for the term length of its stream, the archive closes that stream. At the limit for all peers, the peer that uses the most loses its largest stream.",
  },
  POSITION_WAITS: {
    owner: 'archive',
    resource: 'long polls for positions',
    perPeer: 10_000,
    allPeers: 30_000,
    doc: 'Further requests get an immediate response, and their clients poll again. A long poll counts towards the limit until its response can be sent to the client.',
  },
  ARCHIVE_WARNINGS: {
    owner: 'archive',
    resource: 'archive warnings',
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
      fallback:
        '90 % of the limit for all peers, but at most 90 sessions; for 127.0.0.1 and ::1, the whole limit for all peers',
    },
    allPeers: { setting: 'aeron.cluster.max.sessions' },
    doc: 'The client is rejected with `concurrent session limit`. Clients that are being authenticated also count towards the limit.',
  },
  CONNECT_REQUESTS: {
    owner: 'module',
    resource: 'connect requests',
    perPeer: {
      setting: 'aeron.cluster.peer.max.sessions',
      fallback: 'unlimited for 127.0.0.1 and ::1, otherwise the larger of 200 and twice the following setting,',
    },
    periodMs: 4000,
    doc: "The peer's further connect requests are dropped, because each response needs its own publication. They are dropped only if another peer has a session, or if they would be rejected anyway. Clients of this implementation retry automatically. A request counts once per 16 MiB of the term length of its responses.",
  },
  INGRESS_ASSEMBLY: {
    owner: 'module',
    resource: 'bytes of incomplete messages',
    perPeer: 32 * 1024 * 1024,
    allPeers: { fallback: '1/4 of the heap or 64m, whichever is larger' },
    doc: "The peer's messages are assembled one at a time. If a message is too large for the term length of its stream, the member closes that stream. At the limit for all peers, the peer that uses the most loses its largest stream.",
  },
  CONSENSUS_ASSEMBLY: {
    owner: 'module',
    resource: 'bytes of incomplete consensus messages',
    perPeer: 1024 * 1024,
    allPeers: 32 * 1024 * 1024,
    doc: "The peer's consensus messages are assembled one at a time. At the limit for all peers, the peer that uses the most loses its largest stream. Without keys, any host can send to this channel.",
  },
  MODULE_WARNINGS: {
    owner: 'module',
    resource: 'consensus module warnings',
    perPeer: 20,
    allPeers: 200,
    periodMs: 10_000,
    doc: 'Further invalid messages get no entry in the error log.',
  },
} as const satisfies Readonly<Record<string, LimitRow>>;

export type LimitName = keyof typeof LIMITS;

/** The names of the limits of one owner. */
export type LimitNameOf<Owner extends LimitOwner> = {
  [Name in LimitName]: (typeof LIMITS)[Name]['owner'] extends Owner ? Name : never;
}[LimitName];

export function limitsOf<Owner extends LimitOwner>(owner: Owner): LimitNameOf<Owner>[] {
  return Object.entries<LimitRow>(LIMITS).flatMap(([name, row]) =>
    row.owner === owner ? [name as LimitNameOf<Owner>] : [],
  );
}

export function limitLabel(name: LimitName): string {
  return `Limit reached: ${LIMITS[name].resource}`;
}
