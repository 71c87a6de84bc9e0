// SPDX-License-Identifier: Apache-2.0
/** Interface of the line formats. */
import type { LogEvent } from '../decode/log-event.ts';

/** Formats events as log lines. */
export interface LineFormat {
  /** Formats an event without a trailing line terminator. The result is one line, unless it contains a hex dump. */
  line(event: LogEvent): string;
  /** Formats the first line of a log file. It shows the monotonic time together with the wall-clock time. */
  started(timeNs: number, dateTime: string, loggers: string): string;
  /** Line that reports lost events. */
  dropped(timeNs: number, count: number, total: number): string;
}
