// SPDX-License-Identifier: Apache-2.0
/** The routes that are derived from the table of built-in calls, and from the commands and queries of the service. */
import {
  ACTIVATE,
  BUILT_IN_CALLS,
  type BuiltInName,
  CallError,
  type CallRow,
  COUNT,
  type Field,
  isBuiltInQuery,
  lostFieldOf,
  REQUIRED_PERMISSIONS,
  type Request,
  SET_LIMIT,
  STATUS,
} from '@aeron/service-protocol/internal';
import { DEFAULT_BATCH_LENGTH, DEFAULT_TIMEOUT_MS, type TopicLink } from '@aeron/thin-client/internal';
import type { CallDescription, ServiceDescription } from '../config/service-description.ts';
import { JSON_TYPE } from './exchange.ts';
import type { InputChecker } from './input-checker.ts';
import { parseJson, toJson } from './json.ts';
import { idempotencyKey, optional, type Parameter, type Route, type RouteCall, route } from './route.ts';
import { ANY_VALUE } from './topic-routes.ts';

/**
 * The built-in calls that have no HTTP route, because they carry encoded records or depend on a session. Calls with a
 * `reader` field have no route either. Sessions are unreliable over HTTP: all requests of a caller share one session,
 * which exists on only one gateway. The topic and work routes use these calls internally.
 */
const CALLS_WITHOUT_ROUTE: readonly string[] = [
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
/** The defaults for omitted request fields. Only fields with a harmless default are listed. */
const FIELD_DEFAULTS: Readonly<Record<string, unknown>> = {
  after: '',
  maxBytes: DEFAULT_BATCH_LENGTH,
  settings: {},
  fromId: 0,
  isRedriven: false,
  isForced: false,
};
/** From this input length on, a query's permission is checked before parsing. Below it, parsing costs less. */
const MIN_PRECHECKED_LENGTH = 1024;
/** How long to cache the active service version. Only commands that need no permission use the cached value. */
const VERSION_CACHE_TTL_MS = 1000;
const cachedServiceVersions = new WeakMap<TopicLink, { readonly version: number; readonly untilMs: number }>();
const IDEMPOTENCY_KEY_PARAMETER = idempotencyKey(
  'Commands from this caller with the same idempotency key run only once. Each retry returns the result of the first run.',
);
const VERSION_PARAMETER = {
  version: optional(
    'query',
    COUNT,
    'The service version that the caller was written for. Default: the active version, unless only the version of this document accepts the whole input.',
  ),
};

export const BUILT_IN_ROUTES = Object.entries<CallRow>(BUILT_IN_CALLS)
  .filter(([name, { fields }]) => !CALLS_WITHOUT_ROUTE.includes(name) && !('reader' in fields))
  .map(([name, row]) => builtInRoute(name as BuiltInName, row));

function builtInRoute(name: BuiltInName, { kind, doc, fields, result, permission }: CallRow): Route {
  const parameters = Object.entries<Field>(fields)
    .filter(([field]) => !(kind === 'request' && field === 'id'))
    .map(([field, kind]): [string, Parameter] => [
      field,
      { in: 'body', kind, ...(field in FIELD_DEFAULTS && { default: FIELD_DEFAULTS[field] }) },
    ]);
  return {
    id: name,
    method: 'POST',
    path: `/calls/${name}`,
    doc: `${doc} Who may call it: ${REQUIRED_PERMISSIONS[permission]}`,
    isQuery: kind === 'query' || name === 'status',
    parameters: Object.fromEntries(parameters),
    result: { description: result.doc },
    async run({ link, signal }, input) {
      if (isBuiltInQuery(name)) {
        return toJson(await link.query(name, input as never, { signal }));
      }
      const response = await (kind === 'command'
        ? link.calls.command(name, undefined, input, { signal })
        : link.calls.sendRequest((id) => ({ type: REQUEST_TYPES[name], id, ...input }) as Request, name, { signal }));
      return toJson(result.unpack(response));
    },
  };
}

export function serviceRoutes(
  { version: newestVersion, commands, queries, maxInputValues }: ServiceDescription,
  checker: InputChecker,
): Route[] {
  /** The version whose handler the caller expects. This gateway can't know what a version after its own changes. */
  const handlerVersionOf = ({ versions }: CallDescription, callerVersion = newestVersion): number =>
    callerVersion > newestVersion ? callerVersion : (versions.findLast((each) => each <= callerVersion) ?? 0);
  const ignoredFields = (call: RouteCall, ignoredBy: 'commands' | 'queries', name: string, version: number) => {
    const createRequest = () => ({ version, name, input: inputOf(call), hasKey: false, ignoredBy });
    return checker.check(call.exchange, { length: call.body.length, createRequest }) as Promise<string[]>;
  };
  /** A caller that names no version may be unchanged, so it waits for the newest handler only if its input needs it. */
  const defaultVersionOf = async (
    call: RouteCall,
    kind: 'commands' | 'queries',
    description: CallDescription,
    key?: string,
  ): Promise<number> => {
    const { name, versions } = description;
    const newest = handlerVersionOf(description);
    if (versions.length === 1 || call.link.calls.versions.isActive(newest)) {
      return newest;
    }
    const version = await precheck(call, name, key);
    const active = handlerVersionOf(description, version);
    if (active === 0 || active >= newest) {
      return newest;
    }
    // The empty path stands for the whole input, which the active schema rejects.
    const ignored = await ignoredFields(call, kind, name, version).catch(() => ['']);
    // The caller's permission in the newest version is unknown, so that schema runs only if it has to decide.
    const ignoredByNewest = ignored.length === 0 ? [] : await ignoredFields(call, kind, name, newestVersion);
    return lostFieldOf(ignored, ignoredByNewest) === undefined ? active : newest;
  };
  const commandRoute = (description: CallDescription) =>
    route({
      ...routeInfoOf('commands', description),
      parameters: { ...IDEMPOTENCY_KEY_PARAMETER, ...VERSION_PARAMETER },
      maxInputValues,
      async run(call, { 'idempotency-key': idempotencyKey, version: callerVersion }) {
        const { link, signal, exchange } = call;
        const { name } = description;
        const minVersion = handlerVersionOf(
          description,
          callerVersion ?? (await defaultVersionOf(call, 'commands', description, idempotencyKey)),
        );
        await untilActive(call, name, minVersion);
        const version = await precheckCommand(call, description, idempotencyKey, minVersion);
        const { trace } = exchange;
        const createRequest = () => ({ version, name, input: inputOf(call), hasKey: idempotencyKey !== undefined });
        const storedInput = await checker.check(exchange, { length: call.body.length, createRequest });
        const options = { signal, idempotencyKey, trace };
        await untilActive(call, name, minVersion); // the cluster may have been restored meanwhile
        return toJson(await link.calls.command(name, undefined, storedInput, options));
      },
    });
  const queryRoute = (description: CallDescription) =>
    route({
      ...routeInfoOf('queries', description),
      parameters: VERSION_PARAMETER,
      maxInputValues,
      async run(call, { version: callerVersion }) {
        if (call.body.length >= MIN_PRECHECKED_LENGTH) {
          await precheck(call, description.name);
        }
        const version = callerVersion ?? (await defaultVersionOf(call, 'queries', description));
        const minVersion = handlerVersionOf(description, version);
        await untilActive(call, description.name, minVersion);
        const schemaVersion = Math.min(minVersion || newestVersion, newestVersion);
        const findIgnoredFields = () => ignoredFields(call, 'queries', description.name, schemaVersion);
        const options = { signal: call.signal, trace: call.exchange.trace, findIgnoredFields };
        return toJson(await call.link.calls.query(description.name, ANY_VALUE, inputOf(call), options));
      },
    });
  return [...commands.map(commandRoute), ...queries.map(queryRoute)];
}

function routeInfoOf(kind: 'commands' | 'queries', { name, input }: CallDescription) {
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

/** Encodes a path segment. Each string has exactly one encoding, without characters that are special to the router. */
export function encodeSegment(text: string): string {
  return encodeURIComponent(text).replaceAll('*', '%2A');
}

/** Waits before the body is parsed. HTTP requests have no order, so one that can run does not wait for others. */
function untilActive({ link, signal }: RouteCall, name: string, version: number): Promise<void> | undefined {
  const { versions } = link.calls;
  return versions.isActive(version)
    ? undefined
    : versions.wait({ name, version, signal, timeoutMs: DEFAULT_TIMEOUT_MS });
}

function inputOf({ body }: RouteCall): unknown {
  return body.length === 0 ? undefined : parseJson(body);
}

/**
 * Checks the caller's permission at the leader, before the body is parsed and a schema runs. The response is never
 * cached, because the permission may be revoked at any time.
 *
 * @returns the version whose schema applies.
 * @throws CallError FORBIDDEN. The error's outcome is `unknown` if the idempotency key has been used, because an
 * earlier attempt may have been applied. Without running the schema, the leader can't tell whether that attempt had the
 * same input.
 */
async function precheck({ link, signal, exchange }: RouteCall, name: string, key?: string): Promise<number> {
  const request = { name, idempotencyKey: key ?? null };
  const { isForbidden, isKeyUsed, version } = await link.query('aeron.precheck', request, { signal });
  if (isForbidden) {
    const text = `${name}: the caller does not have permission: name=${name} caller=${exchange.caller}`;
    throw new CallError('FORBIDDEN', text, { outcome: isKeyUsed ? 'unknown' : 'not-applied' });
  }
  return version;
}

/**
 * Like {@link precheck}, but waits until the service has an active version. Skips the round trip for a command that
 * needs no permission in any version.
 */
async function precheckCommand(
  call: RouteCall,
  command: CallDescription,
  key: string | undefined,
  minVersion: number,
): Promise<number> {
  const { link } = call;
  const { name, isUnguarded } = command;
  const cachedVersion = cachedServiceVersions.get(link);
  if (
    isUnguarded &&
    cachedVersion !== undefined &&
    cachedVersion.version >= minVersion &&
    link.nowMs() < cachedVersion.untilMs
  ) {
    return cachedVersion.version;
  }
  const version = await precheck(call, name, key);
  if (version > 0) {
    cachedServiceVersions.set(link, { version, untilMs: link.nowMs() + VERSION_CACHE_TTL_MS });
    return version;
  }
  // Wait for an active service version by registering, which completes only once there is one.
  await link.calls.register(() => ({ signal: call.signal }));
  return precheck(call, name, key);
}
