// SPDX-License-Identifier: Apache-2.0
/**
 * Resolves a settings table to a frozen, typed record. Each value comes from the first source that has one: options,
 * environment, properties, default. All invalid settings are reported together.
 */
import {
  type ArgumentKind,
  ConfigurationError,
  checkArgument,
  Expect,
  joinMessages,
  type MessageText,
  unknownOptionMessage,
  withFields,
} from '@aeron/base/internal';
import { duration } from './setting-kinds.ts';
import {
  environmentName,
  isServiceLink,
  type Parsed,
  type Setting,
  type SettingsConfig,
  type SettingsOptions,
  type SettingsRule,
  type SettingsTable,
} from './settings.ts';

/** The sources of setting values. All are optional. */
export interface SettingsSources<T> {
  readonly options?: SettingsOptions<T>;
  /**
   * The names under which the user passed the options, such as `--timeout` for `timeoutMs`. Error messages use these
   * names. Default: the keys of the table.
   */
  readonly optionNames?: Readonly<Record<string, string>>;
  readonly environment?: Readonly<Record<string, string | undefined>>;
  readonly properties?: Readonly<Record<string, string | undefined>>;
  /** Reports whether the process is being debugged, in which case `debugTimeoutNs` applies. Default: not debugged. */
  readonly host?: { isDebugged(): boolean };
  /** Receives a warning for each value that is clamped to the bounds of its setting. */
  readonly warn?: (text: string) => void;
}

/**
 * Creates the setting `debugTimeoutNs`. Under a debugger, it overrides the rows that have a `debugFactor`.
 *
 * @param replaced the property names of those rows, as text for the documentation.
 */
export function debugTimeoutSetting(replaced: string) {
  return duration({
    property: 'aeron.debug.timeout',
    min: '1ms',
    doc: `Replaces ${replaced} while a debugger is enabled, as with node --inspect.`,
  });
}

/** A value that resets a setting to its default, regardless of the other sources. An empty string does the same. */
const RESET_TO_DEFAULT_VALUE = '@null';

/**
 * Resolves all rows of `table`, then checks `rules`. A rule is skipped if it reads an invalid setting.
 *
 * @returns a frozen record with one value per row.
 * @throws ConfigurationError with one line per problem: the setting, its value, and where it comes from.
 */
export function resolveSettings<T extends SettingsTable>(
  table: T,
  sources: SettingsSources<T>,
  rules: readonly SettingsRule<SettingsConfig<T>>[] = [],
): SettingsConfig<T> {
  const options: Readonly<Record<string, unknown>> = sources.options ?? {};
  const values: Record<string, unknown> = {};
  const problems = unknownOptions(Object.keys(table.rows), options);
  for (const [key, row] of Object.entries(table.rows)) {
    const supplied = findSuppliedValue(key, row, options, sources);
    const parsed = supplied === undefined ? undefined : parseSettingValue(row, supplied.input);
    if (supplied === undefined || parsed?.problem === undefined) {
      values[key] = parsed === undefined ? row.defaultValue : parsed.value;
    } else if (parsed.bound !== undefined && options[key] === undefined) {
      sources.warn?.(
        `${supplied.name}=${String(supplied.input)} is ${parsed.problem}: using ${row.format(parsed.bound)}`,
      );
      values[key] = parsed.bound;
    } else {
      problems.push(describeProblem(supplied, parsed.problem));
      markSettingInvalid(values, key);
    }
  }
  const debugTimeoutNs = problems.length === 0 ? (values['debugTimeoutNs'] as number | undefined) : undefined;
  if (debugTimeoutNs !== undefined && sources.host?.isDebugged()) {
    for (const [key, { debugFactor }] of Object.entries(table.rows)) {
      values[key] = debugFactor === undefined ? values[key] : Math.round(debugTimeoutNs * debugFactor);
    }
  }
  const config = Object.freeze(values) as SettingsConfig<T>;
  throwIfInvalid([...problems, ...violatedRules(config, rules)]);
  return config;
}

/** Whether a source gives the setting a value, even one that equals the default. */
export function isSettingSet<T extends SettingsTable>(
  table: T,
  key: keyof T['rows'] & string,
  sources: SettingsSources<T>,
): boolean {
  const row = table.rows[key] as Setting<unknown, unknown>;
  const input = findSuppliedValue(key, row, sources.options ?? {}, sources)?.input;
  return input !== undefined && !isReset(input);
}

/**
 * Splits the options into settings and injected dependencies, and validates the dependencies. Undefined dependencies
 * are left out.
 *
 * @throws AeronError INVALID_ARGUMENT for a bad dependency; ConfigurationError for an unknown option.
 */
export function splitOptions<Options extends object, Key extends keyof Options>(
  options: Options,
  table: SettingsTable,
  expectedDependencyTypes: Readonly<Record<Key, ArgumentKind>>,
) {
  checkArgument('options', options, Expect.record);
  const settings = { ...options };
  const dependencies = {} as Pick<Options, Key>;
  for (const key of Object.keys(expectedDependencyTypes) as (Key & string)[]) {
    if (options[key] !== undefined) {
      checkArgument(key, options[key], expectedDependencyTypes[key]);
      dependencies[key] = options[key];
    }
    delete settings[key];
  }
  // Check for unknown options here, because a "did you mean" hint needs the names of both settings and dependencies.
  const unknown = unknownOptions([...Object.keys(table.rows), ...Object.keys(expectedDependencyTypes)], settings);
  if (unknown.length > 0) {
    throwIfInvalid([...unknown, ...invalidOptions(table, settings as Record<string, unknown>)]);
  }
  return { settings: settings as Omit<Options, Key>, dependencies };
}

function invalidOptions({ rows }: SettingsTable, options: Readonly<Record<string, unknown>>): string[] {
  return Object.entries(rows).flatMap(([key, row]) => {
    const supplied = findSuppliedValue(key, row, options, {});
    const problem = supplied && parseSettingValue(row, supplied.input).problem;
    return supplied === undefined || problem === undefined ? [] : describeProblem(supplied, problem);
  });
}

function describeProblem({ name, input, origin }: FoundValue, problem: string): string {
  return `${name}=${String(input)}: ${problem}${origin}`;
}

function throwIfInvalid(problems: readonly MessageText[]): void {
  if (problems.length > 0) {
    const messagePrefix = problems.length === 1 ? 'invalid setting: ' : `${problems.length} invalid settings:\n  `;
    throw new ConfigurationError(joinMessages([messagePrefix, joinMessages(problems, '\n  ')], ''));
  }
}

interface FoundValue {
  readonly input: unknown;
  readonly name: string;
  /** The value's source, in parentheses, for the error message. Empty if the setting's name already shows it. */
  readonly origin: string;
}

function findSuppliedValue<T>(
  key: string,
  row: Setting<unknown, unknown>,
  options: Readonly<Record<string, unknown>>,
  sources: SettingsSources<T>,
): FoundValue | undefined {
  const option = options[key];
  if (option !== undefined) {
    const name = sources.optionNames?.[key];
    const shouldMentionProperty = name === undefined && row.property !== undefined;
    return { input: option, name: name ?? key, origin: shouldMentionProperty ? ` (option for ${row.property})` : '' };
  }
  const variable = environmentName(row);
  const fromEnvironment = variable === undefined ? undefined : sources.environment?.[variable];
  const fromProperties = row.property === undefined ? undefined : sources.properties?.[row.property];
  if (
    fromEnvironment !== undefined &&
    fromEnvironment !== fromProperties &&
    !isServiceLink(variable ?? '', fromEnvironment)
  ) {
    return { input: fromEnvironment, name: row.property ?? key, origin: ` (environment variable ${variable})` };
  }
  return fromProperties === undefined ? undefined : { input: fromProperties, name: row.property ?? key, origin: '' };
}

function parseSettingValue(row: Setting<unknown, unknown>, input: unknown): Parsed<unknown> {
  if (isReset(input)) {
    return { value: row.defaultValue };
  }
  return typeof input === 'string' ? row.parse(input.trim()) : row.accept(input);
}

function isReset(input: unknown): boolean {
  return typeof input === 'string' && ['', RESET_TO_DEFAULT_VALUE].includes(input.trim());
}

function unknownOptions(validNames: readonly string[], options: object): string[] {
  return Object.entries(options)
    .filter(([key]) => !validNames.includes(key))
    .map(([key, value]) => unknownOptionMessage(key, value, validNames));
}

/** Thrown when a rule reads a setting without a valid value. */
const INVALID_SETTING_READ = Symbol('unknown value');

function markSettingInvalid(values: object, key: string): void {
  Object.defineProperty(values, key, {
    enumerable: true,
    get: () => {
      throw INVALID_SETTING_READ;
    },
  });
}

function violatedRules<C>(config: C, rules: readonly SettingsRule<C>[]): MessageText[] {
  const problems: MessageText[] = [];
  for (const [name, check] of rules) {
    try {
      const problem = check(config);
      if (problem !== undefined) {
        problems.push(withFields`${name}: ${problem}`);
      }
    } catch (error) {
      if (error !== INVALID_SETTING_READ) {
        throw error;
      }
    }
  }
  return problems;
}

/** Whether the value of a setting such as `aeron.event.log` enables any events. */
export function selectsEvents(selection: string | undefined): boolean {
  return selection !== undefined && !['', RESET_TO_DEFAULT_VALUE, 'none'].includes(selection.trim().toLowerCase());
}
