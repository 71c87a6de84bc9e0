// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the regular expressions in the schemas of a service, and rejects those with exponential backtracking. See
 * docs/internals/typed-services.md#validation.
 */
import { ConfigurationError } from '@aeron/core';
import { withFields } from '@aeron/core/internal';
import { type Rules, versionsOf } from '@aeron/service-protocol/internal';

/** The option with which `serve` and `simulateService` skip the check of a pattern. */
export interface PatternCheckOptions {
  /**
   * Regular expressions of the schemas that are not checked for exponential backtracking. They are compared by source
   * and flags. List a pattern only if no input can make it slow, because one small input would hang all members.
   */
  readonly uncheckedPatterns?: readonly RegExp[] | undefined;
}

/** Only a group with a quantifier can backtrack exponentially. */
const REPEATED_GROUP = /\)[*+{]/;
/** The maximum number of lazy schemas to resolve per schema, because they can generate new ones indefinitely. */
const MAX_LAZY_COUNT = 2000;
/** The names of the function properties in which Valibot and Zod keep the lazy parts of a schema. */
const LAZY_KEYS: readonly PropertyKey[] = ['getter', 'shape'];
/** Getters that are not evaluated. Zod's `defaultValue` would call the application's function. */
const IGNORED_GETTERS: readonly PropertyKey[] = ['~standard', 'defaultValue'];

/** @throws ConfigurationError for a pattern with exponential backtracking, or an invalid `uncheckedPatterns`. */
export async function checkPatterns(rules: Rules, { uncheckedPatterns = [] }: PatternCheckOptions): Promise<void> {
  if (!Array.isArray(uncheckedPatterns) || !uncheckedPatterns.every(isRegExp)) {
    throw new ConfigurationError(
      withFields`expected an array of RegExp objects, such as [/^a+$/], not strings: uncheckedPatterns=${String(uncheckedPatterns)}`,
    );
  }
  const patternsToSkip = new Set(uncheckedPatterns.map(String));
  const visited = new Set<unknown>();
  // Check the newest version first, so that the error names that version if it still has the pattern.
  for (const each of versionsOf(rules).reverse()) {
    for (const [kind, name, schema] of schemasOf(each)) {
      for (const pattern of patternsOf(schema, visited)) {
        if (patternsToSkip.has(String(pattern)) || !REPEATED_GROUP.test(pattern.source)) {
          continue;
        }
        patternsToSkip.add(String(pattern));
        // Import lazily, because most services and all clients never need the analysis libraries.
        const { isExponential } = await import('./exponential-patterns.ts');
        if (isExponential(pattern)) {
          const details = withFields`kind=${kind} name=${name} version=${each.version} pattern=${String(pattern)}`;
          throw new ConfigurationError(
            withFields`a schema has a regular expression with exponential backtracking, so one short input could hang all members: ${details}. Rewrite the expression so that a string can match in only one way, or list it in the uncheckedPatterns option`,
          );
        }
      }
    }
  }
}

/** Lists all schemas that members evaluate, not only input schemas: a handler can pass user input to any of them. */
function* schemasOf(rules: Rules): Generator<[kind: string, name: string, schema: unknown]> {
  for (const [kind, handlers] of Object.entries({
    command: rules.commands,
    query: rules.queries,
    timer: rules.timers,
  })) {
    for (const [name, { schema }] of handlers) {
      yield [kind, name, schema];
    }
  }
  for (const [kind, schemas] of Object.entries({ event: rules.events, error: rules.errors, topic: rules.publishes })) {
    for (const [name, schema] of schemas) {
      yield [kind, name, schema];
    }
  }
}

/**
 * Yields the patterns of a schema. Lazy parts are resolved breadth first, so that an infinitely recursive part does not
 * keep the others from being checked.
 */
function* patternsOf(schema: unknown, visited: Set<unknown>): Generator<RegExp> {
  const deferred = [() => schema];
  for (let index = 0; index < deferred.length && index <= MAX_LAZY_COUNT; index++) {
    yield* patternsIn(deferred[index]?.(), visited, deferred);
  }
}

/** Searches a schema's object graph, since Standard Schema has no introspection. Adds lazy parts to `deferred`. */
function* patternsIn(value: unknown, visited: Set<unknown>, deferred: (() => unknown)[]): Generator<RegExp> {
  if (Object(value) !== value || visited.has(value) || ArrayBuffer.isView(value)) {
    return;
  }
  visited.add(value);
  if (isRegExp(value)) {
    yield value;
  } else if (typeof value === 'function') {
    yield* arkTypeNodePatterns(value as ArkTypeNode, visited);
  } else {
    // Zod 4 hides its definition in a property that is not enumerable.
    const definition = (value as { _zod?: { def?: object } })._zod?.def ?? (value as object);
    for (const key of Reflect.ownKeys(definition)) {
      const { get, value: member, enumerable } = Object.getOwnPropertyDescriptor(definition, key) ?? {};
      const lazy = get ?? (LAZY_KEYS.includes(key) && typeof member === 'function' ? member : undefined);
      if (lazy === undefined) {
        yield* patternsIn(member, visited, deferred);
      } else if (enumerable && !IGNORED_GETTERS.includes(key)) {
        deferred.push(() => resolveLazySchema(definition, lazy));
      }
    }
  }
}

/** Avoids `instanceof`, which would miss a RegExp from another realm, such as a test runner's sandbox. */
function isRegExp(value: unknown): value is RegExp {
  return Object.prototype.toString.call(value) === '[object RegExp]';
}

function resolveLazySchema(definition: object, lazy: () => unknown): unknown {
  try {
    return lazy.call(definition);
  } catch {
    return undefined; // The schema depends on the input, so its patterns can't be found in advance.
  }
}

interface ArkTypeNode {
  readonly json?: unknown;
  readonly references?: readonly { readonly kind: string; readonly resolution: ArkTypeNode }[];
}

/** Yields an ArkType schema's patterns. Its JSON refers to cyclic types only by name, so aliases are followed too. */
function* arkTypeNodePatterns({ json, references }: ArkTypeNode, visited: Set<unknown>): Generator<RegExp> {
  yield* arkTypePatterns(json);
  for (const reference of Array.isArray(references) ? references : []) {
    if (reference?.kind === 'alias' && !visited.has(reference.resolution)) {
      visited.add(reference.resolution);
      yield* arkTypeNodePatterns(reference.resolution, visited);
    }
  }
}

/** Yields the patterns in ArkType's JSON, where each is a string or `{ rule, flags }`. */
function* arkTypePatterns(json: unknown): Generator<RegExp> {
  for (const [key, member] of typeof json === 'object' && json !== null ? Object.entries(json) : []) {
    if (key === 'pattern' && Array.isArray(member)) {
      yield* member.map((each) => new RegExp(each.rule ?? each, each.flags));
    } else if (key !== 'default' && key !== 'meta') {
      yield* arkTypePatterns(member);
    }
  }
}
