// SPDX-License-Identifier: Apache-2.0
import { cncFilePath, mapCncFile, SystemCounterId } from '@aeron/codecs/internal';
import { CountersReader, formatErrorLog, ManyToOneRingBuffer } from '@aeron/core/internal';
import { SimulatedWorld } from '@aeron/core/internal-testing';
import { resolveDriverConfig } from '../config/driver-config.ts';
import { MediaDriver } from '../launch/media-driver.ts';
import { cleanUpCrashedDriver } from './prepare-directory.ts';

const FAILURE = new Error('its thread is gone');

/** A driver that does nothing any more, and its file as others see it. */
async function abandoned(dirDeleteOnShutdown: boolean) {
  const world = new SimulatedWorld(5);
  const platform = world.platform('host');
  const { aeronDirectoryName } = await MediaDriver.launch({
    platform,
    threadingMode: 'INVOKER',
    environment: {},
    dirDeleteOnShutdown,
  });
  const cnc = mapCncFile(platform, cncFilePath(aeronDirectoryName));
  const config = resolveDriverConfig({ options: { aeronDirectoryName, dirDeleteOnShutdown } }, platform);
  return { platform, config, cnc };
}

describe('a driver whose thread has crashed', () => {
  it('gets an entry in its error log, and its clients are notified', async () => {
    const { platform, config, cnc } = await abandoned(false);
    const counters = new CountersReader(cnc.countersMetadata, cnc.countersValues);
    cleanUpCrashedDriver(platform, config, FAILURE);
    expect(new ManyToOneRingBuffer(cnc.toDriver).consumerHeartbeatTimeMs).toBe(-1);
    expect(counters.getCounterValue(SystemCounterId.ERRORS)).toBe(1);
    expect(formatErrorLog(cnc.errorLog).text).toContain('its thread is gone');
    expect(platform.files.list(config.aeronDirectoryName)).toContain('cnc.dat');
  });

  it('can have no directory', async () => {
    const { platform, config } = await abandoned(true);
    platform.files.deleteTree(config.aeronDirectoryName);
    expect(() => cleanUpCrashedDriver(platform, config, FAILURE)).not.toThrow();
  });
});
