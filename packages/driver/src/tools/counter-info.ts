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
import type { CopiedCounter, CounterType } from '../observe/counter-table.ts';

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

/** The counters that have the same session, stream and channel in their keys. A key may truncate the channel. */
export interface StreamGroup extends Omit<StreamIdentity, 'registrationId'> {
  readonly counters: readonly CopiedCounter[];
}

/** Groups the counters of these types, sorted by session, stream and channel. Skips those with a malformed key. */
export function groupByStream(counters: readonly CopiedCounter[], types: readonly CounterType[]): StreamGroup[] {
  const groups = new Map<string, StreamGroup & { counters: CopiedCounter[] }>();
  for (const counter of counters.filter(({ typeId }) => types.some((type) => type.typeId === typeId))) {
    const stream = readStreamCounterKey(counter.key);
    if (stream !== undefined) {
      const { sessionId, streamId, channel } = stream;
      const empty = { sessionId, streamId, channel, counters: [] };
      groups.getOrInsert(`${sessionId} ${streamId} ${channel}`, empty).counters.push(counter);
    }
  }
  return [...groups.values()].sort(
    (a, b) => a.sessionId - b.sessionId || a.streamId - b.streamId || (a.channel < b.channel ? -1 : 1),
  );
}
