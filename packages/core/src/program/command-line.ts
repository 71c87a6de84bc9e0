// SPDX-License-Identifier: Apache-2.0
/**
 * The command line of a tool or server, described as data. Everything that can be set is a row of a settings table,
 * which gives the option its help text, its default and its checks. The same setting can be given as an option, a
 * property or an environment variable:
 *
 *     backlog-stat --timeout 500
 *     backlog-stat -Daeron.example.timeout=500
 *     AERON_EXAMPLE_TIMEOUT=500 backlog-stat
 */

import { DURATION_FORMS } from '@aeron/base/internal';
import { Argument, Command, CommanderError, Help, InvalidArgumentError, Option } from 'commander';
import { COMMIT, VERSION } from '../base/version.ts';
import { logSettings } from '../config/log-settings.ts';
import { splitPair } from '../config/properties.ts';
import { resolveSettings } from '../config/resolve-settings.ts';
import type { Setting, SettingsConfig, SettingsOptions, SettingsTable } from '../config/settings.ts';
import { helpText } from '../config/settings-text.ts';
import { type CommandInfo, commandsText } from './commands.ts';
import { EXIT_SUCCESS, EXIT_USAGE } from './exit-codes.ts';
import { usageErrorText } from './program-process.ts';
import { type ProgramSettings, setProperty } from './program-settings.ts';

export interface ArgumentRow {
  /** `<name>` is required, `[name]` is optional, `[name...]` takes any number. */
  readonly usage: string;
  readonly doc: string;
  readonly choices?: readonly string[];
}

export interface CommandLineDefinition<T extends SettingsTable = SettingsTable> {
  readonly name: string;
  readonly description: string;
  readonly arguments?: readonly ArgumentRow[];
  /** The program's commands. The help text groups them by task. `findCommand` checks the one that the user chose. */
  readonly commands?: Readonly<Record<string, CommandInfo>>;
  readonly settings?: T;
  /** Flags for settings: `-t, --timeout <ms>`, or `-a, --all` for a boolean. A `<duration>` must have a unit. */
  readonly options?: { readonly [K in keyof T['rows']]?: string };
  /** Overrides the defaults of the settings table, by property name. */
  readonly defaults?: Readonly<Record<string, string>>;
  /** Example command lines, printed at the end of the help text. */
  readonly examples?: readonly string[];
  /**
   * Whether `--help` lists the basic properties, and `--help-all` lists all properties. Set this option for programs
   * that are mostly configured by properties.
   */
  readonly listsProperties?: boolean;
  /** The settings of the servers that the program starts. Their properties are accepted and listed in the help too. */
  readonly otherSettings?: readonly SettingsTable[];
  /** Options that take no value and are not settings. The keys are their flags, and the values are their help texts. */
  readonly booleanFlags?: Readonly<Record<string, string>>;
  /** Whether the program has `--log-level` and `--log-format`. */
  readonly hasLog?: boolean;
  /** The output of `--version`; default: name, version and commit. */
  readonly versionText?: string;
}

export interface CommandLine<T extends SettingsTable = SettingsTable> {
  readonly arguments: readonly string[];
  /** Whether the user passed this option. */
  has(flag: string): boolean;
  /**
   * The environment variables and properties, with the `-D` options applied. Pass them as sources to `resolveSettings`,
   * or in the options of a server.
   */
  readonly sources: ProgramSettings;
  /** Resolves the settings of the program. @throws ConfigurationError listing all problems. */
  resolve(): SettingsConfig<T>;
}

/** Thrown after a program has printed its help, its version or a usage error, and has nothing more to do. */
export class ProgramExit extends Error {
  override readonly name = 'ProgramExit';
  readonly status: number;

  constructor(status: number) {
    super(`exit code ${status}`);
    this.status = status;
  }
}

/** Other spellings of `--help`, which Aeron's Java tools accept. */
const HELP_ALIASES: ReadonlySet<string> = new Set(['-?', '-help']);

const LOG_OPTIONS = {
  '--log-level <level>': logSettings.rows.logLevel,
  '--log-format <format>': logSettings.rows.logFormat,
};

/** Parses the arguments. @throws ProgramExit after printing the help, the version or a usage error. */
export function parseCommandLine<T extends SettingsTable>(
  definition: CommandLineDefinition<T>,
  args: readonly string[] = process.argv.slice(2),
): CommandLine<T> {
  const sources: ProgramSettings = { environment: { ...process.env }, properties: { ...definition.defaults } };
  const { command, options } = createCommand(definition, sources);
  try {
    command.parse(
      args.map((argument) => (HELP_ALIASES.has(argument) ? '--help' : argument)),
      { from: 'user' },
    );
    const hint = argumentOrderHint(definition, command.args);
    if (hint !== undefined) {
      command.error(hint);
    }
    rejectExcessArguments(command);
    rejectInapplicableOptions(definition, { command, options });
  } catch (error) {
    throw error instanceof CommanderError ? new ProgramExit(error.exitCode === 0 ? EXIT_SUCCESS : EXIT_USAGE) : error;
  }
  return {
    arguments: command.args,
    has: (flag) =>
      command.options.some(
        (each) => each.long === flag && command.getOptionValueSource(each.attributeName()) === 'cli',
      ),
    sources,
    resolve: () => {
      const values: Record<string, unknown> = {};
      const optionNames: Record<string, string> = {};
      for (const [key, option] of options) {
        values[key] = command.getOptionValue(option.attributeName());
        optionNames[key] = option.long ?? option.short ?? key;
      }
      const optionSources = { options: values as SettingsOptions<T>, optionNames };
      return resolveSettings(definition.settings as T, { ...sources, ...optionSources });
    },
  };
}

interface CreatedCommand {
  readonly command: Command;
  /** The options, by the keys of their settings. */
  readonly options: ReadonlyMap<string, Option>;
}

function createCommand(definition: CommandLineDefinition, sources: ProgramSettings): CreatedCommand {
  const { name, description, commands, versionText = `${name} <${VERSION}> git ${COMMIT}` } = definition;
  let isHelpAll = false;
  const basicOptions = () => (isHelpAll ? undefined : chosenCommand(definition, command.args)?.row.basicOptions);
  const command: Command = new Command(name)
    .description(description)
    .configureHelp({
      // Format the help here, because commander would re-wrap the lines of the command list.
      formatHelp(self, helper) {
        const chosen = chosenCommand(definition, self.args);
        if (chosen !== undefined) {
          const helpRow = { ...chosen.row, options: basicOptions() ?? chosen.row.options ?? [] };
          const hidden = inapplicableOptions(helpRow, { command, options });
          helper.visibleOptions = () =>
            Help.prototype.visibleOptions.call(helper, self).filter((each) => !hidden.includes(each));
        }
        if (basicOptions() !== undefined) {
          helper.commandDescription = () => '';
          helper.visibleArguments = () => [];
        }
        const text = Help.prototype.formatHelp.call(helper, self, helper);
        return commands === undefined
          ? text
          : text.replace(/^Options:/m, () =>
              chosen === undefined
                ? `${commandsText(commands)}\n\nEach command accepts only some options. Add --help to a command to see them.\n\nOptions:`
                : `${commandsText({ [chosen.name]: chosen.row })}\n\nOptions:`,
            );
      },
    })
    .configureOutput({
      outputError: (text, write) => write(usageErrorText(name, argumentOrderHint(definition, command.args) ?? text)),
    })
    .allowExcessArguments()
    .exitOverride();
  for (const { usage, doc, choices } of definition.arguments ?? []) {
    const argument = new Argument(usage, doc);
    command.addArgument(choices === undefined ? argument : argument.choices(choices));
  }
  const options = new Map<string, Option>();
  for (const [key, flags] of Object.entries(definition.options ?? {})) {
    const row = definition.settings?.rows[key];
    if (flags !== undefined && row !== undefined) {
      const option = settingOption(flags, row, definition.defaults);
      options.set(key, option);
      command.addOption(option);
    }
  }
  for (const [flags, row] of definition.hasLog ? Object.entries(LOG_OPTIONS) : []) {
    // These options set properties, so that they also reach the processes that the program starts.
    const option = settingOption(flags, row, definition.defaults);
    command.addOption(option.argParser((value) => setProperty(sources, row.property as string, value)));
  }
  for (const [flag, doc] of Object.entries(definition.booleanFlags ?? {})) {
    command.option(flag, doc);
  }
  if (definition.listsProperties === true) {
    command.option('--help-all', 'prints all options and settings', () => {
      isHelpAll = true;
      command.help();
    });
  }
  command
    .option('-D <name=value>', 'sets a property, or unsets it if the value is empty', (assignment: string) => {
      const pair = splitPair(assignment);
      if (pair === undefined) {
        throw new InvalidArgumentError('Expected name=value.');
      }
      setProperty(sources, ...pair);
    })
    .version(versionText, '-v, --version', 'prints the version')
    .helpOption('-h, --help', 'prints this help')
    .addHelpText('after', () => trailingHelp(definition, isHelpAll, chosenCommand(definition, command.args)));
  return { command, options };
}

function settingOption(
  flags: string,
  row: Setting<unknown, unknown>,
  defaults: CommandLineDefinition['defaults'],
): Option {
  if (!flags.includes('<')) {
    return new Option(flags, row.doc);
  }
  const defaultText = defaults?.[row.property ?? ''] ?? row.defaultText;
  const doc = defaultText === undefined || defaultText === '' ? row.doc : `${row.doc} (default: ${defaultText})`;
  const option = new Option(flags, doc);
  return flags.endsWith('<duration>') ? option.argParser(requireDurationUnit) : option;
}

/** Rejects a duration without a unit. Otherwise `--max-age 7` would mean 7 ns, and would delete everything. */
function requireDurationUnit(text: string): string {
  if (/^\s*0*[1-9]\d*\s*$/.test(text)) {
    throw new InvalidArgumentError(`Expected ${DURATION_FORMS}.`);
  }
  return text;
}

function trailingHelp(
  definition: CommandLineDefinition,
  isHelpAll: boolean,
  chosen: ReturnType<typeof chosenCommand>,
): string {
  const { settings, otherSettings = [], listsProperties } = definition;
  const examples = (definition.examples ?? []).filter(
    (line) => chosen === undefined || `${line} `.includes(` ${chosen.name} `),
  );
  const lines: string[] = [];
  if (listsProperties === true && (isHelpAll || chosen?.row.basicOptions === undefined)) {
    lines.push(
      '',
      isHelpAll ? 'These are all settings.' : 'These are the basic settings. --help-all shows all of them.',
      'Set one with -D aeron.some.name=x, or with an environment variable: AERON_SOME_NAME=x.',
      '',
      helpText(settings === undefined ? otherSettings : [settings, ...otherSettings], isHelpAll),
    );
  }
  if (examples.length > 0) {
    lines.push('', 'Examples:', ...examples.map((line) => `  ${line}`));
  }
  return lines.join('\n');
}

/**
 * Finds the command that the arguments name. A command's name can have two words. With `--help`, the user may leave out
 * the arguments that come before the command.
 */
function chosenCommand({ arguments: rows = [], commands = {} }: CommandLineDefinition, args: readonly string[]) {
  const commandIndex = rows.findIndex(({ usage }) => usage.slice(1, -1) === 'command');
  const index = Math.max(0, commandIndex);
  const beforeOptions = args[index]?.startsWith('-') ? args[0] : undefined;
  const names = [args.slice(index, index + 2).join(' '), args[index], beforeOptions];
  const name = names.find((each) => each !== undefined && Object.hasOwn(commands, each));
  return name === undefined ? undefined : { name, row: commands[name] as CommandInfo };
}

/** Returns a "did you mean" hint if the user put the command first, but this tool expects the directory first. */
function argumentOrderHint(definition: CommandLineDefinition, args: readonly string[]): string | undefined {
  const { name, arguments: rows = [], commands = {} } = definition;
  const [first = '', ...rest] = args;
  const isCommandFirst = rows[1]?.usage === '<command>' && Object.hasOwn(commands, first);
  if (!isCommandFirst || chosenCommand(definition, args) !== undefined) {
    return undefined;
  }
  const directory = rest.find((word) => !/^\d+$|:\d/.test(word)) ?? rows[0]?.usage;
  const words = [name, directory, first, ...rest.filter((word) => word !== directory)];
  return `the directory must come before the command. Did you mean: ${words.join(' ')}`;
}

function inapplicableOptions(row: CommandInfo, { command, options }: CreatedCommand): Option[] {
  return [
    ...[...options].flatMap(([key, option]) => (row.options?.includes(key) ? [] : option)),
    ...command.options.filter(({ flags }) => (row.onlyLogs ? flags === '--json' : flags in LOG_OPTIONS)),
  ];
}

/** Rejects options that the chosen command would ignore, so that no user takes `compact --dry-run` for a dry run. */
function rejectInapplicableOptions(definition: CommandLineDefinition, created: CreatedCommand): void {
  const { command } = created;
  const chosen = chosenCommand(definition, command.args);
  for (const option of chosen === undefined ? [] : inapplicableOptions(chosen.row, created)) {
    if (command.getOptionValueSource(option.attributeName()) === 'cli') {
      command.error(`unknown option for command ${chosen?.name}: option=${option.long ?? option.short}`);
    }
  }
}

/** Rejects surplus arguments, and names the first of them. Commander's own error would only give their number. */
function rejectExcessArguments(command: Command): void {
  const { args, registeredArguments } = command;
  const excess = args[registeredArguments.length];
  if (excess !== undefined && registeredArguments.at(-1)?.variadic !== true) {
    command.error(`unexpected argument '${excess}'`);
  }
}
