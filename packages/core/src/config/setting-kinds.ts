// SPDX-License-Identifier: Apache-2.0
/**
 * The kinds of settings: duration, size, integer, version, decimal, int64, boolean, text, choice and list. Each
 * function creates a `Setting` from an object of options. The function throws if the default is invalid, so a mistake
 * shows as soon as the module is loaded.
 */
import {
  DURATION_FORMS,
  formatDurationNs,
  formatSize,
  INT32_MAX,
  parseDurationMs,
  parseDurationNs,
  parseSize,
  SIZE_FORMS,
} from '@aeron/base/internal';
import { INT64_MAX_AS_NUMBER } from '../buffer/int64.ts';
import type { Parsed, Setting, SettingInfo } from './settings.ts';

const INTEGER_PATTERN = /^([+-]?\d+|0x[\da-f]+)$/i;

interface InfoWithDefault<D> extends SettingInfo {
  /** The default value, in the format that users write. Without a default, the setting is unset. */
  readonly default?: D;
}

interface QuantityInfo extends InfoWithDefault<string> {
  readonly min?: string;
  readonly max?: string;
  /** An additional validation. Returns an error message, or undefined if the value is valid. */
  readonly check?: (value: number) => string | undefined;
}

type OptionalUnlessDefault<S, V> = S extends { readonly default: infer D }
  ? undefined extends D
    ? V | undefined
    : V
  : V | undefined;

/**
 * Marks one of Java Aeron's settings as having no effect in this implementation. The setting is still accepted and
 * validated, so that a configuration written for Aeron works. The component must report the setting at startup, with
 * `ignoredSettingNotices`.
 *
 * @param row the setting. It must have no default, so that any value is known to come from the user.
 * @param reason completes the sentence "It has no effect here, because …".
 */
export function ignored<V, I>(row: Setting<V, I>, reason: string, aeronDefault?: string): Setting<V, I> {
  if (row.defaultValue !== undefined) {
    throw new TypeError(`an ignored setting must have no default: ${row.property}=${row.defaultText}`);
  }
  const doc = `${row.doc} It has no effect here, because ${reason}.`;
  return Object.freeze({ ...row, doc, ignoredBecause: reason, aeronDefault });
}

/** A duration setting in ns. An option can give it as a number of ns, or as a string such as `'500ms'`. */
export function duration<const S extends QuantityInfo>(info: S): Setting<OptionalUnlessDefault<S, number>, number> {
  return quantity(info, parseDurationNs, {
    kind: 'duration',
    expected: DURATION_FORMS,
    format: formatDurationNs,
    ...readBounds(info, parseDurationNs),
  });
}

/**
 * A duration setting in ms, for the few settings that Java Aeron counts in ms. An option can give it as a number of ms,
 * or as a string such as `'10s'`.
 */
export function durationInMs<const S extends QuantityInfo>(info: S): Setting<OptionalUnlessDefault<S, number>, number> {
  const setting = quantity(info, parseDurationMs, {
    kind: 'duration',
    expected: `${DURATION_FORMS}, or a number of ms`,
    format: String, // no unit suffix, because Java Aeron accepts only a plain number
    ...readBounds(info, parseDurationMs),
  });
  return Object.freeze({ ...setting, defaultText: info.default });
}

/** A size setting in bytes. An option can give it as a number, or as a string such as `'64k'`. */
export function size<const S extends QuantityInfo>(info: S): Setting<OptionalUnlessDefault<S, number>, number> {
  // Aeron's C driver reads only the first letter of a unit, so existing configurations may contain `16MB` or `16MiB`.
  const read = (text: string) => parseSize(text.replace(/(?<=[kmg])i?b$/i, ''));
  return quantity(info, read, {
    kind: 'size',
    expected: SIZE_FORMS,
    format: formatSize,
    ...readBounds(info, parseSize),
  });
}

interface IntegerInfo extends InfoWithDefault<number> {
  readonly min?: number;
  readonly max?: number;
  readonly check?: (value: number) => string | undefined;
}

/** An integer setting. The value can be negative if `min` allows that. */
export function integer<const S extends IntegerInfo>(info: S): Setting<OptionalUnlessDefault<S, number>, number> {
  return quantity(info, parseInteger, {
    kind: 'integer',
    expected: 'an integer',
    format: String,
    // Ids and counts have 32 bits in Aeron's messages, so a larger value would wrap around.
    min: info.min ?? -INT32_MAX - 1,
    max: info.max ?? INT32_MAX,
    bounds: boundsText(info.min, info.max),
  });
}

/** Reads a decimal or hexadecimal number, because the Java and C drivers read both. */
function parseInteger(text: string): number | undefined {
  const value = INTEGER_PATTERN.test(text) ? Number(text) : Number.NaN;
  return Number.isSafeInteger(value) ? value : undefined;
}

/**
 * A version such as `1.0.1`. The resolved value is major * 65536 + minor * 256 + patch. That number is accepted too,
 * because it is the only form that Java Aeron accepts.
 */
export function semanticVersion<const S extends InfoWithDefault<string>>(
  info: S,
): Setting<OptionalUnlessDefault<S, number>, number | string> {
  return quantity(info, parseVersion, {
    kind: 'version',
    expected: 'a version such as 1.0.1, with three parts from 0 to 255',
    format: (value) => [value >> 16, (value >> 8) & 0xff, value & 0xff].join('.'),
    min: 1,
    max: 0xff_ff_ff,
    bounds: '≥ 0.0.1 ≤ 255.255.255',
  });
}

function parseVersion(text: string): number | undefined {
  if (!/^\d{1,3}\.\d{1,3}\.\d{1,3}$/.test(text)) {
    return parseInteger(text);
  }
  const parts = text.split('.').map(Number);
  return parts.every((part) => part <= 0xff) ? parts.reduce((value, part) => (value << 8) | part) : undefined;
}

/** A setting for a number that may have a fractional part. */
export function decimal<const S extends IntegerInfo>(info: S): Setting<OptionalUnlessDefault<S, number>, number> {
  const { min = Number.NEGATIVE_INFINITY, max = Number.POSITIVE_INFINITY, check } = info;
  const checkBounds = (value: number): Parsed<number> => {
    const isWithin = value >= min && value <= max;
    const problem = isWithin ? check?.(value) : value < min ? `less than ${min}` : `more than ${max}`;
    return problem === undefined ? { value } : { problem };
  };
  const expected = { problem: 'expected a number such as 0.5' };
  return defineSetting(info, {
    kind: 'decimal',
    bounds: boundsText(info.min, info.max),
    parse: (input) => (/^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(input) ? checkBounds(Number(input)) : expected),
    accept: (option: unknown) =>
      typeof option === 'number' && Number.isFinite(option) ? checkBounds(option) : expected,
  });
}

/** A setting for a 64-bit integer, such as a tag. An option can give it as a bigint or an integer number. */
export function int64<const S extends InfoWithDefault<bigint>>(
  info: S,
): Setting<OptionalUnlessDefault<S, bigint>, bigint | number> {
  const parse = (text: string): Parsed<bigint> => {
    const value = INTEGER_PATTERN.test(text) ? BigInt(text.replace('+', '')) : undefined;
    return value !== undefined && BigInt.asIntN(64, value) === value
      ? { value }
      : { problem: 'expected an integer of at most 64 bits' };
  };
  return defineSetting(info, {
    kind: 'int64',
    parse,
    accept: (option: unknown) =>
      typeof option === 'bigint' || Number.isSafeInteger(option)
        ? parse(String(option))
        : { problem: 'expected a bigint or an integer' },
  });
}

const BOOLEAN_TEXTS: ReadonlyMap<string, boolean> = new Map([
  ['true', true],
  ['1', true],
  ['on', true],
  ['false', false],
  ['0', false],
  ['off', false],
]);

/** A boolean setting. A string can also be `1`, `on`, `0` or `off`, as in Aeron's C driver. */
export function boolean<const S extends InfoWithDefault<boolean>>(
  info: S,
): Setting<OptionalUnlessDefault<S, boolean>, boolean> {
  return defineSetting(info, {
    kind: 'boolean',
    parse: (text) => {
      const value = BOOLEAN_TEXTS.get(text.toLowerCase());
      return value === undefined ? { problem: 'expected true or false' } : { value };
    },
    accept: (option: unknown) =>
      typeof option === 'boolean' ? { value: option } : { problem: 'expected true or false' },
  });
}

interface TextInfo extends InfoWithDefault<string> {
  readonly maxLength?: number;
  readonly check?: (value: string) => string | undefined;
}

/** A string setting. */
export function text<const S extends TextInfo>(info: S): Setting<OptionalUnlessDefault<S, string>, string> {
  const { maxLength = Number.POSITIVE_INFINITY, check } = info;
  const parse = (value: string): Parsed<string> => {
    const problem = value.length > maxLength ? `longer than ${maxLength} characters` : check?.(value);
    return problem === undefined ? { value } : { problem };
  };
  return defineSetting(info, {
    kind: 'text',
    bounds: info.maxLength === undefined ? '' : `at most ${maxLength} characters`,
    parse,
    accept: (option: unknown) => (typeof option === 'string' ? parse(option) : { problem: 'expected a string' }),
  });
}

interface ChoiceInfo<C extends string> extends InfoWithDefault<C> {
  /** Other accepted spellings, such as Java Aeron's class names. */
  readonly aliases?: Readonly<Record<string, C>>;
}

/** A setting whose value is one of `choices`. Matching is case-insensitive. */
export function choice<const C extends string, const S extends ChoiceInfo<C>>(
  choices: readonly C[],
  info: S & ChoiceInfo<C>,
): Setting<OptionalUnlessDefault<S, C>, C> {
  const spellings = new Map<string, C>(choices.map((word) => [word.toLowerCase(), word]));
  for (const [alias, word] of Object.entries(info.aliases ?? {})) {
    spellings.set(alias.toLowerCase(), word);
  }
  const parse = (input: string): Parsed<C> => {
    const value = spellings.get(input.toLowerCase());
    return value === undefined ? { problem: `expected one of ${choices.join(', ')}` } : { value };
  };
  return defineSetting<S, C, C>(info, {
    kind: 'choice',
    bounds: choices.join(', '),
    parse,
    accept: (option: unknown) => parse(String(option)),
  });
}

/** A setting for a comma-separated list of strings. */
export function list<const S extends InfoWithDefault<string>>(
  info: S,
): Setting<OptionalUnlessDefault<S, readonly string[]>, readonly string[]> {
  const parse = (input: string): Parsed<readonly string[]> => {
    const parts = input.split(',').map((part) => part.trim());
    return { value: Object.freeze(parts.filter((part) => part !== '')) };
  };
  const isStringArray = (option: unknown): option is readonly string[] =>
    Array.isArray(option) && option.every((part) => typeof part === 'string');
  return defineSetting<S, readonly string[], readonly string[]>(info, {
    kind: 'list',
    parse,
    accept: (option: unknown) =>
      isStringArray(option) ? { value: Object.freeze([...option]) } : { problem: 'expected a list of strings' },
    format: (value) => value.join(','),
  });
}

interface QuantitySpec {
  readonly kind: string;
  /** Describes the valid values, for error messages. */
  readonly expected: string;
  readonly min: number;
  readonly max: number;
  readonly bounds: string;
  format(value: number): string;
}

interface NumberInfo extends InfoWithDefault<string | number> {
  readonly check?: (value: number) => string | undefined;
}

function quantity<const S extends NumberInfo>(
  info: S,
  read: (text: string) => number | undefined,
  { kind, expected, min, max, bounds, format }: QuantitySpec,
): Setting<OptionalUnlessDefault<S, number>, number> {
  const checkBounds = (value: number): Parsed<number> => {
    if (!(value >= min && value <= max)) {
      const bound = value < min ? min : max;
      const problem = `${value < min ? 'less' : 'more'} than ${format(bound)}`;
      return info.isClamped && info.check?.(bound) === undefined ? { problem, bound } : { problem };
    }
    const problem = info.check?.(value);
    return problem === undefined ? { value } : { problem };
  };
  return defineSetting(info, {
    kind,
    bounds,
    parse: (input) => {
      const value = read(input);
      return value === undefined ? { problem: `expected ${expected}` } : checkBounds(value);
    },
    accept: (option: unknown) =>
      Number.isInteger(option) && Math.abs(option as number) <= INT64_MAX_AS_NUMBER
        ? checkBounds(option as number)
        : { problem: `expected ${expected}` },
    format,
  });
}

function readBounds(info: QuantityInfo, read: (text: string) => number | undefined) {
  return {
    min: info.min === undefined ? 0 : (read(info.min) ?? Number.NaN),
    max: info.max === undefined ? Number.POSITIVE_INFINITY : (read(info.max) ?? Number.NaN),
    bounds: boundsText(info.min, info.max),
  };
}

function boundsText(min: string | number | undefined, max: string | number | undefined): string {
  return [min === undefined ? '' : `≥ ${min}`, max === undefined ? '' : `≤ ${max}`].join(' ').trim();
}

interface SettingCodec<V> {
  readonly kind: string;
  /** Default: none. */
  readonly bounds?: string;
  parse(text: string): Parsed<V>;
  accept(option: unknown): Parsed<V>;
  /** Default: `String`. */
  format?(value: V): string;
}

function defineSetting<const S extends InfoWithDefault<unknown>, V, I>(
  info: S,
  behaviour: SettingCodec<V>,
): Setting<OptionalUnlessDefault<S, V>, I> {
  const { property, environment, uriParameter, debugFactor, isBasic, doc } = info;
  const { format = String } = behaviour;
  const defaultInput: unknown = info.default;
  const parsedDefault = defaultInput === undefined ? undefined : parseStringOrValue(behaviour, defaultInput);
  if (parsedDefault?.problem !== undefined) {
    throw new TypeError(`invalid default for setting: ${property}=${String(defaultInput)}: ${parsedDefault.problem}`);
  }
  const setting: Setting<V | undefined, I> = {
    doc,
    ...(property === undefined ? {} : { property }),
    ...(environment === undefined ? {} : { environment }),
    ...(uriParameter === undefined ? {} : { uriParameter }),
    ...(debugFactor === undefined ? {} : { debugFactor }),
    ...(isBasic === undefined ? {} : { isBasic }),
    kind: behaviour.kind,
    bounds: behaviour.bounds ?? '',
    defaultValue: parsedDefault?.value,
    defaultText: parsedDefault === undefined ? undefined : format(parsedDefault.value),
    parse: (input) => behaviour.parse(input),
    accept: (option) => parseStringOrValue(behaviour, option),
    format: (value) => (value === undefined ? undefined : format(value)),
  };
  return Object.freeze(setting) as Setting<OptionalUnlessDefault<S, V>, I>;
}

function parseStringOrValue<V>(behaviour: SettingCodec<V>, input: unknown): Parsed<V> {
  return typeof input === 'string' ? behaviour.parse(input) : behaviour.accept(input);
}
