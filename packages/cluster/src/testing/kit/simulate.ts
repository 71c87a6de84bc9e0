// SPDX-License-Identifier: Apache-2.0
/** `simulate` runs one simulation, and turns any failure into an error that names the seed. */
import { ConfigurationError } from '@aeron/core';
import { checkArgument, checkOptions, Expect, type OptionKinds, toError, toMilliseconds } from '@aeron/core/internal';
import { Timeline } from '@aeron/core/internal-testing';
import type { ClusteredService } from '../../service/clustered-service.ts';
import type { FaultOptions } from './random-faults.ts';
import { FAULT_OPTIONS } from './random-faults.ts';
import { runUpgrade } from './random-upgrade.ts';
import { SimulatedCluster, type SimulationOptions } from './simulated-cluster.ts';
import { RELEASE_OPTIONS } from './simulation-options.ts';

const MAX_NODES = 9;
const DEFAULT_TIME_LIMIT_MS = 600_000;
const MAX_TRACE_LINES = 12;

/** A summary of what happened in a simulation. The same seed gives the same report. */
export interface SimulationReport {
  /** The seed of the run. */
  readonly seed: number;
  /** The duration of the simulation, in virtual time. */
  readonly virtualMs: number;
  /** Number of log entries that the service with id 0 has applied. */
  readonly entryCount: number;
  /** Faults, elections and errors, each with its virtual time in seconds. */
  readonly trace: readonly string[];
}

/** The error that a failed simulation throws. `cause` is the original error. */
export class SimulationFailure extends Error {
  override readonly name = 'SimulationFailure';
  /** The report of the simulation up to the failure. */
  readonly report: SimulationReport;

  /** @internal */
  constructor(cause: unknown, report: SimulationReport) {
    const { seed, virtualMs, trace } = report;
    const reproduceHint = `The same seed reproduces this run: seed=${seed} virtualMs=${virtualMs}. Its last events:`;
    super([toError(cause).message, reproduceHint, ...trace.slice(-MAX_TRACE_LINES)].join('\n'), { cause });
    this.report = report;
  }
}

/**
 * Runs a service on a cluster with virtual time, network and disks, under random faults. Drivers, archives, consensus
 * modules and clients are the real ones.
 *
 * ```ts
 * await simulate({ service: createService, nodes: 3, seed, message: (random) => `add ${random.nextInt(10)}` });
 * ```
 *
 * @throws SimulationFailure if the service throws or acts differently on two members, or if the cluster does not
 * recover; ConfigurationError.
 */
export function simulate(options: SimulationOptions & FaultOptions): Promise<SimulationReport>;
/**
 * Runs your test script instead of injecting random faults. The script starts when all members have joined the first
 * leader.
 *
 * @param script the test to run. It must wait only for the cluster and its clients, because real timers or I/O make the
 *   run non-reproducible.
 * @throws SimulationFailure, which also wraps any error that the script throws.
 */
export function simulate<Service extends ClusteredService>(
  options: SimulationOptions<Service>,
  script: (cluster: SimulatedCluster<Service>) => Promise<unknown>,
): Promise<SimulationReport>;
export async function simulate(
  options: SimulationOptions & FaultOptions,
  script = (cluster: SimulatedCluster): Promise<unknown> => runRandomScript(cluster, options),
): Promise<SimulationReport> {
  validate(options);
  checkArgument('script', script, Expect.function);
  const { seed = 1 } = options;
  const timeLimitMs = toMilliseconds('timeLimitMs', options.timeLimitMs ?? DEFAULT_TIME_LIMIT_MS);
  const timeline = new Timeline(seed, toMilliseconds('stepMs', options.stepMs ?? 1), options.log, {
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

const SIMULATION_OPTION_TYPES: OptionKinds<SimulationOptions & FaultOptions> = {
  ...FAULT_OPTIONS,
  ...RELEASE_OPTIONS,
  upgradeFrom: Expect.record,
  module: Expect.function,
  nodes: Expect.integer(1, MAX_NODES),
  seed: Expect.safeInteger,
  properties: Expect.record,
  allowsNodeFailures: Expect.boolean,
  allowsServiceErrors: Expect.boolean,
  checksDeterminism: Expect.boolean,
  timeLimitMs: Expect.timeout,
  stepMs: Expect.duration,
  prepare: Expect.function,
  log: Expect.function,
  memory: Expect.object('a memory pool'),
  hasFixedOrder: Expect.boolean,
  observesServices: Expect.boolean,
};

function validate(options: SimulationOptions & FaultOptions): void {
  checkOptions('options', options, SIMULATION_OPTION_TYPES);
  checkArgument('stepMs', toMilliseconds('stepMs', options.stepMs ?? 1), Expect.integer(1));
  if ([options.service].flat().length === 0 && options.module === undefined) {
    throw new ConfigurationError('a simulation needs a service, or a module option that returns an extension');
  }
}

function runRandomScript(cluster: SimulatedCluster, options: SimulationOptions & FaultOptions): Promise<void> {
  const { service, appVersion, upgradeFrom } = options;
  return upgradeFrom === undefined
    ? cluster.runFaults(faultOptionsOf(options))
    : runUpgrade(cluster, { service, appVersion }, faultOptionsOf(options));
}

function faultOptionsOf(options: FaultOptions): FaultOptions {
  return Object.fromEntries(Object.entries(options).filter(([name]) => name in FAULT_OPTIONS));
}
