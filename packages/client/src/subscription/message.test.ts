// SPDX-License-Identifier: Apache-2.0
import { AtomicBuffer } from '@aeron/core';
import { SubscriptionFixture } from '../testing/subscription-fixture.ts';
import type { Message } from './message.ts';

describe.each([
  ['a view', false, 32],
  ['a short copy', true, 32],
  ['a long copy', true, 1000],
])('a message that is %s', (_kind, copy, length) => {
  async function receive(): Promise<Message> {
    const fixture = new SubscriptionFixture();
    const payload = AtomicBuffer.allocate(length);
    payload.putFloat64(1, 1.08);
    payload.putFloat32(9, 0.5);
    payload.putUint32(13, 2 ** 32 - 2);
    payload.putInt64Unaligned(17, -(2 ** 40) - 1);
    expect([payload.getFloat64(1), payload.getFloat32(9), payload.getUint32(13)]).toEqual([1.08, 0.5, 2 ** 32 - 2]);
    fixture.addImage().log.append({ payload: payload.bytes });
    return (await fixture.subscription.messages({ copy }).next()).value as Message;
  }

  it('reads numbers at any offset', async () => {
    const message = await receive();
    expect([message.getFloat64(1), message.data.readDoubleLE(1), message.getFloat32(9)]).toEqual([1.08, 1.08, 0.5]);
    expect([message.getInt8(13), message.getInt16(13), message.getInt32(13)]).toEqual([-2, -2, -2]);
    expect([message.getUint8(13), message.getUint16(13), message.getUint32(13)]).toEqual([254, 65_534, 2 ** 32 - 2]);
    expect([message.getInt64(17), message.getBigInt64(17)]).toEqual([-(2 ** 40) - 1, -(2n ** 40n) - 1n]);
  });

  it('does not round a 64-bit integer', async () => {
    const message = await receive();
    expect(() => message.getInt64(1)).toThrow('getBigInt64');
  });

  it('reads nothing outside of its payload', async () => {
    const message = await receive();
    expect([message.length, message.data.length, message.getInt32(length - 4)]).toEqual([length, length, 0]);
    for (const offset of [-1, length - 3, Number.NaN]) {
      expect(() => message.getInt32(offset)).toThrow('message access out of bounds');
    }
  });
});
