// SPDX-License-Identifier: Apache-2.0
/** Formats times as the Java tools do, in the local time zone. */

const MAX_DATE_MS = 8.64e15;

/** `HH:mm:ss` */
export function formatTime(epochMs: number): string {
  const date = toClampedDate(epochMs);
  return [date.getHours(), date.getMinutes(), date.getSeconds()].map((part) => zeroPad(part, 2)).join(':');
}

/** `yyyy-MM-dd HH:mm:ss` */
export function formatDateTime(epochMs: number): string {
  const date = toClampedDate(epochMs);
  const day = [zeroPad(date.getFullYear(), 4), zeroPad(date.getMonth() + 1, 2), zeroPad(date.getDate(), 2)].join('-');
  return `${day} ${formatTime(epochMs)}`;
}

/** `yyyy-MM-dd HH:mm:ss.SSS+hhmm` */
export function formatTimestamp(epochMs: number): string {
  const date = toClampedDate(epochMs);
  const offsetMinutes = -date.getTimezoneOffset();
  const absolute = Math.abs(offsetMinutes);
  const zone = `${offsetMinutes < 0 ? '-' : '+'}${zeroPad(Math.floor(absolute / 60), 2)}${zeroPad(absolute % 60, 2)}`;
  return `${formatDateTime(epochMs)}.${zeroPad(date.getMilliseconds(), 3)}${zone}`;
}

/** `Mon Jan 02 15:04:05 UTC 2006`, as `date` prints it. */
export function formatLongDate(epochMs: number): string {
  const date = toClampedDate(epochMs);
  const zone = new Intl.DateTimeFormat('en-US', { timeZoneName: 'short' })
    .formatToParts(date)
    .find(({ type }) => type === 'timeZoneName')?.value;
  const day = date.toDateString().slice(0, 'Mon Jan 02'.length);
  return `${day} ${formatTime(epochMs)} ${zone ?? 'GMT'} ${date.getFullYear()}`;
}

/** Limits a time to the range of `Date`. */
function toClampedDate(epochMs: number): Date {
  return new Date(Math.min(Math.max(epochMs, -MAX_DATE_MS), MAX_DATE_MS));
}

function zeroPad(value: number, count: number): string {
  return String(value).padStart(count, '0');
}
