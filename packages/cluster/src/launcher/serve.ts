// SPDX-License-Identifier: Apache-2.0
/**
 * A member of a typed service inside the application's process. See ADR 120.
 *
 *     calling thread: the service, as a guest of the event loop        worker thread: driver, archive, consensus module
 */
import { createHash } from 'node:crypto';
import { resolve } from 'node:path';
import { defaultAeronDirectory } from '@aeron/codecs/internal';
import { ConfigurationError, type ErrorHandler } from '@aeron/core';
import { nodePlatform } from '@aeron/core/internal';
import { formatClusterMembers } from '../config/cluster-members.ts';
import { consoleText } from '../console-text.ts';
import { ClusteredServiceContainer } from '../service/service-container.ts';
import type { ServiceClient } from '../typed/client/service-client.ts';
import type { Shape } from '../typed/definition/shape.ts';
import type { MemberCredentials } from '../typed/service/announcer.ts';
import { createTypedService } from '../typed/service/typed-service.ts';
import type { Definition } from '../typed/service-definition.ts';
import { type ConnectOptions, connect } from './connect.ts';
import { answerProbes } from './health/answer-probes.ts';
import type { NodeSources } from './node-defaults.ts';
import { startNodeThread } from './node-thread.ts';
import { DEFAULT_ADDRESS, membersOf } from './peers.ts';
import { startRestartable } from './restartable.ts';
import type { Part } from './start-parts.ts';

const DEFAULTS = {
  'aeron.cluster.snapshot.log.length': '128m',
  'aeron.cluster.snapshot.interval': '3600s',
  'aeron.cluster.retention.snapshots': '2',
  'aeron.dir.delete.on.shutdown': 'true',
} as const;

/** The environment has priority over properties, but must not replace what the options say. */
const REPLACED = /^AERON_(DIR|ARCHIVE_DIR|CLUSTER_DIR|CLUSTER_MEMBERS|CLUSTER_MEMBER_ID)$/;

/** The options of {@link serve}. */
export interface ServeOptions extends MemberCredentials {
  /** Holds log and snapshots, in the folders `cluster` and `archive`. Each member needs its own. */
  readonly directory: string;
  /** `host:port` of this member; default `localhost:9000`. It uses the five UDP ports above that port. */
  readonly self?: string | undefined;
  /** The addresses of all members, with `self`, in the same order everywhere. Default: this member alone. */
  readonly peers?: readonly string[] | undefined;
  /** Settings of driver, archive, consensus module and service, by their property names. */
  readonly properties?: Readonly<Record<string, string | undefined>> | undefined;
  /** `host:port` at which the member answers `GET /health` and `/ready` over HTTP. Default: nowhere. */
  readonly health?: string | undefined;
  /** Called for the errors and warnings of all parts. By default they are printed to standard error. */
  readonly errorHandler?: ErrorHandler | undefined;
}

/** A member that this process runs. */
export interface ServedMember<S extends Shape> extends AsyncDisposable {
  /** The index of `self` in `peers`. */
  readonly memberId: number;
  /** Resolves when the member has ended in order. Rejects if it has failed, which ends the process unless you handle it. */
  readonly closed: Promise<void>;
  /** Connects a client through the media driver of this member. Close it before the member. */
  connect(options?: ConnectOptions): Promise<ServiceClient<S>>;
  /** Ends the member. A leader first hands over. Idempotent. */
  close(): Promise<void>;
}

/**
 * Runs one member of a typed service. It resolves when the member has started, which may be before there is a leader.
 *
 *     await serve(ledger, { self: 'a:9000', peers: ['a:9000', 'b:9000', 'c:9000'], directory: 'data' });
 *
 * @throws ConfigurationError; AeronError ACTIVE_DRIVER or ACTIVE_MARK_FILE if another process uses the directory.
 */
export async function serve<S extends Shape>(service: Definition<S>, options: ServeOptions): Promise<ServedMember<S>> {
  const { self = DEFAULT_ADDRESS, peers = [self], credentialsSupplier } = options;
  const { errorHandler = (error) => console.error(consoleText(error)) } = options;
  const sources = sourcesOf(options, self, peers);
  const launch = (): Promise<Part> =>
    ClusteredServiceContainer.launch({
      ...sources,
      service: createTypedService({ rules: () => service.rules, credentialsSupplier }),
      errorHandler,
    });
  let node: Part | undefined;
  const member = await startRestartable(() => [
    () => answerProbes(options.health, sources),
    async () => {
      node = await startNodeThread(sources, errorHandler);
      return node;
    },
    () => superviseService(launch, node as Part),
  ]);
  const close = (): Promise<void> => member.close().catch(() => undefined); // `closed` has the error
  const aeronDirectoryName = sources.properties['aeron.dir'];
  return {
    memberId: peers.indexOf(self),
    // A promise of its own, which has no handler yet.
    closed: member.closed.then(),
    connect: (more) => connect(service, { peers, aeronDirectoryName, errorHandler, ...more }),
    close,
    [Symbol.asyncDispose]: close,
  };
}

function sourcesOf({ directory, properties }: ServeOptions, self: string, peers: readonly string[]): NodeSources {
  const members = membersOf(peers);
  if (!peers.includes(self)) {
    throw new ConfigurationError(`peers must list all members, also this one: self=${self} peers=${peers.join()}`);
  }
  if (typeof directory !== 'string' || directory === '') {
    throw new ConfigurationError(`a member needs a directory for its log and snapshots: directory=${directory}`);
  }
  const { host } = nodePlatform();
  const root = resolve(directory);
  // The same after a crash, so that the next start replaces the shared memory that was left.
  const suffix = createHash('sha256').update(root).digest('hex').slice(0, 8);
  return {
    environment: Object.fromEntries(Object.entries(host.environment).filter(([name]) => !REPLACED.test(name))),
    properties: {
      ...DEFAULTS,
      'aeron.dir': `${defaultAeronDirectory(host)}-member-${suffix}`,
      'aeron.archive.dir': resolve(root, 'archive'),
      'aeron.cluster.dir': resolve(root, 'cluster'),
      ...Object.fromEntries(Object.entries(properties ?? {}).filter(([, value]) => value !== undefined)),
      'aeron.cluster.members': formatClusterMembers(members),
      'aeron.cluster.member.id': String(peers.indexOf(self)),
    },
  };
}

/** A service ends in order when its consensus module restarts for a repair. Then the module needs a new one. */
async function superviseService(launch: () => Promise<Part>, node: Part): Promise<Part> {
  let container = await launch();
  let isClosing = false;
  const run = async (): Promise<void> => {
    for (await container.closed; !isClosing; await container.closed) {
      container = await launch();
      if (isClosing) {
        await container.close();
      }
    }
  };
  const closed = run();
  closed.catch(() => undefined);
  const close = async (): Promise<void> => {
    isClosing = true;
    // The node goes first: a leader needs its service to hand over, and would take its end for a failure.
    await node.close().catch(() => undefined);
    await container.close().catch(() => undefined);
    await closed;
  };
  return { closed, close };
}
