// SPDX-License-Identifier: Apache-2.0
/** The definition of a route. The router, the input checks and the OpenAPI document are all derived from it. */
import { onAbort, parseDurationMs } from '@aeron/base/internal';
import {
  type CallInput,
  COUNT,
  type Field,
  type Fields,
  field,
  fieldProblemOf,
  type JsonSchema,
  NAME,
  parseCheckpoint,
  type Start,
  type ValueOf,
} from '@aeron/service-protocol/internal';
import type { TopicLink } from '@aeron/thin-client/internal';
import { rejection } from '../access/rejection.ts';
import type { Client } from './clients.ts';
import type { Exchange } from './exchange.ts';
import { parseTime } from './json.ts';

const MAX_WAIT_MS = 50_000;

export interface Parameter<Kind extends Field = Field> {
  /** The part of the request that carries this parameter. `body` means a field of the JSON object in the body. */
  readonly in: 'path' | 'query' | 'header' | 'body';
  readonly kind: Kind;
  readonly doc?: string;
  /** The default value. A parameter without a `default` property is required. */
  readonly default?: unknown;
}

export type RouteParameters = Readonly<Record<string, Parameter>>;

export type RouteInput<Named extends RouteParameters> = {
  readonly [Name in keyof Named]:
    | ValueOf<Named[Name]['kind']>
    | (Named[Name] extends { default: infer Value } ? Value : never);
};

export type ReadSelection = Pick<CallInput<'aeron.read'>, 'topic' | 'from' | 'only'>;

export interface RouteCall extends Client {
  readonly exchange: Exchange;
  readonly signal: AbortSignal;
  readonly body: Buffer;
  readonly mediaType: string;
}

export interface Route<Named extends RouteParameters = RouteParameters> {
  readonly id: string;
  readonly method: 'GET' | 'POST';
  /** The path template, as in OpenAPI: `/topics/{topic}`. */
  readonly path: string;
  readonly doc: string;
  /** True if the route never changes anything. */
  readonly isQuery: boolean;
  readonly parameters: Named;
  /** For a route that reads its body itself: the schema for each media type. */
  readonly content?: Readonly<Record<string, JsonSchema>>;
  /** The service's limit on the number of values in an input, if the body is the input of one of its calls. */
  readonly maxInputValues?: number;
  readonly result: JsonSchema;
  /** Returns the topic, start position and filter to stream, if the client accepts server-sent events. */
  streamOf?(input: RouteInput<Named>): ReadSelection;
  /** Handles a request. @returns a value for `JSON.stringify`, which is ignored if the route has already responded. */
  run(call: RouteCall, input: RouteInput<Named>): Promise<unknown>;
}

/** Defines a route. It exists only so that TypeScript infers the input type from `parameters`. */
export function route<const Named extends RouteParameters>(row: Route<Named>): Route {
  return row as unknown as Route;
}

export function optional<Kind extends Field>(location: Parameter['in'], kind: Kind, doc: string) {
  return { in: location, kind, doc, default: undefined };
}

export function idempotencyKey(doc: string) {
  return { 'idempotency-key': optional('header', NAME, doc) };
}

export const objectOf = (properties: Record<string, JsonSchema>, required = Object.keys(properties)): JsonSchema => ({
  type: 'object',
  properties,
  required,
});

export const parseMs = (rawValue: number | string): number =>
  typeof rawValue === 'string' ? (parseDurationMs(rawValue) ?? Number.NaN) : rawValue;

export function duration(minMs: number, maxMs: number): Field<number | string> {
  const isInRange = (ms: unknown): boolean => COUNT.accepts(ms) && ms >= minMs && ms <= maxMs;
  return field(
    `from ${minMs} to ${maxMs} ms, as a number or as a string such as "30s"`,
    (value) => isInRange(typeof value === 'string' && /\D$/.test(value) ? parseMs(value) : value),
    {
      anyOf: [
        { type: 'integer', minimum: minMs, maximum: maxMs },
        { type: 'string', pattern: '^[0-9]+(ms|s|m|h|d)$' },
      ],
    },
  );
}

/** The long-poll duration of a request. It is below one minute, which is the usual timeout of proxies. */
export const WAIT = duration(0, MAX_WAIT_MS);

export const POSITION = field<string>(
  '"start", "now", a checkpoint, "offset:12", or a time such as 2030-01-31T14:05:00Z',
  (value) => typeof value === 'string' && parsePosition(value) !== undefined,
  {
    type: 'string',
    anyOf: [{ pattern: '^(start|now|offset:[0-9]{1,15}|[0-9]{1,15}-[0-9a-f]{1,8})$' }, { format: 'date-time' }],
  },
);

export function parsePosition(text: string): Start | undefined {
  const offset = /^offset:(\d{1,15})$/.exec(text)?.[1];
  const timeMs = parseTime(text)?.getTime();
  if (text === 'start' || text === 'now') {
    return text;
  }
  return offset !== undefined ? { offset: Number(offset) } : COUNT.accepts(timeMs) ? { timeMs } : parseCheckpoint(text);
}

/** Validates the parameters from one part of a request, and adds the defaults. @throws CallError INVALID_INPUT. */
export function checkParameters(parameters: RouteParameters, location: Parameter['in'], rawValue: unknown): object {
  const rows = Object.entries(parameters).filter(([, row]) => row.in === location);
  const rowsToCheck = rows.filter(([name, row]) => !('default' in row) || Object.hasOwn(Object(rawValue), name));
  const fields: Fields = Object.fromEntries(rowsToCheck.map(([name, { kind }]) => [name, kind]));
  const problem = fieldProblemOf(fields, rawValue);
  if (problem !== undefined) {
    const acceptedNames = rows.map(([name]) => name).join(', ') || 'no fields';
    throw rejection('INVALID_INPUT', `${problem}. The ${location} accepts ${acceptedNames}`);
  }
  return { ...Object.fromEntries(rows.map(([name, row]) => [name, row.default])), ...Object(rawValue) };
}

export interface LongPollOptions {
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  readonly isLongPoll: true;
}

/** Runs a long poll against the leader. @returns undefined on timeout. */
export async function longPoll<Result>(
  { link, signal }: { readonly link: TopicLink; readonly signal: AbortSignal },
  waitMs: number,
  poll: (reader: number, pollOptions: LongPollOptions) => Promise<Result>,
): Promise<Result | undefined> {
  signal.throwIfAborted();
  const reader = link.nextReaderId();
  const controller = new AbortController();
  const end = (): void => controller.abort();
  const timer = setTimeout(end, waitMs);
  const removeListener = onAbort(signal, end);
  try {
    return await poll(reader, { signal: controller.signal, timeoutMs: Number.POSITIVE_INFINITY, isLongPoll: true });
  } catch (error) {
    if (!controller.signal.aborted) {
      throw error;
    }
    return undefined;
  } finally {
    clearTimeout(timer);
    removeListener();
    link.stop(reader);
  }
}
