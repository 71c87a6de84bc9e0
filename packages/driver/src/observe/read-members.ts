// SPDX-License-Identifier: Apache-2.0
/** Derives the state of cluster members from their counters. */

import {
  ARCHIVE_COUNTERS,
  CLUSTER_COUNTERS,
  ELECTION_STATE_NAMES,
  MODULE_STATE_NAMES,
  notReadyReasonsInLabel,
  RECORDING_KEY,
  ROLE_NAMES,
} from '@aeron/codecs/internal';
import type { CounterType } from './counter-table.ts';
import type { DriverState, MemberState } from './driver-state.ts';
import { channelParameter } from './format.ts';
import { findStuckAgents } from './heartbeats.ts';
import { clientOf } from './read-clients.ts';
import type { MarkFileInfo } from './read-mark-files.ts';
import { channelFromLabel } from './read-streams.ts';
import { type DriverSample, MAX_SERVERS_PER_DRIVER } from './sample.ts';

type Streams = Pick<DriverState, 'publications' | 'images'>;

/**
 * The counter type of a service's metrics. The label of such a counter is a sample in the text format of Prometheus.
 * See `typed/service/observer.ts` of the cluster.
 */
const SERVICE_METRIC_COUNTER = { typeId: 10_030 };
const FOLLOWER_LABEL = /followerId=(\d{1,9})/;
const TOPIC_LABEL = /^topic_messages_total(\{topic="([ -~]*)"\})$/;
const LAG_LABEL = /^consumer_lag_messages(\{topic="([ !#-~]*)",consumer="([ !#-~]*)"\})$/;

export function readMembers(sample: DriverSample, streams: Streams): MemberState[] {
  const { table, trends } = sample;
  return table
    .of(CLUSTER_COUNTERS.CONSENSUS_MODULE_STATE)
    .slice(0, MAX_SERVERS_PER_DRIVER)
    .map((state) => {
      const clusterId = state.keyInt32(0);
      const countersOf = (type: CounterType) => table.of(type).filter((counter) => counter.keyInt32(0) === clusterId);
      const counterValue = (type: CounterType) => countersOf(type)[0]?.value ?? 0;
      const electionState = ELECTION_STATE_NAMES[counterValue(CLUSTER_COUNTERS.ELECTION_STATE)] ?? 'UNKNOWN';
      const commitPosition = counterValue(CLUSTER_COUNTERS.COMMIT_POSITION);
      const incarnationId = counterValue(CLUSTER_COUNTERS.INCARNATION_ID);
      const appendPosition = appendPositionOf(sample, streams, state.ownerId);
      const heartbeats = [...countersOf(CLUSTER_COUNTERS.HEARTBEAT), ...table.of(ARCHIVE_COUNTERS.HEARTBEAT)];
      const commit = trends.reading(`commit ${clusterId}`, commitPosition);
      return {
        clusterId,
        incarnationId: incarnationId > 0 ? incarnationId.toString(16).padStart(12, '0') : null,
        memberId: memberIdOf(sample, clusterId, state.ownerId),
        directory: sample.markFiles.find(({ member }) => member?.clusterId === clusterId)?.directory,
        role: ROLE_NAMES[counterValue(CLUSTER_COUNTERS.CLUSTER_NODE_ROLE)] ?? 'UNKNOWN',
        moduleState: MODULE_STATE_NAMES[state.value] ?? 'UNKNOWN',
        electionState,
        electionMs: trends.conditionDurationMs(`election ${clusterId}`, electionState !== 'CLOSED'),
        elections: trends.count(`elections ${clusterId}`, counterValue(CLUSTER_COUNTERS.ELECTION_COUNT)),
        termId: counterValue(CLUSTER_COUNTERS.LEADERSHIP_TERM_ID),
        commit,
        appendPosition,
        uncommittedMs: trends.conditionDurationMs(
          `uncommitted ${clusterId}`,
          (appendPosition ?? 0) > commitPosition,
          commitPosition,
        ),
        problems: [
          ...findStuckAgents(heartbeats, sample.timeMs),
          ...countersOf(CLUSTER_COUNTERS.PROBLEMS)
            .filter(({ value }) => value > 0)
            .flatMap(({ label }) => notReadyReasonsInLabel(label).split(/(?<=\]); /)),
        ],
        isDiskLow: counterValue(CLUSTER_COUNTERS.DISK_LEVEL) > 0,
        followers: countersOf(CLUSTER_COUNTERS.FOLLOWER_LAST_CONTACT).flatMap(({ label, value }) => {
          const memberId = FOLLOWER_LABEL.exec(label)?.[1];
          const lag = countersOf(CLUSTER_COUNTERS.FOLLOWER_LAG).find(
            (each) => FOLLOWER_LABEL.exec(each.label)?.[1] === memberId,
          );
          const lagBytes = lag?.value ?? null;
          const behindMs = trends.conditionDurationMs(`behind ${clusterId} ${memberId}`, (lagBytes ?? 0) > commit.rate);
          return memberId === undefined ? [] : { memberId: Number(memberId), lastContactMs: value, lagBytes, behindMs };
        }),
        snapshotCount: counterValue(CLUSTER_COUNTERS.SNAPSHOT_COUNT),
        sessions: countersOf(CLUSTER_COUNTERS.CLUSTER_SESSION).map(({ value, label, referenceId }) => ({
          id: value,
          egressId: Number(referenceId),
          description: label.replace(/^cluster-session:|- clusterId=.*/g, '').trim(),
        })),
        ...readTopics(sample, clusterId),
      };
    });
}

function readTopics({ table, trends }: DriverSample, clusterId: number): Pick<MemberState, 'topics' | 'consumers'> {
  // Several clusters can share a driver. A metric belongs to this cluster if the Aeron client that owns the metric also
  // owns the cycle time counter of one of this cluster's services.
  const services = table.of(CLUSTER_COUNTERS.CONTAINER_MAX_CYCLE_TIME).filter((each) => each.keyInt32(0) === clusterId);
  const serviceClientIds = new Set(services.map(({ ownerId }) => ownerId));
  const metrics = table.of(SERVICE_METRIC_COUNTER).filter(({ ownerId }) => serviceClientIds.has(ownerId));
  const values = new Map(metrics.map(({ label, value }) => [label, value]));
  const topics = [...values].flatMap(([label, count]) => {
    const [, labels, name = ''] = TOPIC_LABEL.exec(label) ?? [];
    const bytes = values.get(`topic_bytes${labels}`) ?? 0;
    return labels === undefined ? [] : { name, published: trends.reading(`${clusterId} ${label}`, count), bytes };
  });
  const consumers = [...values].flatMap(([label, lagMessages]) => {
    const [, labels, topic = '', name = ''] = LAG_LABEL.exec(label) ?? [];
    const metric = (measure: string): number | undefined => values.get(`consumer_${measure}${labels}`);
    const instanceCount = metric('instances');
    // The counters of a new consumer are allocated one by one. Skip the consumer until they all exist.
    if (labels === undefined || instanceCount === undefined) {
      return [];
    }
    const doneCount = metric('done_messages') ?? 0;
    return {
      topic,
      name,
      lagMessages,
      lagMs: (metric('lag_seconds') ?? 0) / 1e6,
      overdueMs: (metric('overdue_seconds') ?? 0) / 1e6,
      idleMs: trends.conditionDurationMs(`idle ${clusterId} ${labels}`, lagMessages > 0, doneCount),
      done: trends.reading(`done ${clusterId} ${labels}`, doneCount),
      instanceCount,
      retryingCount: metric('retrying_messages') ?? 0,
      delayedCount: metric('delayed_messages') ?? 0,
      deadLetterCount: metric('dead_letters') ?? null,
    };
  });
  return { topics, consumers };
}

/** Takes the member id from the mark file, or else from the default client name of the consensus module. */
function memberIdOf({ markFiles: marks, clients }: DriverSample, clusterId: number, clientId: number): number | null {
  const memberIdInClientName = /^consensus-module.*\D(\d{1,9})$/.exec(clientOf(clients, clientId).name)?.[1];
  return (
    marks.find(({ member }) => member?.clusterId === clusterId)?.member?.memberId ??
    (memberIdInClientName === undefined ? null : Number(memberIdInClientName))
  );
}

/**
 * The position up to which the member has recorded the log. The recording is found through the log stream that the
 * consensus module publishes or reads.
 */
function appendPositionOf({ table }: DriverSample, { publications, images }: Streams, clientId: number): number | null {
  // Java Aeron 1.47 does not report a publication's owner. If only one cluster member uses the driver, assume that this
  // member is the owner.
  const isOnlyMember = table.of(CLUSTER_COUNTERS.CONSENSUS_MODULE_STATE).length === 1;
  const moduleStreams = [
    ...publications.filter(({ client }) => client.id === clientId || (client.id === 0 && isOnlyMember)),
    ...images.filter(({ subscribers }) => subscribers.some(({ client }) => client.id === clientId)),
  ];
  const sessionIds = new Set(moduleStreams.map(({ sessionId }) => sessionId));
  const log = table
    .of(ARCHIVE_COUNTERS.RECORDING_POSITION)
    .find(
      (counter) =>
        sessionIds.has(counter.keyInt32(RECORDING_KEY.sessionId)) &&
        channelParameter(channelFromLabel(counter.label), 'alias')?.startsWith('log'),
    );
  return log?.value ?? null;
}

/** Keeps the members whose counters are gone. The driver frees them when a member stops, also gracefully. */
export class StoppedMembers {
  /** The last state of each member, by cluster id. */
  readonly #lastSeen = new Map<number, { readonly member: MemberState; readonly hadMarkFile: boolean }>();

  /** A member stays until it runs again, or until its mark file is deleted or names another driver. */
  update(counted: readonly MemberState[], markFiles: readonly MarkFileInfo[]): MemberState[] {
    const hasMarkFile = (id: number): boolean => markFiles.some(({ member }) => member?.clusterId === id);
    const isCounted = (id: number): boolean => counted.some(({ clusterId }) => clusterId === id);
    for (const member of counted.filter(({ moduleState }) => moduleState !== 'CLOSED')) {
      this.#lastSeen.set(member.clusterId, { member, hadMarkFile: hasMarkFile(member.clusterId) });
    }
    const marked = markFiles.flatMap(({ member, stop, directory }) => (member && stop ? { ...member, directory } : []));
    const unmarked = [...this.#lastSeen].flatMap(([id, { member, hadMarkFile }]) =>
      hadMarkFile || hasMarkFile(id) ? [] : member,
    );
    return [...marked, ...unmarked]
      .filter(({ clusterId }) => !isCounted(clusterId))
      .map((each) => stoppedMember(each, this.#lastSeen.get(each.clusterId)?.member));
  }
}

function stoppedMember(
  { clusterId, memberId, directory }: Pick<MemberState, 'clusterId' | 'memberId' | 'directory'>,
  last: MemberState | undefined,
): MemberState {
  return {
    clusterId,
    directory,
    incarnationId: last?.incarnationId ?? null,
    memberId,
    role: last?.role ?? 'UNKNOWN',
    moduleState: 'CLOSED',
    electionState: 'CLOSED',
    electionMs: 0,
    elections: { value: last?.elections.value ?? 0, rate: 0, recent: 0 },
    termId: last?.termId ?? -1,
    commit: { value: last?.commit.value ?? 0, rate: 0 },
    appendPosition: null,
    uncommittedMs: 0,
    problems: [],
    isDiskLow: false,
    followers: [],
    snapshotCount: last?.snapshotCount ?? 0,
    sessions: [],
    consumers: [],
    topics: [],
  };
}
