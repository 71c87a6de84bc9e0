// SPDX-License-Identifier: Apache-2.0

import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../tests/support/seed.ts';
import type { Expiry } from './cluster-timers.ts';
import { ClusterTimers } from './cluster-timers.ts';
import { TIMER_POLL_LIMIT, type Timer, TimerHeap } from './timer-heap.ts';

describe('timers in a heap', () => {
  it('expire like a sorted list of timers, whatever is scheduled, moved and cancelled', () => {
    const problems: string[] = [];
    for (let seed = 1; seed <= 20; seed++) {
      const random = new SeededRandom(seedOf(seed));
      const service = new TimerHeap();
      const expected = new Map<bigint, bigint>();
      let now = random.pick([0, 1_700_000_000_000]);
      const expire = ({ correlationId, deadline }: Timer): boolean => {
        const isOvertaking = [...expected.values()].some((other) => other < deadline);
        if (isOvertaking || deadline > now || deadline !== expected.get(correlationId)) {
          problems.push(`seed=${seed} now=${now} correlationId=${correlationId} expired at deadline=${deadline}`);
        }
        return expected.delete(correlationId);
      };
      for (let step = 0; step < 200; step++) {
        const correlationId = BigInt(random.nextInt(30)) - 10n;
        if (random.chance(0.5)) {
          const deadline = BigInt(now + random.nextBetween(-50, 500));
          service.schedule({ correlationId, deadline });
          expected.set(correlationId, deadline);
        } else if (random.chance(0.3) && service.cancel(correlationId) !== expected.delete(correlationId)) {
          problems.push(`seed=${seed} now=${now} correlationId=${correlationId} cancelled wrongly`);
        }
        if ([...expected.values()].some((deadline) => deadline < service.earliestDeadline)) {
          problems.push(`seed=${seed} now=${now} a timer is due before earliestDeadline=${service.earliestDeadline}`);
        }
        now += random.pick([0, 1, 7, 300]);
        while (service.poll(now, expire) > 0) {
          // until nothing is due
        }
        const isLate = [...expected.values()].some((deadline) => deadline <= now);
        if (isLate || service.size !== expected.size || service.earliestDeadline <= now) {
          problems.push(`seed=${seed} now=${now} size=${service.size} expected=${expected.size} isLate=${isLate}`);
        }
      }
    }
    expect(problems).toEqual([]);
  });

  it('keep a timer whose handler rejects it, and deliver a limited number per poll', () => {
    const service = new TimerHeap();
    for (let id = 0; id < 2 * TIMER_POLL_LIMIT; id++) {
      service.schedule({ correlationId: BigInt(id), deadline: 5n });
    }
    expect(service.poll(100, () => false)).toBe(0);
    expect(service.poll(100, () => true)).toBe(TIMER_POLL_LIMIT);
    expect(service.size).toBe(TIMER_POLL_LIMIT);
  });

  it('take deadlines that use all 64 bits', () => {
    const service = new TimerHeap();
    service.schedule({ correlationId: 1n, deadline: (1n << 63n) - 1n });
    service.schedule({ correlationId: 2n, deadline: -(1n << 63n) });
    const expired: bigint[] = [];
    service.poll(1_000_000, ({ correlationId }) => expired.push(correlationId) > 0);
    expect(expired).toEqual([2n]);
  });
});

describe('timers and the log', () => {
  const timer = (correlationId: bigint, deadline: bigint): Timer => ({ correlationId, deadline });

  it('restore a timer if its entry was not committed', () => {
    const timers = new ClusterTimers();
    timers.schedule(timer(1n, 10n));
    timers.schedule(timer(2n, 20n));
    let position = 0;
    expect(timers.poll(30, () => (position += 32))).toBe(2);
    expect(timers.snapshot()).toEqual([]);
    timers.rollBack(32);
    expect(timers.snapshot()).toEqual([timer(2n, 20n)]);
  });

  it('leave a timer alone that was scheduled again or cancelled before the entry was lost', () => {
    const timers = new ClusterTimers();
    timers.schedule(timer(1n, 10n));
    timers.schedule(timer(2n, 10n));
    timers.poll(30, () => 32);
    timers.schedule(timer(1n, 99n));
    timers.cancel(2n);
    timers.rollBack(0);
    expect(timers.snapshot()).toEqual([timer(1n, 99n)]);
  });

  it('skip a timer that has expired in the log before the slower service scheduled it', () => {
    const timers = new ClusterTimers();
    timers.onTimerEvent({ correlationId: 7n, logPosition: 64, timestamp: 10 });
    timers.schedule(timer(7n, 10n));
    expect(timers.snapshot()).toEqual([]);
    timers.schedule(timer(7n, 20n));
    expect(timers.snapshot()).toEqual([timer(7n, 20n)]);
  });

  it('are the same on a leader and on followers, however far their services are behind', () => {
    for (let seed = 1; seed <= 200; seed++) {
      const random = new SeededRandom(seedOf(seed));
      // Each entry makes the service schedule or cancel a timer. Its position is its index plus one.
      const log: { expiry?: Expiry; request: Timer; cancels: boolean }[] = [];
      const append = (now: number, expiry?: Expiry): number =>
        log.push({
          ...(expiry && { expiry }),
          request: timer(BigInt(random.nextInt(3)), BigInt(now + random.nextBetween(-2, 6))),
          cancels: random.chance(0.2),
        });
      const member = () => {
        const timers = new ClusterTimers();
        let position = 0;
        timers.expiries.onServicePosition(0, 0);
        const applyUpTo = (limit: number): void => {
          for (const { cancels, request } of log.slice(position, limit)) {
            timers.expiries.onServicePosition(0, ++position);
            if (cancels) {
              timers.cancel(request.correlationId);
            } else {
              timers.scheduleAt(request, position);
            }
          }
        };
        return { timers, applyUpTo };
      };
      const leader = member();
      let commitPosition = 0;
      for (let now = 0; now < 30; now++) {
        append(now);
        leader.timers.poll(now, (correlationId) =>
          append(now, { correlationId, logPosition: log.length + 1, timestamp: now }),
        );
        commitPosition = random.nextBetween(commitPosition, log.length);
        leader.timers.onCommit(random.nextBetween(0, commitPosition));
        leader.applyUpTo(random.nextBetween(0, commitPosition));
      }
      leader.timers.rollBack(commitPosition);
      leader.applyUpTo(commitPosition);
      for (const lag of [0, 3, 1000]) {
        const follower = member();
        for (const [index, { expiry }] of log.slice(0, commitPosition).entries()) {
          follower.applyUpTo(Math.max(0, index - lag));
          if (expiry !== undefined) {
            follower.timers.onTimerEvent(expiry);
          }
        }
        follower.applyUpTo(commitPosition);
        expect([seed, follower.timers.snapshot(), follower.timers.expiries.size]).toEqual([
          seed,
          leader.timers.snapshot(),
          0,
        ]);
      }
    }
  });

  it('have the same snapshot whatever the order in which they were scheduled', () => {
    const all = [timer(3n, 5n), timer(1n, 9n), timer(2n, 5n), timer(4n, 1n)];
    const snapshots = [all, all.toReversed()].map((inOrder) => {
      const timers = new ClusterTimers();
      for (const each of inOrder) {
        timers.schedule(each);
      }
      return timers.snapshot();
    });
    expect(snapshots[0]).toEqual([timer(4n, 1n), timer(2n, 5n), timer(3n, 5n), timer(1n, 9n)]);
    expect(snapshots[1]).toEqual(snapshots[0]);
  });
});

it('the position of the services is that of the slowest', () => {
  const { expiries } = new ClusterTimers(2);
  expiries.onServicePosition(0, 128);
  expiries.onServicePosition(1, 64);
  expect(expiries.servicePosition).toBe(64);
});
