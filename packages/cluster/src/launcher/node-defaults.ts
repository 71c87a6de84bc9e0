// SPDX-License-Identifier: Apache-2.0
/** Defaults that differ when the parts of a node share a process. Whatever the user sets has priority. */

import { archiveSettings } from '@aeron/archive/internal';
import { environmentNameOf, resolveSettings } from '@aeron/core/internal';

/** The settings of all parts of a node. */
export interface NodeSources {
  readonly properties: Readonly<Record<string, string | undefined>>;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

const IDLE_STRATEGY = 'aeron.cluster.idle.strategy';

/** Two for the log, and one each for the snapshots of module and service. */
const RESERVED_SEGMENTS = 4;
const PARK_AT_ONCE = '0-0-1ms-1ms';

export function withDefaults(sources: NodeSources, defaults: NodeSources['properties']): NodeSources {
  return { environment: sources.environment, properties: { ...defaults, ...sources.properties } };
}

/** For a thread that is woken up: spinning would take the processor from whoever it waits for. No effect if the user has chosen a strategy. */
export function withoutSpinning(sources: NodeSources): NodeSources {
  const chosen = sources.environment[environmentNameOf(IDLE_STRATEGY)] ?? sources.properties[IDLE_STRATEGY];
  return chosen === undefined ? withDefaults(sources, { [`${IDLE_STRATEGY}.init.args`]: PARK_AT_ONCE }) : sources;
}

/** The defaults of a node that has its own archive. Launcher and test kit both take them from here. */
export function withNodeDefaults(sources: NodeSources): NodeSources {
  return withStorageReserve(sources);
}

/** The leader stops its intake while the archive still accepts recordings, which elections and snapshots need. */
function withStorageReserve(sources: NodeSources): NodeSources {
  const { archiveDirectoryName, lowStorageSpaceThreshold, segmentFileLength } = resolveSettings(
    archiveSettings,
    sources,
  );
  return withDefaults(sources, {
    'aeron.cluster.storage.dir': archiveDirectoryName,
    'aeron.cluster.storage.reserve': String(lowStorageSpaceThreshold + RESERVED_SEGMENTS * segmentFileLength),
  });
}
