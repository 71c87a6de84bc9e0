// SPDX-License-Identifier: Apache-2.0
/**
 * A harness for tests of the tools. A test fills the directory of a driver on a simulated host manually, and then calls
 * tools that inspect the directory.
 */
import {
  type CncFile,
  type CounterIdentity,
  channelCounter,
  DRIVER_COUNTERS,
  type DriverCounterRow,
  heartbeatCounter,
  streamCounter,
} from '@aeron/codecs/internal';
import { CountersManager, DistinctErrorLog, ManyToOneRingBuffer } from '@aeron/core/internal';
import { type SimulatedPlatform, SimulatedWorld } from '@aeron/core/internal-testing';
import { type DriverConfig, resolveDriverConfig } from '../config/driver-config.ts';
import { createCncFile, signalReady } from '../shared/create-cnc-file.ts';
import { createLossReportFile, LossReport } from '../status/loss-report.ts';
import { SystemCounters } from '../status/system-counters.ts';
import type { ToolContext } from '../tools/tool-context.ts';

const HOST = 'machine';
const STEP_NS = 10_000_000;
export const TOOL_DIRECTORY = '/dev/shm/aeron-tools';

/** The fields that identify a stream in its counters. */
export interface ToolTestStream {
  readonly registrationId: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly channel: string;
}

/** The files of a driver that has just started, without the driver's agents. */
export class TestDriverFiles {
  readonly cnc: CncFile;
  readonly counters: CountersManager;
  readonly errors: DistinctErrorLog;
  readonly lossReport: LossReport;
  readonly toDriver: ManyToOneRingBuffer;
  readonly #platform: SimulatedPlatform;

  constructor(platform: SimulatedPlatform, config: DriverConfig) {
    this.#platform = platform;
    platform.files.createDirectories(config.aeronDirectoryName);
    this.cnc = createCncFile(platform, config);
    this.counters = new CountersManager(this.cnc.countersMetadata, this.cnc.countersValues, {
      epochClock: platform.clock,
    });
    new SystemCounters(this.counters, config);
    this.errors = new DistinctErrorLog(this.cnc.errorLog, platform.clock);
    this.lossReport = new LossReport(createLossReportFile(platform.mapper, config));
    this.toDriver = new ManyToOneRingBuffer(this.cnc.toDriver);
    signalReady(this.cnc, this.toDriver, platform.clock);
  }

  heartbeat(): void {
    this.toDriver.putConsumerHeartbeatTimeMs(this.#platform.clock.epochMs());
  }

  /** Allocates a counter with this value. @returns its id. */
  add(identity: CounterIdentity, value: number, registrationId = 0): number {
    const id = this.counters.allocate(identity.label, identity.typeId, (key) => key.putUint8Array(0, identity.key));
    this.counters.setCounterValue(id, value);
    this.counters.setCounterRegistrationId(id, registrationId);
    return id;
  }

  addStream(row: DriverCounterRow, stream: ToolTestStream, value: number, joinPosition?: number): number {
    return this.add(streamCounter(row, stream, joinPosition), value, stream.registrationId);
  }

  addChannel(channel: string, status: number): number {
    return this.add(channelCounter(DRIVER_COUNTERS.SEND_CHANNEL_STATUS, channel), status);
  }

  addClient(clientId: number): number {
    return this.add(heartbeatCounter(DRIVER_COUNTERS.CLIENT_HEARTBEAT, clientId), this.#platform.clock.epochMs());
  }
}

export class ToolHarness {
  readonly world = new SimulatedWorld(7);
  readonly host = this.world.host(HOST);
  /** The platform of the tool's process. */
  readonly platform = this.world.platform(HOST);
  readonly abortController = new AbortController();
  readonly warnings: string[] = [];

  startDriver(directory = TOOL_DIRECTORY): TestDriverFiles {
    const platform = this.world.platform(HOST);
    const options = {
      aeronDirectoryName: directory,
      counterValuesBufferLength: '1m',
      conductorBufferLength: 1024 * 1024 + 768,
    };
    return new TestDriverFiles(platform, resolveDriverConfig({ options }, platform));
  }

  context(changes: Partial<ToolContext> = {}): ToolContext {
    return {
      platform: this.platform,
      directory: TOOL_DIRECTORY,
      timeoutMs: 0,
      json: false,
      signal: this.abortController.signal,
      printWarning: (text) => {
        this.warnings.push(text);
      },
      ...changes,
    };
  }

  /** Advances virtual time until the promise `work` settles. */
  async run<T>(work: Promise<T>): Promise<T> {
    let isDone = false;
    const end = (): void => {
      isDone = true;
    };
    work.then(end, end);
    while (!isDone) {
      await new Promise((resolve) => setImmediate(resolve));
      this.world.step(isDone ? 0 : STEP_NS);
    }
    return work;
  }

  /** Runs a tool to completion, and returns all text that it prints. */
  textOf(text: AsyncIterable<string> | Iterable<string>): Promise<string> {
    return this.run(concatText(text));
  }
}

async function concatText(text: AsyncIterable<string> | Iterable<string>): Promise<string> {
  let all = '';
  for await (const chunk of text) {
    all += chunk;
  }
  return all;
}
