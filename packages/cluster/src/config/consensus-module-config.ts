// SPDX-License-Identifier: Apache-2.0
/**
 * All settings of the consensus module. This file combines the groups of settings, checks the constraints between
 * settings, and computes the values that are derived from other settings.
 *
 * @source aeron-cluster/ConsensusModule.Context
 */
import { allowedSpace, ChannelUri, defaultAeronDirectory, scaledTermLength } from '@aeron/codecs/internal';
import {
  ConfigurationError,
  createIdleStrategy,
  type Files,
  type Host,
  joinSettings,
  resolveSettings,
  type SettingsConfig,
  type SettingsOptions,
  type SettingsRule,
  type SettingsSources,
  withFields,
} from '@aeron/core/internal';
import { channelSettings } from './channel-settings.ts';
import { type ClusterMember, endpointProblem, formatEndpoints, parseClusterMembers } from './cluster-members.ts';
import { directorySettings } from './directory-settings.ts';
import { ignoredSettings } from './ignored-settings.ts';
import { electionSettings, operatingSettings, standbySettings } from './member-settings.ts';
import { sessionSettings } from './session-settings.ts';
import type { AppVersionValidator } from './versions.ts';

/** Every setting of the consensus module, in the order of the documentation. */
export const consensusModuleSettings = joinSettings(
  directorySettings,
  channelSettings,
  electionSettings,
  sessionSettings,
  operatingSettings,
  standbySettings,
  ignoredSettings,
);

/** The settings as options. Each can also be given by the same property or environment variable as in Java Aeron. */
export type ConsensusModuleSettingsOptions = SettingsOptions<typeof consensusModuleSettings>;

type Settings = SettingsConfig<typeof consensusModuleSettings>;

/** The settings that have no default in the settings table, and whose values are derived from other settings. */
export interface DerivedModuleSettings {
  /** Decides which application versions are compatible. If it is undefined, the major versions must be equal. */
  readonly appVersionValidator?: AppVersionValidator | undefined;
  /** The absolute path of the media driver's directory. */
  readonly aeronDirectoryName: string;
  /** The absolute path of the directory that holds the mark file. */
  readonly markFileDirectoryName: string;
  /** The absolute path of the services' cluster directory. */
  readonly servicesDirectoryName: string;
  readonly replicationChannel: string;
  readonly logChannel: string;
  /** Whether `logChannel` is the default, whose term length yields to that of an existing log or of Java members. */
  readonly hasDefaultLogChannel: boolean;
  /** Defaults to 10 s. */
  readonly leaderHeartbeatTimeoutNs: number;
  /**
   * The lower bound of the timeout for detecting a failed leader, in a cluster without Java Aeron members. It equals
   * the heartbeat timeout if the user set that timeout explicitly.
   */
  readonly minLeaderTimeoutNs: number;
  /** Defaults to 60 s. */
  readonly startupCanvassTimeoutNs: number;
  /**
   * The startup canvass timeout for a member that already has a log, in a cluster without Java Aeron members. It is
   * shorter than `startupCanvassTimeoutNs` only if the user set neither that timeout nor the heartbeat timeout.
   */
  readonly restartCanvassTimeoutNs: number;
  /** The members listed in the settings. A cluster that already has data uses its stored list instead. */
  readonly members: readonly ClusterMember[];
  /** This member. */
  readonly member: ClusterMember;
}

/** All settings of the consensus module, resolved and validated. */
export type ConsensusModuleConfig = Omit<
  SettingsConfig<typeof consensusModuleSettings>,
  keyof DerivedModuleSettings | 'clusterMembers'
> &
  DerivedModuleSettings;

/** Parameters that the log channel must not set, because the consensus module derives them from the log's recording. */
const LOG_POSITION_PARAMETERS = ['init-term-id', 'term-id', 'term-offset'] as const;

/**
 * A busy member keeps all three terms in memory. These terms are the shortest that fit the largest message of a default
 * ingress channel, which is an eighth of a term.
 */
const DEFAULT_LOG_CHANNEL = 'aeron:udp?term-length=16m';
export const JAVA_LOG_CHANNEL = 'aeron:udp?term-length=64m';

const JAVA_HEARTBEAT_TIMEOUT_NS = 10e9;
const JAVA_CANVASS_TIMEOUT_NS = 60e9;
const MIN_LEADER_TIMEOUT_NS = 1.5e9;
const MIN_HEARTBEATS_PER_TIMEOUT = 7.5;

const VALIDATION_RULES: readonly SettingsRule<Settings>[] = [
  ['log channel', logChannelProblem],
  ['join', joinProblem],
  ['canvass timeout', canvassTimeoutProblem],
  ['idle strategy', idleStrategyProblem],
  ...(['controlChannel', 'archiveControlChannel', 'snapshotChannel'] as const).map(
    (name): SettingsRule<Settings> => [name, (settings) => nonIpcChannelProblem(name, settings[name])],
  ),
];

/**
 * Resolves the settings of a member. If shared memory is small, the default log channel gets the same reduced term
 * length as the media driver uses.
 *
 * @throws ConfigurationError that lists all problems.
 */
export function resolveConsensusModuleConfig(
  sources: SettingsSources<typeof consensusModuleSettings>,
  { host, files }: { readonly host: Host; readonly files: Pick<Files, 'canonical' | 'totalSpace' | 'memoryLimit'> },
): ConsensusModuleConfig {
  const userSettings = resolveSettings(consensusModuleSettings, sources, VALIDATION_RULES);
  const aeronDirectoryName = files.canonical(userSettings.aeronDirectoryName ?? defaultAeronDirectory(host));
  const properties = { ...sources.properties };
  // Scale the term length to the memory limit too, because an election may fill several log buffers concurrently.
  const termLength = scaledTermLength(allowedSpace(files, aeronDirectoryName));
  if (termLength !== undefined) {
    properties['aeron.cluster.log.channel'] ??= `aeron:udp?term-length=${termLength}`;
  }
  const { clusterMembers, ...settings } = resolveSettings(
    consensusModuleSettings,
    { ...sources, properties, host },
    VALIDATION_RULES,
  );
  const { clusterMemberId, join, memberEndpoints } = settings;
  if (clusterMembers === undefined && (join.length === 0 || memberEndpoints === '')) {
    throw new ConfigurationError(
      'clusterMembers is not set: list all members in aeron.cluster.members, or set aeron.cluster.join and aeron.cluster.member.endpoints',
    );
  }
  const members = parseClusterMembers(clusterMembers ?? `${clusterMemberId},${memberEndpoints}`);
  const member = findMember(members, settings);
  const clusterDirectoryName = files.canonical(settings.clusterDirectoryName);
  return Object.freeze({
    ...settings,
    clusterDirectoryName,
    aeronDirectoryName,
    markFileDirectoryName: files.canonical(settings.markFileDirectoryName ?? clusterDirectoryName),
    servicesDirectoryName: files.canonical(settings.servicesDirectoryName ?? clusterDirectoryName),
    replicationChannel:
      settings.replicationChannel ??
      `aeron:udp?endpoint=${ChannelUri.replacePortWithWildcard(member.archiveEndpoint) ?? member.archiveEndpoint}`,
    logChannel: settings.logChannel ?? DEFAULT_LOG_CHANNEL,
    hasDefaultLogChannel: settings.logChannel === undefined,
    ...electionTimeouts(settings),
    members,
    member,
  });
}

/** Derives the election timeouts. Explicit values act as in Java Aeron. Without Java members, defaults are shorter. */
function electionTimeouts(settings: Omit<Settings, 'clusterMembers'>) {
  const {
    leaderHeartbeatIntervalNs,
    leaderHeartbeatTimeoutNs: heartbeatTimeoutNs,
    startupCanvassTimeoutNs: canvassTimeoutNs,
  } = settings;
  const minTimeoutNs = Math.max(MIN_LEADER_TIMEOUT_NS, MIN_HEARTBEATS_PER_TIMEOUT * leaderHeartbeatIntervalNs);
  return {
    leaderHeartbeatTimeoutNs: heartbeatTimeoutNs ?? JAVA_HEARTBEAT_TIMEOUT_NS,
    minLeaderTimeoutNs: heartbeatTimeoutNs ?? minTimeoutNs,
    startupCanvassTimeoutNs: canvassTimeoutNs ?? JAVA_CANVASS_TIMEOUT_NS,
    restartCanvassTimeoutNs:
      canvassTimeoutNs ?? (heartbeatTimeoutNs === undefined ? 2 * minTimeoutNs : JAVA_CANVASS_TIMEOUT_NS),
  };
}

function findMember(
  members: readonly ClusterMember[],
  { clusterMemberId, memberEndpoints, appointedLeaderId }: Omit<Settings, 'clusterMembers'>,
): ClusterMember {
  const member = members.find(({ id }) => id === clusterMemberId);
  if (member === undefined) {
    throw new ConfigurationError(withFields`this member is not in clusterMembers: clusterMemberId=${clusterMemberId}`);
  }
  if (appointedLeaderId !== -1 && !members.some(({ id }) => id === appointedLeaderId)) {
    throw new ConfigurationError(
      withFields`the appointed leader is not in clusterMembers: appointedLeaderId=${appointedLeaderId}`,
    );
  }
  const listedEndpoints = formatEndpoints(member);
  if (memberEndpoints !== '' && memberEndpoints !== listedEndpoints) {
    throw new ConfigurationError(
      withFields`memberEndpoints differs from the entry in clusterMembers: memberEndpoints=${memberEndpoints} clusterMembers=${listedEndpoints}`,
    );
  }
  return member;
}

function joinProblem({ isStandby, join, rejoinEnabled }: Settings): string | undefined {
  const invalidEndpoint = join.find((endpoint) => endpointProblem(endpoint) !== undefined);
  if (invalidEndpoint !== undefined) {
    return `${endpointProblem(invalidEndpoint)}: aeron.cluster.join=${invalidEndpoint}`;
  }
  if (join.length === 0) {
    return isStandby
      ? 'a standby joins a running cluster, so aeron.cluster.standby requires aeron.cluster.join'
      : undefined;
  }
  return rejoinEnabled ? undefined : 'aeron.cluster.join requires aeron.cluster.rejoin.enabled=true';
}

function logChannelProblem({ logChannel = DEFAULT_LOG_CHANNEL }: Settings): string | undefined {
  const uri = ChannelUri.parse(logChannel);
  const positionParameter = LOG_POSITION_PARAMETERS.find((key) => uri.containsKey(key));
  return positionParameter === undefined
    ? undefined
    : `the log channel must not set an initial position, but it has the parameter ${positionParameter}: logChannel=${logChannel}`;
}

/**
 * Checks that the startup canvass timeout is at least twice the heartbeat timeout. A member that has just started must
 * not campaign before the others have had time to replace an unreachable leader.
 */
function canvassTimeoutProblem(settings: Settings): string | undefined {
  const { startupCanvassTimeoutNs, leaderHeartbeatTimeoutNs } = electionTimeouts(settings);
  return Math.floor(startupCanvassTimeoutNs / leaderHeartbeatTimeoutNs) >= 2
    ? undefined
    : 'aeron.cluster.startup.canvass.timeout must be at least twice aeron.cluster.leader.heartbeat.timeout';
}

function idleStrategyProblem({ idleStrategy, idleStrategyInitArgs }: Settings): string | undefined {
  try {
    createIdleStrategy(idleStrategy, { initArgs: idleStrategyInitArgs });
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

function nonIpcChannelProblem(name: string, channel: string): string | undefined {
  return ChannelUri.parse(channel).isIpc
    ? undefined
    : `expected a channel that starts with aeron:ipc: ${name}=${channel}`;
}

/** Timers may fire up to this much late, so that one wake-up can serve several of them. */
const MAX_PARK_NS = 100_000_000;

/** The maximum time for which an idle member may sleep, and therefore the maximum delay of its timers. */
export function maxParkNs({ leaderHeartbeatIntervalNs }: ConsensusModuleConfig): number {
  return Math.min(MAX_PARK_NS, leaderHeartbeatIntervalNs / 2);
}
