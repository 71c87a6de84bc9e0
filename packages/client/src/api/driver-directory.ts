// SPDX-License-Identifier: Apache-2.0
/**
 * Inspects and manages a media driver through its directory, without connecting a client: whether it is alive, its
 * counters and errors, termination, clean-up. Each call maps the driver's command-and-control file (CnC file) and
 * unmaps it again.
 *
 * @source aeron-client/CommonContext
 */
import {
  type CncFile,
  cncFilePath,
  DRIVER_TIMEOUT_MS,
  defaultAeronDirectory,
  hasDriverProcessExited,
  heartbeatAgeMs,
  isDriverActive,
  mapCncFile,
  randomAeronDirectory,
  requestDriverTermination,
} from '@aeron/codecs/internal';
import { CountersReader } from '@aeron/core';
import {
  checkArgument,
  checkOptions,
  type Duration,
  type ErrorLogReport,
  Expect,
  ExpectObject,
  formatErrorLog,
  ManyToOneRingBuffer,
  nodePlatform,
  type Platform,
  requireSyncResult,
  saveErrorText,
  toMilliseconds,
} from '@aeron/core/internal';

const DIRECTORY_OPTIONS = { platform: ExpectObject.platform };

/** Options of a {@link DriverDirectory}. */
export interface DriverDirectoryOptions {
  /** Access to the operating system. For tests with simulated time and files. */
  readonly platform?: Platform;
}

/** Options of `isDriverActive`. */
export interface DriverActivityOptions {
  /** The maximum age of a live driver's heartbeat. Also the time to wait for a starting driver. Default 10 000. */
  readonly driverTimeoutMs?: Duration;
  /** Receives diagnostic messages from the check. */
  readonly log?: (text: string) => void;
  /** Cancels the wait. The promise rejects with the signal's reason. */
  readonly signal?: AbortSignal;
}

/** Properties of a driver, from its CnC file. */
export interface DriverInfo {
  readonly pid: number;
  /** When the driver started, in milliseconds since the Unix epoch. */
  readonly startTimestampMs: number;
  readonly clientLivenessTimeoutNs: number;
  readonly filePageSize: number;
  /** Time of the last heartbeat, epoch ms. 0 before the first one, -1 after the driver has shut down. */
  readonly heartbeatTimestampMs: number;
}

/** The directory of a media driver, for inspecting and managing the driver without a client. */
export class DriverDirectory {
  /** Absolute path. */
  readonly path: string;
  readonly #platform: Platform;

  /**
   * Creates the object for a directory, which need not exist.
   *
   * @param path the directory. If omitted, the default directory of drivers and clients is used.
   */
  constructor(path?: string, options: DriverDirectoryOptions = {}) {
    checkArgument('path', path, Expect.optional(Expect.name));
    checkOptions('options', options, DIRECTORY_OPTIONS);
    this.#platform = options.platform ?? nodePlatform();
    const { files, host } = this.#platform;
    this.path = files.canonical(path ?? host.environment['AERON_DIR'] ?? defaultAeronDirectory(host));
  }

  /** Returns a randomly named directory, for a driver that is embedded in an application. */
  static random(options: DriverDirectoryOptions = {}): DriverDirectory {
    checkOptions('options', options, DIRECTORY_OPTIONS);
    const platform = options.platform ?? nodePlatform();
    return new DriverDirectory(randomAeronDirectory(platform.host), { platform });
  }

  /** Path of the CnC file, which exists while a driver runs. */
  get cncFilePath(): string {
    return cncFilePath(this.path);
  }

  /**
   * Whether a driver is running in the directory.
   *
   * @throws AeronError DRIVER_TIMEOUT when a driver has started and does not become ready; CNC_VERSION; CNC_CORRUPT;
   * the signal's reason.
   */
  async isDriverActive(options: DriverActivityOptions = {}): Promise<boolean> {
    checkOptions('options', options, { driverTimeoutMs: Expect.duration, log: Expect.function, signal: Expect.signal });
    const { driverTimeoutMs = DRIVER_TIMEOUT_MS, ...activityOptions } = options;
    const timeoutMs = toMilliseconds('driverTimeoutMs', driverTimeoutMs);
    return await isDriverActive(this.#platform, this.path, timeoutMs, activityOptions);
  }

  /**
   * Asks the driver to shut down. The driver's termination validator accepts or ignores the request. The driver sends
   * no response.
   *
   * @param token passed to the validator.
   * @returns false when there is no CnC file, or the driver's command buffer is full.
   */
  requestDriverTermination(token?: Uint8Array): boolean {
    checkArgument('token', token, Expect.optional(Expect.bytes));
    return requestDriverTermination(this.#platform, this.path, token);
  }

  /** Reads the driver's properties. @throws AeronError CNC_NOT_READY without a CnC file; CNC_VERSION; CNC_CORRUPT. */
  driverInfo(): DriverInfo {
    return this.#withCnc((cnc) => ({
      pid: cnc.pid,
      startTimestampMs: cnc.startTimestampMs,
      clientLivenessTimeoutNs: cnc.clientLivenessTimeoutNs,
      filePageSize: cnc.filePageSize,
      heartbeatTimestampMs: new ManyToOneRingBuffer(cnc.toDriver).consumerHeartbeatTimeMs,
    }));
  }

  /** Time since the driver's last heartbeat, or Infinity after its exit. @throws the errors of `driverInfo`. */
  get driverHeartbeatAgeMs(): number {
    const { clock, host } = this.#platform;
    return this.#withCnc((cnc) =>
      hasDriverProcessExited(cnc, host)
        ? Infinity
        : heartbeatAgeMs(new ManyToOneRingBuffer(cnc.toDriver).consumerHeartbeatTimeMs, clock.epochMs()),
    );
  }

  /** Returns an id that is unique among all clients of the driver. @throws the errors of `driverInfo`. */
  nextCorrelationId(): number {
    return this.#withCnc((cnc) => new ManyToOneRingBuffer(cnc.toDriver).nextCorrelationId());
  }

  /** Reads the counters. The reader is valid only during the call of `read`. @throws the errors of `driverInfo`. */
  readCounters<T>(read: (counters: CountersReader) => T): T {
    checkArgument('read', read, Expect.function);
    return this.#withCnc((cnc) =>
      requireSyncResult('read', read(new CountersReader(cnc.countersMetadata, cnc.countersValues))),
    );
  }

  /** The driver's error log as a string. @throws the errors of `driverInfo`. */
  errorLog(): ErrorLogReport {
    return this.#withCnc((cnc) => formatErrorLog(cnc.errorLog));
  }

  /**
   * Saves the driver's error log to a file next to the directory.
   *
   * @returns the path of the file; undefined when the log is empty.
   * @throws the errors of `driverInfo`.
   */
  saveErrorLog(): string | undefined {
    const { distinctErrorCount, text } = this.errorLog();
    if (distinctErrorCount === 0) {
      return undefined;
    }
    return saveErrorText(this.#platform, this.path, text);
  }

  /** Deletes the directory and its content, if it exists. Never call this while a driver uses the directory. */
  delete(): void {
    this.#platform.files.deleteTree(this.path);
  }

  #withCnc<T>(use: (cnc: CncFile) => T): T {
    const cnc = mapCncFile(this.#platform, this.cncFilePath, { acceptOlder: true });
    try {
      return use(cnc);
    } finally {
      cnc.close();
    }
  }

  /** A description for logs. */
  toString(): string {
    return `DriverDirectory{path=${this.path}}`;
  }

  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString();
  }
}
