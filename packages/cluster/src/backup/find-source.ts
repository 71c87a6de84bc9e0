// SPDX-License-Identifier: Apache-2.0
/** Finds a member to copy from. */

import type { BackupResponseFields } from '@aeron/codecs/cluster';
import { AeronError, NS_PER_MS, type Task, toError, until } from '@aeron/core/internal';
import { type ClusterMember, parseClusterMembers } from '../config/cluster-members.ts';
import type { BackupDependencies } from './backup-dependencies.ts';
import { withEndpoint } from './backup-options.ts';
import { queryBackup } from './query-backup.ts';

export interface BackupSource {
  /** The endpoint as it is written in the settings. */
  readonly endpoint: string;
  readonly member: ClusterMember;
  readonly response: BackupResponseFields;
}

/** Queries the members in turn. @throws AeronError with each member's reason, if none can be the source. */
export function* findSource(dependencies: BackupDependencies, endpoints: readonly string[]): Task<BackupSource> {
  const { config, counters, platform } = dependencies;
  const problems: string[] = [];
  // Read before the query, so that a deadline that a tool sets later causes another query.
  counters.queryDeadline.set(Math.floor(platform.clock.epochMs() + config.intervalNs / NS_PER_MS));
  dependencies.enter('BACKUP_QUERY');
  for (const endpoint of endpoints) {
    try {
      return yield* ask(dependencies, endpoint);
    } catch (error) {
      problems.push(toError(error).message);
    }
  }
  throw new AeronError('CLUSTER', `no member serves the backup: ${problems.join('; ')}`, { category: 'WARN' });
}

function* ask(dependencies: BackupDependencies, endpoint: string): Task<BackupSource> {
  const { config, subscription } = dependencies;
  const response = yield* queryBackup({
    ...dependencies,
    channel: withEndpoint(config.consensusChannel, endpoint),
    streamId: config.consensusStreamId,
    responseChannel: yield* until('RESOLVE_PORT', () => subscription.tryResolveChannelEndpointPort()),
    timeoutNs: config.responseTimeoutNs,
  });
  const { memberId, leaderMemberId, clusterMembers } = response;
  const member = parseClusterMembers(clusterMembers).find(({ id }) => id === memberId);
  if (member === undefined) {
    throw new AeronError('CLUSTER', `the answer does not name its sender: endpoint=${endpoint} memberId=${memberId}`);
  }
  const role = memberId === leaderMemberId ? 'LEADER' : 'FOLLOWER';
  if (config.sourceType !== 'ANY' && config.sourceType !== role) {
    throw new AeronError(
      'CLUSTER',
      `the member has another role: endpoint=${endpoint} role=${role} sourceType=${config.sourceType}`,
    );
  }
  dependencies.emit('response', memberId, leaderMemberId, clusterMembers);
  return { endpoint, member, response };
}
