// SPDX-License-Identifier: Apache-2.0
import { AeronError } from '@aeron/core/internal';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';

/**
 * Reports services that have skipped messages, and corrects their count. Otherwise their next messages would be dropped
 * as duplicates. Call it only when the services have applied the whole log: at a snapshot, and when the member begins
 * to lead.
 */
export function repairServiceMessages(
  { counters, onError }: ModuleDependencies,
  { serviceMessages }: ReplicatedState,
): void {
  for (const messages of serviceMessages.filter(({ missingCount }) => missingCount > 0)) {
    const { serviceId, missingCount, loggedCount } = messages;
    const facts = `serviceId=${serviceId} missingCount=${missingCount} sentCount=${loggedCount - missingCount} loggedCount=${loggedCount}`;
    const advice = 'the count is corrected, but the service must call cluster.offer in the same way on all members';
    messages.skipMissing();
    counters.skippedServiceMessages.getAndAdd(missingCount);
    onError(
      new AeronError('CLUSTER_DIVERGED', `a service has sent fewer messages than on the leader: ${facts}; ${advice}`),
    );
  }
}
