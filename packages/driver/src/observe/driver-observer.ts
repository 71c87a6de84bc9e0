// SPDX-License-Identifier: Apache-2.0
/**
 * Samples the state of one driver from its directory. It reopens the files for each sample, so it keeps working after a
 * driver restart and holds no file open.
 */
import {
  ARCHIVE_COUNTERS,
  CLUSTER_COUNTERS,
  cncFilePath,
  formatVersion,
  lossReportPath,
  readLossReport,
  SYSTEM_COUNTERS,
} from '@aeron/codecs/internal';
import { NS_PER_MS, type OpenFile, toError } from '@aeron/core/internal';
import type { CopiedCounter } from './counter-table.ts';
import type { AgentState, CountReading, DriverState } from './driver-state.ts';
import { copyUsedPart, ifReadable, withFile } from './file-copies.ts';
import { readArchiveProblems, readArchives } from './read-archives.ts';
import { type Clients, readClients } from './read-clients.ts';
import { copyCounters, copyErrorLog, type ObserverPlatform, readCncHeader } from './read-cnc.ts';
import { readErrors } from './read-errors.ts';
import { readImageLengths, readPublisherPositions } from './read-logs.ts';
import type { MarkFileInfo } from './read-mark-files.ts';
import { readMembers } from './read-members.ts';
import { readImages, readPublications } from './read-streams.ts';
import { type DriverSample, MAX_SERVERS_PER_DRIVER } from './sample.ts';
import { Trends } from './trends.ts';

const LOSS_REPORT_LENGTH_MAX = 1024 * 1024;

export class DriverObserver {
  readonly #platform: ObserverPlatform;
  readonly #id: string;
  readonly #directory: string;
  #startTimestampMs = 0;
  #trends = new Trends();
  #clients: Clients = new Map();
  #publications: DriverState['publications'] = [];

  constructor(platform: ObserverPlatform, id: string, directory: string) {
    this.#platform = platform;
    this.#id = id;
    this.#directory = directory;
  }

  /** Reads the driver's current state. It never throws: a failure gives a state with the status `unreadable`. */
  sample(markFiles: readonly MarkFileInfo[]): DriverState {
    try {
      return withFile(this.#platform.files, cncFilePath(this.#directory), (file) => this.#read(file, markFiles));
    } catch (error) {
      return unreadableDriver(this.#id, this.#directory, toError(error).message);
    }
  }

  #read(file: OpenFile, markFiles: readonly MarkFileInfo[]): DriverState {
    const { files, clock } = this.#platform;
    const directory = this.#directory;
    const header = readCncHeader(this.#platform, file);
    if (header.startTimestampMs !== this.#startTimestampMs) {
      this.#startTimestampMs = header.startTimestampMs;
      this.#trends = new Trends();
      this.#clients = new Map();
    }
    // Read the positions before the limits, so that an active publisher never appears closer to its limit than it is.
    const positions = readPublisherPositions(files, directory, this.#publications);
    const timeMs = clock.epochMs();
    const table = copyCounters(file, header);
    this.#trends.beginSample(clock.nanoTime() / NS_PER_MS);
    this.#clients = readClients(this.#platform, table, this.#clients);
    const sample = { table, timeMs, markFiles, trends: this.#trends, clients: this.#clients };
    const losses = ifReadable(() =>
      withFile(files, lossReportPath(directory), (report) =>
        readLossReport(copyUsedPart(report, 0, LOSS_REPORT_LENGTH_MAX)),
      ),
    );
    const counters = readSystemCounters(sample);
    this.#publications = readPublications(sample, positions);
    const images = readImages(sample, losses ?? [], (id) => readImageLengths(files, directory, id));
    const streams = { publications: this.#publications, images };
    return {
      id: this.#id,
      machine: '',
      directory,
      status: header.isRunning ? 'running' : 'stopped',
      problem: '',
      pid: header.pid,
      version: formatVersion(counters['AERON_VERSION']?.value ?? 0),
      freeBytes: ifReadable(() => files.usableSpace(directory)) ?? null,
      counters,
      ...streams,
      agents: readAgents(sample, counters),
      errors: [
        ...readErrors(copyErrorLog(file, header), 'driver', clock.epochMs()),
        ...markFiles.flatMap(({ errors }) => errors),
      ],
      archives: readArchives(sample, files, streams.publications),
      archiveProblems: readArchiveProblems(sample),
      members: readMembers(sample, streams),
    };
  }
}

function readSystemCounters({ table, trends }: DriverSample): Record<string, CountReading> {
  const values = new Map(table.of({ typeId: 0 }).map(({ id, value }) => [id, value]));
  return Object.fromEntries(SYSTEM_COUNTERS.map(({ id, name }) => [name, trends.count(name, values.get(id))]));
}

function unreadableDriver(id: string, directory: string, problem: string): DriverState {
  return {
    id,
    machine: '',
    directory,
    status: 'unreadable',
    problem,
    pid: 0,
    version: '',
    freeBytes: null,
    counters: {},
    publications: [],
    images: [],
    agents: [],
    errors: [],
    archives: [],
    archiveProblems: [],
    members: [],
  };
}

// The duty cycle counters of the archive and cluster agents.

const SERVER_AGENT_COUNTERS = [
  {
    longest: ARCHIVE_COUNTERS.MAX_CYCLE_TIME,
    slow: ARCHIVE_COUNTERS.CYCLE_TIME_THRESHOLD_EXCEEDED,
    nameOf: ({ label }: CopiedCounter) => `archive ${/recorder|replayer/.exec(label)?.[0] ?? 'conductor'}`,
  },
  {
    longest: CLUSTER_COUNTERS.MAX_CYCLE_TIME,
    slow: CLUSTER_COUNTERS.CYCLE_TIME_THRESHOLD_EXCEEDED,
    nameOf: () => 'consensus module',
  },
  {
    longest: CLUSTER_COUNTERS.CONTAINER_MAX_CYCLE_TIME,
    slow: CLUSTER_COUNTERS.CONTAINER_CYCLE_TIME_THRESHOLD_EXCEEDED,
    nameOf: (counter: CopiedCounter) => `service ${counter.keyInt32(4)}`,
  },
];

function readAgents({ table, trends }: DriverSample, counters: DriverState['counters']): AgentState[] {
  const driverAgents = ['CONDUCTOR', 'SENDER', 'RECEIVER'].map((agent) => ({
    name: agent.toLowerCase(),
    maxCycleNs: counters[`${agent}_MAX_CYCLE_TIME`]?.value ?? 0,
    slowCycles: counters[`${agent}_CYCLE_TIME_THRESHOLD_EXCEEDED`] ?? { value: 0, rate: 0, recent: 0 },
  }));
  const serverAgents = SERVER_AGENT_COUNTERS.flatMap(({ longest, slow, nameOf }) =>
    table
      .of(longest)
      .slice(0, MAX_SERVERS_PER_DRIVER)
      .map((counter) => {
        const name = nameOf(counter);
        const count = table
          .of(slow)
          .find((other) => other.keyInt32(0) === counter.keyInt32(0) && nameOf(other) === name);
        return { name, maxCycleNs: counter.value, slowCycles: trends.count(`cycles ${counter.id}`, count?.value) };
      }),
  );
  return [...driverAgents, ...serverAgents];
}
