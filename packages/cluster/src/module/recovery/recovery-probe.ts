// SPDX-License-Identifier: Apache-2.0
/** Queries the other members' log states, and reports this member's log state to them. */

import { isAeronError, type Task } from '@aeron/core/internal';
import { MEMBER_PROTOCOL_VERSION } from '../../config/versions.ts';
import { MAX_BALLOT_DOUBLINGS } from '../../consensus/backoff.ts';
import { DISK_OK } from '../../consensus/disk-levels.ts';
import { type LogStateQuery, type LogStateReport, type MemberMessage, NULL_VALUE } from '../../consensus/messages.ts';
import { usableSnapshotSets } from '../../consensus/plan-recovery.ts';
import { NO_INCARNATION } from '../../consensus/plan-rejoin.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';
import type { LogDependencies } from '../log/log-dependencies.ts';
import type { MemberLinks } from '../peers/member-links.ts';

/** How many of the newest snapshot sets a report lists. With ten services, the report still fits one message. */
const MAX_REPORTED_SNAPSHOT_SETS = 10;
/** The maximum wait for replies, as a multiple of the election timeout. The wait doubles up to this limit. */
const MAX_WAIT_MULTIPLIER = 2 ** MAX_BALLOT_DOUBLINGS;

const EMPTY_LOG_STATE: Omit<LogStateReport, 'correlationId' | 'memberId'> = {
  type: 'LogStateReport',
  diskId: 0,
  incarnationId: NO_INCARNATION,
  candidateTermId: NULL_VALUE,
  logStartPosition: 0,
  logLeadershipTermId: NULL_VALUE,
  logPosition: 0,
  initialTermId: 0,
  termBufferLength: 0,
  mtuLength: 0,
  isRejoining: true,
  hasLostData: false,
  isBootstrapping: false,
  sourceId: 0,
  initialMembers: [],
  hasJavaPeer: false,
  snapshots: [],
};

/** Drops the reports from other incarnations. */
export function filterByIncarnation(
  probeReplies: readonly LogStateReport[],
  incarnationId = NO_INCARNATION,
): LogStateReport[] {
  return probeReplies.filter(
    (reply) => incarnationId === NO_INCARNATION || [incarnationId, NO_INCARNATION].includes(reply.incarnationId),
  );
}

export class RecoveryProbe {
  readonly #dependencies: ModuleDependencies;
  readonly #links: MemberLinks;
  /** For each running probe, the queried members and their replies. Replies from other members do not count. */
  readonly #probes = new Map<number, { probedIds: readonly number[]; reports: Map<number, LogStateReport> }>();
  /** The latest probes that timed out with replies missing, and how long they waited. */
  #expiredProbes: { correlationId: number; reports: ReadonlyMap<number, LogStateReport>; waitNs: number }[] = [];
  #replyTimeoutNs: number;

  constructor(dependencies: ModuleDependencies, links: MemberLinks) {
    this.#dependencies = dependencies;
    this.#links = links;
    this.#replyTimeoutNs = dependencies.config.electionTimeoutNs;
  }

  /**
   * Queries the log states of members.
   *
   * @param memberIds the members to query; by default the other voters.
   * @returns the replies from members of this cluster, when all have arrived or the wait times out. Late replies make
   * the next wait longer.
   */
  *queryMembers(memberIds?: readonly number[]): Task<readonly LogStateReport[]> {
    const { membership } = this.#dependencies;
    for (;;) {
      // Repeat the probe after a membership change, because a majority of the old voters may not be a majority of the
      // new voters.
      const { changeTermId } = membership.configuration;
      const reports = yield* this.#probeOnce(memberIds ?? membership.voters.otherIds);
      if (membership.configuration.changeTermId === changeTermId) {
        return reports;
      }
    }
  }

  *#probeOnce(probedMemberIds: readonly number[]): Task<readonly LogStateReport[]> {
    const { config, memberFiles, platform, membership } = this.#dependencies;
    const { clusterMemberId: memberId, electionStatusIntervalNs } = config;
    const { changeTermId } = membership.configuration;
    // The id is random, so that a reply meant for an earlier process of this member does not match.
    const correlationId = platform.host.randomInt32() >>> 0;
    const isStorageLow = this.#dependencies.counters.diskLevel.get() !== DISK_OK;
    const reports = new Map<number, LogStateReport>();
    let sendAtNs = platform.clock.nanoTime();
    const waitNs = this.#replyTimeoutNs;
    const deadlineNs = sendAtNs + waitNs;
    this.#probes.set(correlationId, { probedIds: probedMemberIds, reports });
    try {
      while (
        reports.size < probedMemberIds.length &&
        platform.clock.nanoTime() < deadlineNs &&
        membership.configuration.changeTermId === changeTermId
      ) {
        if (platform.clock.nanoTime() >= sendAtNs) {
          sendAtNs = platform.clock.nanoTime() + electionStatusIntervalNs;
          for (const id of probedMemberIds.filter((other) => !reports.has(other))) {
            this.#links.send(id, { type: 'LogStateQuery', correlationId, memberId, isStorageLow });
          }
        }
        yield 'PROBE_MEMBERS';
      }
    } finally {
      this.#probes.delete(correlationId);
    }
    if (reports.size < probedMemberIds.length) {
      this.#expiredProbes = [...this.#expiredProbes.slice(1 - MAX_WAIT_MULTIPLIER), { correlationId, reports, waitNs }];
    }
    return filterByIncarnation([...reports.values()], memberFiles.record.incarnationId);
  }

  onMessage(message: LogStateReport | MemberMessage): void {
    if (message.type === 'LogStateReport') {
      this.#recordReport(message);
      const expired = this.#expiredProbes.find(({ correlationId }) => correlationId === message.correlationId);
      if (expired?.reports.has(message.memberId) === false) {
        const maxWaitNs = MAX_WAIT_MULTIPLIER * this.#dependencies.config.electionTimeoutNs;
        this.#replyTimeoutNs = Math.min(Math.max(this.#replyTimeoutNs, 2 * expired.waitNs), maxWaitNs);
      }
    } else if (message.type === 'CanvassPosition' && message.protocolVersion < MEMBER_PROTOCOL_VERSION) {
      // A Java member does not reply to the probe, so use its `CanvassPosition` message as the reply.
      const { followerMemberId: memberId, leadershipTermId: candidateTermId, logPosition } = message;
      for (const correlationId of this.#probes.keys()) {
        this.#recordReport({ ...EMPTY_LOG_STATE, correlationId, memberId, candidateTermId, logPosition });
      }
    }
  }

  #recordReport(report: LogStateReport): void {
    const probe = this.#probes.get(report.correlationId);
    if (probe?.probedIds.includes(report.memberId)) {
      probe.reports.set(report.memberId, report);
    }
  }

  /** Replies to a query with the values from the member record. Reports an empty log, unless `info` overrides it. */
  respond({ correlationId, memberId }: LogStateQuery, info: Partial<LogStateReport>): void {
    const { config, memberFiles, recordingLog } = this.#dependencies;
    const { diskId, incarnationId = NO_INCARNATION, origin, vote } = memberFiles.record;
    const candidateTermId = Math.max(vote.candidateTermId, recordingLog.terms.at(-1)?.leadershipTermId ?? NULL_VALUE);
    const ownFields = { correlationId, memberId: config.clusterMemberId, diskId, incarnationId, candidateTermId };
    const initialMembers = origin?.initialDiskIds.map((id) => ({ diskId: id })) ?? [];
    this.#links.send(memberId, {
      ...EMPTY_LOG_STATE,
      ...ownFields,
      sourceId: origin?.sourceId ?? 0,
      initialMembers,
      ...info,
    });
  }

  /** Replies to a query while the member is running. If the archive fails, it sends nothing, and the peer retries. */
  report(query: LogStateQuery, { archive, recording }: LogDependencies, hasJavaPeer: boolean): void {
    const { config, memberFiles, onError, recordingLog } = this.#dependencies;
    const send = (startPosition: number): void => {
      const { entries, terms } = recordingLog;
      const { isRejoining } = memberFiles.record;
      const snapshots = usableSnapshotSets(
        entries,
        { startPosition, stopPosition: recording.position },
        config.serviceCount,
      )
        .filter((_, index, sets) => index === 0 || index >= sets.length - MAX_REPORTED_SNAPSHOT_SETS)
        .flatMap(({ moduleRecordingId, serviceRecordingIds }) => [...serviceRecordingIds, moduleRecordingId])
        .flatMap((id) => recordingLog.snapshots.filter(({ recordingId }) => recordingId === id));
      this.respond(query, {
        ...recording.format,
        logStartPosition: startPosition,
        logLeadershipTermId: terms.at(-1)?.leadershipTermId ?? NULL_VALUE,
        logPosition: recording.position,
        snapshots,
        isRejoining,
        hasLostData: isRejoining,
        hasJavaPeer,
      });
    };
    // Ask the archive for the log's start, because an operator may have purged the log manually.
    archive.request(
      'StartPositionRequest',
      { recordingId: recording.recordingId },
      {
        onDone: ({ error, relevantId }) => {
          if (error === undefined) {
            send(relevantId);
          } else if (!isAeronError(error, 'CLOSED')) {
            onError(error); // CLOSED is not an error: a member that closes cancels its own requests
          }
        },
      },
    );
  }
}
