// SPDX-License-Identifier: Apache-2.0
import {
  activeTransportCount,
  computeTermOffsetFromPosition,
  endOfStreamPosition,
  FrameType,
  isPublicationRevoked,
  type LogBuffers,
} from '@aeron/codecs/internal';
import { type AtomicBuffer, INT64_MAX_AS_NUMBER } from '@aeron/core/internal';
import {
  dataFrame,
  INITIAL_TERM_ID,
  MS,
  padFrame,
  payloadOf,
  ReceiverHarness,
  SENDER_PORT,
  type SenderPeer,
  TERM_LENGTH,
  termIdOf,
  udpChannel,
  WINDOW_LENGTH,
} from '../testing/receiver-harness.ts';

const EOS = 0xe0;
const REVOKED = 0xf0;

function termAt(log: LogBuffers, position: number): AtomicBuffer {
  return log.terms[Math.floor(position / TERM_LENGTH) % 3] as AtomicBuffer;
}

function logBytes({ log }: { log: LogBuffers }, position: number, length: number): Uint8Array {
  const offset = computeTermOffsetFromPosition(position, TERM_LENGTH);
  return termAt(log, position).bytes.slice(offset, offset + length);
}

describe('the sender of an image', () => {
  /** Heartbeats of each peer every 100 ms. @returns whether the peers get status messages now. */
  function beat(harness: ReceiverHarness, peers: readonly SenderPeer[], durationMs: number): boolean[] {
    for (let elapsedMs = 0; elapsedMs < durationMs; elapsedMs += 100) {
      for (const peer of peers) {
        peer.heartbeat(0);
      }
      harness.run(100 * MS);
    }
    for (const peer of harness.peers) {
      peer.take();
    }
    harness.run(400 * MS);
    return harness.peers.map((peer) => peer.take(FrameType.SM).length > 0);
  }

  it('is followed to another address when nothing arrives from the old one', () => {
    const harness = ReceiverHarness.connected();
    const moved = harness.addPeer(SENDER_PORT + 1);
    expect(beat(harness, [harness.peer], 1000)).toEqual([true, false]);
    expect(beat(harness, [moved], 500)).toEqual([true, false]);
    expect(beat(harness, [moved], 1200)).toEqual([false, true]);
  });

  it('stays the source while another sender sends the same stream', () => {
    const harness = ReceiverHarness.connected();
    const forger = harness.addPeer(SENDER_PORT + 1);
    expect(beat(harness, [harness.peer, forger], 3000)).toEqual([true, false]);
    for (let i = 0; i < 30; i++) {
      forger.setup({ initialTermId: INITIAL_TERM_ID - 1 }); // guessed
      harness.run(100 * MS);
    }
    expect(beat(harness, [], 0)).toEqual([true, false]);
  });
});

describe('packets of an image', () => {
  it('are written to the log unchanged, in any order and with duplicates', () => {
    const harness = ReceiverHarness.connected();
    const frames = [0, 1, 2, 3].map((i) => dataFrame(i * 1024, payloadOf(992, i)));
    for (const index of [2, 0, 0, 3, 2, 1]) {
      harness.peer.send(frames[index] as Uint8Array);
      harness.run(1 * MS);
    }
    expect(logBytes(harness.image, 0, 4096)).toEqual(Uint8Array.from(Buffer.concat(frames)));
    expect(harness.image.hwmPosition.get()).toBe(4096);
    expect(harness.counter('BYTES_RECEIVED')).toBe(40 + 6 * 1024);
  });

  it('that are duplicates are not written again', () => {
    const harness = ReceiverHarness.connected();
    const first = dataFrame(0, payloadOf(96, 1));
    harness.peer.send(first);
    harness.peer.send(dataFrame(0, payloadOf(96, 2)));
    harness.run(1 * MS);
    expect(logBytes(harness.image, 0, 128)).toEqual(first);
  });

  it('can contain several frames, the last of which can be a padding header', () => {
    const harness = ReceiverHarness.connected();
    const frames = [dataFrame(0, payloadOf(20, 1)), dataFrame(64, payloadOf(0, 2)), padFrame(96, 4000)];
    harness.peer.packet(...frames);
    harness.run(1 * MS);
    expect(logBytes(harness.image, 0, 128)).toEqual(Uint8Array.from(Buffer.concat(frames)));
    expect(logBytes(harness.image, 128, 4000)).toEqual(new Uint8Array(4000));
    expect(harness.image.hwmPosition.get()).toBe(96 + 4000);
  });

  it('without payload are data, not heartbeats', () => {
    const harness = ReceiverHarness.connected();
    harness.peer.data(0, new Uint8Array(0));
    harness.run(1 * MS);
    expect(harness.image.hwmPosition.get()).toBe(32);
    expect(harness.counter('HEARTBEATS_RECEIVED')).toBe(0);
  });

  it('continue in the next term after the term id has wrapped', () => {
    const harness = ReceiverHarness.connected({}, udpChannel());
    harness.image.state.scheduleStatusMessage({ value: TERM_LENGTH - 64 }, WINDOW_LENGTH);
    harness.run(1 * MS);
    const frames = [dataFrame(TERM_LENGTH - 64, payloadOf(32, 1)), dataFrame(TERM_LENGTH, payloadOf(32, 2))];
    expect(termIdOf(TERM_LENGTH)).toBe(-0x80000000);
    harness.peer.send(frames[0] as Uint8Array);
    harness.peer.send(frames[1] as Uint8Array);
    harness.run(1 * MS);
    expect(logBytes(harness.image, TERM_LENGTH - 64, 64)).toEqual(frames[0]);
    expect(logBytes(harness.image, TERM_LENGTH, 64)).toEqual(frames[1]);
    expect(harness.image.hwmPosition.get()).toBe(TERM_LENGTH + 64);
  });

  it('keep the image alive and count its transport', () => {
    const harness = ReceiverHarness.connected();
    expect(harness.image.state.lastPacketTimeNs).toBeGreaterThan(0);
    expect(activeTransportCount(harness.image.log.metadata)).toBe(0);
    harness.peer.data(0, payloadOf(32, 1));
    harness.run(250 * MS);
    expect(activeTransportCount(harness.image.log.metadata)).toBe(1);
    expect(harness.image.state.activeTransportCount).toBe(1);
    const timeNs = harness.image.state.lastPacketTimeNs;
    expect(timeNs).toBeGreaterThan(0);
    harness.peer.heartbeat(64);
    harness.run(1 * MS);
    expect(harness.image.state.lastPacketTimeNs).toBeGreaterThan(timeNs);
  });
});

describe('the pages of an image', () => {
  const PAGE = 4096;

  function discardSecondPage(harness: ReceiverHarness): void {
    const { correlationId } = harness.image.spec;
    harness.command({ kind: 'discard-pages', correlationId, start: PAGE, end: 2 * PAGE });
    harness.run(1 * MS);
  }

  it('are released if no packet has reached them', () => {
    const harness = ReceiverHarness.connected();
    termAt(harness.image.log, PAGE).putInt32(PAGE, 42);
    harness.peer.data(PAGE - 64, payloadOf(32, 1));
    harness.run(1 * MS);
    discardSecondPage(harness);
    expect(logBytes(harness.image, PAGE, 4)).toEqual(new Uint8Array(4));
  });

  it('are kept if a packet has reached them since the conductor asked', () => {
    const harness = ReceiverHarness.connected();
    const frame = dataFrame(PAGE - 32, payloadOf(32, 1));
    harness.peer.send(frame);
    harness.run(1 * MS);
    discardSecondPage(harness);
    expect(logBytes(harness.image, PAGE - 32, 64)).toEqual(frame);
  });

  it('are written only as far as they are reserved', () => {
    const harness = ReceiverHarness.connected();
    const frame = dataFrame(PAGE - 32, payloadOf(32, 1));
    const receiveWithin = (reservedPosition: number): Uint8Array => {
      harness.image.state.reservedPosition = reservedPosition;
      harness.peer.send(frame);
      harness.run(1 * MS);
      return logBytes(harness.image, PAGE - 32, 64);
    };
    expect(receiveWithin(PAGE)).toEqual(new Uint8Array(64));
    expect(receiveWithin(2 * PAGE)).toEqual(frame);
  });
});

describe('an invalid packet', () => {
  const cases: readonly (readonly [string, Uint8Array])[] = [
    ['an offset that is not aligned to a frame', withInt32(dataFrame(64, payloadOf(32, 1)), 8, 80)],
    ['an offset beyond the term', withInt32(dataFrame(64, payloadOf(32, 1)), 8, TERM_LENGTH)],
    ['a negative offset', withInt32(dataFrame(64, payloadOf(32, 1)), 8, -64)],
    ['a frame that is longer than the datagram', withInt32(dataFrame(0, payloadOf(32, 1)), 0, 128)],
    ['a frame that is shorter than its header', withInt32(dataFrame(0, payloadOf(32, 1)), 0, 16)],
    ['a frame that is shorter than its header, by itself', withInt32(dataFrame(0, new Uint8Array(0)), 0, 16)],
    ['bytes behind the last frame', Uint8Array.from([...dataFrame(0, payloadOf(32, 1)), ...new Uint8Array(32)])],
    [
      'a second frame that does not follow the first',
      Uint8Array.from([...dataFrame(0, payloadOf(32, 1)), ...dataFrame(96, payloadOf(32, 1))]),
    ],
    [
      'a second frame of another type',
      Uint8Array.from([
        ...dataFrame(0, payloadOf(32, 1)),
        ...withType(dataFrame(64, payloadOf(32, 1)), FrameType.SETUP),
      ]),
    ],
    [
      'a heartbeat behind data',
      Uint8Array.from([...dataFrame(0, payloadOf(32, 1)), ...withInt32(dataFrame(64, new Uint8Array(0)), 0, 0)]),
    ],
    ['a frame that reaches into the next term', dataFrame(TERM_LENGTH - 32, payloadOf(32, 1))],
    ['padding that reaches into the next term', padFrame(TERM_LENGTH - 32, 64)],
    ['padding of the maximum length', padFrame(64, 0x7fffffff)],
    ['a term before the first', withInt32(dataFrame(0, payloadOf(32, 1)), 20, (INITIAL_TERM_ID - 1) | 0)],
    ['a length of 0 in a longer datagram', withInt32(dataFrame(0, payloadOf(32, 1)), 0, 0)],
    ['a length that is not a multiple of 32', dataFrame(0, payloadOf(32, 1)).slice(0, 63)],
    ['another version', withByte(dataFrame(0, payloadOf(32, 1)), 4, 1)],
    ['a negative length', withInt32(dataFrame(0, payloadOf(32, 1)), 0, -64)],
  ];

  it.each(cases)('%s: is dropped and counted, and nothing else changes', (_name, bytes) => {
    const harness = ReceiverHarness.connected();
    const { lastPacketTimeNs } = harness.image.state;
    harness.peer.send(bytes);
    harness.run(1 * MS);
    expect(harness.counter('INVALID_PACKETS')).toBe(1);
    expect(harness.image.hwmPosition.get()).toBe(0);
    expect(harness.image.state.lastPacketTimeNs).toBe(lastPacketTimeNs);
    for (const term of harness.image.log.terms) {
      expect(term.bytes.every((byte) => byte === 0)).toBe(true);
    }
  });

  it('more than half a term beyond the last status message is an over-run', () => {
    const harness = ReceiverHarness.connected();
    harness.peer.data(TERM_LENGTH / 2 - 32, payloadOf(32, 1));
    harness.peer.heartbeat(TERM_LENGTH / 2 + 32);
    harness.run(1 * MS);
    expect(harness.counter('FLOW_CONTROL_OVER_RUNS')).toBe(2);
    expect(harness.image.hwmPosition.get()).toBe(0);
    harness.peer.data(TERM_LENGTH / 2 - 64, payloadOf(32, 1));
    harness.run(1 * MS);
    expect(harness.counter('FLOW_CONTROL_OVER_RUNS')).toBe(2);
    expect(harness.image.hwmPosition.get()).toBe(TERM_LENGTH / 2);
  });

  it('more than half a term beyond the start is an over-run before the first status message', () => {
    const harness = ReceiverHarness.subscribed();
    harness.peer.setup();
    harness.world.step(1 * MS);
    harness.work(); // the image is made
    for (const position of [0, TERM_LENGTH / 2 - 64, TERM_LENGTH / 2]) {
      harness.peer.data(position, payloadOf(32, 1));
    }
    harness.world.step(1 * MS);
    harness.work(); // gets it, polls the socket, and only then sends
    expect(harness.image.hwmPosition.get()).toBe(TERM_LENGTH / 2);
    expect(harness.counter('FLOW_CONTROL_OVER_RUNS')).toBe(1);
  });

  it('is checked against the last status message that was sent, not scheduled', () => {
    const harness = ReceiverHarness.connected();
    harness.image.state.scheduleStatusMessage({ value: 4096 }, WINDOW_LENGTH);
    const limit = TERM_LENGTH / 2;
    harness.peer.data(limit, payloadOf(32, 1));
    harness.world.step(1 * MS); // arrived, but checked before the image is processed
    harness.work();
    expect(harness.counter('FLOW_CONTROL_OVER_RUNS')).toBe(1);
    harness.peer.data(limit, payloadOf(32, 1));
    harness.run(1 * MS);
    expect(harness.counter('FLOW_CONTROL_OVER_RUNS')).toBe(1);
    expect(harness.image.hwmPosition.get()).toBe(limit + 64);
  });

  it('before the last status message is an under-run, which shows that its transport is active', () => {
    const harness = ReceiverHarness.connected();
    harness.image.state.scheduleStatusMessage({ value: WINDOW_LENGTH + 4096 }, WINDOW_LENGTH);
    harness.run(1 * MS);
    const { lastPacketTimeNs } = harness.image.state;
    harness.peer.data(4064, payloadOf(32, 1));
    harness.run(210 * MS);
    expect(harness.counter('FLOW_CONTROL_UNDER_RUNS')).toBe(1);
    expect(harness.image.state.activeTransportCount).toBe(0);
    harness.peer.data(4096, payloadOf(32, 1));
    harness.run(210 * MS);
    expect(harness.counter('FLOW_CONTROL_UNDER_RUNS')).toBe(2);
    expect(harness.image.state.activeTransportCount).toBe(1);
    expect(harness.image.state.lastPacketTimeNs).toBe(lastPacketTimeNs);
    expect(harness.image.hwmPosition.get()).toBe(0);
    expect(termAt(harness.image.log, 0).getInt32(4096)).toBe(0);
  });
});

describe('heartbeats', () => {
  it('raise the high-water mark, so that loss at the end is detected', () => {
    const harness = ReceiverHarness.connected();
    harness.peer.heartbeat(1024);
    harness.run(1 * MS);
    expect(harness.image.hwmPosition.get()).toBe(1024);
    expect(harness.counter('HEARTBEATS_RECEIVED')).toBe(1);
    harness.peer.heartbeat(512);
    harness.run(1 * MS);
    expect(harness.image.hwmPosition.get()).toBe(1024);
    expect(harness.counter('HEARTBEATS_RECEIVED')).toBe(2);
  });

  it('more than a term behind are under-runs', () => {
    const harness = ReceiverHarness.connected();
    harness.image.state.scheduleStatusMessage({ value: TERM_LENGTH + 64 }, WINDOW_LENGTH);
    harness.run(1 * MS);
    harness.peer.heartbeat(32);
    harness.peer.heartbeat(64);
    harness.run(1 * MS);
    expect(harness.counter('FLOW_CONTROL_UNDER_RUNS')).toBe(1);
    expect(harness.counter('HEARTBEATS_RECEIVED')).toBe(1);
  });

  it('with the end-of-stream flag end the stream', () => {
    const harness = ReceiverHarness.connected();
    harness.peer.data(0, payloadOf(32, 1));
    harness.peer.heartbeat(64, { flags: EOS });
    harness.run(1 * MS);
    const { state, log } = harness.image;
    expect(state.isEndOfStream).toBe(true);
    expect(endOfStreamPosition(log.metadata)).toBe(64);
    expect(state.isRevoked).toBe(false);
    expect(isPublicationRevoked(log.metadata)).toBe(false);
  });

  it('with the revoked flag end the stream immediately', () => {
    const harness = ReceiverHarness.connected();
    harness.peer.heartbeat(0, { flags: REVOKED });
    harness.peer.heartbeat(0, { flags: REVOKED });
    harness.run(1 * MS);
    expect(harness.image.state.isRevoked).toBe(true);
    expect(isPublicationRevoked(harness.image.log.metadata)).toBe(true);
    expect(harness.counter('PUBLICATION_IMAGES_REVOKED')).toBe(1);
    harness.peer.take();
    harness.image.state.scheduleLoss(INITIAL_TERM_ID, 0, 64);
    harness.run(1 * MS);
    expect(harness.peer.take(FrameType.NAK)).toEqual([]);
  });

  it('without that flag leave the end unknown', () => {
    const harness = ReceiverHarness.connected();
    harness.peer.heartbeat(64);
    harness.run(1 * MS);
    expect(harness.image.state.isEndOfStream).toBe(false);
    expect(endOfStreamPosition(harness.image.log.metadata)).toBe(INT64_MAX_AS_NUMBER);
  });
});

function withInt32(bytes: Uint8Array, offset: number, value: number): Uint8Array {
  new DataView(bytes.buffer).setInt32(offset, value, true);
  return bytes;
}

function withType(bytes: Uint8Array, type: number): Uint8Array {
  new DataView(bytes.buffer).setUint16(6, type, true);
  return bytes;
}

function withByte(bytes: Uint8Array, offset: number, value: number): Uint8Array {
  bytes[offset] = value;
  return bytes;
}

describe('datagrams that arrive joined', () => {
  const frameAt = (index: number): Uint8Array => dataFrame(64 * index, payloadOf(32, index + 1));
  const changed = (frame: Uint8Array, offset: number): Uint8Array => frame.with(offset, (frame[offset] as number) ^ 1);

  /** Each inner list arrives together. */
  function outcomeOf(maxBatchSize: number, bursts: readonly (readonly Uint8Array[])[]) {
    const harness = ReceiverHarness.connected();
    harness.world.network.maxBatchSize = maxBatchSize;
    for (const burst of bursts) {
      for (const frame of burst) {
        harness.peer.send(frame);
      }
      harness.run(1 * MS);
    }
    const invalidCount = harness.counter('INVALID_PACKETS');
    return { log: logBytes(harness.image, 0, 512), highest: harness.image.hwmPosition.get(), invalidCount };
  }

  it.each<[string, Uint8Array[][]]>([
    ['in their order', [[0, 1, 2, 3].map(frameAt)]],
    ['around a gap', [[0, 1, 3, 4].map(frameAt)]],
    ['again, with a new one at the end', [[0, 1].map(frameAt), [0, 1, 2].map(frameAt)]],
    ['with another version', [[frameAt(0), changed(frameAt(1), 4), frameAt(2)]]],
    ['with another session', [[frameAt(0), changed(frameAt(1), 12), frameAt(2)]]],
    ['with another stream', [[frameAt(0), changed(frameAt(1), 16), frameAt(2)]]],
    ['with a wrong length', [[frameAt(0), changed(frameAt(1), 1), frameAt(2)]]],
  ])('have the effect of single ones: %s', (_, bursts) => {
    expect(outcomeOf(8, bursts)).toEqual(outcomeOf(1, bursts));
  });
});

it('a packet that starts before the last status message is not written, even if it ends after it', () => {
  const harness = ReceiverHarness.connected();
  harness.image.state.scheduleStatusMessage({ value: 4096 }, WINDOW_LENGTH);
  harness.run(1 * MS);
  harness.peer.data(4064, payloadOf(32, 1));
  harness.run(1 * MS);
  expect(termAt(harness.image.log, 0).getInt32(4064)).toBe(0);
  harness.peer.data(4096, payloadOf(32, 1));
  harness.run(1 * MS);
  expect(termAt(harness.image.log, 0).getInt32(4096)).toBe(64);
});
