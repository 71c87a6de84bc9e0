// SPDX-License-Identifier: Apache-2.0
/** The topic server: a typed service that has only topics. See docs/internals/typed-services.md#topics. */
import type { ClusteredService } from '@aeron/cluster';
import {
  type ClientBase,
  type ConnectOptions,
  connect as connectService,
  createTypedService,
  defineService,
  type ServedMember,
  type ServeOptions,
  type SessionHolder,
  type Shape,
  type StandbyConnectOptions,
  type StandbyTopicCalls,
  serve as serveService,
  type TopicServerCalls,
  type UrlConnectOptions,
} from '@aeron/typed';

/** The default data directory of `serve`. */
export const DEFAULT_DIRECTORY = 'aeron-topics-data';

/** The definition of the topic server. Pass it to `simulateService` of `@aeron/typed/testing` to test with topics. */
export const topicService = defineService({ version: 1, topics: true });

/** This export lets `aeron-cluster` and `cluster-tool verify-backup` load this package as a service module. */
export const createService = (): ClusteredService => createTypedService(topicService);

/** The parts of a client that give access to its session, and that close it. */
export type Connection = SessionHolder & Pick<ClientBase<Shape>, 'close' | typeof Symbol.asyncDispose>;

/** A client of a topic server. */
export type TopicClient = TopicServerCalls & SessionHolder;

/** A client that reads from a standby. */
export type StandbyTopicClient = StandbyTopicCalls & Connection;

/** A member of a topic server that this process runs. */
export interface TopicServer extends Omit<ServedMember<Shape>, 'connect'> {
  /** Connects a client through the media driver of this member. @throws the same errors as the function `connect`. */
  connect(options?: ConnectOptions): Promise<TopicClient>;
}

/** The options of {@link serve}. */
export interface TopicServerOptions extends Omit<ServeOptions, 'directory'> {
  /** The member's data directory, which no other member may use; default `aeron-topics-data`. */
  readonly directory?: string | undefined;
}

/**
 * Runs one member of a topic server in this process. Without options, it is the only member, at `localhost:9000`.
 *
 * await serve({ self: 'a:9000', members: ['a:9000', 'b:9000', 'c:9000'] });
 *
 * @throws the same errors as `serve` in `@aeron/typed`.
 */
export function serve({ directory = DEFAULT_DIRECTORY, ...options }: TopicServerOptions = {}): Promise<TopicServer> {
  return serveService(topicService, { directory, ...options });
}

/**
 * Connects through a gateway, as `connect` of `@aeron/thin-client` does. It needs no media driver.
 *
 * ```ts
 * await using client = await connect({ url: 'http://localhost:9080' });
 * ```
 */
export function connect(options: UrlConnectOptions): Promise<TopicServerCalls>;
/** Connects to a standby. A standby serves reads, but does not support named consumers. */
export function connect(options: StandbyConnectOptions): Promise<StandbyTopicClient>;
/**
 * Connects to a topic server, by default at `localhost:9000`.
 *
 * await using client = await connect({ members: ['a:9000', 'b:9000', 'c:9000'] });
 *
 * @throws the same errors as `connect` in `@aeron/typed`.
 */
export function connect(options?: ConnectOptions): Promise<TopicClient>;
export function connect(options?: ConnectOptions): Promise<unknown> {
  return connectService(topicService, options);
}
