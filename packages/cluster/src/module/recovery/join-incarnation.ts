// SPDX-License-Identifier: Apache-2.0
/** Makes a member part of a cluster: the member finds out which incarnation its data belongs to, and stores the id. */

import { type Task, withFields } from '@aeron/core/internal';
import { type LogStateReport, NULL_VALUE } from '../../consensus/messages.ts';
import { incarnationText, NO_INCARNATION, type ProbeResult } from '../../consensus/plan-rejoin.ts';
import { awaitsIncarnation } from '../../consensus/plan-start.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import type { StartingMember } from './starting-member.ts';

const NO_PROBE_RESULT: ProbeResult<LogStateReport> = {
  probeReplies: [],
  waitedMs: 0,
  hasJavaMember: false,
  leadershipTermId: NULL_VALUE,
};

/**
 * Finds the incarnation of a member that starts from its own data, without a repair. The task completes immediately if
 * the member's record names an incarnation. Otherwise it probes the other members until this member can join their
 * incarnation, or bootstrap a new one with them.
 *
 * @returns false if the member needs a repair after all.
 * @throws ConfigurationError if the member refuses to start.
 */
export function* findIncarnation(dependencies: ModuleDependencies, member: StartingMember): Task<boolean> {
  const { record } = dependencies.memberFiles;
  const { origin } = record;
  const isRestored = awaitsIncarnation(record);
  if (isRestored && origin !== undefined) {
    dependencies.logger.log(
      'RESTORED',
      withFields`the member is starting from restored data as a new incarnation of the cluster: sourceId=${origin.sourceId}`,
    );
  }
  const nextProbe = member.beginProbes({ isBootstrapping: record.incarnationId === undefined }, undefined);
  let decision = member.decide(NO_PROBE_RESULT, undefined);
  while (decision === undefined) {
    decision = member.decide(yield* nextProbe(), undefined);
  }
  const { action, initialDiskIds = [], incarnationId } = decision;
  const reason = 'it was restored after the other members had already started their new incarnation of the cluster';
  joinIncarnation(dependencies, incarnationId, {
    ...(isRestored && origin && { origin: { ...origin, initialDiskIds } }),
    ...(action === 'repair' && { repairCause: { kind: 'LOST', reason } }),
  });
  return action !== 'repair';
}

/** Stores the id of the incarnation that the member bootstrapped or joined, atomically with `extraChanges`. */
export function joinIncarnation(
  dependencies: ModuleDependencies,
  incarnationId: number,
  extraChanges: Changes = {},
): void {
  const { memberFiles } = dependencies;
  if (incarnationId !== memberFiles.record.incarnationId) {
    memberFiles.change(joiningChanges(incarnationId, extraChanges));
    logJoined(dependencies, incarnationId);
  }
}

/** A non-blocking `joinIncarnation` that stores `extraChanges` and `editRecordingLog` even if the id is the same. */
export function* joinIncarnationInBackground(
  dependencies: ModuleDependencies,
  incarnationId: number,
  extraChanges: Changes,
  editRecordingLog: () => void,
): Task<void> {
  const { memberFiles } = dependencies;
  const isNew = incarnationId !== memberFiles.record.incarnationId;
  yield* memberFiles.storeInBackground(
    isNew ? joiningChanges(incarnationId, extraChanges) : extraChanges,
    editRecordingLog,
  );
  if (isNew) {
    logJoined(dependencies, incarnationId);
  }
}

type Changes = Parameters<ModuleDependencies['memberFiles']['change']>[0];

function joiningChanges(incarnationId: number, extraChanges: Changes): Changes {
  return {
    incarnationId,
    foreignMemberAddress: undefined,
    ...extraChanges,
    ...(incarnationId === NO_INCARNATION && { origin: undefined }),
  };
}

function logJoined({ config, logger }: ModuleDependencies, incarnationId: number): void {
  if (incarnationId !== NO_INCARNATION) {
    logger.log(
      'MEMBERSHIP',
      withFields`member ${config.clusterMemberId} belongs to the cluster with incarnationId=${incarnationText(incarnationId)}`,
    );
  }
}
