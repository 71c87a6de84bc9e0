// SPDX-License-Identifier: Apache-2.0
/** Handles the local services' requests. All members get the same requests, as the services apply the same log. */

import { AtomicBuffer } from '@aeron/core';
import { withFields } from '@aeron/core/internal';
import { type ClusterMember, formatClusterMembers } from '../../config/cluster-members.ts';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import type { MemberMessage } from '../../consensus/messages.ts';
import type { DigestExchange } from '../../divergence/digest-exchange.ts';
import { divergenceError } from '../../divergence/divergence-error.ts';
import type { PendingServiceMessage } from '../../state/pending-service-messages.ts';
import type { ReplicatedState } from '../../state/replicated-state.ts';
import type { MarkerLog } from '../base/marker-requests.ts';
import { logEvent } from '../base/member-events.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import type { ServiceAcks } from '../base/service-acks.ts';
import type { ServiceLink, ServiceRequestHandlers } from '../base/service-link.ts';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import { TimerGate } from './timer-gate.ts';

export interface ServiceRequestTargets
  extends Pick<ModuleDependencies, 'config' | 'events' | 'platform' | 'membership'> {
  readonly state: ReplicatedState;
  readonly serviceLink: ServiceLink;
  readonly serviceAcks: ServiceAcks;
  readonly digests: DigestExchange;
  readonly memberPositions: MemberPositions;
  /** Undefined until the member takes part in elections. */
  readonly view: ConsensusView | undefined;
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
    SnapshotWritten: (written) => serviceAcks.onSnapshotWritten(written.toObject()),
    CancelTimer: ({ correlationIdExact }) => state.timers.cancel(correlationIdExact),
    ServiceAck: ({ serviceId, ackId, logPosition, relevantId, timestamp }) => {
      logEvent(targets, 'SERVICE_ACK', { serviceId, ackId, logPosition, relevantId, timestamp });
      serviceAcks.add({ serviceId, ackId, logPosition, relevantId });
    },
    ServiceDigest: (digest) => targets.digests.onOwnDigest(digest.toObject()),
    ClusterMembersQuery: ({ correlationId, extended }) => respondToMembersQuery(targets, correlationId, extended),
    onServiceMessage: (serviceId, buffer, offset, length) =>
      state.serviceMessages[serviceId]?.enqueue(buffer.subarray(offset, length)),
  };
}

function respondToMembersQuery(
  targets: ServiceRequestTargets,
  correlationId: number | bigint,
  isExtended: boolean,
): void {
  const { platform, memberPositions, membership, serviceLink, view } = targets;
  const { memberId, votingMembers: members } = membership;
  const standbys = membership.members.filter((member) => !members.includes(member));
  const leaderMemberId = view?.leaderMemberId ?? -1;
  if (!isExtended) {
    const activeMembers = formatClusterMembers(members);
    serviceLink.post('ClusterMembersResponse', {
      correlationId,
      leaderMemberId,
      activeMembers,
      passiveFollowers: formatClusterMembers(standbys),
    });
    return;
  }
  const currentTimeNs = platform.clock.nanoTime();
  const ownProgress = {
    leadershipTermId: view?.leadershipTermId ?? -1,
    logPosition: view?.commitPosition ?? -1,
    timeNs: currentTimeNs,
  };
  const statusOf = ({ id, archiveResponseEndpoint: _, egressResponseEndpoint: __, ...endpoints }: ClusterMember) => {
    const { timeNs: timeOfLastAppendNs, ...progress } = id === memberId ? ownProgress : memberPositions.get(id);
    return { memberId: id, timeOfLastAppendNs, ...progress, ...endpoints };
  };
  serviceLink.post('ClusterMembersExtendedResponse', {
    correlationId,
    currentTimeNs,
    leaderMemberId,
    memberId,
    activeMembers: members.map(statusOf),
    passiveMembers: standbys.map(statusOf),
  });
}

export interface MemberProgress {
  readonly leadershipTermId: number;
  readonly logPosition: number;
  readonly timeNs: number;
}

const UNKNOWN_PROGRESS: MemberProgress = { leadershipTermId: -1, logPosition: -1, timeNs: 0 };

/** The log positions that the other members reported, for tools. The consensus rules track them separately. */
export class MemberPositions {
  readonly #byMember = new Map<number, MemberProgress>();

  onMessage(message: MemberMessage, timeNs: number): void {
    if (message.type === 'AppendPosition') {
      const { leadershipTermId, logPosition, followerMemberId } = message;
      this.#byMember.set(followerMemberId, { leadershipTermId, logPosition, timeNs });
    } else if (message.type === 'CanvassPosition') {
      const { logLeadershipTermId, logPosition, followerMemberId } = message;
      this.#byMember.set(followerMemberId, { leadershipTermId: logLeadershipTermId, logPosition, timeNs });
    }
  }

  get(memberId: number): MemberProgress {
    return this.#byMember.get(memberId) ?? UNKNOWN_PROGRESS;
  }
}

/** The first feature level of the releases that check a timer event which continues a batch. */
const CHECKED_TIMERS_LEVEL = 4;

interface MemberBuilds {
  readonly oldestAppVersion: number;
  readonly commonLevel: number | undefined;
}

/** Appends the entries that come from the leader itself: expired timers, and markers and messages from its services. */
export class LeaderAppender {
  readonly #dependencies: SessionDependencies;
  readonly #serviceLink: ServiceLink;
  readonly #timerGate: TimerGate;
  readonly #markerLog: MarkerLog;
  readonly #builds: MemberBuilds;

  constructor(dependencies: SessionDependencies, serviceLink: ServiceLink, builds: MemberBuilds) {
    const { clusterClock, publisher } = dependencies;
    this.#dependencies = dependencies;
    this.#serviceLink = serviceLink;
    this.#builds = builds;
    this.#timerGate = new TimerGate((logPosition) => serviceLink.post('ServicePositionRequest', { logPosition }));
    this.#markerLog = {
      oldestAppVersion: () => builds.oldestAppVersion,
      append: (marker) => publisher.appendMinReaderMarker({ ...marker, timestamp: clusterClock.time() }),
    };
  }

  /** Must be called even if disk space is low, because responses and snapshots wait for these markers. */
  pollMarkers(): number {
    return this.#serviceLink.markers.poll(this.#dependencies.view.leadershipTermId, this.#markerLog);
  }

  /** Call it instead of `poll` while this member appends no timers. */
  skipPoll(nowNs: number): void {
    this.#timerGate.close(nowNs);
    this.#dependencies.publisher.isPausedForTimers = false;
  }

  poll(nowNs: number): number {
    const { clusterClock, publisher, state } = this.#dependencies;
    const time = clusterClock.time();
    let count = state.timers.poll(time, this.#appendTimer);
    this.#timerGate.endPass(nowNs, time, state.timers.earliestDeadline);
    publisher.isPausedForTimers = this.#timerGate.isPausing;
    for (const messages of state.serviceMessages) {
      count += messages.append(this.#appendMessage);
    }
    return count;
  }

  readonly #appendTimer = (correlationId: bigint, timestamp: number): number | undefined => {
    const { platform, publisher, state, view } = this.#dependencies;
    const { capabilities, reportsPositionOnRequest } = this.#serviceLink;
    const event = { leadershipTermId: view.leadershipTermId, correlationId, timestamp };
    // A typed service keeps its timers in its state, and ignores the event of one that it has cancelled.
    if (!reportsPositionOnRequest || capabilities.hasTypedCalls) {
      return publisher.appendTimer(event);
    }
    const gate = this.#timerGate;
    const { endPosition } = publisher;
    if (!gate.admits(platform.clock.nanoTime(), timestamp, state.timers.expiries.servicePosition, endPosition)) {
      return undefined;
    }
    const level = this.#builds.commonLevel;
    const position = publisher.appendTimer(
      event,
      gate.batchEnd === endPosition && (level ?? 0) >= CHECKED_TIMERS_LEVEL,
    );
    // A follower of unknown release may ignore the mark, so the next event waits for this one's callback.
    gate.batchEnd = position === undefined || level === undefined ? gate.batchEnd : position;
    return position;
  };

  readonly #appendMessage = ({ clusterSessionId, payload }: PendingServiceMessage): number | undefined => {
    const { clusterClock, publisher, view } = this.#dependencies;
    const ids = { leadershipTermId: view.leadershipTermId, clusterSessionId, timestamp: clusterClock.time() };
    return publisher.appendMessage(ids, new AtomicBuffer(payload), 0, payload.length);
  };
}

/**
 * Reports each service that has sent fewer messages on this member than on the leader, and corrects the service's
 * message count. Otherwise the service's next messages would be dropped as duplicates. Call it only when the services
 * have applied the whole log: at a snapshot, and when the member becomes the leader.
 */
export function repairServiceMessages(
  { config, counters, logger, onError }: ModuleDependencies,
  { logVersions, serviceMessages }: ReplicatedState,
): void {
  const otherVersion = logVersions.findLast((version) => version !== config.appVersion) ?? config.appVersion;
  logVersions.splice(0, logVersions.length - 1);
  for (const messages of serviceMessages.filter(({ missingCount }) => missingCount > 0)) {
    const { serviceId, missingCount, loggedCount } = messages;
    const details = withFields`serviceId=${serviceId} missingCount=${missingCount} sentCount=${loggedCount - missingCount} loggedCount=${loggedCount}`;
    const advice =
      'the message count was corrected automatically. To prevent such differences, the service must call cluster.offer in the same way on all members';
    messages.skipMissing();
    counters.skippedServiceMessages.getAndAdd(missingCount);
    if (config.acceptsChangedCode) {
      logger.log(
        'CODE_CHANGED',
        withFields`the service sent fewer messages during replay than the log contains: ${details}`,
      );
      continue;
    }
    const finding = withFields`a service sent fewer messages on this member than on the leader: ${details}; ${advice}`;
    onError(divergenceError(finding, config.appVersion, otherVersion));
  }
}
