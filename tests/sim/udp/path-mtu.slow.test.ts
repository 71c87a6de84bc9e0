// SPDX-License-Identifier: Apache-2.0
/** Datagrams grow to what the path allows, and shrink with it. Every byte of every message is checked. */
import { FrameType, SystemCounterId } from '@aeron/codecs/internal';
import type { DriverOptions } from '@aeron/driver';
import { KEY_OPTIONS, testKey, writeKeys } from '@aeron/driver/testing/security-harness';
import { Consumer, Producer } from './traffic.ts';
import { type UdpNode, UdpWorld } from './udp-world.ts';

const B = '10.0.0.2';
const C = '10.0.0.3';
const TO_B = `aeron:udp?endpoint=${B}:40001`;
const JUMBO = 8972;
const ETHERNET = 1472;

class Fixture {
  readonly world = new UdpWorld(1);
  readonly network = this.world.world.network;
  readonly consumers: Consumer[] = [];
  /** The longest datagram that the path to an address carries. The path drops longer ones silently. */
  readonly pathLengths = new Map<string, number>();
  /** How many padded datagrams were sent. */
  paddedCount = 0;
  #producer: Producer | undefined;
  #longest = 0;

  constructor() {
    this.network.maxBatchSize = 64;
    this.network.filters.push(({ content, targetAddress }) => {
      this.#longest = Math.max(this.#longest, content[4] === 0 && content[6] === FrameType.RTTM ? 0 : content.length);
      this.paddedCount += content[6] === 0xff && content[7] === 0xff ? 1 : 0;
      return content.length > (this.pathLengths.get(targetAddress) ?? Number.POSITIVE_INFINITY);
    });
  }

  node(host: string, options: DriverOptions = {}): Promise<UdpNode> {
    return this.world.node(host, { publicationTermBufferLength: '1m', ...options });
  }

  subscribe(node: UdpNode, channel: string): void {
    this.consumers.push(new Consumer(this.world.addSubscription(node, channel)));
  }

  publish(node: UdpNode, channel: string) {
    const publication = this.world.addExclusivePublication(node, channel);
    this.#producer = new Producer(publication);
    return publication;
  }

  /** Sends a burst every 20 ms, until all subscribers have everything. @returns the longest datagram, probes aside. */
  transfer(burstCount: number): number {
    const producer = this.#producer as Producer;
    const poll = () => this.consumers.map((consumer) => consumer.poll());
    this.#longest = 0;
    for (let i = 0; i < burstCount; i++) {
      this.world.until('a burst', () => poll().length > 0 && producer.offer(30) > 0);
      this.world.elapse(20, poll);
    }
    this.world.until(
      'delivery',
      () => poll().length > 0 && this.consumers.every(({ next }) => next === producer.count),
    );
    expect(this.world.nodes.flatMap(({ errors }) => errors)).toEqual([]);
    return this.#longest;
  }

  /** Sends as fast as possible, which is above 1 Gbit/s. */
  flood(durationMs: number): void {
    this.world.elapse(durationMs, () => {
      this.#producer?.offer(15);
      for (const consumer of this.consumers) {
        while (consumer.poll() > 0);
      }
    });
  }

  /** @returns the longest datagram once the length has adapted. */
  settledLength(burstCount = 20): number {
    this.transfer(burstCount);
    return this.transfer(5);
  }
}

async function pair(parameters = '', options: DriverOptions = {}) {
  const fixture = new Fixture();
  const [a, b] = [await fixture.node('a', options), await fixture.node('b')];
  fixture.subscribe(b, TO_B);
  fixture.publish(a, TO_B + parameters);
  return { fixture, a, b };
}

/** Whether datagrams hold as many whole frames as fit into `length`. */
function expectFilled(actual: number, length: number): void {
  expect(actual).toBeLessThanOrEqual(length);
  expect(actual).toBeGreaterThan(length - 1408);
}

it('follow a route that shrinks and grows, without a loss', async () => {
  const { fixture, a } = await pair();
  expectFilled(fixture.settledLength(), JUMBO);
  fixture.network.routeLengthMax = ETHERNET;
  expect(fixture.transfer(5)).toBeLessThanOrEqual(ETHERNET);
  fixture.network.routeLengthMax = JUMBO;
  expectFilled(fixture.settledLength(60), JUMBO);
  expect(a.system(SystemCounterId.NAK_MESSAGES_RECEIVED)).toBe(0);
});

it.each([ETHERNET, 8472])('never exceed a path that silently drops datagrams above %i bytes', async (length) => {
  const { fixture, a } = await pair();
  fixture.pathLengths.set(B, length);
  expectFilled(fixture.transfer(30), length);
  expect(a.system(SystemCounterId.NAK_MESSAGES_RECEIVED)).toBe(0);
});

it('fall back when the path starts to drop them, and grow when it stops', async () => {
  const { fixture } = await pair();
  expectFilled(fixture.settledLength(), JUMBO);
  fixture.pathLengths.set(B, ETHERNET);
  // The search gives up a length within 500 ms of a loss, and a burst takes at least 20 ms.
  expect(fixture.settledLength(26)).toBeLessThanOrEqual(ETHERNET);
  fixture.pathLengths.clear();
  expectFilled(fixture.settledLength(60), JUMBO);
});

it('stay long under random loss', async () => {
  const { fixture, a } = await pair();
  fixture.network.setDefaultLink({ lossRate: 0.03, reorderRate: 0.03, duplicateRate: 0.03 });
  expectFilled(fixture.settledLength(50), JUMBO);
  expect(a.system(SystemCounterId.RETRANSMITS_SENT)).toBeGreaterThan(0);
});

it.each([
  ['|mtu=1408', {}, 1408],
  ['|mtu=4096', {}, 4096],
  ['|pmtud=false', {}, 1408],
  ['|pmtud=true', { mtuLength: 1408 }, 1408],
  ['|channel-snd-ts-offset=reserved', {}, 1408],
  ['|term-length=128k', {}, 4096],
  ['|mtu=1408|pmtud=true', {}, JUMBO],
])('with the channel %s and the settings %j have up to %i bytes', async (parameters, options, length) => {
  const { fixture } = await pair(parameters, options);
  expectFilled(fixture.transfer(10), length);
});

it.each(['manual', 'dynamic'])('follow the smallest path of several %s destinations', async (mode) => {
  const fixture = new Fixture();
  const [a, b, c] = [await fixture.node('a'), await fixture.node('b'), await fixture.node('c')];
  const control = '|control=10.0.0.1:40000';
  const publication = fixture.publish(a, `aeron:udp?control-mode=${mode}${control}`);
  const join = (node: UdpNode, address: string): void => {
    const channel = `aeron:udp?endpoint=${address}:40001`;
    fixture.subscribe(node, mode === 'manual' ? channel : channel + control);
    if (mode === 'manual') {
      publication.asyncAddDestination(channel);
    }
  };
  join(b, B);
  expectFilled(fixture.settledLength(), JUMBO);
  fixture.pathLengths.set(C, ETHERNET);
  join(c, C);
  fixture.world.elapse(1500);
  expect(fixture.transfer(30)).toBeLessThanOrEqual(ETHERNET);
  expect(a.system(SystemCounterId.NAK_MESSAGES_RECEIVED)).toBe(0);
});

it('follow the path of a receiver that replaces another at the same destination', async () => {
  const fixture = new Fixture();
  const [a, b] = [await fixture.node('a'), await fixture.node('b')];
  const publication = fixture.publish(a, 'aeron:udp?control-mode=manual');
  fixture.subscribe(await fixture.node('c'), `aeron:udp?endpoint=${C}:40001`);
  const first = fixture.world.addSubscription(b, TO_B);
  fixture.consumers.push(new Consumer(first));
  publication.asyncAddDestination(TO_B);
  publication.asyncAddDestination(`aeron:udp?endpoint=${C}:40001`);
  expectFilled(fixture.settledLength(), JUMBO);
  first.close();
  fixture.consumers.pop();
  fixture.world.elapse(200);
  fixture.pathLengths.set(B, ETHERNET);
  const second = fixture.world.addSubscription(b, TO_B);
  fixture.world.until('the join', () => second.isConnected);
  fixture.consumers.push(new Consumer(second));
  fixture.world.elapse(1);
  expect(fixture.transfer(5)).toBeLessThanOrEqual(ETHERNET);
  expect(a.system(SystemCounterId.NAK_MESSAGES_RECEIVED)).toBe(0);
});

it('reach a receiver that starts late behind a smaller path', async () => {
  const fixture = new Fixture();
  const [a, b, c] = [await fixture.node('a'), await fixture.node('b'), await fixture.node('c')];
  const publication = fixture.publish(a, 'aeron:udp?control-mode=manual');
  fixture.subscribe(b, TO_B);
  publication.asyncAddDestination(TO_B);
  publication.asyncAddDestination(`aeron:udp?endpoint=${C}:40001`);
  fixture.pathLengths.set(C, ETHERNET);
  expectFilled(fixture.settledLength(), JUMBO);
  fixture.subscribe(c, `aeron:udp?endpoint=${C}:40001`);
  expect(fixture.settledLength(70)).toBeLessThanOrEqual(ETHERNET);
});

it('follow the smaller of two paths to one receiver', async () => {
  const fixture = new Fixture();
  const [a, b] = [await fixture.node('a'), await fixture.node('b')];
  const subscription = fixture.world.addSubscription(b, 'aeron:udp?control-mode=manual');
  fixture.consumers.push(new Consumer(subscription));
  const publication = fixture.publish(a, 'aeron:udp?control-mode=manual');
  for (const channel of [TO_B, `aeron:udp?endpoint=${B}:40002`]) {
    subscription.asyncAddDestination(channel);
    publication.asyncAddDestination(channel);
  }
  fixture.network.filters.push(({ content, targetPort }) => targetPort === 40_002 && content.length > ETHERNET);
  expect(fixture.transfer(30)).toBeLessThanOrEqual(ETHERNET);
});

describe('padding', () => {
  it('is used on Ethernet above 1 Gbit/s, and survives loss and reordering', async () => {
    const { fixture, b } = await pair();
    fixture.network.routeLengthMax = ETHERNET;
    fixture.transfer(20);
    expect(fixture.paddedCount).toBe(0);
    fixture.flood(100);
    expect(fixture.paddedCount).toBeGreaterThan(100);
    fixture.network.setDefaultLink({ lossRate: 0.1, reorderRate: 0.1, duplicateRate: 0.1 });
    fixture.flood(10);
    fixture.transfer(5);
    fixture.paddedCount = 0;
    fixture.transfer(10);
    expect([fixture.paddedCount, b.system(SystemCounterId.INVALID_PACKETS)]).toEqual([0, 0]);
  });

  it('is not used if one receiver does not announce it, or a destination is silent', async () => {
    const fixture = new Fixture();
    const [a, b, c] = [await fixture.node('a'), await fixture.node('b'), await fixture.node('c')];
    const toC = `aeron:udp?endpoint=${C}:40001`;
    fixture.network.routeLengthMax = ETHERNET;
    // The replies of C look like those of Java.
    fixture.network.filters.push(({ content, sourceAddress }) => {
      content.fill(0, 5, sourceAddress === C && content[6] === FrameType.RTTM && content[5] === 0x40 ? 6 : 5);
      return false;
    });
    const publication = fixture.publish(a, 'aeron:udp?control-mode=manual');
    fixture.subscribe(b, TO_B);
    publication.asyncAddDestination(TO_B);
    publication.asyncAddDestination(toC);
    fixture.transfer(5);
    fixture.flood(100);
    fixture.subscribe(c, toC);
    fixture.transfer(30);
    fixture.flood(100);
    expect(fixture.paddedCount).toBe(0);
    publication.asyncRemoveDestination(toC);
    fixture.consumers.pop();
    fixture.transfer(60);
    fixture.flood(100);
    expect(fixture.paddedCount).toBeGreaterThan(0);
  });
});

it('leave room for encryption', async () => {
  const fixture = new Fixture();
  const { world } = fixture.world;
  const key = (name: string) => testKey(world.platform('a').cryptography, name);
  writeKeys(world, 'a', key('a'), [key('b')]);
  writeKeys(world, 'b', key('b'), [key('a')]);
  const [a, b] = [await fixture.node('a', KEY_OPTIONS), await fixture.node('b', KEY_OPTIONS)];
  fixture.subscribe(b, TO_B);
  fixture.publish(a, TO_B);
  expectFilled(fixture.settledLength(), JUMBO);
  fixture.network.routeLengthMax = ETHERNET;
  expect(fixture.settledLength()).toBeLessThanOrEqual(ETHERNET);
});
