// SPDX-License-Identifier: Apache-2.0
/** Ends when the member has a verified log and snapshots: its own, or new ones from the other members. */
import type { ArchiveSession } from '@aeron/archive/low-level';
import type { Subscription } from '@aeron/client';
import { AeronError, polling, type Task } from '@aeron/core/internal';
import { restartOnDamage } from '../../recordings/restart-on-damage.ts';
import type { MemberLinks } from '../members/member-links.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';
import { inspectDisk } from '../repair/inspect-disk.ts';
import { canRepair, REPAIR_TOPIC } from '../repair/request-repair.ts';
import { Rejoin } from './rejoin.ts';

/** A disk that damages each new copy must not be filled with them. */
const MAX_COPY_COUNT = 3;

/** @returns whether the member has waited for others in vain. @throws AeronError if nothing can repair its damage. */
export function* prepareDisk(
  dependencies: ModuleDependencies,
  archive: ArchiveSession,
  links: MemberLinks,
  subscription: Subscription,
): Task<boolean> {
  const { config, onError, readiness } = dependencies;
  let hasAwaitedMembers = false;
  for (let copyCount = 0; ; copyCount++) {
    const finding = yield* polling(archive, restartOnDamage(archive, inspectDisk(dependencies, archive)));
    if (finding !== undefined) {
      if (!canRepair(config) || copyCount === MAX_COPY_COUNT) {
        const advice = 'no other member can repair this: check the disk, and restore the member from a backup';
        throw new AeronError('CLUSTER', `${finding.reason}; ${advice}`, { category: 'FATAL' });
      }
      onError(new AeronError('CLUSTER', `this member needs a repair: ${finding.reason}`, { category: 'WARN' }));
      readiness.report(REPAIR_TOPIC, `it is being repaired: ${finding.reason}`);
    } else if (copyCount > 0 || !canRepair(config) || !isEmpty(dependencies)) {
      return hasAwaitedMembers;
    }
    const rejoin = new Rejoin(dependencies, { archive, links, subscription }, finding);
    hasAwaitedMembers = yield* polling(rejoin, rejoin.run());
  }
}

/** A vote proves nothing here. It may be all that is left of a member that has confirmed entries. */
function isEmpty({ memberFiles, recordingLog }: ModuleDependencies): boolean {
  return (memberFiles.state.isRejoining ? recordingLog.terms : recordingLog.entries).length === 0;
}
