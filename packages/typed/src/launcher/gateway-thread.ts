// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the gateway of a member in a dedicated thread. So the service's handlers can't delay the gateway's clients, and
 * unauthenticated traffic can't delay the member. See docs/internals/typed-services.md#the-gateway.
 */
import { resolve } from 'node:path';
import {
  type Component,
  type NodeReporting,
  type NodeSources,
  sessionSettings,
} from '@aeron/cluster/internal-launcher';
import { AeronError } from '@aeron/core';
import {
  ComponentLogger,
  fileAccessSetting,
  nodePlatform,
  realTime,
  resolveSettings,
  settingsTable,
  startServerThread,
  threadModule,
  withFields,
} from '@aeron/core/internal';
import { inspectKeys, securitySettings } from '@aeron/driver/internal';
import { errorMessageOf, type Rules } from '@aeron/service-protocol/internal';
import { type GatewayConfig, resolveGatewayConfig } from '../gateway/config/gateway-config.ts';
import { serveInputChecks } from '../gateway/config/input-checks.ts';
import { gatewayHeapMiB } from '../gateway/config/limits.ts';
import type { GatewayOptions } from '../gateway/config/options.ts';
import { readLocalToken } from './local-token.ts';

/** The offset from the member's UDP port to the gateway's default TCP port: 9000 gives 9080. */
const GATEWAY_PORT_OFFSET = 80;
const RESTART_DELAY_MS = 1000;

export interface GatewayData {
  readonly plan: GatewayConfig;
  readonly sources: NodeSources;
  /** The member's credentials, for a cluster with an authenticator. */
  readonly encodedCredentials: Uint8Array | undefined;
}

interface GatewayMember {
  readonly self: string;
  readonly directory: string;
  readonly sources: NodeSources;
  readonly rules: Rules;
}

/** @throws ConfigurationError. */
export function memberGatewayConfig(
  option: true | string | GatewayOptions,
  { self, directory, sources, rules }: GatewayMember,
): GatewayConfig {
  const { securityKeyFile, securityPeersFile } = resolveSettings(securitySettings, sources);
  const { fileAccess } = resolveSettings(settingsTable({ fileAccess: fileAccessSetting }), sources);
  const authenticatorOf = (nodeSources: NodeSources) =>
    resolveSettings(sessionSettings, nodeSources).authenticatorSupplier;
  return resolveGatewayConfig(option, {
    defaultPort: Number(/(?<=:)\d+$/.exec(self)?.[0]) + GATEWAY_PORT_OFFSET,
    securityKeyFile,
    securityPeersFile,
    cluster: inspectKeys({ securityKeyFile, securityPeersFile }, nodePlatform())?.cluster,
    hasAuthenticator: authenticatorOf(sources) !== authenticatorOf({ properties: {}, environment: {} }),
    rules,
    readLocalToken: (path = resolve(directory, 'gateway.token')) =>
      readLocalToken(nodePlatform({ fileAccess }).files, path),
  });
}

/**
 * Starts the gateway's thread, and restarts it on failure. @throws ConfigurationError if the gateway can't listen on
 * its port at the first start.
 */
export async function startGateway(
  data: GatewayData,
  rules: Rules,
  reporting: NodeReporting,
): Promise<Component & { readonly url: string }> {
  const logger = new ComponentLogger('gateway', reporting.logger);
  const onError = logger.errorHandlerFor(reporting);
  const module = threadModule('gateway-thread', '../bin', import.meta.url);
  const handlers = { onError, logger, onFailure: () => undefined }; // `supervise` gets failures from `thread.closed`
  const heapMiB = gatewayHeapMiB(data.plan.maxConnections);
  const start = (plan: GatewayConfig) =>
    startServerThread(nodePlatform(), { name: 'gateway', module, heapMiB, data: { ...data, plan } }, handlers);
  const stopInputChecks = serveInputChecks(data.plan, rules);
  const firstThread = await start(data.plan).catch((error) => {
    stopInputChecks();
    throw error;
  });
  const url = String(firstThread.info);
  const restartConfig = { ...data.plan, port: Number(/(?<=:)\d+$/.exec(url)?.[0]), isDefaultPort: false };
  const closing = Promise.withResolvers<'closing'>();
  const supervise = async (): Promise<void> => {
    for (let starting = Promise.resolve(firstThread); ; starting = start(restartConfig)) {
      try {
        const thread = await starting;
        const logStop = logger.logStart('the gateway', withFields`url=${url}`);
        thread.closed.then(logStop, logStop);
        await Promise.race([thread.closed, closing.promise]);
        return await thread.close();
      } catch (cause) {
        const text = `the gateway failed, and will restart unless its member is stopping: ${errorMessageOf(cause)}`;
        onError(new AeronError('CLUSTER', text, { cause }));
      }
      if ((await Promise.race([closing.promise, realTime.sleep(RESTART_DELAY_MS, false)])) === 'closing') {
        return;
      }
    }
  };
  const closed = supervise().finally(stopInputChecks);
  const close = (): Promise<void> => {
    closing.resolve('closing');
    return closed;
  };
  return { url, closed, close };
}
