// SPDX-License-Identifier: Apache-2.0
/** Lists symptoms under their root cause. See docs/internals/recovery.md#root-cause-reporting. */
import { type Cluster, groupBy, hasQuorum, isRetired, isUp } from './clusters.ts';
import {
  type DriverState,
  type Finding,
  type LoggedError,
  RECENT_EVENT_WINDOW_MS,
  SEVERITIES,
  worstSeverityOf,
} from './driver-state.ts';
import type { FindingCode } from './finding-codes.ts';
import type { Flow } from './flows.ts';
import { formatCount } from './format.ts';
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
const SECURITY_KEY_ERROR_CODES = [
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
const STOPPED_PEER_SYMPTOMS: readonly FindingCode[] = [
  'SENDER_BLOCKED',
  'SENDER_LIMITED',
  'NOT_CONNECTED',
  'GAP_OPEN',
  'LOSS',
];

const ARCHIVE_OUTAGE = /^ARCHIVE_STOPPED (?!.*was shut down\.$)/;
const SERVICE_FILE_CORRUPT = /a service file is (still )?corrupt/;

/**
 * Root causes other than cluster incidents. Each is paired with the symptoms that it explains on the same driver. The
 * patterns match a finding's code followed by its text. An earlier cause can explain a later one.
 */
const SINGLE_DRIVER_CAUSES: readonly (readonly [cause: RegExp, symptom: RegExp])[] = [
  [ARCHIVE_OUTAGE, /^(ARCHIVE_STOPPED|STREAM_NOT_RECORDED|CLIENT_TIMEOUTS|SUBSCRIBER_\w+ .*\(archive)/],
  [ARCHIVE_OUTAGE, /^ERROR_LOGGED The archive logged: .*(lost its media driver connection|\[CLOSED\]$)/],
  [/^STREAM_NOT_RECORDED/, /^STREAM_NOT_RECORDED/],
  [/^DISK_LOW/, /^ERROR_LOGGED The archive logged: .*(ENOSPC|disk is almost full)/],
  [/the directory with ALL files of a service is missing/, SERVICE_FILE_CORRUPT],
  [/a service file is still corrupt/, SERVICE_FILE_CORRUPT],
];

const INGRESS_STREAM_ID = 101;
const MAX_HEADLINE_LENGTH = 400;
const ERROR_CLASS_PREFIX_PATTERN = /^([\w.]*(Error|Exception|Event)( \[\w+\])?: )+((FATAL|ERROR|WARN) - )?/;

export function headlineOf({ text }: LoggedError): string {
  return text.slice(0, MAX_HEADLINE_LENGTH).split('\n')[0]?.replace(ERROR_CLASS_PREFIX_PATTERN, '') ?? '';
}

export function loggedErrorCode({ text }: LoggedError): string | undefined {
  return /^[\w.]+ \[(\w+)\]: /.exec(text)?.[1];
}

/** Finds the error that stopped a server that uses this driver. Ignores those that caused an in-process restart. */
export function fatalErrorOf({ errors }: DriverState): LoggedError | undefined {
  return errors.find(({ text }) => /^[^\n]*: FATAL - /.test(text) && !text.includes('[CLUSTER_RESTART]'));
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
    recentErrors.filter((error) => loggedErrorCode(error) === code).map((error) => `${headlineOf(error)} [${code}]`),
  ).slice(0, 1);
}

/** Returns the root causes of cluster incidents with their symptoms, followed by all other findings in order. */
export function groupByCause(
  findings: readonly Finding[],
  clusters: readonly Cluster[],
  flows: readonly Flow[],
): Finding[] {
  const internalFlowKeys = new Set(flows.filter((flow) => streamPurposeOf(flow) !== undefined).map(({ key }) => key));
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
  const ungrouped = new Set(groupUnderStoppedPeers(findings, flowsByKey));
  const incidents = clusters.flatMap((cluster) => {
    const nodesOf = ({ driverId }: Finding) => cluster.nodes.filter(({ driver }) => driver.id === driverId);
    // The stop of a member that the cluster no longer needs is no incident.
    const related = [...ungrouped]
      .filter(({ code, severity }) => !isStop(code) || severity !== 'notice')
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
  const others = SINGLE_DRIVER_CAUSES.reduce(groupWithinDriver, [...ungrouped]);
  return [...incidents, ...groupByCulprit(deduplicateErrors(others))].map((cause) =>
    withSeverityOfSymptoms(cause, internalFlowKeys),
  );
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

/** Moves the findings of each stream whose other end has stopped under the finding of that driver. */
function groupUnderStoppedPeers(
  findings: readonly Finding[],
  flowsByKey: ReadonlyMap<string | undefined, Flow>,
): Finding[] {
  const peerIdOf = ({ code, flowKey }: Finding): string | undefined =>
    STOPPED_PEER_SYMPTOMS.includes(code) ? flowsByKey.get(flowKey)?.stoppedPeer?.id : undefined;
  return findings
    .filter((finding) => peerIdOf(finding) === undefined)
    .map((cause) =>
      cause.code === 'DRIVER_STOPPED' || cause.code === 'APPLICATION_EXITED'
        ? mergeSymptoms(
            cause,
            findings.filter((each) => peerIdOf(each) === cause.driverId),
          )
        : cause,
    );
}

/** Merges the findings that blame the same process or address. The most severe one represents them. */
function groupByCulprit(findings: readonly Finding[]): Finding[] {
  return [...groupBy(findings, (finding) => finding.culprit ?? finding).values()].map((group) => {
    const [worst, ...others] = group.sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
    const otherCount = new Set(group.map(({ flowKey }) => flowKey)).size - 1;
    const note = ` The same ${worst.culprit?.split(' ')[0]} holds up ${formatCount(otherCount, 'other stream')}.`;
    return mergeSymptoms({ ...worst, text: otherCount === 0 ? worst.text : worst.text + note }, others);
  });
}

/** Moves the findings that match `symptom` under the first finding of their driver that matches `cause`. */
function groupWithinDriver(
  findings: readonly Finding[],
  [cause, symptom]: (typeof SINGLE_DRIVER_CAUSES)[number],
): Finding[] {
  const matching = (pattern: RegExp) => findings.filter(({ code, text }) => pattern.test(`${code} ${text}`));
  const [causes, symptoms] = [matching(cause), matching(symptom)];
  const causeOf = (finding: Finding): Finding =>
    (symptoms.includes(finding) && causes.find(({ driverId }) => driverId === finding.driverId)) || finding;
  return findings
    .filter((finding) => causeOf(finding) === finding)
    .map((root) =>
      mergeSymptoms(
        root,
        symptoms.filter((each) => each !== root && causeOf(each) === root),
      ),
    );
}

function findingKind({ code, reportedCode }: Finding): string {
  return code === 'MEMBER_DISK_FULL' ? 'STORAGE_SPACE' : isStop(code) ? 'DRIVER_STOPPED' : (reportedCode ?? code);
}

function isStop(code: FindingCode): boolean {
  return code === 'DRIVER_STOPPED' || code === 'MEMBER_STOPPED';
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
  if (!isStop(cause.code) || stopped.length < 2) {
    return cause;
  }
  const { symptoms = [], ...original } = cause;
  const ids = stopped.map(({ member }) => member.memberId ?? '?').sort();
  const [fatal] = stopped.flatMap(({ driver }) => fatalErrorOf(driver) ?? []);
  const reason = fatal === undefined ? '' : ` One of them logged: ${headlineOf(fatal)}`;
  const text = `Members ${ids.join(', ')} of cluster ${stopped[0]?.member.clusterId} are down.${reason}`;
  const advice = 'Read their logs, and start them again. If you no longer need the cluster, delete their directories.';
  return { ...cause, text, advice, symptoms: [original, ...symptoms] };
}

/** Distinguishes an outage from the loss of one follower, which has the same cause. */
function withLostQuorum(cause: Finding, cluster: Cluster): Finding {
  if (!isStop(cause.code) || hasQuorum(cluster)) {
    return cause;
  }
  const leaderText = cluster.referenceMember === undefined ? 'leader' : 'quorum';
  const note = cluster.nodes.some(isUp)
    ? `The remaining members have no ${leaderText}.`
    : 'No running member is visible.';
  return { ...cause, text: `${cause.text} ${note}` };
}

/** Merges logged errors whose messages differ only in their numbers, and the failed sends of all drivers. */
function deduplicateErrors(findings: readonly Finding[]): Finding[] {
  const keyOf = (finding: Finding): unknown => {
    if (finding.code === 'ERROR_LOGGED') {
      return finding.text.replace(/\d+/g, '');
    }
    return finding.code === 'SHORT_SENDS' ? finding.code : finding;
  };
  return [...groupBy(findings, keyOf).values()].map(([first, ...others]) => mergeSymptoms(first, others));
}
