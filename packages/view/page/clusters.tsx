// SPDX-License-Identifier: Apache-2.0
/** The clusters tab: members, their timeline, and sessions. */
import {
  type Cluster,
  clusterText,
  type DriverState,
  describeClient,
  describeDriver,
  describeMember,
  formatBytes,
  isRetired,
  laggingFollowers,
  type MemberState,
  type SessionState,
  unreachableFollowers,
} from '@aeron/driver/internal-findings';
import { useContext } from 'preact/hooks';
import { PHASES, type Phase, phaseOf, type TimelineSpan } from '../src/snapshot/snapshot.ts';
import {
  Card,
  Empty,
  formatByteSize,
  formatChannel,
  formatClockTime,
  formatRate,
  Info,
  percent,
  Table,
  useTruncatedList,
} from './parts.tsx';
import { Plot } from './plot.tsx';
import { TimeAxis, type ViewModel } from './view-model.ts';

const PHASE_COLORS: Readonly<Record<Phase, string>> = {
  leader: 'good',
  follower: 'accent',
  election: 'warning',
  down: 'critical',
};

export function Clusters({ model }: { model: ViewModel }) {
  const [clusters, more] = useTruncatedList(model.clusters, 8);
  return (
    <>
      {clusters.length === 0 && (
        <Empty title="No cluster is running">
          A cluster runs replicas of a service, which survive the loss of a machine.
        </Empty>
      )}
      {clusters.map((cluster) => (
        <ClusterCard key={cluster.key} model={model} cluster={cluster} />
      ))}
      {more}
    </>
  );
}

function ClusterCard({ model, cluster }: { model: ViewModel; cluster: Cluster }) {
  const spans = model.timeline.filter(({ clusterKey }) => clusterKey === cluster.key);
  const nodes = cluster.nodes
    .map(({ driver, member }) => ({ driver, member, phase: phaseOf(driver, member) }))
    .sort((a, b) => (a.member.memberId ?? 0) - (b.member.memberId ?? 0));
  const leader = nodes
    .filter(({ phase }) => phase === 'leader')
    .sort((a, b) => b.member.termId - a.member.termId)[0]?.member;
  const downIds = nodes.flatMap(({ member, phase }) =>
    phase === 'down' && !isRetired(member, cluster) ? member.memberId : [],
  );
  const unreachableIds = (leader ? unreachableFollowers(leader) : []).map(({ memberId }) => memberId);
  const degradation = leader && degradationOf(leader, new Set([...downIds, ...unreachableIds]).size);
  const idleText = nodes.some(({ phase }) => phase !== 'down')
    ? 'No leader visible to aeron-view'
    : 'No member is running';
  const noLeaderText = nodes.some(({ phase }) => phase === 'election') ? 'Electing a leader' : idleText;
  const severity = model.severityOf(({ clusterId, driverId }) =>
    nodes.some(({ driver, member }) => driver.id === driverId && member.clusterId === clusterId),
  );
  const problemTone = severity ?? 'idle';
  const tone = leader && !degradation ? 'good' : problemTone;
  const lines = Object.fromEntries(
    nodes.map(({ driver, member }) => [describeMember(member), `member ${driver.id}/${member.clusterId} commit`]),
  );
  return (
    <Card
      title={clusterText(cluster.key)}
      aside={
        <span class={`badge ${tone}`}>
          {leader
            ? `${describeMember(leader)} leads term ${leader.termId}${degradation ? `, but ${degradation}` : ''}`
            : noLeaderText}
        </span>
      }
    >
      <div class="columns">
        {nodes.map((node) => (
          <Member key={node.driver.id} {...node} leader={leader} problemTone={problemTone} />
        ))}
      </div>
      <Timeline spans={spans} />
      <div class="columns">
        <Plot model={model} title="Commit rate" lines={lines} format={formatRate} />
        <Sessions model={model} leader={leader} />
      </div>
    </Card>
  );
}

/** Names each client by the name that it sent, and by the process that reads its responses. */
function Sessions({ model: { flows, drivers }, leader }: { model: ViewModel; leader: MemberState | undefined }) {
  const leaderDriver = drivers.find(({ members }) => members.some((member) => member === leader));
  const egressOf = ({ egressId }: SessionState) =>
    flows.find(({ driver, source }) => driver === leaderDriver && source.id === egressId);
  const clientOf = (session: SessionState): string => {
    const name = /\bname=(.*?) version=/.exec(session.description)?.[1] ?? '';
    const client = egressOf(session)?.readers[0]?.subscriber.client;
    return client === undefined ? name || 'unknown' : describeClient({ ...client, name: name || client.name });
  };
  return (
    <Table
      title="Sessions of the leader"
      rows={leader?.sessions ?? []}
      columns={{
        Id: ({ id }) => id,
        Client: (session) => <span title={session.description}>{clientOf(session)}</span>,
        Address: (session) => {
          const egress = egressOf(session);
          return egress === undefined ? '–' : formatChannel(egress.source.channel);
        },
      }}
    />
  );
}

/** The reason why a cluster that has a leader is degraded, if any. */
function degradationOf(leader: MemberState, missingCount: number): string | undefined {
  if (leader.problems.length > 0) {
    return 'is not ready';
  }
  const [count, state] = missingCount > 0 ? [missingCount, 'missing'] : [laggingFollowers(leader).length, 'behind'];
  return count === 0 ? undefined : `${count} ${count === 1 ? 'member is' : 'members are'} ${state}`;
}

interface MemberProps {
  driver: DriverState;
  member: MemberState;
  phase: Phase;
  leader: MemberState | undefined;
  /** The colour of the cluster's worst finding. */
  problemTone: string;
}

/** How much committed log a member lacks. A Java leader does not report that, so commit positions are compared. */
function lagBytesOf({ memberId, commit }: MemberState, leader: MemberState): number {
  const reported = leader.followers.find((follower) => follower.memberId === memberId)?.lagBytes;
  return reported ?? Math.max(0, leader.commit.value - commit.value);
}

/** Why the leader is not content with a follower, if it is not. */
function troubleOf({ memberId }: MemberState, leader: MemberState): string | undefined {
  const isListed = (followers: MemberState['followers']) => followers.some((each) => each.memberId === memberId);
  if (isListed(unreachableFollowers(leader))) {
    return 'unreachable';
  }
  return isListed(laggingFollowers(leader)) ? 'behind' : undefined;
}

function Member({ driver, member, phase, leader, problemTone }: MemberProps) {
  const trouble = leader && phase === 'follower' ? troubleOf(member, leader) : undefined;
  const state = phase === 'election' ? member.electionState : member.moduleState;
  const hasProblem = phase !== 'down' && member.problems.length > 0;
  return (
    <article
      class={`member ${hasProblem || trouble || phase === 'down' || phase === 'election' ? problemTone : PHASE_COLORS[phase]}`}
      aria-label={describeMember(member)}
    >
      <header>
        <h3>{describeMember(member)}</h3>
        <span class="badge">{trouble ? `${phase}, ${trouble}` : phase}</span>
      </header>
      <Info
        info={{
          Lag: leader && member.termId >= 0 ? formatBytes(lagBytesOf(member, leader)) : '–',
          Term: member.termId < 0 ? '–' : member.termId,
          Appended: formatByteSize(member.appendPosition),
          Committed: member.termId < 0 ? '–' : formatBytes(member.commit.value),
          State: phase === 'down' ? '–' : state.toLowerCase().replaceAll('_', ' '),
          Elections: member.elections.value,
          'Snapshots since start': member.snapshotCount,
        }}
      />
      {hasProblem && <p>Not ready, because {member.problems.join('; ')}.</p>}
      <small title={describeDriver(driver)}>
        Driver in process {driver.pid} {driver.machine && `on ${driver.machine}`}
      </small>
    </article>
  );
}

function Timeline({ spans }: { spans: readonly TimelineSpan[] }) {
  const [fromMs, toMs] = useContext(TimeAxis).range;
  const visible = spans.filter((span) => span.toMs >= fromMs && span.fromMs <= toMs);
  const shareOf = (durationMs: number): string => percent(durationMs / (toMs - fromMs));
  return (
    <div class="timeline">
      <header>
        <h3>Roles and elections</h3>
        {PHASES.map((phase) => (
          <small key={phase} class={`key ${PHASE_COLORS[phase]}`}>
            {phase}
          </small>
        ))}
      </header>
      {[...new Set(visible.map(describeMember))].sort().map((name) => (
        <div key={name} class="lane">
          <span>{name}</span>
          <ol aria-label={`Timeline of ${name}`}>
            {visible
              .filter((span) => describeMember(span) === name)
              .map((span) => {
                const text =
                  span.phase === 'leader' || span.phase === 'follower'
                    ? `${span.phase}, term ${span.termId}`
                    : span.phase;
                return (
                  <li
                    key={span.fromMs}
                    class={PHASE_COLORS[span.phase]}
                    style={{ left: shareOf(span.fromMs - fromMs), right: shareOf(toMs - span.toMs) }}
                    title={`${text}, ${formatClockTime(span.fromMs)} to ${formatClockTime(span.toMs)}`}
                  >
                    <span>{text}</span>
                  </li>
                );
              })}
          </ol>
        </div>
      ))}
      <footer>
        {[0, 0.25, 0.5, 0.75, 1].map((share) => (
          <small key={share}>{formatClockTime(fromMs + share * (toMs - fromMs))}</small>
        ))}
      </footer>
    </div>
  );
}
