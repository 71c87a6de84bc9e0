// SPDX-License-Identifier: Apache-2.0
/** Tells the operator why a starting member still waits for the others, and what would end the wait. */

import { AeronError } from '@aeron/core/internal';
import type { DiskReport } from '../../consensus/messages.ts';
import type { RepairCause } from '../../consensus/plan-recovery.ts';
import { incarnationText, NO_INCARNATION } from '../../consensus/plan-rejoin.ts';
import { awaitsIncarnation, type StartRow } from '../../consensus/plan-start.ts';
import { REMEDIES, remedyText } from '../../consensus/refusals.ts';
import { fileRemedy, isFileDamage } from '../../files/service-file-list.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import { REPAIR_SUBJECT } from './start-dependencies.ts';

export class WaitReporter {
  readonly #dependencies: ModuleDependencies;
  #lastState = '';

  constructor(dependencies: ModuleDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Reports the reason for the wait, unless it is the same as last time.
   *
   * @param disks the answers to the last recovery probe.
   * @param row the row of `planStart` that made the last decision.
   */
  report(repairCause: RepairCause | undefined, disks: readonly DiskReport[], row: StartRow | undefined): void {
    const { config, memberFiles, notice, onError, readiness, membership } = this.#dependencies;
    const silentIds = membership.voters.otherIds.filter((id) => !disks.some(({ memberId }) => memberId === id));
    const ids = new Set(disks.map(({ incarnationId }) => incarnationId).filter((id) => id !== NO_INCARNATION));
    const text =
      ids.size > 1
        ? `waits because the others belong to different clusters: incarnationIds=${[...ids].map(incarnationText)}`
        : `waits for other members: memberIds=${silentIds}`;
    const { origin } = memberFiles.record;
    const restoredIds = disks.flatMap(({ memberId, sourceId }) =>
      sourceId === (origin?.sourceId ?? 0) ? [] : memberId,
    );
    const state = `${text} ${restoredIds} ${row}`;
    if (state === this.#lastState) {
      return;
    }
    this.#lastState = state;
    if (row === 'MAJORITY_LOST') {
      const lostIds = [
        membership.memberId,
        ...disks.flatMap((disk) => (disk.incarnationId === NO_INCARNATION || disk.hasLostData ? disk.memberId : [])),
      ];
      const problem = `a majority of the voters has empty directories or an unfinished repair, so the others may lack answered calls: lostIds=${lostIds}`;
      onError(
        new AeronError('MAJORITY_LOST', `${problem}. ${REMEDIES.FORCE}. ${REMEDIES.RESTORE}`, { category: 'ERROR' }),
      );
    } else if (awaitsIncarnation(memberFiles.record)) {
      const details = `voterIds=${membership.voters.ids} silentIds=${silentIds} withoutThisBackupIds=${restoredIds}`;
      const problem = `this member was restored, and waits until a majority of the voters runs with the same backup: ${details}`;
      onError(new AeronError('WAITING_FOR_RESTORE', `${problem}. ${REMEDIES.RESTORE}. ${REMEDIES.NAME_MEMBERS}`));
    } else if (repairCause?.kind === 'EMPTY' && ids.size === 0 && restoredIds.length > 0) {
      notice(
        `member ${config.clusterMemberId} has an empty directory and waits until the restored members are a majority: memberIds=${restoredIds}`,
      );
    } else if (repairCause === undefined || repairCause.kind === 'EMPTY') {
      notice(`member ${config.clusterMemberId} has ${repairCause ? 'an empty' : 'an imported'} directory and ${text}`);
    } else if (silentIds.length > 0 || ids.size > 1) {
      readiness.report(REPAIR_SUBJECT, 'WAITING_FOR_MEMBERS', `its repair ${text}: ${repairCause.reason}`);
    } else {
      const problem = `no member is known to have an intact copy: ${repairCause.reason}`;
      readiness.report(REPAIR_SUBJECT, 'NO_INTACT_COPY', problem);
      const advice = repairCause.isForeign
        ? REMEDIES.OWN_ARCHIVE
        : `${remedyText('SALVAGE', config.clusterDirectoryName)}. ${REMEDIES.RESTORE}`;
      const fileAdvice = isFileDamage(repairCause.reason) ? `${fileRemedy(config.clusterDirectoryName)}. ` : '';
      onError(new AeronError('NO_INTACT_COPY', `${problem}. ${fileAdvice}${advice}`, { category: 'ERROR' }));
    }
  }
}
