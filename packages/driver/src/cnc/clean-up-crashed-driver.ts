// SPDX-License-Identifier: Apache-2.0
/**
 * Cleans up after a crashed driver thread: records the error in the driver's error log, and notifies the clients.
 * Runs in the thread that has launched the driver.
 */
import { cncFilePath, mapCncFile, SystemCounterId } from '@aeron/codecs/internal';
import { AtomicCounter, DistinctErrorLog, ManyToOneRingBuffer, type Platform } from '@aeron/core/internal';
import type { DriverConfig } from '../config/driver-config.ts';
import { signalShutdown } from './create-cnc-file.ts';

/** Does nothing if the directory does not exist. @throws AeronError if its files can't be used. */
export function cleanUpCrashedDriver(platform: Platform, config: DriverConfig, failure: Error): void {
  const path = cncFilePath(config.aeronDirectoryName);
  if (platform.files.kind(path) === 'none') {
    return;
  }
  const cnc = mapCncFile(platform, path);
  new DistinctErrorLog(cnc.errorLog, platform.clock).record(failure);
  new AtomicCounter(cnc.countersValues, SystemCounterId.ERRORS).increment();
  signalShutdown(cnc, new ManyToOneRingBuffer(cnc.toDriver));
}
