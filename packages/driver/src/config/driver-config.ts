// SPDX-License-Identifier: Apache-2.0
/**
 * All settings of the media driver, the rules between them, and how they are resolved. To add a setting, add a row to
 * one of the tables.
 *
 * @source aeron-driver/MediaDriver.Context
 */
import {
  allowedSpace,
  type CncBufferLengths,
  computeCncFileLength,
  defaultAeronDirectory,
  type SpaceSource,
  scaledTermLength,
  TERM_MIN_LENGTH,
} from '@aeron/codecs/internal';
import {
  eventLoop,
  type Files,
  formatDurationNs,
  formatSize,
  type Host,
  INT32_MAX,
  isSettingSet,
  joinSettings,
  type NodePlatformOptions,
  resolveSettings,
  type SettingsConfig,
  type SettingsOptions,
  type SettingsRule,
  type SettingsSources,
} from '@aeron/core/internal';
import { cncSettings, directorySettings } from './directory-settings.ts';
import { ignoredSettings } from './ignored-settings.ts';
import { lossProblem, lossSettings } from './loss-settings.ts';
import { namingSettings } from './naming-settings.ts';
import { NETWORK_RULES } from './network-rules.ts';
import { publicationSettings } from './publication-settings.ts';
import { keyFilesProblem, peerSettings, publishedPortsProblem, securitySettings } from './security-settings.ts';
import { socketSettings } from './socket-settings.ts';
import { strategySettings } from './strategy-settings.ts';
import { subscriptionSettings } from './subscription-settings.ts';
import { IDLE_STRATEGY_RULES, threadSettings } from './thread-settings.ts';

/** All settings of the driver, in the order of the documentation. */
export const driverSettings = joinSettings(
  directorySettings,
  cncSettings,
  publicationSettings,
  subscriptionSettings,
  strategySettings,
  socketSettings,
  namingSettings,
  securitySettings,
  peerSettings,
  threadSettings,
  lossSettings,
  ignoredSettings,
);

/** Settings as users write them. Each can also be set through its Java Aeron property or environment variable. */
export type DriverOptions = SettingsOptions<typeof driverSettings>;

type Resolved = SettingsConfig<typeof driverSettings>;

/** All settings with their final values, validated. */
export type DriverConfig = {
  readonly [K in keyof Resolved]: K extends 'aeronDirectoryName' ? string : Resolved[K];
} & {
  /** @internal Whether the logs that are created for peers are sparse. */
  readonly peerSparseFile: boolean;
  /** @internal Whether the user has set `initialWindowLength`, so that receiver windows do not adapt. */
  readonly isWindowSet: boolean;
  /** @internal Whether the user has set `mtuLength`, so that it also limits datagrams. */
  readonly isMtuSet: boolean;
};

/** The ratio of a counter's metadata length (512 bytes) to its value length (128 bytes). */
const COUNTERS_METADATA_FACTOR = 4;

type CncKeys = 'conductorBufferLength' | 'toClientsBufferLength' | 'counterValuesBufferLength' | 'errorBufferLength';

/** Lengths of the buffers in the command-and-control file. */
export function cncLengths(config: Pick<DriverConfig, CncKeys>): CncBufferLengths {
  return {
    toDriverBufferLength: config.conductorBufferLength,
    toClientsBufferLength: config.toClientsBufferLength,
    countersMetadataBufferLength: config.counterValuesBufferLength * COUNTERS_METADATA_FACTOR,
    countersValuesBufferLength: config.counterValuesBufferLength,
    errorLogBufferLength: config.errorBufferLength,
  };
}

/** The length of the command-and-control (CnC) file in bytes. */
export function cncFileLength(config: Pick<DriverConfig, CncKeys | 'filePageSize'>): number {
  return computeCncFileLength(cncLengths(config), config.filePageSize);
}

export function pageAligned(length: number, pageSize: number): number {
  return Math.ceil(length / pageSize) * pageSize;
}

/** Validation rules that involve several settings. Each returns an error message, or undefined. */
const DRIVER_RULES: readonly SettingsRule<Resolved>[] = [
  [
    'unblock timeout and client liveness timeout',
    (c) => checkLongerThan(c, 'publicationUnblockTimeoutNs', 'clientLivenessTimeoutNs'),
  ],
  [
    'client liveness timeout and timer interval',
    (c) => checkLongerThan(c, 'clientLivenessTimeoutNs', 'timerIntervalNs'),
  ],
  ...IDLE_STRATEGY_RULES,
  ['simulated loss', lossProblem],
  ['reserved session ids', reservedSessionIdsProblem],
  ['CnC file length', (c) => int32OverflowProblem(cncFileLength(c))],
  ...NETWORK_RULES,
  ['transport security', keyFilesProblem],
  ['published ports', publishedPortsProblem],
  ['loss report length', (c) => int32OverflowProblem(pageAligned(c.lossReportBufferLength, c.filePageSize))],
];

/**
 * Resolves the driver's settings. Some defaults are smaller if the directory is on a small file system, or under a low
 * memory limit.
 *
 * @throws ConfigurationError with all invalid settings.
 */
export function resolveDriverConfig(
  sources: SettingsSources<typeof driverSettings>,
  { host, files }: { readonly host: Host; readonly files: Pick<Files, 'canonical'> & SpaceSource },
): DriverConfig {
  const unscaledConfig = resolveSettings(driverSettings, { ...sources, warn: () => undefined }, DRIVER_RULES);
  const aeronDirectoryName = files.canonical(unscaledConfig.aeronDirectoryName ?? defaultAeronDirectory(host));
  const properties = { ...sources.properties };
  for (const scaled of scaledDefaults({ host, files }, aeronDirectoryName, unscaledConfig.termBufferSparseFile)) {
    properties[settingName(scaled.key)] ??= valueText(scaled);
  }
  return Object.freeze({
    ...resolveSettings(driverSettings, { ...sources, properties, host }, DRIVER_RULES),
    aeronDirectoryName,
    // Peers choose their own term length, so their logs stay sparse even if local logs are preallocated.
    peerSparseFile: unscaledConfig.termBufferSparseFile,
    isWindowSet: isSettingSet(driverSettings, 'initialWindowLength', sources),
    isMtuSet: isSettingSet(driverSettings, 'mtuLength', sources),
  });
}

/** Returns a warning that lists the defaults that were reduced to fit the file system or memory limit, if any. */
export function smallSpaceWarnings(config: DriverConfig, platform: ScalingPlatform): string[] {
  const { files } = platform;
  const directory = config.aeronDirectoryName;
  const settings = scaledDefaults(platform, directory, config.termBufferSparseFile)
    .filter(({ key, value }) => config[key] === value)
    .map((scaled) => `${settingName(scaled.key)}=${valueText(scaled)}`);
  const limit = files.memoryLimit(directory);
  const totalLength = files.totalSpace(directory);
  const cause =
    limit === undefined || totalLength < limit.allowedBytes
      ? `the file system is small (size=${formatSize(totalLength)} directory=${directory})`
      : `the memory limit is low (memoryLimit=${formatSize(limit.limitBytes)})`;
  return settings.length === 0 ? [] : [`${cause}, so the driver uses smaller defaults: ${settings.join(' ')}`];
}

type DurationKey = { [K in keyof Resolved]: K extends `${string}Ns` ? K : never }[keyof Resolved];

function checkLongerThan(config: Resolved, key: DurationKey, shorterKey: DurationKey): string | undefined {
  const value = config[key];
  const limit = config[shorterKey] ?? 0;
  return value === undefined || value > limit
    ? undefined
    : `${settingName(key)}=${formatDurationNs(value)} must be longer than ${settingName(shorterKey)}=${formatDurationNs(limit)}`;
}

function reservedSessionIdsProblem(config: Resolved): string | undefined {
  const low = config.publicationReservedSessionIdLow;
  const high = config.publicationReservedSessionIdHigh;
  if (low > high) {
    return `low=${low} must not be greater than high=${high}`;
  }
  return high - low > INT32_MAX
    ? `the range from low=${low} to high=${high} leaves too few session ids: reserve less than half of the int32 range`
    : undefined;
}

function int32OverflowProblem(length: number): string | undefined {
  return length <= INT32_MAX
    ? undefined
    : `${formatSize(length)} must be at most ${INT32_MAX} bytes: reduce the buffer lengths`;
}

function settingName(key: keyof Resolved): string {
  return driverSettings.rows[key].property ?? key;
}

// The platform information needed to reduce the defaults for a small file system, such as a 64 MiB `/dev/shm`.

interface ScalingPlatform {
  readonly host: Pick<Host, 'canFreePages'>;
  readonly files: SpaceSource;
}

/** One setting, with the default value that it gets when shared memory is scarce. */
interface ScaledDefault {
  readonly key:
    | 'publicationTermBufferLength'
    | 'ipcTermBufferLength'
    | 'termBufferSparseFile'
    | 'counterValuesBufferLength'
    | 'lowStorageWarningThreshold';
  readonly value: number | boolean;
}

/**
 * The defaults are capped at these fractions of the available memory, so that about three high-throughput streams fit.
 * From 768 MiB upwards, the caps have no effect.
 */
const TERM_FRACTION = 1 / 12;
const COUNTER_VALUES_FRACTION = 1 / 96;
const WARNING_FRACTION = 1 / 4;
/** The minimum length of the counter values buffer. It fits 8,192 counters, and makes the CnC file 11 MiB. */
const MIN_COUNTER_VALUES_LENGTH = 2 ** 20;
const KIB = 1024;

/**
 * Returns the defaults that must be reduced to fit the available space. More space never gives a smaller default. The
 * counter buffer grows in small steps, because a jump in the CnC file's size would leave less memory for logs.
 */
function scaledDefaults({ host, files }: ScalingPlatform, directory: string, isSparse: boolean): ScaledDefault[] {
  const space = allowedSpace(files, directory);
  const defaults = resolveSettings(driverSettings, {});
  // If logs can't release pages, preallocate them. Low memory then rejects a new log immediately, instead of stalling
  // its stream later.
  const preallocatedTermLength = isSparse && host.canFreePages ? undefined : scaledTermLength(space);
  const termLength =
    preallocatedTermLength ?? Math.max(2 ** Math.floor(Math.log2(space * TERM_FRACTION)), TERM_MIN_LENGTH);
  const fractionOfSpace = (fraction: number): number => Math.floor((space * fraction) / KIB) * KIB;
  const lengths = [
    { key: 'publicationTermBufferLength', value: termLength },
    { key: 'ipcTermBufferLength', value: termLength },
    {
      key: 'counterValuesBufferLength',
      value: Math.max(fractionOfSpace(COUNTER_VALUES_FRACTION), MIN_COUNTER_VALUES_LENGTH),
    },
    { key: 'lowStorageWarningThreshold', value: fractionOfSpace(WARNING_FRACTION) },
  ] as const;
  const reduced: ScaledDefault[] = lengths.filter(({ key, value }) => value < defaults[key]);
  return preallocatedTermLength === undefined ? reduced : [...reduced, { key: 'termBufferSparseFile', value: false }];
}

/** Formats the value in the syntax of the settings, such as `16m`. */
function valueText({ value }: ScaledDefault): string {
  return typeof value === 'number' ? formatSize(value) : String(value);
}

/** The platform options for the driver's own threads, and for INVOKER mode. */
export function platformOptions(config: PlatformConfig): NodePlatformOptions {
  const { mappingProvider, datagramTransport, fileAccess } = config;
  return { mapping: { provider: mappingProvider }, datagrams: { transport: datagramTransport }, fileAccess };
}

/** Options for agents in the application's event loop. `auto` becomes `dgram` if no other transport can wake them. */
export function cooperativePlatformOptions(config: PlatformConfig): NodePlatformOptions {
  const { datagramTransport } = config;
  const needsDgram = datagramTransport === 'auto' && eventLoop()?.watch === undefined;
  return platformOptions({ ...config, datagramTransport: needsDgram ? 'dgram' : datagramTransport });
}

type PlatformConfig = Pick<DriverConfig, 'mappingProvider' | 'datagramTransport' | 'fileAccess'>;
