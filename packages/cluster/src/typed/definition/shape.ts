// SPDX-License-Identifier: Apache-2.0
/** The types that follow from a definition: what handlers get, and what clients can call. */
import type { InputOf, Schema } from './schema.ts';

/** The types that a table can have as keys. */
export type TableKey = string | number | bigint;

/** A row as a table hands it out. */
export type Frozen<Value> = Value extends Uint8Array | string | number | bigint | boolean
  ? Value
  : { readonly [Key in keyof Value]: Frozen<Value[Key]> };

/** A table in a query. It iterates in the order in which the keys were added. */
export interface ReadonlyTable<Row, Key extends TableKey = string> extends Iterable<[Key, Frozen<Row>]> {
  /** Number of rows. */
  readonly size: number;
  /** The row, or undefined. To change it, `set` a new one. */
  get(key: Key): Frozen<Row> | undefined;
  /** Whether there is a row with this key. */
  has(key: Key): boolean;
  /** All keys. */
  keys(): IterableIterator<Key>;
  /** All rows. */
  values(): IterableIterator<Frozen<Row>>;
  /** All keys with their rows. */
  entries(): IterableIterator<[Key, Frozen<Row>]>;
}

/** A table in a command, a timer or a migration. */
export interface Table<Row, Key extends TableKey = string> extends ReadonlyTable<Row, Key> {
  /** Stores a frozen copy. @throws AeronError INVALID_ARGUMENT unless the row is plain data. */
  set(key: Key, row: Frozen<Row>): void;
  /** Removes a row. @returns whether there was one. */
  delete(key: Key): boolean;
}

/** The result of `table()`. It carries only types. */
export interface TableType<Row = unknown, Key extends TableKey = TableKey> {
  readonly types?: { readonly row: Row; readonly key: Key };
}

/** Declares a table of the state: `state: { accounts: table<Account>() }`. */
export function table<Row, Key extends TableKey = string>(): TableType<Row, Key> {
  return {};
}

/** The types of a service. Each part is a record by name. */
export interface Shape<
  State = unknown,
  Events = unknown,
  Errors = unknown,
  Timers = unknown,
  Commands = unknown,
  Queries = unknown,
> {
  readonly state: State;
  readonly events: Events;
  readonly errors: Errors;
  readonly timers: Timers;
  readonly commands: Commands;
  readonly queries: Queries;
}

/** A record without names. */
export type None = Record<never, never>;

/** `Base` with the names of `Changes` added or replaced. */
export type Merged<Base, Changes> = [keyof Base & keyof Changes] extends [never]
  ? Base & Changes
  : Omit<Base, keyof Changes> & Changes;

/** The tables of a state. */
export type Tables<State> = {
  readonly [Name in keyof State]: State[Name] extends TableType<infer Row, infer Key> ? Table<Row, Key> : never;
};

/** The tables of a state, for reading. */
export type ReadonlyTables<State> = {
  readonly [Name in keyof State]: State[Name] extends TableType<infer Row, infer Key> ? ReadonlyTable<Row, Key> : never;
};

/** The parameter for a value of a schema. It is optional if the schema accepts undefined. */
export type Argument<S> = undefined extends InputOf<S> ? [value?: InputOf<S>] : [value: InputOf<S>];

/** One of the names, and a value of its schema. */
export type Named<Schemas> = { [Name in keyof Schemas]: [Name, ...Argument<Schemas[Name]>] }[keyof Schemas];

/** The context of a query. */
export interface QueryContext<S extends Shape> {
  readonly state: ReadonlyTables<S['state']>;
  /** Ends the call with a declared error. */
  readonly fail: (...error: Named<S['errors']>) => never;
}

/** The context of a command, a timer or a migration. If it throws, nothing that it has done here takes effect. */
export interface Context<S extends Shape> {
  readonly state: Tables<S['state']>;
  /** The cluster's time, in ms since 1970. */
  readonly nowMs: number;
  /** Appends an event for consumers. */
  readonly emit: (...event: Named<S['events']>) => void;
  /** Ends the call with a declared error. */
  readonly fail: (...error: Named<S['errors']>) => never;
  /** Schedules a timer: `after(1000).expire(id)`. That returns an id for `cancel`. */
  readonly after: (delayMs: number) => {
    readonly [Name in keyof S['timers']]: (...input: Argument<S['timers'][Name]>) => number;
  };
  /** Cancels a timer, so that it never runs. No error if it has run. */
  readonly cancel: (timerId: number) => void;
}

/** Bounds for the memory that the layer itself uses. They are rules, so a change needs a new version. */
export interface ServiceLimits {
  /** The lifetime of an idempotency key; default 1 hour. */
  readonly keyTtlMs: number;
  /** Bytes for keys and their results; default 256 MiB. Beyond that, calls with new keys fail with LIMIT_REACHED. */
  readonly keyMemoryLength: number;
  /** Bytes for events; default 64 MiB. Beyond that, the oldest are dropped. */
  readonly eventMemoryLength: number;
  /**
   * Bytes for answers that clients may not have yet; default 64 MiB. Beyond that, the longest silent client is
   * forgotten.
   */
  readonly answerMemoryLength: number;
}

/** Schemas by name. */
export type Schemas = Readonly<Record<string, Schema>>;

/** The declarations of a version, besides its handlers. */
export interface VersionOptions<State, Events, Errors> {
  /** A whole number from 1 on. Raise it whenever a handler, or anything that a handler calls, changes its behaviour. */
  readonly version: number;
  /** The tables. */
  readonly state?: State;
  /** The schemas of the events that `emit` takes. */
  readonly events?: Events;
  /** The schemas of the errors that `fail` takes. */
  readonly errors?: Errors;
  readonly limits?: Partial<ServiceLimits>;
  /**
   * Fingerprints of other code of this version that behaves the same, such as that of another compiler. A refusal
   * prints them.
   */
  readonly sameRulesAs?: readonly string[];
}
