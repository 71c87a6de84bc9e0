// SPDX-License-Identifier: Apache-2.0
/**
 * Diagnoses drivers, archives and members that have stopped. A crash is critical, unless a quorum makes up for it. A
 * planned stop is as severe as its effect on the work that depended on the component.
 */
import { fatalErrorOf } from './causes.ts';
import { type Cluster, clusterOf, hasQuorum, isRetired, isUp } from './clusters.ts';
import {
  type ArchiveState,
  type Diagnosis,
  type DriverState,
  type MemberState,
  type Severity,
  worstSeverityOf,
} from './driver-state.ts';
import { headlineOf } from './error-record.ts';
import { describeClient, describeMember, describeStreams, formatCount, retirementAdviceOf } from './format.ts';
import { ARCHIVE_REQUEST_STREAM_ID } from './stream-purpose.ts';

const MAX_NAMED_CLIENTS = 3;

export function diagnoseStoppedDriver(driver: DriverState, clusters: readonly Cluster[]): Diagnosis {
  const { members, pid, strandedClients } = driver;
  if (driver.hasExitedWithApplication) {
    return {
      code: 'APPLICATION_EXITED',
      severity: 'warning',
      text: `Process ${pid} has exited without closing its embedded driver.`,
      advice: 'If the application crashed, restart it. After Ctrl-C, no action is needed.',
    };
  }
  const fatal = fatalErrorOf(driver);
  const isPlanned = driver.hasShutDown && fatal === undefined;
  const effects = [
    ...members.map((member) => ({ severity: severityOfDownMember(member, clusters) })),
    ...(strandedClients.length > 0 || (members.length === 0 && !isPlanned) ? [{ severity: 'critical' } as const] : []),
  ];
  const severity = worstSeverityOf(effects) ?? 'notice';
  const clientsText =
    strandedClients.length > MAX_NAMED_CLIENTS
      ? formatCount(strandedClients.length, 'client')
      : strandedClients.map(describeClient).join(', ');
  const sentences = [
    ...members.map(downText),
    `The driver in process ${pid} ${isPlanned ? 'was shut down' : 'has exited or is hung'}.`,
    fatal === undefined ? [] : `The ${fatal.source} logged: ${headlineOf(fatal)}`,
    isPlanned && clientsText !== '' ? `It was still used by ${clientsText}.` : [],
  ];
  return {
    code: 'DRIVER_STOPPED',
    reportedCode: fatal?.codes[0],
    severity,
    text: sentences.flat().join(' '),
    advice: adviceOf(isPlanned, members, severity, [driver]),
    ...(members[0] && { clusterId: members[0].clusterId, memberIds: [members[0].memberId] }),
  };
}

/** Diagnoses the archives and members that have stopped while their driver runs. */
export function* diagnoseStoppedServers(driver: DriverState, clusters: readonly Cluster[]): Generator<Diagnosis> {
  for (const member of driver.members.filter((each) => !isUp({ driver, member: each }))) {
    const fatal = fatalErrorOf(driver);
    const severity = severityOfDownMember(member, clusters);
    yield {
      code: 'MEMBER_STOPPED',
      reportedCode: fatal?.codes[0],
      severity,
      text: downText(member) + (fatal === undefined ? '' : ` The ${fatal.source} logged: ${headlineOf(fatal)}`),
      advice: adviceOf(fatal === undefined, [member], severity),
      clusterId: member.clusterId,
      memberIds: [member.memberId],
    };
  }
  // A member reports the problems of its archive itself.
  if (driver.members.length === 0) {
    for (const problem of driver.archiveProblems) {
      yield {
        code: 'ARCHIVE_STOPPED',
        severity: 'critical',
        text: `The ${problem}.`,
        advice:
          "If the archive's process exited, restart it and extend the recordings to resume them. Otherwise check its disk.",
      };
    }
    yield* driver.archives
      .filter(({ stop }) => stop === 'shut down')
      .map((each) => diagnoseShutDownArchive(each, driver));
  }
}

function diagnoseShutDownArchive({ id, recordings, startMs }: ArchiveState, driver: DriverState): Diagnosis {
  const streamIdsOf = (all: ArchiveState['recordings']) => new Set(all.map(({ streamId }) => streamId));
  const active = driver.archives.flatMap((archive) => archive.recordings.filter(({ recorded }) => recorded !== null));
  // A Java archive does not store which recordings its shutdown has interrupted.
  const cutOff = recordings.filter(({ isInterrupted, stopMs }) => isInterrupted !== false && (stopMs ?? 0) >= startMs);
  const [recordedIds, activeIds] = [streamIdsOf(cutOff), streamIdsOf(active)];
  const unrecorded = [...driver.publications, ...driver.images].filter(
    ({ streamId }) => recordedIds.has(streamId) && !activeIds.has(streamId),
  );
  const waiting = driver.publications.find(
    ({ streamId, sender, subscribers }) =>
      streamId === ARCHIVE_REQUEST_STREAM_ID && sender === null && subscribers.length === 0,
  );
  const stop = { code: 'ARCHIVE_STOPPED', archiveId: id, advice: 'Start it again.' } as const;
  const text = `Archive ${id} was shut down`;
  if (unrecorded.length > 0) {
    return { ...stop, severity: 'critical', text: `${text}, so nothing records ${describeStreams(unrecorded)}.` };
  }
  if (waiting !== undefined) {
    return { ...stop, severity: 'warning', text: `${text}, and ${describeClient(waiting.client)} waits for it.` };
  }
  return { ...stop, severity: 'notice', text: `${text}.`, advice: 'Start it again when you need it.' };
}

/** Without a member, a cluster has less redundancy. Without a quorum, it serves nobody. */
function severityOfDownMember(member: MemberState, clusters: readonly Cluster[]): Severity {
  const cluster = clusterOf(member, clusters);
  if (cluster === undefined || !hasQuorum(cluster)) {
    return 'critical';
  }
  return isRetired(member, cluster) ? 'notice' : 'warning';
}

function adviceOf(
  isPlanned: boolean,
  members: readonly MemberState[],
  severity: Severity,
  drivers: readonly DriverState[] = [],
): string {
  const retirement = retirementAdviceOf(members, drivers);
  const restart = isPlanned ? 'Start it again' : 'Read its error log. If the process exited, restart it';
  return members.length > 0 && severity !== 'notice'
    ? `${restart}. Keep the other members running.${severity === 'critical' ? ` ${retirement}` : ''}`
    : `${restart}. ${retirement}`;
}

function downText(member: MemberState): string {
  return `${describeMember(member)} of cluster ${member.clusterId} is down.`;
}
