// SPDX-License-Identifier: Apache-2.0
/** The tab of clusters: members, their timeline, and sessions. */
import {
  clusterText,
  type DriverState,
  driverText,
  type MemberState,
  memberText,
  silentFollowersOf,
} from '@aeron/driver/internal-findings';
import { useContext } from 'preact/hooks';
import { downMemberIds, PHASES, type Phase, phaseOf, type Span } from '../src/snapshot/snapshot.ts';
import { Card, clockText, Empty, Info, percent, rateText, Table, useFirst } from './parts.tsx';
import { Plot } from './plot.tsx';
import { type Scene, TimeAxis } from './scene.ts';

const PHASE_TONES: Readonly<Record<Phase, string>> = {
  leader: 'good',
  follower: 'accent',
  election: 'warning',
  down: 'critical',
};

const keyOf = ({ clusterKey, clusterId }: Span): string => clusterKey ?? `${clusterId}`;

/**
 * Returns the keys of all clusters, including those that have gone. A new member briefly has no incarnation id, and so
 * a shorter key. That key must not show up as a separate cluster that has gone.
 */
export function clusterKeysOf({ clusters, timeline }: Scene): string[] {
  const present = clusters.map(({ key }) => key);
  const all = [...new Set([...present, ...timeline.map(keyOf)])];
  const hasGone = (key: string): boolean => !all.some((other) => other.startsWith(`${key}-`));
  return all.filter((key) => present.includes(key) || hasGone(key)).sort();
}

export function Clusters({ scene }: { scene: Scene }) {
  const [ids, more] = useFirst(clusterKeysOf(scene), 8);
  return (
    <>
      {ids.length === 0 && (
        <Empty title="No cluster is running">
          A cluster runs copies of a service, which survive the loss of a machine.
        </Empty>
      )}
      {ids.map((id) => (
        <Cluster key={id} scene={scene} id={id} />
      ))}
      {more}
    </>
  );
}

function Cluster({ scene, id }: { scene: Scene; id: string }) {
  const cluster = scene.clusters.find(({ key }) => key === id);
  const spans = scene.timeline.filter((span) => keyOf(span) === id);
  const nodes = (cluster?.nodes ?? [])
    .map(({ driver, member }) => ({ driver, member, phase: phaseOf(driver, member) }))
    .sort((a, b) => (a.member.memberId ?? 0) - (b.member.memberId ?? 0));
  const leader = nodes
    .filter(({ phase }) => phase === 'leader')
    .sort((a, b) => b.member.termId - a.member.termId)[0]?.member;
  const downIds = downMemberIds(cluster, spans);
  const goneIds = downIds.filter((memberId) => !nodes.some(({ member }) => member.memberId === memberId));
  const shortfall = leader && shortfallOf(leader, downIds);
  const without = nodes.some(({ phase }) => phase === 'election') ? 'Electing a leader' : 'No leader in this view';
  const lines = Object.fromEntries(
    nodes.map(({ driver, member }) => [memberText(member), `member ${driver.id}/${member.clusterId} commit`]),
  );
  return (
    <Card
      title={clusterText(id)}
      aside={
        <span class={`badge ${leader && !shortfall ? 'good' : 'warning'}`}>
          {leader
            ? `${memberText(leader)} leads term ${leader.termId}${shortfall ? `, but ${shortfall}` : ''}`
            : without}
        </span>
      }
    >
      <div class="columns">
        {nodes.map((node) => (
          <Member key={node.driver.id} {...node} />
        ))}
        {goneIds.map((memberId) => (
          <GoneMember key={memberId} memberId={memberId} spans={spans} />
        ))}
      </div>
      <Timeline spans={spans} />
      <div class="columns">
        {nodes.length > 0 && <Plot scene={scene} title="Commit rate" lines={lines} format={rateText} />}
        <Table
          title="Sessions of the leader"
          rows={leader?.sessions ?? []}
          columns={{
            Id: (session) => session.id,
            Client: ({ description }) => <code>{description || 'unknown to this leader'}</code>,
          }}
        />
      </div>
    </Card>
  );
}

/** What keeps a cluster with a leader from being healthy, if anything does. */
function shortfallOf(leader: MemberState, downIds: readonly number[]): string | undefined {
  const missingCount = new Set([...downIds, ...silentFollowersOf(leader).map(({ memberId }) => memberId)]).size;
  if (leader.problems.length > 0) {
    return 'is not ready';
  }
  return missingCount === 0 ? undefined : `${missingCount} ${missingCount === 1 ? 'member is' : 'members are'} missing`;
}

/** A member that no driver of this view shows. */
function GoneMember({ memberId, spans }: { memberId: number; spans: readonly Span[] }) {
  const last = spans.findLast((span) => span.memberId === memberId && span.phase !== 'down');
  return (
    <article class={`member ${PHASE_TONES.down}`} aria-label={memberText({ memberId })}>
      <header>
        <h3>{memberText({ memberId })}</h3>
        <span class="badge">down</span>
      </header>
      <p>
        It has stopped, or can't be reached.{' '}
        {last ? `It was last seen at ${clockText(last.toMs)}, as ${last.phase}.` : 'This view has not seen it run.'}
      </p>
    </article>
  );
}

function Member({ driver, member, phase }: { driver: DriverState; member: MemberState; phase: Phase }) {
  const state = phase === 'election' ? member.electionState : member.moduleState;
  const hasProblem = phase !== 'down' && member.problems.length > 0;
  return (
    <article class={`member ${hasProblem ? 'warning' : PHASE_TONES[phase]}`} aria-label={memberText(member)}>
      <header>
        <h3>{memberText(member)}</h3>
        <span class="badge">{phase}</span>
      </header>
      <Info
        info={{
          Term: member.termId,
          Appended: member.appendPosition ?? '–',
          Committed: member.commit.value,
          State: phase === 'down' ? '–' : state.toLowerCase().replaceAll('_', ' '),
          Elections: member.elections.value,
          'Snapshots since start': member.snapshotCount,
        }}
      />
      {hasProblem && <p>Not ready, because {member.problems.join('; ')}.</p>}
      <small title={driverText(driver)}>
        Driver in process {driver.pid} {driver.machine && `on ${driver.machine}`}
      </small>
    </article>
  );
}

function Timeline({ spans }: { spans: readonly Span[] }) {
  const [fromMs, toMs] = useContext(TimeAxis).range;
  const visible = spans.filter((span) => span.toMs >= fromMs && span.fromMs <= toMs);
  const shareOf = (durationMs: number): string => percent(durationMs / (toMs - fromMs));
  return (
    <div class="timeline">
      <header>
        <h3>Roles and elections</h3>
        {PHASES.map((phase) => (
          <small key={phase} class={`key ${PHASE_TONES[phase]}`}>
            {phase}
          </small>
        ))}
      </header>
      {[...new Set(visible.map(memberText))].sort().map((name) => (
        <div key={name} class="lane">
          <span>{name}</span>
          <ol aria-label={`Timeline of ${name}`}>
            {visible
              .filter((span) => memberText(span) === name)
              .map((span) => {
                const text =
                  span.phase === 'leader' || span.phase === 'follower'
                    ? `${span.phase}, term ${span.termId}`
                    : span.phase;
                return (
                  <li
                    key={span.fromMs}
                    class={PHASE_TONES[span.phase]}
                    style={{ left: shareOf(span.fromMs - fromMs), right: shareOf(toMs - span.toMs) }}
                    title={`${text}, ${clockText(span.fromMs)} to ${clockText(span.toMs)}`}
                  >
                    {text}
                  </li>
                );
              })}
          </ol>
        </div>
      ))}
      <footer>
        {[0, 0.25, 0.5, 0.75, 1].map((share) => (
          <small key={share}>{clockText(fromMs + share * (toMs - fromMs))}</small>
        ))}
      </footer>
    </div>
  );
}
