// SPDX-License-Identifier: Apache-2.0
/**
 * Handles the requests of this member's services. All members get the same requests, because the services apply the
 * same log.
 */
import { formatClusterMembers } from '../../config/cluster-members.ts';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import type { DigestExchange } from '../../divergence/digest-exchange.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import { logEvent } from '../events/member-events.ts';
import type { MemberProgresses } from '../members/member-progress.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';
import type { ServiceAcks } from './service-acks.ts';
import type { ServiceLink, ServiceRequestHandlers } from './service-link.ts';

export interface ServiceRequestTargets extends Pick<ModuleDependencies, 'config' | 'events' | 'platform'> {
  readonly state: ReplicatedState;
  readonly serviceLink: ServiceLink;
  readonly serviceAcks: ServiceAcks;
  readonly digests: DigestExchange;
  readonly progresses: MemberProgresses;
  /** Undefined until the member takes part in elections. */
  readonly view: () => ConsensusView | undefined;
}

export function serviceRequestHandlers(targets: ServiceRequestTargets): ServiceRequestHandlers {
  const { state, serviceAcks } = targets;
  return {
    CloseSession: ({ clusterSessionId }) => void state.sessions.close(clusterSessionId, 'SERVICE_ACTION'),
    ScheduleTimer: (timer) =>
      state.timers.schedule({ correlationId: timer.correlationIdExact, deadline: timer.deadlineExact }),
    ScheduleTimerAt: ({ correlationIdExact: correlationId, deadlineExact: deadline, logPosition }) =>
      state.timers.scheduleAt({ correlationId, deadline }, logPosition),
    ServicePosition: ({ serviceId, logPosition }) => state.timers.expiries.onServicePosition(serviceId, logPosition),
    SnapshotProgress: (progress) => void serviceAcks.backgroundSnapshots.set(progress.recordingId, progress.toObject()),
    CancelTimer: ({ correlationIdExact }) => state.timers.cancel(correlationIdExact),
    ServiceAck: ({ serviceId, ackId, logPosition, relevantId, timestamp }) => {
      logEvent(targets, 'SERVICE_ACK', { serviceId, ackId, logPosition, relevantId, timestamp });
      serviceAcks.add({ serviceId, ackId, logPosition, relevantId });
    },
    ServiceDigest: (digest) => targets.digests.onOwnDigest(digest.toObject()),
    ClusterMembersQuery: ({ correlationId, extended }) => answerQuery(targets, correlationId, extended),
    onServiceMessage: (serviceId, buffer, offset, length) =>
      state.serviceMessages[serviceId]?.enqueue(buffer.subarray(offset, length)),
  };
}

function answerQuery(targets: ServiceRequestTargets, correlationId: number | bigint, isExtended: boolean): void {
  const { config, platform, progresses, serviceLink } = targets;
  const { members, clusterMemberId: memberId } = config;
  const view = targets.view();
  const leaderMemberId = view?.leaderMemberId ?? -1;
  if (!isExtended) {
    const activeMembers = formatClusterMembers(members);
    serviceLink.post('ClusterMembersResponse', { correlationId, leaderMemberId, activeMembers, passiveFollowers: '' });
    return;
  }
  const currentTimeNs = platform.clock.nanoTime();
  const own = {
    leadershipTermId: view?.leadershipTermId ?? -1,
    logPosition: view?.commitPosition ?? -1,
    timeNs: currentTimeNs,
  };
  serviceLink.post('ClusterMembersExtendedResponse', {
    correlationId,
    currentTimeNs,
    leaderMemberId,
    memberId,
    activeMembers: members.map(({ id, archiveResponseEndpoint: _, egressResponseEndpoint: __, ...endpoints }) => {
      const { timeNs: timeOfLastAppendNs, ...progress } = id === memberId ? own : progresses.get(id);
      return { memberId: id, timeOfLastAppendNs, ...progress, ...endpoints };
    }),
    passiveMembers: [],
  });
}
