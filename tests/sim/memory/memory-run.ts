// SPDX-License-Identifier: Apache-2.0
/**
 * Streams whose logs are together far longer than a drawn memory limit. None may be refused, the pages in use must stay
 * well below the limit whoever stops reading, and each stream must move again when it is read.
 */
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { expectThat } from '../model/expect.ts';
import type { RunSummary } from '../simulation.ts';
import { LimitedDriver, MIB } from './limited-driver.ts';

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
/** Messages that pass their publisher limits may fill half of the memory limit, and the last few a little more. */
const MAX_USED_FRACTION = 0.6;

export class MemoryRun {
  readonly world: SimulatedWorld;
  readonly trace: string[] = [];

  constructor(seed: number) {
    this.world = new SimulatedWorld(seed);
  }

  async run(): Promise<RunSummary> {
    const { random } = this.world;
    const limitMiB = random.nextBetween(64, 160);
    const driver = await LimitedDriver.launch(this.world, limitMiB * MIB);
    const streamCount = random.nextBetween(10, Math.floor(limitMiB / 3));
    this.trace.push(`limitMiB=${limitMiB} streamCount=${streamCount}`);
    while (driver.streams.length < streamCount) {
      const [channel, subscribed] = random.pick(CHANNELS);
      driver.add(channel, subscribed);
    }
    for (let round = 0; round < ROUND_COUNT; round++) {
      this.#load(driver);
      const usedMiB = driver.usedBytes() / MIB;
      this.trace.push(`usedMiB=${usedMiB}`);
      expectThat(usedMiB < limitMiB * MAX_USED_FRACTION, () => 'the logs take too much of the memory limit');
    }
    driver.transfer(driver.streams, MIB / 2, 10);
    const others = driver.errors.filter(({ message }) => !message.includes(`memoryLimit=${limitMiB}m`));
    expectThat(others.length === 0, () => `errors that do not name the limit: ${others}`);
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
