// SPDX-License-Identifier: Apache-2.0
/** Calls an entry point once for each bad value in each of its slots, and evaluates the result. */
import { isAeronError } from '@aeron/client';
import type { EntryPoint, Slot } from './entry-points.ts';
import { ALSO_VALID, INT32_NAMES, NAMED_AS, NOT_SWEPT, TAKES_ANY_MEMBER, THROWS_RANGE_ERROR } from './exceptions.ts';

/** A valid value for each name of a parameter or of a required option. */
export type ValidValues = Readonly<Record<string, unknown>>;

/** What the methods of a class are called on, and the valid values that differ from the common ones. */
export interface Row {
  readonly instance?: object;
  readonly values?: ValidValues;
}

const BAD_VALUES = {
  undefined: undefined,
  null: null,
  NaN: Number.NaN,
  Infinity: Number.POSITIVE_INFINITY,
  '-Infinity': Number.NEGATIVE_INFINITY,
  text: 'nonsense',
  fraction: 1.5,
  huge: 2 ** 64,
  '-huge': -(2 ** 64),
  'beyond int32': 2 ** 31,
  'invalid date': new Date(Number.NaN),
} as const;

/** Each table of settings has one of these. */
const SETTING_NAMES = ['aeronDirectoryName', 'archiveDirectoryName'];

export type BadValue = keyof typeof BAD_VALUES;

/** One call with one mistake. */
export interface Probe {
  readonly entrance: EntryPoint;
  /** Identifies the call. */
  readonly title: string;
  /** Makes the call. */
  readonly call: () => unknown;
  /** @returns what is wrong with the error, if anything. */
  readonly judge: (error: unknown) => string | undefined;
}

/** A value that takes the place of a slot's valid value. */
interface Mistake {
  readonly title: string;
  readonly value: unknown;
  /** The error must name one of these. */
  readonly names: readonly string[];
  /** The error must show one of these. */
  readonly shown: readonly string[];
  /** Whether a table of settings rejects it. Settings also come from files, so their errors have another code. */
  readonly isSetting?: boolean;
}

export function isSwept({ owner, name, member }: EntryPoint): boolean {
  return [owner, name, `*.${member}`].every((key) => NOT_SWEPT[key] === undefined);
}

/** @param overloads all overloads of the entry point. An error may name the parameter of another one. */
export function probesOf(
  entrance: EntryPoint,
  overloads: readonly EntryPoint[],
  row: Row,
  common: ValidValues,
): Probe[] {
  const values = { ...common, ...row.values };
  const { parameters } = entrance;
  const otherNames = overloads.length > 1 ? overloads.flatMap((each) => each.parameters.map(({ name }) => name)) : [];
  return parameters.flatMap((slot, index) =>
    mistakesIn(entrance, slot, values).map(({ title, value, names, ...expected }): Probe => {
      const args = parameters.map((each, at) => (at === index ? value : validValue(entrance, each, values)));
      return {
        entrance,
        title: `${entrance.name}(${title})`,
        call: () => invoke(entrance, row, args),
        judge: (error) =>
          error instanceof RangeError && THROWS_RANGE_ERROR.includes(entrance.owner)
            ? undefined
            : judge(error, { ...expected, names: [...names, ...otherNames] }),
      };
    }),
  );
}

/**
 * Makes the calls, all in the same event loop iteration.
 *
 * @returns a function that lists the faults. Call it when the calls have had the time to fail.
 */
export function startProbes(probes: readonly Probe[]): () => string[] {
  const faults = new Map<Probe, string | undefined>(probes.map((probe) => [probe, 'is accepted']));
  // Jest maps each stack to its sources, which would take most of the time.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  for (const probe of probes) {
    try {
      const result = probe.call();
      Promise.resolve(result).catch((error) => faults.set(probe, probe.judge(error)));
    } catch (error) {
      faults.set(probe, probe.entrance.returnsPromise ? 'throws, and must reject' : probe.judge(error));
    }
  }
  Error.stackTraceLimit = stackTraceLimit;
  return () => [...faults].flatMap(([{ title }, fault]) => (fault === undefined ? [] : `${title} ${fault}`));
}

function invoke({ entry, owner, member, kind }: EntryPoint, { instance }: Row, args: readonly unknown[]): unknown {
  const exported = require(entry)[owner];
  if (kind === 'constructor') {
    return new exported(...args);
  }
  if (kind === 'function') {
    return exported(...args);
  }
  const target = kind === 'static' ? exported : instance;
  return kind === 'setter' ? Reflect.set(target, member, args[0]) : target[member](...args);
}

function mistakesIn(entrance: EntryPoint, slot: Slot, values: ValidValues, isSetting = false): Mistake[] {
  const lookUp = <T>(table: Readonly<Record<string, T>>): T | undefined =>
    table[`${entrance.name} ${slot.name}`] ?? table[`${entrance.owner} ${slot.name}`] ?? table[slot.name];
  if (slot.types.has('unknown') || lookUp(NOT_SWEPT) !== undefined) {
    return [];
  }
  // A setter or a builder's method has the name of its value.
  const names = [slot.name, slot.name === 'value' ? entrance.member : slot.name].flatMap((name) => [
    name,
    ...(NAMED_AS[name] ?? []),
  ]);
  const own = (Object.keys(BAD_VALUES) as BadValue[])
    .filter((bad) => !isAllowedByType(slot, bad) && !lookUp(ALSO_VALID)?.includes(bad))
    .map((bad) => {
      const value = BAD_VALUES[bad];
      return { title: `${slot.name}=${bad}`, value, names, shown: [String(value), 'a string'], isSetting };
    });
  return [...own, ...mistakesInOptions(entrance, slot, values)];
}

function mistakesInOptions(entrance: EntryPoint, slot: Slot, values: ValidValues): Mistake[] {
  const [first] = slot.options;
  if (first === undefined) {
    return [];
  }
  const valid = validOptions(entrance, slot, values);
  const hasSettings = slot.options.some(({ name }) => SETTING_NAMES.includes(name));
  const wrong = slot.options.flatMap((option) =>
    mistakesIn(entrance, option, values, hasSettings).map((mistake) => ({
      ...mistake,
      title: `${slot.name}.${mistake.title}`,
      value: { ...valid, [option.name]: mistake.value },
    })),
  );
  const misspelt = slot.options.map(({ name }) => ({
    title: `${slot.name}.${name}X`,
    value: { ...valid, [`${name}X`]: 1 },
    names: [`${name}X`],
    shown: [`Did you mean ${name}?`],
    isSetting: hasSettings,
  }));
  return [...wrong, ...(TAKES_ANY_MEMBER.includes(slot.name) ? [] : misspelt)];
}

function isAllowedByType({ name, isOptional, types }: Slot, bad: BadValue): boolean {
  switch (bad) {
    case 'undefined':
      return isOptional;
    case 'null':
      return types.has('null');
    case 'text':
      // A string beside a number is a duration or a size.
      return types.has('string') && !types.has('number');
    case 'beyond int32':
      return !INT32_NAMES.test(name);
    default:
      return false;
  }
}

function validValue(entrance: EntryPoint, slot: Slot, values: ValidValues): unknown {
  const key = [`${entrance.member} ${slot.name}`, slot.name].find((each) => each in values);
  if (slot.options.length > 0 && (key === undefined || values[key]?.constructor === Object)) {
    return validOptions(entrance, slot, values);
  }
  if (key === undefined && !slot.isOptional) {
    throw new Error(`the sweep needs a valid value: entrance=${entrance.name} slot=${slot.name}`);
  }
  return key === undefined ? undefined : values[key];
}

/** The required options, and the platform, which keeps a call that is wrongly accepted away from the real machine. */
function validOptions(entrance: EntryPoint, { name, options }: Slot, values: ValidValues): object {
  const needed = options.filter((option) => !option.isOptional || option.name === 'platform');
  const given = values[`${entrance.member} ${name}`] ?? values[name];
  return {
    ...Object.fromEntries(needed.map((option) => [option.name, validValue(entrance, option, values)])),
    ...(given?.constructor === Object && given),
  };
}

function judge(error: unknown, expected: Pick<Mistake, 'names' | 'shown' | 'isSetting'>): string | undefined {
  const { names, shown, isSetting } = expected;
  if (!isAeronError(error, 'INVALID_ARGUMENT') && !(isSetting && isAeronError(error, 'CONFIGURATION'))) {
    return `fails with another error: ${isAeronError(error) ? error.code : ''} ${String(error).slice(0, 100)}`;
  }
  const { message } = error;
  const isNamed = names.some((name) => new RegExp(`\\b${name}=`).test(message));
  return isNamed && shown.some((text) => message.includes(text)) ? undefined : `says: ${message.slice(0, 120)}`;
}
