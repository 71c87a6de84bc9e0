// SPDX-License-Identifier: Apache-2.0
/** Connects through a gateway, with neither a media driver nor native code. */

import {
  ConfigurationError,
  consoleLogger,
  type Duration,
  dispatchLogMessage,
  errorLogMessage,
  type Logger,
  type OptionKinds,
  realTime,
  toMilliseconds,
  withFields,
} from '@aeron/base/internal';
import {
  allowsPlaintext,
  checkDeclaration,
  type Definition,
  NO_RULES,
  type Shape,
} from '@aeron/service-protocol/internal';
import { type ClientBase, createClient, type ServiceCalls } from '../client/service-client.ts';
import { DEFAULT_TIMEOUT_MS } from '../session/calls.ts';
import { type OutageOptions, OutageReport } from '../session/outage-report.ts';
import { type TokenSource, tokenProblem } from './gateway-link.ts';
import { openGatewayTransport } from './gateway-transport.ts';
import { portableHost } from './portable-host.ts';
import { createWebSocketOpener, socketUrlOf } from './web-sockets.ts';

/** The minimum timeout for registering the client, even if reaching the gateway used up the connect timeout. */
const MIN_REGISTER_TIMEOUT_MS = 5000;

/** The options of a client that connects through a gateway. */
export interface UrlConnectOptions extends OutageOptions {
  /** A gateway's URL, with the scheme `http`, `https`, `ws` or `wss`. The client tries a list of URLs in order. */
  readonly url: string | URL | readonly (string | URL)[];
  /** Identifies the caller. Every gateway requires a token. Pass a function if the client must outlive a token. */
  readonly token?: TokenSource | undefined;
  /** Sends the token to other machines even without TLS, so anyone on the path can read and use it. Default: false. */
  readonly allowInsecureToken?: boolean | undefined;
  /** The timeout for reaching a gateway and a leader, including retries; default 30 s. */
  readonly connectTimeoutMs?: Duration | undefined;
  /** Aborts the wait for the first connection. */
  readonly signal?: AbortSignal | undefined;
  /** Receives the errors and warnings that are not related to a pending call. By default they are logged. */
  readonly errorHandler?: ((error: Error) => void) | undefined;
  /** Logs errors and warnings that are not related to a call, if there is no `errorHandler`. Default: the console. */
  readonly logger?: Logger | undefined;
}

/** The methods that every topic server client has, regardless of its transport. */
export type TopicServerCalls = Omit<ClientBase<Shape>, 'activate' | 'events'>;

/** A minimal type check. The validators in `Expect` are stricter, but would enlarge a browser bundle. */
const ofType = (type: string) => ({ expected: `of type ${type}`, accepts: (value: unknown) => typeof value === type });
const CHECKED_LATER = { expected: 'anything', accepts: () => true };

const URL_OPTION_TYPES: OptionKinds<UrlConnectOptions> = {
  url: CHECKED_LATER,
  token: CHECKED_LATER,
  allowInsecureToken: ofType('boolean'),
  connectTimeoutMs: CHECKED_LATER,
  signal: ofType('object'),
  logger: ofType('object'),
  errorHandler: ofType('function'),
  onConnectionChange: ofType('function'),
};

/**
 * Connects to the topics of a cluster, through a gateway.
 *
 * await using client = await connect({ url: 'https://events.example.com', token });
 *
 * @throws ConfigurationError; CallError UNAUTHENTICATED; AeronError TIMEOUT with the cause; `signal.reason` on abort.
 */
export function connect(options: UrlConnectOptions): Promise<TopicServerCalls>;
/**
 * Connects to a typed service, through a gateway.
 *
 * ```ts
 * await using client = await connect(ledger, { url: 'https://ledger.example.com', token });
 * ```
 *
 * @throws the same errors as `connect` without a service.
 */
export function connect<S extends Shape>(service: Definition<S>, options: UrlConnectOptions): Promise<ServiceCalls<S>>;
export async function connect(
  serviceOrOptions: Definition | UrlConnectOptions,
  serviceOptions?: UrlConnectOptions,
): Promise<unknown> {
  const rules = (serviceOrOptions as Definition | undefined)?.rules;
  const options = (rules === undefined ? serviceOrOptions : serviceOptions) as UrlConnectOptions;
  checkUrlOptions(options);
  const {
    url,
    token,
    signal,
    connectTimeoutMs = DEFAULT_TIMEOUT_MS,
    errorHandler = createLoggingErrorHandler(options.logger),
  } = options;
  const timeoutMs = toMilliseconds('connectTimeoutMs', connectTimeoutMs);
  const urls = [url].flat().map(socketUrlOf);
  const insecureUrl = urls.find((each) => each.protocol === 'ws:' && !allowsPlaintext(each.hostname));
  if (token !== undefined && insecureUrl !== undefined && !options.allowInsecureToken) {
    const advice = 'Use https://. On a network that you trust, set allowInsecureToken (--allow-insecure-token)';
    throw new ConfigurationError(
      withFields`refusing to send the token to another machine without TLS: host=${insecureUrl.host}. ${advice}`,
    );
  }
  const open = await createWebSocketOpener(urls);
  const host = portableHost(errorHandler);
  const deadlineMs = host.nowMs() + timeoutMs;
  const outages = new OutageReport(host, options);
  const transport = await openGatewayTransport({
    open,
    urlCount: urls.length,
    host,
    token,
    timeoutMs,
    signal,
    outages,
  });
  try {
    const remainingMs = Math.max(deadlineMs - host.nowMs(), MIN_REGISTER_TIMEOUT_MS);
    const timeoutOptionText = withFields`connectTimeoutMs=${timeoutMs}`;
    return await createClient(rules ?? NO_RULES, transport, {
      signal,
      timeoutMs: remainingMs,
      timeoutOptionText: timeoutOptionText,
    });
  } catch (error) {
    await transport.close();
    throw error;
  }
}

function checkUrlOptions(options: UrlConnectOptions | undefined): void {
  if (options === undefined || [options?.url ?? []].flat().length === 0) {
    const advice = 'To connect directly to the cluster with the members option, use @aeron/topics or @aeron/typed';
    throw new ConfigurationError(
      withFields`connect requires a gateway URL in its options: url=${options?.url}. ${advice}`,
    );
  }
  const definedOptions = Object.entries(options).filter(([, each]) => each !== undefined);
  checkDeclaration('connect with a URL', Object.fromEntries(definedOptions), URL_OPTION_TYPES);
  const { token } = options;
  const problem = token === undefined || typeof token === 'function' ? undefined : tokenProblem(token);
  if (problem !== undefined) {
    throw new ConfigurationError(problem);
  }
}

function createLoggingErrorHandler(logger = consoleLogger()): (error: Error) => void {
  const log = async (error: Error) =>
    dispatchLogMessage(logger, errorLogMessage(error, 'cluster-client', realTime.epochMs()));
  return (error) => void log(error).catch(() => undefined); // if the logger fails, the log message is dropped
}
