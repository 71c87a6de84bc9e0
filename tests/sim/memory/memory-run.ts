// SPDX-License-Identifier: Apache-2.0
/**
 * Streams whose logs are together far longer than the shared memory, which a drawn file system and a drawn memory limit
 * bound. None may be rejected, the pages in use must stay within the smaller of both whichever subscriber stops
 * reading, and each stream must move again when it is read. Then a peer attacks drivers with the same sizes.
 */
import { type SeededRandom, SimulatedWorld } from '@aeron/core/internal-testing';
import { expectThat } from '../model/expect.ts';
import type { RunSummary } from '../simulation.ts';
import { leaveResponsesUnread, sendPadding } from './attacks.ts';
import { allowedBytesOf, LimitedDriver, type MemorySizes, MIB } from './limited-driver.ts';

const CHANNELS = [
  ['aeron:ipc'],
  ['aeron:ipc?term-length=64k'],
  ['aeron:ipc?term-length=8m'],
  ['aeron:udp?endpoint=127.0.0.1:7000|mtu=8k'],
  [
    'aeron:udp?control=127.0.0.1:7001|control-mode=dynamic|mtu=8k',
    'aeron:udp?control=127.0.0.1:7001|endpoint=127.0.0.1:7002',
  ],
] as const;
const ROUND_COUNT = 4;
const STEPS_PER_ROUND = 200;

/** Either size may be the smaller one, by little or by much. */
function drawSizes(random: SeededRandom): MemorySizes {
  const smallerMiB = random.nextBetween(28, 64);
  const largerMiB = random.pick([smallerMiB + 1, 2 * smallerMiB, undefined]);
  return random.chance(0.5)
    ? { fileSystemMiB: smallerMiB, limitMiB: largerMiB && Math.ceil(largerMiB / 0.4) }
    : { fileSystemMiB: largerMiB, limitMiB: Math.ceil(smallerMiB / 0.4) };
}

export class MemoryRun {
  readonly world: SimulatedWorld;
  readonly trace: string[] = [];

  constructor(seed: number) {
    this.world = new SimulatedWorld(seed);
  }

  async run(): Promise<RunSummary> {
    const { random } = this.world;
    const sizes = drawSizes(random);
    const allowedBytes = allowedBytesOf(sizes);
    const driver = await LimitedDriver.launch(this.world, sizes);
    const streamCount = random.nextBetween(10, Math.floor((0.6 * allowedBytes) / MIB));
    this.trace.push(`fileSystemMiB=${sizes.fileSystemMiB} limitMiB=${sizes.limitMiB} streamCount=${streamCount}`);
    while (driver.streams.length < streamCount) {
      const [channel, subscribed] = random.pick(CHANNELS);
      driver.add(channel, subscribed);
    }
    for (let round = 0; round < ROUND_COUNT; round++) {
      this.#load(driver);
      const usedBytes = driver.usedBytes();
      this.trace.push(`usedBytes=${usedBytes}`);
      expectThat(usedBytes <= allowedBytes, () => `the logs take too much memory: allowedBytes=${allowedBytes}`);
    }
    driver.transfer(driver.streams, MIB / 2, 10);
    const names = [`memoryLimit=${sizes.limitMiB}m`, `size=${sizes.fileSystemMiB}m`, 'aeron.driver.peer.max.memory'];
    const others = driver.errors.filter(({ message }) => !names.some((name) => message.includes(name)));
    expectThat(others.length === 0, () => `errors that do not name the limit: ${others}`);
    for (const attack of [leaveResponsesUnread, sendPadding]) {
      this.trace.push(`${attack.name}: ${await attack(new SimulatedWorld(this.world.seed), sizes)}`);
    }
    const checkedLength = driver.streams.reduce((sum, { readLength }) => sum + readLength, 0);
    const steps = ROUND_COUNT * STEPS_PER_ROUND;
    const virtualMs = this.world.nowNs / 1e6;
    return {
      steps,
      virtualMs,
      messages: 0,
      checkedLength,
      images: streamCount,
      actions: new Map(),
      fingerprint: checkedLength | 0,
    };
  }

  #load(driver: LimitedDriver): void {
    const { random } = this.world;
    const readChance = random.pick([0, 0.5, 1]);
    const read = driver.streams.filter(() => random.chance(readChance));
    const length = random.pick([8000, 100_000, MIB]);
    for (let step = 0; step < STEPS_PER_ROUND; step++) {
      const stream = random.pick(driver.streams);
      stream.send(Math.min(length, stream.publication.maxMessageLength), MIB / 2 / length);
      for (const each of read) {
        each.read();
      }
      driver.step(random.pick([1, 1, 30]));
    }
  }
}
