// SPDX-License-Identifier: Apache-2.0
/** Reads the liveness, the readiness and the metrics of a process from the counters of its media driver. */
import {
  ARCHIVE_COUNTERS,
  type CncFile,
  cncFilePath,
  DRIVER_TIMEOUT_MS,
  isDriverRunning,
  LIMIT_COUNTER_TYPE_ID,
  mapCncFile,
} from '@aeron/codecs/internal';
import { type CounterLabels, type CounterSample, registerPrometheusMetrics } from '@aeron/codecs/internal-metrics';
import { CountersReader } from '@aeron/core';
import { type OpenFile, type Platform, toError } from '@aeron/core/internal';
import { findKeyProblem } from '../observe/causes.ts';
import { readErrors } from '../observe/read-errors.ts';

export interface Health {
  /** False if the process has a problem that a restart may fix. */
  readonly isHealthy: boolean;
  readonly isReady: boolean;
  readonly problem?: string;
  /** A problem that does not affect readiness, because clients can still read or delete data. */
  readonly warning?: string;
}

export function unhealthy(problem: string): Health {
  return { isHealthy: false, isReady: false, problem };
}

/** Problems make `health` not ready. The process still counts as healthy, as a restart does not fix a hung disk. */
export function withProblems<State extends Health>(health: State, problems: readonly string[]): State {
  const problem = [...problems, health.problem ?? []].flat().join('; ');
  return problems.length === 0 ? health : { ...health, isReady: false, problem };
}

/** The monitored process: an archive, a cluster member, or only a driver. */
export interface HealthTarget<State extends Health = Health> {
  /** The directories in which the target stores data. Directories that do not exist are ignored. */
  readonly directories: readonly string[];
  /** Evaluates the target's health. Called only while the driver is running. */
  healthOf(counters: CountersReader, nowMs: number): State | Health;
  /**
   * Returns the target's own metric lines. They replace the driver's metrics of the same names.
   *
   * @param counters undefined if the target is not healthy.
   */
  metricLines(health: State | Health, counters: CountersReader | undefined): string[];
}

/**
 * Reads health and metrics from the driver's CnC file. It keeps the file mapped, because mapping such a large file
 * causes a full garbage collection each time.
 */
export class HealthReader<State extends Health = Health> {
  readonly #platform: Platform;
  readonly #aeronDirectoryName: string;
  readonly #target: HealthTarget<State>;
  /** An open handle of the mapped CnC file. It is used to detect that a new driver has deleted that file. */
  #file: OpenFile | undefined;
  #cnc: CncFile | undefined;

  constructor(platform: Platform, aeronDirectoryName: string, target: HealthTarget<State>) {
    this.#platform = platform;
    this.#aeronDirectoryName = aeronDirectoryName;
    this.#target = target;
  }

  read(): State | Health {
    try {
      const cnc = this.#currentCnc();
      return isDriverRunning(this.#platform, cnc, DRIVER_TIMEOUT_MS)
        ? this.#healthOf(cnc, this.#platform.clock.epochMs())
        : unhealthy('the media driver is not running');
    } catch (error) {
      this.close();
      return unhealthy(toError(error).message);
    }
  }

  /** Returns the metrics in the Prometheus text format. */
  async metrics(): Promise<string> {
    const health = this.read();
    const counters = health.isHealthy && this.#cnc !== undefined ? countersOf(this.#cnc) : undefined;
    const targetLines = this.#target.metricLines(health, counters);
    const collected = await Promise.all(counters === undefined ? [] : driverMetrics(counters));
    const lines = collected
      .filter(({ name, type }) => !targetLines.includes(`# TYPE ${name} ${type}`))
      .flatMap(({ name, type, help, values }) => metricFamilyLines(name, type, help, formatSampleLines(name, values)));
    return `${[...targetLines, ...this.#resourceLines(), ...lines].join('\n')}\n`;
  }

  /** Unmaps the file. The next `read` maps it again. */
  close(): void {
    this.#cnc?.close();
    this.#file?.close();
    this.#cnc = undefined;
    this.#file = undefined;
  }

  /** Metrics of resources that can run out, such as disk space, so that alerting needs no separate exporter. */
  #resourceLines(): string[] {
    const { files } = this.#platform;
    const minFreeBytes = (paths: readonly string[]): number | undefined => {
      const lengths = paths.filter((path) => files.kind(path) === 'directory').map((path) => files.usableSpace(path));
      return lengths.length === 0 ? undefined : Math.min(...lengths);
    };
    return [
      gaugeLines(
        'aeron_disk_free_bytes',
        "Free space on the fullest disk that holds this process's data.",
        minFreeBytes(this.#target.directories),
      ),
      gaugeLines(
        'aeron_shared_memory_free_bytes',
        'Free space in the driver directory.',
        minFreeBytes([this.#aeronDirectoryName]),
      ),
      gaugeLines('process_resident_memory_bytes', 'Resident memory of the process.', process.memoryUsage.rss()),
    ].flat();
  }

  #healthOf(cnc: CncFile, nowMs: number): State | Health {
    const health = this.#target.healthOf(countersOf(cnc), nowMs);
    return withProblems(
      health,
      findKeyProblem(health.problem ?? '', () => readErrors(cnc.errorLog, 'driver', nowMs)),
    );
  }

  #currentCnc(): CncFile {
    if (this.#cnc === undefined || (this.#file?.linkCount() ?? 0) === 0) {
      this.close();
      const { files } = this.#platform;
      const path = cncFilePath(this.#aeronDirectoryName);
      // Open the file before mapping it. If the file is replaced between the two steps, the open file is then the old
      // one, so the next request notices the replacement.
      this.#file = files.kind(path) === 'file' ? files.open(path, 'read') : undefined;
      this.#cnc = mapCncFile(this.#platform, path);
    }
    return this.#cnc;
  }
}

function countersOf(cnc: CncFile): CountersReader {
  return new CountersReader(cnc.countersMetadata, cnc.countersValues);
}

interface Value {
  readonly metricName?: string;
  readonly value: number;
  readonly labels: CounterLabels;
}

/** The data that a registry collects from each driver metric. */
interface CollectedMetric {
  readonly name: string;
  readonly help: string;
  readonly type: string;
  readonly values: readonly Value[];
}

/** The labels that are safe to expose, because they identify no client and no address. */
const PUBLIC_LABELS = [
  'archive_id',
  'agent',
  'cluster_id',
  'service_id',
  'role',
  'follower_id',
  'le',
  'stream_id',
  'media',
  'recording_id',
];

/**
 * Collects the driver's metrics, except those of single publications and subscriptions. These are numerous, and would
 * reveal the addresses of clients. A subscriber of subjects appears only by the name that it sends.
 */
function driverMetrics(countersReader: CountersReader): Promise<CollectedMetric>[] {
  const metrics: { get(): Promise<CollectedMetric> }[] = [];
  const filter = ({ labels, typeId, family }: CounterSample): boolean =>
    family.nameParts[0] === 'subject' ||
    typeId === LIMIT_COUNTER_TYPE_ID ||
    typeId === ARCHIVE_COUNTERS.RECORDING_POSITION.typeId ||
    Object.keys(labels).every((name) => PUBLIC_LABELS.includes(name));
  registerPrometheusMetrics(
    { registerMetric: (metric) => metrics.push(metric), removeSingleMetric: () => undefined },
    { countersReader },
    { filter },
  );
  return metrics.map(async (metric) => {
    const collected = await metric.get();
    return { ...collected, values: collected.values.map(withoutSource) };
  });
}

/** The id of a recording or of a subject publisher identifies its series, so the labels of its source can go. */
function withoutSource({ labels: { channel: _channel, session_id: _sessionId, ...labels }, ...value }: Value): Value {
  return { ...value, labels };
}

export function metricFamilyLines(name: string, type: string, help: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`, ...lines];
}

/** Formats a gauge with one value, or several labelled values. Returns no lines if `values` is undefined. */
export function gaugeLines(
  name: string,
  help: string,
  values: number | boolean | undefined | readonly Value[],
): string[] {
  const all = typeof values === 'object' ? values : values === undefined ? [] : [{ value: +values, labels: {} }];
  return metricFamilyLines(name, 'gauge', help, formatSampleLines(name, all));
}

function formatSampleLines(name: string, values: readonly Value[]): string[] {
  return values.map(({ metricName = name, labels, value }) => {
    const pairs = Object.entries(labels).map(([label, text]) => `${label}="${text.replace(/["\\\n]/g, '_')}"`);
    return `${metricName}${pairs.length === 0 ? '' : `{${pairs.join()}}`} ${value}`;
  });
}
