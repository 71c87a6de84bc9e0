// SPDX-License-Identifier: Apache-2.0
/** A receiver whose fake socket gives it the same packets in each duty cycle. For allocation tests and benchmarks. */
import {
  AtomicCounter,
  type DatagramHandler,
  type DatagramSocket,
  Int64Cell,
  UNBOUNDED_BURST,
} from '@aeron/core/internal';
import {
  dataFrame,
  INITIAL_TERM_ID,
  ipv4,
  MTU_LENGTH,
  payloadOf,
  ReceiverHarness,
  SESSION_ID,
  STREAM_ID,
  TERM_LENGTH,
} from './receiver-harness.ts';

export const PACKET_COUNT = 4;
const FIRST_POSITION = new Int64Cell();
export const PACKET_LENGTH = 128;
/**
 * The offset of the first packet in the socket's memory. The offset is unaligned on purpose: real datagrams are
 * adjacent in memory, so most of them start at an address that is not a multiple of 8.
 */
export const START = 12;

/** A socket that delivers the same packets repeatedly from its memory. */
class RepeatingSocket implements DatagramSocket {
  readonly state = 'open';
  readonly error = undefined;
  readonly localAddress = ipv4('0.0.0.0', 1);
  readonly receiveBufferLength = 0;
  readonly sendBufferLength = 0;
  readonly isReconnecting = false;
  readonly reconnectError = undefined;
  readonly droppedCount = 0;
  readonly maxBatchSize = 1;
  readonly burstLength = UNBOUNDED_BURST;
  readonly bytes = new Uint8Array(START + PACKET_COUNT * PACKET_LENGTH);
  isBusy = false;
  /** Alternates, so that every second poll delivers no datagrams and the receiver's duty cycle can end. */
  #isDeliveryPoll = false;

  poll(handler: DatagramHandler, context: number, limit: number): number {
    this.#isDeliveryPoll = this.isBusy && !this.#isDeliveryPoll;
    if (!this.#isDeliveryPoll) {
      return 0;
    }
    for (let i = 0; i < limit; i++) {
      handler(this.bytes, START + (i % PACKET_COUNT) * PACKET_LENGTH, PACKET_LENGTH, '10.0.0.1', 40000, context);
    }
    return limit * PACKET_LENGTH;
  }

  send(_source: Uint8Array, _offset: number, length: number): number {
    return length;
  }

  sendBatch(_source: Uint8Array, _offset: number, _lengths: Int32Array, count: number): number {
    return count;
  }

  reconnect(): void {}

  close(): void {}
}

export function busyReceiver() {
  const socket = new RepeatingSocket();
  for (let i = 0; i < PACKET_COUNT; i++) {
    socket.bytes.set(dataFrame(i * PACKET_LENGTH, payloadOf(PACKET_LENGTH - 32, i)), START + i * PACKET_LENGTH);
  }
  let nowNs = 2 ** 30;
  const clock = { nanoTime: () => nowNs, epochMs: () => 1_700_000_000_000 };
  const datagrams = { open: () => socket } as never;
  const harness = new ReceiverHarness({
    resources: { datagrams, clock },
    config: { receiverIoVectorCapacity: PACKET_COUNT },
  });
  harness.open();
  harness.addInterest();
  harness.work();
  harness.work();
  const image = harness.makeImage({
    kind: 'create-image',
    endpointId: 77,
    transportIndex: 0,
    streamId: STREAM_ID,
    sessionId: SESSION_ID,
    initialTermId: INITIAL_TERM_ID,
    activeTermId: INITIAL_TERM_ID,
    termOffset: 0,
    setupFlags: 0,
    termLength: TERM_LENGTH,
    mtuLength: MTU_LENGTH,
    controlAddress: ipv4('10.0.0.1', 1),
    sourceAddress: ipv4('10.0.0.1', 40000),
    identity: 'address:10.0.0.1',
  });
  harness.work();
  const term = image.log.terms[0];
  const pass = (): void => {
    nowNs += 1; // advance by only 1 ns, so that no timer expires
    harness.receiver.doWork();
  };
  return {
    socket,
    image,
    naksSent: new AtomicCounter(harness.values, image.spec.naksSentCounterId),
    idle: (): void => {
      socket.isBusy = false;
      pass();
    },
    receive: (): void => {
      socket.isBusy = true;
      for (let i = 0; i < PACKET_COUNT; i++) {
        term?.putInt32(i * PACKET_LENGTH, 0); // as if the term had been cleaned for reuse
      }
      pass();
    },
    response: (): void => {
      socket.isBusy = false;
      image.state.scheduleStatusMessage(FIRST_POSITION, 4096);
      image.state.scheduleLoss(INITIAL_TERM_ID, 0, 64);
      image.state.offerGap(INITIAL_TERM_ID, 128, 64);
      pass();
    },
  };
}
