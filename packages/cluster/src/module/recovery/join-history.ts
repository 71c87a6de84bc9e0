// SPDX-License-Identifier: Apache-2.0
/** Makes a member part of a cluster: it finds out which history its data belongs to, and stores the id of that one. */

import type { Task } from '@aeron/core/internal';
import { type DiskReport, NULL_VALUE } from '../../consensus/messages.ts';
import { historyText, NO_HISTORY, type Survey } from '../../consensus/plan-rejoin.ts';
import { awaitsHistory } from '../../consensus/plan-start.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import type { StartingMember } from './starting-member.ts';

const NO_SURVEY: Survey<DiskReport> = {
  disks: [],
  waitedMs: 0,
  hasReferenceMember: false,
  leadershipTermId: NULL_VALUE,
};

/**
 * For a member that keeps its disk. It ends at once if the record names a history. Otherwise it asks the other members
 * until it can join their history, or bootstrap a new one with them.
 *
 * @returns false if the member needs a repair after all. @throws ConfigurationError if it refuses to start.
 */
export function* findHistory(dependencies: ModuleDependencies, member: StartingMember): Task<boolean> {
  const { record } = dependencies.memberFiles;
  const { origin } = record;
  const isAwaited = awaitsHistory(record);
  const nextSurvey = member.beginSurveys({ isFounding: record.historyId === undefined }, undefined);
  let decision = member.decide(NO_SURVEY, undefined);
  while (decision === undefined) {
    decision = member.decide(yield* nextSurvey(), undefined);
  }
  const { action, founderDiskIds = [], historyId } = decision;
  const reason = 'it was restored after the others had begun their history';
  joinHistory(dependencies, historyId, {
    ...(isAwaited && origin && { origin: { ...origin, founderDiskIds } }),
    ...(action === 'repair' && { repairCause: { kind: 'LOST', reason } }),
  });
  return action !== 'repair';
}

/** Stores the id of the history that the member has bootstrapped or joined. @param more is stored in the same step. */
export function joinHistory(
  { config, memberFiles, notice }: ModuleDependencies,
  historyId: number,
  more: Parameters<ModuleDependencies['memberFiles']['change']>[0] = {},
): void {
  if (historyId !== memberFiles.record.historyId) {
    memberFiles.change({
      historyId,
      stranger: undefined,
      ...more,
      ...(historyId === NO_HISTORY && { origin: undefined }),
    });
    if (historyId !== NO_HISTORY) {
      notice(`member ${config.clusterMemberId} belongs to the cluster with historyId=${historyText(historyId)}`);
    }
  }
}
