// SPDX-License-Identifier: Apache-2.0
/**
 * The counters of streams, channels and clients, one row each. Several counters can share a type id; then the label
 * distinguishes them. The system counters are in system-counters.ts.
 */

import { widenStrings } from '@aeron/core/internal';
import type { CounterKind, CounterUnit } from './counter-kinds.ts';

/** The layout of a counter's key: see tools/codegen/tables/status. Only the name resolver uses `empty` and `index`. */
export type CounterKeyKind = 'stream' | 'channel' | 'localSocketAddress' | 'heartbeat' | 'empty' | 'index';

/** Who owns a counter. The counter's owner id is the id of a client, or 0 or -1 for the driver. */
export type CounterOwner = 'client' | 'driver';

/** Describes one type of stream, channel or client counter. */
export interface DriverCounterRow {
  readonly typeId: number;
  /** The text with which the counter's label starts. */
  readonly label: string;
  readonly key: CounterKeyKind;
  readonly owner: CounterOwner;
  readonly kind: CounterKind;
  readonly unit?: CounterUnit;
  readonly doc: string;
}

const positionRow = (typeId: number, label: string, doc: string) =>
  ({ typeId, label, key: 'stream', owner: 'client', kind: 'gauge', unit: 'bytes', doc }) as const;
const countRow = (typeId: number, label: string, doc: string) =>
  ({ typeId, label, key: 'stream', owner: 'client', kind: 'count', doc }) as const;
const channel = (typeId: number, label: string, doc: string) =>
  ({ typeId, label, key: 'channel', owner: 'driver', kind: 'gauge', doc }) as const;

/** All counters of streams, channels and clients. @source aeron-client/AeronCounters */
export const DRIVER_COUNTERS = /* @__PURE__ */ widenStrings({
  PUBLISHER_LIMIT: positionRow(1, 'pub-lmt', 'Position up to which flow control allows publishing.'),
  SENDER_POSITION: positionRow(2, 'snd-pos', 'Position up to which the sender has sent.'),
  RECEIVER_HWM: positionRow(
    3,
    'rcv-hwm',
    'Highest position received from a publisher, even if earlier data is still missing.',
  ),
  SUBSCRIBER_POSITION: positionRow(4, 'sub-pos', 'Position up to which a subscriber has consumed.'),
  RECEIVER_POSITION: positionRow(
    5,
    'rcv-pos',
    'Position up to which the stream of a publisher has been received without gaps.',
  ),
  SEND_CHANNEL_STATUS: channel(
    6,
    'snd-channel',
    'Status of a sending channel: -1 errored, 0 initialising, 1 active, 2 closing.',
  ),
  RECEIVE_CHANNEL_STATUS: channel(
    7,
    'rcv-channel',
    'Status of a receiving channel: -1 errored, 0 initialising, 1 active, 2 closing.',
  ),
  SENDER_LIMIT: positionRow(9, 'snd-lmt', 'Position up to which flow control allows sending.'),
  CUBIC_RTT: {
    typeId: 10,
    label: 'rcv-cc-cubic-rtt',
    key: 'stream',
    owner: 'driver',
    kind: 'gauge',
    unit: 'ns',
    doc: 'Round-trip time measured by CUBIC congestion control.',
  },
  CUBIC_WINDOW: {
    typeId: 10,
    label: 'rcv-cc-cubic-wnd',
    key: 'stream',
    owner: 'driver',
    kind: 'gauge',
    unit: 'bytes',
    doc: 'Size of the CUBIC congestion window.',
  },
  CLIENT_HEARTBEAT: {
    typeId: 11,
    label: 'client-heartbeat',
    key: 'heartbeat',
    owner: 'client',
    kind: 'gauge',
    unit: 'ms',
    doc: "Time of a client's last heartbeat, since the Unix epoch.",
  },
  PUBLISHER_POSITION_CONCURRENT: positionRow(
    12,
    'pub-pos (concurrent)',
    'Position up to which a publication has been written. Updated periodically.',
  ),
  PUBLISHER_POSITION_EXCLUSIVE: positionRow(
    12,
    'pub-pos (exclusive)',
    'Position up to which an exclusive publication has been written. Updated periodically.',
  ),
  SENDER_BACK_PRESSURE_EVENTS: countRow(13, 'snd-bpe', 'Number of times that flow control stopped the sender.'),
  SEND_LOCAL_SOCKET_ADDRESS: {
    typeId: 14,
    label: 'snd-local-sockaddr',
    key: 'localSocketAddress',
    owner: 'driver',
    kind: 'gauge',
    doc: 'Local address of a sending channel.',
  },
  RECEIVE_LOCAL_SOCKET_ADDRESS: {
    typeId: 14,
    label: 'rcv-local-sockaddr',
    key: 'localSocketAddress',
    owner: 'driver',
    kind: 'gauge',
    doc: 'Local address of a receiving channel.',
  },
  RESOLVER_NEIGHBORS: {
    typeId: 15,
    label: 'Resolver neighbors',
    key: 'empty',
    owner: 'driver',
    kind: 'gauge',
    doc: 'Other drivers known to the name resolver.',
  },
  RESOLVER_CACHE_ENTRIES: {
    typeId: 16,
    label: 'Resolver cache entries',
    key: 'empty',
    owner: 'driver',
    kind: 'gauge',
    doc: 'Names in the cache of the name resolver.',
  },
  FLOW_CONTROL_RECEIVERS: {
    typeId: 17,
    label: 'fc-receivers',
    key: 'stream',
    owner: 'driver',
    kind: 'gauge',
    doc: 'Receivers tracked by flow control.',
  },
  MDC_DESTINATIONS: channel(18, 'mdc-num-dest', 'Number of destinations of a channel.'),
  SENDER_NAKS_RECEIVED: countRow(19, 'snd-naks-received', 'Number of NAKs received by a publication.'),
  RECEIVER_NAKS_SENT: countRow(20, 'rcv-naks-sent', 'Number of NAKs sent for one incoming stream.'),
  RESOLVER_BOOTSTRAP_NEIGHBOR: {
    typeId: 21,
    label: 'Bootstrap neighbor',
    key: 'index',
    owner: 'driver',
    kind: 'gauge',
    doc: '1 if the name resolver is using this bootstrap neighbour, which is a driver that it contacts to discover other drivers.',
  },
  LOG_MEMORY: positionRow(
    10_002,
    'log-mem',
    'Memory used by the log buffer of one outgoing or incoming stream. Updated periodically.',
  ),
  PLACEHOLDER_POSITION: positionRow(
    10_003,
    'placeholder-pos',
    'Position at which a subscription with placeholder=true joined.',
  ),
  PATH_RATE: channel(
    10_004,
    'path-rate',
    'Bytes per second that arrive at one remote host. The counters of a path exist while it holds streams back, and for 10 s longer.',
  ),
  PATH_RTT: { ...channel(10_005, 'path-rtt', 'Round-trip time to one remote host.'), unit: 'ns' },
  PATH_LOSS_PERCENT: channel(10_006, 'path-loss', 'Percentage of the bytes to one remote host that were lost.'),
  PATH_LIMIT: channel(
    10_007,
    'path-limit',
    'What limited the streams to one remote host in the last second: 0 their publishers or subscribers, 1 the link, 2 lasting loss.',
  ),
} as const satisfies Readonly<Record<string, DriverCounterRow>>);

/** Type id of all system counters. */
export const SYSTEM_COUNTER_TYPE_ID = 0;
/** First type id for counters of applications. Lower ids belong to Aeron. */
export const FIRST_APPLICATION_COUNTER_TYPE_ID = 1000;

/** The ranges of type ids below {@link FIRST_APPLICATION_COUNTER_TYPE_ID}, by component. Both ends are inclusive. */
export const COUNTER_TYPE_RANGES: readonly { readonly from: number; readonly to: number; readonly owner: string }[] = [
  { from: 0, to: 99, owner: 'client and driver' },
  { from: 100, to: 199, owner: 'archive' },
  { from: 200, to: 299, owner: 'cluster' },
  { from: 300, to: 399, owner: 'selector' },
  { from: 500, to: 599, owner: 'sequencer' },
];

/** Type ids below 100 that belong to optional transports. Both ends are inclusive. */
export const TRANSPORT_COUNTER_TYPE_RANGES = [
  { from: 50, to: 60, owner: 'ef_vi' },
  { from: 61, to: 63, owner: 'VMA' },
  { from: 65, to: 74, owner: 'ATS' },
  { from: 75, to: 95, owner: 'DPDK' },
] as const;

/** The status values of a channel endpoint. @source aeron-client/ChannelEndpointStatus */
export const ChannelEndpointStatus = { ERRORED: -1, INITIALIZING: 0, ACTIVE: 1, CLOSING: 2 } as const;

/** The value that is used as the status counter id of IPC and spy channels, which have no status counter. */
export const NO_CHANNEL_STATUS_ID = -1;

/** The name of a channel endpoint status. */
export function channelEndpointStatusName(status: number): string {
  const row = Object.entries(ChannelEndpointStatus).find(([, value]) => value === status);
  return row === undefined ? `unknown id=${status}` : row[0];
}

/**
 * Status of the channel of a publication or subscription. A channel without a status counter is always active. A
 * channel whose counter is not known yet is initialising.
 *
 * @param counterValue returns the value of a counter.
 */
export function channelStatusOf(channelStatusId: number, counterValue: (counterId: number) => number): number {
  if (channelStatusId === NO_CHANNEL_STATUS_ID) {
    return ChannelEndpointStatus.ACTIVE;
  }
  return channelStatusId === 0 ? ChannelEndpointStatus.INITIALIZING : counterValue(channelStatusId);
}
