// SPDX-License-Identifier: Apache-2.0
/**
 * Takes repeated snapshots of a driver, without writing to its files. If the driver restarts in the same directory, the
 * snapshots follow the new driver. Each tool has one `DriverSnapshotReader`.
 */
import { type CncFile, DRIVER_TIMEOUT_MS, mapCncFile } from '@aeron/codecs/internal';
import { CountersReader, isAeronError, ManyToOneRingBuffer, plainText } from '@aeron/core/internal';
import { type CopiedCounter, CounterTable } from '../observe/counter-table.ts';
import { type DriverFileContext, driverStoppedMessage, openCncFile } from './driver-files.ts';
import type { ToolContext, ToolPlatform } from './tool-context.ts';

/** The header values of a driver's CnC file at one point in time. Times are Unix time in milliseconds. */
export interface DriverFileInfo {
  readonly timestampMs: number;
  /** Path of the command-and-control file. */
  readonly path: string;
  /** Layout version of that file. */
  readonly cncVersion: number;
  readonly pid: number;
  readonly startTimestampMs: number;
  /** Time of the driver's last heartbeat. 0: none yet. -1: the driver was closed. */
  readonly heartbeatMs: number;
}

export interface DriverSnapshot extends DriverFileInfo {
  readonly maxCounterId: number;
  readonly counters: readonly CopiedCounter[];
}

/** If the heartbeat is older than this, the reader checks whether a new driver has started in the directory. */
const STALE_HEARTBEAT_AGE_MS = 2_000;

export class DriverSnapshotReader {
  readonly #platform: ToolPlatform;
  #cnc: CncFile;

  private constructor(platform: ToolPlatform, cnc: CncFile) {
    this.#platform = platform;
    this.#cnc = cnc;
  }

  /** Opens the driver's CnC file. @throws AeronError as `openCncFile`. */
  static async open(context: DriverFileContext): Promise<DriverSnapshotReader> {
    return new DriverSnapshotReader(context.platform, await openCncFile(context));
  }

  snapshot(): DriverSnapshot {
    if (this.#platform.clock.epochMs() - heartbeatOf(this.#cnc) > STALE_HEARTBEAT_AGE_MS) {
      this.#switchToRestartedDriver();
    }
    const cnc = this.#cnc;
    const counters = new CountersReader(cnc.countersMetadata, cnc.countersValues);
    return {
      ...driverInfo(cnc, this.#platform),
      maxCounterId: counters.maxCounterId,
      counters: CounterTable.copyOf(counters).all,
    };
  }

  [Symbol.dispose](): void {
    this.#cnc.close();
  }

  /** Switches to a new driver's file, if one has started. Until then the old file stays mapped, even if deleted. */
  #switchToRestartedDriver(): void {
    let current: CncFile;
    try {
      current = mapCncFile(this.#platform, this.#cnc.path, { access: 'read-only', acceptOlder: true });
    } catch (error) {
      if (isAeronError(error)) {
        return; // no driver, or one that is starting: retry at the next snapshot
      }
      throw error;
    }
    const isNewDriver = current.pid !== this.#cnc.pid || current.startTimestampMs !== this.#cnc.startTimestampMs;
    const cncToClose = isNewDriver ? this.#cnc : current;
    this.#cnc = isNewDriver ? current : this.#cnc;
    cncToClose.close();
  }
}

/** Takes one snapshot of the driver of a directory. @throws AeronError as `openCncFile`. */
export async function takeSnapshot(context: DriverFileContext): Promise<DriverSnapshot> {
  using reader = await DriverSnapshotReader.open(context);
  return reader.snapshot();
}

/** The age of the driver's last heartbeat, calculated in the same way as in Java Aeron. */
export function heartbeatAgeMs({ timestampMs, heartbeatMs }: DriverSnapshot): number {
  return timestampMs - heartbeatMs;
}

/** Whether the driver was closed or its heartbeat is too old. */
export function isDriverGone(snapshot: DriverSnapshot): boolean {
  return heartbeatAgeMs(snapshot) > DRIVER_TIMEOUT_MS;
}

/** Warns the user, on standard error, if the driver of the snapshot is not running. */
export function warnIfDriverStopped(
  { printWarning }: Pick<ToolContext, 'printWarning'>,
  snapshot: DriverSnapshot,
): void {
  if (isDriverGone(snapshot)) {
    printWarning(plainText(driverStoppedMessage(snapshot)));
  }
}

export function driverInfo(cnc: CncFile, { clock }: ToolPlatform): DriverFileInfo {
  const { path, version: cncVersion, pid, startTimestampMs } = cnc;
  return { timestampMs: clock.epochMs(), path, cncVersion, pid, startTimestampMs, heartbeatMs: heartbeatOf(cnc) };
}

function heartbeatOf(cnc: CncFile): number {
  return new ManyToOneRingBuffer(cnc.toDriver).consumerHeartbeatTimeMs;
}
