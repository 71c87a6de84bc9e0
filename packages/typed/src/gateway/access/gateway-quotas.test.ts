// SPDX-License-Identifier: Apache-2.0
import { GatewayQuotas, OpenRate } from './gateway-quotas.ts';
import { networkOf } from './sockets.ts';

it('each caller leaves room for the next', () => {
  const quotas = new GatewayQuotas('limit', 16);
  quotas.add('a', 12);
  expect(() => quotas.add('a', 1)).toThrow('caller=a held=12 limit=16');
  quotas.add('b', 3);
  expect(() => quotas.add('b', 1)).toThrow('LIMIT_REACHED');
  quotas.add('a', -12);
  quotas.add('b', 9);
});

it('a caller opens a burst of sessions, and then only some in each second', () => {
  const rate = new OpenRate(1000);
  for (const length of [1000, 200]) {
    Array.from({ length }, () => rate.count('a'));
    expect(() => rate.count('a')).toThrow('too often');
    rate.count('b');
    rate.onSecond();
  }
});

it('the addresses of one IPv6 network count as one', () => {
  const addresses = ['2001:db8::1', '2001:db8::2:2', '2001:db8:0:1::1', '::ffff:10.0.0.1', '::ffff:10.0.0.2'];
  expect(new Set(addresses.map(networkOf)).size).toBe(4);
});
