// SPDX-License-Identifier: Apache-2.0
/**
 * Runs a command-line program: reads its command line and properties files, shuts down gracefully on signals, prints
 * errors with advice, and sets the exit code.
 */

import { readdirSync } from 'node:fs';
import { inspect } from 'node:util';
import { errorLogMessage, isAeronError, realTime, systemErrorOf, toError } from '@aeron/base/internal';
import { logSettings } from '../config/log-settings.ts';
import { resolveSettings, selectsEvents } from '../config/resolve-settings.ts';
import type { SettingsTable } from '../config/settings.ts';
import { ComponentLogger } from '../log/component-logger.ts';
import { type StandardLogger, standardLogger } from '../log/standard-logger.ts';
import { type CommandLine, type CommandLineDefinition, ProgramExit, parseCommandLine } from './command-line.ts';
import { EXIT_FAILURE, EXIT_SUCCESS, EXIT_USAGE } from './exit-codes.ts';
import { type Print, printer } from './json-output.ts';
import {
  exitIfOutputIsBlocked,
  onOutputError,
  type ProgramText,
  print,
  printDiagnostic,
  stopOnSignals,
  stopWhenNpxExits,
  USAGE_ADVICE,
} from './program-process.ts';
import { loadProperties, type ProgramSettings } from './program-settings.ts';
import { KnownSettings, rejectCriticalSettings } from './unknown-settings.ts';

/** @aeron/agent, if loaded, sets this hook to receive the settings that a server reads from files. */
const EVENT_LOG_SETTINGS_HOOK = Symbol.for('@aeron/agent/settings');
type WithEventLog = typeof globalThis & { readonly [EVENT_LOG_SETTINGS_HOOK]?: (settings: ProgramSettings) => void };
const AGENT_MODULE = '@aeron/agent/register';
/** The environment variables that enable event logging, such as `AERON_EVENT_LOG` and `AERON_EVENT_CLUSTER_LOG`. */
const EVENT_LOG_VARIABLE_PATTERN = /^AERON_EVENT_(\w+_)?LOG$/;

const JSON_FLAG = { '--json': 'prints the results as JSON, one object per line' };
const STACK_TRACE_FLAG = { '--stack-trace': 'prints the stack trace of a fatal error' };

export interface ProgramContext<T extends SettingsTable = SettingsTable> extends CommandLine<T> {
  /** Aborted by SIGINT and SIGTERM: the process should shut down. */
  readonly signal: AbortSignal;
  /** Prints a result to standard output: as text, or with `--json` as an object. */
  readonly print: Print;
  /** The logger for the servers that the program launches. The logger follows `--log-level` and `--log-format`. */
  readonly logger: StandardLogger;
  /** Writes the command's own log messages. */
  readonly programLogger: ComponentLogger;
}

export interface Program<T extends SettingsTable = SettingsTable> extends CommandLineDefinition<T> {
  /**
   * The directory of the preset properties files. If it is set, each command-line argument is loaded as a properties
   * file or a preset. If the program also declares `arguments`, only those that end with `.properties` are loaded, and
   * they are not passed to `run`.
   */
  readonly presets?: URL;
  /**
   * True for a server. A server keeps running even if writing to its standard output fails. A signal is the normal way
   * to stop a server, so exiting on a signal counts as success.
   */
  readonly isServer?: boolean;
  /** True for a server that prints only log messages, no results. Only such a program lacks the option `--json`. */
  readonly onlyLogs?: boolean;
  /** Whether these arguments make the program run a driver, an archive or a member, which can log events. */
  readonly logsEvents?: (args: readonly string[]) => boolean;
  /** Returns advice for the user on how to fix an error, or undefined if the error message says everything. */
  readonly advise?: (error: Error) => readonly string[] | undefined;
  /** @returns text to print, or an exit code. Undefined means success, unless a signal interrupted the program. */
  run(context: ProgramContext<T>): ProgramText | Promise<number | undefined>;
}

/** Runs the program and sets the exit code of the process. Never rejects. */
export async function runProgram<T extends SettingsTable>(
  program: Program<T>,
  args: readonly string[] = process.argv.slice(2),
): Promise<void> {
  const isServer = program.isServer === true;
  const shutdownController = new AbortController();
  let context: ProgramContext<T> | undefined;
  let hasStarted = false;
  const report = (thrown: unknown): number =>
    reportFatalError(program, toError(thrown), context, { hasStarted, wantsStack: args.includes('--stack-trace') });
  process.stdout.on('error', isServer ? () => undefined : onOutputError);
  process.stderr.on('error', () => undefined); // an error on stderr can't be reported anywhere
  if (!isServer) {
    // Install this handler only for tools, because the handler prints the stack trace only with --stack-trace. A server
    // must always log the stack trace of a crash, which may be impossible to reproduce.
    process.on('uncaughtException', (thrown) => process.exit(report(thrown)));
  }
  let interruptedExitCode: number | undefined;
  let status: number | undefined;
  try {
    context = await createProgramContext(program, args, shutdownController, () => {
      hasStarted = isServer;
    });
    stopOnSignals(shutdownController, (signalExitCode) => {
      interruptedExitCode = isServer ? undefined : signalExitCode;
    });
    const result = program.run(context);
    if (result instanceof Promise) {
      status = await result;
    } else {
      await print(result);
    }
  } catch (error) {
    if (error instanceof ProgramExit) {
      status = error.status;
    } else if (
      !shutdownController.signal.aborted ||
      ![error, (error as Error)?.cause].includes(shutdownController.signal.reason)
    ) {
      status = report(error);
    } else if (!isServer) {
      printDiagnostic(`${program.name}: interrupted`);
      status = EXIT_FAILURE;
    }
  }
  // A command that finished its work despite a signal exits with success, so that a script does not retry the command.
  process.exitCode = status === EXIT_SUCCESS ? status : (interruptedExitCode ?? status ?? EXIT_SUCCESS);
  if (isServer) {
    exitIfOutputIsBlocked();
  }
}

/** Logs the error if a server has started, and otherwise prints it as a command-line error. @returns the exit code. */
function reportFatalError(
  { name, advise }: Pick<Program, 'name' | 'advise'>,
  error: Error,
  context: Pick<ProgramContext, 'logger' | 'programLogger'> | undefined,
  { hasStarted, wantsStack }: { readonly hasStarted: boolean; readonly wantsStack: boolean },
): number {
  const text = errorLines(error, advise?.(error), wantsStack).join('\n');
  const record = { ...errorLogMessage(error, name, realTime.epochMs()), level: 'error', message: text } as const;
  if (context?.logger.standardOptions.logFormat === 'json') {
    context.programLogger.write(record);
  } else if (context !== undefined && hasStarted) {
    context.programLogger.write({ ...record, stack: wantsStack ? inspect(error) : undefined });
  } else {
    printDiagnostic(`${name}: ${text}`);
    if (wantsStack) {
      printDiagnostic(inspect(error));
    }
  }
  return isUsageError(error) ? EXIT_USAGE : EXIT_FAILURE;
}

function isUsageError(error: Error): boolean {
  return isAeronError(error, 'CONFIGURATION') || isAeronError(error, 'INVALID_ARGUMENT');
}

/** Returns the lines to print for an error: first what is wrong, and then what to do. */
function errorLines(error: Error, advice: readonly string[] | undefined, wantsStack: boolean): readonly string[] {
  if (isAeronError(error)) {
    return [`${error.code}: ${error.message}`, ...(advice ?? (isUsageError(error) ? [USAGE_ADVICE] : []))];
  }
  const system = systemErrorOf(error);
  if (advice !== undefined || system === error) {
    return [error.message, ...(advice ?? (system?.path === undefined ? [] : ['Check the path and its permissions.']))];
  }
  return [
    `${error.name}: ${error.message}`,
    ...(wantsStack ? [] : ['Run with --stack-trace to see where the error occurred.']),
  ];
}

async function createProgramContext<T extends SettingsTable>(
  program: Program<T>,
  args: readonly string[],
  shutdownController: AbortController,
  onStarted: () => void,
): Promise<ProgramContext<T>> {
  const booleanFlags = { ...(program.onlyLogs !== true && JSON_FLAG), ...STACK_TRACE_FLAG };
  const hasLogOptions = program.isServer === true;
  const otherSettings = [...(program.otherSettings ?? []), ...(hasLogOptions ? [logSettings] : [])];
  const definition = { ...withPropertiesFiles(program), booleanFlags, hasLog: hasLogOptions, otherSettings };
  const commandLine = parseCommandLine(definition, args);
  const isPropertiesFile = (word: string): boolean =>
    program.presets !== undefined && (program.arguments === undefined || word.endsWith('.properties'));
  const tables = program.settings === undefined ? otherSettings : [program.settings, ...otherSettings];
  const files = commandLine.arguments.filter(isPropertiesFile);
  const warnings = await loadSettings(program, new KnownSettings(tables), commandLine.sources, files);
  const logOptions = resolveSettings(logSettings, hasLogOptions ? commandLine.sources : { environment: {} });
  const output = standardLogger({ ...logOptions, usesStandardOutput: !commandLine.has('--json') });
  const logger: StandardLogger = {
    ...output,
    info(details, message) {
      if (details.code === 'STARTED') {
        onStarted();
      }
      output.info(details, message);
    },
  };
  const programLogger = new ComponentLogger(program.name, logger);
  for (const text of warnings) {
    if (hasLogOptions) {
      programLogger.log('SETTING_NOT_APPLIED', text);
    } else {
      printDiagnostic(`${program.name}: ${text}`, 'warn');
    }
  }
  if (program.logsEvents?.(commandLine.arguments)) {
    await startEventLog(commandLine.sources);
  }
  if (program.isServer === true) {
    stopWhenNpxExits(shutdownController);
    shutdownController.signal.addEventListener('abort', () => {
      const { message, fields = {} } = shutdownController.signal.reason;
      programLogger.log('STOPPING', { text: message, fields });
    });
  }
  return {
    ...commandLine,
    arguments: commandLine.arguments.filter((word) => !isPropertiesFile(word)),
    signal: shutdownController.signal,
    logger,
    programLogger,
    print: printer(commandLine.has('--json'), (line) => console.log(line)),
  };
}

/**
 * Loads @aeron/agent if the settings enable event logging, so that no `--import` option is needed. If that package is
 * not installed, each component logs a warning at startup.
 */
async function startEventLog(settings: ProgramSettings): Promise<void> {
  const variables = Object.entries(settings.environment);
  if (variables.some(([name, value]) => EVENT_LOG_VARIABLE_PATTERN.test(name) && selectsEvents(value))) {
    await importIfInstalled(AGENT_MODULE);
  }
  (globalThis as WithEventLog)[EVENT_LOG_SETTINGS_HOOK]?.(settings);
}

async function importIfInstalled(name: string): Promise<void> {
  try {
    await import(/* webpackIgnore: true */ name);
  } catch (error) {
    if (!String((error as { code?: unknown }).code).endsWith('MODULE_NOT_FOUND')) {
      throw error;
    }
  }
}

function withPropertiesFiles<T extends SettingsTable>(program: Program<T>): CommandLineDefinition<T> {
  if (program.presets === undefined || program.arguments !== undefined) {
    return program;
  }
  const names = readdirSync(program.presets).join(', ');
  const doc = `properties files: a path, a file:// or http:// URL, or the name of a preset (${names})`;
  return { ...program, arguments: [{ usage: '[properties...]', doc }] };
}

/**
 * Loads the properties files into `sources`.
 *
 * @returns a warning for each unknown setting.
 * @throws ConfigurationError if a server has an unknown setting that could change membership or security.
 */
async function loadSettings(
  { presets, isServer }: Pick<Program, 'presets' | 'isServer'>,
  known: KnownSettings,
  sources: ProgramSettings,
  files: readonly string[],
): Promise<string[]> {
  const unknown = [known.checkEnvironment(process.env), known.checkNames(Object.keys(sources.properties))];
  for (const file of files) {
    unknown.push(known.checkFile(file, await loadProperties(sources, file, presets)));
  }
  if (isServer === true) {
    rejectCriticalSettings(unknown.flat());
  }
  return unknown.flat().map(({ text }) => text);
}
