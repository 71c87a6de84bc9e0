// SPDX-License-Identifier: Apache-2.0
/** Defaults that differ when the parts of a node share a process. Whatever the user sets has priority. */
import { environmentNameOf } from '@aeron/core/internal';

/** The settings of all parts of a node. */
export interface NodeSources {
  readonly properties: Readonly<Record<string, string | undefined>>;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

const IDLE_STRATEGY = 'aeron.cluster.idle.strategy';

/** Limits of the backoff strategy for threads that are woken up. Spinning would take the processor from whoever they wait for. */
const BACKOFFS = {
  /** Datagrams wake it. It has to look for the answers of the services. */
  node: '0-0-10us-1ms',
  /** The doorbell wakes it. */
  service: '0-0-500us-1ms',
} as const;

export function withDefaults(sources: NodeSources, defaults: NodeSources['properties']): NodeSources {
  return { environment: sources.environment, properties: { ...defaults, ...sources.properties } };
}

/** Sets the limits of the backoff strategy, unless the user has chosen a strategy. */
export function withBackoff(sources: NodeSources, thread: keyof typeof BACKOFFS): NodeSources {
  const chosen = sources.environment[environmentNameOf(IDLE_STRATEGY)] ?? sources.properties[IDLE_STRATEGY];
  return chosen === undefined ? withDefaults(sources, { [`${IDLE_STRATEGY}.init.args`]: BACKOFFS[thread] }) : sources;
}
