// SPDX-License-Identifier: Apache-2.0
/**
 * The builder with which a user defines a service. A definition is a chain of method calls, so that TypeScript can
 * infer the types of each call from the calls before it.
 */

import type { CallError } from '../wire/call-error.ts';
import type { TopicPermission } from '../wire/topic-values.ts';
import {
  type Handler,
  type HandlerKind,
  NO_RULES,
  nextRules,
  type Rules,
  withHandler,
  withPermission,
} from './rules.ts';
import {
  type CallerContext,
  type Context,
  checkDeclaration,
  type Merged,
  type None,
  type OutputOf,
  type QueryContext,
  type ReadonlyTables,
  type Schema,
  type Schemas,
  type Shape,
  type TableDeclaration,
  type TopicSchemas,
  type UpgradeOptions,
  type VersionOptions,
} from './shape.ts';

const VERSION_OPTION_NAMES = ['version', 'state', 'events', 'errors', 'limits', 'topics', 'publishes'];

/** The service type `S`, extended with more timers, commands and queries. */
export type WithHandlers<S extends Shape, Timers, Commands, Queries> = Shape<
  S['state'],
  S['events'],
  S['errors'],
  Merged<S['timers'], Timers>,
  Merged<S['commands'], Commands>,
  Merged<S['queries'], Queries>,
  S['topics']
>;

/** The service type `S`, extended with more tables, events, errors and topics. */
export type Upgraded<S extends Shape, State, Events, Errors, Topics = None> = Shape<
  Merged<S['state'], State>,
  Merged<S['events'], Events>,
  Merged<S['errors'], Errors>,
  S['timers'],
  S['commands'],
  S['queries'],
  Merged<S['topics'], Topics>
>;

/** Maps the name of each command and query to the type of its validated input. */
export type CallInputs<S extends Shape> = {
  [Name in keyof (S['commands'] & S['queries'])]: (S['commands'] & S['queries'])[Name] extends [infer Input, unknown]
    ? OutputOf<Input>
    : never;
};

/** Maps each name that `allow` takes to the type of the value that its function receives. */
export type Permitted<S extends Shape> = Record<Exclude<keyof CallInputs<S>, keyof S['events']>, undefined> & {
  [Name in keyof S['events']]: OutputOf<S['events'][Name]>;
} & {
  consumers: string;
  topics: { readonly action: TopicPermission; readonly topic: string };
  admin: undefined;
  '*': undefined;
};

/** The part of a {@link ServiceDefinition} that `serve`, `connect` and `simulateService` need. */
export interface Definition<S extends Shape = Shape> {
  /** Only for type inference. */
  readonly shape?: S;
  /** @internal */
  readonly rules: Rules;
}

/** The context type of a service's commands, for helper functions that they share: `ContextOf<typeof ledger>`. */
export type ContextOf<Service extends Definition> = Context<NonNullable<Service['shape']>>;

/** A service with all its versions. It is immutable: each method returns a new one. */
export class ServiceDefinition<S extends Shape> implements Definition<S> {
  /** Only for type inference. */
  declare readonly shape?: S;
  /** @internal */
  readonly rules: Rules;

  /** @internal */
  constructor(rules: Rules) {
    this.rules = rules;
  }

  /** The number of the newest version in this definition. */
  get version(): number {
    return this.rules.version;
  }

  /**
   * Adds a command, or replaces the command of this name from an earlier version. The handler runs on all members,
   * atomically and once for each call.
   */
  command<Name extends string, Input extends Schema, Result>(
    name: Name,
    input: Input,
    run: (context: Context<S>, input: OutputOf<Input>) => Result,
  ): ServiceDefinition<WithHandlers<S, None, Record<Name, [Input, Result]>, None>> {
    return this.#withHandler('commands', name, { schema: input, run });
  }

  /** Adds or replaces a query. It sees every command that was acknowledged before it was called. */
  query<Name extends string, Input extends Schema, Result>(
    name: Name,
    input: Input,
    run: (context: QueryContext<S>, input: OutputOf<Input>) => Result,
  ): ServiceDefinition<WithHandlers<S, None, None, Record<Name, [Input, Result]>>> {
    return this.#withHandler('queries', name, { schema: input, run });
  }

  /** Adds or replaces a timer. Its handler runs like a command, in the service version that is active at expiry. */
  timer<Name extends string, Input extends Schema>(
    name: Name,
    input: Input,
    run: (context: Context<WithHandlers<S, Record<Name, Input>, None, None>>, input: OutputOf<Input>) => void,
  ): ServiceDefinition<WithHandlers<S, Record<Name, Input>, None, None>> {
    return this.#withHandler('timers', name, { schema: input, run });
  }

  /**
   * Adds a permission, which decides who may call a command or a query, or see an event. Unless the function returns
   * true, the call fails with FORBIDDEN, or the event is left out for that caller. The permission of an event gets the
   * event's data. A call's permission gets no input, and is checked before the schema, so a rejected caller can't make
   * the schema run. Four names are special:
   *
   * - `consumers` receives the name of a consumer of the events. Without this permission, only the caller that created
   *   a consumer may use its name.
   * - `topics` receives an action and the name of a topic, and can forbid what a grant or an ACL allows. With this
   *   permission, no grant is needed to create a topic, or to publish, read or consume if the topic has no ACL.
   * - `admin` allows `activate`, `setLimit`, `client.admin`, and the use of other callers' event consumers. Without
   *   this permission, only members may do that, or any caller if the cluster has neither keys nor an authenticator.
   * - `*` applies to all other names that have no explicit permission. Without `*`, those names are open to all
   *   clients. `*` never allows what would otherwise be forbidden. It receives no value.
   */
  allow<Name extends keyof Permitted<S> & string>(
    name: Name,
    isAllowed: (context: CallerContext<S>, value: Permitted<S>[Name]) => boolean,
  ): ServiceDefinition<S> {
    return new ServiceDefinition(withPermission(this.rules, 'permissions', name, isAllowed));
  }

  /**
   * Adds a permission that needs the input of a command or a query. It runs after schema validation, and gets the
   * validated input. Like `allow`, it overrides the default permission `*` for this call. A call can have both
   * permissions, and then both must return true.
   */
  allowInput<Name extends keyof CallInputs<S> & string>(
    name: Name,
    isAllowed: (context: CallerContext<S>, input: CallInputs<S>[Name]) => boolean,
  ): ServiceDefinition<S> {
    return new ServiceDefinition(withPermission(this.rules, 'inputPermissions', name, isAllowed));
  }

  /**
   * Starts the next version. The version inherits all declarations that it does not replace, and takes effect when all
   * members run it.
   *
   * @param options the declarations of the new version. In `migrate`, `previous` has the tables as they were before the
   * upgrade. A new cluster starts at the newest version, without a migration.
   */
  upgrade<
    State extends Record<string, TableDeclaration> = None,
    Events extends Schemas = None,
    Errors extends Schemas = None,
    Topics extends TopicSchemas = None,
  >(
    options: VersionOptions<State, Events, Errors, Topics> &
      UpgradeOptions<
        Context<NoInfer<Upgraded<S, State, Events, Errors, Topics>>> & { readonly previous: ReadonlyTables<S['state']> }
      >,
  ): ServiceDefinition<Upgraded<S, State, Events, Errors, Topics>> {
    checkDeclaration('upgrade', options, [...VERSION_OPTION_NAMES, 'migrate', 'activation']);
    return new ServiceDefinition(nextRules(this.rules, options));
  }

  /** Whether a call failed with this declared error. It narrows the type of `error.data`. */
  isError<Code extends keyof S['errors'] & string>(
    error: unknown,
    code: Code,
  ): error is CallError<Code, OutputOf<S['errors'][Code]>> {
    return (error as Error | undefined)?.name === 'CallError' && (error as CallError).code === code;
  }

  #withHandler<Next extends Shape>(kind: HandlerKind, name: string, handler: Handler): ServiceDefinition<Next> {
    return new ServiceDefinition(withHandler(this.rules, kind, name, handler));
  }
}

/**
 * Starts the definition of a replicated service.
 *
 * ```ts
 * const counter = defineService({ version: 1, state: { counts: table<number>() } })
 *   .command('add', v.string(), ({ state }, id) => state.counts.set(id, (state.counts.get(id) ?? 0) + 1))
 *   .query('count', v.string(), ({ state }, id) => state.counts.get(id) ?? 0);
 * ```
 *
 * @throws ConfigurationError for an invalid definition. The methods of the result can throw it too.
 */
export function defineService<
  State extends Record<string, TableDeclaration> = None,
  Events extends Schemas = None,
  Errors extends Schemas = None,
  Topics extends TopicSchemas = None,
>(
  options: VersionOptions<State, Events, Errors, Topics>,
): ServiceDefinition<Shape<State, Events, Errors, None, None, None, Topics>> {
  checkDeclaration('defineService', options, VERSION_OPTION_NAMES);
  return new ServiceDefinition(nextRules(NO_RULES, options));
}
