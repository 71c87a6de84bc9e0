// SPDX-License-Identifier: Apache-2.0
/** The health endpoint of a node. */
import { defaultAeronDirectory } from '@aeron/codecs/internal';
import { nodePlatform, resolveSettings } from '@aeron/core/internal';
import { directorySettings } from '../../config/directory-settings.ts';
import type { NodeSources } from '../node-defaults.ts';
import type { Part } from '../start-parts.ts';
import { serveHealth } from './health-server.ts';
import { NodeHealthReader } from './node-health.ts';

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
