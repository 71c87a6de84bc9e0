// SPDX-License-Identifier: Apache-2.0
/**
 * Decides the length of a stream's datagrams. Frames keep their length, and a longer datagram holds more of them. Runs
 * a `PathMtuSearch` for each destination, and sends its probes. Runs in the sender. See
 * docs/internals/transport.md#datagram-length.
 *
 * A probe is an RTT request that is filled up with zeros, so receivers of every implementation reply to it. This class
 * has no timer, and works only while the stream has more data than one frame can hold.
 *
 * @hot
 */
import {
  FRAME_ALIGNMENT,
  FRAME_PROTOCOL_VERSION,
  FrameType,
  MAX_UDP_PAYLOAD_LENGTH,
  RTT_MEASUREMENT_REPLY_FLAG,
  RttMeasurementFlyweight,
} from '@aeron/codecs/internal';
import { AtomicBuffer, type CycleTime, type SocketAddress, UNBOUNDED_BURST } from '@aeron/core/internal';
import { probeLengthOf, putTimestamp, stampOf } from '../channels/rtt-timestamp.ts';
import type { SenderPublicationSpec } from '../shared/agent-commands.ts';
import { ACCEPTS_PADDING_FLAG, PADDED_HEADER_LENGTH } from '../shared/padded-datagram.ts';
import { PaddedBatch } from './padded-batch.ts';
import { PaddingPolicy } from './padding-policy.ts';
import { PathMtuSearch, PROBE_INTERVAL_NS } from './path-mtu-search.ts';
import type { ReceiverLiveness } from './receiver-liveness.ts';
import { HeartbeatFlags, type StreamFrames } from './stream-frames.ts';
import type { StreamOutput } from './stream-output.ts';
import type { TermBatch } from './term-batch.ts';

/** Probing starts after this much data could have used longer datagrams, so a short stream gets no probes. */
const BACKLOG_BEFORE_PROBING_BYTES = 128 * 1024;
/** The interval between lookups of the routes' MTUs. */
const ROUTE_CHECK_INTERVAL_NS = 1_000_000_000;
/** The minimum interval between lookups after short sends, which usually only mean that the socket is busy. */
const SHORT_SEND_CHECK_INTERVAL_NS = 20_000_000;
/** A lookup is slow, so each destination extends that interval. */
const SHORT_SEND_CHECK_INTERVAL_PER_PATH_NS = 1_000_000;
/**
 * A Java receiver ignores heartbeats more than half a term ahead, so it never requests the data before a term's
 * padding if it has lost too much of that data. With datagrams this short, that takes many losses in a row.
 */
const MIN_DATAGRAMS_PER_TERM = 32;
/** Longer datagrams gain nothing from offload, and so are not padded. */
const MAX_PADDED_LENGTH = 16 * 1024;

export interface PathMtuOptions {
  readonly spec: SenderPublicationSpec;
  readonly output: StreamOutput;
  readonly frames: StreamFrames;
  readonly liveness: ReceiverLiveness;
}

interface Path {
  /** Its probes carry this id, because a reply can come from another address, and one receiver can have two paths. */
  readonly id: number;
  readonly search: PathMtuSearch;
}

/** The memory of the probes of all streams in this thread. Only the header is ever written. */
let probeFrame: RttMeasurementFlyweight | undefined;
/** All streams of this thread share it too, because a batch is sent as soon as it is padded. */
let paddedBatch: PaddedBatch | undefined;

export class PathMtu {
  /** The maximum length of the frames in one datagram. It is at least the stream's MTU. */
  datagramLength: number;
  /** Defined while all receivers accept padded datagrams, and their paths have room for them. */
  padding: PaddingPolicy | undefined = undefined;
  readonly #options: PathMtuOptions;
  /** By address and port. */
  #paths = new Map<string, Path>();
  #searchesById = new Map<number, PathMtuSearch>();
  #lastPathId = 0;
  #backlogBytes = 0;
  #hasLoss = false;
  #lastCheckNs = Number.NEGATIVE_INFINITY;
  #nextCheckNs = Number.NEGATIVE_INFINITY;
  #lastRouteCheckNs = Number.NEGATIVE_INFINITY;

  constructor(options: PathMtuOptions) {
    this.#options = options;
    this.datagramLength = options.spec.mtuLength;
  }

  /** Called before a batch that is longer than the MTU is sent. @returns whether `datagramLength` has changed. */
  onBacklog(length: number, now: CycleTime): boolean {
    if (this.#backlogBytes < BACKLOG_BEFORE_PROBING_BYTES) {
      this.#backlogBytes += length;
      return false;
    }
    const { datagramLength } = this;
    if (now.ns >= this.#nextCheckNs) {
      this.#check(now, now.ns >= this.#lastRouteCheckNs + ROUTE_CHECK_INTERVAL_NS);
    }
    return datagramLength !== this.datagramLength;
  }

  /** Pads the batch at `termOffset`, if that helps. */
  pad(term: AtomicBuffer, termOffset: number, batch: TermBatch): void {
    if (batch.count > 1 && this.padding?.shouldPad === true) {
      const padded = paddedBatch ?? createPaddedBatch();
      batch.padded = padded.tryFill(term, termOffset, batch.lengths, batch.count) ? padded : undefined;
    }
  }

  /** The socket is full, or rejects a datagram that has become too long for the route. */
  onShortSend(now: CycleTime): void {
    const intervalNs = SHORT_SEND_CHECK_INTERVAL_NS + this.#paths.size * SHORT_SEND_CHECK_INTERVAL_PER_PATH_NS;
    if (this.#options.output.isFragmentationForbidden && now.ns >= this.#lastRouteCheckNs + intervalNs) {
      this.#check(now, true);
    }
  }

  /** Called for each NAK. */
  onLoss(): void {
    this.#hasLoss = true;
    this.#nextCheckNs = Math.min(this.#nextCheckNs, this.#lastCheckNs + PROBE_INTERVAL_NS);
  }

  /** Handles the reply to a probe, whose timestamp holds the path's id and the length. @cold */
  onReply(reply: RttMeasurementFlyweight, now: CycleTime): void {
    const search = this.#searchesById.get(stampOf(reply));
    if (search !== undefined) {
      const { length, hasPlainReceiver } = search;
      search.onReply(probeLengthOf(reply), (reply.flags & ACCEPTS_PADDING_FLAG) !== 0, now.ns);
      if (search.length !== length || search.hasPlainReceiver !== hasPlainReceiver) {
        this.#nextCheckNs = Number.NEGATIVE_INFINITY;
      }
    }
  }

  /** Forgets a path, because a new receiver is at its end. @param address undefined to forget all paths. @cold */
  onReceiverJoining(address: SocketAddress | undefined): void {
    if (address === undefined) {
      this.#paths.clear();
    } else {
      this.#paths.delete(keyOf(address));
    }
    this.#nextCheckNs = Number.NEGATIVE_INFINITY;
    if (this.#paths.size === 0) {
      this.#backlogBytes = 0;
      this.#use(this.#options.spec.mtuLength, false);
    }
  }

  /** Called when the stream has a new destination, whose path the next batch must respect. */
  onDestinationAdded(): void {
    this.#nextCheckNs = Number.NEGATIVE_INFINITY;
  }

  /** @cold */
  #check(now: CycleTime, readsRoutes: boolean): void {
    const { spec, output, frames } = this.#options;
    const paths = new Map<string, Path>();
    this.#lastCheckNs = now.ns;
    this.#lastRouteCheckNs = readsRoutes ? now.ns : this.#lastRouteCheckNs;
    this.#nextCheckNs = this.#lastRouteCheckNs + ROUTE_CHECK_INTERVAL_NS;
    for (const address of output.addresses()) {
      const known = paths.get(keyOf(address)) ?? this.#paths.get(keyOf(address));
      const path = known ?? { id: ++this.#lastPathId, search: new PathMtuSearch(spec.mtuLength) };
      const { search } = path;
      paths.set(keyOf(address), path);
      if (readsRoutes || known === undefined) {
        const maxLength = Math.min(spec.termLength / MIN_DATAGRAMS_PER_TERM, MAX_UDP_PAYLOAD_LENGTH);
        search.onRoute(Math.min(output.routeLengthTo(address), maxLength));
      }
      if (this.#hasLoss) {
        search.onLoss();
      }
      // The longest probe is last. If a router rejects it, the socket's next send fails.
      for (const length of search.poll(now.ns)) {
        this.#sendProbe(path, length, address);
      }
      this.#nextCheckNs = Math.min(this.#nextCheckNs, search.deadlineNs);
    }
    this.#hasLoss = false;
    this.#paths = paths;
    this.#searchesById = new Map([...paths.values()].map(({ id, search }) => [id, search]));
    this.#useShortestPath();
    if (readsRoutes && output.isFragmentationForbidden && spec.isMulticastSemantics) {
      // A receiver joins when it sees the stream. This may be the only datagram that passes its path.
      frames.sendHeartbeat(HeartbeatFlags.ALIVE);
    }
  }

  /** @cold */
  #useShortestPath(): void {
    const { spec, output, liveness } = this.#options;
    const searches = [...this.#paths.values()].map(({ search }) => search);
    // A silent destination does not limit the length, but it could be any driver, so it rules out padding.
    const addresses = output.destinations?.addressesOfReceivers(liveness.ids()) ?? output.addresses();
    const lengths = addresses.map((address) => this.#paths.get(keyOf(address))?.search.length ?? spec.mtuLength);
    this.#use(
      lengths.length === 0 ? spec.mtuLength : Math.min(...lengths),
      searches.every(({ length, hasPlainReceiver }) => length > spec.mtuLength && !hasPlainReceiver),
    );
  }

  /** @cold */
  #use(length: number, isPaddingAccepted: boolean): void {
    const { spec, output } = this.#options;
    const hasRoom = length >= spec.mtuLength + PADDED_HEADER_LENGTH;
    const gainsFromOffload = length <= MAX_PADDED_LENGTH && output.burstLength === UNBOUNDED_BURST;
    const mayPad = isPaddingAccepted && hasRoom && gainsFromOffload;
    const framesLength = (length - (mayPad ? PADDED_HEADER_LENGTH : 0)) & -FRAME_ALIGNMENT;
    this.datagramLength = Math.max(framesLength, spec.mtuLength);
    this.padding = mayPad ? (this.padding ?? new PaddingPolicy()) : undefined;
    output.isFragmentationForbidden = length > spec.mtuLength;
  }

  /** @cold */
  #sendProbe({ id }: Path, length: number, address: SocketAddress): void {
    const { spec, output } = this.#options;
    probeFrame ??= new RttMeasurementFlyweight().wrap(AtomicBuffer.allocate(MAX_UDP_PAYLOAD_LENGTH), 0);
    Object.assign(probeFrame, {
      frameLength: length,
      version: FRAME_PROTOCOL_VERSION,
      flags: RTT_MEASUREMENT_REPLY_FLAG,
      type: FrameType.RTTM,
      sessionId: spec.sessionId,
      streamId: spec.streamId,
    });
    putTimestamp(probeFrame, id, length);
    output.sendProbe(probeFrame.buffer, length, address);
  }
}

/** @cold */
function keyOf({ address, port }: SocketAddress): string {
  return `${address}:${port}`;
}

/** @cold */
function createPaddedBatch(): PaddedBatch {
  paddedBatch = new PaddedBatch();
  return paddedBatch;
}
