// SPDX-License-Identifier: Apache-2.0
/** Finds a member to copy from. */

import type { BackupResponseFields } from '@aeron/codecs/cluster';
import { AeronError, NS_PER_MS, type Task, toError, until } from '@aeron/core/internal';
import { type ClusterMember, parseClusterMembers } from '../config/cluster-members.ts';
import type { BackupContext } from './backup-context.ts';
import { withEndpoint } from './backup-options.ts';
import { queryBackup } from './query-backup.ts';

export interface BackupSource {
  /** The endpoint as it is written in the settings. */
  readonly endpoint: string;
  readonly member: ClusterMember;
  readonly response: BackupResponseFields;
}

/** Queries the members in turn. @throws AeronError with each member's reason, if none can be the source. */
export function* findSource(context: BackupContext, endpoints: readonly string[]): Task<BackupSource> {
  const { config, counters, platform } = context;
  const problems: string[] = [];
  // Read before the query, so that a deadline that a tool sets later causes another query.
  counters.queryDeadline.set(Math.floor(platform.clock.epochMs() + config.intervalNs / NS_PER_MS));
  context.enter('BACKUP_QUERY');
  for (const endpoint of endpoints) {
    try {
      return yield* ask(context, endpoint);
    } catch (error) {
      problems.push(toError(error).message);
    }
  }
  throw new AeronError('CLUSTER', `no member serves the backup: ${problems.join('; ')}`, { category: 'WARN' });
}

function* ask(context: BackupContext, endpoint: string): Task<BackupSource> {
  const { config, subscription } = context;
  const response = yield* queryBackup({
    ...context,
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
  context.emit('response', memberId, leaderMemberId, clusterMembers);
  return { endpoint, member, response };
}
