// SPDX-License-Identifier: Apache-2.0
/** An archive with its media driver, of either implementation, on its own directories and ports. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { Child } from '../../../support/child.ts';
import { freePort } from '../../../support/ports.ts';
import { LONG_TIMEOUTS } from '../../../support/timeouts.ts';
import { freshDirectory } from '../../support/driver-directories.ts';
import { eventually } from '../../support/wait.ts';
import { JavaHost, sharedHost } from './java-host.ts';

export type ArchiveKind = 'node' | 'java';

/** The settings that both implementations get with the same property names. */
const DEFAULT_SETTINGS = {
  ...LONG_TIMEOUTS,
  'aeron.archive.segment.file.length': '131072',
  'aeron.archive.catalog.capacity': '65536',
  'aeron.archive.replication.channel': 'aeron:udp?endpoint=localhost:0',
  'aeron.spies.simulate.connection': 'true',
  'aeron.security.same.user': 'true',
} as const;

export interface InteropArchive {
  readonly kind: ArchiveKind;
  readonly aeronDirectory: string;
  readonly archiveDirectory: string;
  /** Where clients on other drivers send their requests. */
  readonly controlChannel: string;
  readonly archiveId: bigint;
  /** Shuts archive and driver down gracefully; the archive's directory stays. */
  close(): Promise<void>;
  /** Kills their process; the archive's directory stays. A Java archive must have its own process. */
  kill(): Promise<void>;
}

export interface ArchiveStart {
  /** Properties such as `aeron.archive.file.sync.level`. */
  readonly settings?: Readonly<Record<string, string>>;
  /** That of an archive that has stopped, to continue with what it recorded. A new one when left out. */
  readonly archiveDirectory?: string;
  /** That of a driver that has stopped. A new one when left out. */
  readonly aeronDirectory?: string;
  /** For an archive that is to be killed. */
  readonly hasOwnProcess?: boolean;
}

/** Starts an archive and its driver, and waits until it serves. */
export async function startArchive(kind: ArchiveKind, start: ArchiveStart = {}): Promise<InteropArchive> {
  const aeronDirectory = start.aeronDirectory ?? freshDirectory();
  const archiveDirectory = start.archiveDirectory ?? freshDirectory();
  const controlChannel = `aeron:udp?endpoint=localhost:${await freePort()}`;
  const settings = { ...DEFAULT_SETTINGS, 'aeron.archive.control.channel': controlChannel, ...start.settings };
  const place = { kind, aeronDirectory, archiveDirectory, controlChannel };
  return kind === 'node'
    ? startNodeArchive(place, settings)
    : startJavaArchive(place, settings, start.hasOwnProcess === true);
}

type ArchiveLocation = Pick<InteropArchive, 'kind' | 'aeronDirectory' | 'archiveDirectory' | 'controlChannel'>;

async function startNodeArchive(
  place: ArchiveLocation,
  settings: Readonly<Record<string, string>>,
): Promise<InteropArchive> {
  const { aeronDirectory, archiveDirectory } = place;
  const properties = Object.entries(settings).map(([name, value]) => `${name}=${value}`);
  const child = new Child(join(__dirname, '..', '..', '..', 'support', 'node-archive.mjs'), [
    aeronDirectory,
    archiveDirectory,
    ...properties,
  ]);
  let archiveId: string | undefined;
  await eventually('an archive', async () => {
    if (!child.isRunning) {
      rmSync(aeronDirectory, { recursive: true, force: true });
      throw new Error(`the archive has ended: ${child.stderr}`);
    }
    archiveId = /archiveId=(-?\d+)/.exec(child.stdout)?.[1];
    return archiveId !== undefined;
  });
  return {
    ...place,
    archiveId: BigInt(archiveId ?? -1),
    close: async () => {
      child.process.stdin?.end();
      await child.ended;
    },
    kill: async () => {
      await child.kill();
      rmSync(aeronDirectory, { recursive: true, force: true });
    },
  };
}

async function startJavaArchive(
  place: ArchiveLocation,
  settings: Readonly<Record<string, string>>,
  hasOwnProcess: boolean,
): Promise<InteropArchive> {
  const { aeronDirectory, archiveDirectory } = place;
  const properties = Object.entries(settings).map(([name, value]) => `${name}=${value}`);
  const ownHost = hasOwnProcess ? await JavaHost.start() : undefined;
  const peer = await (ownHost ?? (await sharedHost())).connect();
  const close = async (): Promise<void> => {
    await peer.stop();
    await ownHost?.kill();
    rmSync(aeronDirectory, { recursive: true, force: true }); // the shared process may have been killed already
  };
  try {
    const [archiveId = ''] = await peer.call('archive', aeronDirectory, archiveDirectory, ...properties);
    return {
      ...place,
      archiveId: BigInt(archiveId),
      close,
      kill: async () => {
        await ownHost?.kill();
        rmSync(aeronDirectory, { recursive: true, force: true });
      },
    };
  } catch (error) {
    await close();
    throw error;
  }
}
