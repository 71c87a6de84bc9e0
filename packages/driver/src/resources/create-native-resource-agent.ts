// SPDX-License-Identifier: Apache-2.0
/** Creates the native-resource agent. Must run in the thread of the agent. */

import { SystemCounterId } from '@aeron/codecs/internal';
import { AgentTerminationError, AtomicCounter, Schedule, withFields } from '@aeron/core/internal';
import { timerSlackNs } from '../config/thread-settings.ts';
import { createNameResolver } from '../naming/create-name-resolver.ts';
import { DefaultNameResolver } from '../naming/name-resolvers.ts';
import type { NameResolverDependencies } from '../naming/resolver-dependencies.ts';
import { securedMtuLength } from '../rules/channel-security.ts';
import { ExposureGuard } from '../security/exposure.ts';
import type { SocketFactory, TransportSecurity } from '../security/transport-security.ts';
import type { DriverQueues } from '../shared/driver-queues.ts';
import type { AgentResources } from '../shared/driver-resources.ts';
import { createAgentSecurity, createKeyReloader, createPlainSockets } from './driver-security.ts';
import { LogFileStore } from './log-file-store.ts';
import { NativeResourceAgent } from './native-resource-agent.ts';

export function createNativeResourceAgent(resources: AgentResources, queues: DriverQueues): NativeResourceAgent {
  const { platform, config, counters, onError } = resources;
  const freeFails = new AtomicCounter(counters.valuesBuffer, SystemCounterId.FREE_FAILS);
  const security = createAgentSecurity(resources);
  const reloadKeys = resources.security && createKeyReloader(resources, resources.security);
  const dependencies = {
    schedule: new Schedule(platform),
    timerSlackNs: timerSlackNs(config),
    commands: queues.inbox('to-native'),
    responses: queues.proxy('from-native'),
    store: new LogFileStore(platform, config, onError),
    channels: createChannelDependencies(resources, security, (): void => agent.job.wake()),
    onDutyCycle:
      security &&
      (() => {
        reloadKeys?.();
        security.onDutyCycle();
      }),
    onFreeFail: () => void freeFails.incrementRelease(),
    onError,
  };
  // This agent has the same name whether `threadNaming` is `classic` or `new`.
  const agent: NativeResourceAgent = new NativeResourceAgent(dependencies, config.resourceFreeLimit, 'aeron-md-nra');
  return agent;
}

function createChannelDependencies(
  resources: AgentResources,
  security: TransportSecurity | undefined,
  onReadable: () => void,
) {
  const { platform, config, counters, resolverCounterIds, suppliers, events, onError } = resources;
  const { clock, dns, datagrams } = platform;
  const sockets = security?.sockets('members', false) ?? plaintextSockets(resources);
  const resolverSockets: NameResolverDependencies['datagrams'] = {
    open: (options) => sockets.open({ ...options, onReadable }),
    interfaces: () => datagrams.interfaces(),
  };
  let uniqueNumber = 0;
  return {
    resolver: createNameResolver(
      security === undefined ? config : { ...config, mtuLength: securedMtuLength(config.mtuLength) },
      resolverCounterIds,
      { clock, dns, datagrams: resolverSockets, counters, events, onError },
      suppliers.nameResolver,
    ),
    hostResolver: new DefaultNameResolver(platform),
    interfaces: () => datagrams.interfaces(),
    hasKeys: security !== undefined,
    multicastTtl: config.socketMulticastTtl,
    tos: config.socketTos < 0 ? undefined : config.socketTos,
    nextUniqueNumber: () => ++uniqueNumber,
  };
}

/** Opens unencrypted sockets for the name resolver of a driver without security keys. */
function plaintextSockets(resources: AgentResources): SocketFactory {
  const { config, logger } = resources;
  const exposureGuard = new ExposureGuard(config, logger);
  const subject = withFields`aeron.driver.resolver.interface=${config.resolverInterface}`;
  return {
    open: (options) => {
      const rejection = exposureGuard.rejection(options.bind.address, undefined);
      if (rejection !== undefined) {
        throw new AgentTerminationError(withFields`failed to open the name resolver socket: ${subject}: ${rejection}`);
      }
      exposureGuard.onListening(options.bind.address, undefined, subject);
      return createPlainSockets(resources).open(options);
    },
  };
}
