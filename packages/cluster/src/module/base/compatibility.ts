// SPDX-License-Identifier: Apache-2.0
/** Checks that the time unit and application version of a log, a snapshot or a peer are compatible with this member. */

import { ClusterTimeUnit } from '@aeron/codecs/internal-cluster';
import { AgentTerminationError } from '@aeron/core';
import { type MessageText, withFields } from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../../config/consensus-module-config.ts';
import { acceptsAppVersion, incompatibleVersionText } from '../../config/versions.ts';
import { enumNames } from '../../protocol/enum-names.ts';

export type EntryFormat = Pick<ConsensusModuleConfig, 'appVersion' | 'appVersionValidator' | 'timeUnit'>;

/** The application version and time unit, as encoded in a log entry, a snapshot or a message. */
interface FoundFormat {
  readonly appVersion: number;
  readonly timeUnit: number;
}

const timeUnitName = enumNames(ClusterTimeUnit);

/** Describes how the time unit or application version is incompatible, or returns undefined. */
export function formatDifference(local: EntryFormat, { appVersion, timeUnit }: FoundFormat): MessageText | undefined {
  if (timeUnit !== ClusterTimeUnit[local.timeUnit]) {
    return withFields`an incompatible time unit (aeron.cluster.clock): found=${timeUnitName(timeUnit) ?? timeUnit} own=${local.timeUnit}`;
  }
  if (!acceptsAppVersion(local, appVersion)) {
    return incompatibleVersionText(local, appVersion);
  }
  return undefined;
}

/** @throws AgentTerminationError if this member would misinterpret the log or a snapshot. */
export function checkCompatible(local: EntryFormat, found: FoundFormat): void {
  const difference = formatDifference(local, found);
  if (difference !== undefined) {
    throw new AgentTerminationError(withFields`the cluster has ${difference}`);
  }
}
