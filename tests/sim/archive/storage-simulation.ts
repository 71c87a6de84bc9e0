// SPDX-License-Identifier: Apache-2.0
/**
 * The storage of an archive under a seed. Streams are recorded, stopped and extended, until the process is killed or
 * the machine loses power. Then everything starts again. What must hold after each crash:
 *
 * - a recording is a prefix of what was sent, frame by frame, without a gap;
 * - it has everything that was acknowledged as durable, and after a kill everything that was written;
 * - no human is needed, also if a call of the file system has failed during an earlier start.
 *
 * In some incarnations the disk fails now and then. An error that the archive itself encounters stops it.
 * For some seeds the first incarnation writes no checksums, as an earlier release did, and is killed.
 */
import { Catalog } from '@aeron/archive/storage/catalog';
import { beginEpoch } from '@aeron/archive/storage/commit-record-changes';
import type { RecordingDescriptor } from '@aeron/archive/storage/recording-descriptor';
import { recoverRecordings } from '@aeron/archive/storage/recovery';
import { bootTag } from '@aeron/archive/storage/recovery-mark';
import { restoreCatalog } from '@aeron/archive/storage/restore-catalog';
import { SegmentStore } from '@aeron/archive/storage/segment-store';
import { StorageFixture } from '@aeron/archive/testing/storage-fixture';
import { TEST_TERM_LENGTH } from '@aeron/archive/testing/test-stream';
import { ComponentLogger, loggerFromSink } from '@aeron/core/internal';
import { type SimulatedPlatform, SimulatedWorld } from '@aeron/core/internal-testing';
import { RunLog } from '../run-log.ts';
import type { SimulatedRun } from '../scenarios.ts';
import type { RunSummary } from '../simulation.ts';
import { RecordingModel } from './recording-model.ts';

const HOST = 'archive';
const DIRECTORY = '/var/archive';
const LIFETIMES = 5;
const MAX_STEPS_PER_LIFETIME = 80;
const PASSES_PER_STEP_MAX = 4;
const START_FAULT_RATE = 0.3;
/** More than a start makes. */
const START_CALLS = 60;
const FAULT_RATE = 0.002;
const NS_PER_MS = 1_000_000;
const INFO = {
  startTimestamp: 0,
  initialTermId: 7,
  segmentFileLength: TEST_TERM_LENGTH,
  termBufferLength: TEST_TERM_LENGTH,
  mtuLength: 1408,
  streamId: 1001,
  strippedChannel: 'aeron:ipc',
  originalChannel: 'aeron:ipc',
  sourceIdentity: 'aeron:ipc',
};

/** An archive from its start to its crash. */
interface Life {
  readonly platform: SimulatedPlatform;
  readonly catalog: Catalog;
  readonly fixture: StorageFixture;
  readonly fileSyncLevel: number;
}

export class StorageSimulation implements SimulatedRun {
  readonly world: SimulatedWorld;
  readonly #log: RunLog;
  readonly #recordings = new Map<number, RecordingModel>();
  #writesChecksums = true;
  #logCount = 0;
  #stepCount = 0;
  #checkedFrames = 0;
  #checkedLength = 0;

  constructor(seed: number) {
    this.world = new SimulatedWorld(seed);
    this.#log = new RunLog(this.world);
  }

  get trace(): readonly string[] {
    return this.#log.trace;
  }

  async run(): Promise<RunSummary> {
    for (let count = 0; count < LIFETIMES; count++) {
      this.#writesChecksums = count > 0 || this.world.random.chance(0.7);
      this.#failToStart();
      const life = this.#start();
      this.#live(life);
      this.#crash(life);
    }
    this.#start();
    return {
      steps: this.#stepCount,
      virtualMs: this.world.nowNs / NS_PER_MS,
      messages: this.#checkedFrames,
      checkedLength: this.#checkedLength,
      images: 0,
      actions: this.#log.counts,
      fingerprint: this.#log.fingerprint,
    };
  }

  /** Sometimes a first attempt to start hits a disk error, and is abandoned. */
  #failToStart(): void {
    const { random } = this.world;
    if (random.chance(START_FAULT_RATE)) {
      const { faults } = this.world.host(HOST).disk;
      faults.failNext({ after: random.nextInt(START_CALLS) }, 'EIO');
      const platform = this.world.platform(HOST);
      try {
        this.#open(platform);
      } catch (error) {
        this.#log.note('failed start', (error as Error).message);
      }
      faults.clear();
      platform.process.end();
    }
  }

  #live(life: Life): void {
    const { random } = this.world;
    const { faults } = this.world.host(HOST).disk;
    faults.errorRate = this.#writesChecksums ? random.pick([0, 0, FAULT_RATE]) : 0;
    try {
      for (let steps = random.nextInt(MAX_STEPS_PER_LIFETIME); steps > 0; steps--) {
        this.#stepCount++;
        this.#act(life);
        this.#work(life);
      }
    } catch (error) {
      if (!(error as Error).message.includes('EIO')) {
        throw error;
      }
      this.#log.note('fatal error', (error as Error).message);
    }
    faults.errorRate = 0;
  }

  /** Starts the archive, as after any crash, and checks what it finds. */
  #start(): Life {
    const platform = this.world.platform(HOST);
    const { catalog, config } = this.#open(platform);
    for (const model of this.#recordings.values()) {
      this.#checkRecording(platform, catalog, model);
    }
    const fixture = new StorageFixture(platform, DIRECTORY, config);
    return { platform, catalog, fixture: fixture, fileSyncLevel: config.fileSyncLevel };
  }

  #open(platform: SimulatedPlatform) {
    const { random } = this.world;
    const { bootId } = platform.host;
    const fileSyncLevel = random.pick([0, 0, 1, 2]);
    const config = {
      archiveDirectoryName: DIRECTORY,
      catalogCapacity: 1024,
      catalogFileSyncLevel: fileSyncLevel,
      fileSyncLevel,
      fileSyncIntervalNs: random.pick([0, 5, 50]) * NS_PER_MS,
      fileSyncBytes: random.pick([undefined, 30_000]),
    };
    platform.files.createDirectories(DIRECTORY);
    const catalog = new Catalog(config, { files: platform.files, bootId });
    const logger = new ComponentLogger(
      'archive',
      loggerFromSink(({ message }) => this.#log.note('restore', message)),
    );
    const commitFiles = restoreCatalog(catalog, new SegmentStore(platform.files, DIRECTORY), logger);
    const repairs = recoverRecordings(catalog, { ...platform, config, bootId, commitFiles });
    this.#log.note('start', repairs.map((repair) => `${repair.recordingId}@${repair.stopPosition}`).join(' '));
    return { catalog, config };
  }

  #checkRecording(platform: SimulatedPlatform, catalog: Catalog, model: RecordingModel): void {
    const descriptor = catalog.find(model.recordingId);
    if (descriptor === undefined) {
      model.onForgotten();
      this.#recordings.delete(model.recordingId);
      return;
    }
    const corruption = catalog.commitRecords.get(model.recordingId)?.corruption;
    if (corruption !== undefined) {
      throw new Error(`a crash was taken for corruption: ${model.recordingId} ${JSON.stringify(corruption)}`);
    }
    const frames = model.check(platform.files, DIRECTORY, descriptor);
    this.#checkedFrames += frames.length;
    this.#checkedLength += frames.reduce((sum, { payload }) => sum + payload.length, 0);
  }

  #act(life: Life): void {
    const { random } = this.world;
    const models = [...this.#recordings.values()];
    const active = models.filter(({ stream }) => stream !== undefined);
    const stopped = models.filter(({ stream }) => stream === undefined);
    const choice = random.nextInt(10);
    if (active.length === 0 || (choice === 0 && active.length < 3)) {
      this.#record(life);
    } else if (choice === 1) {
      const { recordingId } = random.pick(active);
      this.#log.note('stop', String(recordingId));
      life.fixture.sendToRecorder({ type: 'stopRecording', recordingId });
    } else if (choice === 2 && stopped.length > 0) {
      this.#extend(life, random.pick(stopped));
    } else {
      const model = random.pick(active);
      const length = random.pick([1, 2_000, 20_000]);
      this.#log.note('publish', `${model.recordingId} ${length}`);
      model.publish(length, random);
    }
  }

  /** Does what the conductor does before it starts the recorder. */
  #beginEpoch({ catalog, platform, fileSyncLevel }: Life, descriptor: RecordingDescriptor, position: number) {
    if (!this.#writesChecksums) {
      if (fileSyncLevel > 0) {
        catalog.makeDurable();
      }
      return undefined;
    }
    const { epoch, version } = beginEpoch(catalog, descriptor, position, this.world.random.pick([1, 2] as const));
    while (!catalog.pollDurable(descriptor.recordingId)) {
      this.world.step(NS_PER_MS);
    }
    return { epoch, version, boot: bootTag(platform.host.bootId) };
  }

  #record(life: Life): void {
    const { catalog, fixture } = life;
    const startPosition = this.world.random.pick([0, 4096, 3 * TEST_TERM_LENGTH + 64]);
    const sessionId = ++this.#logCount;
    const stream = fixture.newStream({ logFile: `/dev/shm/${sessionId}`, sessionId, position: startPosition });
    const descriptor = catalog.add({ ...INFO, startPosition, sessionId });
    this.#log.note('record', `${descriptor.recordingId}@${startPosition}`);
    const protection = this.#beginEpoch(life, descriptor, startPosition);
    const model = new RecordingModel(descriptor.recordingId, startPosition);
    model.stream = stream;
    this.#recordings.set(descriptor.recordingId, model);
    model.counter = fixture.record(stream, descriptor, startPosition, protection);
  }

  #extend(life: Life, model: RecordingModel): void {
    const { catalog, fixture } = life;
    const { recordingId } = model;
    const position = catalog.find(recordingId)?.stopPosition ?? 0;
    const sessionId = ++this.#logCount;
    this.#log.note('extend', `${recordingId}@${position}`);
    const stream = fixture.newStream({ logFile: `/dev/shm/${sessionId}`, sessionId, position });
    const changes = { controlSessionId: 1, correlationId: sessionId, sessionId, stopPosition: -1, stopTimestamp: -1 };
    const descriptor = catalog.update(recordingId, changes);
    const protection = this.#beginEpoch(life, descriptor, position);
    model.onExtended(stream, position);
    model.counter = fixture.record(stream, descriptor, catalog.durablePosition(recordingId), protection);
  }

  /** Some passes of the agents, and what the archive's conductor does with their replies. */
  #work({ catalog, fixture, fileSyncLevel }: Life): void {
    for (let passes = this.world.random.nextInt(PASSES_PER_STEP_MAX); passes > 0; passes--) {
      fixture.doWork();
      this.world.step(this.world.random.pick([0, 1, 10]) * NS_PER_MS);
    }
    for (const reply of fixture.recorderReplies.splice(0)) {
      if (reply.type === 'recordingWarning') {
        throw new Error(`unexpected warning: ${JSON.stringify(reply.warning)}`);
      }
      if (reply.type === 'syncFailed') {
        throw new Error('EIO: a sync has failed');
      }
      const { recordingId, position } = reply;
      const model = this.#recordings.get(recordingId) as RecordingModel;
      if (reply.type === 'recordingDurable') {
        this.#log.note('durable', `${recordingId}@${position}`);
        catalog.setDurablePosition(recordingId, position);
        catalog.makeDurable();
        model.durablePosition = Math.max(model.durablePosition, position);
      } else if (reply.type === 'recordingStopped') {
        this.#log.note('stopped', `${recordingId}@${position} ${reply.error?.message ?? ''}`);
        catalog.update(recordingId, { stopPosition: position, stopTimestamp: 1 });
        model.onStopped(position);
      }
    }
    for (const model of this.#recordings.values()) {
      model.doDriverWork(fixture, fileSyncLevel > 0);
    }
  }

  #crash({ platform }: Life): void {
    const kind = this.#writesChecksums ? this.world.random.pick(['kill', 'random', 'lost', 'kept'] as const) : 'kill';
    this.#log.note('crash', kind);
    if (kind === 'kill') {
      platform.process.end();
    } else {
      this.world.losePower(HOST, kind);
    }
    for (const model of this.#recordings.values()) {
      model.onCrash(kind === 'kill');
    }
  }
}
