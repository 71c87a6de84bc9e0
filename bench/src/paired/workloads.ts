// SPDX-License-Identifier: Apache-2.0
/** The workloads of `--paired`. All use `await` and default settings. */

export const PAIRED_PEERS = ['tcp', 'bbr', 'zeromq', 'nats', 'java'] as const;

export type PairedPeer = (typeof PAIRED_PEERS)[number];

/** `java` is Java Aeron's driver with our clients, and `bbr` is TCP with that congestion control. */
export type System = 'ours' | PairedPeer;

/** A length in bytes. `mixed` is 40 to 3,000 bytes. */
export type Size = number | 'mixed';

/** Calls that start as soon as earlier ones have completed, or on a schedule. */
export type Load = { readonly inFlight: number } | { readonly perSecond: number };

/** A slow and long path. */
export interface Link {
  readonly megabits: number;
  readonly rttMs: number;
  readonly queueMs: number;
  /** Random loss, in each direction. */
  readonly lossPercent: number;
  /** Whether a TCP flow with CUBIC competes. */
  readonly isShared: boolean;
}

/** One turn of one side. */
export interface Slice {
  readonly size: Size;
  readonly load: Load | undefined;
  readonly link?: Link | undefined;
  readonly rows?: number | undefined;
  readonly durationMs: number;
}

export interface PairedWorkload {
  readonly peers: readonly PairedPeer[];
  readonly sizes: readonly Size[];
  /** Only workloads with calls have loads. */
  readonly loads?: readonly Load[];
  /** Only the bottleneck has links. They have the syntax of `--links`. */
  readonly links?: readonly string[];
  /** Only workloads with much state have rows. */
  readonly rows?: number;
  /** For each side, before the first round. */
  readonly warmUpMs: number;
  readonly sliceMs: number;
  /** Before each round. It turns the slices into bursts. */
  readonly pauseMs: number;
}

const ONE_WAY = {
  peers: ['tcp', 'zeromq', 'nats', 'java'],
  sizes: [32, 'mixed', 2048, 65_536],
  warmUpMs: 1200,
  sliceMs: 150,
  pauseMs: 0,
} as const;
const BURSTS = { ...ONE_WAY, sizes: ['mixed'], pauseMs: 1000 } as const;
const ROUND_TRIPS = { ...ONE_WAY, peers: ['nats'], sizes: [32], loads: [{ inFlight: 1 }] } as const;
/** On two cores, V8's compiler threads decide the tail for the first seconds. */
const ECHO = {
  peers: ['tcp'],
  sizes: [200],
  loads: [{ inFlight: 1 }, { perSecond: 1000 }],
  warmUpMs: 9000,
  sliceMs: 500,
  pauseMs: 0,
} as const;
/** V8 compacts the heap some seconds after the start, and the driver frees the pages of quiet streams. */
const IDLE = { peers: ['java'], sizes: [1024], warmUpMs: 4000, sliceMs: 300, pauseMs: 0 } as const;
const SUBJECTS = { peers: ['nats'], sizes: ['mixed'], warmUpMs: 6000, sliceMs: 400, pauseMs: 0 } as const;
const REPLICATED = {
  peers: ['nats'],
  sizes: [2048],
  loads: [{ inFlight: 200 }, { perSecond: 2000 }],
  warmUpMs: 6000,
  sliceMs: 300,
  pauseMs: 0,
} as const;
/** The slice is the time for which calls are measured before the snapshot. */
const STATE = { peers: [], sizes: [32, 2048], rows: 100_000, warmUpMs: 0, sliceMs: 3000, pauseMs: 0 } as const;

export const PAIRED_WORKLOADS = {
  ipc: ONE_WAY,
  'ipc-no-copy': ONE_WAY,
  'ipc-bursts': BURSTS,
  udp: ONE_WAY,
  'udp-bursts': BURSTS,
  'udp-1500': { ...ONE_WAY, peers: ['tcp', 'zeromq', 'java'] },
  'udp-loss': { ...ONE_WAY, peers: ['java'], sizes: ['mixed'] },
  bottleneck: {
    peers: ['tcp', 'bbr', 'java'],
    sizes: ['mixed'],
    links: ['10/30/20', '100/30/20', '100/30/50/1%', '20/30/50/shared'],
    warmUpMs: 0,
    sliceMs: 4000,
    pauseMs: 0,
  },
  'ipc-round-trip': ROUND_TRIPS,
  'udp-round-trip': ROUND_TRIPS,
  'ipc-echo': ECHO,
  'udp-echo': ECHO,
  'event-loop-echo': ECHO,
  'ipc-idle': IDLE,
  'udp-idle': IDLE,
  subjects: SUBJECTS,
  'subjects-latency': { ...SUBJECTS, loads: [{ perSecond: 5000 }] },
  subscribe: { ...SUBJECTS, sizes: [32], loads: [{ inFlight: 1 }, { inFlight: 100 }] },
  record: { ...ONE_WAY, peers: [], sizes: [32, 'mixed', 65_536] },
  replay: { ...ONE_WAY, peers: [], sizes: [200, 65_536], warmUpMs: 600 },
  start: { peers: [], sizes: [32], warmUpMs: 0, sliceMs: 1, pauseMs: 0 },
  'cold-start': { peers: [], sizes: [2048], loads: [{ perSecond: 2000 }], warmUpMs: 0, sliceMs: 20_000, pauseMs: 0 },
  'state-alone': STATE,
  state: STATE,
  'state-indexes': STATE,
  'state-topic': STATE,
  cluster: REPLICATED,
  typed: REPLICATED,
  topics: REPLICATED,
} as const satisfies Record<string, PairedWorkload>;

export type PairedName = keyof typeof PAIRED_WORKLOADS;

/** What a slice may report, in the order of the output. */
export const PAIRED_MEASURES = {
  megabytesPerSecond: 'MB/s',
  megabitsPerSecond: 'Mbit/s',
  resentPercent: 'resent %',
  queueMs: 'queue p95 ms',
  sharePercent: 'share %',
  callsPerSecond: 'calls/s',
  messagesPerSecond: 'messages/s',
  p50Us: 'p50 µs',
  p99Us: 'p99 µs',
  p999Us: 'p99.9 µs',
  firstResponseMs: 'first response ms',
  keepUpMs: 'keeps up after ms',
  snapshotMs: 'snapshot ms',
  stringifyMs: 'JSON.stringify ms',
  stopMs: 'stop ms',
  restartMs: 'restart ms',
  parseMs: 'JSON.parse ms',
  repairMs: 'repair ms',
  snapshotP50Us: 'p50 µs in snapshot',
  restartP50Us: 'p50 µs in restart',
  repairP50Us: 'p50 µs in repair',
  cpuUs: 'CPU µs each',
  cpuPercent: 'CPU %',
  memoryMiB: 'MiB',
} as const;

export type Measures = { readonly [Name in keyof typeof PAIRED_MEASURES]?: number };
