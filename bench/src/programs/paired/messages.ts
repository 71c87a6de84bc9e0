// SPDX-License-Identifier: Apache-2.0
/** The messages of a slice. */
import type { Size, Slice } from '../../paired/workloads.ts';

export type Send = (message: Buffer) => Promise<unknown> | undefined;

/** Two primes. Stepping by one through the other visits each length once, in no order. */
const MIXED_COUNT = 997;
const MIXED_STEP = 389;
const LAST_FLAG_OFFSET = 4;
/** Reading the clock costs as much as sending a short message. */
const BYTES_PER_CLOCK_READ = 16_384;

/** Mixed lengths are spread evenly on a logarithmic scale from 40 to 3,000 bytes. Their mean is 685. */
export function lengthOf(size: Size, index: number): number {
  return size === 'mixed' ? Math.round(40 * 75 ** (((index * MIXED_STEP) % MIXED_COUNT) / MIXED_COUNT)) : size;
}

/** Sends as fast as `send` allows. The messages are numbered from 0, and the last one has a flag. */
export async function sendSlice(send: Send, { size, durationMs }: Slice): Promise<{ count: number; bytes: number }> {
  const messages = Array.from({ length: size === 'mixed' ? MIXED_COUNT : 1 }, (_, index) =>
    Buffer.alloc(lengthOf(size, index), 'aeron'),
  );
  const endMs = performance.now() + durationMs;
  let [count, bytes, clockReadAt] = [0, 0, 0];
  for (let isLast = false; !isLast;) {
    const message = messages[count % messages.length] as Buffer;
    bytes += message.length;
    if (bytes >= clockReadAt) {
      clockReadAt = bytes + BYTES_PER_CLOCK_READ;
      isLast = performance.now() >= endMs;
    }
    message.writeUInt32LE(count++);
    message[LAST_FLAG_OFFSET] = isLast ? 1 : 0;
    await send(message);
  }
  return { count, bytes };
}

/** @returns a handler that throws if a message is missing or out of order. */
export function sliceReader(onLast: () => void): (message: Buffer) => void {
  let expected = 0;
  return (message) => {
    if (message.readUInt32LE() !== expected++) {
      throw new Error(`a message is missing: expected=${expected - 1} received=${message.readUInt32LE()}`);
    }
    if (message[LAST_FLAG_OFFSET] === 1) {
      expected = 0;
      onLast();
    }
  };
}
