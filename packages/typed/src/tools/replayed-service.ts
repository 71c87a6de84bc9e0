// SPDX-License-Identifier: Apache-2.0
/**
 * Runs a typed service offline by applying a stored log, without a driver, an archive or other members. See
 * docs/internals/typed-services.md#versions.
 */
import type { StoredMessage } from '@aeron/archive/internal';
import { delay } from '@aeron/client/internal';
import type { Cluster } from '@aeron/cluster';
import { nowMsOf, SESSION_HEADER_LENGTH } from '@aeron/cluster/internal';
import {
  ClientSession,
  type ClientSessionInfo,
  ClusterRandom,
  type ClusterToolContext,
  containerSettings,
  enumNames,
  importService,
  type ListedFile,
  parseFileList,
  ReplayedFiles,
  type ReplayStart,
  type SessionEgress,
  scratchDirectoryOf,
  serviceModuleOf,
} from '@aeron/cluster/internal-tool';
import { checkMessageNotNewer } from '@aeron/codecs/internal';
import { CLUSTER_SCHEMA, ClusterTimeUnit, SessionMessageHeaderFlyweight } from '@aeron/codecs/internal-cluster';
import { SbeRouter } from '@aeron/codecs/sbe';
import { AeronError, importConfigured, resolveSettings, withFields } from '@aeron/core/internal';
import {
  currentTracer,
  type Definition,
  hasContextManager,
  parentContextOf,
  type Rules,
} from '@aeron/service-protocol/internal';
import type { Execution } from '../machine/budgets.ts';
import type { Call, RequestListener } from '../service/request-listener.ts';
import { Requests } from '../service/requests.ts';
import { decodeMessage } from '../service/typed-service.ts';
import { loadState } from '../service/versions.ts';
import { ServiceState } from '../state/service-state.ts';

const timeUnitName = enumNames(ClusterTimeUnit);
const NO_EGRESS = { send: () => undefined } as unknown as SessionEgress;
/** The replay yields to the event loop after this many entries, so that signals and output are handled. */
const ENTRIES_PER_YIELD = 2000;

export interface PastCall extends Call, Pick<Execution, 'outcome' | 'isDuplicate'> {
  readonly logPosition: number;
  readonly timeMs: number;
  /** The hash of all results up to this call. */
  readonly resultHash: number;
}

/** Imports a module, and returns the rules of its newest service version. @throws AeronError INVALID_ARGUMENT. */
export async function importRules(call: ClusterToolContext, path: string): Promise<Rules> {
  const file = serviceModuleOf(call, path);
  const load = async (specifier: string) => ({ all: await importService(specifier) });
  const moduleExports = (await importConfigured('service', file, 'all', load)) as { readonly default?: object };
  // The exports of a CommonJS module may appear only under `default`, so that object is searched too.
  const exported = [...Object.values(moduleExports), ...Object.values(moduleExports.default ?? {})].flatMap(
    (value) => (value as Partial<Definition> | undefined)?.rules ?? [],
  );
  const newest = exported.find((rules) => exported.every((other) => isSameOrNewerVersion(rules, other)));
  if (newest === undefined) {
    const problem = 'expected a module that exports the result of defineService for exactly one service';
    throw new AeronError('INVALID_ARGUMENT', withFields`${problem}: path=${file} serviceCount=${exported.length}`);
  }
  return newest;
}

/** Whether `other` is `rules` itself or an earlier version of it. A module may export earlier versions too. */
function isSameOrNewerVersion(rules: Rules, other: Rules): boolean {
  if (rules.version > other.version) {
    return true;
  }
  const parts = ['tables', 'commands', 'queries', 'timers', 'permissions', 'inputPermissions'] as const;
  return (
    rules.limits === other.limits &&
    parts.every((part) =>
      [...other[part]].every(([name, each]) => [rules, other.previous].some((it) => it?.[part].get(name) === each)),
    )
  );
}

/** Runs `action` with a function that starts replayed services. It deletes the files of those services afterwards. */
export async function withReplayedServices<Result>(
  call: ClusterToolContext,
  action: (start: (rules: Rules, at: ReplayStart) => Promise<ReplayedService>) => Promise<Result>,
): Promise<Result> {
  const { files } = call.platform;
  const scratchDirectory = scratchDirectoryOf(call);
  const services: ReplayedService[] = [];
  const start = (rules: Rules, at: ReplayStart): Promise<ReplayedService> => {
    const service = new ReplayedService(call, `${scratchDirectory}/${services.length}`);
    services.push(service);
    return service.start(rules, at);
  };
  const run = () => action(start);
  // Replay inside an unsampled span, so that a module with tracing does not export spans for past calls again.
  const tracer = hasContextManager() ? currentTracer() : undefined;
  try {
    return await (tracer?.startActiveSpan('replay', {}, parentContextOf(undefined, false), run) ?? run());
  } finally {
    for (const service of services) {
      service.files.close();
    }
    files.deleteTree(scratchDirectory);
  }
}

export class ReplayedService {
  readonly state: ServiceState;
  readonly files: ReplayedFiles;
  /** A stub of the service container. It can ignore requests for timers and messages, which are already in the log. */
  readonly cluster = {
    logPosition: 0,
    time: 0,
    timeUnit: undefined as Cluster['timeUnit'],
    files: undefined as unknown as Cluster['files'],
    context: undefined as unknown as Cluster['context'],
    random: (): number => this.#random.next(this.cluster.logPosition),
    session: (id: number): ClientSession | undefined => this.#sessions.get(id),
    scheduleTimer: (): void => undefined,
    cancelTimer: (): void => undefined,
    asQuery: (): void => undefined,
    reportFailure: (): void => undefined,
    markRejected: (): void => undefined,
    continueEntry: (steps: Iterator<unknown>): void => void Array.from({ [Symbol.iterator]: () => steps }),
  } satisfies Partial<Cluster>;
  readonly #toolContext: ClusterToolContext;
  readonly #random = new ClusterRandom();
  readonly #sessions = new Map<number, ClientSession>();
  readonly #skipPositions: ReadonlySet<number>;
  readonly #header = new SessionMessageHeaderFlyweight();
  #requests!: Requests;
  #calls: PastCall[] = [];
  #entryCount = 0;
  readonly #listedFiles: ListedFile[] = [];
  readonly #router = new SbeRouter<typeof CLUSTER_SCHEMA.messages, StoredMessage>(CLUSTER_SCHEMA, {
    ClientSession: (session) => this.#openSession(session.toObject()),
    ServiceFileList: ({ lines }) => parseFileList(lines, this.#listedFiles),
    SessionOpenEvent: (event) => this.#openSession(event.toObject()),
    SessionCloseEvent: ({ clusterSessionId }) => {
      this.#sessions.delete(clusterSessionId);
      this.state.onSessionClose(clusterSessionId);
    },
    NewLeadershipTermEvent: ({ timeUnit }) => {
      this.cluster.timeUnit = timeUnitName(timeUnit);
      this.#requests.onNewTerm();
    },
    TimerEvent: ({ correlationId, timestamp }, { position }) => {
      this.cluster.time = timestamp;
      if (!this.#skipPositions.has(position)) {
        this.#requests.onTimer(correlationId);
      }
    },
    SessionMessageHeader: (_, entry) => this.#onMessage(entry),
  });

  constructor(call: ClusterToolContext, directory: string) {
    const { platform, properties } = call;
    const sources = { properties, environment: platform.host.environment };
    this.#toolContext = call;
    this.files = new ReplayedFiles(platform.files, `${directory}/service-files`);
    this.cluster.files = this.files.api;
    const config = resolveSettings(containerSettings, sources);
    const logger = { log: (_code: string, message: string) => call.printProgress(message) };
    this.cluster.context = { config, logger } as Cluster['context'];
    this.#skipPositions = new Set(config.skipPositions.map(Number));
    this.state = new ServiceState(this.files.api);
  }

  /** The rules of the current version. */
  get rules(): Rules {
    return this.#requests.rules;
  }

  /** @throws AgentTerminationError if the code lacks the service version that wrote the snapshot. */
  async start(newest: Rules, { logPosition, time, readSnapshot }: ReplayStart): Promise<this> {
    const { cluster, state } = this;
    Object.assign(cluster, { logPosition, time });
    if (readSnapshot !== undefined) {
      const { label, entries, body, filesDirectory, readFile } = readSnapshot();
      cluster.timeUnit = timeUnitName(label.timeUnit);
      entries.forEach((entry) => void this.#router.route(entry.buffer, entry.offset, entry.length, entry));
      this.files.begin(filesDirectory, this.#listedFiles, readFile);
      await loadState(state, body, newest, cluster as unknown as Cluster);
    }
    const noop = (): void => undefined;
    const run = (call: Call, execute: () => Execution): Execution => {
      const execution = execute();
      const { resultHash } = state.scalars;
      this.#calls.push({
        ...call,
        ...execution,
        resultHash,
        logPosition: cluster.logPosition,
        timeMs: nowMsOf(cluster),
      });
      return execution;
    };
    const listener: RequestListener = {
      run,
      runTopicQuery: (_, respond) => respond(),
      onSwitch: noop,
      onChange: noop,
      onEntryEnd: noop,
    };
    this.#requests = new Requests(cluster as unknown as Cluster, state, newest, listener);
    return this;
  }

  /** Applies a log entry. @returns the calls that it ran. @throws AgentTerminationError if the code lacks a version. */
  async apply(entry: StoredMessage): Promise<PastCall[]> {
    const { platform, signal } = this.#toolContext;
    this.#calls = [];
    this.cluster.logPosition = entry.position;
    checkMessageNotNewer(CLUSTER_SCHEMA, entry.buffer, entry.offset, entry.length);
    this.#router.route(entry.buffer, entry.offset, entry.length, entry);
    if (++this.#entryCount % ENTRIES_PER_YIELD === 0) {
      await delay(platform.scheduler, 0, signal);
      signal.throwIfAborted();
    }
    return this.#calls;
  }

  #onMessage({ buffer, offset, length, position }: StoredMessage): void {
    const { clusterSessionId, timestamp } = this.#header.wrap(buffer, offset);
    const session = this.#sessions.get(clusterSessionId);
    const message = decodeMessage(buffer, offset + SESSION_HEADER_LENGTH, length - SESSION_HEADER_LENGTH);
    this.cluster.time = timestamp;
    if (!this.#skipPositions.has(position)) {
      this.#requests.onMessage(session, message);
    } else if (session !== undefined) {
      this.#requests.onSkippedMessage(session, message);
    }
  }

  #openSession(info: ClientSessionInfo): void {
    const session = new ClientSession(info, NO_EGRESS);
    this.#sessions.set(session.id, session);
  }
}
