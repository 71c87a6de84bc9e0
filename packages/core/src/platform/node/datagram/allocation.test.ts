// SPDX-License-Identifier: Apache-2.0

import { describeUnless, NOT_LINUX } from '../../../../../../tests/support/skips.ts';
import { allocationPerCall } from '../../../testing/allocation.ts';
import { pattern } from '../../conformance/subjects.ts';
import type { SocketAddress } from '../../platform.ts';
import { nativeSockets } from '../native/native-sockets.ts';
import { BatchTransport } from './batch-transport.ts';

const LOOPBACK: SocketAddress = { family: 'IPv4', address: '127.0.0.1', port: 0 };
const RUN = Int32Array.of(100, 100, 100, 60);
const RUN_LENGTH = 360;

const onLinux = describeUnless(
  NOT_LINUX ?? (nativeSockets() instanceof Error ? 'the test needs native sockets' : undefined),
);

onLinux('sending and receiving', () => {
  it.each(['batch', 'offload'] as const)('allocate nothing (%s)', (kind) => {
    const transport = new BatchTransport(kind);
    const receiver = transport.open({ bind: LOOPBACK, isBulkReceiver: true });
    const target = receiver.localAddress ?? LOOPBACK;
    const sender = transport.open({ bind: LOOPBACK });
    const source = pattern(RUN_LENGTH);
    let received = 0;
    const handler = (_bytes: Uint8Array, _offset: number, length: number, _address: string, port: number): void => {
      received = (received + length + port) & 0xffff; // larger numbers would be allocated
    };
    const exchange = (): void => {
      sender.sendBatch(source, 0, RUN, RUN.length, target);
      sender.send(source, 0, 100, target);
      while (receiver.poll(handler, 0, 4) > 0) {}
    };
    expect(allocationPerCall(exchange, 20_000)).toBeLessThan(8);
    expect(received).toBeGreaterThan(0);
    sender.close();
    receiver.close();
  });
});
