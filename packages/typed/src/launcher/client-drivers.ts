// SPDX-License-Identifier: Apache-2.0
import { resolve } from 'node:path';
import type { NodeSources } from '@aeron/cluster/internal-launcher';
import { allowedSpace, randomAeronDirectory } from '@aeron/codecs/internal';
import type { Logger } from '@aeron/core';
import {
  dispatchLogMessage,
  type ErrorHandler,
  localUserDefaults,
  loggerFromSink,
  nodePlatform,
} from '@aeron/core/internal';
import type { MediaDriver } from '@aeron/driver';
import { typedTermDefaults } from './term-defaults.ts';

interface DriverRequirements {
  readonly securityKeyFile?: string | undefined;
  readonly securityPeersFile?: string | undefined;
  readonly properties?: NodeSources['properties'] | undefined;
  readonly errorHandler?: ErrorHandler | undefined;
  readonly logger?: Logger | undefined;
}

/** One client's reference to a shared media driver. */
export interface DriverLease {
  readonly driver: MediaDriver;
  /** Closes the driver if no other client uses it. Idempotent. */
  release(): Promise<void>;
}

interface SharedDriver {
  readonly launched: Promise<MediaDriver>;
  readonly users: Set<DriverRequirements>;
}

const drivers = new Map<string, SharedDriver>();

/** Returns a lease on a shared driver, which it launches if needed. @throws any error from `MediaDriver.launch`. */
export async function leaseDriver(requirements: DriverRequirements): Promise<DriverLease> {
  const user = { ...requirements };
  const key = driverKeyOf(user);
  const shared = drivers.get(key) ?? launchSharedDriver(key, user);
  shared.users.add(user);
  const driver = await shared.launched;
  const release = async (): Promise<void> => {
    if (shared.users.size === 1 && shared.users.has(user)) {
      unregisterDriver(key, shared);
      await driver.close(); // the last user stays in the set, so that it gets the errors from closing
    } else {
      shared.users.delete(user);
    }
  };
  return { driver, release };
}

function driverKeyOf({
  securityKeyFile,
  securityPeersFile,
  properties = {},
  errorHandler,
  logger,
}: DriverRequirements) {
  const variables = Object.entries(nodePlatform().host.environment).filter(([name]) => name.startsWith('AERON_'));
  const settings = [...variables, ...Object.entries(properties)].filter(([, value]) => value !== undefined).sort();
  const files = [securityKeyFile, securityPeersFile].map((path) => path && resolve(path));
  return JSON.stringify([files, settings, errorHandler === undefined, logger === undefined]);
}

function launchSharedDriver(key: string, requirements: DriverRequirements): SharedDriver {
  const users = new Set<DriverRequirements>();
  const notifyAll = (error: Error): void => {
    for (const handler of new Set(Array.from(users, ({ errorHandler }) => errorHandler))) {
      handler?.(error);
    }
  };
  const logToAll = loggerFromSink((record) => {
    const loggers = new Set(Array.from(users, ({ logger }) => logger));
    return Promise.all(Array.from(loggers, async (logger) => logger && dispatchLogMessage(logger, record)));
  });
  const shared = {
    users,
    launched: launch({
      ...requirements,
      logger: requirements.logger && logToAll,
      errorHandler: requirements.errorHandler && notifyAll,
    }),
  };
  const onEnd = (): void => unregisterDriver(key, shared);
  // Unregister the driver when it stops or fails. Its users get the error from `launched` or their error handlers.
  shared.launched.then(({ closed }) => closed.then(onEnd, onEnd), onEnd);
  drivers.set(key, shared);
  return shared;
}

function unregisterDriver(key: string, shared: SharedDriver): void {
  if (drivers.get(key) === shared) {
    drivers.delete(key);
  }
}

async function launch(options: DriverRequirements): Promise<MediaDriver> {
  const { securityKeyFile, securityPeersFile, properties = {}, errorHandler } = options;
  const { host, files } = nodePlatform();
  // Use a random directory, because another driver may be using the directory in AERON_DIR.
  const aeronDirectoryName = randomAeronDirectory(host);
  const termLength = typedTermDefaults(allowedSpace(files, aeronDirectoryName))['aeron.term.buffer.length'];
  // Load the driver lazily, because a member's service thread never needs it.
  return (await import('@aeron/driver')).MediaDriver.launch({
    aeronDirectoryName,
    logger: options.logger,
    ...(securityKeyFile !== undefined && { securityKeyFile }),
    ...(securityPeersFile !== undefined && { securityPeersFile }),
    properties: {
      'aeron.dir.delete.on.shutdown': 'true',
      'aeron.term.buffer.length': termLength,
      // Leave the sockets unconnected, because a connected socket keeps its source address after the host's IP changes.
      'aeron.driver.connect': 'false',
      ...localUserDefaults({ environment: host.environment, properties }),
      ...properties,
    },
    ...(errorHandler && { errorHandler }),
  });
}
