// SPDX-License-Identifier: Apache-2.0

/** `yyyy-MM-dd HH:mm:ss` in the time zone of this machine. */
export function localTime(epochMs: number): string {
  const date = new Date(epochMs);
  const [year, ...rest] = [
    date.getFullYear(),
    date.getMonth() + 1,
    date.getDate(),
    date.getHours(),
    date.getMinutes(),
    date.getSeconds(),
  ];
  const [month, day, hours, minutes, seconds] = rest.map((part) => String(part).padStart(2, '0'));
  return `${year}-${month}-${day} ${hours}:${minutes}:${seconds}`;
}
