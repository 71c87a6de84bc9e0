// SPDX-License-Identifier: Apache-2.0
/** Tells the operator why a starting member still waits for the others, and what would end the wait. */

import { AeronError, joinMessages, plainText } from '@aeron/core/internal';
import { addressOf } from '../../config/cluster-members.ts';
import { explainWait, type StartupWaitInfo, type StartupWaitReason } from '../../consensus/explain-wait.ts';
import type { RepairCause } from '../../consensus/plan-recovery.ts';
import { awaitsIncarnation } from '../../consensus/plan-start.ts';
import { FIXES, fixText } from '../../consensus/start-rejections.ts';
import { fileFix, isFileCorruption } from '../../files/service-file-list.ts';
import { CONSENSUS_SUBJECT } from '../../status/readiness.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';

const READINESS_SUBJECT = 'wait';
/** A cause is reported only after this many consecutive probes find it, because one probe is not a consistent view. */
const REQUIRED_MATCHING_PROBES = 3;

export class StartupWaitReporter {
  readonly #dependencies: ModuleDependencies;
  #code: StartupWaitReason['code'] | undefined;
  #matchingProbeCount = 0;
  #reportedText = '';

  constructor(dependencies: ModuleDependencies) {
    this.#dependencies = dependencies;
  }

  /** Must be called after each recovery probe that did not end the wait. */
  onProbe(info: Pick<StartupWaitInfo, 'probeReplies' | 'hasLeader' | 'rejection' | 'repairCause' | 'row'>): void {
    const { addresses, memberFiles, membership, onError, readiness } = this.#dependencies;
    const { memberId, voters } = membership;
    const sourceId = awaitsIncarnation(memberFiles.record) ? memberFiles.record.origin?.sourceId : undefined;
    const { code, text } = explainWait({ ...info, addressError: addresses.firstError, memberId, sourceId, voters });
    this.#matchingProbeCount = code === this.#code ? this.#matchingProbeCount + 1 : 1;
    this.#code = code;
    if (this.#matchingProbeCount < REQUIRED_MATCHING_PROBES) {
      return;
    }
    const hasNoCorruption = info.repairCause === undefined || info.repairCause.kind === 'EMPTY';
    readiness.report(READINESS_SUBJECT, code, text, code === 'WAITING_FOR_MEMBERS' && hasNoCorruption);
    if (plainText(text) === this.#reportedText) {
      return;
    }
    this.#reportedText = plainText(text);
    const advice = this.#adviceFor(code, info.repairCause);
    if (advice.length > 0) {
      const category = code === 'WAITING_FOR_RESTORE' ? 'WARN' : 'ERROR';
      onError(new AeronError(code, joinMessages([text, ...advice], '. '), { category }));
    }
  }

  /** Must be called when the member no longer waits for replies. */
  clear(): void {
    this.#code = undefined;
    this.#reportedText = '';
    const { readiness } = this.#dependencies;
    // Keep reporting a problem until the election ends, because the election may have to wait for the same members.
    if (readiness.textOf(READINESS_SUBJECT) !== undefined) {
      readiness.report(
        READINESS_SUBJECT,
        'WAITING',
        'it has the responses that it needs from the other members, but has not joined a leader yet',
      );
      readiness.transfer(READINESS_SUBJECT, CONSENSUS_SUBJECT);
    }
  }

  /** Returns the advice for a cause of waiting. The fixes that lose no data come first. */
  #adviceFor(code: StartupWaitReason['code'], repairCause: RepairCause | undefined): string[] {
    const { config, membership } = this.#dependencies;
    switch (code) {
      case 'WAITING_FOR_RESTORE':
        return [
          `The other members may still be starting. This member continues automatically when a majority is running, and expects the others at ${membership.others.map(addressOf).join(' ')}`,
          'If these addresses are wrong, look up WAITING_FOR_RESTORE in the troubleshooting guide',
        ];
      case 'RESTORE_MISMATCH':
        return [FIXES.RESTORE, FIXES.LIST_MEMBERS];
      case 'MAJORITY_LOST':
        return [
          'If those members only started without their data volumes, restart them with the volumes mounted, which loses no data. Any other fix can lose data',
          FIXES.FORCE,
          FIXES.RESTORE,
        ];
      case 'NO_INTACT_COPY':
        return [
          ...(isFileCorruption(repairCause?.reason ?? '') ? [fileFix(config.clusterDirectoryName)] : []),
          ...(repairCause?.isForeign
            ? [FIXES.OWN_ARCHIVE]
            : [fixText('SALVAGE', config.clusterDirectoryName), FIXES.RESTORE]),
        ];
      default:
        return [];
    }
  }
}
