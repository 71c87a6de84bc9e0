// SPDX-License-Identifier: Apache-2.0
/** Assembles cluster members from their counters. */

import {
  ARCHIVE_COUNTERS,
  ELECTION_STATE_NAMES,
  MEMBER_COUNTERS,
  MODULE_STATE_NAMES,
  problemInLabel,
  RECORDING_KEY,
  ROLE_NAMES,
} from '@aeron/codecs/internal';
import type { CounterType } from './counter-table.ts';
import type { ConsumerState, DriverState, MemberState } from './driver-state.ts';
import { clientOf } from './read-clients.ts';
import { channelIn } from './read-streams.ts';
import { type Sample, SERVERS_MAX } from './sample.ts';
import { channelParameter } from './wording.ts';

type Streams = Pick<DriverState, 'publications' | 'images'>;

/** Its label is a sample in the text format of Prometheus. See `typed/service/observer.ts` of the cluster. */
const SERVICE_METRIC = { typeId: 10_030 };
const LAG_LABEL = /^consumer_lag_messages(\{topic="([ -~]*)",consumer="([ -~]*)"\})$/;

export function readMembers(sample: Sample, streams: Streams): MemberState[] {
  const { table, trends } = sample;
  return table
    .of(MEMBER_COUNTERS.CONSENSUS_MODULE_STATE)
    .slice(0, SERVERS_MAX)
    .map((state) => {
      const clusterId = state.keyInt32(0);
      const all = (type: CounterType) => table.of(type).filter((counter) => counter.keyInt32(0) === clusterId);
      const one = (type: CounterType) => all(type)[0]?.value ?? 0;
      const electionState = ELECTION_STATE_NAMES[one(MEMBER_COUNTERS.ELECTION_STATE)] ?? 'UNKNOWN';
      const commitPosition = one(MEMBER_COUNTERS.COMMIT_POSITION);
      const appendPosition = appendPositionOf(sample, streams, state.ownerId);
      return {
        clusterId,
        memberId: memberIdOf(sample, clusterId, state.ownerId),
        role: ROLE_NAMES[one(MEMBER_COUNTERS.CLUSTER_NODE_ROLE)] ?? 'UNKNOWN',
        moduleState: MODULE_STATE_NAMES[state.value] ?? 'UNKNOWN',
        electionState,
        electionMs: trends.heldMs(`election ${clusterId}`, electionState !== 'CLOSED'),
        elections: trends.count(`elections ${clusterId}`, one(MEMBER_COUNTERS.ELECTION_COUNT)),
        termId: one(MEMBER_COUNTERS.LEADERSHIP_TERM_ID),
        commit: trends.reading(`commit ${clusterId}`, commitPosition),
        appendPosition,
        uncommittedMs: trends.heldMs(
          `uncommitted ${clusterId}`,
          (appendPosition ?? 0) > commitPosition,
          commitPosition,
        ),
        problems: all(MEMBER_COUNTERS.PROBLEMS)
          .filter(({ value }) => value > 0)
          .map(({ label }) => problemInLabel(label)),
        snapshotCount: one(MEMBER_COUNTERS.SNAPSHOT_COUNT),
        sessions: all(MEMBER_COUNTERS.CLUSTER_SESSION).map(({ value, label }) => ({
          id: value,
          description: label.replace(/^cluster-session:|- clusterId=.*/g, '').trim(),
        })),
        consumers: readConsumers(sample),
      };
    });
}

function readConsumers({ table }: Sample): ConsumerState[] {
  const values = new Map(table.of(SERVICE_METRIC).map(({ label, value }) => [label, value]));
  return [...values].flatMap(([label, lagMessages]) => {
    const [, labels, topic = '', name = ''] = LAG_LABEL.exec(label) ?? [];
    const lagMs = (values.get(`consumer_lag_seconds${labels}`) ?? 0) / 1e6;
    const deadLetterCount = values.get(`consumer_dead_letters${labels}`) ?? null;
    return labels === undefined ? [] : { topic, name, lagMessages, lagMs, deadLetterCount };
  });
}

/** Without the mark file, the default name of the module's client tells it. */
function memberIdOf({ marks, clients }: Sample, clusterId: number, clientId: number): number | null {
  const named = /^consensus-module.*\D(\d{1,9})$/.exec(clientOf(clients, clientId).name)?.[1];
  return (
    marks.find(({ member }) => member?.clusterId === clusterId)?.member?.memberId ??
    (named === undefined ? null : Number(named))
  );
}

/** The position of the recording of the log that the module publishes or reads. */
function appendPositionOf({ table }: Sample, { publications, images }: Streams, clientId: number): number | null {
  const own = [
    ...publications.filter(({ client }) => client.id === clientId),
    ...images.filter(({ subscribers }) => subscribers.some(({ client }) => client.id === clientId)),
  ];
  const sessionIds = new Set(own.map(({ sessionId }) => sessionId));
  const log = table
    .of(ARCHIVE_COUNTERS.RECORDING_POSITION)
    .find(
      (counter) =>
        sessionIds.has(counter.keyInt32(RECORDING_KEY.sessionId)) &&
        channelParameter(channelIn(counter.label), 'alias')?.startsWith('log'),
    );
  return log?.value ?? null;
}
