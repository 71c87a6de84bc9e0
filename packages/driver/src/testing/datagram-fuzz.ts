// SPDX-License-Identifier: Apache-2.0
/** Sends thousands of random datagrams directly to an agent, without a network. For tests. */
import {
  FrameType,
  RttMeasurementFlyweight,
  SETUP_BLOCK_LENGTH,
  SetupFlyweight,
  StatusMessageFlyweight,
} from '@aeron/codecs/internal';
import { AtomicBuffer, type DatagramHandler, type DatagramSocket, UNBOUNDED_BURST } from '@aeron/core/internal';
import { SeededRandom } from '@aeron/core/internal-testing';
import { TERM_LENGTH } from './ipc-log.ts';
import { ipv4 } from './receiver-peer.ts';
import {
  dataFrame,
  INITIAL_TERM_ID,
  MTU_LENGTH,
  padFrame,
  payloadOf,
  RECEIVER_ADDRESS,
  RECEIVER_PORT,
  SESSION_ID,
  STREAM_ID,
} from './sender-peer.ts';

/** Maximum number of datagrams that are pending in a socket. */
export const MAX_PENDING_DATAGRAMS = 16;
/** Maximum length of a datagram in bytes. */
export const MAX_DATAGRAM_LENGTH = 2048;
/** The number of sessions, from `SESSION_ID` on, to which most datagrams belong. */
export const BUSY_SESSION_COUNT = 3;
const SOURCE_ADDRESSES = ['10.0.0.1', '10.0.0.9', 'fd00::1'];

/** A socket that a test fills directly. Without a network, a million datagrams take only seconds. */
export class FuzzSocket implements DatagramSocket {
  readonly state = 'open';
  readonly error = undefined;
  readonly localAddress = ipv4(RECEIVER_ADDRESS, RECEIVER_PORT);
  readonly receiveBufferLength = 0;
  readonly sendBufferLength = 0;
  readonly isReconnecting = false;
  readonly reconnectError = undefined;
  readonly droppedCount = 0;
  readonly maxBatchSize = 1;
  readonly burstLength = UNBOUNDED_BURST;
  readonly bytes = new Uint8Array(MAX_DATAGRAM_LENGTH * MAX_PENDING_DATAGRAMS);
  readonly lengths: number[] = [];
  sentCount = 0;
  random = new SeededRandom(1);
  #polledCount = 0;

  get waitingCount(): number {
    return this.lengths.length - this.#polledCount;
  }

  poll(handler: DatagramHandler, context: number, limit: number): number {
    let bytesReceived = 0;
    for (let count = 0; count < limit && this.waitingCount > 0; count++) {
      const index = this.#polledCount++;
      const length = this.lengths[index] as number;
      const source = SOURCE_ADDRESSES[this.random.nextInt(SOURCE_ADDRESSES.length)] ?? '';
      handler(this.bytes, index * MAX_DATAGRAM_LENGTH, length, source, 1 + this.random.nextInt(3), context);
      bytesReceived += length;
    }
    if (this.waitingCount === 0) {
      this.lengths.length = 0;
      this.#polledCount = 0;
    }
    return bytesReceived;
  }

  send(_source: Uint8Array, _offset: number, length: number): number {
    this.sentCount++;
    return length;
  }

  sendBatch(_source: Uint8Array, _offset: number, _lengths: Int32Array, count: number): number {
    this.sentCount += count;
    return count;
  }

  reconnect(): void {}

  close(): void {}

  push(datagram: Uint8Array): void {
    this.bytes.set(datagram, this.lengths.length * MAX_DATAGRAM_LENGTH);
    this.lengths.push(datagram.length);
  }
}

const scratch = AtomicBuffer.allocate(64);

function encodeFrame(
  flyweight: { wrap(buffer: AtomicBuffer, offset: number): object },
  fields: object,
  length: number,
) {
  scratch.setMemory(0, 64, 0);
  Object.assign(flyweight.wrap(scratch, 0), { frameLength: length, version: 0, ...fields });
  return scratch.bytes.slice(0, length);
}

/** Builds the valid SETUP of a stream that is at its start. */
export function setupDatagram({
  sessionId = SESSION_ID,
  streamId = STREAM_ID,
  initialTermId = INITIAL_TERM_ID,
  flags = 0,
}): Uint8Array {
  const fields = { type: FrameType.SETUP, sessionId, streamId, initialTermId, activeTermId: initialTermId, flags };
  const lengths = { termLength: TERM_LENGTH, mtuLength: MTU_LENGTH, termOffset: 0 };
  return encodeFrame(new SetupFlyweight(), { ...fields, ...lengths }, SETUP_BLOCK_LENGTH);
}

/** Builds a random datagram for a receiver. Most of the results are valid. */
export function randomReceiverDatagram(random: SeededRandom): Uint8Array {
  const sessionId = random.nextInt(4) === 0 ? random.nextInt32() : SESSION_ID + random.nextInt(BUSY_SESSION_COUNT);
  const streamId = random.nextInt(16) === 0 ? random.nextInt32() : STREAM_ID;
  const position = random.nextInt(TERM_LENGTH / 16) * 32;
  switch (random.nextInt(8)) {
    case 0: {
      const initialTermId = random.nextInt(8) === 0 ? random.nextInt32() : INITIAL_TERM_ID;
      return setupDatagram({ sessionId, streamId, initialTermId, flags: random.nextInt(256) });
    }
    case 1: {
      const type = FrameType.RTTM;
      return encodeFrame(
        new RttMeasurementFlyweight(),
        { type, sessionId, streamId, flags: random.nextInt(2) << 7 },
        40,
      );
    }
    case 2:
      return encodeFrame(new StatusMessageFlyweight(), { type: FrameType.SM, sessionId, streamId }, 36);
    case 3: {
      const heartbeat = dataFrame(position, new Uint8Array(0), { sessionId, streamId, flags: random.nextInt(256) });
      heartbeat.fill(0, 0, 4);
      return heartbeat;
    }
    case 4:
      return padFrame(position, 32 * random.nextInt(100));
    default: {
      const frames = Array.from({ length: 1 + random.nextInt(3) }, (_, i) =>
        dataFrame(position + i * 128, payloadOf(96, i), { sessionId, streamId }),
      );
      return Uint8Array.from(Buffer.concat(frames));
    }
  }
}

/**
 * Adds a random datagram from the corpus to the socket, after mutating it: bytes may be changed, and the datagram may
 * be truncated, duplicated or replaced with random bytes.
 */
export function pushMutated(socket: FuzzSocket, corpus: readonly Uint8Array[], random: SeededRandom): void {
  const original = corpus[random.nextInt(corpus.length)] as Uint8Array;
  const { bytes } = socket;
  const start = socket.lengths.length * MAX_DATAGRAM_LENGTH;
  let { length } = original;
  bytes.set(original, start);
  for (let count = random.nextInt(4); count > 0; count--) {
    bytes[start + random.nextInt(length)] = random.nextInt(3) === 0 ? 0xff : random.nextInt(256);
  }
  const mutationKind = random.nextInt(12);
  if (mutationKind === 0) {
    length = random.nextInt(length + 1);
  } else if (mutationKind === 1) {
    bytes.copyWithin(start + length, start, start + length);
    length *= 2;
  } else if (mutationKind === 2) {
    length = random.nextInt(128);
    for (let i = 0; i < length; i++) {
      bytes[start + i] = random.nextInt(256);
    }
  }
  socket.lengths.push(length);
}
