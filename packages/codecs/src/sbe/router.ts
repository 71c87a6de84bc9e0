// SPDX-License-Identifier: Apache-2.0
/** Validates received messages of one schema, and routes each to the handler for its message type. */
import { AeronError, type AtomicBuffer, withFields } from '@aeron/core/internal-portable';
import type { SbeFlyweight } from './flyweight.ts';
import { toAtomicBuffer } from './plain-objects.ts';

/** Describes one message type of a schema. */
export interface SbeMessageRow<F extends SbeFlyweight = SbeFlyweight> {
  readonly templateId: number;
  /** First schema version that has the message. */
  readonly sinceVersion: number;
  /** The class, for `new row.Flyweight()`. */
  readonly Flyweight: {
    /** Creates a flyweight that does not wrap a buffer yet. */
    new (): F;
  };
}

/** The messages of a schema by name. */
export type SbeMessages = Readonly<Record<string, SbeMessageRow>>;

/** The runtime description of a schema. */
export interface SbeSchema<M extends SbeMessages = SbeMessages> {
  readonly id: number;
  readonly version: number;
  /** The header that precedes each message. */
  readonly header: {
    /** Length in bytes. */
    readonly length: number;
    /** Reads the template id from the header at `offset`. */
    templateId(buffer: AtomicBuffer, offset: number): number;
    /** Reads the schema id from the header at `offset`. */
    schemaId(buffer: AtomicBuffer, offset: number): number;
  };
  readonly messages: M;
}

/** The class of the message with this name. */
export type SbeMessageOf<M extends SbeMessages, Name extends keyof M> = InstanceType<M[Name]['Flyweight']>;

/** Handlers by message name, each optional. The message passed to a handler is valid only during the call. */
export type SbeHandlers<M extends SbeMessages, Context, Result> = {
  readonly [Name in keyof M]?: (message: SbeMessageOf<M, Name>, context: Context) => Result;
};

/**
 * Same as {@link SbeHandlers}, but lets TypeScript infer `Context`, which is impossible through a mapped type. The
 * first branch of the conditional type exists only for that inference, and is never chosen. `Result` is not inferred,
 * because handlers whose results are unused may return different types.
 */
export type SbeInferredHandlers<M extends SbeMessages, Context, Result> = [M] extends [never]
  ? Readonly<Record<string, ((message: never, context: Context) => unknown) | undefined>>
  : SbeHandlers<NoInfer<M>, Context, NoInfer<Result>>;

interface Route<Context, Result> {
  readonly name: string;
  readonly message: SbeFlyweight;
  readonly handle: (message: SbeFlyweight, context: Context) => Result;
}

/** Routes received messages by their template id. Create one per poller, and use it for all messages. */
export class SbeRouter<M extends SbeMessages, Context = void, Result = void> {
  readonly #schema: SbeSchema<M>;
  readonly #routes = new Map<number, Route<Context, Result>>();

  /**
   * @param handlers keyed by message name. The type of the context is inferred from the handlers' second parameter.
   * Annotate that parameter in each handler that has it.
   * @throws RangeError if the schema has no message for one of the names.
   */
  constructor(schema: SbeSchema<M>, handlers: SbeInferredHandlers<M, Context, Result>) {
    this.#schema = schema;
    for (const [name, handle] of Object.entries(
      handlers as Record<string, Route<Context, Result>['handle'] | undefined>,
    )) {
      const row = schema.messages[name];
      if (row === undefined) {
        throw new RangeError(`handler matches no message in the schema: name=${name} schemaId=${schema.id}`);
      }
      if (handle !== undefined) {
        this.#routes.set(row.templateId, { name, message: new row.Flyweight(), handle });
      }
    }
  }

  /**
   * Passes the message to its handler.
   *
   * @param length bytes of the message as received, with its header.
   * @param context passed on to the handler.
   * @returns what the handler returned; undefined for a message without a handler, such as one of a newer schema
   * version. To read a snapshot, use `routeStrictly`, which skips nothing.
   * @throws AeronError INVALID_MESSAGE for a message of another schema, or one that is shorter than its fields.
   */
  route(buffer: AtomicBuffer, offset: number, length: number, context: Context): Result | undefined {
    const route = this.#routes.get(this.#templateIdOf(buffer, offset, length));
    return route?.handle(wrapAndValidate(route, buffer, offset, length), context);
  }

  /**
   * Like `route`, but throws instead of skipping an unknown message or field. Use it to read stored state, such as a
   * snapshot.
   *
   * @param bytes one message with its header.
   * @throws AeronError INVALID_MESSAGE as `route` does, and also for a message without a handler, or of a newer schema
   *   version; RangeError if `bytes` is not a Uint8Array.
   */
  routeStrictly(bytes: Uint8Array, context: Context): Result {
    const buffer = toAtomicBuffer('SbeRouter', 'routeStrictly bytes', bytes);
    const { id, version } = this.#schema;
    const templateId = this.#templateIdOf(buffer, 0, bytes.length);
    const route = this.#routes.get(templateId);
    if (route === undefined) {
      const text = withFields`no handler for message, so its content would be lost: schemaId=${id} templateId=${templateId}`;
      throw new AeronError(
        'INVALID_MESSAGE',
        withFields`${text}; add a handler, or run the release that wrote the message`,
      );
    }
    const message = wrapAndValidate(route, buffer, 0, bytes.length);
    if (message.actingVersion > version) {
      const text = withFields`message has a newer schema version, so its new fields would be lost: message=${route.name}`;
      const versions = withFields`version=${message.actingVersion} knownVersion=${version}`;
      throw new AeronError('INVALID_MESSAGE', withFields`${text} ${versions}; run the release that wrote the message`);
    }
    return route.handle(message, context);
  }

  #templateIdOf(buffer: AtomicBuffer, offset: number, length: number): number {
    const { id, header } = this.#schema;
    if (length < header.length) {
      throw new AeronError('INVALID_MESSAGE', withFields`message is shorter than its header: length=${length}`);
    }
    const schemaId = header.schemaId(buffer, offset);
    if (schemaId !== id) {
      throw new AeronError('INVALID_MESSAGE', withFields`expected schemaId=${id}, actual=${schemaId}`);
    }
    return header.templateId(buffer, offset);
  }
}

function wrapAndValidate(
  { name, message }: Pick<Route<never, unknown>, 'name' | 'message'>,
  buffer: AtomicBuffer,
  offset: number,
  length: number,
): SbeFlyweight {
  const problem = message.wrap(buffer, offset).validate(length);
  if (problem !== undefined) {
    throw new AeronError('INVALID_MESSAGE', `invalid ${name}: ${problem}`);
  }
  return message;
}
