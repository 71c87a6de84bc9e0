// SPDX-License-Identifier: Apache-2.0
/** One version of a service as data, and the fingerprint of its code. */
import { ConfigurationError } from '@aeron/core';
import { CALL_ERRORS } from '../wire/call-error.ts';
import { isName, NAME_RULE } from '../wire/envelope.ts';
import { mixText } from '../wire/frozen-copier.ts';
import { isSchema, type Schema } from './schema.ts';
import type { Schemas, ServiceLimits, VersionOptions } from './shape.ts';

const MIB = 1024 ** 2;
/** The client has these itself. With `then` it would pass for a promise. */
const RESERVED_NAMES = ['events', 'status', 'close', 'cluster', 'then'];

export type HandlerKind = 'commands' | 'queries' | 'timers';

export interface Handler {
  readonly schema: Schema;
  readonly run: (context: never, input: never) => unknown;
}

export interface Rules extends Readonly<Record<HandlerKind, ReadonlyMap<string, Handler>>> {
  readonly version: number;
  readonly tableNames: readonly string[];
  readonly events: ReadonlyMap<string, Schema>;
  readonly errors: ReadonlyMap<string, Schema>;
  readonly limits: ServiceLimits;
  readonly sameRulesAs: readonly string[];
  readonly migrate: ((context: never) => unknown) | undefined;
  readonly previous: Rules | undefined;
}

/** The rules of a cluster whose first version has not begun. */
export const NO_RULES: Rules = {
  version: 0,
  tableNames: [],
  events: new Map(),
  errors: new Map(),
  commands: new Map(),
  queries: new Map(),
  timers: new Map(),
  limits: {
    keyTtlMs: 3_600_000,
    keyMemoryLength: 256 * MIB,
    eventMemoryLength: 64 * MIB,
    answerMemoryLength: 64 * MIB,
  },
  sameRulesAs: [],
  migrate: undefined,
  previous: undefined,
};

/** @throws ConfigurationError. */
export function nextRules(
  previous: Rules,
  options: VersionOptions<object, Schemas, Schemas> & { readonly migrate?: Rules['migrate'] },
): Rules {
  const { version, state = {}, events = {}, errors = {}, sameRulesAs = [], migrate } = options;
  const limits = { ...previous.limits, ...options.limits };
  check(
    Number.isSafeInteger(version) && version > previous.version,
    `version must be a whole number above ${previous.version}: version=${version}`,
  );
  for (const [name, limit] of Object.entries(limits)) {
    check(name in NO_RULES.limits, `unknown limit: name=${name} known=${Object.keys(NO_RULES.limits).join()}`);
    check(Number.isSafeInteger(limit) && limit > 0, `a limit must be a whole number above 0: ${name}=${limit}`);
  }
  for (const [name, schema] of [...Object.entries(events), ...Object.entries(errors)]) {
    checkSchema(name, schema);
  }
  for (const code of Object.keys(errors)) {
    check(!Object.hasOwn(CALL_ERRORS, code), `this error code is reserved: code=${code}`);
  }
  return {
    ...previous,
    version,
    tableNames: [...new Set([...previous.tableNames, ...Object.keys(state)])],
    events: new Map([...previous.events, ...Object.entries(events)]),
    errors: new Map([...previous.errors, ...Object.entries(errors)]),
    limits,
    sameRulesAs,
    migrate,
    previous,
  };
}

/** @throws ConfigurationError. */
export function withHandler(rules: Rules, kind: HandlerKind, name: string, handler: Handler): Rules {
  checkSchema(name, handler.schema);
  check(typeof handler.run === 'function', `a handler must be a function: name=${name} type=${typeof handler.run}`);
  check(handler.run.constructor.name === 'Function', `a handler must not be async or a generator: name=${name}`);
  check(rules[kind].get(name) === rules.previous?.[kind].get(name), `a version defines a name twice: name=${name}`);
  if (kind !== 'timers') {
    const others = kind === 'commands' ? rules.queries : rules.commands;
    check(!others.has(name), `a command and a query have the same name: name=${name}`);
    check(!RESERVED_NAMES.includes(name), `this name is reserved: name=${name} reserved=${RESERVED_NAMES.join()}`);
  }
  return { ...rules, [kind]: new Map(rules[kind]).set(name, handler) };
}

/** The versions that this code has, oldest first. */
export function versionsOf(rules: Rules): Rules[] {
  return rules.previous === undefined ? [] : [...versionsOf(rules.previous), rules];
}

/** Stays the same when older versions are dropped from the code. It does not cover what the handlers call. */
export function fingerprintOf(rules: Rules): string {
  const handlers = (['commands', 'queries', 'timers'] as const).flatMap((kind) =>
    Array.from(rules[kind], ([name, { run }]) => `${kind}.${name}=${run}`),
  );
  const limits = Object.entries(rules.limits).map(([name, limit]) => `${name}=${limit}`);
  return fingerprint([...handlers, ...limits].sort().join());
}

export function migrationFingerprintOf({ migrate }: Rules): string {
  return fingerprint(String(migrate));
}

/** Leaves out what formatters change most. */
function fingerprint(source: string): string {
  return (mixText(0, source.replace(/[\s;]/g, '').replaceAll('"', "'")) >>> 0).toString(16).padStart(8, '0');
}

function checkSchema(name: string, schema: unknown): void {
  check(isName(name), `a name must have ${NAME_RULE}: name=${name}`);
  check(
    isSchema(schema),
    `expected a Standard Schema, such as one of Valibot or Zod: name=${name} type=${typeof schema}`,
  );
}

function check(isValid: boolean, problem: string): void {
  if (!isValid) {
    throw new ConfigurationError(problem);
  }
}
