// SPDX-License-Identifier: Apache-2.0
/**
 * Samples the state of one driver from its directory. It reopens the files for each sample, so it keeps working after a
 * driver restart.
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
import { isRemoved, NS_PER_MS, type OpenFile, toError } from '@aeron/core/internal';
import { fatalErrorOf } from './causes.ts';
import type { CopiedCounter, CounterTable } from './counter-table.ts';
import type { AgentState, CountReading, DriverState } from './driver-state.ts';
import { copyUsedPart, ifReadable, openFile, withFile } from './file-copies.ts';
import { readArchiveProblems, readArchives, readStoppedArchives } from './read-archives.ts';
import { ClientTracker } from './read-clients.ts';
import { type CncHeader, copyCounters, copyErrorLog, type ObserverPlatform, readCncHeader } from './read-cnc.ts';
import { readErrors } from './read-errors.ts';
import { readImageLengths, readPublisherPositions } from './read-logs.ts';
import type { MarkFileInfo } from './read-mark-files.ts';
import { readMembers, StoppedMembers } from './read-members.ts';
import { readImages, readPaths, readPublications, readSubjectPublishers } from './read-streams.ts';
import { type DriverSample, MAX_SERVERS_PER_DRIVER } from './sample.ts';
import { Trends } from './trends.ts';

const LOSS_REPORT_LENGTH_MAX = 1024 * 1024;

/** Matches the names from `randomAeronDirectory`. */
const EMBEDDED_DIRECTORY_PATTERN = /-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const NO_COUNT: CountReading = { value: 0, rate: 0, recent: 0 };

export class DriverObserver {
  readonly #platform: ObserverPlatform;
  readonly #id: string;
  readonly #directory: string;
  readonly #isNamed: boolean;
  /** The CnC file of the last successful sample. If it is deleted, it still shows whether the driver shut down. */
  #file: OpenFile | undefined;
  #header: CncHeader | undefined;
  /** The last state of a driver whose files were deleted. */
  #lastState: DriverState | undefined;
  #hasRestartedAfterCrash = false;
  readonly #stoppedMembers = new StoppedMembers();
  /** The first id of the archive in each directory. */
  readonly #firstArchiveIds = new Map<string, string>();
  #isMissing = false;
  #trends = new Trends();
  #clientTracker = new ClientTracker();
  #publications: DriverState['publications'] = [];

  /** @param isNamed whether the user asked for this very directory, and so expects its driver to run. */
  constructor(platform: ObserverPlatform, id: string, directory: string, isNamed = false) {
    this.#platform = platform;
    this.#id = id;
    this.#directory = directory;
    this.#isNamed = isNamed;
  }

  /** Whether the driver's files were gone at the last sample, although it failed or has left something behind. */
  get isMissing(): boolean {
    return this.#isMissing;
  }

  /** The age of the driver's last known heartbeat. */
  get heartbeatAgeMs(): number {
    return this.#platform.clock.epochMs() - (this.#header?.heartbeatMs ?? 0);
  }

  /** Reads the driver's current state. It never throws: a failure gives a state with the status `unreadable`. */
  sample(markFiles: readonly MarkFileInfo[]): DriverState {
    const { files, host } = this.#platform;
    let file: OpenFile | undefined;
    try {
      file = openFile(files, cncFilePath(this.#directory));
      const state = this.#read(file, markFiles);
      this.close();
      this.#lastState = undefined;
      this.#isMissing = false;
      // Windows keeps the name of a deleted file while it is open, so a new driver could not create its own.
      if (host.operatingSystem !== 'win32') {
        [this.#file, file] = [file, undefined];
      }
      return this.#withRemains(state, markFiles);
    } catch (error) {
      const unreadable = unreadableDriver(this.#id, this.#directory, toError(error).message);
      return this.#readDeleted(markFiles) ?? this.#readMarkFilesOnly(unreadable, markFiles) ?? unreadable;
    } finally {
      file?.close();
    }
  }

  close(): void {
    ifReadable(() => this.#file?.close());
    this.#file = undefined;
  }

  /** @returns the last state of a driver whose CnC file was deleted, if it failed or has left something behind. */
  #readDeleted(markFiles: readonly MarkFileInfo[]): DriverState | undefined {
    const { files, clock } = this.#platform;
    const file = this.#file;
    const state = file && ifReadable(() => (isRemoved(files, file) ? this.#read(file, markFiles) : undefined));
    if (state?.status === 'running') {
      this.#isMissing = true;
    } else if (state !== undefined) {
      this.close();
      this.#lastState = state;
    }
    if (this.#lastState === undefined) {
      return undefined;
    }
    const timeMs = clock.epochMs();
    const last = this.#withRemains(this.#lastState, markFiles);
    const errors = last.errors.map((error) => ({ ...error, ageMs: error.ageMs + timeMs - last.timeMs }));
    this.#isMissing =
      !last.hasShutDown ||
      fatalErrorOf(last) !== undefined ||
      last.members.length + last.archives.length + last.strandedClients.length > 0;
    return this.#isMissing ? { ...last, timeMs, errors } : undefined;
  }

  /** @returns the state of a driver that was gone before its first sample, if its servers have all stopped. */
  #readMarkFilesOnly(unreadable: DriverState, markFiles: readonly MarkFileInfo[]): DriverState | undefined {
    const { files, clock } = this.#platform;
    const [first] = markFiles;
    const isGone = ifReadable(() => files.kind(cncFilePath(this.#directory)) === 'none');
    if (first === undefined || !isGone || markFiles.some(({ stop }) => stop === undefined)) {
      return undefined;
    }
    const stopped = {
      status: 'stopped',
      problem: '',
      pid: first.pid,
      timeMs: clock.epochMs(),
      hasShutDown: markFiles.every(({ stop }) => stop === 'shut down'),
      errors: markFiles.flatMap(({ errors }) => errors),
    } as const;
    return this.#withRemains({ ...unreadable, ...stopped }, markFiles);
  }

  /** Adds the servers that have stopped, and the clients that a stopped driver has left behind. */
  #withRemains(state: DriverState, markFiles: readonly MarkFileInfo[]): DriverState {
    const { archives, members, pid, status } = state;
    const stoppedArchives = readStoppedArchives(this.#platform.files, this.#trends, markFiles, archives);
    return {
      ...state,
      strandedClients: status === 'stopped' ? this.#clientTracker.strandedClients(this.#platform, pid) : [],
      archives: [...archives, ...stoppedArchives].slice(0, MAX_SERVERS_PER_DRIVER).map((each) => ({
        ...each,
        firstId: each.directory === null ? each.id : this.#firstArchiveIds.getOrInsert(each.directory, each.id),
      })),
      members: [...members, ...this.#stoppedMembers.update(members, markFiles)].slice(0, MAX_SERVERS_PER_DRIVER),
    };
  }

  /** Whether the previous driver ended without a shutdown. Its file is still open if it ran at the last sample. */
  #hasPreviousDriverCrashed(): boolean {
    const file = this.#file;
    const header = file && ifReadable(() => readCncHeader(this.#platform, file));
    return (header?.startTimestampMs === this.#header?.startTimestampMs ? header : this.#header)?.hasShutDown === false;
  }

  #read(file: OpenFile, markFiles: readonly MarkFileInfo[]): DriverState {
    const { files, clock } = this.#platform;
    const directory = this.#directory;
    const header = readCncHeader(this.#platform, file);
    if (header.startTimestampMs !== this.#header?.startTimestampMs) {
      this.#hasRestartedAfterCrash = this.#hasPreviousDriverCrashed();
      this.#trends = new Trends();
      this.#clientTracker = new ClientTracker();
    }
    this.#header = header;
    // Read the positions before the limits, so that an active publisher never appears closer to its limit than it is.
    const positions = readPublisherPositions(files, directory, this.#publications);
    const timeMs = clock.epochMs();
    const table = copyCounters(file, header);
    this.#trends.beginSample(clock.nanoTime() / NS_PER_MS);
    const counters = readSystemCounters(table, this.#trends);
    this.#clientTracker.update(this.#platform, table, counters['CLIENT_TIMEOUTS'] ?? NO_COUNT);
    const { clients, timedOutClients } = this.#clientTracker;
    const sample = { table, timeMs, markFiles, trends: this.#trends, clients };
    const losses = ifReadable(() =>
      withFile(files, lossReportPath(directory), (report) =>
        readLossReport(copyUsedPart(report, 0, LOSS_REPORT_LENGTH_MAX)),
      ),
    );
    this.#publications = readPublications(sample, positions);
    const images = readImages(sample, losses ?? [], (id) => readImageLengths(files, directory, id));
    const streams = { publications: this.#publications, images };
    const state: DriverState = {
      id: this.#id,
      machine: '',
      directory,
      status: header.isRunning ? 'running' : 'stopped',
      problem: '',
      pid: header.pid,
      startMs: header.startTimestampMs,
      timeMs,
      hasRestartedAfterCrash: this.#hasRestartedAfterCrash,
      hasExitedWithApplication: false,
      hasShutDown: header.hasShutDown,
      strandedClients: [],
      timedOutClients,
      version: formatVersion(counters['AERON_VERSION']?.value ?? 0),
      freeBytes: ifReadable(() => files.usableSpace(directory)) ?? null,
      counters,
      ...streams,
      subjectPublishers: readSubjectPublishers(sample),
      paths: readPaths(sample),
      agents: readAgents(sample, counters),
      errors: [
        ...readErrors(copyErrorLog(file, header), 'driver', clock.epochMs()),
        ...markFiles.flatMap(({ errors }) => errors),
      ],
      archives: readArchives(sample, files, streams.publications),
      archiveProblems: readArchiveProblems(sample),
      members: readMembers(sample, streams),
    };
    const isPrivate =
      !this.#isNamed &&
      EMBEDDED_DIRECTORY_PATTERN.test(directory) &&
      markFiles.length + state.archives.length + state.members.length === 0 &&
      [...clients.values()].every(({ pid }) => pid === null || pid === header.pid);
    return { ...state, hasExitedWithApplication: isPrivate && header.hasProcessExited };
  }
}

function readSystemCounters(table: CounterTable, trends: Trends): Record<string, CountReading> {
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
    startMs: 0,
    timeMs: 0,
    hasRestartedAfterCrash: false,
    strandedClients: [],
    hasExitedWithApplication: false,
    hasShutDown: false,
    timedOutClients: [],
    version: '',
    freeBytes: null,
    counters: {},
    publications: [],
    images: [],
    subjectPublishers: [],
    paths: [],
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
    slowCycles: counters[`${agent}_CYCLE_TIME_THRESHOLD_EXCEEDED`] ?? NO_COUNT,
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
