// SPDX-License-Identifier: Apache-2.0
/**
 * A member of a typed service inside the application's process. See ADR 50.
 *
 *     calling thread: the service, sharing the event loop        worker thread: driver, archive, consensus module
 */

import { createHash } from 'node:crypto';
import { resolve } from 'node:path';
import { DriverShutdownError } from '@aeron/client/internal';
import {
  DEFAULT_ADDRESS,
  formatClusterMembers,
  isSingleAddress,
  memberFromAddress,
  parseMemberAddresses,
  storedMembers,
} from '@aeron/cluster/internal';
import {
  ClusteredServiceContainer,
  type Component,
  closeInReverse,
  type NodeReporting,
  type NodeSources,
  nodeSettings,
  type RunningNode,
  SNAPSHOT_DEFAULTS,
  serveNodeProbes,
  startNodeThread,
  startRestartable,
  trimWhenIdle,
  withNodeDefaults,
} from '@aeron/cluster/internal-launcher';
import { allowedSpace, defaultAeronDirectory } from '@aeron/codecs/internal';
import { AeronError, ConfigurationError, type ErrorHandler, isAeronError, type Logger } from '@aeron/core';
import {
  ComponentLogger,
  KnownSettings,
  localUserDefaults,
  logSettings,
  nodePlatform,
  preferArenas,
  rejectCriticalSettings,
  resolveSettings,
  type SettingsTable,
  standardLogger,
  withFields,
  withoutErrorMessages,
} from '@aeron/core/internal';
import { inspectKeys, securitySettings } from '@aeron/driver/internal';
import { checkDeclaration, type Definition, type Shape } from '@aeron/service-protocol/internal';
import type { ServiceClient } from '../client/open-client.ts';
import type { GatewayOptions } from '../gateway/config/options.ts';
import type { MemberCredentials } from '../service/announcer.ts';
import { checkPatterns, type PatternCheckOptions } from '../service/schema-patterns.ts';
import { createTypedService } from '../service/typed-service.ts';
import { type ConnectOptions, connect, type KeyFileOptions } from './connect.ts';
import { memberGatewayConfig, startGateway } from './gateway-thread.ts';
import { typedTermDefaults } from './term-defaults.ts';

const DEFAULTS = {
  ...SNAPSHOT_DEFAULTS,
  'aeron.dir.delete.on.shutdown': 'true',
  'aeron.security.published.to.clients': 'true',
} as const;

/** The environment variables that `serve` ignores, because they would override its options. */
const IGNORED_ENV_VARIABLES = /^AERON_(DIR|ARCHIVE_DIR|CLUSTER_DIR|CLUSTER_MEMBERS|CLUSTER_MEMBER_ID)$/;

/** Returns the settings tables of a member that `serve` runs. A command-line tool shows them in its help text. */
export function servedMemberSettings(): SettingsTable[] {
  const derivedNames = [
    'dir',
    'archive.dir',
    'archive.control.channel',
    'cluster.dir',
    'cluster.members',
    'cluster.member.id',
  ];
  const options = ['cluster.join', 'cluster.standby'];
  const defaults = {
    ...DEFAULTS,
    ...localUserDefaults({ environment: {}, properties: {} }),
    ...typedTermDefaults(Number.POSITIVE_INFINITY),
  };
  return nodeSettings(
    defaults,
    [...derivedNames, ...options].map((name) => `aeron.${name}`),
  );
}

/** The options of {@link serve}. */
export interface ServeOptions extends MemberCredentials, KeyFileOptions, PatternCheckOptions {
  /**
   * The data directory. The log and the snapshots are stored in its subdirectories `cluster` and `archive`. Each member
   * needs its own directory.
   */
  readonly directory: string;
  /**
   * `host:port` of this member; default `localhost:9000`. The member uses that UDP port and the next five. Any host but
   * loopback needs keys.
   */
  readonly self?: string | undefined;
  /**
   * The addresses of the cluster's initial members, including `self`. All members must list them in the same order.
   * Default: this member alone. A member that already has data takes the list of members from its directory.
   */
  readonly members?: readonly string[] | undefined;
  /** The addresses of one or more members of a running cluster. If this member has no data, it asks to join them. */
  readonly join?: string | readonly string[] | undefined;
  /** Whether a joining member remains a non-voting standby. Otherwise it becomes a voter once it has caught up. */
  readonly standby?: boolean | undefined;
  /** Settings of driver, archive, consensus module and service, by their property names. */
  readonly properties?: Readonly<Record<string, string | undefined>> | undefined;
  /** `host:port` at which the member serves `GET /health`, `/ready` and `/metrics` over HTTP. Default: disabled. */
  readonly health?: string | undefined;
  /**
   * Starts a gateway, which serves thin clients and plain HTTP on one TCP port. Pass `true`, `host:port`, or an object
   * with options. With `true`, it listens on loopback, at the port of `self` plus 80. Default: no gateway.
   */
  readonly gateway?: boolean | string | GatewayOptions | undefined;
  /** Called for the errors and warnings of all components, which are also logged. */
  readonly errorHandler?: ErrorHandler | undefined;
  /**
   * Receives the log messages of all components. If the service blocks the event loop, warnings also go to standard
   * error. Default: standard error, as `aeron.log.level` and `aeron.log.format` specify.
   */
  readonly logger?: Logger | undefined;
}

const OPTION_NAMES: Readonly<Record<keyof ServeOptions, true>> = {
  directory: true,
  self: true,
  members: true,
  join: true,
  standby: true,
  properties: true,
  health: true,
  gateway: true,
  errorHandler: true,
  logger: true,
  credentialsSupplier: true,
  securityKeyFile: true,
  securityPeersFile: true,
  uncheckedPatterns: true,
};

/** A member that this process runs. */
export interface ServedMember<S extends Shape> extends AsyncDisposable {
  /** For an initial member, the index of `self` in `memberAddresses`. */
  readonly memberId: number;
  /** The URL of the member's gateway, such as `http://localhost:9080`. Undefined without the option `gateway`. */
  readonly gatewayUrl: string | undefined;
  /** The token from the gateway's `tokenFile`. Undefined without a gateway, or if it takes tokens from an issuer. */
  readonly gatewayToken: string | undefined;
  /**
   * Resolves when the member stops cleanly, which includes its removal from the cluster. Rejects if the member fails.
   * That rejection terminates the process unless you handle it.
   */
  readonly closed: Promise<void>;
  /** Connects a client through this member's media driver. @throws the same errors as the `connect` function. */
  connect(options?: ConnectOptions): Promise<ServiceClient<S>>;
  /**
   * Stops the member and its clients. A leader first transfers leadership. Idempotent. It never rejects, because
   * `closed` reports a failure of the member.
   */
  close(): Promise<void>;
}

/**
 * Runs one member of a typed service. It resolves when the member has started, which may be before there is a leader.
 * With `join`, it also waits until the cluster has assigned a member id.
 *
 * ```ts
 * await serve(ledger, { self: 'a:9000', members: ['a:9000', 'b:9000', 'c:9000'], directory: 'data' });
 * ```
 *
 * @throws ConfigurationError, also for a schema with a regular expression that backtracks exponentially; AeronError
 * ACTIVE_DRIVER or ACTIVE_MARK_FILE if another process uses the directory; CLUSTER if the cluster declines to add the
 * member.
 */
export async function serve<S extends Shape>(service: Definition<S>, options: ServeOptions): Promise<ServedMember<S>> {
  // Reject misspelled options, which could otherwise start a member without its keys or as a single-node cluster.
  checkDeclaration('serve', { ...options }, Object.keys(OPTION_NAMES));
  checkSettings(options);
  await checkPatterns(service.rules, options);
  const { self = DEFAULT_ADDRESS, members = [self], gateway = false, credentialsSupplier } = options;
  const sources = settingSourcesOf(options, self, members);
  const { logger = standardLogger(resolveSettings(logSettings, sources)) } = options;
  const reporting = { logger, errorHandler: options.errorHandler };
  const serviceLogger = new ComponentLogger('service', logger);
  const errorHandler = serviceLogger.errorHandlerFor(reporting);
  const readStoredMembers = () =>
    storedMembers(nodePlatform().files, sources.properties['aeron.cluster.dir'] as string);
  const gatewayConfigs =
    gateway === false
      ? []
      : [memberGatewayConfig(gateway, { self, directory: options.directory, sources, rules: service.rules })];
  let gatewayUrl: string | undefined;
  let node: RunningNode;
  preferArenas();
  trimWhenIdle();
  const launchService = (): Promise<Component> =>
    ClusteredServiceContainer.launch({
      // the service needs the node's storage reserve setting to calculate its default limits
      ...withNodeDefaults(sources),
      service: createTypedService(service, { credentialsSupplier }),
      logger: withoutErrorMessages(serviceLogger),
      errorHandler: (error) => {
        if (!isCausedByShutdown(error)) {
          errorHandler(error);
        }
      },
    });
  const member = await startRestartable(() => [
    () => serveNodeProbes(options.health, sources, logger),
    async () => {
      node = await startMember(sources, reporting, launchService);
      serviceLogger.memberId = readStoredMembers().memberId;
      return node;
    },
    ...gatewayConfigs.map((gatewayConfig) => async () => {
      const encodedCredentials = credentialsSupplier?.encodedCredentials();
      const started = await startGateway({ plan: gatewayConfig, sources, encodedCredentials }, service.rules, {
        ...reporting,
        logger: serviceLogger,
      });
      gatewayUrl = started.url;
      // Close the gateway only after the leadership transfer, so that a call never waits for both the transfer and a
      // gateway failover (docs/internals/consensus.md#leadership-transfer).
      return { closed: started.closed, close: () => node.prepareClose().then(started.close) };
    }),
  ]).catch((error) => {
    throw withDirectoryInError(error, options);
  });
  const clients = new Set<ServiceClient<S>>();
  const close = async (): Promise<void> => {
    await Promise.all(Array.from(clients, (client) => client.close()));
    await closeInReverse([member]); // ignores errors, because the promise `closed` rejects if the member fails
  };
  const aeronDirectoryName = sources.properties['aeron.dir'];
  if (readStoredMembers().members.length === 1) {
    warnIfKeyIsNotMember(sources, errorHandler);
  }
  return {
    memberId: readStoredMembers().memberId,
    gatewayUrl,
    gatewayToken: gatewayConfigs[0]?.localToken,
    // Derive a new promise, so that Node reports an unhandled rejection unless the caller handles it.
    closed: member.closed.then(),
    async connect(overrides) {
      const client = await connect(service, {
        members: readStoredMembers().members,
        aeronDirectoryName,
        logger,
        errorHandler: overrides?.logger ? undefined : errorHandler,
        ...overrides,
      });
      for (const each of clients) {
        if (each.cluster.isClosed) {
          clients.delete(each);
        }
      }
      clients.add(client);
      return client;
    },
    close,
    [Symbol.asyncDispose]: close,
  };
}

/** Rewrites an ACTIVE_DRIVER error. Unless `aeron.dir` is set, it means that two members share a data directory. */
function withDirectoryInError(error: unknown, { directory, properties }: ServeOptions): unknown {
  if (!isAeronError(error, 'ACTIVE_DRIVER') || properties?.['aeron.dir'] !== undefined) {
    return error;
  }
  // The driver's error is not kept as the cause, because its advice to change aeron.dir would mislead.
  const { pid } = error.fields;
  const text = withFields`data directory is in use by another member: directory=${directory} pid=${pid}. Stop that member, or give this one another directory`;
  return new AeronError('ACTIVE_DRIVER', text);
}

/**
 * In a one-member cluster, warns if the member's key lacks the role `member`. The member would look healthy, but no
 * client would get its responses, and there is no other member to report the problem.
 */
function warnIfKeyIsNotMember(sources: NodeSources, onError: ErrorHandler): void {
  const role = inspectKeys(resolveSettings(securitySettings, sources), nodePlatform())?.role ?? 'member';
  if (role !== 'member') {
    const text = withFields`calls to this member will time out, because the peers file does not list this member's key with the role member: role=${role}. Start it with a member key`;
    onError(new AeronError('SECURITY', text, { category: 'WARN' }));
  }
}

/** Rejects the variables and properties that would be ignored, if the member could then lack keys or lead alone. */
function checkSettings({ members, join, properties = {} }: ServeOptions): void {
  const { environment } = nodePlatform().host;
  const known = new KnownSettings([]);
  rejectCriticalSettings([...known.checkEnvironment(environment), ...known.checkNames(Object.keys(properties))]);
  const list = environment['AERON_CLUSTER_MEMBERS'] ?? properties['aeron.cluster.members'] ?? '';
  const isJoining = (join ?? environment['AERON_CLUSTER_JOIN'] ?? properties['aeron.cluster.join']) !== undefined;
  if (members === undefined && !isJoining && /\|\s*\d/.test(list)) {
    throw new ConfigurationError(
      withFields`this member does not read aeron.cluster.members, and would lead alone: found=${list}. Pass the addresses as members, or with --members`,
    );
  }
}

function settingSourcesOf(options: ServeOptions, self: string, memberAddresses: readonly string[]): NodeSources {
  const { directory, join, properties, securityKeyFile, securityPeersFile, standby } = options;
  const members = parseMemberAddresses(memberAddresses);
  if (!memberAddresses.includes(self)) {
    throw new ConfigurationError(
      withFields`the members option must list all members, including this one: self=${self} members=${memberAddresses.join()}`,
    );
  }
  if (typeof directory !== 'string' || directory === '') {
    throw new ConfigurationError(
      withFields`a member needs a directory for its log and snapshots: directory=${directory}`,
    );
  }
  const { host, files } = nodePlatform();
  const root = resolve(directory);
  // Derive the driver directory from the data directory, so that a restart after a crash replaces the old one.
  const dataDirectoryHash = createHash('sha256').update(root).digest('hex').slice(0, 8);
  const aeronDirectoryName = properties?.['aeron.dir'] ?? `${defaultAeronDirectory(host)}-member-${dataDirectoryHash}`;
  return {
    environment: {
      ...Object.fromEntries(Object.entries(host.environment).filter(([name]) => !IGNORED_ENV_VARIABLES.test(name))),
      ...(join !== undefined && { AERON_CLUSTER_JOIN: ingressEndpointsOf([join].flat()) }),
      ...(standby !== undefined && { AERON_CLUSTER_STANDBY: String(standby) }),
      ...(securityKeyFile !== undefined && { AERON_SECURITY_KEY_FILE: securityKeyFile }),
      ...(securityPeersFile !== undefined && { AERON_SECURITY_PEERS_FILE: securityPeersFile }),
    },
    properties: {
      ...DEFAULTS,
      ...typedTermDefaults(allowedSpace(files, aeronDirectoryName)),
      ...(isSingleAddress(self) && { 'aeron.cluster.reply.endpoint': self }),
      'aeron.dir': aeronDirectoryName,
      'aeron.archive.dir': resolve(root, 'archive'),
      'aeron.cluster.dir': resolve(root, 'cluster'),
      ...Object.fromEntries(Object.entries(properties ?? {}).filter(([, value]) => value !== undefined)),
      'aeron.cluster.members': formatClusterMembers(members),
      'aeron.cluster.member.id': String(memberAddresses.indexOf(self)),
    },
  };
}

/** Converts `join` to ingress endpoints. Rejects an empty list, which would bootstrap a separate cluster. */
function ingressEndpointsOf(addresses: readonly string[]): string {
  if (addresses.length === 0) {
    throw new ConfigurationError('the join option needs the address of at least one member: join=[]');
  }
  return addresses.map((address) => memberFromAddress(0, String(address)).ingressEndpoint).join();
}

/** Whether an error only reports a driver shutdown. The member's thread reports the real cause. */
function isCausedByShutdown(error: unknown): boolean {
  return error instanceof DriverShutdownError || (error instanceof Error && error.cause instanceof DriverShutdownError);
}

/**
 * Starts the node's thread and the service. When the consensus module restarts for a repair, the service is replaced
 * with a new one. The consensus module first waits for the old service to close, so that the module reads no stale
 * messages.
 */
async function startMember(
  sources: NodeSources,
  reporting: NodeReporting,
  launchService: () => Promise<Component>,
): Promise<RunningNode> {
  let services: readonly Component[] = [];
  let pendingReplacement = Promise.resolve();
  const failures: unknown[] = [];
  const failed = Promise.withResolvers<void>();
  const onFailure = (error: unknown): void => {
    failures.push(error);
    failed.resolve();
  };
  const replaceService = async (): Promise<void> => {
    await closeInReverse(services);
    const service = await launchService();
    services = [service];
    // Watch only for failures. The service also stops cleanly whenever the consensus module stops.
    service.closed.catch((error) => isCausedByShutdown(error) || onFailure(error));
  };
  const close = async (parts: readonly Component[]): Promise<void> => {
    // Close the node first, because a leader needs its service for the leadership transfer.
    await closeInReverse(parts);
    await pendingReplacement;
    await closeInReverse(services);
    // Prefer the service's own error. The consensus module's error only says that a service failed.
    if (failures.length > 0) {
      throw failures[0];
    }
  };
  const node = await startNodeThread(sources, reporting, () => {
    pendingReplacement = replaceService().catch(onFailure);
    return pendingReplacement;
  }).catch(async (error) => {
    await close([]);
    throw error;
  });
  if (failures.length > 0) {
    await close([node]);
  }
  const closed = Promise.race([node.closed, failed.promise]).finally(() => close([node]));
  return { closed, prepareClose: () => node.prepareClose(), close: () => closeInReverse([node]).then(() => closed) };
}
