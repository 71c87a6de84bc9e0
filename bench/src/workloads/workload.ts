// SPDX-License-Identifier: Apache-2.0
/** Workloads: the rows are data, and `run` measures one contender once. */
import type { Contender, DriverProperties, ProgramArguments, ProgramName } from '../contenders/contender.ts';
import type { PeerName, PeerRun } from '../contenders/peers.ts';
import type { Program, Values } from '../contenders/program.ts';
import type { Scale } from './scale.ts';

/** Target for this implementation. */
export interface Target {
  /** Minimum ratio to Java Aeron. */
  readonly ratio?: number;
  /** Maximum value, for metrics where less is better. */
  readonly atMost?: number;
  /** Minimum value, for metrics where more is better. */
  readonly atLeast?: number;
  /** Minimum ratio to an alternative. */
  readonly peer?: { readonly name: PeerName; readonly ratio: number };
}

/** A row of the table. */
export interface Metric {
  readonly id: string;
  readonly name: string;
  readonly unit: string;
  readonly isHigherBetter: boolean;
  /** By variant. '' if the workload has no variants. */
  readonly targets?: Readonly<Record<string, Target>>;
}

/**
 * A way to run this implementation, such as a driver setting. Each variant has its own row, compared with the same
 * run of Java Aeron.
 */
export interface Variant {
  readonly name: string;
  readonly properties: DriverProperties;
  /**
   * Only this program is from this implementation. The driver and the other programs are Java Aeron's, so they don't
   * affect the ratio.
   */
  readonly ourProgram?: ProgramName;
}

export interface Workload {
  /** Heading of its table. */
  readonly group: string;
  readonly metrics: readonly Metric[];
  readonly isQuick?: boolean;
  readonly isOursOnly?: boolean;
  readonly variants?: readonly Variant[];
  /** The alternatives, and how to measure them. */
  readonly peers?: readonly (PeerRun | { readonly peer: PeerName; run(scale: Scale): Promise<Values> })[];
  /** @returns a value for each metric id. */
  run(fixture: WorkloadFixture): Promise<Values>;
}

/** A running driver. */
export interface RunningDriver {
  readonly directory: string;
  readonly program: Program;
  start(name: ProgramName, args: ProgramArguments): Program;
  /** Stops it early. @returns its report. */
  end(): Promise<Values>;
}

export interface DriverExtras {
  /** Whether its process loads the event log. Only for this implementation. */
  readonly hasEventLog?: boolean;
}

/** The environment of a workload: one contender in one round. */
export interface WorkloadFixture {
  readonly contender: Contender;
  readonly scale: Scale;
  /** Settings of the variant. */
  readonly properties: DriverProperties;
  /** Starts a driver, and stops it afterwards. @returns the result of `use`. */
  withDriver<T>(
    properties: DriverProperties,
    use: (driver: RunningDriver) => Promise<T>,
    extras?: DriverExtras,
  ): Promise<T>;
  /** Runs a program that does not use a driver of the benchmark. */
  runAlone(name: ProgramName, args: ProgramArguments): Promise<Values>;
}

/** @throws Error if the program did not report the value. */
export function namedValue(result: Values, name: string): number {
  const value = result[name];
  if (value === undefined) {
    throw new Error(`missing ${name} in the report of a program: ${JSON.stringify(result)}`);
  }
  return value;
}

const NS_PER_US = 1_000;
const PERCENTILES = ['p50', 'p99', 'p99.9'] as const;

/** Thousands of messages per second. */
export function kiloRate(result: Values): number {
  return (namedValue(result, 'count') * 1e6) / namedValue(result, 'elapsedNs');
}

/** Millions of messages per second. */
export function megaRate(result: Values): number {
  return kiloRate(result) / 1e3;
}

/** Rows for round trips. */
export function latencyMetrics(id: string, name: string, targets: Metric['targets'][] = []): readonly Metric[] {
  return PERCENTILES.map((percentile, index) => ({
    id: `${id}.${percentile}`,
    name: index === 0 ? `${name}, p50` : `  ${percentile}`,
    unit: 'µs',
    isHigherBetter: false,
    ...(targets[index] === undefined ? {} : { targets: targets[index] }),
  }));
}

export function latencyValues(id: string, result: Values): Values {
  return Object.fromEntries(PERCENTILES.map((name) => [`${id}.${name}`, namedValue(result, name) / NS_PER_US]));
}
