// SPDX-License-Identifier: Apache-2.0
/** Routes received messages of one schema to a handler per message, after checking them. */
import { AeronError, type AtomicBuffer } from '@aeron/core/internal-portable';
import type { SbeFlyweight } from './flyweight.ts';

/** One message of a schema. */
export interface SbeMessageRow<F extends SbeFlyweight = SbeFlyweight> {
  readonly templateId: number;
  /** First schema version that has the message. */
  readonly sinceVersion: number;
  /** The class, for `new row.Flyweight()`. */
  readonly Flyweight: {
    /** A message that is not wrapped yet. */
    new (): F;
  };
}

/** The messages of a schema by name. */
export type SbeMessages = Readonly<Record<string, SbeMessageRow>>;

/** A schema as data. */
export interface SbeSchema<M extends SbeMessages = SbeMessages> {
  readonly id: number;
  readonly version: number;
  /** What is in front of each message. */
  readonly header: {
    /** Bytes. */
    readonly length: number;
    /** Reads the number of the message from the header at `offset`. */
    templateId(buffer: AtomicBuffer, offset: number): number;
    /** Reads the number of the schema from the header at `offset`. */
    schemaId(buffer: AtomicBuffer, offset: number): number;
  };
  readonly messages: M;
}

/** The class of the message with this name. */
export type SbeMessageOf<M extends SbeMessages, Name extends keyof M> = InstanceType<M[Name]['Flyweight']>;

/** A handler for each message that is of interest. A message is valid only during the call. */
export type SbeHandlers<M extends SbeMessages, Context, Result> = {
  readonly [Name in keyof M]?: (message: SbeMessageOf<M, Name>, context: Context) => Result;
};

interface Route<Context, Result> {
  readonly name: string;
  readonly message: SbeFlyweight;
  readonly handle: (message: SbeFlyweight, context: Context) => Result;
}

/** Routes received messages by their template id. Create one per poller, and use it for all messages. */
export class SbeRouter<M extends SbeMessages, Context = void, Result = void> {
  readonly #schema: SbeSchema<M>;
  readonly #routes = new Map<number, Route<Context, Result>>();

  /** @param handlers by the names of the messages. */
  constructor(schema: SbeSchema<M>, handlers: SbeHandlers<M, Context, Result>) {
    this.#schema = schema;
    for (const [name, handle] of Object.entries(handlers)) {
      const row = schema.messages[name];
      if (row !== undefined && handle !== undefined) {
        this.#routes.set(row.templateId, { name, message: new row.Flyweight(), handle });
      }
    }
  }

  /**
   * Gives the message to its handler.
   *
   * @param length bytes of the message as received, with its header.
   * @param context passed on to the handler.
   * @returns what the handler returned; undefined for a message without a handler, such as one of a newer schema
   * version.
   * @throws AeronError INVALID_MESSAGE for a message of another schema, or one that is shorter than its fields.
   */
  route(buffer: AtomicBuffer, offset: number, length: number, context: Context): Result | undefined {
    const { id, header } = this.#schema;
    if (length < header.length) {
      throw new AeronError('INVALID_MESSAGE', `message is shorter than its header: length=${length}`);
    }
    const schemaId = header.schemaId(buffer, offset);
    if (schemaId !== id) {
      throw new AeronError('INVALID_MESSAGE', `expected schemaId=${id}, actual=${schemaId}`);
    }
    const route = this.#routes.get(header.templateId(buffer, offset));
    if (route === undefined) {
      return undefined;
    }
    const problem = route.message.wrap(buffer, offset).validate(length);
    if (problem !== undefined) {
      throw new AeronError('INVALID_MESSAGE', `invalid ${route.name}: ${problem}`);
    }
    return route.handle(route.message, context);
  }
}
