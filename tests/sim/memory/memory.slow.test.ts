// SPDX-License-Identifier: Apache-2.0
/** A driver with little shared memory. `npm run sim -- --scenario memory` runs more seeds. */

import { Aeron } from '@aeron/client';
import { DRIVER_COUNTERS } from '@aeron/codecs/internal';
import { readCounters } from '@aeron/core/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { SEED } from '../../support/seed.ts';
import { runSeed } from '../run-seed.ts';
import { allowedBytesOf, DIRECTORY, HOST, LimitedDriver, type MemorySizes, MIB } from './limited-driver.ts';

const UDP = 'aeron:udp?endpoint=127.0.0.1:7000';
const LONG_IPC = 'aeron:ipc?term-length=16m';

async function launch(sizes: MemorySizes) {
  const world = new SimulatedWorld(SEED);
  const driver = await LimitedDriver.launch(world, sizes);
  const add = (count: number, channel: string) => Array.from({ length: count }, () => driver.add(channel));
  /** Runs `work` in each step of the given time. */
  const repeat = (durationMs: number, work: () => void = () => undefined): void => {
    for (let ms = 0; ms < durationMs; ms += 10) {
      work();
      driver.step(10);
    }
  };
  return { world, driver, add, repeat };
}

it('random streams and the attacks of a peer stay within drawn sizes, and others are served', async () => {
  expect((await runSeed('memory', SEED)).checkedLength).toBeGreaterThan(10 * MIB);
});

it('500 nearly idle streams fit 512 MiB', async () => {
  const { driver, add } = await launch({ fileSystemMiB: 512, limitMiB: 2048 });
  // The terms are short only to spare the memory of the simulation. An idle log reserves the same for longer ones.
  driver.transfer(add(500, `${UDP}|term-length=512k`), 1);
  expect(driver.usedBytes()).toBeLessThan(100 * MIB);
  expect(driver.errors).toEqual([]);
});

it.each([{ limitMiB: 80 }, { limitMiB: 81 }, { limitMiB: 4096 }, {}])(
  'publishers whose subscribers have paused are back pressured before a file system of 32 MiB is full, with %j',
  async (limit) => {
    const { driver, add, repeat } = await launch({ fileSystemMiB: 32, ...limit });
    const unread = add(6, LONG_IPC);
    repeat(400, () => unread.map((stream) => stream.send(1000, 500)));
    expect(driver.usedBytes()).toBeGreaterThan(20 * MIB);
    expect(driver.usedBytes()).toBeLessThan(32 * MIB);
  },
);

it("idle images with long windows don't spend the quota of their peer, and a busy one gets its window", async () => {
  const { driver, add } = await launch({ fileSystemMiB: 50 });
  // Their minimum windows take 7 MiB of a quota of 19. If whole windows took the half for growth, none could grow.
  const streams = add(40, `${UDP}|term-length=2m|rcv-wnd=1m|so-rcvbuf=1m`);
  for (let step = 0; step < 250; step++) {
    streams.at(-1)?.send(4096, 64);
    driver.step();
  }
  const counters = driver.aeron.countersReader;
  const received = readCounters(counters, DRIVER_COUNTERS.RECEIVER_POSITION.typeId, (id) =>
    counters.getCounterValue(id),
  );
  expect(Math.max(...received)).toBeGreaterThan(0.95 * MIB);
  expect(driver.errors).toEqual([]);
});

it('with ample memory, the longest message is taken wherever the publisher limit admits one', async () => {
  const { driver, repeat } = await launch({});
  const { publication } = driver.add(LONG_IPC);
  repeat(20);
  const message = new Uint8Array(publication.maxMessageLength);
  while (publication.availableWindow > 0) {
    expect(publication.offer(message)).toBeGreaterThan(0);
  }
  expect(publication.position).toBeGreaterThan(8 * MIB);
});

it('the conductor zeroes a long backlog in steps, without another wake-up', async () => {
  const { driver, repeat } = await launch({ limitMiB: 2048 });
  const stream = driver.add('aeron:ipc?term-length=32m');
  repeat(50, () => stream.send(MIB, 16));
  const usedBytes = driver.usedBytes();
  stream.read();
  stream.read();
  const zeroedBytes = () => usedBytes - driver.usedBytes();
  expect(driver.until('the first step', zeroedBytes)).toBeLessThanOrEqual(8 * MIB);
  repeat(80);
  expect(zeroedBytes()).toBeGreaterThan(12 * MIB);
});

it('a busy stream among idle ones soon has its whole window, and releases it when it is idle', async () => {
  const { driver, add, repeat } = await launch({ limitMiB: 256 });
  add(80, 'aeron:ipc?term-length=1m');
  const stream = driver.add(LONG_IPC);
  repeat(300, () => stream.send(4096, Number.POSITIVE_INFINITY));
  expect(stream.publication.positionLimit).toBe(8 * MIB);
  repeat(4000, () => stream.read());
  expect(stream.publication.availableWindow).toBeLessThan(MIB / 2);
});

it('a shortage slows publishers down before it rejects a stream, and the rejection names the limit', async () => {
  const { driver, add, repeat } = await launch({ limitMiB: 64 });
  const unread = add(4, LONG_IPC);
  repeat(300, () => unread.map((stream) => stream.send(100_000, 4)));
  expect(driver.usedBytes()).toBeLessThan(23 * MIB);
  driver.transfer(add(5, 'aeron:ipc'), MIB);
  expect(() => add(100, 'aeron:ipc')).toThrow(/memoryLimit=64m: .*raise that limit/);
  driver.transfer(unread, MIB);
});

it.each([{ limitMiB: 64 }, { fileSystemMiB: 26 }])(
  "long messages to many streams within one duty cycle can't fill %j, and short messages continue",
  async (sizes) => {
    const { driver, add, repeat } = await launch(sizes);
    const [unread, other] = [add(16, LONG_IPC), driver.add(LONG_IPC)];
    repeat(3500, () => unread.map((stream) => stream.send(2 * MIB)));
    expect(driver.usedBytes()).toBeLessThan(allowedBytesOf(sizes));
    expect(String(driver.errors)).toMatch(/a publisher is waiting .*(memoryLimit=64m|size=26m)/);
    driver.transfer([other], MIB);
    driver.transfer(unread, 1);
    for (const stream of unread.slice(-2)) {
      driver.transferLong(stream, 2 * MIB);
    }
  },
);

it('when the budget is exceeded, only publishers that do not request memory are stopped', async () => {
  const { world, driver, repeat } = await launch({ fileSystemMiB: 64 });
  const ours = driver.add(LONG_IPC);
  // The driver treats a client without wake pipes as a Java or C client.
  const options = { aeronDirectoryName: DIRECTORY, useConductorAgentInvoker: true };
  const foreign = Aeron.connectNow({ ...options, platform: { ...world.platform(HOST), wakePipes: undefined } });
  driver.aeron.asyncAddSubscription('aeron:ipc', 99);
  const id = foreign.asyncAddPublication(LONG_IPC, 99);
  const poll = () => foreign.conductorAgentInvoker?.invoke();
  const publication = driver.until('a publication', () => poll() !== undefined && foreign.getPublication(id));
  const haveWindows = () => [ours.publication, publication].map(({ availableWindow }) => availableWindow > 0);
  const volume = world.host(HOST).disk.volumeOf(DIRECTORY);
  for (const moreMiB of [0, 50, -50]) {
    volume.used += moreMiB * MIB;
    repeat(2500, poll);
    expect(haveWindows()).toEqual([true, moreMiB <= 0]);
  }
});

it('in a shortage, neither the data for retransmits nor an untethered subscriber stops a stream', async () => {
  const { world, driver, repeat } = await launch({ limitMiB: 64 });
  world.host('machine').disk.volumeOf('/dev/shm').used += 7 * MIB;
  const control = 'aeron:udp?control=127.0.0.1:7001';
  const [group, ipc] = [
    driver.add(`${control}|control-mode=dynamic`, `${control}|endpoint=127.0.0.1:7002`),
    driver.add(LONG_IPC),
  ];
  driver.aeron.asyncAddSubscription('aeron:ipc?tether=false', ipc.publication.streamId);
  repeat(100);
  driver.transfer([group, ipc], 2 * MIB, 10);
});
