// SPDX-License-Identifier: Apache-2.0

import { NS_PER_MS } from '@aeron/core/internal';
import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../../tests/support/seed.ts';
import { CallerAccount, FairScheduler, SessionAccount } from './fair-scheduler.ts';

const AHEAD_MS = 100;
const RUN_MS = 20_000;
/** A pass over hundreds of sessions takes this long on a busy machine. */
const PASS_MS = 10;
const SEEDS = [1, 2, 3];

/** A session that sends its next call when the last one is done. */
class Client extends SessionAccount {
  costMs = 1;
  /** The estimated cost of the next call. */
  priceMs = 0;
  /** The service pauses for this long within the next call. */
  pauseMs = 0;
  sentAtMs = 0;
  maxWaitMs = 0;
  usedMs = 0;
}

function clientsOf(count: number, callerCount: number): Client[] {
  const callers = Array.from({ length: callerCount }, () => new CallerAccount());
  return Array.from({ length: count }, (_, index) => new Client(callers[index % callerCount] as CallerAccount));
}

/** The part of the run that the service has spent on these clients. */
function shareOf(clients: readonly Client[]): number {
  return clients.reduce((sum, { usedMs }) => sum + usedMs, 0) / RUN_MS;
}

/** Lets the clients overload a service. @param onDone is called before a client sends its next call. */
function overload(clients: readonly Client[], random: SeededRandom, onDone?: (client: Client) => void): void {
  const scheduler = new FairScheduler(AHEAD_MS * NS_PER_MS);
  const log: Client[] = [];
  let doneCount = 0;
  for (let nowMs = 0; nowMs < RUN_MS;) {
    scheduler.beginPass(nowMs * NS_PER_MS);
    for (const client of random.shuffle(clients.filter(({ inFlightCount }) => inFlightCount === 0))) {
      const load = { callCount: 1, estimatedNs: client.priceMs * NS_PER_MS, length: 0 };
      client.maxWaitMs = Math.max(client.maxWaitMs, nowMs - client.sentAtMs);
      if (scheduler.mayAdmit(client, load)) {
        scheduler.onAdmitted(client, load, 'log', log.push(client));
      }
    }
    const nextPassMs = nowMs + PASS_MS;
    while (nowMs < nextPassMs && doneCount < log.length) {
      const client = log[doneCount++] as Client;
      const durationMs = client.costMs + client.pauseMs;
      nowMs += durationMs;
      scheduler.onCost(client, durationMs * NS_PER_MS);
      Object.assign(client, { usedMs: client.usedMs + durationMs, sentAtMs: nowMs, priceMs: 0, pauseMs: 0 });
      onDone?.(client);
    }
    nowMs = Math.max(nowMs, nextPassMs);
    scheduler.onDone(doneCount, 0);
  }
}

describe.each([1, 2, 20, 200])('200 busy sessions of %d callers', (callerCount) => {
  it('keep the service busy', () => {
    const clients = clientsOf(200, callerCount);
    overload(clients, new SeededRandom(seedOf(1)));
    expect(shareOf(clients)).toBeGreaterThan(0.95);
  });

  it.each(SEEDS)(
    'all wait less than the timeout of a client, despite pauses and wrong cost estimates: seed=%d',
    (seed) => {
      const random = new SeededRandom(seedOf(seed));
      const clients = clientsOf(200, callerCount);
      overload(clients, random, (client) => {
        if (random.chance(0.001)) {
          client[random.pick(['pauseMs', 'priceMs'] as const)] = random.nextBetween(20, 150);
        }
      });
      expect(Math.max(...clients.map(({ maxWaitMs }) => maxWaitMs))).toBeLessThan(5000);
    },
  );
});

it.each([1, 200])('gives costly calls at most a quarter of the time beyond their share: callers=%d', (callerCount) => {
  const clients = clientsOf(200, callerCount);
  const costly = clients.slice(0, 10);
  for (const client of costly) {
    client.costMs = 200;
  }
  overload(clients, new SeededRandom(seedOf(1)));
  // Admission learns that a session is costly only from its first call, so that call does not count.
  const usedMs = costly.reduce((sum, client) => sum + client.usedMs - client.costMs, 0);
  expect(usedMs / RUN_MS).toBeLessThan(0.25 + costly.length / clients.length);
});

it('gives a caller no more time because its many sessions wait for long', () => {
  const many = clientsOf(100, 1);
  for (const client of many) {
    client.costMs = 10;
  }
  const others = clientsOf(190, 19);
  overload([...many, ...others], new SeededRandom(seedOf(1)));
  expect(shareOf(many)).toBeLessThan(1.2 / 20);
});

it('does not fill the capacity with the slack of a caller with many sessions', () => {
  const light = new Client(new CallerAccount());
  overload([...clientsOf(250, 1), light], new SeededRandom(seedOf(1)));
  const meanLatencyMs = RUN_MS / (light.usedMs / light.costMs);
  expect(meanLatencyMs).toBeLessThan(AHEAD_MS / 2);
});

it.each([
  [300, 1],
  [300, 3],
  [1000, 1],
])('%d costly sessions of %d callers do not use up the aging of another caller', (count, callerCount) => {
  const many = clientsOf(count, callerCount);
  for (const client of many) {
    client.costMs = 100;
    client.priceMs = 100;
  }
  const fleet = clientsOf(100, 1);
  const mixed = fleet[0] as Client;
  overload([...many, ...fleet], new SeededRandom(seedOf(1)), (client) => {
    if (client === mixed) {
      client.costMs = client.costMs === 1 ? 100 : 1;
    }
  });
  expect(Math.max(...fleet.map(({ maxWaitMs }) => maxWaitMs))).toBeLessThan(4000);
});

describe('a throttled session with cheap calls', () => {
  const call = { callCount: 1, estimatedNs: 0, length: 0 };

  /** @returns how many calls one pass admits, after a pass in which `others` waited too. */
  function admittedInOnePass(others: readonly Client[]): number {
    const scheduler = new FairScheduler(AHEAD_MS * NS_PER_MS);
    const client = new Client(new CallerAccount());
    scheduler.onAdmitted(client, call, 'log', 1);
    scheduler.onCost(client, NS_PER_MS / 2);
    scheduler.onDone(1, 0);
    for (const session of [client, ...others]) {
      scheduler.throttle(session);
    }
    scheduler.beginPass(0);
    while (scheduler.mayAdmit(client, call)) {
      scheduler.onAdmitted(client, call, 'log', 2 + client.inFlightCount);
    }
    return client.inFlightCount;
  }

  it('fills its window in one pass if it waits alone', () => {
    expect(admittedInOnePass([])).toBe(16);
  });

  it('gets only its slack if another session waits', () => {
    expect(admittedInOnePass(clientsOf(1, 1))).toBeLessThanOrEqual(4);
  });
});
