// SPDX-License-Identifier: Apache-2.0
/** Lists symptoms under their root cause. See docs/internals/recovery.md#root-cause-reporting. */
import { type Cluster, hasQuorum, isRetired, isUp } from './clusters.ts';
import {
  bySeverity,
  type DriverState,
  type Finding,
  type LoggedError,
  RECENT_EVENT_WINDOW_MS,
  worstSeverityOf,
} from './driver-state.ts';
import { headlineOf } from './error-record.ts';
import type { FindingCode } from './finding-codes.ts';
import type { Flow } from './flows.ts';
import { formatCount, retirementAdviceOf } from './format.ts';
import { streamPurposeOf } from './stream-purpose.ts';

/** The findings that indicate a cluster incident. */
const INCIDENT_INDICATORS: readonly FindingCode[] = [
  'NOT_READY',
  'MEMBER_DISK_FULL',
  'DRIVER_STOPPED',
  'MEMBER_STOPPED',
  'MEMBER_UNREACHABLE',
  'COMMIT_STALLED',
  'ELECTION',
];

/** The problem codes that a member reports when it can't reach other members. */
const UNREACHABLE_CODES = ['WAITING_FOR_MEMBERS', 'QUORUM_UNREACHABLE'];

/**
 * The incident findings that may be only symptoms: of a finding that is not in this list, or of an earlier entry. Every
 * incident finding that is not in this list is a root cause. If there is no root cause, the first symptom found in this
 * order is used as the cause.
 */
const POSSIBLE_SYMPTOMS = [
  ...UNREACHABLE_CODES,
  'LOG_STALLED',
  'NO_LEADER',
  'WAITING',
  'MEMBER_UNREACHABLE',
  'COMMIT_STALLED',
  'ELECTION',
];

/**
 * Faults that are not root causes if the same member has a more specific fault. NOT_READY stands for any problem that
 * has no code, such as a hung thread.
 */
const GENERIC_FAULTS = ['REPAIR_NEEDED', 'NOT_READY'];

/** The errors of a driver that explain why members can't reach each other. The most specific comes first. */
export const SECURITY_KEY_ERROR_CODES = [
  'SECURITY_UNKNOWN_KEY',
  'SECURITY_REJECTED',
  'SECURITY_MISDIRECTED',
  'SECURITY_ENCRYPTED_PEER',
  'SECURITY_PLAINTEXT_PEER',
  'SECURITY_KEY_MISMATCH',
];

/** The findings that a cluster incident causes in its members' drivers, in addition to stalled cluster streams. */
const INCIDENT_SIDE_EFFECTS: readonly FindingCode[] = [
  'ERROR_LOGGED',
  'CLIENT_TIMEOUTS',
  'DRIVER_RESTARTED',
  'SHORT_SENDS',
  'SLOW_CYCLE',
  'MEMBER_BEHIND',
];

/** The findings of a stream whose other end is on a driver that has stopped. */
const isStoppedPeerSymptom = is('SENDER_BLOCKED', 'SENDER_LIMITED', 'NOT_CONNECTED', 'GAP_OPEN', 'LOSS');

export const NO_SPACE_CODES = ['ENOSPC', 'STORAGE_SPACE', 'StorageSpaceException'];

type Test = (finding: Finding) => boolean;

function is(...codes: FindingCode[]): Test {
  return ({ code }) => codes.includes(code);
}

function logged(component: string, ...codes: string[]): Test {
  return (each) => each.component === component && codes.includes(each.reportedCode ?? '');
}

const isStop = is('DRIVER_STOPPED', 'MEMBER_STOPPED');
const isArchiveOutage: Test = ({ code, severity }) => code === 'ARCHIVE_STOPPED' && severity !== 'notice';
const isCorruptServiceFile = logged('service', 'FILE_CORRUPT', 'FILE_ACCESS');

/**
 * Root causes other than cluster incidents. Each is followed by the symptoms that it explains on the same driver. An
 * earlier cause can explain a later one.
 */
const SINGLE_DRIVER_CAUSES: readonly (readonly [cause: Test, symptom: Test])[] = [
  [isArchiveOutage, is('ARCHIVE_STOPPED', 'STREAM_NOT_RECORDED', 'CLIENT_TIMEOUTS')],
  [isArchiveOutage, ({ component, subscriber }) => component === 'archive' && subscriber !== undefined],
  [isArchiveOutage, logged('archive', 'TERMINATED', 'CLOSED')],
  [is('STREAM_NOT_RECORDED'), is('STREAM_NOT_RECORDED')],
  [is('DISK_LOW'), logged('archive', ...NO_SPACE_CODES)],
  [logged('cluster', 'FILE_ACCESS'), isCorruptServiceFile],
  [logged('service', 'FILE_ACCESS'), isCorruptServiceFile],
];

const INGRESS_STREAM_ID = 101;

/** Finds the error that stopped a server that uses this driver. Ignores those that caused an in-process restart. */
export function fatalErrorOf({ errors }: DriverState): LoggedError | undefined {
  return errors.find(({ isFatal, codes }) => isFatal && !codes.includes('CLUSTER_RESTART'));
}

/**
 * Looks in the driver's error log for a security key error that explains why a member can't reach the others.
 *
 * @param problem the member's reasons for not being ready.
 * @param errors reads the driver's error log.
 * @returns at most one error, formatted like a member's problem.
 */
export function findKeyProblem(problem: string, errors: () => readonly LoggedError[]): string[] {
  const recentErrors = UNREACHABLE_CODES.some((code) => problem.includes(`[${code}]`))
    ? errors().filter(({ ageMs }) => ageMs < RECENT_EVENT_WINDOW_MS)
    : [];
  return SECURITY_KEY_ERROR_CODES.flatMap((code) =>
    recentErrors.filter((error) => error.codes[0] === code).map((error) => `${headlineOf(error)} [${code}]`),
  ).slice(0, 1);
}

/** Returns the root causes of cluster incidents with their symptoms, followed by all other findings in order. */
export function groupByCause(
  findings: readonly Finding[],
  clusters: readonly Cluster[],
  flows: readonly Flow[],
): Finding[] {
  // The ingress of a member that is down has no reader that would show its purpose.
  const isInternal = (flow: Flow) =>
    streamPurposeOf(flow) ?? (flow.source.streamId === INGRESS_STREAM_ID && flow.stoppedPeer?.members[0]);
  const internalFlowKeys = new Set(flows.filter(isInternal).map(({ key }) => key));
  // An exception in the application's service is not a symptom of an incident.
  const isRelatedToIncident = ({ code, flowKey, reportedCode }: Finding): boolean =>
    flowKey === undefined
      ? INCIDENT_INDICATORS.includes(code) ||
        (INCIDENT_SIDE_EFFECTS.includes(code) && reportedCode !== 'CLUSTER_SERVICE')
      : internalFlowKeys.has(flowKey);
  // A cluster's client can't send to a member that is down.
  const clientDriverIds = flows
    .filter(({ source }) => source.streamId === INGRESS_STREAM_ID)
    .map(({ driver }) => driver.id);
  const flowsByKey = new Map<string | undefined, Flow>(flows.map((flow) => [flow.key, flow]));
  const isClientSymptom = ({ code, driverId, flowKey }: Finding, { nodes }: Cluster): boolean => {
    const flow = flowsByKey.get(flowKey);
    if (flow === undefined) {
      return code === 'SHORT_SENDS' && clientDriverIds.some((id) => id === driverId);
    }
    return (
      flow.source.streamId === INGRESS_STREAM_ID &&
      flow.readers.every(
        (reader) => internalFlowKeys.has(flow.key) && nodes.some(({ driver }) => driver === reader.driver),
      )
    );
  };
  const peerIdOf = ({ flowKey }: Finding) => flowsByKey.get(flowKey)?.stoppedPeer?.id;
  const isStoppedPeer = is('DRIVER_STOPPED', 'APPLICATION_EXITED');
  const ungrouped = new Set(groupUnder(findings, [isStoppedPeer, isStoppedPeerSymptom], peerIdOf));
  const incidents = clusters.flatMap((cluster) => {
    const nodesOf = ({ driverId }: Finding) => cluster.nodes.filter(({ driver }) => driver.id === driverId);
    // The stop of a member that the cluster no longer needs is no incident.
    const related = [...ungrouped]
      .filter((finding) => !isStop(finding) || finding.severity !== 'notice')
      .filter(
        (finding) =>
          isClientSymptom(finding, cluster) ||
          nodesOf(finding).some(({ member }) =>
            finding.code === 'DISK_LOW'
              ? member.isDiskLow
              : isRelatedToIncident(finding) && (finding.clusterId ?? member.clusterId) === member.clusterId,
          ),
      );
    const causes = findRootCauses(related);
    for (const finding of causes.length > 0 ? related : []) {
      ungrouped.delete(finding);
    }
    return withSymptoms(causes, related).map((cause) => withLostQuorum(withAllStoppedMembers(cause, cluster), cluster));
  });
  const others = SINGLE_DRIVER_CAUSES.reduce((all, rule) => groupUnder(all, rule), [...ungrouped]);
  return [...incidents, ...groupByCulprit(others)].map((cause) => withSeverityOfSymptoms(cause, internalFlowKeys));
}

/**
 * No symptom is more severe than its cause, so a summary of the causes hides nothing. A symptom raises the severity of
 * its cause, unless it is about a server's internal stream. Such a stream to a member that is down stalls without harm.
 */
function withSeverityOfSymptoms(cause: Finding, internalFlowKeys: ReadonlySet<string | undefined>): Finding {
  if (cause.symptoms === undefined) {
    return cause;
  }
  const harms = cause.symptoms.filter(({ flowKey }) => !internalFlowKeys.has(flowKey));
  const severity = worstSeverityOf([cause, ...harms]) ?? cause.severity;
  const symptoms = cause.symptoms.map((each) =>
    worstSeverityOf([each, { severity }]) === severity ? each : { ...each, severity },
  );
  return { ...cause, severity, symptoms };
}

/** Merges the findings that have the same culprit. The most severe one represents them. */
function groupByCulprit(findings: readonly Finding[]): Finding[] {
  return [...Map.groupBy(findings, (finding) => finding.culprit ?? finding).values()].map((group) => {
    const [worst, ...others] = group.sort(bySeverity) as [Finding, ...Finding[]];
    const otherCount = new Set(group.map(({ flowKey }) => flowKey)).size - 1;
    const note = ` The same ${worst.culprit?.split(' ')[0]} holds up ${formatCount(otherCount, 'other stream')}.`;
    return mergeSymptoms({ ...worst, text: otherCount === 0 ? worst.text : worst.text + note }, others);
  });
}

/** Moves each finding that matches `symptom` under the first one that matches `cause` on the driver to blame. */
function groupUnder(
  findings: readonly Finding[],
  [cause, symptom]: (typeof SINGLE_DRIVER_CAUSES)[number],
  blamedIdOf = ({ driverId }: Finding): string | undefined => driverId,
): Finding[] {
  const [causes, symptoms] = [findings.filter(cause), findings.filter(symptom)];
  const causeOf = (finding: Finding): Finding =>
    (symptoms.includes(finding) && causes.find(({ driverId }) => driverId === blamedIdOf(finding))) || finding;
  return findings
    .filter((finding) => causeOf(finding) === finding)
    .map((root) =>
      mergeSymptoms(
        root,
        symptoms.filter((each) => each !== root && causeOf(each) === root),
      ),
    );
}

function findingKind(finding: Finding): string {
  const { code, reportedCode = code } = finding;
  return code === 'MEMBER_DISK_FULL' ? 'STORAGE_SPACE' : isStop(finding) ? 'DRIVER_STOPPED' : reportedCode;
}

/** Returns one finding for each distinct root cause, or an empty list if the cluster has no incident. */
function findRootCauses(related: readonly Finding[]): Finding[] {
  const indicators = INCIDENT_INDICATORS.flatMap((code) => related.filter((finding) => finding.code === code));
  const firstOfKinds = (kinds: readonly string[], candidates: readonly Finding[]): Finding[] =>
    kinds.flatMap((kind) => candidates.filter((finding) => findingKind(finding) === kind)).slice(0, 1);
  const faults = indicators.filter((indicator) => !POSSIBLE_SYMPTOMS.includes(findingKind(indicator)));
  const hasMoreSpecificFault = (fault: Finding): boolean =>
    GENERIC_FAULTS.includes(findingKind(fault)) &&
    faults.some((other) => other.driverId === fault.driverId && !GENERIC_FAULTS.includes(findingKind(other)));
  const causes = faults.filter((fault) => !hasMoreSpecificFault(fault));
  if (causes.length > 0) {
    return [...new Set(causes.map(findingKind))].flatMap((kind) => firstOfKinds([kind], causes));
  }
  const isUnreachable = firstOfKinds([...UNREACHABLE_CODES, 'MEMBER_UNREACHABLE'], indicators).length > 0;
  const loggedCauses = isUnreachable
    ? firstOfKinds([...SECURITY_KEY_ERROR_CODES, 'CLUSTER_PEER_REJECTED'], related)
    : [];
  return loggedCauses.length > 0 ? loggedCauses : firstOfKinds(POSSIBLE_SYMPTOMS, indicators);
}

/** Assigns each symptom to a cause of the same kind, or else to one on the same driver, or else to the first one. */
function withSymptoms(causes: readonly Finding[], related: readonly Finding[]): Finding[] {
  const causeOf = (symptom: Finding): Finding | undefined =>
    causes.find((cause) => findingKind(cause) === findingKind(symptom)) ??
    causes.find(({ driverId }) => driverId === symptom.driverId) ??
    causes[0];
  const rankOf = ({ code }: Finding): number =>
    INCIDENT_INDICATORS.includes(code) ? INCIDENT_INDICATORS.indexOf(code) : INCIDENT_INDICATORS.length;
  const all = related.filter((finding) => !causes.includes(finding)).sort((a, b) => rankOf(a) - rankOf(b));
  return causes.map((cause) =>
    mergeSymptoms(
      cause,
      all.filter((symptom) => causeOf(symptom) === cause),
    ),
  );
}

function mergeSymptoms(cause: Finding, symptoms: readonly Finding[]): Finding {
  const all = [
    ...(cause.symptoms ?? []),
    ...symptoms.flatMap(({ symptoms: nested = [], ...each }) => [each, ...nested]),
  ];
  const distinct = new Map(all.map((each) => [`${each.driverId} ${each.flowKey} ${each.text}`, each]));
  return symptoms.length === 0 ? cause : { ...cause, symptoms: [...distinct.values()] };
}

/** If several members are down, rewrites the finding of one to name all of them. */
function withAllStoppedMembers(cause: Finding, cluster: Cluster): Finding {
  const stopped = cluster.nodes.filter((node) => !isUp(node) && !isRetired(node.member, cluster));
  if (!isStop(cause) || stopped.length < 2) {
    return cause;
  }
  const { symptoms = [], ...original } = cause;
  const [members, drivers] = [stopped.map(({ member }) => member), stopped.map(({ driver }) => driver)];
  const memberIds = members.map(({ memberId }) => memberId).sort();
  const ids = memberIds.map((id) => id ?? '?');
  const [fatal] = drivers.flatMap((driver) => fatalErrorOf(driver) ?? []);
  const shutdown = drivers.every(({ hasShutDown }) => hasShutDown) ? ' They were shut down.' : '';
  const reason = fatal === undefined ? shutdown : ` One of them logged: ${headlineOf(fatal)}`;
  const text = `Members ${ids.join(', ')} of cluster ${stopped[0]?.member.clusterId} are down.${reason}`;
  const advice = `Read their logs, and start them again. ${retirementAdviceOf(members, drivers)}`;
  return { ...cause, memberIds, text, advice, symptoms: [original, ...symptoms] };
}

/** Distinguishes an outage from the loss of one follower, which has the same cause. */
function withLostQuorum(cause: Finding, cluster: Cluster): Finding {
  if (!isStop(cause) || hasQuorum(cluster)) {
    return cause;
  }
  const leaderText = cluster.referenceMember === undefined ? 'leader' : 'quorum';
  const note = cluster.nodes.some(isUp)
    ? `The remaining members have no ${leaderText}.`
    : 'No running member is visible.';
  return { ...cause, text: `${cause.text} ${note}` };
}
