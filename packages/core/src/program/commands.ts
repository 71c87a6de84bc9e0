// SPDX-License-Identifier: Apache-2.0
/** The commands of a program, described as data. The help text and the argument checks are derived from this data. */
import { ConfigurationError, nearestName } from '@aeron/base/internal';
import { wrapWords } from '../config/settings-text.ts';

const DESCRIPTION_COLUMN = 32;

export interface CommandInfo {
  /** The heading under which the help text lists the command. */
  readonly group: string;
  /** The command's arguments. `<name>` is required, `[name]` is optional, and `[name...]` is any number of them. */
  readonly usage?: string;
  readonly doc: string;
  /**
   * The keys of the settings that the command reads. The command rejects the command-line options of all other
   * settings. See docs/internals/testing.md#repository-checks.
   */
  readonly options?: readonly string[];
  /** The options that the command's `--help` shows, if it has many. `--help-all` shows the rest. */
  readonly basicOptions?: readonly string[];
  /** Whether the command prints only log messages and no results. If so, it rejects `--json`. */
  readonly onlyLogs?: boolean;
}

/** Formats the list of commands for the help text, by group, in the order of their declaration. */
export function commandsText(commands: Readonly<Record<string, CommandInfo>>): string {
  const linesOf = ([name, { usage = '', doc }]: [string, CommandInfo]): string[] => {
    const usageLine = `  ${name} ${usage}`.trimEnd();
    const [first = '', ...rest] = wrapWords(doc, DESCRIPTION_COLUMN);
    return usageLine.length + 2 > DESCRIPTION_COLUMN
      ? [usageLine, first, ...rest]
      : [usageLine + first.slice(usageLine.length), ...rest];
  };
  const groups = Map.groupBy(Object.entries(commands), ([, { group }]) => group);
  return Array.from(groups, ([title, rows]) => [`${title}:`, ...rows.flatMap(linesOf)].join('\n')).join('\n\n');
}

/** Looks up a command. @throws ConfigurationError if it is unknown, or if the argument count is wrong. */
export function findCommand<Row extends CommandInfo>(
  commands: Readonly<Record<string, Row>>,
  name: string,
  args: readonly string[],
): Row {
  const row = Object.hasOwn(commands, name) ? commands[name] : undefined;
  if (row === undefined) {
    const nearest = nearestName(name, Object.keys(commands));
    throw new ConfigurationError(
      `unknown command '${name}'${nearest === undefined ? '' : ` (Did you mean ${nearest}?)`}`,
    );
  }
  const { usage = '' } = row;
  const words: readonly string[] = usage.match(/\[[^[\]]*\]|<[^<>]*>/g) ?? [];
  const missing = words.filter((word) => word.startsWith('<'))[args.length];
  const excess = words.at(-1)?.includes('...') ? undefined : args[words.length];
  if (missing !== undefined || excess !== undefined) {
    const problem = missing === undefined ? `unexpected argument '${excess}'` : `missing argument ${missing}`;
    throw new ConfigurationError(`${problem}. Expected: ${name} ${usage}`.trimEnd());
  }
  return row;
}
