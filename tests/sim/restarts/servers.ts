// SPDX-License-Identifier: Apache-2.0
/** The media driver and the archive as programs. */
import { Archive } from '@aeron/archive';
import { wakeDrivenPlatform } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { deliverAtClose } from '@aeron/driver/launch/deliver-at-close';
import { type Main, type Process, type Program, SHARED_DIRECTORY, type Stage } from './program.ts';

export const ARCHIVE_DIRECTORY = '/data/archive';

export const controlChannelOf = (hostName: string): string => `aeron:udp?endpoint=${hostName}:8010`;

/** The time in which a driver's thread sends what the last client has left, such as the end of a stream. */
const LAST_CYCLES_MS = 20;

async function withDriver(process: Process, aeronDirectoryName: string, main: () => Promise<unknown>): Promise<void> {
  const platform = wakeDrivenPlatform(process.platform);
  process.options.aeronDirectoryName = aeronDirectoryName;
  const driver = await MediaDriver.launch({ ...process.options, platform, threadingMode: 'INVOKER' });
  process.poll(driver.invoker);
  try {
    await Promise.race([main(), driver.closed]);
  } finally {
    // `close` does this for a driver that has its own thread.
    for (const error of await deliverAtClose(process.platform, driver.config, () => driver.isClosed)) {
      process.report(error);
    }
    await process.sleep(LAST_CYCLES_MS);
    await driver.close();
  }
}

/** `aeronmd`, which all programs of a machine share unless they embed a driver. */
export function driverOn(stage: Stage, hostName: string): Program {
  return stage.program(`driver of ${hostName}`, hostName, (process) =>
    withDriver(process, process.options.aeronDirectoryName, () => {
      process.ready();
      return process.stopped;
    }),
  );
}

/** Gives each process of a program its own driver, as `MediaDriver.launchEmbedded` does. */
export function embedded(main: Main): Main {
  return (process) => withDriver(process, `/dev/shm/aeron-${process.platform.host.pid}`, () => main(process));
}

/** `aeron-archive --existing-driver`. Nothing real can reach a simulated host, so it needs no keys. */
export const archiveMain: Main = async (process) => {
  // An invoker is cheaper to simulate, but such an archive does not reconnect to its driver.
  const isInvoked = process.options.aeronDirectoryName !== SHARED_DIRECTORY;
  await using archive = await Archive.launch({
    ...process.options,
    archiveDirectoryName: ARCHIVE_DIRECTORY,
    controlChannel: controlChannelOf(process.platform.host.hostName),
    trustNetwork: true,
    ...(isInvoked
      ? { threadingMode: 'INVOKER', platform: wakeDrivenPlatform(process.platform) }
      : { threadingMode: 'SHARED', callingThread: 'cooperative' }),
  });
  if (isInvoked) {
    process.poll(archive.invoker);
  }
  process.ready();
  await Promise.race([process.stopped, archive.closed]);
};
