// SPDX-License-Identifier: Apache-2.0
/** The starting points from which a member can rebuild the state of its services. */

import type { RecordingDamage } from '@aeron/archive/internal';
import { AeronError } from '@aeron/core/internal';
import { completeSets, type LogExtent } from '../../consensus/plan-recovery.ts';
import { isSeed } from '../../files/judge-recording-log.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';

/** A set of snapshots, or the start of a log that has the whole history. */
export interface RecoveryBase {
  readonly logPosition: number;
  /** The recording of the consensus module comes first. */
  readonly recordingIds: readonly number[];
}

/** Returns the bases, newest first. */
export function recoveryBases({ config, recordingLog }: ModuleDependencies, log: LogExtent): RecoveryBase[] {
  const { entries } = recordingLog;
  const sets = completeSets(
    entries.filter(({ isValid }) => isValid),
    config.serviceCount,
  ).map((set) => ({ logPosition: set.logPosition, recordingIds: [set.moduleRecordingId, ...set.serviceRecordingIds] }));
  return [...(entries.some(isSeed) ? [] : [{ logPosition: 0, recordingIds: [] }]), ...sets]
    .filter(({ logPosition }) => logPosition >= log.startPosition && logPosition <= log.stopPosition)
    .reverse();
}

/** Afterwards the member neither loads these snapshots nor offers them to others. */
export function invalidateBase(
  { onError, recordingLog }: ModuleDependencies,
  base: RecoveryBase,
  reason: string,
): void {
  for (const entry of recordingLog.entries) {
    if (entry.type === 'SNAPSHOT' && entry.logPosition === base.logPosition) {
      recordingLog.invalidate(entry);
    }
  }
  recordingLog.sync();
  const text = `the snapshots at logPosition=${base.logPosition} are no longer used: ${reason}`;
  onError(new AeronError('CLUSTER', text, { category: 'WARN' }));
}

export function damageText(subject: 'a snapshot' | 'the log', damage: RecordingDamage): string {
  return `${subject} is damaged: recordingId=${damage.recordingId} position=${damage.intactPosition}: ${damage.reason}`;
}
