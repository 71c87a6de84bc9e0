// SPDX-License-Identifier: Apache-2.0
/** A simulated machine with a media driver, and perhaps an archive. Each is a process that can stop, die and return. */
import { Archive, type ArchiveClientOptions } from '@aeron/archive';
import { AERON_DIRECTORY, ARCHIVE_DIRECTORY, type ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import {
  invokeWithSyncLimit,
  type SimulatedPlatform,
  testLogger,
  wakeDrivenPlatform,
} from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';

/** The machine of the archive. */
export const VAULT = 'vault';
const CONTROL_CHANNEL = `aeron:udp?endpoint=${VAULT}:8010`;

export type Ending = 'stop' | 'kill';
type Part = 'driver' | 'archive';

export class Machine {
  readonly name: string;
  /** This part does no work, as if its disk were hanging. */
  stalled: Part | undefined;
  /** The driver and the archive do no work, as on a virtual machine that is suspended. */
  isPaused = false;
  readonly #fixture: ArchiveFixture;
  readonly #running = new Map<Part, { readonly server: MediaDriver | Archive; readonly platform: SimulatedPlatform }>();

  constructor(fixture: ArchiveFixture, name: string) {
    this.name = name;
    this.#fixture = fixture;
    fixture.invoke({
      invoke: () =>
        [...this.#running]
          .filter(([part]) => part !== this.stalled && !this.isPaused)
          .reduce((sum, [, { server }]) => sum + invokeWithSyncLimit(server.invoker), 0),
    });
  }

  get addresses(): readonly string[] {
    return this.#fixture.world.host(this.name).addresses;
  }

  /** The options of an archive client in a new process. */
  clientOptions() {
    return {
      aeronDirectoryName: AERON_DIRECTORY,
      platform: this.#fixture.world.platform(this.name),
      ...(this.name !== VAULT && {
        controlRequestChannel: CONTROL_CHANNEL,
        controlResponseChannel: `aeron:udp?endpoint=${this.name}:0`,
      }),
    } satisfies ArchiveClientOptions;
  }

  /** Starts what is not running, and replaces an archive that has stopped because it lost its driver. */
  async start(): Promise<void> {
    if (this.#running.get('archive')?.server.invoker.isClosed) {
      await this.end('archive', 'kill');
    }
    for (const part of this.name === VAULT ? (['driver', 'archive'] as const) : (['driver'] as const)) {
      if (!this.#running.has(part)) {
        const platform = this.#fixture.world.platform(this.name);
        this.#running.set(part, { server: await this.#fixture.settle(this.#launch(part, platform)), platform });
      }
    }
  }

  /** An archive stops together with its driver. */
  async end(part: Part, ending: Ending): Promise<void> {
    for (const each of new Set(['archive', part] as const)) {
      const running = this.#running.get(each);
      this.#running.delete(each);
      if (running !== undefined && ending === 'stop') {
        await this.#fixture.settle(running.server.close());
      }
      running?.platform.crash();
    }
  }

  losePower(): void {
    this.#running.clear();
    this.#fixture.world.losePower(this.name);
  }

  #launch(part: Part, platform: SimulatedPlatform): Promise<MediaDriver | Archive> {
    const common = {
      aeronDirectoryName: AERON_DIRECTORY,
      threadingMode: 'INVOKER',
      platform: wakeDrivenPlatform(platform, this.#fixture.world.seed),
      properties: this.#fixture.properties,
      environment: {},
      errorHandler: () => undefined,
      logger: testLogger(),
    } as const;
    return part === 'driver'
      ? MediaDriver.launch({ ...common, clientLivenessTimeoutNs: '3s', imageLivenessTimeoutNs: '3s' })
      : Archive.launch({
          ...common,
          archiveDirectoryName: ARCHIVE_DIRECTORY,
          segmentFileLength: '256k',
          trustNetwork: true,
          controlChannel: CONTROL_CHANNEL,
        });
  }
}
