// SPDX-License-Identifier: Apache-2.0
/** The health endpoint of a node. */

import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { defaultAeronDirectory } from '@aeron/codecs/internal';
import { ConfigurationError } from '@aeron/core';
import { nodePlatform, resolveSettings, toError } from '@aeron/core/internal';
import { directorySettings } from '../config/directory-settings.ts';
import type { NodeSources } from './node-defaults.ts';
import { type NodeHealth, NodeHealthReader } from './node-health.ts';
import type { Part } from './start-parts.ts';

/** Does nothing without an endpoint. @returns a part that never ends by itself. @throws as `serveHealth`. */
export async function answerProbes(endpoint: string | undefined, sources: NodeSources): Promise<Part> {
  const closed = new Promise<void>(() => undefined);
  if (endpoint === undefined) {
    return { closed, close: async () => undefined };
  }
  const platform = nodePlatform();
  const { aeronDirectoryName = defaultAeronDirectory(platform.host), clusterId } = resolveSettings(
    directorySettings,
    sources,
  );
  const health = new NodeHealthReader(platform, { aeronDirectoryName, clusterId });
  const server = await serveHealth(endpoint, health);
  const close = async (): Promise<void> => {
    server.close().closeAllConnections();
    health.close();
  };
  return { closed, close };
}

// Answers the probes of container engines, and the scrapes of Prometheus, over HTTP.

const PROBES = new Map<string, (health: NodeHealth) => boolean>([
  ['/health', ({ isHealthy }) => isHealthy],
  ['/ready', ({ isReady }) => isReady],
]);
const METRICS_PATH = '/metrics';
const ENDPOINT = /^\[?(.+?)\]?:(\d{1,5})$/;
const STATUS = { ok: 200, notFound: 404, unavailable: 503 } as const;
const MAX_CONNECTIONS = 64;
const IDLE_TIMEOUT_MS = 5000;

export interface HealthSource {
  read(): NodeHealth;
  metrics(): Promise<string>;
}

/**
 * Listens until the process ends, and never keeps it alive.
 *
 * @throws ConfigurationError if the endpoint is invalid or can't be bound.
 */
export async function serveHealth(endpoint: string, reader: HealthSource): Promise<Server> {
  const [, host, port] = ENDPOINT.exec(endpoint) ?? [];
  if (host === undefined) {
    throw new ConfigurationError(`expected host:port: healthEndpoint=${endpoint}`);
  }
  const server = createServer(({ url = '' }, response) => {
    const [path = ''] = url.split('?', 1);
    if (path === METRICS_PATH) {
      reader.metrics().then(
        (text) => response.writeHead(STATUS.ok, { 'content-type': 'text/plain; version=0.0.4' }).end(text),
        (error) => response.writeHead(STATUS.unavailable).end(`${toError(error).message}\n`),
      );
      return;
    }
    const probe = PROBES.get(path);
    if (probe === undefined) {
      response.writeHead(STATUS.notFound).end(`known paths: ${[...PROBES.keys(), METRICS_PATH].join(', ')}\n`);
      return;
    }
    const health = reader.read();
    response.writeHead(probe(health) ? STATUS.ok : STATUS.unavailable, { 'content-type': 'application/json' });
    response.end(`${JSON.stringify(health)}\n`);
  });
  server.maxConnections = MAX_CONNECTIONS;
  server.setTimeout(IDLE_TIMEOUT_MS).on('connection', (socket) => socket.unref());
  try {
    await once(server.listen(Number(port), host), 'listening');
  } catch (error) {
    throw new ConfigurationError(`can't listen for probes: healthEndpoint=${endpoint}: ${toError(error).message}`);
  }
  return server.on('error', (error) => console.error(`health endpoint: ${error.message}`)).unref();
}
