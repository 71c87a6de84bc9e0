// SPDX-License-Identifier: Apache-2.0
/** Connects transport security to a driver: its settings, counters and agents. */
import { SECURITY_COUNTER_TYPE_ID, SECURITY_COUNTERS } from '@aeron/codecs/internal';
import { AtomicCounter, type CountersManager, type Files, NS_PER_MS, type Platform } from '@aeron/core/internal';
import type { DriverConfig } from '../config/driver-config.ts';
import { KeyFileWatch, type KeyPaths, type Keys, readKeys } from '../security/key-files.ts';
import { KEY_FILE_CHECK_INTERVAL_MS } from '../security/limits.ts';
import { SameUserSocket } from '../security/same-user-socket.ts';
import type { SecurityCounters } from '../security/secure-socket-dependencies.ts';
import type { CounterName, SharedSecurity } from '../security/shared-keys.ts';
import { SharedKeys } from '../security/shared-keys.ts';
import { type SocketFactory, TransportSecurity } from '../security/transport-security.ts';
import type { AgentResources } from '../shared/driver-resources.ts';
import { NO_OWNER } from '../status/system-counters.ts';

export type KeySettings = Pick<DriverConfig, 'securityKeyFile' | 'securityPeersFile'>;

/** Returns the paths of the key file and the peers file, or undefined for a driver without security keys. */
export function keyPaths({ securityKeyFile, securityPeersFile }: KeySettings): KeyPaths | undefined {
  return securityKeyFile === undefined || securityPeersFile === undefined
    ? undefined
    : { securityKeyFile, securityPeersFile };
}

/** Checks the key files, if the driver has any. @throws ConfigurationError if they can't be used. */
export function checkKeyFiles(files: Files, config: DriverConfig): void {
  const paths = keyPaths(config);
  if (paths !== undefined) {
    readKeys(files, paths);
  }
}

/** Loads the keys into shared memory and allocates their counters. @throws ConfigurationError for unusable files. */
export function createSharedSecurity(
  { files, cryptography }: Platform,
  config: DriverConfig,
  counters: CountersManager,
): SharedSecurity | undefined {
  const paths = keyPaths(config);
  if (paths === undefined) {
    return undefined;
  }
  const sharedKeys = new SharedKeys();
  sharedKeys.write(readKeys(files, paths));
  const aead = config.securityAead === 'auto' && cryptography.hasFastAead ? 'fast' : 'portable';
  const counterIds = mapSecurityCounters((name) => {
    const label = SECURITY_COUNTERS[name].label + (name === 'trustedKeys' ? `, aead=${aead}` : '');
    const { id } = counters.newCounter(label, SECURITY_COUNTER_TYPE_ID);
    counters.setCounterOwnerId(id, NO_OWNER);
    return id;
  });
  return { paths, keyMemory: sharedKeys.memory, counterIds };
}

/** Creates the transport security of one agent. It must be called in that agent's thread. */
export function createAgentSecurity(resources: AgentResources): TransportSecurity | undefined {
  const { security, platform, config, onError, logger } = resources;
  if (security === undefined) {
    return undefined;
  }
  const values = resources.counters.valuesBuffer;
  const counters: SecurityCounters = mapSecurityCounters(
    (name) => new AtomicCounter(values, security.counterIds[name]),
  );
  const sharedKeys = new SharedKeys(security.keyMemory);
  const isPortable = config.securityAead === 'portable';
  const portOptions = {
    publishedPorts: config.securityPublishedPorts,
    isPublishedToClients: config.securityPublishedToClients,
  };
  return new TransportSecurity({ platform, sharedKeys, counters, isPortable, onError, logger, ...portOptions });
}

/** Returns the factory of one agent's unencrypted sockets. It must be called in that agent's thread. */
export function createPlainSockets({ platform, config, security, logger }: AgentResources): SocketFactory {
  const { clock, cryptography, datagrams, host } = platform;
  if (!config.securitySameUser || security !== undefined || host.socketOwner === undefined) {
    return datagrams;
  }
  const dependencies = {
    peers: { clock, logger, socketOwner: host.socketOwner, warnings: new Set() },
    randomBytes: (length: number) => cryptography.randomBytes(length),
  };
  return {
    open: (options) =>
      options.multicast === undefined
        ? new SameUserSocket(datagrams.open(options), options, dependencies)
        : datagrams.open(options),
  };
}

/**
 * Returns a function that checks the key files for changes, and publishes new keys to all agents. The native-resource
 * agent calls it in each duty cycle.
 */
export function createKeyReloader({ platform, onError, logger }: AgentResources, security: SharedSecurity): () => void {
  const sharedKeys = new SharedKeys(security.keyMemory);
  let watch: KeyFileWatch | undefined;
  let pendingKeys: Keys | undefined;
  let nextCheckNs = 0;
  return () => {
    const nowNs = platform.clock.nanoTime();
    if (watch === undefined) {
      const keys = sharedKeys.readIfChanged();
      watch = keys && new KeyFileWatch(platform, security.paths, keys, { onError, logger });
    } else if (nowNs >= nextCheckNs) {
      nextCheckNs = nowNs + KEY_FILE_CHECK_INTERVAL_MS * NS_PER_MS;
      pendingKeys = watch.check() ?? pendingKeys;
    }
    if (pendingKeys !== undefined && sharedKeys.write(pendingKeys)) {
      pendingKeys = undefined;
    }
  };
}

export function mapSecurityCounters<T>(create: (name: CounterName) => T): Record<CounterName, T> {
  const names = Object.keys(SECURITY_COUNTERS) as CounterName[];
  return Object.fromEntries(names.map((name) => [name, create(name)])) as Record<CounterName, T>;
}
