// SPDX-License-Identifier: Apache-2.0
/** The components and settings of a simulated cluster. */

import { Expect, type OptionKinds } from '@aeron/core/internal';
import { directorySettings } from '../../config/directory-settings.ts';
import type { ConsensusModuleDependencies } from '../../module/base/consensus-module-options.ts';
import type { ClusteredService } from '../../service/clustered-service.ts';

/** Returns the dependencies of the consensus module of a member. */
export type ModuleFactory = (
  memberId: number,
) => Pick<
  ConsensusModuleDependencies,
  'authenticator' | 'authorisationService' | 'clusterClock' | 'extension' | 'appVersionValidator'
>;

/** Creates a service with its initial state. It is called for each start of each node. */
export type ServiceFactory<Service extends ClusteredService = ClusteredService> = () => Service;

/** One release of the user's code. */
export interface Release<Service extends ClusteredService = ClusteredService> {
  /** The factory of the service, or a list of factories in the order of the service ids. */
  readonly service: ServiceFactory<Service> | readonly ServiceFactory<Service>[];
  /** The release's `aeron.cluster.app.version`, such as `1.0.1`. Default: the value in `properties`, or 0.0.1. */
  readonly appVersion?: string | number | undefined;
}

export const APP_VERSION_PROPERTY = 'aeron.cluster.app.version';

/** The configured application version, or the default if it is invalid. The node itself reports that at startup. */
export function appVersionIn(properties: Readonly<Record<string, string>>): number {
  const { appVersion } = directorySettings.rows;
  return appVersion.parse(properties[APP_VERSION_PROPERTY] ?? '').value ?? appVersion.defaultValue;
}

export const RELEASE_OPTIONS: OptionKinds<Release> = {
  service: Expect.required({
    ...Expect.either(Expect.function, Expect.listOf(Expect.function)),
    expected: 'a function that creates the service, because each node needs its own instance',
  }),
  appVersion: Expect.either(Expect.text, Expect.safeInteger),
};

/**
 * The settings of a simulated node. Only paths and lengths differ from a real node. Small term buffers and segments
 * make a simulation faster, and make its data cross term and segment boundaries.
 */
export const SIMULATION_PROPERTIES: Readonly<Record<string, string>> = {
  'aeron.dir': '/dev/shm/aeron',
  'aeron.security.trust.network': 'true', // nothing real can reach a simulated host
  'aeron.term.buffer.length': '64k',
  'aeron.ipc.term.buffer.length': '256k',
  'aeron.counters.buffer.length': '1m',
  'aeron.archive.dir': '/data/archive',
  'aeron.archive.segment.file.length': '256k',
  'aeron.archive.low.storage.space.threshold': '1m',
  'aeron.cluster.dir': '/data/cluster',
  'aeron.cluster.log.channel': 'aeron:udp?term-length=256k',
};
