// SPDX-License-Identifier: Apache-2.0
/** Networks that fail without an error: a name server that does not respond, and a path that drops long datagrams. */
import { SystemCounterId } from '@aeron/codecs/internal';
import { DriverObserver } from '@aeron/driver/observe/driver-observer';
import { explain } from '@aeron/driver/observe/explain';
import { variants } from '../../support/variants.ts';
import { Consumer, Producer } from './traffic.ts';
import { DIRECTORY, type UdpNode, UdpWorld } from './udp-world.ts';

const A = '10.0.0.1';
const B = '10.0.0.2';
const SLOW_MS = 3000;

async function start() {
  const world = new UdpWorld(1);
  const [a, b] = [await world.node('a'), await world.node('b')];
  for (let i = 0; i < 30; i++) {
    world.world.names.set(`slow-${i}`, [B]);
    world.world.names.latenciesNs.set(`slow-${i}`, SLOW_MS * 1e6);
  }
  const tookMs = (work: () => unknown): number => {
    const startNs = world.world.nowNs;
    work();
    return (world.world.nowNs - startNs) / 1e6;
  };
  return { world, a, b, tookMs };
}

describe('a slow name server', () => {
  it('delays only the commands that need its names, however many they are, and the log names them', async () => {
    const { world, a, tookMs } = await start();
    const slow = Array.from({ length: 30 }, (_, i) =>
      i % 2 === 0
        ? a.aeron.asyncAddPublication(`aeron:udp?endpoint=slow-${i}:${41000 + i}`, 1)
        : a.aeron.asyncAddSubscription(`aeron:udp?control=slow-${i}:${41000 + i}|control-mode=dynamic`, 1),
    );
    const others = () => {
      world.addSubscription(a, 'aeron:ipc');
      world.addPublication(a, 'aeron:ipc');
      world.addPublication(a, `aeron:udp?endpoint=${B}:40001`);
      world.addPublication(a, 'aeron:udp?endpoint=b:40002');
    };
    expect(tookMs(others)).toBeLessThan(200);
    const isAdded = (id: number) => (a.aeron.getPublication(id) ?? a.aeron.getSubscription(id)) !== null;
    world.until('the slow commands', () => slow.every(isAdded));
    expect(a.errors).toHaveLength(30);
    expect(a.errors[0]).toMatch(/slow DNS lookup.*channel=aeron:udp\?endpoint=slow-0:41000/);
  });

  it('does not keep the other destinations of a publication waiting, but keeps the order of those with one address @weekly', async () => {
    const { world, a, b, tookMs } = await start();
    const publication = world.addPublication(a, 'aeron:udp?control-mode=manual');
    const [removed, live] = [40001, 40002].map((port) => world.addSubscription(b, `aeron:udp?endpoint=${B}:${port}`));
    publication.asyncAddDestination('aeron:udp?endpoint=slow-0:40001');
    const id = publication.asyncRemoveDestination('aeron:udp?endpoint=slow-0:40001');
    publication.asyncAddDestination('aeron:udp?endpoint=b:40002');
    expect(tookMs(() => world.until('the live destination', () => live?.isConnected === true))).toBeLessThan(500);
    world.until('the removal', () => !a.aeron.isCommandActive(id));
    world.until('the end of its image', () => removed?.imageCount === 0);
    expect(a.errors.filter((text) => !text.includes('slow DNS lookup'))).toEqual([]);
  });

  it('keeps a removal, and a channel with the same tag, behind the command that they refer to @weekly', async () => {
    const { world, a } = await start();
    a.aeron.asyncRemovePublication(a.aeron.asyncAddPublication('aeron:udp?endpoint=slow-0:40001', 1));
    a.aeron.asyncAddPublication('aeron:udp?endpoint=slow-1:40002|tags=7', 2);
    world.addPublication(a, 'aeron:udp?tags=7', 3);
    world.until('the removal', () => a.labelsOf(1).length === 2); // publisher limits
    expect(a.labelsOf(1).join()).not.toContain('slow-0');
    expect(a.errors.filter((text) => !text.includes('slow DNS lookup'))).toEqual([]);
  });

  it('gives nothing to a client that has closed meanwhile @weekly', async () => {
    const { world, a } = await start();
    a.aeron.asyncAddPublication('aeron:udp?endpoint=slow-0:40001', 1);
    world.elapse(200);
    await world.settle('close', a.aeron.close());
    world.elapse(SLOW_MS + 500, () => expect(a.labelsOf(1)).toEqual([]));
    expect(a.system(SystemCounterId.CLIENT_TIMEOUTS)).toBe(0);
  });
});

describe('a path that drops long datagrams', () => {
  /** What `aeron-stat --explain` reports on the machine of this node alone. */
  function findingsOf(world: UdpWorld, { host }: UdpNode) {
    const observer = new DriverObserver(world.world.platform(host), host, DIRECTORY);
    observer.sample([]);
    world.elapse(2500);
    return explain([observer.sample([])]).filter(({ severity }) => severity === 'critical');
  }

  const PATHS = [
    { mtu: 1408, pathLength: 1280, advised: 1184 },
    { mtu: 8192, pathLength: 1472, advised: 1408 },
  ] as const;
  const paths = variants(PATHS, ({ mtu }) => mtu === 1408);

  it.each(paths)('is named on both sides, with an mtu that works: %j', async ({ mtu, pathLength, advised }) => {
    const { world, a, b } = await start();
    world.world.network.filters.push(({ content }) => content.length > pathLength);
    const channel = `aeron:udp?endpoint=${B}:40001`;
    const subscription = world.addSubscription(b, channel);
    const publication = world.addExclusivePublication(a, `${channel}|mtu=${mtu}`);
    const named = ({ errors }: UdpNode) => errors.some((text) => text.includes(`mtu=${advised} in its channel`));
    world.until('the warnings', () => publication.offer(new Uint8Array(7000)) < 0 && named(a) && named(b), 15_000);
    for (const node of [a, b]) {
      expect(findingsOf(world, node)).toMatchObject([
        { code: 'LARGE_DATAGRAMS_DROPPED', advice: expect.stringContaining(`mtu=${advised} `) },
      ]);
    }
    const producer = new Producer(world.addExclusivePublication(a, `${channel}|mtu=${advised}`));
    const consumer = new Consumer(subscription);
    world.until('the messages', () => producer.offer(1) >= 0 && consumer.poll() >= 0 && consumer.next > 20);
  });

  it('is not blamed if the NAKs do not reach the sender', async () => {
    const { world, a, b } = await start();
    const channel = `aeron:udp?endpoint=${B}:40001`;
    world.addSubscription(b, channel);
    const publication = world.addPublication(a, channel);
    world.until('the connection', () => publication.isConnected);
    let lostCount = 0;
    world.world.network.filters.push(
      ({ targetAddress, content }) => targetAddress !== B || (content.length > 1000 && lostCount++ === 0),
    );
    publication.offer(new Uint8Array(1000));
    world.elapse(13_000);
    expect([...a.errors, ...b.errors]).toEqual([]);
    expect(findingsOf(world, b)).toMatchObject([{ code: 'GAP_OPEN' }]);
  });

  it('is not blamed if a subscriber in a group stops reading', async () => {
    const { world, a, b } = await start();
    const publication = world.addExclusivePublication(
      a,
      `aeron:udp?control-mode=dynamic|control=${A}:40000|term-length=64k|fc=max`,
    );
    const [fast, stalled] = [40001, 40002].map((port) =>
      world.addSubscription(b, `aeron:udp?control=${A}:40000|endpoint=${B}:${port}`),
    );
    world.until('the images', () => fast?.isConnected === true && stalled?.isConnected === true);
    world.until('a full term', () => {
      fast?.poll(() => undefined, 10);
      publication.offer(new Uint8Array(1160));
      return publication.position === 64 * 1024;
    });
    world.elapse(13_000, () => fast?.poll(() => undefined, 10));
    expect([...a.errors, ...b.errors]).toEqual([]);
  });

  it('is not blamed for an outage, or for heavy loss @weekly', async () => {
    const { world, a, b } = await start();
    const channel = `aeron:udp?endpoint=${B}:40001`;
    const consumer = new Consumer(world.addSubscription(b, channel));
    const producer = new Producer(world.addPublication(a, channel));
    const transfer = () => producer.offer(1) + consumer.poll();
    world.world.network.setDefaultLink({ lossRate: 0.4, delayNs: 20_000_000 });
    world.elapse(4000, transfer);
    world.world.network.filters.push(({ targetAddress }) => targetAddress === B);
    world.elapse(13_000);
    expect([...a.errors, ...b.errors]).toEqual([]);
  });
});
