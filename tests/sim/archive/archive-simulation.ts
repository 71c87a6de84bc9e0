// SPDX-License-Identifier: Apache-2.0
/**
 * A media driver, an archive and its clients on one machine where everything fails, under a seed. Publishers record
 * numbered messages and continue after each failure; readers read all recordings. What must hold:
 *
 * - what a client reads of a recording has no gap and nothing twice;
 * - whatever the archive has acknowledged is there afterwards: after a kill what was recorded, after a power failure
 *   what was durable;
 * - every recording stops after its publisher, and becomes durable;
 * - the archive restarts automatically, and serves every client in one session.
 */

import { ArchiveClient, type RecordingDescriptor } from '@aeron/archive';
import { AERON_DIRECTORY, ARCHIVE_DIRECTORY, ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { SimulatedWorld, testLogger } from '@aeron/core/internal-testing';
import type { Properties } from '../../settings/row.ts';
import { RunLog } from '../run-log.ts';
import type { SimulatedRun } from '../scenarios.ts';
import type { RunSummary } from '../simulation.ts';
import type { ApplicationDependencies, ArchiveApplication } from './archive-application.ts';
import { ARCHIVE_FAULTS, type FaultDependencies, heal } from './archive-faults.ts';
import { RecordedPublisher } from './recorded-publisher.ts';
import type { RecordedStream } from './recorded-stream.ts';
import { ReaderResults, RecordingReader } from './recording-reader.ts';

const NS_PER_MS = 1e6;
const FAULTS_MAX = 5;
const FAULT_PAUSE_MAX_MS = 3000;
const DOWN_TIME_MAX_MS = 3000;
const STEPS_MS = [2, 5, 10];
const FAILING_START_RATE = 0.3;
/** More calls of the disk than a start makes. */
const START_CALLS = 150;
/** When nothing fails any more, all must be well after this time. */
const RECOVERY_TIMEOUT_MS = 60_000;
const STOP_CHECK_INTERVAL_MS = 1000;
const CONTROL_SESSION_TYPE_ID = 113;
const SEGMENT_FILE_LENGTH = '64k';

export class ArchiveSimulation implements SimulatedRun, ApplicationDependencies, FaultDependencies {
  readonly world: SimulatedWorld;
  readonly fixture: ArchiveFixture;
  readonly streams = new Map<string, RecordedStream>();
  isEnding = false;
  readonly #log: RunLog;
  #applications: ArchiveApplication[] = [];
  #violation: Error | undefined;
  #readLength = 0;

  constructor(seed: number) {
    this.world = new SimulatedWorld(seed);
    this.fixture = new ArchiveFixture(this.world, { clientLivenessTimeoutNs: '2s', publicationLingerTimeoutNs: '1s' });
    this.#log = new RunLog(this.world);
  }

  get trace(): readonly string[] {
    return this.#log.trace;
  }

  get random() {
    return this.world.random;
  }

  readonly note = (what: string, details = ''): void => this.#log.note(what, details);

  onViolation(violation: Error): void {
    this.#violation ??= violation;
  }

  async run(drawn: Properties = {}): Promise<RunSummary> {
    this.fixture.properties = drawn;
    heal(this.fixture);
    await this.fixture.startDriver();
    await this.fixture.startArchive({
      segmentFileLength: SEGMENT_FILE_LENGTH,
      fileSyncIntervalNs: '500ms',
      lowStorageSpaceThreshold: 0,
      fileSyncLevel: this.random.pick([0, 0, 0, 1, 2]),
      catalogCapacity: '64k',
      errorHandler: (error) => this.note('archive error', textOf(error)),
      logger: testLogger((text) => this.note('archive notice', text)),
    });
    this.#startApplications();
    for (let faults = this.random.nextBetween(1, FAULTS_MAX); faults > 0; faults--) {
      await this.#advance(this.random.nextInt(FAULT_PAUSE_MAX_MS));
      const name = this.random.pick(Object.keys(ARCHIVE_FAULTS));
      this.note(name);
      await ARCHIVE_FAULTS[name]?.(this);
      await this.#advance(this.random.nextInt(FAULT_PAUSE_MAX_MS));
      if (this.random.chance(0.7)) {
        heal(this.fixture);
      }
    }
    await this.#quiesce();
    await this.#checkRecordings();
    return {
      steps: 0,
      virtualMs: this.world.nowNs / NS_PER_MS,
      messages: [...this.streams.values()].reduce((sum, { messageCount }) => sum + messageCount, 0),
      checkedLength: this.#readLength,
      images: 0,
      actions: this.#log.counts,
      fingerprint: this.#log.fingerprint,
    };
  }

  async restartArchive(isKill: boolean): Promise<void> {
    if (isKill) {
      this.fixture.killArchive();
    } else {
      await this.fixture.stopArchive();
    }
    await this.#advance(this.random.nextInt(DOWN_TIME_MAX_MS));
    await this.#startArchive();
  }

  async losePower(fate: 'random' | 'lost' | 'kept'): Promise<void> {
    this.note('lost power', fate);
    this.fixture.losePower(fate);
    for (const stream of this.streams.values()) {
      stream.onPowerLost();
    }
    await this.fixture.startDriver();
    await this.#startArchive();
    this.#startApplications();
  }

  replaceApplication(): void {
    const { random } = this;
    const index = random.nextInt(this.#applications.length);
    const old = this.#applications[index] as ArchiveApplication;
    old.kill();
    const next = this.#newApplication(old instanceof RecordedPublisher ? RecordedPublisher : RecordingReader, old.name);
    if (old instanceof RecordedPublisher && next instanceof RecordedPublisher) {
      next.stream = old.stream;
    } else if (old instanceof RecordingReader && next instanceof RecordingReader) {
      next.results = old.results;
    }
    this.#applications[index] = next;
    void next.run();
  }

  /** A first attempt may hit a disk error. The next one must succeed, without help. */
  async #startArchive(): Promise<void> {
    const { faults } = this.fixture.host.disk;
    if (this.random.chance(FAILING_START_RATE)) {
      const starting = this.fixture.startArchive();
      const target = { pathIncludes: ARCHIVE_DIRECTORY, after: this.random.nextInt(START_CALLS) };
      faults.failNext(target, this.random.pick(['EIO', 'ENOSPC']));
      try {
        await starting;
        faults.clear();
        return;
      } catch (error) {
        this.note('failed start', (error as Error).message);
      }
    }
    heal(this.fixture);
    await this.fixture.startArchive();
  }

  #startApplications(): void {
    const names = { publishers: this.random.nextBetween(1, 2), readers: this.random.nextBetween(1, 2) };
    this.#applications = [
      ...Array.from({ length: names.publishers }, (_, i) => this.#newApplication(RecordedPublisher, `publisher-${i}`)),
      ...Array.from({ length: names.readers }, (_, i) => this.#newApplication(RecordingReader, `reader-${i}`)),
    ];
    for (const application of this.#applications) {
      void application.run();
    }
  }

  #newApplication(kind: typeof RecordedPublisher | typeof RecordingReader, name: string): ArchiveApplication {
    const isRemote = this.random.chance(0.4);
    return new kind(name, this.fixture.platform(), { dependencies: this, isRemote });
  }

  async #advance(durationMs: number): Promise<void> {
    await this.fixture.advance(durationMs, this.random.pick(STEPS_MS));
    this.#check();
  }

  #check(): void {
    if (this.#violation !== undefined) {
      throw this.#violation;
    }
  }

  /** Nothing fails any more. Publishers end, and readers get everything. */
  async #quiesce(): Promise<void> {
    heal(this.fixture);
    this.isEnding = true;
    const publishers = this.#applications.filter((each) => each instanceof RecordedPublisher);
    await this.#until('publishers end', () => publishers.every(({ isDone }) => isDone));
    await this.#awaitRecordingsStopped();
    // Recordings that the disk did not let the last start read are there again after this one.
    this.fixture.killArchive();
    await this.fixture.startArchive();
    const descriptors = await this.#describeRecordings();
    for (const stream of [...this.streams.values()]) {
      this.#settle(stream, descriptors.get(stream.recordingId));
    }
    const readers = this.#applications.filter((each) => each instanceof RecordingReader);
    await this.#until('readers read everything', () =>
      readers.every(({ results }) => [...this.streams.values()].every((stream) => results.hasAllOf(stream))),
    );
    const client = await this.#connect();
    const clientCount = readers.length + 1;
    await this.#until('each client has one session', () => sessionCount(client) === clientCount);
    await this.fixture.settle(client.close());
  }

  /** A failure of the disk must not leave a recording active without a publisher. */
  async #awaitRecordingsStopped(): Promise<void> {
    const deadlineNs = this.world.nowNs + RECOVERY_TIMEOUT_MS * NS_PER_MS;
    while ([...(await this.#describeRecordings()).values()].some(({ stopPosition }) => stopPosition < 0)) {
      if (this.world.nowNs > deadlineNs) {
        throw new Error('a recording stays active without a publisher');
      }
      await this.#advance(STOP_CHECK_INTERVAL_MS);
    }
  }

  /** Removes a recording that only a power failure may have lost. */
  #settle(stream: RecordedStream, descriptor: RecordingDescriptor | undefined): void {
    const successor = [...this.streams.values()].findLast(({ recordingId }) => recordingId === stream.recordingId);
    if (descriptor === undefined || successor !== stream) {
      stream.onEnded(0);
      this.streams.delete(stream.name);
    } else {
      stream.onEnded(descriptor.stopPosition);
    }
  }

  async #describeRecordings(): Promise<ReadonlyMap<number, RecordingDescriptor>> {
    const client = await this.#connect();
    const descriptors = new Map<number, RecordingDescriptor>();
    await this.fixture.settle(
      (async () => {
        for await (const descriptor of client.recordings()) {
          descriptors.set(descriptor.recordingId, descriptor);
        }
      })(),
    );
    await this.fixture.settle(client.close());
    return descriptors;
  }

  /** Reads every recording from its start to its end. */
  async #checkRecordings(): Promise<void> {
    const client = await this.#connect();
    for (const stream of this.streams.values()) {
      const results = new ReaderResults();
      const reading = (async () => {
        for await (const message of client.replay(stream.recordingId, { end: 'stopped' })) {
          results.add(message.text(), this.streams);
        }
      })();
      await this.fixture.settle(reading, RECOVERY_TIMEOUT_MS);
      await this.fixture.settle(client.awaitDurable(stream.recordingId, stream.endPosition));
      this.#readLength += results.length;
      if (!results.hasAllOf(stream)) {
        throw new Error(`recording is not complete: ${stream.name} expected=${stream.messageCount}`);
      }
    }
    await this.fixture.settle(client.close());
  }

  #connect(): Promise<ArchiveClient> {
    const options = { platform: this.fixture.platform(), aeronDirectoryName: AERON_DIRECTORY };
    return this.fixture.settle(ArchiveClient.connect(options));
  }

  async #until(what: string, condition: () => boolean): Promise<void> {
    for (let waitedMs = 0; !condition(); waitedMs += 5) {
      if (waitedMs > RECOVERY_TIMEOUT_MS) {
        const states = this.#applications.map((application) => `${application}`).join(', ');
        throw new Error(`did not come to pass: ${what}: ${states}`);
      }
      await this.fixture.tick(5);
      this.#check();
    }
  }
}

function textOf({ message, cause }: Error): string {
  return cause instanceof Error ? `${message}: ${cause.message}` : message;
}

/** Sessions that the archive has open. */
function sessionCount({ aeron }: ArchiveClient): number {
  let count = 0;
  aeron.countersReader.forEachMetadata((_id, typeId) => {
    count += typeId === CONTROL_SESSION_TYPE_ID ? 1 : 0;
  });
  return count;
}
