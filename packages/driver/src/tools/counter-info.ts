// SPDX-License-Identifier: Apache-2.0
/** Decodes the keys of a driver's counters, and groups the counters by stream. Pure. */
import {
  ChannelEndpointStatus,
  channelEndpointStatusName,
  DRIVER_COUNTERS,
  readChannelCounterKey,
  readHeartbeatKey,
  readLocalSocketAddressKey,
  readStreamCounterKey,
  readSystemCounterKey,
  type StreamIdentity,
  SYSTEM_COUNTER_TYPE_ID,
  SYSTEM_COUNTERS,
} from '@aeron/codecs/internal';
import type { CopiedCounter } from '../observe/counter-table.ts';

const KEY_LAYOUT_BY_TYPE_ID = new Map<number, string>(
  Object.values(DRIVER_COUNTERS).map(({ typeId, key }) => [typeId, key]),
);
export const CHANNEL_STATUS_TYPE_IDS: ReadonlySet<number> = new Set([
  DRIVER_COUNTERS.SEND_CHANNEL_STATUS.typeId,
  DRIVER_COUNTERS.RECEIVE_CHANNEL_STATUS.typeId,
]);

/** A counter with all details, for JSON output. */
export function counterInfo(row: CopiedCounter): Readonly<Record<string, unknown>> {
  const { id, typeId, exactValue: value, registrationId, ownerId, label } = row;
  const referenceId = Number(row.referenceId);
  const status = CHANNEL_STATUS_TYPE_IDS.has(typeId) ? { status: channelEndpointStatusName(Number(value)) } : {};
  const key = decodeKey(row);
  const info = { id, typeId, value, ...status, label, registrationId, ownerId, referenceId };
  return key === undefined ? info : { ...info, key };
}

/** The fields of the key. Undefined if the key is malformed or its layout is unknown. */
function decodeKey({ typeId, key }: CopiedCounter): object | undefined {
  if (typeId === SYSTEM_COUNTER_TYPE_ID) {
    const systemCounterId = readSystemCounterKey(key);
    return { systemCounterId, name: SYSTEM_COUNTERS.find(({ id }) => id === systemCounterId)?.name };
  }
  switch (KEY_LAYOUT_BY_TYPE_ID.get(typeId)) {
    case 'stream':
      return readStreamCounterKey(key);
    case 'channel':
      return { channel: readChannelCounterKey(key) };
    case 'localSocketAddress':
      return readLocalSocketAddressKey(key);
    case 'heartbeat':
      return { clientId: readHeartbeatKey(key) };
    default:
      return undefined;
  }
}

/** Whether the counter belongs to a channel that could not be opened. */
export function isErroredChannel({ typeId, value }: CopiedCounter): boolean {
  return CHANNEL_STATUS_TYPE_IDS.has(typeId) && value === ChannelEndpointStatus.ERRORED;
}

/** A counter of a stream, with the fields of its key. */
export interface StreamCounter extends Pick<CopiedCounter, 'typeId' | 'label' | 'referenceId'> {
  readonly value: bigint;
  readonly stream: StreamIdentity;
}

/** One stream and all of its counters, in the order of their ids. */
export interface StreamGroup {
  readonly sessionId: number;
  readonly streamId: number;
  /** The channel as stored in the counter's key, where it may be truncated. */
  readonly channel: string;
  readonly counters: readonly StreamCounter[];
}

/**
 * Groups the counters that have one of these type ids by stream. The groups are sorted by session, stream and channel.
 * Counters with a malformed key are skipped.
 */
export function groupByStream(counters: readonly CopiedCounter[], typeIds: ReadonlySet<number>): StreamGroup[] {
  const groups = new Map<string, StreamGroup & { counters: StreamCounter[] }>();
  for (const { typeId, key, label, exactValue, referenceId } of counters) {
    const stream = typeIds.has(typeId) ? readStreamCounterKey(key) : undefined;
    if (stream !== undefined) {
      const { sessionId, streamId, channel } = stream;
      const name = `${sessionId} ${streamId} ${channel}`;
      const group = groups.getOrInsertComputed(name, () => ({ sessionId, streamId, channel, counters: [] }));
      group.counters.push({ typeId, label, referenceId, value: exactValue, stream });
    }
  }
  return [...groups.values()].sort(compareStreams);
}

function compareStreams(a: StreamGroup, b: StreamGroup): number {
  return a.sessionId - b.sessionId || a.streamId - b.streamId || compareText(a.channel, b.channel);
}

function compareText(a: string, b: string): number {
  if (a === b) {
    return 0;
  }
  return a < b ? -1 : 1;
}
