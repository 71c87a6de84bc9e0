// SPDX-License-Identifier: Apache-2.0
/**
 * Handles errors that can't be thrown to a caller: counts them, records them in the error log, and passes them to a
 * delegate. Never throws. An error that can't be recorded is printed.
 *
 * @source agrona/CountedErrorHandler, agrona/LoggingErrorHandler
 */

import { errorText } from '../base/error-data.ts';
import { DistinctErrorLog, ERROR_TEXT_OFFSET } from '../counters/distinct-error-log.ts';
import type { ComponentLogger } from '../log/component-logger.ts';
import type { MarkFile } from '../mark-file/mark-file.ts';
import type { Clock } from '../platform/platform.ts';
import type { ErrorHandler } from './agent.ts';

export interface CountedErrorHandlerOptions {
  readonly errorLog: DistinctErrorLog;
  readonly errorCounter?: { readonly isClosed: boolean; increment(): unknown } | undefined;
  /** Gets each error after it was recorded. */
  readonly delegate?: ErrorHandler | undefined;
  /** Prints errors that do not fit into the error log, and all errors after `close`. */
  readonly print: (text: string) => void;
}

export class CountedErrorHandler {
  /** The counter of errors. It can be set later, if it does not exist when the handler is created. */
  counter: CountedErrorHandlerOptions['errorCounter'];
  /** Handles one error. The function needs no `this`, so it can be passed as a callback. */
  readonly onError: ErrorHandler;
  /**
   * Like `onError`, for an error caused by a remote caller. The error log is never emptied, so each caller's quota is
   * half of the space that other callers have not used. Beyond its quota, a caller's errors are only counted and passed
   * to the delegate.
   */
  readonly onCallerError: (error: Error, caller: string) => void;
  /** The logged messages that remote callers caused, and the bytes per caller. The error log's size bounds both. */
  readonly #callerMessages = new Set<string>();
  readonly #logBytesByCaller = new Map<string, number>();
  #totalCallerLogBytes = 0;
  #isClosed = false;

  constructor(options: CountedErrorHandlerOptions) {
    this.counter = options.errorCounter;
    this.onError = (error) => this.#onError(error, options);
    this.onCallerError = (error, caller) => this.#onError(error, options, caller);
  }

  /** Stops using the error log and the counter. Call this method before their memory is unmapped. */
  close(): void {
    this.#isClosed = true;
  }

  #onError(error: Error, options: CountedErrorHandlerOptions, caller?: string): void {
    if (this.#isClosed) {
      options.print(`error log is closed\n${errorText(error)}`);
      return;
    }
    if (this.counter?.isClosed === false) {
      this.counter.increment();
    }
    if (caller === undefined || this.#tryCharge(caller, errorText(error), options.errorLog)) {
      recordOrPrint(error, options);
    }
    try {
      options.delegate?.(error);
    } catch (cause) {
      recordOrPrint(new Error('error handler failed', { cause }), options);
    }
  }

  /**
   * Adds an error message's size to the caller's usage of the error log. A duplicate adds nothing.
   * @returns whether the message fits into the caller's quota.
   */
  #tryCharge(caller: string, text: string, errorLog: DistinctErrorLog): boolean {
    if (this.#callerMessages.has(text)) {
      return true;
    }
    const length = ERROR_TEXT_OFFSET + Buffer.byteLength(text);
    const callerLogBytes = (this.#logBytesByCaller.get(caller) ?? 0) + length;
    if (callerLogBytes > errorLog.buffer.capacity - this.#totalCallerLogBytes - length) {
      return false;
    }
    this.#callerMessages.add(text);
    this.#logBytesByCaller.set(caller, callerLogBytes);
    this.#totalCallerLogBytes += length;
    return true;
  }
}

function recordOrPrint(error: Error, { errorLog, print }: CountedErrorHandlerOptions): void {
  if (!errorLog.record(error)) {
    print(`error log is full, consider increasing the length of the error buffer\n${errorText(error)}`);
  }
}

// Sends the errors of a server to the error log in its mark file, to its error counter, and to the code that launched
// the server.

/**
 * The error handler of a server. Set `counter` once the server has connected to its media driver. Close this handler
 * before closing the mark file.
 */
export class ServerErrorHandler extends CountedErrorHandler {
  /** @param hooks `onError` receives every error after it was logged.  */
  constructor(
    { errorLog }: Pick<MarkFile, 'errorLog'>,
    clock: Clock,
    hooks: { readonly onError: ErrorHandler; readonly logger: ComponentLogger },
  ) {
    super({
      errorLog: new DistinctErrorLog(errorLog, clock),
      delegate: hooks.onError,
      print: (text) => hooks.logger.log('ERROR_LOG_UNAVAILABLE', text),
    });
  }
}
