// SPDX-License-Identifier: Apache-2.0
/** Formats quantities and names for display. */
import type { ClientState, DriverState, MemberState } from './driver-state.ts';

const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

export function formatBytes(bytes: number): string {
  const power = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), BYTE_UNITS.length - 1);
  const value = bytes / 1024 ** power;
  return `${Number(value.toFixed(power > 0 && value < 100 ? 1 : 0))} ${BYTE_UNITS[power]}`;
}

export function formatDuration(durationMs: number): string {
  const seconds = Math.round(durationMs / 1000);
  if (durationMs < 1000) {
    return `${Number(durationMs.toPrecision(2))} ms`;
  }
  if (seconds < 120) {
    return `${seconds} s`;
  }
  return seconds < 7200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} h`;
}

export function formatCount(count: number, noun: string): string {
  return `${count.toLocaleString('en-US')} ${noun}${count === 1 ? '' : 's'}`;
}

export function describeProcess({ id, pid }: ClientState): string {
  if (pid !== null) {
    return `process ${pid}`;
  }
  // Older Java drivers, such as 1.47, leave the owner id of a publisher's counters at its default of 0.
  return id === 0 ? 'an unknown client' : `client ${id}`;
}

export function describeClient(client: ClientState): string {
  return client.name === '' ? describeProcess(client) : `${describeProcess(client)} (${client.name})`;
}

export function describeDriver({ machine, directory }: DriverState): string {
  return machine === '' ? directory : `${machine}:${directory}`;
}

export function describeMember({ memberId }: Pick<MemberState, 'memberId'>): string {
  return `Member ${memberId ?? '?'}`;
}

/** Reads a channel parameter without the URI parser, because a counter's label may truncate the channel. */
export function channelParameter(channel: string, name: string): string | undefined {
  return channel
    .split(/[?|]/)
    .find((part) => part.startsWith(`${name}=`))
    ?.slice(name.length + 1);
}
