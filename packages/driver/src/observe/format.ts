// SPDX-License-Identifier: Apache-2.0
/** Formats quantities and names for display. */
import { formatBytes } from '@aeron/base/internal-human-format';
import {
  type ClientState,
  type DriverState,
  type MemberState,
  type RecordingState,
  UNKNOWN_GAP,
} from './driver-state.ts';

// The page of `aeron-view` uses this module, so it must import nothing that needs Node's types.
export { formatBytes, formatDuration } from '@aeron/base/internal-human-format';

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

/** A server that has stopped stays a finding until it runs again, so the advice says how to end that. */
export function retirementAdviceOf(members: readonly MemberState[], drivers: readonly DriverState[]): string {
  const archives = drivers.flatMap(({ archives, status }) =>
    archives.filter(({ stop }) => stop || status === 'stopped'),
  );
  // A crashed driver's directory still has its servers' counters, so the finding stays until that is deleted too.
  const crashed = drivers.filter(({ hasShutDown, status }) => status === 'stopped' && !hasShutDown);
  const directories = new Set([...members, ...archives, ...crashed].flatMap(({ directory }) => directory ?? []));
  return `If you no longer need the data, delete ${[...directories].join(', ') || 'its directory'}.`;
}

const MAX_NAMED_STREAMS = 5;

export function describeStreams(streams: readonly { readonly streamId: number }[]): string {
  const ids = [...new Set(streams.map(({ streamId }) => streamId))].sort((a, b) => a - b);
  return ids.length > MAX_NAMED_STREAMS
    ? formatCount(ids.length, 'stream')
    : `stream${ids.length === 1 ? '' : 's'} ${ids.join(', ')}`;
}

/** The total length of the gaps before the recordings. */
export function describeGaps(recordings: readonly Pick<RecordingState, 'skippedBytes'>[]): string {
  const known = recordings.filter(({ skippedBytes }) => skippedBytes !== UNKNOWN_GAP);
  const length = formatBytes(known.reduce((sum, { skippedBytes }) => sum + skippedBytes, 0));
  return known.length === 0 ? 'unknown length' : `${known.length < recordings.length ? 'at least ' : ''}${length}`;
}

/** Reads a channel parameter without the URI parser, because a counter's label may truncate the channel. */
export function channelParameter(channel: string, name: string): string | undefined {
  return channel
    .split(/[?|]/)
    .find((part) => part.startsWith(`${name}=`))
    ?.slice(name.length + 1);
}
