// SPDX-License-Identifier: Apache-2.0
/**
 * Validates the arguments that an application passes to a public function (docs/internals/transport.md#arguments).
 * Plain JavaScript has no compiler to catch a wrong type, and coercing the value could produce a valid but unintended
 * request. So the checks reject such a value, and never coerce it.
 */
import { AeronError } from './aeron-error.ts';
import { nearestName } from './nearest-name.ts';
import { DURATION_FORMS, INT32_MAX, parseDurationMs, parseSize, SIZE_FORMS } from './quantities.ts';

/** The expected type of an argument: a test for valid values, and their description for error messages. */
export interface ArgumentKind {
  /** Describes the valid values, such as `a string`. Error messages put it after the words "must be". */
  readonly expected: string;
  accepts(value: unknown): boolean;
  readonly isRequired?: boolean;
  /** Whether error messages must omit a string value, because it may be a password. */
  readonly isSecret?: boolean;
}

/** The expected type of each option. The compiler rejects a table that omits an option. */
export type OptionKinds<Options> = { readonly [Name in keyof Options]-?: ArgumentKind };

/** The valid options of a call: a table of their expected types, or a list of names if the caller checks the values. */
export type ValidOptions = ExpectedTypesByName | readonly string[];
type ExpectedTypesByName = Readonly<Record<string, ArgumentKind>>;

const MAX_PRINTED_STRING_LENGTH = 80;
const EMPTY_TABLE: ExpectedTypesByName = {};
/** Defined separately, so that using `optionsProblem` does not pull all of `Expect` into a browser bundle. */
const PLAIN_OBJECT_TYPE: ArgumentKind = {
  expected: 'an object',
  accepts: (value) => isObject(value) && Object.prototype.toString.call(value) === '[object Object]',
};

function expectedType(expected: string, accepts: (value: unknown) => boolean): ArgumentKind {
  return { expected, accepts };
}

function integer(min: number, max = Number.MAX_SAFE_INTEGER): ArgumentKind {
  // A limit beyond 2^53 would print rounded, and no caller reaches it by accident.
  const range = max > Number.MAX_SAFE_INTEGER ? `of ${min} or more` : `from ${min} to ${max}`;
  return expectedType(`an integer ${range}`, (value) => isIntegerIn(value, min, max));
}

function isIntegerIn(value: unknown, min: number, max: number): boolean {
  return Number.isInteger(value) && (value as number) >= min && (value as number) <= max;
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

/** Whether a value is a Uint8Array. `instanceof` would reject one from another realm, such as a test's sandbox. */
function isBytes(value: unknown): boolean {
  return ArrayBuffer.isView(value) && (value as Uint8Array)[Symbol.toStringTag] === 'Uint8Array';
}

function isDuration(value: unknown, maxMs: number): boolean {
  return typeof value === 'string'
    ? parseDurationMs(value) !== undefined
    : typeof value === 'number' && value >= 0 && value <= maxMs;
}

// The table is created by a function, so that a bundler can drop it from an application that does not use it.
const createExpectedTypes = () =>
  ({
    boolean: expectedType('true or false', (value) => typeof value === 'boolean'),
    function: expectedType('a function', (value) => typeof value === 'function'),
    text: expectedType('a string', (value) => typeof value === 'string'),
    ascii: expectedType(
      'a string of ASCII characters',
      (value) => typeof value === 'string' && !/\P{ASCII}/u.test(value),
    ),
    /** Paths use this type too, because an empty path would silently mean the working directory. */
    name: expectedType('a non-empty string', (value) => typeof value === 'string' && value !== ''),
    bytes: { ...expectedType('a Uint8Array', isBytes), isSecret: true } as ArgumentKind,
    date: expectedType('a valid Date', (value) => value instanceof Date && !Number.isNaN(value.getTime())),
    signal: expectedType('an AbortSignal', (value) => isObject(value) && 'aborted' in value),
    /** A plain object with arbitrary keys. */
    record: PLAIN_OBJECT_TYPE,

    integer,
    int32: expectedType('a signed 32-bit integer', (value) => isIntegerIn(value, -INT32_MAX - 1, INT32_MAX)),
    /** An integer below 2^53. Larger numbers are rejected, because they may have been rounded. */
    safeInteger: expectedType('an integer below 2^53', Number.isSafeInteger),
    int64: expectedType('a signed 64-bit integer (use a bigint for 2^53 or more)', (value) =>
      typeof value === 'bigint' ? BigInt.asIntN(64, value) === value : Number.isSafeInteger(value),
    ),
    bigint64: expectedType(
      'a 64-bit bigint',
      (value) => typeof value === 'bigint' && BigInt.asIntN(64, value) === value,
    ),
    /** A position, an id, an index or a length. */
    nonNegativeInteger: integer(0),
    /** The limit on how much work a call does, such as `fragmentLimit`. A very large value means no limit. */
    limit: (min: number): ArgumentKind =>
      expectedType(
        `an integer of ${min} or more, or Infinity`,
        (value) => value === Number.POSITIVE_INFINITY || isIntegerIn(value, min, Number.MAX_VALUE),
      ),
    number: (min: number, max: number): ArgumentKind =>
      expectedType(
        `a number from ${min} to ${max}`,
        (value) => typeof value === 'number' && value >= min && value <= max,
      ),

    duration: expectedType(`0 or more ms, or ${DURATION_FORMS}`, (value) => isDuration(value, Number.MAX_SAFE_INTEGER)),
    /** Like `duration`, but also accepts Infinity. A very large value means no timeout. */
    timeout: expectedType(`0 or more ms, Infinity, or ${DURATION_FORMS}`, (value) =>
      isDuration(value, Number.POSITIVE_INFINITY),
    ),
    size: (min = 0, max = Number.MAX_SAFE_INTEGER): ArgumentKind =>
      expectedType(`${integer(min, max).expected}, or ${SIZE_FORMS}`, (value) =>
        isIntegerIn(typeof value === 'string' ? parseSize(value) : value, min, max),
      ),

    oneOf: (...values: readonly unknown[]): ArgumentKind =>
      expectedType(values.map(describeValue).join(' or '), (value) => values.includes(value)),
    either: (...kinds: readonly ArgumentKind[]): ArgumentKind =>
      expectedType(kinds.map(({ expected }) => expected).join(', or '), (value) =>
        kinds.some((each) => each.accepts(value)),
      ),
    listOf: (element: ArgumentKind): ArgumentKind =>
      expectedType(
        `an array in which each element is ${element.expected}`,
        (value) => Array.isArray(value) && Array.from(value).every((each) => element.accepts(each)),
      ),
    /** An object that has these members. Its class does not matter, so a test may pass a stub. */
    object: (description: string, ...members: readonly string[]): ArgumentKind =>
      expectedType(
        description,
        (value) => isObject(value) && !(value instanceof Date) && members.every((member) => member in value),
      ),
    optional: (argument: ArgumentKind): ArgumentKind => ({
      ...argument,
      accepts: (value) => value === undefined || argument.accepts(value),
    }),
    required: (option: ArgumentKind): ArgumentKind => ({ ...option, isRequired: true }),
  }) as const;

/** The expected types for `checkArgument` and `checkOptions`, and functions that build more of them. */
export const Expect = /* @__PURE__ */ createExpectedTypes();

/** The options of each asynchronous call: a timeout and an abort signal. */
export const WAIT_OPTIONS = /* @__PURE__ */ (() => ({ signal: Expect.signal, timeoutMs: Expect.timeout }) as const)();

/** @throws AeronError INVALID_ARGUMENT unless `value` has the expected type. */
export function checkArgument(name: string, value: unknown, kind: ArgumentKind): void {
  if (!kind.accepts(value)) {
    throwInvalidArgument(name, value, kind);
  }
}

/**
 * Returns an error message if an option is unknown, has the wrong type, or is required but missing. An undefined option
 * counts as omitted. If `options` is undefined, all options count as omitted. The caller chooses the error class.
 */
export function optionsProblem(name: string, options: unknown, validOptions: ValidOptions): string | undefined {
  const names = Array.isArray(validOptions) ? validOptions : undefined;
  const kinds = names === undefined ? (validOptions as ExpectedTypesByName) : EMPTY_TABLE;
  if (options === undefined ? hasRequiredOption(kinds) : !PLAIN_OBJECT_TYPE.accepts(options)) {
    return invalidArgumentMessage(name, options, PLAIN_OBJECT_TYPE);
  }
  const values = (options ?? EMPTY_TABLE) as Readonly<Record<string, unknown>>;
  for (const key in values) {
    if (!(names?.includes(key) ?? Object.hasOwn(kinds, key)) && Object.hasOwn(values, key)) {
      return unknownOptionMessage(key, values[key], names ?? Object.keys(kinds));
    }
  }
  for (const key in kinds) {
    const kind = kinds[key] as ArgumentKind;
    if ((values[key] !== undefined || kind.isRequired === true) && !kind.accepts(values[key])) {
      return invalidArgumentMessage(key, values[key], kind);
    }
  }
  return undefined;
}

/** @throws AeronError INVALID_ARGUMENT if `optionsProblem` finds a problem. */
export function checkOptions<Options extends object>(
  name: string,
  options: Options | undefined,
  kinds: OptionKinds<NoInfer<Options>>,
): void {
  const problem = optionsProblem(name, options, kinds as ExpectedTypesByName);
  if (problem !== undefined) {
    throw new AeronError('INVALID_ARGUMENT', problem);
  }
}

/**
 * Checks the callbacks of a listener. Other properties are allowed, because a listener may be an object with state.
 *
 * @throws AeronError INVALID_ARGUMENT.
 */
export function checkListener<Listener extends object>(
  listener: Listener | undefined,
  kinds: OptionKinds<NoInfer<Listener>>,
): void {
  const names = Object.keys(kinds) as (keyof Listener)[];
  checkOptions('listener', Object.fromEntries(names.map((name) => [name, listener?.[name]])), kinds as never);
}

function hasRequiredOption(table: ExpectedTypesByName): boolean {
  for (const key in table) {
    if (table[key]?.isRequired === true) {
      return true;
    }
  }
  return false;
}

/**
 * Runs a call that returns a promise, and turns a synchronous exception into a rejection. Unlike an async function, it
 * returns the call's own promise, and so costs no extra microtasks.
 */
export function rejectOnThrow<Result>(call: () => Promise<Result>): Promise<Result> {
  try {
    return call();
  } catch (error) {
    return Promise.reject(error);
  }
}

/** Returns only `signal` and `timeoutMs` from a call's options, so that they can be passed on to another call. */
export function pickWaitOptions<Timeout>(options: {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: Timeout | undefined;
}): { signal?: AbortSignal; timeoutMs?: Timeout } {
  const { signal, timeoutMs } = options;
  return { ...(signal !== undefined && { signal }), ...(timeoutMs !== undefined && { timeoutMs }) };
}

/** Returns the error message for an unknown option. It hides string values, because the option may hold a password. */
export function unknownOptionMessage(name: string, value: unknown, validNames: readonly string[]): string {
  const nearest =
    nearestName(name, validNames) ?? validNames.find((each) => each.toLowerCase().startsWith(name.toLowerCase()));
  const advice = nearest === undefined ? '' : `. Did you mean ${nearest}?`;
  const validOptionsHint =
    nearest === undefined && validNames.length <= 12 ? `. Valid options are ${validNames.join(', ')}` : '';
  return `unknown option: ${name}=${typeof value === 'string' ? 'a string' : describeValue(value)}${advice}${validOptionsHint}`;
}

/**
 * Throws the error for an invalid argument. A hot function tests its argument inline, and calls this only on failure.
 *
 * @throws AeronError INVALID_ARGUMENT.
 */
export function throwInvalidArgument(name: string, value: unknown, kind: Omit<ArgumentKind, 'accepts'>): never {
  throw new AeronError('INVALID_ARGUMENT', invalidArgumentMessage(name, value, kind));
}

function invalidArgumentMessage(name: string, value: unknown, kind: Omit<ArgumentKind, 'accepts'>): string {
  const valueText = kind.isSecret === true && typeof value === 'string' ? 'a string' : describeValue(value);
  return `${name} must be ${kind.expected}: ${name}=${valueText}`;
}

/** A short description of any value. Quotes distinguish `"7"` from `7`. It runs no user code, so it can't throw. */
export function describeValue(value: unknown): string {
  switch (typeof value) {
    case 'string':
      return `${JSON.stringify(value.slice(0, MAX_PRINTED_STRING_LENGTH))}${value.length > MAX_PRINTED_STRING_LENGTH ? '…' : ''}`;
    case 'bigint':
      return `${value}n`;
    case 'function':
      return '[function]';
    case 'object':
      if (value instanceof Date) {
        return Number.isNaN(value.getTime()) ? 'Invalid Date' : value.toISOString();
      }
      return value === null ? 'null' : Object.prototype.toString.call(value);
    default:
      return String(value);
  }
}
