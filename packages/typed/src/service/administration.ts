// SPDX-License-Identifier: Apache-2.0
/** The calls with which an operator reads the status of a service, and changes its limits. */

import type { ClientSession } from '@aeron/cluster';
import {
  type BuiltInName,
  diskLimitsOf,
  failure,
  limitProblem,
  memoryLimitsOf,
  type Outcome,
  type Rules,
  type ServiceStatus,
  type SetLimit,
} from '@aeron/service-protocol/internal';
import { checkRequest } from '../topics/service/built-in-commands.ts';
import { configureEventsTopic } from '../topics/service/topic-commands.ts';
import { checkpointOf, Executor, type RequestDependencies } from './executor.ts';
import { announcedVersions, requireRules } from './versions.ts';

/** Checks whether the session may make this built-in call. @returns a failure if not. */
export function checkPermission(dependencies: RequestDependencies, session: ClientSession, name: BuiltInName): Outcome {
  return dependencies.replies.recordUndeclaredError(checkRequest(dependencies, session, name, true), 'of a permission')
    .outcome;
}

/** Overrides a limit that the service declares. A `limitBytes` of null restores the declared limit. */
export function setLimit(
  dependencies: RequestDependencies,
  newestRules: Rules,
  session: ClientSession,
  { name, limitBytes }: SetLimit,
): Outcome {
  const { scalars } = dependencies.state;
  const permission = checkPermission(dependencies, session, 'setLimit');
  const problem = limitProblem(name, limitBytes);
  if (permission.code !== null) {
    return permission;
  }
  if (problem !== undefined) {
    return failure('INVALID_INPUT', problem);
  }
  if (scalars.version === 0) {
    return failure('NOT_READY', 'the first version of the service is not active yet');
  }
  const otherOverrides = Object.entries(scalars.operatorLimits).filter(([each]) => each !== name);
  scalars.operatorLimits = Object.fromEntries(
    limitBytes === null ? otherOverrides : [...otherOverrides, [name, limitBytes]],
  );
  const declaredRules = requireRules(newestRules, scalars.version, scalars.schemaHash, dependencies.cluster);
  dependencies.executor = new Executor(dependencies, declaredRules);
  configureEventsTopic(dependencies);
  return { code: null, result: statusOf(dependencies) };
}

export function statusOf({ executor, state }: RequestDependencies): ServiceStatus {
  const { scalars } = state;
  return {
    version: scalars.version,
    readyMembers: announcedVersions(state).map(({ memberId, version }) => ({ memberId, version })),
    failedVersion: scalars.failedVersion,
    featureLevel: scalars.featureLevel,
    isFeatureLevelHeld: scalars.isFeatureLevelHeld,
    checkpoint: checkpointOf(state),
    tableMemoryUsedBytes: state.tableMemoryUsedBytes,
    memoryLimits: memoryLimitsOf(executor.rules),
    diskLimits: diskLimitsOf(executor.rules),
  };
}
