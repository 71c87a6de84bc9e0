// SPDX-License-Identifier: Apache-2.0
/**
 * Builds the keys and labels of the driver's counters. They are identical to those of Java Aeron, so that tools of both
 * implementations find them. Text that does not fit is truncated.
 */
import { AtomicBuffer, MAX_COUNTER_KEY_LENGTH, MAX_COUNTER_LABEL_LENGTH } from '@aeron/core/internal';
import type { DRIVER_COUNTERS, DriverCounterRow } from './driver-counters.ts';
import { ChannelCounterKeyFlyweight } from './generated/channel-counter-key.ts';
import {
  HEARTBEAT_TIMESTAMP_KEY_BLOCK_LENGTH,
  HeartbeatTimestampKeyFlyweight,
} from './generated/heartbeat-timestamp-key.ts';
import {
  LOCAL_SOCKET_ADDRESS_KEY_MIN_LENGTH,
  LocalSocketAddressKeyFlyweight,
} from './generated/local-socket-address-key.ts';
import { STREAM_COUNTER_KEY_MIN_LENGTH, StreamCounterKeyFlyweight } from './generated/stream-counter-key.ts';
import { SYSTEM_COUNTER_KEY_BLOCK_LENGTH, SystemCounterKeyFlyweight } from './generated/system-counter-key.ts';
import { formatVersionInfo } from './system-counters.ts';

/** The maximum number of characters that appending a join position adds to a label. */
const JOIN_POSITION_MAX_LENGTH = 20;
const NO_POSITION = -1;

/** Type, key and label of a counter. */
export interface CounterIdentity {
  readonly typeId: number;
  readonly key: Uint8Array;
  /** At most MAX_COUNTER_LABEL_LENGTH ASCII characters. */
  readonly label: string;
}

/** The stream that a counter belongs to. */
export interface StreamIdentity {
  /** Registration id of the publication, the image or the subscription. */
  readonly registrationId: number;
  readonly sessionId: number;
  readonly streamId: number;
  /** Channel URI. */
  readonly channel: string;
}

type RowsWithKey<Kind extends DriverCounterRow['key']> = Extract<
  (typeof DRIVER_COUNTERS)[keyof typeof DRIVER_COUNTERS],
  { readonly key: Kind }
>;

/**
 * Builds the key and label of a counter of a publication, an image or a subscriber.
 *
 * @param joinPosition stream position at which a subscriber joined; -1 for none.
 * @source aeron-driver/StreamCounter
 */
export function streamCounter(
  row: RowsWithKey<'stream'> | DriverCounterRow,
  stream: StreamIdentity,
  joinPosition: number = NO_POSITION,
): CounterIdentity {
  const { registrationId, sessionId, streamId } = stream;
  const channel = stream.channel.slice(0, MAX_COUNTER_KEY_LENGTH - STREAM_COUNTER_KEY_MIN_LENGTH);
  const buffer = AtomicBuffer.allocate(StreamCounterKeyFlyweight.computeLength(channel.length));
  const key = new StreamCounterKeyFlyweight().wrap(buffer, 0);
  key.registrationId = registrationId;
  key.sessionId = sessionId;
  key.streamId = streamId;
  key.channel = channel;
  let label = truncateLabel(`${row.label}: ${registrationId} ${sessionId} ${streamId} ${stream.channel}`);
  if (joinPosition !== NO_POSITION && label.length < MAX_COUNTER_LABEL_LENGTH - JOIN_POSITION_MAX_LENGTH) {
    label += ` @${joinPosition}`;
  }
  return { typeId: row.typeId, key: buffer.bytes, label };
}

/**
 * Builds the key and label of a channel's counter. The label ends with a space, because the local address is appended
 * later.
 *
 * @source aeron-client/ChannelEndpointStatus
 */
export function channelCounter(row: RowsWithKey<'channel'>, channel: string): CounterIdentity {
  const truncatedChannel = channel.slice(0, MAX_COUNTER_KEY_LENGTH - 4);
  const buffer = AtomicBuffer.allocate(ChannelCounterKeyFlyweight.computeLength(truncatedChannel.length));
  new ChannelCounterKeyFlyweight().wrap(buffer, 0).channel = truncatedChannel;
  return { typeId: row.typeId, key: buffer.bytes, label: truncateLabel(`${row.label}: ${channel} `) };
}

/**
 * Returns the type id, key and label of the counter for a channel's local address. Once the channel is bound, the
 * driver writes the address into the key and appends it to the label: see {@link checkBoundAddress}.
 *
 * @source aeron-client/LocalSocketAddressStatus
 */
export function localSocketAddressCounter(
  row: RowsWithKey<'localSocketAddress'>,
  channelStatusId: number,
): CounterIdentity {
  const buffer = AtomicBuffer.allocate(LOCAL_SOCKET_ADDRESS_KEY_MIN_LENGTH);
  new LocalSocketAddressKeyFlyweight().wrap(buffer, 0).channelStatusId = channelStatusId;
  return { typeId: row.typeId, key: buffer.bytes, label: `${row.label}: ${channelStatusId} ` };
}

/**
 * Builds the key and label of a client's heartbeat counter. The client appends its name and version to the label: see
 * {@link heartbeatLabelSuffix}.
 *
 * @source aeron-client/HeartbeatTimestamp
 */
export function heartbeatCounter(row: RowsWithKey<'heartbeat'>, clientId: number): CounterIdentity {
  const buffer = AtomicBuffer.allocate(HEARTBEAT_TIMESTAMP_KEY_BLOCK_LENGTH);
  new HeartbeatTimestampKeyFlyweight().wrap(buffer, 0).clientId = clientId;
  return { typeId: row.typeId, key: buffer.bytes, label: `${row.label}: id=${clientId}` };
}

/** The text that a client appends to the label of its heartbeat counter. */
export function heartbeatLabelSuffix(clientName: string, version: string, commit: string): string {
  return ` name=${clientName} ${formatVersionInfo(version, commit)}`;
}

/** Extracts the client's name from the label of its heartbeat counter or session counter. */
export function clientNameInLabel(label: string): string {
  const rest = / name=(.*)/.exec(label)?.[1] ?? '';
  return rest.slice(0, Math.max(0, rest.indexOf(' version=')));
}

/** The key of a system counter. @source aeron-driver/SystemCounterDescriptor */
export function systemCounterKey(systemCounterId: number): Uint8Array {
  const buffer = AtomicBuffer.allocate(SYSTEM_COUNTER_KEY_BLOCK_LENGTH);
  new SystemCounterKeyFlyweight().wrap(buffer, 0).systemCounterId = systemCounterId;
  return buffer.bytes;
}

function truncateLabel(label: string): string {
  return label.slice(0, MAX_COUNTER_LABEL_LENGTH);
}
