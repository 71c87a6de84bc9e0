// SPDX-License-Identifier: Apache-2.0
import { PeerQuotas } from '@aeron/codecs/internal';
import { ControlledAction } from '../subscription/handlers.ts';
import type { Image } from '../subscription/image.ts';
import { PeerReader } from './peer-reader.ts';

const LIMIT = 10;

/** Stands for an image with this many waiting fragments. */
function image(identity: string, waitingCount: number) {
  const self = {
    identity,
    waitingCount,
    readCount: 0,
    pollCount: 0,
    pollBatched: (_handler: unknown, limit: number): number => {
      const count = Math.min(limit, self.waitingCount);
      self.pollCount++;
      self.waitingCount -= count;
      self.readCount += count;
      return count;
    },
  };
  return self;
}

function pollerOf(images: readonly ReturnType<typeof image>[]) {
  const quotas = new PeerQuotas('INGRESS_ASSEMBLY', { increment: () => undefined });
  const reader = new PeerReader(
    () => ControlledAction.CONTINUE,
    quotas,
    () => undefined,
  );
  return { reader, poll: (nowNs?: number) => reader.poll({ images: images as unknown as Image[] }, LIMIT, nowNs) };
}

it('a peer with many busy images gets no more than a peer with one, and its images share that equally', () => {
  const many = Array.from({ length: 50 }, () => image('client:many', 1e6));
  const one = image('client:one', 1e6);
  const { poll } = pollerOf([image('client:idle', 0), ...many, one]);
  for (let i = 0; i < 100; i++) {
    poll();
  }
  expect(one.readCount).toBe(50 * LIMIT);
  expect(new Set(many.map(({ readCount }) => readCount))).toEqual(new Set([LIMIT]));
});

it.each([
  ['client:other', 10],
  ['client:many', 100],
])('the empty images of a peer idle only while another peer sends: sender=%s', (identity, pollCount) => {
  const many = Array.from({ length: 200 }, () => image('client:many', 0));
  const sender = image(identity, 0);
  const { poll } = pollerOf([sender, ...many]);
  for (let i = 0; i < 100; i++) {
    sender.waitingCount = 1;
    poll(i * 100_000);
  }
  expect(sender.readCount).toBe(100);
  expect(many[0]?.pollCount).toBeCloseTo(pollCount, -0.5);
  const countBefore = many[0]?.pollCount ?? 0;
  poll(20_000_000);
  poll(20_000_001);
  expect(many[0]?.pollCount).toBe(countBefore + 2);
});
