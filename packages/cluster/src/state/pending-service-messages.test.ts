// SPDX-License-Identifier: Apache-2.0

import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../tests/support/seed.ts';
import { PendingServiceMessages, serviceIdOf } from './pending-service-messages.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder();
const text = (value: string): Uint8Array => encoder.encode(value);

describe('pending service messages', () => {
  it('have ids that name the service', () => {
    const messages = new PendingServiceMessages(3);
    messages.enqueue(text('a'));
    const ids: bigint[] = [];
    messages.append(({ clusterSessionId }) => ids.push(clusterSessionId));
    expect(ids).toEqual([BigInt.asIntN(64, (1n << 63n) | (3n << 56n)) + 1n]);
    expect(ids.map(serviceIdOf)).toEqual([3]);
  });

  it('reach the log once and in order, whoever leads and however slow the services are', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const random = new SeededRandom(seedOf(seed));
      const members = [0, 1, 2].map(() => ({ messages: new PendingServiceMessages(1), sent: 0, read: 0 }));
      const log: { id: bigint; text: string }[] = [];
      let committed = 0;
      let leader = members[0];
      for (let step = 0; step < 200; step++) {
        const member = random.pick(members);
        if (random.chance(0.4) && member.sent < 50) {
          member.messages.enqueue(text(String(member.sent++)));
        }
        leader?.messages.append(({ clusterSessionId, payload }) =>
          random.chance(0.2) ? undefined : log.push({ id: clusterSessionId, text: decoder.decode(payload) }),
        );
        committed = random.nextBetween(committed, log.length);
        leader?.messages.onCommit(committed);
        for (const follower of members.filter((each) => each !== leader)) {
          for (; follower.read < committed; follower.read++) {
            follower.messages.onLogged(log[follower.read]?.id ?? 0n);
          }
        }
        if (random.chance(0.05)) {
          leader?.messages.rollBack(committed);
          log.length = committed;
          for (const each of members) {
            each.read = committed;
          }
          leader = random.pick(members);
        }
      }
      expect(log.map((entry) => entry.text)).toEqual(log.map((_, index) => String(index)));
      expect(log.length).toBeGreaterThan(0);
    }
  });

  it('report how many messages a service has not sent that others did', () => {
    const messages = new PendingServiceMessages(0);
    messages.enqueue(text('a'));
    const first = BigInt.asIntN(64, 1n << 63n) + 1n;
    messages.onLogged(first);
    expect(messages.missingCount).toBe(0);
    messages.onLogged(first + 2n);
    expect(messages.missingCount).toBe(2);
  });

  it('continue from a snapshot, and reject one with a gap', () => {
    const messages = new PendingServiceMessages(0);
    for (const value of ['a', 'b', 'c']) {
      messages.enqueue(text(value));
    }
    messages.onLogged(BigInt.asIntN(64, 1n << 63n) + 1n);
    const state = messages.snapshot();
    const copy = new PendingServiceMessages(0);
    copy.load(state);
    expect(copy.snapshot()).toEqual(state);
    expect(() => copy.load({ ...state, messages: state.messages.slice(1) })).toThrow(
      expect.objectContaining({
        code: 'SNAPSHOT_UNUSABLE',
        message: expect.stringContaining('pending service messages are missing'),
      }),
    );
  });
});
