// SPDX-License-Identifier: Apache-2.0
/**
 * Gives handlers the time zone UTC and the locale en-US, whatever the member's own are. Setting `TZ` would be simpler,
 * but it would change the zone of the application and of all its threads.
 */

type Method = (this: never, ...args: never[]) => unknown;
type Substitute = (receiver: never, args: unknown[], real: Method) => unknown;

const LOCALE = 'en-US';
const DATE_FIELDS = ['FullYear', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'Seconds', 'Milliseconds'];
const EXPLICIT_ZONE = /[\d\s](Z|UTC?|GMT|[ECMP][SD]T)\b|:\d\d(\.\d+)?\s*([AP]M\s*)?[+-]\d/i;
/** JavaScript reads an ISO date without a time as UTC. */
const ISO_DATE = /^([+-]\d\d)?\d{4}(-\d\d){0,2}$/;

/** Makes a date string without a zone mean UTC. */
function inUtc(text: unknown): unknown {
  const isExact = typeof text !== 'string' || EXPLICIT_ZONE.test(text) || ISO_DATE.test(text);
  return isExact ? text : `${text}${/\dT\d/i.test(text) ? 'Z' : ' UTC'}`;
}

/** Converts the arguments of `new Date()`. */
export function utcDateArguments(args: unknown[]): unknown[] {
  return args.length > 1 ? [Date.UTC(...(args as [number]))] : args.map(inUtc);
}

function withLocale([given, options]: unknown[], hasZone: boolean): unknown[] {
  // An empty list or an unknown locale, such as 'default', would fall back to the member's.
  const locales = given === undefined ? LOCALE : [...Intl.getCanonicalLocales(given as string), LOCALE];
  const { timeZone = 'UTC' } = Object(options) as { timeZone?: unknown };
  return [locales, hasZone ? { ...(options as object), timeZone } : options];
}

/** Installs the replacements in this thread. They pass each call on unless `isActive` returns true. Call it once. */
export function guardLocale(isActive: () => boolean): void {
  // These are plain functions, because the application calls some of them often, and a proxy is slower.
  const replace = (owner: object, name: string, substitute: Substitute): void => {
    const real: Method = Reflect.get(owner, name);
    Reflect.set(owner, name, function (this: never, ...args: never[]) {
      return isActive() ? substitute(this, args, real) : real.apply(this, args);
    });
  };
  const { prototype } = Date;
  for (const name of DATE_FIELDS.flatMap((field) => [`get${field}`, `set${field}`]).filter(
    (each) => each in prototype,
  )) {
    const inUtcZone: Method = Reflect.get(prototype, name.replace('et', 'etUTC'));
    replace(prototype, name, (date, args) => Reflect.apply(inUtcZone, date, args));
  }
  replace(prototype, 'getTimezoneOffset', (date: Date) => (Number.isNaN(date.getTime()) ? Number.NaN : 0));
  const day = '$1 $3 $2 $4';
  const time = '$5+0000 (Coordinated Universal Time)';
  for (const [name, text] of Object.entries({ toString: `${day} ${time}`, toDateString: day, toTimeString: time })) {
    replace(prototype, name, (date: Date) => date.toUTCString().replace(/^(\w+), (\S+) (\S+) (\S+) (.*)/, text));
  }
  replace(Date, 'parse', (receiver, args, real) => Reflect.apply(real, receiver, args.map(inUtc)));

  for (const name of ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString']) {
    replace(prototype, name, (date, args, real) => Reflect.apply(real, date, withLocale(args, true)));
  }
  const temporalTypes = Object.getOwnPropertyNames(globalThis.Temporal ?? {}).filter((name) => name !== 'Now');
  for (const type of [Number, BigInt, ...temporalTypes.map((name) => Reflect.get(Temporal, name))]) {
    replace(type.prototype, 'toLocaleString', (value, args, real) =>
      Reflect.apply(real, value, withLocale(args, type.name === 'Instant')),
    );
  }
  for (const name of ['toLocaleLowerCase', 'toLocaleUpperCase']) {
    replace(String.prototype, name, (text, args, real) => Reflect.apply(real, text, withLocale(args, false)));
  }
  replace(String.prototype, 'localeCompare', (text, [other, ...args], real) =>
    Reflect.apply(real, text, [other, ...withLocale(args, false)]),
  );
  for (const name of Object.getOwnPropertyNames(Intl)) {
    const real = Reflect.get(Intl, name);
    const argumentsOf = (args: unknown[]) => (isActive() ? withLocale(args, name === 'DateTimeFormat') : args);
    const traps: ProxyHandler<Method> = {
      apply: (target, receiver, args) => Reflect.apply(target, receiver, argumentsOf(args)),
      construct: (target, args, newTarget) => Reflect.construct(target, argumentsOf(args), newTarget),
    };
    Reflect.set(Intl, name, 'supportedLocalesOf' in real ? new Proxy(real, traps) : real);
  }
}
