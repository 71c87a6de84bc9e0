// SPDX-License-Identifier: Apache-2.0

/** A driver's state at one moment, with the archives and cluster members that use it. It is serializable as JSON. */
import type { FindingCode } from './finding-codes.ts';

export interface MetricReading {
  readonly value: number;
  /** Growth per second since the previous sample. */
  readonly rate: number;
}

export interface CountReading extends MetricReading {
  /** How much the count has increased recently. It resets to 0 once the count has not changed for 30 s. */
  readonly recent: number;
}

export interface ClientState {
  readonly id: number;
  readonly name: string;
  /** The process id. Null for Java and C clients, which do not publish it. */
  readonly pid: number | null;
}

export interface SubscriberState {
  readonly id: number;
  readonly client: ClientState;
  readonly isTethered: boolean;
  readonly consumed: MetricReading;
  readonly backlogBytes: number;
  /** How long the subscriber has had data available without reading any. */
  readonly stalledMs: number;
  /** How long the subscriber's backlog has filled the receiver window. Always 0 for IPC subscribers and spies. */
  readonly windowFullMs: number;
}

/** The state common to publications and images. */
export interface StreamState {
  /** Registration id. */
  readonly id: number;
  readonly streamId: number;
  readonly sessionId: number;
  readonly channel: string;
  /** The position up to which the stream was published or, for an image, received without gaps. */
  readonly position: MetricReading;
  readonly naks: CountReading;
  /** The memory that the stream's log uses. Null if the driver does not report it, as with the Java and C drivers. */
  readonly memoryBytes: number | null;
  readonly subscribers: readonly SubscriberState[];
}

export interface PublicationState extends StreamState {
  readonly client: ClientState;
  readonly limit: number;
  /** The state of the driver's sender for this publication. Null for IPC. */
  readonly sender: { readonly sent: MetricReading; readonly limit: number; readonly backPressure: CountReading } | null;
  /** How long the publication has been back pressured, meaning that its window was full in every sample. */
  readonly backPressuredMs: number;
  /** How long the publisher has been at its publisher limit without advancing. */
  readonly blockedMs: number;
  readonly unconnectedMs: number;
  /** How long a publication that does not wait for its archive has had no active recording. */
  readonly unrecordedMs: number;
}

export interface ImageState extends StreamState {
  readonly highWaterMark: number;
  /** How long the image has been waiting for the same missing data. */
  readonly gapMs: number;
  readonly lostBytes: CountReading;
}

/** The counters of a subject publisher. */
export interface SubjectPublisherState {
  readonly id: number;
  readonly streamId: number;
  readonly channel: string;
  readonly client: ClientState;
  readonly subscribers: number;
  readonly subscriptions: number;
  readonly queuedBytes: number;
  readonly keptSubjects: number;
  readonly skippedMessages: CountReading;
  readonly droppedMessages: CountReading;
  readonly readers: readonly SubjectReaderState[];
}

/** The subscribers of a subject publisher that have one name. */
export interface SubjectReaderState {
  readonly name: string;
  readonly queuedBytes: number;
  /** How long messages have waited in the publisher without the subscriber catching up. */
  readonly behindMs: number;
  readonly droppedMessages: CountReading;
}

export interface AgentState {
  readonly name: string;
  readonly maxCycleNs: number;
  /** Duty cycles that exceeded the agent's threshold. */
  readonly slowCycles: CountReading;
}

/** What the rules may know about a logged error. */
export interface ErrorFacts {
  /** The code of the error and of each cause, or else its class, as with Java Aeron. Then an archive's `errorCode`. */
  readonly codes: readonly string[];
  readonly isFatal: boolean;
  readonly fields: Readonly<Record<string, number>>;
}

export interface LoggedError extends ErrorFacts {
  readonly source: string;
  readonly count: number;
  /** Time since the last occurrence. */
  readonly ageMs: number;
  readonly text: string;
  readonly advice: string;
}

export interface RecordingState {
  readonly id: number;
  readonly streamId: number;
  readonly channel: string;
  /** The recording's length. Null if the catalog could not be read. */
  readonly bytes: number | null;
  /** The recording's current position. Null once the recording has stopped. */
  readonly recorded: MetricReading | null;
  /** When the recording started, as epoch time. Null if the catalog could not be read. */
  readonly startMs: number | null;
  /** Null while the recording is active, and if a crash interrupted it. */
  readonly stopMs: number | null;
  /** The gap before the recording, as a replay reports it. `UNKNOWN_GAP` if its length is unknown. */
  readonly skippedBytes: number;
  /** Whether the archive stopped it before its stream ended, and its feed has no later one. Null for Java archives. */
  readonly isInterrupted: boolean | null;
}

export interface ArchiveState {
  readonly id: string;
  /** The archive's first id since the observation began. Unlike `id`, it survives a restart. */
  readonly firstId: string;
  /** When the archive started, as epoch time, or 0 if that is unknown. */
  readonly startMs: number;
  /** Null if the archive's mark file was not found. `freeBytes` and `recordedBytes` are then null too. */
  readonly directory: string | null;
  readonly freeBytes: number | null;
  readonly recordedBytes: number | null;
  readonly written: MetricReading;
  readonly read: MetricReading;
  readonly sessionCount: number;
  /** Whether one of the archive's threads has stopped sending heartbeats. */
  readonly isHung: boolean;
  /** How the archive stopped, if only its files are left. */
  readonly stop: 'shut down' | 'crashed' | null;
  /** When the disk will be full at the current rates. Null if nothing is recorded, or limits prevent it. */
  readonly fullInMs: number | null;
  /** The active recordings, followed by the stopped recordings, latest first. */
  readonly recordings: readonly RecordingState[];
  /** The number of stopped recordings that were left out of `recordings` to keep a response small. */
  readonly omittedCount: number;
  /** Whether the catalog was too long to read completely, so that the latest stopped recordings are missing. */
  readonly isCatalogTruncated: boolean;
  /** Ids of the publications that carry replays. */
  readonly replayIds: readonly number[];
}

export interface SessionState {
  readonly id: number;
  /** What the client said about itself. Empty if it connected to an earlier leader. */
  readonly description: string;
  /** The id of the publication that carries the responses, or 0 if there is none yet. */
  readonly egressId: number;
}

/** What a leader knows about another member. */
export interface FollowerState {
  readonly memberId: number;
  readonly lastContactMs: number;
  /** The committed log that the follower has not acknowledged. Null if the leader does not report it. */
  readonly lagBytes: number | null;
  /** How long the lag has exceeded what the cluster commits in a second. */
  readonly behindMs: number;
}

export interface MemberState {
  readonly clusterId: number;
  /** The same for all members of one cluster. Null for Java members, and until a new member has joined. */
  readonly incarnationId: string | null;
  readonly memberId: number | null;
  /** The cluster directory, if it is known. */
  readonly directory?: string | undefined;
  readonly role: string;
  /** `CLOSED` if the member has stopped, although its driver may still run. */
  readonly moduleState: string;
  /** The state of the member's election. `CLOSED` while no election is in progress. */
  readonly electionState: string;
  readonly electionMs: number;
  readonly elections: CountReading;
  readonly termId: number;
  readonly commit: MetricReading;
  /** The position up to which the member has appended to its log. Null while the member is not recording the log. */
  readonly appendPosition: number | null;
  /** How long the commit position has been stalled while appended entries were waiting to be committed. */
  readonly uncommittedMs: number;
  /** The reasons that the member reports for not being ready. */
  readonly problems: readonly string[];
  /** Whether the member has less free disk space than its storage reserve. Such a member may still be ready. */
  readonly isDiskLow: boolean;
  /** The other members. Only leaders report them, and Java members never do. */
  readonly followers: readonly FollowerState[];
  readonly snapshotCount: number;
  readonly sessions: readonly SessionState[];
  /** The consumers of the typed service's topics and events. Only those with the highest lag are included. */
  readonly consumers: readonly ConsumerState[];
  /** The largest topics. */
  readonly topics: readonly TopicState[];
}

export interface TopicState {
  readonly name: string;
  readonly published: MetricReading;
  readonly bytes: number;
}

export interface ConsumerState {
  readonly topic: string;
  readonly name: string;
  readonly lagMessages: number;
  readonly lagMs: number;
  /** How long a message has been waiting for delivery. Scheduled delays and retry backoffs do not count. */
  readonly overdueMs: number;
  /** How long the consumer has had pending messages without completing any. */
  readonly idleMs: number;
  readonly done: MetricReading;
  readonly instanceCount: number;
  readonly retryingCount: number;
  readonly delayedCount: number;
  /** The number of dead letters. Null unless this is a shared consumer. */
  readonly deadLetterCount: number | null;
}

export interface DriverState {
  /** An id that is unique among the drivers that are shown together. It reveals nothing about the machine. */
  readonly id: string;
  /** The name of the driver's machine. Empty for the local machine. */
  readonly machine: string;
  readonly directory: string;
  readonly status: 'running' | 'stopped' | 'unreadable';
  /** Why the driver's state is unreadable. */
  readonly problem: string;
  readonly pid: number;
  /** When the driver started, as epoch time, or 0 if that is unknown. A restarted driver reuses registration ids. */
  readonly startMs: number;
  /** When this state was sampled, as epoch time on the driver's machine. */
  readonly timeMs: number;
  /** Whether the previous driver in this directory was observed, and ended without a shutdown. */
  readonly hasRestartedAfterCrash: boolean;
  /** Whether the driver was embedded in an application that has exited, and served no other process and no server. */
  readonly hasExitedWithApplication: boolean;
  /** Whether the driver announced its shutdown. One that was killed or is hung did not. */
  readonly hasShutDown: boolean;
  /** The clients of a stopped driver that were still connected to it, and whose processes may still run. */
  readonly strandedClients: readonly ClientState[];
  /** The clients that the driver has recently removed after a timeout, as far as they can be identified. */
  readonly timedOutClients: readonly ClientState[];
  readonly version: string;
  /** The free space on the file system that holds the driver's directory. */
  readonly freeBytes: number | null;
  /** The system counters, keyed by their names in the table of system counters. */
  readonly counters: Readonly<Record<string, CountReading>>;
  readonly publications: readonly PublicationState[];
  readonly images: readonly ImageState[];
  readonly subjectPublishers: readonly SubjectPublisherState[];
  readonly paths: readonly PathState[];
  readonly agents: readonly AgentState[];
  readonly errors: readonly LoggedError[];
  readonly archives: readonly ArchiveState[];
  /** Describes each archive that crashed, and each archive thread that hangs. */
  readonly archiveProblems: readonly string[];
  readonly members: readonly MemberState[];
}

/** A remote host whose streams the sender holds back, or did a short time ago. */
export interface PathState {
  readonly host: string;
  /** In bytes per second. */
  readonly rate: number;
  readonly rttNs: number;
  readonly lossPercent: number;
  /** The value of the counter `path-limit`. */
  readonly limit: number;
}

/**
 * The severities, most urgent first. One rule assigns them: a finding is critical if some user's work is failing now,
 * a warning if work is at risk or has just failed, and otherwise a notice.
 */
export const SEVERITIES = ['critical', 'warning', 'notice'] as const;
export type Severity = (typeof SEVERITIES)[number];

export function bySeverity(a: Diagnosis, b: Diagnosis): number {
  return SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity);
}

/** The most urgent severity. It decides the banner, the colours of the tabs, and the exit code of `--explain`. */
export function worstSeverityOf(findings: readonly Pick<Diagnosis, 'severity'>[]): Severity | undefined {
  return SEVERITIES.find((each) => findings.some(({ severity }) => severity === each));
}

export const UNKNOWN_GAP = 1;

/** A condition is reported only after it has lasted this long. Shorter conditions occur in normal operation. */
export const MIN_REPORTED_DURATION_MS = 2000;
/** How long a one-off event, such as a logged error, is still reported after it happened. */
export const RECENT_EVENT_WINDOW_MS = 30_000;

/** A code with fields. Rules and scripts use only those, and `text` and `advice` are for people. */
export interface Diagnosis {
  /** A stable identifier of the problem, for scripts to match on. */
  readonly code: FindingCode;
  readonly severity: Severity;
  readonly text: string;
  readonly advice: string;
  /** The code of the underlying member problem or logged error, if any. */
  readonly reportedCode?: string | undefined;
  /** The kind of server that logged the error, or that is the subscriber. */
  readonly component?: string | undefined;
  /** The member's cluster id, if the finding is about members. Needed as several clusters can share a driver. */
  readonly clusterId?: number;
  readonly memberIds?: readonly (number | null)[];
  readonly archiveId?: string;
  readonly streamId?: number;
  /** The name of a subscriber that does not keep up. */
  readonly subscriber?: string;
  /** Identifies the process, address or error behind a finding. Findings with the same culprit are one problem. */
  readonly culprit?: string;
}

export interface Finding extends Diagnosis {
  readonly driverId: string;
  /** The `key` of the `Flow` that the finding is about. Set only if it concerns a single stream. */
  readonly flowKey?: string | undefined;
  /** The findings that this one explains, or that duplicate it. Symptoms are never nested further. */
  readonly symptoms?: readonly Finding[];
}
