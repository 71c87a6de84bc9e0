// SPDX-License-Identifier: Apache-2.0
/**
 * Runs a command-line program: reads its command line and properties files, ends it in order on signals, prints what has gone wrong and
 * what to do about it, and sets the exit status.
 */
import { readdirSync } from 'node:fs';
import { isAeronError } from '../base/aeron-error.ts';
import type { SettingsTable } from '../config/settings.ts';
import { type CommandLine, type CommandLineDefinition, ProgramExit, parseCommandLine } from './command-line.ts';
import {
  EXIT_FAILURE,
  onOutputError,
  type ProgramText,
  print,
  stopOnSignals,
  stopWithNpx,
  toolSignalStatus,
  USAGE_ADVICE,
} from './program-process.ts';
import { loadProperties, type ProgramSettings } from './program-settings.ts';

/** @aeron/agent, if loaded, sets this hook to receive the settings that a server reads from files. */
const EVENT_LOG_SETTINGS = Symbol.for('@aeron/agent/settings');
type WithEventLog = typeof globalThis & { readonly [EVENT_LOG_SETTINGS]?: (settings: ProgramSettings) => void };

export interface ProgramCall<T extends SettingsTable = SettingsTable> extends CommandLine<T> {
  /** Aborted by SIGINT and SIGTERM: the program should end. */
  readonly signal: AbortSignal;
}

export interface Program<T extends SettingsTable = SettingsTable> extends CommandLineDefinition<T> {
  /**
   * If present, the arguments are properties files, or presets in this folder. If the program has `arguments` of its
   * own, only those that end with `.properties` are, and `run` does not get them.
   */
  readonly presets?: URL;
  /** Exit status after a signal, by its number. Default: 0 for SIGINT, 143 for SIGTERM. */
  readonly signalStatus?: (signalNumber: number) => number;
  /** True for a server, which continues if nobody reads its output. */
  readonly isServer?: boolean;
  /**
   * Explains an error to the user.
   *
   * @returns lines: what is wrong, then what to do. Undefined for an unexpected error, whose stack is printed.
   */
  readonly explain?: (error: unknown) => readonly string[] | undefined;
  /** Does the work. @returns text to print, or the exit status if it is not 0. */
  run(call: ProgramCall<T>): ProgramText | Promise<number | undefined>;
}

/** Runs the program and sets the exit status of the process. Never rejects. */
export async function runProgram<T extends SettingsTable>(
  program: Program<T>,
  args: readonly string[] = process.argv.slice(2),
): Promise<void> {
  process.stdout.on('error', program.isServer === true ? () => undefined : onOutputError);
  let signal: AbortSignal | undefined;
  try {
    const call = await prepare(program, args);
    signal = call.signal;
    const result = program.run(call);
    if (result instanceof Promise) {
      process.exitCode = (await result) ?? process.exitCode;
    } else {
      await print(result);
    }
  } catch (error) {
    if (error instanceof ProgramExit) {
      process.exitCode = error.status;
      return;
    }
    if (signal?.aborted && error === signal.reason) {
      console.error(`${program.name}: interrupted`);
      process.exitCode ||= EXIT_FAILURE;
      return;
    }
    const lines = (program.explain ?? explainError)(error) ?? [String((error as Error)?.stack ?? error)];
    console.error(`${program.name}: ${lines.join('\n')}`);
    process.exitCode = EXIT_FAILURE;
  }
}

/** Explains errors that Aeron has a code for. */
export function explainError(error: unknown): readonly string[] | undefined {
  if (!isAeronError(error)) {
    return undefined;
  }
  const isUsage = error.code === 'CONFIGURATION' || error.code === 'INVALID_ARGUMENT';
  return [`${error.code}: ${error.message}`, ...(isUsage ? [USAGE_ADVICE] : [])];
}

async function prepare<T extends SettingsTable>(program: Program<T>, args: readonly string[]): Promise<ProgramCall<T>> {
  const commandLine = parseCommandLine(withPropertiesFiles(program), args);
  const isFile = (word: string): boolean =>
    program.presets !== undefined && (program.arguments === undefined || word.endsWith('.properties'));
  for (const source of commandLine.arguments.filter(isFile)) {
    await loadProperties(commandLine.sources, source, program.presets);
  }
  warnAboutMisspeltNames(program, Object.keys(commandLine.sources.properties));
  const stopping = new AbortController();
  stopOnSignals(stopping, program.signalStatus ?? toolSignalStatus);
  if (program.isServer === true) {
    (globalThis as WithEventLog)[EVENT_LOG_SETTINGS]?.(commandLine.sources);
    stopWithNpx(stopping);
  }
  return { ...commandLine, arguments: commandLine.arguments.filter((word) => !isFile(word)), signal: stopping.signal };
}

function withPropertiesFiles<T extends SettingsTable>(program: Program<T>): CommandLineDefinition<T> {
  if (program.presets === undefined || program.arguments !== undefined) {
    return program;
  }
  const names = readdirSync(program.presets).join(', ');
  const doc = `properties files: a path, a file:// or http:// URL, or the name of a preset (${names})`;
  return { ...program, arguments: [{ usage: '[properties...]', doc }] };
}

function warnAboutMisspeltNames(
  { name, settings, otherSettings }: CommandLineDefinition,
  names: readonly string[],
): void {
  const rows = [settings, otherSettings].flatMap((table) => Object.values(table?.rows ?? {}));
  const known = rows.flatMap(({ property }) => property ?? []);
  for (const misspelt of findMisspeltNames(names, known)) {
    console.error(`${name}: unknown setting ${misspelt.given} is ignored, did you mean ${misspelt.known}?`);
  }
}

// Finds misspelt property names. Programs ignore properties that they do not know, as the reference does, because one properties
// file can serve a driver, a client and an archive. A name that differs from a known one by a letter or two is a mistake.

/** Number of letters that may be missing, added or replaced. */
const MAX_DISTANCE = 2;

export interface MisspeltName {
  readonly given: string;
  readonly known: string;
}

export function findMisspeltNames(given: readonly string[], known: readonly string[]): readonly MisspeltName[] {
  return given
    .filter((name) => !known.includes(name))
    .flatMap((name) => {
      const nearest = nearestName(name, known);
      return nearest === undefined ? [] : [{ given: name, known: nearest }];
    });
}

function nearestName(name: string, known: readonly string[]): string | undefined {
  let best: string | undefined;
  let bestDistance = MAX_DISTANCE + 1;
  for (const candidate of known) {
    if (Math.abs(candidate.length - name.length) < bestDistance) {
      const distance = editDistance(name, candidate);
      if (distance < bestDistance) {
        best = candidate;
        bestDistance = distance;
      }
    }
  }
  return best;
}

/** Levenshtein distance. */
function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const replaced = (row[j - 1] as number) + (a[i - 1] === b[j - 1] ? 0 : 1);
      next.push(Math.min(replaced, (row[j] as number) + 1, (next[j - 1] as number) + 1));
    }
    row = next;
  }
  return row[b.length] as number;
}
