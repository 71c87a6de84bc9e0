// SPDX-License-Identifier: Apache-2.0
/** The routes that follow from the table of built-in calls, and from the commands and queries of the service. */
import {
  ACTIVATE,
  BATCH_LENGTH,
  BUILT_IN_CALLS,
  type BuiltInName,
  type CallRow,
  type Field,
  isBuiltInQuery,
  NEEDED_RIGHTS,
  type Request,
  SET_LIMIT,
  STATUS,
  type TopicLink,
} from '@aeron/thin-client/internal';
import { refusal } from '../access/refusal.ts';
import type { CallDescription, ServiceDescription } from '../plan/service-description.ts';
import { JSON_TYPE } from './exchange.ts';
import type { InputChecker } from './input-checker.ts';
import { parseJson, toJson } from './json.ts';
import { idempotencyKey, type Parameter, type Route, type RouteCall, route } from './route.ts';
import { ANY_VALUE } from './topic-routes.ts';

/**
 * The built-in calls that get no route of their own, because they carry records or belong to a session. A call that
 * belongs to a session does not suit HTTP: all requests of a caller share one session, which no other gateway knows.
 * Calls with a field `reader` also belong to a session, so they get no route either.
 *
 * The routes for topics and work use these calls internally.
 */
const WITHOUT_ROUTE: readonly string[] = [
  'hello',
  'announce',
  'aeron.publish',
  'aeron.follow',
  'aeron.acquire',
  'aeron.commit',
  'aeron.commitLate',
  'aeron.join',
  'aeron.take',
  'aeron.finish',
];
const REQUEST_TYPES: Partial<Record<BuiltInName, number>> = { status: STATUS, activate: ACTIVATE, setLimit: SET_LIMIT };
/** The defaults for fields that a request omits. A field has a default only if that value can do no harm. */
const DEFAULTS: Readonly<Record<string, unknown>> = {
  after: '',
  maxBytes: BATCH_LENGTH,
  settings: {},
  fromId: 0,
  isSentBack: false,
  isForced: false,
};
/** How long the gateway remembers that a caller has passed a precheck. The service still checks each call. */
const PRECHECK_MS = 1000;
/** A shorter input of a query costs less to parse than a precheck does. */
const MIN_PRECHECKED_LENGTH = 1024;
const prechecks = new WeakMap<TopicLink, Map<string, { readonly version: number; readonly untilMs: number }>>();
const KEY = idempotencyKey('Commands of this caller with the same key run once, and all get the first result.');

export const BUILT_IN_ROUTES = Object.entries<CallRow>(BUILT_IN_CALLS)
  .filter(([name, { fields }]) => !WITHOUT_ROUTE.includes(name) && !('reader' in fields))
  .map(([name, row]) => builtInRoute(name as BuiltInName, row));

function builtInRoute(name: BuiltInName, { kind, doc, fields, result, right }: CallRow): Route {
  const parameters = Object.entries<Field>(fields)
    .filter(([field]) => !(kind === 'request' && field === 'id'))
    .map(([field, kind]): [string, Parameter] => [
      field,
      { in: 'body', kind, ...(field in DEFAULTS && { default: DEFAULTS[field] }) },
    ]);
  return {
    id: name,
    method: 'POST',
    path: `/calls/${name}`,
    doc: `${doc} Who may call it: ${NEEDED_RIGHTS[right]}`,
    isQuery: kind === 'query' || name === 'status',
    parameters: Object.fromEntries(parameters),
    result: { description: result.doc },
    async run({ link, signal }, input) {
      if (isBuiltInQuery(name)) {
        return toJson(await link.query(name, input as never, { signal }));
      }
      const answer = await (kind === 'command'
        ? link.calls.command(name, undefined, input, { signal })
        : link.calls.ask((id) => ({ type: REQUEST_TYPES[name], id, ...input }) as Request, name, { signal }));
      return toJson(result.unpack(answer));
    },
  };
}

export function serviceRoutes(
  { commands, queries, maxInputValues }: ServiceDescription,
  checker: InputChecker,
): Route[] {
  const commandRoute = (described: CallDescription) =>
    route({
      ...infoOf('commands', described),
      parameters: KEY,
      maxInputValues,
      async run(call, { 'idempotency-key': idempotencyKey }) {
        const { link, signal, exchange } = call;
        const { name } = described;
        const version = await precheck(call, described, idempotencyKey);
        const ask = () => ({ version, name, input: inputOf(call), hasKey: idempotencyKey !== undefined });
        const stored = await checker.check(exchange, ask);
        return toJson(await link.calls.command(name, undefined, stored, { signal, idempotencyKey }));
      },
    });
  const queryRoute = (described: CallDescription) =>
    route({
      ...infoOf('queries', described),
      parameters: {},
      maxInputValues,
      async run(call) {
        if (call.body.length >= MIN_PRECHECKED_LENGTH) {
          await precheck(call, described);
        }
        return toJson(await call.link.calls.query(described.name, ANY_VALUE, inputOf(call), { signal: call.signal }));
      },
    });
  return [...commands.map(commandRoute), ...queries.map(queryRoute)];
}

function infoOf(kind: 'commands' | 'queries', { name, input }: CallDescription) {
  return {
    id: `${kind}.${name}`,
    method: 'POST',
    path: `/${kind}/${encodeSegment(name)}`,
    doc: `Calls ${name}. The body is its input. Without a body, the input is undefined.`,
    isQuery: kind === 'queries',
    content: { [JSON_TYPE]: input },
    result: { description: 'what the handler returns, or null' },
  } as const;
}

/**
 * Encodes one segment of a path. Each text has exactly one encoding, which has no characters that are special to the
 * router.
 */
export function encodeSegment(text: string): string {
  return encodeURIComponent(text).replaceAll('*', '%2A');
}

function inputOf({ body }: RouteCall): unknown {
  return body.length === 0 ? undefined : parseJson(body);
}

/**
 * Asks the leader for the caller's permission, before the body is parsed and a schema runs.
 *
 * @returns the version whose schema applies.
 * @throws CallError FORBIDDEN.
 */
async function precheck(
  { link, signal, exchange }: RouteCall,
  { name, hasChanged }: CallDescription,
  key?: string,
): Promise<number> {
  const passed = prechecks.get(link)?.get(name);
  if (passed !== undefined && !hasChanged && link.nowMs() < passed.untilMs) {
    return passed.version;
  }
  const { isForbidden, version } = await link.query(
    'aeron.precheck',
    { name, idempotencyKey: key ?? null },
    { signal },
  );
  if (isForbidden) {
    throw refusal('FORBIDDEN', `${name}: the caller has no permission: name=${name} caller=${exchange.caller}`);
  }
  prechecks.set(link, (prechecks.get(link) ?? new Map()).set(name, { version, untilMs: link.nowMs() + PRECHECK_MS }));
  return version;
}
