// SPDX-License-Identifier: Apache-2.0
/** A process that uses an archive. It works in the simulated event loop, and restarts its work whenever that fails. */
import { ArchiveClient, type ArchiveClientOptions } from '@aeron/archive';
import { AERON_DIRECTORY } from '@aeron/archive/testing/archive-fixture';
import { delay } from '@aeron/client/internal';
import type { SeededRandom, SimulatedPlatform } from '@aeron/core/internal-testing';
import type { RecordedStream } from './recorded-stream.ts';

const RETRY_DELAY_MS = 50;
const UDP_CHANNELS: ArchiveClientOptions = {
  controlRequestChannel: 'aeron:udp?endpoint=localhost:8010',
  controlResponseChannel: 'aeron:udp?endpoint=localhost:0',
};

/** What applications share with the simulation around them. */
export interface ApplicationDependencies {
  readonly random: SeededRandom;
  /** By the name of the stream. */
  readonly streams: Map<string, RecordedStream>;
  /** Whether publishers should finish. */
  readonly isEnding: boolean;
  note(what: string, details: string): void;
  /** Something happened that must never happen. */
  onViolation(violation: Error): void;
}

/** An invariant does not hold. */
export class Violation extends Error {
  override readonly name = 'Violation';
}

export abstract class ArchiveApplication {
  readonly name: string;
  protected readonly dependencies: ApplicationDependencies;
  readonly #platform: SimulatedPlatform;
  readonly #isRemote: boolean;
  #client: ArchiveClient | undefined;
  #isDone = false;

  /** @param isRemote whether it reaches the archive over the network, or else over shared memory. */
  constructor(
    name: string,
    platform: SimulatedPlatform,
    { dependencies, isRemote }: { readonly dependencies: ApplicationDependencies; readonly isRemote: boolean },
  ) {
    this.name = name;
    this.dependencies = dependencies;
    this.#platform = platform;
    this.#isRemote = isRemote;
  }

  /** Whether it has nothing left to do. */
  get isDone(): boolean {
    return this.#isDone;
  }

  get isConnected(): boolean {
    return this.#client?.isConnected === true;
  }

  /** Never rejects. If the process is killed, it never resolves either. */
  async run(): Promise<void> {
    while (!this.#isDone) {
      try {
        this.#client ??= await this.#connect();
        if (await this.work(this.#client)) {
          await this.#client.close();
          this.#isDone = true;
        }
      } catch (error) {
        if (error instanceof Violation) {
          this.dependencies.onViolation(error);
          return;
        }
        this.dependencies.note('trouble', `${this.name}: ${(error as Error).message.slice(0, 200)}`);
        await this.pause(RETRY_DELAY_MS);
      }
    }
  }

  toString(): string {
    return `${this.name} isConnected=${this.isConnected} isDone=${this.#isDone}`;
  }

  /** As by kill -9. */
  kill(): void {
    this.#platform.crash();
  }

  /** @returns whether there is nothing left to do. */
  protected abstract work(client: ArchiveClient): Promise<boolean>;

  protected pause(durationMs: number): Promise<void> {
    return delay(this.#platform.scheduler, durationMs);
  }

  #connect(): Promise<ArchiveClient> {
    return ArchiveClient.connect({
      platform: this.#platform,
      aeronDirectoryName: AERON_DIRECTORY,
      clientName: this.name,
      messageTimeoutNs: '5s',
      errorHandler: (error) => this.dependencies.note('client error', `${this.name}: ${error.message.slice(0, 200)}`),
      ...(this.#isRemote ? UDP_CHANNELS : {}),
    });
  }
}
