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
interface EncodedFormat {
  readonly appVersion: number;
  readonly timeUnit: number;
}

const timeUnitName = enumNames(ClusterTimeUnit);

/** Describes how the time unit or application version is incompatible, or returns undefined. */
export function describeIncompatibility(
  local: EntryFormat,
  { appVersion, timeUnit }: EncodedFormat,
): MessageText | undefined {
  if (timeUnit !== ClusterTimeUnit[local.timeUnit]) {
    return withFields`an incompatible time unit (aeron.cluster.clock): found=${timeUnitName(timeUnit) ?? timeUnit} own=${local.timeUnit}`;
  }
  if (!acceptsAppVersion(local, appVersion)) {
    return incompatibleVersionText(local, appVersion);
  }
  return undefined;
}

/** @throws AgentTerminationError if this member would misinterpret the log or a snapshot. */
export function checkCompatible(local: EntryFormat, found: EncodedFormat): void {
  const incompatibility = describeIncompatibility(local, found);
  if (incompatibility !== undefined) {
    throw new AgentTerminationError(withFields`the cluster has ${incompatibility}`);
  }
}
