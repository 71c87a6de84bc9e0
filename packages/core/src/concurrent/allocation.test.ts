// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from '../buffer/atomic-buffer.ts';
import { allocationPerCall } from '../testing/allocation.ts';
import { BROADCAST_TRAILER_LENGTH } from './broadcast-descriptor.ts';
import { BroadcastReceiver } from './broadcast-receiver.ts';
import { BroadcastTransmitter } from './broadcast-transmitter.ts';
import { CopyBroadcastReceiver } from './copy-broadcast-receiver.ts';
import { ManyToOneRingBuffer } from './many-to-one-ring-buffer.ts';
import { RING_BUFFER_TRAILER_LENGTH } from './ring-buffer-descriptor.ts';

const CALLS = 200_000;
const source = AtomicBuffer.allocate(32);
const onMessage = (): void => {};

it('a broadcast allocates nothing per message', () => {
  const memory = AtomicBuffer.allocate(1024 + BROADCAST_TRAILER_LENGTH);
  const receiver = new CopyBroadcastReceiver(new BroadcastReceiver(memory));
  const transmitter = new BroadcastTransmitter(memory);
  const exchange = (): void => {
    transmitter.transmit(1, source, 0, 32);
    receiver.receive(onMessage);
  };
  expect(allocationPerCall(exchange, CALLS)).toBeLessThan(1);
});

// Agents poll their rings in each duty cycle. The rare commands are JSON, which allocates anyway.
it('a poll of an empty ring allocates nothing', () => {
  const ring = new ManyToOneRingBuffer(new AtomicBuffer(new SharedArrayBuffer(256 + RING_BUFFER_TRAILER_LENGTH)));
  ring.write(1, source, 0, 32);
  expect(allocationPerCall(() => void ring.read(onMessage, 10), CALLS)).toBeLessThan(1);
});
