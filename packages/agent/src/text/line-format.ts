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

/** Formats a time as `2026-08-01 12:34:56.789+0200`, in the time zone of the machine. */
export function dateTimeText(epochMs: number): string {
  const date = new Date(epochMs);
  const pad2 = (value: number): string => String(value).padStart(2, '0');
  const day = `${date.getFullYear()}-${pad2(date.getMonth() + 1)}-${pad2(date.getDate())}`;
  const time = `${pad2(date.getHours())}:${pad2(date.getMinutes())}:${pad2(date.getSeconds())}`;
  const offset = -date.getTimezoneOffset();
  const zone = `${offset < 0 ? '-' : '+'}${pad2(Math.floor(Math.abs(offset) / 60))}${pad2(Math.abs(offset) % 60)}`;
  return `${day} ${time}.${String(date.getMilliseconds()).padStart(3, '0')}${zone}`;
}
