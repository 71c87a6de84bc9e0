// SPDX-License-Identifier: Apache-2.0
/** The rules that implement the table "Diagnose performance problems" in docs/guides/operating/driver.md. */
import { parseLargeDatagramsWarning } from '../channels/large-datagrams-warning.ts';
import { fatalErrorOf, groupByCause, headlineOf, loggedErrorCode } from './causes.ts';
import { diagnoseConsumer, groupIntoClusters, laggingFollowers, unreachableFollowers } from './clusters.ts';
import {
  type ArchiveState,
  type Diagnosis,
  type DriverState,
  type Finding,
  type MemberState,
  MIN_REPORTED_DURATION_MS,
  RECENT_EVENT_WINDOW_MS,
  SEVERITIES,
} from './driver-state.ts';
import type { FindingCode } from './finding-codes.ts';
import { backlogOf, bottleneckOf, buildFlows, type Flow, type FlowReader } from './flows.ts';
import {
  channelParameter,
  describeClient,
  describeDriver,
  describeMember,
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
      })),
    ),
    ...drivers.flatMap((driver) =>
      [...diagnoseDriver(driver)].map((diagnosis) => ({ ...diagnosis, driverId: driver.id })),
    ),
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

function* diagnoseDriver(driver: DriverState): Generator<Diagnosis> {
  if (driver.status === 'unreadable') {
    yield {
      code: 'UNREADABLE',
      severity: 'warning',
      text: `Cannot read ${describeDriver(driver)}: ${driver.problem}`,
      advice: 'Check that the directory exists, and that this user has permission to read it.',
    };
  } else if (driver.hasExitedWithApplication) {
    yield {
      code: 'APPLICATION_EXITED',
      severity: 'warning',
      text: `Process ${driver.pid} has exited without closing its embedded driver.`,
      advice: 'If the application crashed, restart it. After Ctrl-C, no action is needed.',
    };
  } else if (driver.status === 'stopped') {
    const downTexts = driver.members.map(
      (member) => `${describeMember(member)} of cluster ${member.clusterId} is down. `,
    );
    const fatal = fatalErrorOf(driver);
    const reason = fatal === undefined ? '' : ` The ${fatal.source} logged: ${headlineOf(fatal)}`;
    const isPlanned = driver.hasShutDown && fatal === undefined;
    yield {
      code: 'DRIVER_STOPPED',
      reportedCode: fatal && loggedErrorCode(fatal),
      severity: 'critical',
      text: `${downTexts.join('')}The driver in process ${driver.pid} ${isPlanned ? 'was shut down' : 'has exited or is hung'}.${reason}`,
      advice: isPlanned
        ? 'Start it again, or delete its directory if you no longer need it.'
        : "Read the driver's error log. If the process exited, restart it.",
    };
  } else {
    // Skip the archive problems if the driver has a cluster member, because the member already reports them.
    for (const problem of driver.members.length === 0 ? driver.archiveProblems : []) {
      yield {
        code: 'ARCHIVE_STOPPED',
        severity: 'critical',
        text: `The ${problem}.`,
        advice:
          "If the archive's process exited, restart it and extend the recordings to resume them. Otherwise check its disk.",
      };
    }
    yield* driver.archives.flatMap(diagnoseArchive);
    for (const member of driver.members) {
      yield* Array.from(diagnoseMember(member), (diagnosis) => ({ ...diagnosis, clusterId: member.clusterId }));
    }
    yield* diagnoseRunningDriver(driver);
  }
}

function* diagnoseRunningDriver(driver: DriverState): Generator<Diagnosis> {
  const { counters, agents, errors, freeBytes } = driver;
  for (const [code, { text, advice }] of Object.entries(PROBLEM_COUNTERS)) {
    const count = counters[code]?.recent ?? 0;
    if (count > 0) {
      yield { code: code as FindingCode, severity: 'warning', text: text(count, driver), advice };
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
    if (parseLargeDatagramsWarning(error.text) !== undefined) {
      continue; // this warning is reported with its stream instead
    }
    const reportedCode = loggedErrorCode(error);
    const text = `The ${error.source} logged: ${headlineOf(error)}${reportedCode ? ` [${reportedCode}]` : ''}`;
    yield { code: 'ERROR_LOGGED', severity: 'warning', text, advice: error.advice, reportedCode };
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

function diagnoseArchive({ id, freeBytes, written }: ArchiveState): Diagnosis[] {
  if (freeBytes === null || freeBytes >= Math.max(LOW_DISK_BYTES, (written.rate * DISK_FULL_SOON_MS) / 1000)) {
    return [];
  }
  const forecast =
    written.rate > 0 ? ` At this rate it will be full in ${formatDuration((1000 * freeBytes) / written.rate)}.` : '';
  const text = `The disk of archive ${id} has ${formatBytes(freeBytes)} free.${forecast}`;
  return [{ code: 'DISK_LOW', severity: 'warning', text, advice: 'Add disk space, or purge unneeded recordings.' }];
}

function* diagnoseMember(member: MemberState): Generator<Diagnosis> {
  const subject = `${describeMember(member)} of cluster ${member.clusterId}`;
  for (const problem of member.problems) {
    const reportedCode = /\[(\w+)\]$/.exec(problem)?.[1];
    yield {
      code: 'NOT_READY',
      severity: reportedCode === 'WAITING' ? 'warning' : 'critical',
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
      severity: 'warning',
      text: `The leader of cluster ${member.clusterId} has had no contact with member ${memberId} for ${formatDuration(lastContactMs)}.`,
      advice: 'Start that member, or check the network. Do not take another member down in the meantime.',
    };
  }
  for (const { memberId, lagBytes } of laggingFollowers(member)) {
    yield {
      code: 'MEMBER_BEHIND',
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
    yield { code: 'COMMIT_STALLED', severity: 'critical', text, advice };
  }
}

// Diagnoses problems of one stream.

/**
 * If a stalled subscriber's backlog is below this length, the finding is a notice and not a warning. Applications often
 * leave a few replies unread until they need them.
 */
const SMALL_BACKLOG_BYTES = 16 * 1024;
/** With fewer NAKs, the finding is a notice and not a warning, because any network loses an occasional packet. */
const MIN_NAKS_FOR_WARNING = 10;
const SLOW_SUBSCRIBER_ADVICE =
  'Make the subscriber read faster. If missing messages is acceptable, subscribe with tether=false.';
const STALLED_SUBSCRIBER_ADVICE =
  'Check that the subscriber is still polling. If missing messages is acceptable, subscribe with tether=false. If the subscriber is polling, a publisher may not have committed a buffer claim (tryClaim): the driver skips the claim after aeron.publication.unblock.timeout.';

function* diagnoseFlow(flow: Flow, drivers: readonly DriverState[]): Generator<Diagnosis> {
  const dropDiagnosis = diagnoseDroppedDatagrams(flow, drivers);
  if (dropDiagnosis !== undefined) {
    yield dropDiagnosis; // all other findings for this stream would be symptoms of the drops
    return;
  }
  const { publication, source } = flow;
  const isBackPressured = (publication?.backPressuredMs ?? 0) >= MIN_REPORTED_DURATION_MS;
  const bottleneck = isBackPressured ? bottleneckOf(flow) : undefined;
  if (isBackPressured) {
    yield bottleneck === undefined
      ? { ...blockedByFlowControl(flow), ...destinationAsCulprit(flow) }
      : { ...blockedBySubscriber(flow, bottleneck), ...processAsCulprit(bottleneck) };
  }
  for (const reader of flow.readers.filter((each) => each !== bottleneck)) {
    const { stalledMs, backlogBytes, windowFullMs, isTethered } = reader.subscriber;
    if (windowFullMs >= MIN_REPORTED_DURATION_MS && isTethered) {
      yield { ...diagnoseWindowFull(flow, reader), ...processAsCulprit(reader) };
    } else if (stalledMs >= MIN_REPORTED_DURATION_MS) {
      yield {
        code: 'SUBSCRIBER_STALLED',
        severity: backlogBytes < SMALL_BACKLOG_BYTES ? 'notice' : 'warning',
        text: `${subscriberText(flow, reader)} has not read for ${formatDuration(stalledMs)}, with ${formatBytes(backlogBytes)} waiting.`,
        advice: STALLED_SUBSCRIBER_ADVICE,
        ...processAsCulprit(reader),
      };
    }
  }
  const existsOnlyToHoldSocket = source.channel.includes('accepts-paths=true');
  if (publication !== undefined && publication.unconnectedMs >= MIN_REPORTED_DURATION_MS && !existsOnlyToHoldSocket) {
    yield {
      code: 'NOT_CONNECTED',
      severity: 'notice',
      text: `The publisher of stream ${source.streamId} in ${describeClient(publication.client)} has no subscriber.`,
      advice: `Check that the subscriber of ${source.channel} is running. If it is, compare channel and stream id on both sides, and over UDP check the firewall.`,
    };
  }
  yield* diagnoseLoss(flow);
}

/**
 * Diagnoses a network path that drops large datagrams, from a warning in the error log of the sending or the receiving
 * driver. The warning counts only while the stream still requests lost data, because the path may have been repaired
 * after the warning was logged.
 */
function diagnoseDroppedDatagrams({ source, images }: Flow, drivers: readonly DriverState[]): Diagnosis | undefined {
  const isAwaitingLostData = images.length === 0 ? source.naks.rate > 0 : images.some(({ gapMs }) => gapMs > 0);
  const warning = (isAwaitingLostData ? drivers : [])
    .flatMap(({ errors }) => errors.filter(({ ageMs }) => ageMs < RECENT_EVENT_WINDOW_MS))
    .map(({ text }) => parseLargeDatagramsWarning(text))
    .find((diagnosis) => diagnosis?.streamId === source.streamId && diagnosis.sessionId === source.sessionId);
  return (
    warning && {
      code: 'LARGE_DATAGRAMS_DROPPED',
      severity: 'critical',
      text: `Stream ${source.streamId} is stalled, because the network seems to drop its large datagrams. Small datagrams arrive.`,
      advice: `Add the publication again with mtu=${warning.mtuLength} in its channel. Or fix the network path: a tunnel or a firewall is the usual cause.`,
    }
  );
}

function blockedBySubscriber(flow: Flow, reader: FlowReader): Diagnosis {
  const { stalledMs } = reader.subscriber;
  const subject = subscriberText(flow, reader);
  if (stalledMs >= MIN_REPORTED_DURATION_MS && isPublisherBlocked(flow)) {
    return {
      code: 'SUBSCRIBER_BLOCKING',
      severity: 'critical',
      text: `${subject} has not read for ${formatDuration(stalledMs)} and is blocking its publisher.`,
      advice: STALLED_SUBSCRIBER_ADVICE,
    };
  }
  return {
    code: 'SUBSCRIBER_SLOW',
    severity: 'warning',
    text: `${subject} ${describeReadProgress(reader)} and is slowing its publisher down.`,
    advice: SLOW_SUBSCRIBER_ADVICE,
  };
}

/**
 * Reports a subscriber whose backlog fills the receiver window. This rule uses only the receiving driver's state, and
 * so can't tell whether the publisher is blocked: that depends on the sender's flow control.
 */
function diagnoseWindowFull(flow: Flow, reader: FlowReader): Diagnosis {
  const { backlogBytes, stalledMs } = reader.subscriber;
  const unobservedNote = flow.publication === undefined ? "The publisher's driver is not visible to this tool. " : '';
  return {
    code: 'RECEIVER_WINDOW_FULL',
    severity: 'warning',
    text: `${subscriberText(flow, reader)} ${describeReadProgress(reader)}, and its ${formatBytes(backlogBytes)} of unread data fill the receiver window.`,
    advice: `${unobservedNote}The sender waits for this subscriber. However, a multicast or multi-destination sender with fc=max may not wait, and the subscriber may then lose data. ${stalledMs >= MIN_REPORTED_DURATION_MS ? 'Check that the subscriber is still polling.' : SLOW_SUBSCRIBER_ADVICE}`,
  };
}

function describeReadProgress({ subscriber: { stalledMs, consumed } }: FlowReader): string {
  return stalledMs > 0 ? `has not read for ${formatDuration(stalledMs)}` : `reads ${formatBytes(consumed.rate)}/s`;
}

function isPublisherBlocked({ publication }: Flow): boolean {
  return (publication?.blockedMs ?? 0) >= MIN_REPORTED_DURATION_MS;
}

function blockedByFlowControl(flow: Flow): Diagnosis {
  const { streamId } = flow.source;
  const rate = flow.publication?.sender?.sent.rate ?? 0;
  const locationText =
    flow.images.length === 0
      ? 'The receiving driver is not visible to this tool. The usual cause is a subscriber on that driver that does not keep up'
      : 'The subscribers that this tool can see keep up, but a subscriber on another driver may not';
  const advice = `${locationText}: run aeron-stat --explain there.`;
  if (rate === 0 && isPublisherBlocked(flow)) {
    return {
      code: 'SENDER_BLOCKED',
      severity: 'critical',
      text: `Stream ${streamId} is not being sent, and its publisher is blocked with ${formatBytes(backlogOf(flow))} waiting.`,
      advice:
        flow.source.naks.rate > 0
          ? 'Its receivers keep requesting lost data. Check that the mtu of the channel fits the network.'
          : advice,
    };
  }
  return {
    code: 'SENDER_LIMITED',
    severity: 'warning',
    text: `Stream ${streamId} is sent at ${formatBytes(rate)}/s, which is slower than its publisher offers messages.`,
    advice: `${advice} Raise rcv-wnd and so-rcvbuf only if all subscribers keep up and the drivers have spare CPU.`,
  };
}

function* diagnoseLoss({ source, images }: Flow): Generator<Diagnosis> {
  const gapMs = images.reduce((longest, image) => Math.max(longest, image.gapMs), 0);
  const lostBytes = images.reduce((sum, image) => sum + image.lostBytes.recent, 0);
  const naks = images.reduce((most, image) => Math.max(most, image.naks.recent), source.naks.recent);
  if (gapMs >= MIN_REPORTED_DURATION_MS) {
    yield {
      code: 'GAP_OPEN',
      severity: 'critical',
      text: `Stream ${source.streamId} has waited ${formatDuration(gapMs)} for lost data to be retransmitted.`,
      advice: 'Check that NAKs reach the sender, and that the mtu of the channel fits the network.',
    };
  } else if (naks > 0 || lostBytes > 0) {
    const amount =
      lostBytes > 0
        ? `${formatBytes(lostBytes)} went missing in transit`
        : `its receivers sent ${formatCount(naks, 'NAK')}`;
    yield {
      code: 'LOSS',
      severity: naks > 0 && naks < MIN_NAKS_FOR_WARNING ? 'notice' : 'warning',
      text: `Stream ${source.streamId} is losing packets: ${amount}.`,
      advice:
        'Retransmitted messages arrive late. The usual cause is a full socket buffer. Raise so-rcvbuf, or use a smaller receiver window (rcv-wnd).',
    };
  }
}

function processAsCulprit({ driver, subscriber: { client } }: FlowReader): Pick<Diagnosis, 'culprit'> {
  return {
    culprit: client.pid === null ? `process ${driver.id}/${client.id}` : `process ${driver.machine}:${client.pid}`,
  };
}

function destinationAsCulprit({ driver, source: { channel } }: Flow): Pick<Diagnosis, 'culprit'> {
  const endpoint = channelParameter(channel, 'endpoint');
  return endpoint === undefined ? {} : { culprit: `address ${driver.id}/${endpoint}` };
}

function subscriberText({ source }: Flow, { driver, subscriber }: FlowReader): string {
  const locationText = driver.machine === '' ? '' : ` on ${driver.machine}`;
  return `The subscriber of stream ${source.streamId} in ${describeClient(subscriber.client)}${locationText}`;
}
