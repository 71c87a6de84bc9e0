// SPDX-License-Identifier: Apache-2.0
/** Streams of mixed sizes that send as fast as they can through a simulated bottleneck, and what they achieve. */
import { SystemCounterId } from '@aeron/codecs/internal';
import { Bottleneck } from '@aeron/core/internal-testing';
import type { MediaDriverOptions } from '@aeron/driver';
import { SEED } from '../../support/seed.ts';
import { CubicFlow } from './cubic-flow.ts';
import { type UdpNode, UdpWorld } from './udp-world.ts';

const MS = 1_000_000;
const SENDER = '10.0.0.1';
const ETHERNET = 1472;
/** The part of a link that TCP can use for payload. */
const TCP_EFFICIENCY = 1448 / 1514;
/** A router can queue at least ten packets. */
const MIN_QUEUE_LENGTH = 15_000;
const TICK_INTERVAL_MS = 20;

/** A fixed window, and NAKs for one gap at a time. */
export const JAVA_LIKE: MediaDriverOptions = { initialWindowLength: '128k', nakUnicastAllGaps: false };

export interface Path {
  readonly megabits: number;
  readonly rttMs: number;
  readonly queueMs: number;
  /** Random loss, in both directions. */
  readonly lossRate?: number;
  /** Whether the link drops what exceeds its rate at once. `queueMs` is then the size of its token bucket. */
  readonly isPolicer?: boolean;
  /** Each datagram is up to this late, so that neighbours change places. */
  readonly reorderMs?: number;
  /** The rate of the return path, whose queue holds ten packets. */
  readonly returnMegabits?: number;
}

export interface TransferOptions {
  readonly seed?: number;
  readonly streamCount?: number;
  /** The streams go to this many hosts, which share the bottleneck as they would share the sender's uplink. */
  readonly hostCount?: number;
  readonly termLength?: string;
  readonly isGroup?: boolean;
  /** Whether one more stream sends a small message every 20 ms. */
  readonly hasTicks?: boolean;
  readonly receiver?: MediaDriverOptions;
}

export interface Outcome {
  /** The payload of all streams, as a part of what one TCP flow could get. */
  readonly utilisation: number;
  /** The payload of the slowest stream, as a part of an equal share. */
  readonly fairness: number;
  /** The streams' part of all payload, including that of a competing flow. */
  readonly share: number;
  readonly resentRatio: number;
  /** All bytes that reached the bottleneck, with their headers, for each byte of delivered payload. */
  readonly sentRatio: number;
  /** The delay in the queue that is exceeded 5 % of the time. */
  readonly queueMs: number;
  /** The longest time in which a stream delivered nothing. */
  readonly stallMs: number;
  /** The delay of the small messages that 5 % of them exceed. */
  readonly tickMs: number;
}

export class BulkTransfer {
  readonly world: UdpWorld;
  competitor: CubicFlow | undefined;
  /** How long the drivers wait for a core on average, after running for a millisecond. */
  meanPauseMs = 0;
  /** How long the receiver is paused in each 100 ms, as under a CPU limit. */
  throttledMs = 0;
  sender!: UdpNode;
  readonly #streams: { poll(): void; deliveredLength: number; deliveredAtMs: number }[] = [];
  readonly #addresses: string[];
  #path!: Path;
  #bottleneck!: Bottleneck;
  #returnBottleneck: Bottleneck | undefined;
  #upload: CubicFlow | undefined;
  #receiver!: UdpNode;
  #tick: ((delaysMs: number[]) => void) | undefined;

  private constructor(seed: number, hostCount: number) {
    this.world = new UdpWorld(seed);
    this.#addresses = Array.from({ length: hostCount }, (_, i) => `10.0.1.${i + 1}`);
  }

  static async start(path: Path, options: TransferOptions = {}): Promise<BulkTransfer> {
    const { seed = SEED, streamCount = 1, hostCount = 1, isGroup = false } = options;
    const { termLength = streamCount > 4 ? '1m' : '16m' } = options;
    const transfer = new BulkTransfer(seed, hostCount);
    const { world } = transfer;
    Object.assign(world.world.network, { maxBatchSize: 64, routeLengthMax: ETHERNET });
    transfer.sender = await world.node('a', { publicationTermBufferLength: termLength });
    // A sender tells hosts apart only by their addresses, so one driver can stand for all of them.
    world.world.host('b', { addresses: transfer.#addresses });
    transfer.#receiver = await world.node('b', options.receiver);
    transfer.setPath(path);
    for (let i = 0; i < streamCount; i++) {
      const endpoint = `endpoint=${transfer.#addresses[i % hostCount]}:${40001 + i}`;
      const control = `control=${SENDER}:${41001 + i}`;
      transfer.#addStream(
        isGroup ? `${control}|control-mode=dynamic` : endpoint,
        isGroup ? `${endpoint}|${control}` : endpoint,
      );
    }
    if (options.hasTicks === true) {
      transfer.#addTicks();
    }
    return transfer;
  }

  /** Changes the path, as a new route does. */
  setPath(path: Path): void {
    const { network } = this.world.world;
    const { megabits, isPolicer, reorderMs = 0, returnMegabits } = path;
    const queueLength = Math.max(isPolicer ? 3000 : MIN_QUEUE_LENGTH, megabits * 125 * path.queueMs);
    const link = { delayNs: (path.rttMs * MS) / 2, lossRate: path.lossRate ?? 0 };
    const reordering = { reorderRate: Math.sign(reorderMs), reorderNs: reorderMs * MS };
    this.#path = path;
    this.#bottleneck = new Bottleneck({ bitsPerSecond: megabits * 1e6, queueLength, isPolicer });
    this.#returnBottleneck =
      returnMegabits === undefined
        ? undefined
        : new Bottleneck({ bitsPerSecond: returnMegabits * 1e6, queueLength: MIN_QUEUE_LENGTH });
    for (const address of this.#addresses) {
      network.setLink(SENDER, address, { ...link, ...reordering, bottleneck: this.#bottleneck });
      network.setLink(address, SENDER, { ...link, bottleneck: this.#returnBottleneck });
    }
    // A slow link sends at most one datagram in a longer step.
    this.world.stepNs = megabits > 10 || path.rttMs < 5 ? MS / 10 : MS / 2;
  }

  startCompetitor(): void {
    this.competitor = new CubicFlow(this.#bottleneck, this.#path.rttMs * MS);
  }

  /** Fills the return path with a TCP flow. */
  startUpload(): void {
    this.#upload = new CubicFlow(this.#returnBottleneck as Bottleneck, this.#path.rttMs * MS);
  }

  run(durationMs: number): Outcome {
    const starts = this.#streams.map(({ deliveredLength }) => deliveredLength);
    const resentBefore = this.sender.system(SystemCounterId.RETRANSMITTED_BYTES);
    const offeredBefore = this.#bottleneck.offeredLength;
    const competingBefore = this.competitor?.deliveredLength ?? 0;
    const startMs = this.#nowMs;
    const delaysMs: number[] = [];
    const tickDelaysMs: number[] = [];
    // Many streams are polled in turns, because each of them gets little.
    const turnCount = Math.ceil(this.#streams.length / 8);
    let stallMs = 0;
    this.world.elapse(durationMs, () => {
      const { nowNs } = this.world.world;
      this.competitor?.poll(nowNs);
      this.#upload?.poll(nowNs);
      this.#preempt();
      this.#tick?.(tickDelaysMs);
      delaysMs.push(this.#bottleneck.delayNs(nowNs) / MS);
      for (let i = delaysMs.length % turnCount; i < this.#streams.length; i += turnCount) {
        const stream = this.#streams[i];
        stream?.poll();
        stallMs = Math.max(stallMs, this.#nowMs - Math.max(stream?.deliveredAtMs ?? 0, startMs));
      }
    });
    const lengths = this.#streams.map(({ deliveredLength }, i) => deliveredLength - (starts[i] as number));
    const total = lengths.reduce((sum, length) => sum + length);
    return {
      utilisation: total / (this.#path.megabits * 125 * durationMs * TCP_EFFICIENCY),
      fairness: (Math.min(...lengths) * lengths.length) / total,
      share: total / (total + (this.competitor?.deliveredLength ?? 0) - competingBefore),
      resentRatio: (this.sender.system(SystemCounterId.RETRANSMITTED_BYTES) - resentBefore) / total,
      sentRatio: (this.#bottleneck.offeredLength - offeredBefore) / total,
      queueMs: percentile95(delaysMs),
      stallMs,
      tickMs: percentile95(tickDelaysMs),
    };
  }

  get errors(): string[] {
    return this.world.nodes.flatMap(({ errors }) => errors);
  }

  get #nowMs(): number {
    return this.world.world.nowNs / MS;
  }

  #addStream(publicationParameters: string, subscriptionParameters: string): void {
    const subscription = this.world.addSubscription(this.#receiver, `aeron:udp?${subscriptionParameters}`);
    const publication = this.world.addExclusivePublication(this.sender, `aeron:udp?${publicationParameters}`);
    const bytes = new Uint8Array(3000);
    let count = 0;
    const stream = {
      deliveredLength: 0,
      deliveredAtMs: 0,
      poll: (): void => {
        // Half a term is always waiting, so a few messages for each step keep the sender busy.
        for (let n = 0; n < 20 && publication.offer(bytes, 0, 40 + ((count * 7919) % 2960)) > 0; n++) {
          count++;
        }
        subscription.poll(onFragment, 1000);
      },
    };
    const onFragment = (_buffer: unknown, _offset: number, length: number): void => {
      stream.deliveredLength += length;
      stream.deliveredAtMs = this.#nowMs;
    };
    this.#streams.push(stream);
  }

  #addTicks(): void {
    const channel = `aeron:udp?endpoint=${this.#addresses[0]}:40000|term-length=1m`;
    const subscription = this.world.addSubscription(this.#receiver, channel);
    const publication = this.world.addExclusivePublication(this.sender, channel);
    const sentAtMs: number[] = [];
    let nextMs = 0;
    this.#tick = (delaysMs) => {
      if (this.#nowMs >= nextMs && publication.offer(new Uint8Array(100)) > 0) {
        nextMs = this.#nowMs + TICK_INTERVAL_MS;
        sentAtMs.push(this.#nowMs);
      }
      subscription.poll(() => void delaysMs.push(this.#nowMs - (sentAtMs.shift() as number)), 1000);
    };
  }

  #preempt(): void {
    const { stepNs, nodes, world } = this.world;
    for (const node of this.meanPauseMs > 0 ? nodes : []) {
      node.isPaused = node.isPaused !== world.random.chance(stepNs / MS / (node.isPaused ? this.meanPauseMs : 1));
    }
    if (this.throttledMs > 0) {
      this.#receiver.isPaused = this.#nowMs % 100 < this.throttledMs;
    }
  }
}

function percentile95(values: readonly number[]): number {
  return Float64Array.from(values).sort()[Math.floor(0.95 * values.length)] ?? Number.POSITIVE_INFINITY;
}
