// SPDX-License-Identifier: Apache-2.0
import { type PeerQuotaBounds, PeerQuotas, quotaBoundsOf } from './peer-quotas.ts';

function setUp(bounds: PeerQuotaBounds) {
  const counter = { count: 0, increment: () => counter.count++ };
  return { counter, quotas: new PeerQuotas('SESSIONS', counter, bounds) };
}

it('rejects one identity at its limit, and all at the total, until something is released', () => {
  const { quotas, counter } = setUp({ perPeer: 2, allPeers: 3 });
  expect(quotas.tryAcquire('client:a', 2)).toBeUndefined();
  expect(String(quotas.tryAcquire('client:a'))).toContain('reached for one peer: limit=2 identity=client:a');
  expect(quotas.tryAcquire('client:b')).toBeUndefined();
  expect(String(quotas.tryAcquire('client:b'))).toMatch(/reached for all peers: limit=3 .*aeron.cluster.max.sessions/);
  quotas.release('client:a');
  expect(quotas.tryAcquire('client:b')).toBeUndefined();
  expect([quotas.usedBy('client:a'), quotas.usedBy('client:b'), quotas.total, counter.count]).toEqual([1, 2, 3, 2]);
});

it.each(['member:node0', 'local:7'])('does not limit %s', (identity) => {
  expect(setUp({ perPeer: 1, allPeers: 1 }).quotas.tryAcquire(identity, 5)).toBeUndefined();
});

it('leaves a tenth of the slots to others, except on the loopback interface without a setting', () => {
  const takesAll = (identity: string, each?: number): boolean =>
    setUp(quotaBoundsOf(100, each)).quotas.tryAcquire(identity, 91) === undefined;
  expect([takesAll('address:10.0.0.7'), takesAll('address:127.0.0.1'), takesAll('address:127.0.0.1', 90)]).toEqual([
    false,
    true,
    false,
  ]);
});
