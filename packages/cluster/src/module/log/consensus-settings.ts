// SPDX-License-Identifier: Apache-2.0

import { NS_PER_MS } from '@aeron/core/internal';
import type { ConsensusSettings } from '../../consensus/member-setup.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import type { LogFormat } from './log-channels.ts';

const MAX_LIVE_LOG_WINDOW = 32 * 1024 * 1024;
/**
 * The minimum timeout for log replication. Connecting to the leader's archive takes several round trips, so with a
 * short heartbeat timeout a follower on a slow network would never rejoin.
 */
const MIN_LOG_COPY_TIMEOUT_MS = 10_000;

export function consensusSettings(
  { config, membership }: Pick<ModuleDependencies, 'config' | 'membership'>,
  log: { readonly format: LogFormat },
  random: () => number,
): ConsensusSettings {
  return {
    memberId: config.clusterMemberId,
    memberIds: membership.repairQuorumMemberIds,
    appointedLeaderId: config.appointedLeaderId,
    startupCanvassTimeoutMs: config.startupCanvassTimeoutNs / NS_PER_MS,
    restartCanvassTimeoutMs: config.restartCanvassTimeoutNs / NS_PER_MS,
    electionTimeoutMs: config.electionTimeoutNs / NS_PER_MS,
    electionStatusIntervalMs: config.electionStatusIntervalNs / NS_PER_MS,
    leaderHeartbeatTimeoutMs: config.leaderHeartbeatTimeoutNs / NS_PER_MS,
    minLeaderTimeoutMs: config.minLeaderTimeoutNs / NS_PER_MS,
    leaderHeartbeatIntervalMs: config.leaderHeartbeatIntervalNs / NS_PER_MS,
    terminationTimeoutMs: config.terminationTimeoutNs / NS_PER_MS,
    logCopyTimeoutMs: Math.max(config.leaderHeartbeatTimeoutNs / NS_PER_MS, MIN_LOG_COPY_TIMEOUT_MS),
    serviceJoinTimeoutMs: config.serviceJoinTimeoutNs / NS_PER_MS,
    // A getter, because replication can change the format of an empty log.
    get liveLogWindow() {
      return Math.min(log.format.termBufferLength / 4, MAX_LIVE_LOG_WINDOW);
    },
    random,
  };
}
