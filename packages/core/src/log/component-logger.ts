// SPDX-License-Identifier: Apache-2.0
/** Writes the log that operators read. See docs/ARCHITECTURE.md#logging. */
import {
  type AeronErrorCode,
  ConfigurationError,
  dispatchLogMessage,
  errorLogMessage,
  fieldsOf,
  INFO_CODES,
  type LogCode,
  type LogDetails,
  type Logger,
  type LogLevel,
  type LogMessage,
  loggerFromSink,
  type MessageText,
  plainText,
  realTime,
  WARNING_CODES,
  withFields,
} from '@aeron/base/internal';
import { VERSION } from '../base/version.ts';
import type { Clock } from '../platform/platform.ts';
import { LogDeduplicator } from './log-deduplicator.ts';

export const LOG_LEVELS = ['info', 'warn', 'error'] as const satisfies readonly LogLevel[];
const PROGRESS_INTERVAL_MS = 5000;

type LogClock = Pick<Clock, 'epochMs' | 'nanoTime'>;

const SYSTEM_CLOCK: LogClock = { epochMs: realTime.epochMs, nanoTime: () => realTime.nowMs() * 1e6 };

export function levelOf(code: LogCode): LogLevel {
  return code in INFO_CODES ? 'info' : code in WARNING_CODES ? 'warn' : 'error';
}

/** Creates the warning that reports how many log messages were dropped. */
export function droppedLogMessage(count: number, timeMs: number): LogMessage {
  const message = `log messages were dropped: count=${count}`;
  return { timeMs, level: 'warn', code: 'LOG_DROPPED', component: 'log', message, fields: { count } };
}

/** Wraps a logger so that it omits the messages for errors. Use it if an `errorHandler` already reports them. */
export function withoutErrorMessages(logger: Logger): Logger {
  return loggerFromSink((record) => record.errorName ?? dispatchLogMessage(logger, record));
}

/**
 * Creates the log messages of one component, and never throws. It also serves as the `Logger` of the subcomponents that
 * the component launches, and adds the component's member id to their messages.
 */
export class ComponentLogger implements Logger {
  /** The member id to add to log messages. It is set by the component, or copied from a subcomponent's messages. */
  memberId: number | undefined;
  readonly #component: string;
  readonly #target: Logger;
  readonly #clock: LogClock;
  readonly #deduplicator = new LogDeduplicator();
  #droppedCount = 0;

  /** @throws ConfigurationError if the target is not a logger, since all messages would be silently lost. */
  constructor(component: string, target: Logger, clock: LogClock = SYSTEM_CLOCK) {
    if (LOG_LEVELS.some((level) => typeof target?.[level] !== 'function')) {
      throw new ConfigurationError(`the logger option must have the methods ${LOG_LEVELS.join(', ')}`);
    }
    this.#component = component;
    this.#target = target;
    this.#clock = clock;
  }

  /** Logs a message at the level of its code. Use `withFields` to build a message that includes values. */
  log(code: LogCode, message: MessageText): void {
    const timeMs = this.#clock.epochMs();
    const details = { timeMs, code, component: this.#component, fields: fieldsOf(message) };
    this.#deduplicate({ ...details, level: levelOf(code), message: plainText(message) });
  }

  readonly logError = (error: Error): void => {
    this.#deduplicate(errorLogMessage(error, this.#component, this.#clock.epochMs()));
  };

  /** Logs the start of `subject`, such as `the archive`. @returns a function that logs the stop. */
  logStart(subject: string, details: MessageText): () => void {
    const elapsedMs = this.startTimer();
    this.log('STARTED', withFields`${subject} started: version=${VERSION} ${details}`);
    return () => this.log('STOPPED', withFields`${subject} stopped: uptimeMs=${elapsedMs()}`);
  }

  /** Starts timing a problem that was just reported. @returns a function that logs its resolution. */
  beginProblem(code: LogCode): (message: MessageText) => void {
    const elapsedMs = this.startTimer();
    return (message) =>
      this.log('PROBLEM_RESOLVED', withFields`${message} (problem=${code} durationMs=${elapsedMs()})`);
  }

  /** Starts timing a long job. @returns a function to call with the bytes done so far. It logs every few seconds. */
  beginProgress(code: LogCode, subject: MessageText): (doneBytes: number) => void {
    const elapsedMs = this.startTimer();
    let dueMs = PROGRESS_INTERVAL_MS;
    return (doneBytes) => {
      if (elapsedMs() >= dueMs) {
        dueMs = elapsedMs() + PROGRESS_INTERVAL_MS;
        this.log(code, withFields`${subject} doneBytes=${doneBytes} durationMs=${elapsedMs()}`);
      }
    };
  }

  /** @returns a function that returns the milliseconds elapsed since this call, rounded to an integer. */
  startTimer(): () => number {
    const startNs = this.#clock.nanoTime();
    return () => Math.round((this.#clock.nanoTime() - startNs) / 1e6);
  }

  /** Returns a server's error handler. It also logs errors, unless the user gave an `errorHandler` but no `logger`. */
  errorHandlerFor(options: {
    readonly logger?: Logger | undefined;
    readonly errorHandler?: ((error: Error) => void) | undefined;
  }): (error: Error) => void {
    const { logger, errorHandler } = options;
    return (error) => {
      if (logger !== undefined || errorHandler === undefined) {
        this.logError(error);
      }
      errorHandler?.(error);
    };
  }

  info(details: LogDetails, message: string): void {
    this.write({ ...details, level: 'info', message });
  }

  warn(details: LogDetails, message: string): void {
    this.write({ ...details, level: 'warn', message });
  }

  error(details: LogDetails, message: string): void {
    this.write({ ...details, level: 'error', message });
  }

  write(record: LogMessage): void {
    this.memberId = record.memberId ?? this.memberId;
    const count = this.#droppedCount;
    if (count > 0) {
      this.#droppedCount = 0;
      this.#dispatch(droppedLogMessage(count, record.timeMs), count);
    }
    this.#dispatch(record, 1);
  }

  /** Deduplicates only this logger's messages. The loggers of subcomponents have already deduplicated theirs. */
  #deduplicate(record: LogMessage): void {
    for (const each of this.#deduplicator.deduplicate(record, this.#clock.nanoTime())) {
      this.write(each);
    }
  }

  #dispatch(record: LogMessage, count: number): void {
    const onLost = (): void => {
      this.#droppedCount += count;
    };
    try {
      // A logger with async methods returns a rejected promise instead of throwing, and an unhandled rejection would
      // crash the process.
      (dispatchLogMessage(this.#target, { ...record, memberId: this.memberId }) as Promise<void> | undefined)?.catch?.(
        onLost,
      );
    } catch {
      onLost();
    }
  }
}

/** Tracks the problems that were reported and are not yet resolved, by an arbitrary key. */
export class ActiveProblems<Key> {
  readonly #resolutionLoggers = new Map<Key, (message: MessageText) => void>();

  has(key: Key): boolean {
    return this.#resolutionLoggers.has(key);
  }

  /** Marks a problem as active. If it is already active, it keeps its start time. */
  begin(key: Key, logger: ComponentLogger, code: AeronErrorCode): void {
    this.#resolutionLoggers.set(key, this.#resolutionLoggers.get(key) ?? logger.beginProblem(code));
  }

  /** Logs the resolution, if the problem is active. */
  end(key: Key, message: MessageText): void {
    this.#resolutionLoggers.get(key)?.(message);
    this.#resolutionLoggers.delete(key);
  }
}
