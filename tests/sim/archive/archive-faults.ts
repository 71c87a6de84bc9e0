// SPDX-License-Identifier: Apache-2.0
/** What goes wrong around an archive: one row each. Most last for a while; `heal` ends them. */
import { ARCHIVE_DIRECTORY, type ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import type { SeededRandom } from '@aeron/core/internal-testing';

const MIB = 1024 * 1024;
const CLOCK_JUMPS_MS = [15_000, -15_000, 3_600_000];
/** Calls of the disk that may succeed before the ones that fail. */
const CALLS_MAX = 300;

export interface FaultDependencies {
  readonly fixture: ArchiveFixture;
  readonly random: SeededRandom;
  note(what: string, details?: string): void;
  /** Stops the archive, and starts it again after a while. */
  restartArchive(isKill: boolean): Promise<void>;
  /** Kills all processes, and starts them again. */
  losePower(fate: 'random' | 'lost' | 'kept'): Promise<void>;
  /** Kills one of the applications, and starts it again. */
  replaceApplication(): void;
}

export type ArchiveFault = (dependencies: FaultDependencies) => Promise<void> | void;

export const ARCHIVE_FAULTS: Readonly<Record<string, ArchiveFault>> = {
  'kill archive': (dependencies) => dependencies.restartArchive(true),
  'stop archive': (dependencies) => dependencies.restartArchive(false),
  'power failure': (dependencies) => dependencies.losePower(dependencies.random.pick(['random', 'lost', 'kept'])),
  'kill application': (dependencies) => dependencies.replaceApplication(),
  'failing calls': ({ fixture, random }) => {
    const target = {
      pathIncludes: ARCHIVE_DIRECTORY,
      after: random.nextInt(CALLS_MAX),
      count: random.nextBetween(1, 3),
    };
    fixture.host.disk.faults.failNext(target, random.pick(['EIO', 'ENOSPC']));
  },
  'torn write': ({ fixture, random }) => fixture.host.disk.faults.tearNextWrite(random.nextInt(5000), '.rec'),
  'full disk': ({ fixture, random }) => {
    const volume = fixture.host.disk.volumeOf(ARCHIVE_DIRECTORY);
    volume.capacity = volume.used + random.nextInt(MIB);
  },
  'read-only disk': ({ fixture }) => {
    fixture.host.disk.faults.readOnlyDirectory = ARCHIVE_DIRECTORY;
  },
  'clock jump': ({ fixture, random, note }) => {
    const jumpMs = random.pick(CLOCK_JUMPS_MS);
    note('jump', `${jumpMs} ms`);
    fixture.host.setClockBy(jumpMs);
  },
  partition: ({ fixture }) => fixture.world.network.setLoopback({ lossRate: 1 }),
  'lossy network': ({ fixture, random }) =>
    fixture.world.network.setLoopback({ lossRate: random.pick([0.01, 0.2]), duplicateRate: 0.05, reorderRate: 0.05 }),
};

/** Ends all lasting faults. */
export function heal({ world, host }: ArchiveFixture): void {
  host.disk.faults.clear();
  host.disk.volumeOf(ARCHIVE_DIRECTORY).capacity = 1024 * MIB;
  world.network.setLoopback({ lossRate: 0, duplicateRate: 0, reorderRate: 0 });
}
