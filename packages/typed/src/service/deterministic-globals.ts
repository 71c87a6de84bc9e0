// SPDX-License-Identifier: Apache-2.0
/**
 * Replaces the time and randomness globals, such as `Date` and `Math.random`, while a handler runs for a log entry. The
 * replacements return the cluster's values, or throw. Handlers are synchronous, so no other code of the process sees
 * the replacements.
 */
import { realTime } from '@aeron/core/internal';
import { currentTracer } from '@aeron/service-protocol/internal';
import { guardLocale, utcDateArguments } from './default-locale.ts';
import { guardCopiedSources, guardRuntimeSources, notAllowedError } from './runtime-sources.ts';

/** Below this feature level, a handler can use the sources of runtime-sources.ts, and its log must still replay. */
const GUARDED_SOURCES_LEVEL = 3;
/** Below this feature level, handlers have the member's zone and locale, and a copy of a function has no guard. */
const ONE_ENVIRONMENT_LEVEL = 4;

export interface ClusterValues {
  nowMs(): number;
  random(): number;
  featureLevel(): number;
}

const forbiddenFunction = (name: string, advice: string) => (): never => {
  throw notAllowedError(name, advice);
};

const REAL_VALUES: ClusterValues = { nowMs: realTime.epochMs, random: Math.random, featureLevel: () => 0 };
let currentValues = REAL_VALUES;
/** The feature level of the query that is running, or 0. */
let queryLevel = 0;

const clusterNow = (): number => currentValues.nowMs();
const clusterRandom = (): number => currentValues.random();
const hasOneLocale = (): boolean => Math.max(queryLevel, currentValues.featureLevel()) >= ONE_ENVIRONMENT_LEVEL;
const ClusterDate = new Proxy(Date, {
  construct(target, args, newTarget) {
    const given = hasOneLocale() ? utcDateArguments(args) : args;
    return Reflect.construct(target, given.length > 0 ? given : [clusterNow()], newTarget);
  },
  apply: (target) => new target(clusterNow()).toString(),
  get: (target, key) => (key === 'now' ? clusterNow : Reflect.get(target, key)),
});
/** Without a time zone, the members' own zones could differ, so UTC is the default. */
const zonedNow = (timeZone: Temporal.TimeZoneLike = 'UTC'): Temporal.ZonedDateTime =>
  ClusterTemporalNow.instant().toZonedDateTimeISO(timeZone);
const ClusterTemporalNow = {
  instant: (): Temporal.Instant => Temporal.Instant.fromEpochMilliseconds(Math.floor(clusterNow())),
  timeZoneId: (): string => 'UTC',
  zonedDateTimeISO: zonedNow,
  plainDateTimeISO: (timeZone?: Temporal.TimeZoneLike): Temporal.PlainDateTime => zonedNow(timeZone).toPlainDateTime(),
  plainDateISO: (timeZone?: Temporal.TimeZoneLike): Temporal.PlainDate => zonedNow(timeZone).toPlainDate(),
  plainTimeISO: (timeZone?: Temporal.TimeZoneLike): Temporal.PlainTime => zonedNow(timeZone).toPlainTime(),
};
/** Some builds of Node, and other runtimes, have no Temporal. */
const temporal: { Now?: unknown } = globalThis.Temporal ?? {};
const noRandomUuid = forbiddenFunction('crypto.randomUUID()', 'pass the id as input');
const noRandomValues = forbiddenFunction('crypto.getRandomValues()', 'pass the bytes as input');
const webCrypto = globalThis.crypto;
const patchedPrototypes = new WeakSet<object>();
const TRACER_METHODS = ['startSpan'];
const SPAN_METHODS = ['addEvent', 'end'];
let hasGuards = false;

const valuesFrom = (level: number) => (): ClusterValues | undefined =>
  currentValues.featureLevel() >= level ? currentValues : undefined;

// A module may copy a function while it loads, so these guards can't wait for a service.
guardRuntimeSources(valuesFrom(ONE_ENVIRONMENT_LEVEL));
guardCopiedSources(valuesFrom(ONE_ENVIRONMENT_LEVEL));

/** Call it before a service runs its first handler. */
export function prepareGlobals(): void {
  if (!hasGuards) {
    hasGuards = true;
    guardRuntimeSources(valuesFrom(GUARDED_SOURCES_LEVEL));
    guardLocale(hasOneLocale);
  }
}

/** Runs a function with the globals replaced. The assignments are unrolled, because a loop is several times slower. */
export function runDeterministically<Result>(current: ClusterValues, run: () => Result): Result {
  const RealDate = Date;
  const { now } = RealDate;
  const { random } = Math;
  const { randomUUID, getRandomValues } = webCrypto;
  const { Now } = temporal;
  giveTracerRealGlobals();
  currentValues = current;
  RealDate.now = clusterNow;
  globalThis.Date = ClusterDate;
  temporal.Now = ClusterTemporalNow;
  Math.random = clusterRandom;
  webCrypto.randomUUID = noRandomUuid;
  webCrypto.getRandomValues = noRandomValues;
  try {
    return run();
  } finally {
    currentValues = REAL_VALUES;
    RealDate.now = now;
    globalThis.Date = RealDate;
    temporal.Now = Now;
    Math.random = random;
    webCrypto.randomUUID = randomUUID;
    webCrypto.getRandomValues = getRandomValues;
  }
}

/** Runs a query or a check. It has the member's clock, but must agree with the commands on what day it is. */
export function runInUtc<Result>(featureLevel: number, run: () => Result): Result {
  const RealDate = Date;
  const { Now } = temporal;
  queryLevel = featureLevel;
  globalThis.Date = ClusterDate;
  temporal.Now = ClusterTemporalNow;
  try {
    return run();
  } finally {
    queryLevel = 0;
    globalThis.Date = RealDate;
    temporal.Now = Now;
  }
}

/**
 * Makes the tracer use the real clock and `Math.random`. Span ids must not consume the handler's deterministic random
 * numbers, because other members may trace differently.
 */
function giveTracerRealGlobals(): void {
  wrapMethods(currentTracer(), TRACER_METHODS, startRealSpan);
}

/** A span measures its times with `performance.now()`, from the real value at its start. */
function startRealSpan(startSpan: () => unknown): unknown {
  const span = withRealValues(startSpan);
  wrapMethods(span, SPAN_METHODS, (call) =>
    currentValues.featureLevel() >= GUARDED_SOURCES_LEVEL ? withRealValues(call) : call(),
  );
  return span;
}

/** Wraps methods of the object's class, once. */
function wrapMethods(instance: unknown, names: readonly string[], wrap: (call: () => unknown) => unknown): void {
  const prototype = typeof instance === 'object' && instance !== null ? Object.getPrototypeOf(instance) : null;
  if (prototype === null || patchedPrototypes.has(prototype)) {
    return;
  }
  patchedPrototypes.add(prototype);
  for (const name of names.filter((each) => typeof prototype[each] === 'function')) {
    const method = prototype[name];
    prototype[name] = function (...args: unknown[]) {
      return wrap(() => method.apply(this, args));
    };
  }
}

function withRealValues(run: () => unknown): unknown {
  const previousValues = currentValues;
  currentValues = REAL_VALUES;
  try {
    return run();
  } finally {
    currentValues = previousValues;
  }
}
