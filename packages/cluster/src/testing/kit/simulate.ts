// SPDX-License-Identifier: Apache-2.0
/** `simulate` and `simulateService`, the two ways to run a simulation. */
import { ConfigurationError } from '@aeron/core';
import { millisecondsOf, toError } from '@aeron/core/internal';
import type { SeededRandom } from '@aeron/core/testing';
import { CallError, type Definition, type ReadonlyTables, type Shape } from '@aeron/services';
import type { ClusterConnectOptions } from '../../client/cluster-client-options.ts';
import { formatIngressEndpoints, memberAt } from '../../config/cluster-members.ts';
import type { ClusteredService } from '../../service/clustered-service.ts';
import { openClient, type ServiceClient, type StandbyClient } from '../../typed/open-client.ts';
import type { MemberCredentials } from '../../typed/service/announcer.ts';
import { serviceOfRules } from '../../typed/service/typed-service.ts';
import type { TableStore } from '../../typed/state/tables.ts';
import type { FaultOptions } from './random-faults.ts';
import { SimulatedCluster, type SimulationOptions } from './simulated-cluster.ts';
import type { SimulatedNode } from './simulated-node.ts';
import { Timeline } from './timeline.ts';

// Runs one simulation, and turns whatever goes wrong into an error that names the seed.

const MAX_NODES = 9;
const DEFAULT_TIME_LIMIT_MS = 600_000;
const SHOWN_TRACE_LINES = 12;

/** The course of a simulation. The same seed gives the same report. */
export interface SimulationReport {
  /** The seed of the run. */
  readonly seed: number;
  /** Virtual duration. */
  readonly virtualMs: number;
  /** Number of log entries that the first service has handled. */
  readonly entryCount: number;
  /** Faults, elections and errors, each with its virtual time in seconds. */
  readonly trace: readonly string[];
}

/** A simulation has found a fault. `cause` is the original error. */
export class SimulationFailure extends Error {
  override readonly name = 'SimulationFailure';
  /** The course of the simulation up to the failure. */
  readonly report: SimulationReport;

  /** @internal */
  constructor(cause: unknown, report: SimulationReport) {
    const { seed, virtualMs, trace } = report;
    const repeat = `The same seed repeats this run: seed=${seed} virtualMs=${virtualMs}. Its last events:`;
    super([toError(cause).message, repeat, ...trace.slice(-SHOWN_TRACE_LINES)].join('\n'), { cause });
    this.report = report;
  }
}

/**
 * Runs a service on a cluster with virtual time, network and disks, under random faults. Drivers, archives, consensus
 * modules and clients are the real ones.
 *
 *     await simulate({ service: createService, nodes: 3, seed, message: (random) => `add ${random.nextInt(10)}` });
 *
 * @throws SimulationFailure if the service throws or acts differently on two members, or if the cluster does not
 * recover; ConfigurationError.
 */
export function simulate(options: SimulationOptions & FaultOptions): Promise<SimulationReport>;
/**
 * Runs a script in place of the random faults. It begins when all members have joined the first leader.
 *
 * @param script must wait only for the cluster and its clients. Real timers or I/O make the run unrepeatable.
 * @throws SimulationFailure also with what the script throws.
 */
export function simulate<Service extends ClusteredService>(
  options: SimulationOptions<Service>,
  script: (cluster: SimulatedCluster<Service>) => Promise<unknown>,
): Promise<SimulationReport>;
export async function simulate(
  options: SimulationOptions & FaultOptions,
  script = (cluster: SimulatedCluster): Promise<unknown> => cluster.runFaults(options),
): Promise<SimulationReport> {
  validate(options);
  const { seed = 1 } = options;
  const timeLimitMs = millisecondsOf('timeLimitMs', options.timeLimitMs ?? DEFAULT_TIME_LIMIT_MS);
  const timeline = new Timeline(seed, millisecondsOf('stepMs', options.stepMs ?? 1), options.log, {
    memory: options.memory,
    hasFixedOrder: options.hasFixedOrder === true,
  });
  const cluster = new SimulatedCluster(timeline, options);
  const report = (): SimulationReport => ({
    seed,
    virtualMs: cluster.nowMs,
    entryCount: cluster.entryCount,
    trace: timeline.trace,
  });
  try {
    options.prepare?.(cluster);
    for (const node of cluster.nodes) {
      node.start();
    }
    await timeline.run(
      cluster.settle().then(() => script(cluster)),
      timeLimitMs,
    );
    return report();
  } catch (error) {
    throw new SimulationFailure(error, report());
  }
}

function validate({ service, module, nodes = 1, seed = 1, stepMs = 1 }: SimulationOptions): void {
  const factories = [service].flat();
  if ((factories.length === 0 && module === undefined) || factories.some((create) => typeof create !== 'function')) {
    throw new ConfigurationError(
      'service must be a function that creates the service, because each node needs its own',
    );
  }
  if (!Number.isInteger(nodes) || nodes < 1 || nodes > MAX_NODES) {
    throw new ConfigurationError(`nodes must be from 1 to ${MAX_NODES}: nodes=${nodes}`);
  }
  if (!Number.isInteger(millisecondsOf('stepMs', stepMs)) || millisecondsOf('stepMs', stepMs) < 1) {
    throw new ConfigurationError(`stepMs must be a whole number above 0: stepMs=${stepMs}`);
  }
  if (!Number.isSafeInteger(seed)) {
    throw new ConfigurationError(`seed must be an integer: seed=${seed}`);
  }
}

// Simulates a typed service: clients call it, faults come and go, and an upgrade rolls through the members.

/** Fits the messages of the simulation's short terms. */
const BATCH_LENGTH = 4096;
const WAIT_MS = 60_000;
const MAX_STEP_PAUSE_MS = 100;
const DEFAULT_DURATION_MS = 15_000;

/** The options of {@link simulateService}. */
export interface ServiceSimulationOptions<S extends Shape>
  extends Omit<SimulationOptions, 'service'>,
    Omit<FaultOptions, 'message'>,
    MemberCredentials {
  /** The service. Clients use this definition. */
  readonly service: Definition<S>;
  /** An earlier release. The members start with it, and are upgraded to `service` one by one during the faults. */
  readonly upgradeFrom?: Definition | undefined;
  /**
   * The action that each client repeats. A `CallError` ends only that step. `index` counts the steps of all clients.
   */
  readonly step?: (client: ServiceClient<S>, random: SeededRandom, index: number) => Promise<unknown>;
  /** Throws if the state is wrong. It runs on each member after each command, timer and migration. */
  readonly invariant?: (state: ReadonlyTables<S['state']>, version: number) => void;
  /** Runs at the end, when the cluster has recovered and all steps have ended. */
  readonly verify?: (client: ServiceClient<S>) => Promise<unknown>;
}

/** The argument of a script of {@link simulateService}. */
export interface ServiceSimulation<S extends Shape> {
  /** Nodes, network and time. */
  readonly cluster: SimulatedCluster;
  /** Connects a client, by default with the credentials of the members. It need not be closed. */
  connect(options?: ClusterConnectOptions): Promise<ServiceClient<S>>;
  /** Like `connect`, for a client that reads at a standby. See `cluster.addNode`. */
  connectStandby(node: SimulatedNode, options?: ClusterConnectOptions): Promise<StandbyClient<S>>;
  /** Kills a member, and starts it with this release. */
  deploy(node: SimulatedNode, release: Definition): void;
}

/**
 * Runs a typed service on a cluster with virtual time, network and disks. See the guide `cluster-typed.md`.
 *
 * @param script runs in place of the random faults and steps.
 * @throws SimulationFailure as `simulate`, and if the invariant, a step or `verify` throws.
 */
export function simulateService<S extends Shape>(
  options: ServiceSimulationOptions<S>,
  script = (simulation: ServiceSimulation<S>): Promise<unknown> => runAtRandom(simulation, options),
): Promise<SimulationReport> {
  const { service, upgradeFrom = service, invariant, credentialsSupplier } = options;
  const releases = new Map<string | undefined, Definition>();
  let onViolation: (error: unknown) => void;
  const violated = new Promise<never>((_, reject) => {
    onViolation = reject;
  });
  violated.catch(() => undefined); // the script may not have begun
  const onChange = (tables: TableStore, version: number): void => {
    try {
      invariant?.(tables.view(service.rules.tables.keys()) as never, version);
    } catch (error) {
      onViolation(error);
    }
  };
  const create = () =>
    serviceOfRules({
      rules: ({ context }) => (releases.get(context.properties['aeron.cluster.member.id']) ?? upgradeFrom).rules,
      onChange: invariant && onChange,
      credentialsSupplier,
    });
  return simulate({ ...options, service: create }, (cluster) => {
    const connect = (given?: ClusterConnectOptions): Promise<ServiceClient<S>> =>
      openClient(service.rules, {
        open: (attempt) => cluster.connect({ credentialsSupplier, ...given, ...attempt }),
        nowMs: () => cluster.nowMs,
        timeoutMs: WAIT_MS,
        signal: undefined,
        batchLength: BATCH_LENGTH,
      });
    const connectStandby = ({ address }: SimulatedNode, given?: ClusterConnectOptions): Promise<StandbyClient<S>> =>
      connect({
        ingressEndpoints: formatIngressEndpoints([memberAt(0, address)]),
        readsStandby: true,
        ...given,
      }) as Promise<never>;
    const deploy = (node: SimulatedNode, release: Definition): void => {
      cluster.note(`node${node.id} gets the code of version ${release.rules.version}`);
      releases.set(String(node.id), release);
      node.kill();
      node.start();
    };
    return Promise.race([violated, script({ cluster, connect, connectStandby, deploy })]);
  });
}

async function runAtRandom<S extends Shape>(
  { cluster, connect, deploy }: ServiceSimulation<S>,
  options: ServiceSimulationOptions<S>,
): Promise<void> {
  const { service, upgradeFrom, step, verify, clients: clientCount = 2, durationMs = DEFAULT_DURATION_MS } = options;
  const observer = await connect();
  const clients = await Promise.all(Array.from({ length: step === undefined ? 0 : clientCount }, () => connect()));
  let isOver = false;
  let index = 0;
  const work = async (client: ServiceClient<S>): Promise<void> => {
    for (const random = cluster.random.fork(); !isOver; await cluster.advance(1 + random.nextInt(MAX_STEP_PAUSE_MS))) {
      await step?.(client, random, index++).catch((error) => error instanceof CallError || Promise.reject(error));
    }
  };
  const rollOut = async (): Promise<void> => {
    for (const node of upgradeFrom === undefined ? [] : cluster.nodes) {
      await cluster.advance(
        cluster.random.nextInt(Math.ceil(millisecondsOf('durationMs', durationMs) / cluster.nodes.length)),
      );
      deploy(node, service);
    }
  };
  const disturb = async (): Promise<void> => {
    await Promise.all([cluster.runFaults({ ...options, clients: 0 }), rollOut()]);
    for (const endMs = cluster.nowMs + WAIT_MS; (await observer.status()).version !== service.rules.version; ) {
      if (cluster.nowMs > endMs) {
        throw new Error(`the upgrade does not begin: status=${JSON.stringify(await observer.status())}`);
      }
      await cluster.advance(MAX_STEP_PAUSE_MS);
    }
    await cluster.advance(5 * MAX_STEP_PAUSE_MS);
    isOver = true;
  };
  await Promise.all([disturb(), ...clients.map(work)]);
  await verify?.(observer);
  await cluster.snapshot();
}
