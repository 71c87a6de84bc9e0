// SPDX-License-Identifier: Apache-2.0
/**
 * aeron-stat as plain text: one snapshot, or repeated ones until the user stops it. The live screen for terminals is in
 * live-stat.ts.
 *
 * @source aeron-samples/AeronStat, aeron_stat.c
 */

import { defaultAeronDirectory } from '@aeron/codecs/internal';
import { AeronError, DURATION_FORMS, delay, parseDurationMs, printable, withFields } from '@aeron/core/internal';
import { type DriverState, type Finding, MIN_REPORTED_DURATION_MS, worstSeverityOf } from '../observe/driver-state.ts';
import { explain } from '../observe/explain.ts';
import { buildFlows, describeUnobservedEnds } from '../observe/flows.ts';
import { formatCount } from '../observe/format.ts';
import { MachineObserver } from '../observe/machine-observer.ts';
import { openCncFile } from './driver-files.ts';
import { type DriverSnapshot, DriverSnapshotReader, warnIfDriverStopped } from './driver-snapshot.ts';
import {
  type CounterFilter,
  FILTER_NAMES,
  type FilterName,
  passesFilter,
  statDocument,
  statLines,
} from './stat-text.ts';
import { jsonLine } from './text.ts';
import { joinLines, type ToolContext } from './tool-context.ts';

export interface StatOptions {
  readonly updateIntervalMs: number;
  /** Whether to print repeatedly. */
  readonly watch: boolean;
  readonly filter: CounterFilter;
}

/** Prints a snapshot of the driver's counters, once or repeatedly. @throws the errors of `openCncFile`. */
export async function* aeronStat(context: ToolContext, options: StatOptions): AsyncGenerator<string> {
  using reader = await DriverSnapshotReader.open(context);
  warnIfDriverStopped(context, reader.snapshot());
  do {
    const snapshot = filterSnapshot(reader.snapshot(), options.filter);
    yield context.json ? jsonLine(statDocument(snapshot)) : joinLines(statLines(snapshot));
    if (options.watch && !context.signal.aborted) {
      await delay(context.platform.scheduler, options.updateIntervalMs, context.signal);
    }
  } while (options.watch && !context.signal.aborted);
}

/** The snapshot with only the counters that match the filter. */
export function filterSnapshot(snapshot: DriverSnapshot, filter: CounterFilter): DriverSnapshot {
  return { ...snapshot, counters: snapshot.counters.filter((row) => passesFilter(filter, row)) };
}

// `aeron-stat --explain`: watches the drivers briefly, and prints the findings that aeron-view shows.

const SAMPLE_INTERVAL_MS = 500;
const MAX_SHOWN_SYMPTOMS = 5;
const EXPLAIN_DURATION_MS = MIN_REPORTED_DURATION_MS + 2 * SAMPLE_INTERVAL_MS;

/**
 * Samples what aeron-view would show, and prints the findings. The default directory stands for the whole machine.
 *
 * @returns whether a finding is critical.
 * @throws the errors of `openCncFile`.
 */
export async function* explainStat(context: ToolContext): AsyncGenerator<string, boolean> {
  const { platform, directory } = context;
  const isDefault = directory === platform.files.canonical(defaultAeronDirectory(platform.host));
  using cleanup = new DisposableStack();
  const observer = cleanup.adopt(new MachineObserver(platform, isDefault ? [] : [directory]), (each) => each.close());
  let drivers = observer.sample();
  if (drivers.every(({ status }) => status === 'unreadable')) {
    // opened only to wait for a starting driver, and to fail in the same way as the other tools
    (await openCncFile(context)).close();
    drivers = observer.sample();
  }
  for (let watchedMs = 0; watchedMs < EXPLAIN_DURATION_MS && !context.signal.aborted; watchedMs += SAMPLE_INTERVAL_MS) {
    await delay(context.platform.scheduler, SAMPLE_INTERVAL_MS, context.signal);
    drivers = observer.sample();
  }
  if (context.signal.aborted) {
    return false;
  }
  const flows = buildFlows(drivers);
  const findings = explain(drivers, flows);
  const unobserved = describeUnobservedEnds(flows);
  const isCritical = worstSeverityOf(findings) === 'critical';
  if (context.json) {
    yield jsonLine({
      findings: findings.map((finding) => findingToJson(finding, drivers)),
      ...(unobserved !== undefined && { unseen: unobserved }),
    });
    return isCritical;
  }
  const result = findings.length === 0 ? 'no problems found' : formatCount(findings.length, 'finding');
  const summary = `Watched ${formatCount(flows.length, 'stream')} for ${EXPLAIN_DURATION_MS / 1000} s: ${result}.`;
  const lines = findings.flatMap((each) => formatFinding(each, drivers.length > 1 ? directoryOf(each, drivers) : ''));
  yield joinLines([summary, ...(unobserved === undefined ? [] : [unobserved]), ...lines].map(printable));
  return isCritical;
}

function directoryOf({ driverId }: Finding, drivers: readonly DriverState[]): string {
  return drivers.find(({ id }) => id === driverId)?.directory ?? '';
}

function findingToJson(finding: Finding, drivers: readonly DriverState[]): object {
  const { code, severity, text, advice, symptoms, driverId: _id, flowKey: _key, culprit: _culprit, ...rest } = finding;
  const fields = { directory: directoryOf(finding, drivers), ...rest };
  return { code, severity, fields, text, advice, symptoms: symptoms?.map((each) => findingToJson(each, drivers)) };
}

export function formatFinding({ severity, text, advice, symptoms = [] }: Finding, directory = ''): string[] {
  // Remove duplicates, because symptoms of different streams can have the same text.
  const texts = [...new Set(symptoms.map((symptom) => symptom.text))];
  const hiddenCount = texts.length - MAX_SHOWN_SYMPTOMS;
  return [
    '',
    `${severity}: ${text}`,
    `  ${advice}${directory && ` The driver's directory is ${directory}.`}`,
    ...texts.slice(0, MAX_SHOWN_SYMPTOMS).map((symptom) => `  symptom: ${symptom}`),
    ...(hiddenCount > 0 ? [`  ${formatCount(hiddenCount, 'more symptom')}. Use --json to list all`] : []),
  ];
}

// The `name=value` arguments of aeron-stat, compatible with Aeron's Java tool. Pure.

/** The parsed arguments. Missing ones are undefined. */
export type StatArguments = Partial<StatOptions> & Pick<StatOptions, 'filter'>;

/** Parses the `name=value` arguments. @throws AeronError INVALID_ARGUMENT, whose message names the invalid argument. */
export function parseStatArguments(args: readonly string[]): StatArguments {
  let result: StatArguments = { filter: {} };
  for (const argument of args) {
    const separator = argument.indexOf('=');
    if (separator < 0) {
      throw new AeronError('INVALID_ARGUMENT', `Arguments must be in name=pattern format: Invalid '${argument}'`);
    }
    const name = argument.slice(0, separator);
    const value = argument.slice(separator + 1);
    if (name === 'watch') {
      result = { ...result, watch: parseWatch(value) };
    } else if (name === 'delay') {
      result = { ...result, updateIntervalMs: parseDelayMs(value) };
    } else if (isFilterName(name)) {
      result = { ...result, filter: { ...result.filter, [name]: parsePattern(name, value) } };
    } else {
      throw new AeronError('INVALID_ARGUMENT', `Unrecognised argument: '${argument}'`);
    }
  }
  return result;
}

/** Parses `true` or `false`. @throws AeronError INVALID_ARGUMENT for anything else. */
export function parseWatch(text: string): boolean {
  if (text !== 'true' && text !== 'false') {
    throw new AeronError('INVALID_ARGUMENT', withFields`expected true or false: watch=${text}`);
  }
  return text === 'true';
}

/**
 * Parses the `delay` argument. A number without a unit is seconds, as in Java Aeron.
 *
 * @throws AeronError INVALID_ARGUMENT unless the delay is above 0.
 */
function parseDelayMs(text: string): number {
  const delayMs = parseDurationMs(/^\d+$/.test(text) ? `${text}s` : text);
  if (delayMs === undefined || delayMs === 0) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`expected a number of seconds above 0, or ${DURATION_FORMS}: delay=${text}`,
    );
  }
  return delayMs;
}

function isFilterName(name: string): name is FilterName {
  return (FILTER_NAMES as readonly string[]).includes(name);
}

function parsePattern(name: FilterName, source: string): RegExp {
  try {
    return new RegExp(source);
  } catch (cause) {
    throw new AeronError('INVALID_ARGUMENT', `invalid regular expression: ${name}=${source}`, { cause });
  }
}
