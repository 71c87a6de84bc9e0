// SPDX-License-Identifier: Apache-2.0
/** The rules that implement the table "Diagnose performance problems" in docs/guides/operating/driver.md. */
import { groupByCause, NO_SPACE_CODES } from './causes.ts';
import {
  type Cluster,
  diagnoseConsumer,
  groupIntoClusters,
  isDispensable,
  isUp,
  laggingFollowers,
  unreachableFollowers,
} from './clusters.ts';
import { diagnoseStoppedDriver, diagnoseStoppedServers } from './diagnose-stops.ts';
import { diagnoseFlow, diagnoseSubjects } from './diagnose-streams.ts';
import {
  type ArchiveState,
  type Diagnosis,
  type DriverState,
  type Finding,
  type MemberState,
  MIN_REPORTED_DURATION_MS,
  RECENT_EVENT_WINDOW_MS,
  SEVERITIES,
  UNKNOWN_GAP,
} from './driver-state.ts';
import { headlineOf, originOf, problemCodeOf } from './error-record.ts';
import type { FindingCode } from './finding-codes.ts';
import { buildFlows, type Flow } from './flows.ts';
import {
  describeClient,
  describeDriver,
  describeGaps,
  describeMember,
  describeStreams,
  formatBytes,
  formatCount,
  formatDuration,
} from './format.ts';

/**
 * Diagnoses the drivers and returns the root causes with their symptoms, most urgent first. Within one severity the
 * order is cluster incidents, consumers, streams, drivers. Packet loss comes last, because it only delays messages.
 */
export function explain(drivers: readonly DriverState[], flows: readonly Flow[] = buildFlows(drivers)): Finding[] {
  const clusters = groupIntoClusters(drivers);
  const findings = [
    ...clusters.flatMap(({ key, referenceMember: reference }) =>
      (reference?.member.consumers ?? [])
        .toSorted((a, b) => b.overdueMs - a.overdueMs)
        .flatMap((consumer) => [...diagnoseConsumer(consumer, key)])
        .map((diagnosis) => ({ ...diagnosis, driverId: reference?.driver.id ?? '' })),
    ),
    ...flows.flatMap((flow) =>
      [...diagnoseFlow(flow, drivers)].map((diagnosis) => ({
        ...diagnosis,
        driverId: flow.driver.id,
        flowKey: flow.key,
        streamId: flow.source.streamId,
      })),
    ),
    ...drivers.flatMap((driver) =>
      [...diagnoseDriver(driver, clusters)].map((diagnosis) => ({ ...diagnosis, driverId: driver.id })),
    ),
    ...drivers.filter(({ status }) => status === 'running').flatMap((driver) => diagnoseSubjects(driver, flows)),
  ];
  const rankOf = ({ code, reportedCode = '', severity }: Finding): number =>
    3 * SEVERITIES.indexOf(severity) +
    Number(code === 'LOSS' || code === 'SHORT_SENDS') -
    Number(DIVERGENCE_CODES.includes(reportedCode));
  return groupByCause(findings, clusters, flows).sort((a, b) => rankOf(a) - rankOf(b));
}

// Diagnoses problems of a driver, or of an archive or a cluster member that uses it.

/** Less free shared memory causes a warning. It is the log size of one IPC publication at the default term length. */
const LOW_MEMORY_BYTES = 3 * 64 * 1024 ** 2;
const LOW_DISK_BYTES = 1024 ** 3;
const DISK_FULL_SOON_MS = 600_000;
const LONG_ELECTION_MS = 30_000;

/**
 * These errors are listed first within their severity, because a diverged member keeps serving clients unless a
 * majority disagrees with its state.
 */
const DIVERGENCE_CODES = ['CLUSTER_DIVERGED', 'CLUSTER_VERSIONS_DIVERGED'];

/** The advice for each problem code of a member. The recovery guide has the details. */
const MEMBER_ADVICE: Readonly<Record<string, string>> = {
  WAITING: 'If this persists, check what the component is waiting for.',
  WAITING_FOR_MEMBERS: 'Start the members in memberIds, and check the network in both directions.',
  QUORUM_UNREACHABLE:
    "Start the members in unreachableIds. If they are running, check this member's network in both directions.",
  CLUSTER_PEER_REJECTED:
    'Find the member whose settings or data volume differ from those of the other members. Fix it, and restart it.',
  ADDRESS_MISCONFIGURED: 'Fix the member list or /etc/hosts, and restart the member.',
  STORAGE_SPACE: 'Add disk space. Keep the other members running.',
  REPAIR_NEEDED: "The member repairs itself if it can reach the other members' archives. Keep them running.",
};

/** The system counters whose growth indicates a problem. Each counter's name is also the code of its finding. */
const PROBLEM_COUNTERS: Partial<
  Record<FindingCode, { readonly text: (count: number, driver: DriverState) => string; readonly advice: string }>
> = {
  SHORT_SENDS: {
    text: (count) => `Sockets failed to send ${formatCount(count, 'datagram')}.`,
    advice:
      'Check that the receiving drivers are running and reachable. If they are, raise so-sndbuf and net.core.wmem_max.',
  },
  CLIENT_TIMEOUTS: {
    text: (count, { timedOutClients }) =>
      `The driver removed ${formatCount(count, 'client')} that exited or sent no heartbeat${timedOutClients.length > 0 ? ': ' : ''}${timedOutClients.map(describeClient).join(', ')}.`,
    advice:
      'If the application is still running, it may be blocking its event loop or pausing for garbage collection, or the machine may be swapping. Split long work into short steps.',
  },
  LOSS_GAP_FILLS: {
    text: (count) => `Unreliable streams skipped ${formatCount(count, 'gap')} of lost data.`,
    advice: 'Subscribers never receive this data. Raise so-rcvbuf, or remove reliable=false.',
  },
  UNBLOCKED_PUBLICATIONS: {
    text: (count) => `The driver skipped ${formatCount(count, 'unfinished message')}.`,
    advice: 'A publisher died while writing, or did not commit or abort a buffer claim (tryClaim).',
  },
  INVALID_PACKETS: {
    text: (count) => `The driver received ${formatCount(count, 'invalid packet')}.`,
    advice: "Find the process that sends something other than Aeron frames to the driver's ports.",
  },
};

function* diagnoseDriver(driver: DriverState, clusters: readonly Cluster[]): Generator<Diagnosis> {
  if (driver.status === 'unreadable') {
    yield {
      code: 'UNREADABLE',
      severity: 'warning',
      text: `Cannot read ${describeDriver(driver)}: ${driver.problem}`,
      advice: 'Check that the directory exists, and that this user has permission to read it.',
    };
  } else if (driver.status === 'stopped') {
    yield diagnoseStoppedDriver(driver, clusters);
  } else {
    yield* diagnoseStoppedServers(driver, clusters);
    for (const archive of driver.archives.filter(({ stop }) => stop === null)) {
      yield* [...diagnoseDisk(archive), ...diagnoseGaps(archive, driver)].map((each) => ({
        ...each,
        archiveId: archive.id,
      }));
    }
    for (const member of driver.members.filter((each) => isUp({ driver, member: each }))) {
      const fields = { clusterId: member.clusterId, memberIds: [member.memberId] };
      yield* Array.from(diagnoseMember(member, isDispensable(member, clusters)), (each) => ({ ...fields, ...each }));
    }
    yield* diagnoseRunningDriver(driver);
  }
}

function* diagnoseRunningDriver(driver: DriverState): Generator<Diagnosis> {
  const { counters, agents, errors, freeBytes, pid, startMs, timeMs } = driver;
  if (driver.hasRestartedAfterCrash && timeMs - startMs < RECENT_EVENT_WINDOW_MS) {
    yield {
      code: 'DRIVER_RESTARTED',
      severity: 'warning',
      text: `The driver restarted in process ${pid}, after the previous one had crashed or was killed.`,
      advice: 'Check that its clients have reconnected. Messages that they had not read are lost.',
    };
  }
  for (const [code, { text, advice }] of Object.entries(PROBLEM_COUNTERS)) {
    const count = counters[code]?.recent ?? 0;
    if (count > 0) {
      // The failed sends of all drivers are one problem.
      const culprit = code === 'SHORT_SENDS' ? code : `${code} ${driver.id}`;
      yield { code: code as FindingCode, severity: 'warning', text: text(count, driver), advice, culprit };
    }
  }
  for (const { name, slowCycles, maxCycleNs } of agents.filter((agent) => agent.slowCycles.recent > 0)) {
    yield {
      code: 'SLOW_CYCLE',
      severity: maxCycleNs >= 1e9 ? 'warning' : 'notice',
      text: `The ${name} had ${formatCount(slowCycles.recent, 'slow duty cycle')}. Its longest duty cycle so far took ${formatDuration(maxCycleNs / 1e6)}.`,
      advice:
        'This causes latency spikes. Run fewer busy-spinning threads on this machine, or give this thread a dedicated CPU core.',
    };
  }
  for (const error of errors.filter(({ ageMs }) => ageMs < RECENT_EVENT_WINDOW_MS)) {
    const { codes, fields, source, advice } = error;
    if (codes[0] === 'LARGE_DATAGRAMS_DROPPED' && 'streamId' in fields) {
      continue; // this warning is reported with its stream instead
    }
    // A full disk is the cause, whatever has failed because of it.
    const reportedCode = (source === 'archive' && codes.find((code) => NO_SPACE_CODES.includes(code))) || codes[0];
    const text = `The ${source} logged: ${headlineOf(error)}${reportedCode ? ` [${reportedCode}]` : ''}`;
    const [component, culprit] = [source.split(' ')[0], `${source} ${originOf(error)}`];
    yield { code: 'ERROR_LOGGED', severity: 'warning', text, advice, reportedCode, component, culprit };
  }
  if (freeBytes !== null && freeBytes < LOW_MEMORY_BYTES) {
    yield {
      code: 'MEMORY_LOW',
      severity: 'warning',
      text: `The driver's directory has only ${formatBytes(freeBytes)} free.`,
      advice:
        'Publishers crash if the directory fills up. Close unused publications, reduce their term length, or enlarge /dev/shm.',
    };
  }
}

function diagnoseDisk({ id, freeBytes, fullInMs }: ArchiveState): Diagnosis[] {
  if (freeBytes === null || (freeBytes >= LOW_DISK_BYTES && (fullInMs ?? Infinity) >= DISK_FULL_SOON_MS)) {
    return [];
  }
  const forecast = fullInMs === null ? '' : ` At this rate it will be full in ${formatDuration(fullInMs)}.`;
  const text = `The disk of archive ${id} has ${formatBytes(freeBytes)} free.${forecast}`;
  return [{ code: 'DISK_LOW', severity: 'warning', text, advice: 'Add disk space, or purge unneeded recordings.' }];
}

function diagnoseGaps({ id, recordings, startMs }: ArchiveState, { timeMs, members }: DriverState): Diagnosis[] {
  const isRecent = (atMs: number | null): boolean => timeMs - (atMs ?? 0) < RECENT_EVENT_WINDOW_MS;
  const resumed = recordings.filter((each) => each.skippedBytes > 0 && isRecent(each.startMs));
  // A publisher that ended during the outage leaves no later recording. A member recovers its recordings itself.
  const hasRestarted = members.length === 0 && isRecent(startMs) && timeMs - startMs >= MIN_REPORTED_DURATION_MS;
  const cutOff = recordings.filter((it) => hasRestarted && it.isInterrupted && (it.stopMs ?? Infinity) <= startMs);
  const all = [...resumed, ...cutOff.map((each) => ({ ...each, skippedBytes: UNKNOWN_GAP }))];
  const text = `Archive ${id} has a gap of ${describeGaps(all)} in its recordings of ${describeStreams(all)}.`;
  const advice = "If the archive was not restarted, it fell behind. Check its disk, or raise the stream's term-length.";
  return all.length === 0 ? [] : [{ code: 'RECORDINGS_HAVE_GAP', severity: 'warning', text, advice }];
}

/** @param isSpare whether the cluster works without this member, so that no user's work fails because of it. */
function* diagnoseMember(member: MemberState, isSpare: boolean): Generator<Diagnosis> {
  const subject = `${describeMember(member)} of cluster ${member.clusterId}`;
  for (const problem of member.problems) {
    const reportedCode = problemCodeOf(problem);
    yield {
      code: 'NOT_READY',
      severity: reportedCode === 'WAITING' || isSpare ? 'warning' : 'critical',
      text: `${subject} is not ready, because ${problem}.`,
      advice:
        (reportedCode !== undefined && Object.hasOwn(MEMBER_ADVICE, reportedCode) && MEMBER_ADVICE[reportedCode]) ||
        "Read the member's log output, and follow the recovery guide. Keep the other members running.",
      reportedCode,
    };
  }
  if (member.isDiskLow) {
    yield {
      code: 'MEMBER_DISK_FULL',
      severity: 'critical',
      text: `${subject} has less free disk space than aeron.cluster.storage.reserve.bytes.`,
      advice: 'Add disk space, or delete data in the cluster. Keep the other members running.',
    };
  }
  for (const { memberId, lastContactMs } of unreachableFollowers(member)) {
    yield {
      code: 'MEMBER_UNREACHABLE',
      memberIds: [memberId],
      severity: 'warning',
      text: `The leader of cluster ${member.clusterId} has had no contact with member ${memberId} for ${formatDuration(lastContactMs)}.`,
      advice: 'Start that member, or check the network. Do not take another member down in the meantime.',
    };
  }
  for (const { memberId, lagBytes } of laggingFollowers(member)) {
    yield {
      code: 'MEMBER_BEHIND',
      memberIds: [memberId],
      severity: 'warning',
      text: `Member ${memberId} of cluster ${member.clusterId} is ${formatBytes(lagBytes ?? 0)} behind the leader.`,
      advice: "Check that member's disk, CPU and network. Do not take another member down until it has caught up.",
    };
  }
  const advice = 'A majority of the members must be running and able to reach each other.';
  if (member.electionState !== 'CLOSED') {
    const electionText =
      member.electionMs === 0
        ? 'is in an election'
        : `has been in an election for at least ${formatDuration(member.electionMs)}`;
    const severity = member.electionMs >= LONG_ELECTION_MS ? 'critical' : 'warning';
    yield { code: 'ELECTION', severity, text: `${subject} ${electionText}, in state ${member.electionState}.`, advice };
  } else if (member.uncommittedMs >= MIN_REPORTED_DURATION_MS) {
    const text = `${subject} has new log entries, but has committed none for ${formatDuration(member.uncommittedMs)}.`;
    yield { code: 'COMMIT_STALLED', severity: isSpare ? 'warning' : 'critical', text, advice };
  }
}
