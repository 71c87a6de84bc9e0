// SPDX-License-Identifier: Apache-2.0
/**
 * Evaluates what `aeron-stat --explain` and `aeron-view` report about a stream. Each seed draws a stream and the paces
 * of its two ends. The findings of each driver alone, and of both together, must be true, and must name a responsible
 * subscriber.
 */

import { BACK_PRESSURED } from '@aeron/client';
import { SeededRandom } from '@aeron/core/internal-testing';
import { DriverObserver } from '@aeron/driver/observe/driver-observer';
import { MIN_REPORTED_DURATION_MS } from '@aeron/driver/observe/driver-state';
import { explain } from '@aeron/driver/observe/explain';
import { seedOf } from '../../support/seed.ts';
import { DIRECTORY, UdpWorld } from './udp-world.ts';

const SEED_COUNT = process.env['AERON_TEST_ALL_VARIANTS'] === 'true' ? 120 : 12;
const SAMPLE_INTERVAL_MS = 500;
const SAMPLE_COUNT = 7;
const TICK_MS = 20;
const MESSAGE = new Uint8Array(992);
const READERS = ['quick', 'slow', 'stopped'] as const;
/** A publisher that trickles has first filled two thirds of its window. */
const PUBLISHERS = ['floods', 'trickles'] as const;

interface Truth {
  readonly reader: (typeof READERS)[number];
  readonly wasBackPressured: boolean;
  /** Within the last `MIN_REPORTED_DURATION_MS`, which is the time that a finding speaks about. */
  readonly hasPublished: boolean;
}

/** When each finding is true. Any other finding is false in these runs. */
const CONDITIONS: Readonly<Record<string, (truth: Truth) => boolean>> = {
  SUBSCRIBER_BLOCKING: ({ reader, hasPublished }) => reader === 'stopped' && !hasPublished,
  SUBSCRIBER_STALLED: ({ reader }) => reader === 'stopped',
  SUBSCRIBER_SLOW: ({ reader, wasBackPressured }) => reader === 'slow' && wasBackPressured,
  RECEIVER_WINDOW_FULL: ({ reader }) => reader !== 'quick',
  SENDER_BLOCKED: ({ reader, hasPublished }) => reader === 'stopped' && !hasPublished,
  SENDER_LIMITED: ({ wasBackPressured }) => wasBackPressured,
};

it.each(Array.from({ length: SEED_COUNT }, (_, index) => seedOf(index + 1)))(
  'reports correct findings: seed %i',
  async (seed) => {
    const random = new SeededRandom(seed);
    const reader = READERS[seed % READERS.length] ?? 'quick';
    const publisher = PUBLISHERS[seed % PUBLISHERS.length];
    const termLength = random.pick([64, 256, 1024]) * 1024;
    const world = new UdpWorld(seed);
    const options = { initialWindowLength: random.pick(['16k', '64k', '128k']), timerIntervalNs: '1s' };
    const sending = await world.node('a', options);
    const receiving = random.chance(0.25) ? sending : await world.node('b', options);
    const udp = `aeron:udp?endpoint=10.0.0.2:40001|${random.pick(['', '', 'cc=cubic|', 'rcv-wnd=32k|'])}`;
    const channel = `${receiving === sending ? 'aeron:ipc?' : udp}term-length=${termLength}`;
    const subscription = world.addSubscription(receiving, channel);
    const publication = world.addExclusivePublication(sending, channel);
    world.until('the connection', () => publication.availableWindow > 0 && subscription.isConnected);
    const slowCount = random.pick([1, 4]);
    let wasBackPressured = false;
    const run = (durationMs: number): void => {
      for (let timeMs = 0; timeMs < durationMs; timeMs += TICK_MS) {
        const count = publisher === 'floods' ? 30 : 0;
        for (let i = 0; i < count; i++) {
          wasBackPressured = publication.offer(MESSAGE) === BACK_PRESSURED || wasBackPressured;
        }
        subscription.poll(() => undefined, reader === 'slow' ? slowCount : 0);
        world.elapse(TICK_MS, () => reader === 'quick' && subscription.poll(() => undefined, 100));
      }
      publication.offer('x');
    };
    while (publication.position < termLength / 3) {
      publication.offer(MESSAGE);
    }
    run(1000);

    wasBackPressured = false;
    const positions: number[] = [];
    const observers = world.nodes.map(({ host }) => new DriverObserver(world.world.platform(host), host, DIRECTORY));
    let drivers = observers.map((observer) => observer.sample([]));
    for (let i = 1; i < SAMPLE_COUNT; i++) {
      positions.push(publication.position);
      run(SAMPLE_INTERVAL_MS);
      drivers = observers.map((observer) => observer.sample([]));
    }
    const truth = {
      reader,
      wasBackPressured,
      hasPublished: publication.position !== positions.at(-MIN_REPORTED_DURATION_MS / SAMPLE_INTERVAL_MS),
    };
    const views = { publisher: drivers.slice(0, 1), subscriber: drivers.slice(-1), both: drivers };
    for (const [view, seen] of Object.entries(views)) {
      const findings = explain(seen).filter(({ flowKey }) => flowKey !== undefined);
      const fixture = `view=${view} reader=${reader} publisher=${publisher} channel=${channel}`;
      expect({ scene: fixture, untrue: findings.filter(({ code }) => !CONDITIONS[code]?.(truth)) }).toEqual({
        scene: fixture,
        untrue: [],
      });
      if (reader !== 'quick' && publisher === 'floods') {
        const isSeen = view !== 'publisher' || receiving === sending;
        expect(`${fixture} ${findings[0]?.text} ${findings[0]?.advice}`).toMatch(
          isSeen ? /The subscriber of stream 1001 / : /receiving driver is not visible to this tool/,
        );
      }
    }
  },
);
