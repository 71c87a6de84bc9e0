// SPDX-License-Identifier: Apache-2.0
/**
 * A client that may use the cluster, and sends well-formed messages with extreme lengths, counts, ids and channel
 * parameters. It needs only a socket, so it runs in simulations and on real networks. See
 * docs/internals/testing.md#random-runs.
 */

import { FrameType } from '@aeron/codecs/internal';
import { ARCHIVE_SCHEMA } from '@aeron/codecs/internal-archive';
import { CLUSTER_SCHEMA, EventCode } from '@aeron/codecs/internal-cluster';
import { AtomicBuffer, type DatagramSocket, type SocketAddress } from '@aeron/core/internal';
import type { SeededRandom } from '@aeron/core/internal-testing';
import { CLUSTER_PROTOCOL_VERSION } from '../../../packages/cluster/src/config/versions.ts';
import {
  type ClusterMessageFields,
  type ClusterMessageName,
  MessageWriter,
} from '../../../packages/cluster/src/protocol/message-writer.ts';
import { FLAGS, frame, HEADER_LENGTH, PAYLOAD_LENGTH, RawStream } from './raw-stream.ts';

/** The session ids of its streams, and the stream ids of its replies, start here. */
export const FIRST_HOSTILE_ID = 0x4000_0000;
const INGRESS_STREAM_ID = 101;
const ARCHIVE_STREAM_ID = 10;
const ARCHIVE_VERSION = 0x010b00;
const SHORT_TERM_LENGTH = 65_536;
const KEEP_ALIVE_MS = 1000;
const EXTREME_IDS = [-1, 0, 2 ** 31, 2 ** 53 - 1, -(2 ** 53 - 1)];
const PARAMETERS = [
  'sparse=false',
  'linger=3600s',
  'mtu=64',
  'mtu=65504',
  'so-sndbuf=1g',
  'eos=false',
  'ssc=true',
  'fc=min',
  'owner=member:node0',
  'owner=local:1',
  `alias=${'a'.repeat(3000)}`,
  'term-length=3',
];

export interface HostileSession {
  readonly clusterSessionId: number;
  readonly leadershipTermId: number;
  readonly stream: RawStream;
  /** The last response of the service. */
  response: Uint8Array | undefined;
}

export interface HostileOptions {
  readonly socket: DatagramSocket;
  readonly random: SeededRandom;
  /** `host:port` of the socket. */
  readonly endpoint: string;
  /** `host:port` of a host that never responds. */
  readonly victim: string;
  readonly ingresses: readonly SocketAddress[];
  readonly archives: readonly SocketAddress[];
  /** Some should be beyond the limit. */
  readonly termLengths: readonly number[];
  /** The most streams or sessions that one move asks for. */
  readonly maxCount: number;
  /** A message for the service. */
  readonly payload: (session: HostileSession) => Uint8Array;
}

export const MOVES = ['images', 'padding', 'gap', 'endless', 'sessions', 'reflect', 'ids', 'calls', 'archive'] as const;
export type Move = (typeof MOVES)[number];

export class HostileClient {
  /** Bytes of the datagrams that have named the victim. */
  reflectedLength = 0;
  openedCount = 0;
  /** The messages of error frames and of rejected sessions. */
  readonly rejections = new Set<string>();
  readonly #options: HostileOptions;
  readonly #random: SeededRandom;
  readonly #writer = new MessageWriter();
  readonly #streams = new Map<number, RawStream>();
  /** By the stream id of the replies, which is also the correlation id. */
  readonly #requests = new Map<number, RawStream>();
  readonly #sessions = new Map<number, HostileSession>();
  readonly #unreadIds = new Set<number>();
  #nextId = FIRST_HOSTILE_ID;
  #nowMs = 0;
  #keepAliveMs = 0;

  constructor(options: HostileOptions) {
    this.#options = options;
    this.#random = options.random;
  }

  step(nowMs: number): void {
    const { socket } = this.#options;
    this.#nowMs = nowMs;
    socket.poll(this.#onDatagram, 0, 1000);
    if (nowMs >= this.#keepAliveMs) {
      this.#keepAliveMs = nowMs + KEEP_ALIVE_MS;
      for (const session of this.#sessions.values()) {
        session.stream.message(this.#encode('SessionKeepAlive', session));
      }
    }
    for (const stream of this.#streams.values()) {
      stream.step(nowMs, this.#send);
    }
    for (const map of [this.#streams, this.#requests, this.#sessions]) {
      for (const [id, each] of map) {
        if (nowMs >= (each instanceof RawStream ? each : each.stream).spec.endMs) {
          map.delete(id);
        }
      }
    }
  }

  move(move: Move = this.#random.pick(MOVES)): void {
    const random = this.#random;
    const { ingresses, archives, termLengths, maxCount, endpoint, victim } = this.#options;
    const count = random.pick([1, 3, maxCount]);
    const termLength = random.pick(termLengths);
    const targets = move === 'archive' ? archives : ingresses;
    for (const target of move === 'calls' ? [] : targets) {
      switch (move) {
        case 'images':
          times(count, () => this.#open(target, random.pick(termLengths)));
          break;
        case 'padding':
          times(Math.min(count, 8), () => {
            const stream = this.#open(target, termLength);
            const length = termLength / random.pick([2, 2, 8]);
            times((4 * termLength) / length, () => stream.pad(length));
          });
          break;
        case 'gap':
          times(Math.min(count, 8), () => this.#open(target, termLength).skip(termLength / 2 - 64));
          break;
        case 'endless': {
          const stream = this.#open(target, termLength);
          const part = new Uint8Array(PAYLOAD_LENGTH);
          times(Math.min(termLength / 2048, 8 * maxCount), (i) =>
            stream.fragment(part, i === 0 ? FLAGS.BEGIN : FLAGS.MIDDLE),
          );
          break;
        }
        case 'sessions': {
          const stream = this.#open(target, termLengths[1] ?? termLength, 20_000);
          const isPlain = this.openedCount === 0 || random.chance(0.5);
          times(Math.max(count, 3), () =>
            this.#connect(stream, isPlain ? `aeron:udp?endpoint=${endpoint}` : this.#channel()),
          );
          break;
        }
        case 'reflect':
          this.reflectedLength += this.#connect(this.#open(target), `aeron:udp?endpoint=${victim}`);
          break;
        case 'ids':
          this.#guessIds(this.#open(target), count);
          break;
        case 'archive': {
          const stream = this.#open(target, SHORT_TERM_LENGTH, 3000, ARCHIVE_STREAM_ID);
          times(Math.min(count, 12), () => stream.message(this.#archiveRequest()));
          break;
        }
      }
    }
    for (const session of move === 'calls' ? random.shuffle([...this.#sessions.values()]).slice(0, 3) : []) {
      times(session.stream.isIdle ? 3 : 0, () => this.#call(session.stream, session, this.#options.payload(session)));
    }
  }

  /**
   * Sends valid calls as fast as its streams take them, on all sessions. From then on it reads none of their responses.
   *
   * @returns whether it has a session.
   */
  flood(count: number, payload: () => Uint8Array): boolean {
    const sessions = [...this.#sessions].filter(([, { stream }]) => stream.isIdle);
    times(sessions.length === 0 ? 0 : count, () => {
      const [id, session] = this.#random.pick(sessions);
      this.#unreadIds.add(id);
      this.#call(session.stream, session, payload());
    });
    return sessions.length > 0;
  }

  readonly #send = (bytes: Uint8Array, target: SocketAddress): void =>
    void this.#options.socket.send(bytes, 0, bytes.length, target);

  #open(target: SocketAddress, termLength = SHORT_TERM_LENGTH, lifeMs = 3000, streamId = INGRESS_STREAM_ID): RawStream {
    const sessionId = this.#nextId++;
    const stream = new RawStream({ target, streamId, sessionId, termLength, endMs: this.#nowMs + lifeMs });
    this.#streams.set(sessionId, stream);
    return stream;
  }

  #channel(): string {
    const random = this.#random;
    const { endpoint, termLengths } = this.#options;
    const parameters = PARAMETERS.filter((_, i) => random.chance(i === 0 ? 0.5 : 0.08));
    return [`aeron:udp?endpoint=${endpoint}`, `term-length=${random.pick(termLengths)}`, ...parameters].join('|');
  }

  /** @returns the length of the datagram. */
  #connect(stream: RawStream, responseChannel: string): number {
    const id = this.#nextId++;
    const request = this.#encode('SessionConnectRequest', {
      correlationId: id,
      responseStreamId: id,
      version: CLUSTER_PROTOCOL_VERSION,
      responseChannel,
      encodedCredentials: new Uint8Array(0),
      clientInfo: '',
    });
    stream.message(request);
    this.#requests.set(id, stream);
    return HEADER_LENGTH + request.length;
  }

  #archiveRequest(): Uint8Array {
    const id = this.#nextId++;
    const buffer = AtomicBuffer.allocate(4096);
    const message = new ARCHIVE_SCHEMA.messages.AuthConnectRequest.Flyweight().wrapAndApplyHeader(buffer, 0);
    message.set({
      correlationId: id,
      responseStreamId: id,
      version: ARCHIVE_VERSION,
      responseChannel: this.#channel(),
      encodedCredentials: new Uint8Array(0),
      clientInfo: '',
    });
    return buffer.bytes.subarray(0, message.encodedLength);
  }

  /** Impersonates the sessions of others, and for sessions that never were. */
  #guessIds(stream: RawStream, count: number): void {
    const random = this.#random;
    const known = [...this.#sessions.values()].at(-1);
    times(count, () => {
      const ids = {
        clusterSessionId: random.chance(0.8) ? random.nextBetween(1, 4) : random.pick(EXTREME_IDS),
        leadershipTermId: random.chance(0.8) ? (known?.leadershipTermId ?? 0) : random.pick(EXTREME_IDS),
      };
      const session = { ...ids, stream, response: undefined };
      if (random.chance(0.5)) {
        this.#call(stream, ids, this.#options.payload(session).subarray(0, PAYLOAD_LENGTH));
      } else {
        stream.message(this.#encode(random.pick(['SessionCloseRequest', 'SessionKeepAlive'] as const), ids));
      }
    });
  }

  #call(stream: RawStream, ids: { clusterSessionId: number; leadershipTermId: number }, payload: Uint8Array): void {
    const { clusterSessionId, leadershipTermId } = ids;
    const header = this.#encode('SessionMessageHeader', { clusterSessionId, leadershipTermId, timestamp: 0 });
    stream.message(Buffer.concat([header, payload]));
  }

  #encode<Name extends ClusterMessageName>(name: Name, fields: ClusterMessageFields<Name>): Uint8Array {
    const length = this.#writer.encode(name, fields);
    return this.#writer.buffer.bytes.slice(0, length);
  }

  readonly #onDatagram = (source: Uint8Array, offset: number, length: number, address: string, port: number): void => {
    const bytes = Buffer.from(source.subarray(offset, offset + length));
    const word = (at: number): number => bytes.readInt32LE(at);
    const acknowledge = (termId: number, termOffset: number): void =>
      this.#send(frame(36, FrameType.SM, 0, [word(12), word(16), termId, termOffset, SHORT_TERM_LENGTH / 2, 1]), {
        family: 'IPv4',
        address,
        port,
      });
    switch (bytes.readUInt16LE(6)) {
      case FrameType.SM:
        if (bytes[5] === 0) {
          this.#streams.get(word(8))?.onStatusMessage(word(16), word(20), word(24));
        }
        break;
      case FrameType.ERR:
        this.rejections.add(bytes.toString('latin1', 40));
        break;
      case FrameType.SETUP:
        acknowledge(word(24), word(8));
        break;
      case FrameType.DATA:
        // It never reads the replies of every fourth session.
        if (word(16) % 4 !== 0 && !this.#unreadIds.has(word(16))) {
          acknowledge(word(20), word(8) + (word(0) === 0 ? 0 : length));
        }
        if (word(0) > HEADER_LENGTH + 8 && bytes[5] === FLAGS.WHOLE) {
          this.#onReply(word(16), new Uint8Array(bytes.subarray(HEADER_LENGTH, word(0))));
        }
        break;
    }
  };

  #onReply(id: number, bytes: Uint8Array): void {
    const { SessionEvent, SessionMessageHeader } = CLUSTER_SCHEMA.messages;
    const buffer = AtomicBuffer.allocate(bytes.length + 8);
    buffer.bytes.set(bytes);
    const [session, stream] = [this.#sessions.get(id), this.#requests.get(id)];
    if (buffer.getUint16(2) === SessionMessageHeader.templateId && session !== undefined) {
      session.response = bytes.subarray(HEADER_LENGTH);
    } else if (buffer.getUint16(2) === SessionEvent.templateId && stream !== undefined) {
      const { code, detail, clusterSessionId, leadershipTermId } = new SessionEvent.Flyweight()
        .wrap(buffer, 0)
        .toObject();
      this.#sessions.delete(id);
      if (code === EventCode.OK) {
        this.openedCount++;
        this.#sessions.set(id, { clusterSessionId, leadershipTermId, stream, response: undefined });
      } else if (code === EventCode.ERROR) {
        this.rejections.add(detail);
      }
    }
  }
}

function times(count: number, action: (index: number) => unknown): void {
  for (let i = 0; i < count; i++) {
    action(i);
  }
}
