// SPDX-License-Identifier: Apache-2.0
/**
 * The driver-wide counters, one row each. A row's index serves as the system counter id, as the counter id and as the
 * registration id. The driver appends its threading mode, thresholds or version to some labels.
 */

import { type CountersReader, widenStrings } from '@aeron/core/internal';
import type { CounterKind, CounterUnit } from './counter-kinds.ts';

/** A system counter. */
export interface SystemCounterRow {
  readonly id: number;
  readonly name: string;
  /** The label as in Java Aeron, without the parts that the driver appends. */
  readonly label: string;
  readonly kind: CounterKind;
  readonly unit?: CounterUnit;
  /** What the counter measures, and what a rising value means. */
  readonly doc: string;
}

/** All system counters by id. @source aeron-driver/SystemCounterDescriptor */
export const SYSTEM_COUNTERS = /* @__PURE__ */ widenStrings([
  {
    id: 0,
    name: 'BYTES_SENT',
    label: 'Bytes sent',
    kind: 'count',
    unit: 'bytes',
    doc: 'Bytes of data and heartbeats sent, excluding retransmissions.',
  },
  {
    id: 1,
    name: 'BYTES_RECEIVED',
    label: 'Bytes received',
    kind: 'count',
    unit: 'bytes',
    doc: 'Bytes of all datagrams received by data sockets.',
  },
  {
    id: 2,
    name: 'RECEIVER_PROXY_FAILS',
    label: 'Failed offers to ReceiverProxy',
    kind: 'count',
    doc: "Commands that overflowed the queue of the driver's receiver. It rises without enough CPU time.",
  },
  {
    id: 3,
    name: 'SENDER_PROXY_FAILS',
    label: 'Failed offers to SenderProxy',
    kind: 'count',
    doc: "Commands that overflowed the queue of the driver's sender. Rises when the sender thread lacks CPU time.",
  },
  {
    id: 4,
    name: 'CONDUCTOR_PROXY_FAILS',
    label: 'Failed offers to DriverConductorProxy',
    kind: 'count',
    doc: 'Commands that overflowed the queue of the conductor. Rises when the conductor lacks CPU time.',
  },
  {
    id: 5,
    name: 'NAK_MESSAGES_SENT',
    label: 'NAKs sent',
    kind: 'count',
    doc: 'Retransmission requests sent. Rises with inbound packet loss.',
  },
  {
    id: 6,
    name: 'NAK_MESSAGES_RECEIVED',
    label: 'NAKs received',
    kind: 'count',
    doc: 'Retransmission requests received from other machines. Rises with outbound packet loss.',
  },
  {
    id: 7,
    name: 'STATUS_MESSAGES_SENT',
    label: 'Status Messages sent',
    kind: 'count',
    doc: 'Status messages sent by receivers on this machine.',
  },
  {
    id: 8,
    name: 'STATUS_MESSAGES_RECEIVED',
    label: 'Status Messages received',
    kind: 'count',
    doc: 'Status messages from receivers on other machines. If it does not rise while publishing, there is no receiver, or its reports are lost.',
  },
  {
    id: 9,
    name: 'HEARTBEATS_SENT',
    label: 'Heartbeats sent',
    kind: 'count',
    doc: 'Heartbeat frames sent. An idle publication sends them.',
  },
  {
    id: 10,
    name: 'HEARTBEATS_RECEIVED',
    label: 'Heartbeats received',
    kind: 'count',
    doc: 'Heartbeat frames received.',
  },
  {
    id: 11,
    name: 'RETRANSMITS_SENT',
    label: 'Retransmits sent',
    kind: 'count',
    doc: 'Retransmissions in response to NAKs.',
  },
  {
    id: 12,
    name: 'FLOW_CONTROL_UNDER_RUNS',
    label: 'Flow control under runs',
    kind: 'count',
    doc: 'Packets with already consumed data. Mostly duplicates, from retransmissions or from the network.',
  },
  {
    id: 13,
    name: 'FLOW_CONTROL_OVER_RUNS',
    label: 'Flow control over runs',
    kind: 'count',
    doc: 'Packets dropped because they are beyond the receiver window. The sender ignores flow control, or uses another window size.',
  },
  {
    id: 14,
    name: 'INVALID_PACKETS',
    label: 'Invalid packets',
    kind: 'count',
    doc: 'Received datagrams that are not Aeron frames. Another application may be sending to the port.',
  },
  {
    id: 15,
    name: 'ERRORS',
    label: 'Errors: ',
    kind: 'count',
    doc: "Errors in the driver's error log. `error-stat` shows them.",
  },
  {
    id: 16,
    name: 'SHORT_SENDS',
    label: 'Short sends',
    kind: 'count',
    doc: 'Datagrams that a socket did not accept. The send buffer is too small, or the address is unreachable.',
  },
  {
    id: 17,
    name: 'FREE_FAILS',
    label: 'Failed attempts to free log buffers',
    kind: 'count',
    doc: 'Failed attempts to delete a log buffer file. The driver retries them.',
  },
  {
    id: 18,
    name: 'SENDER_FLOW_CONTROL_LIMITS',
    label: 'Sender flow control limits, i.e. back-pressure events',
    kind: 'count',
    doc: 'How often flow control stopped a sender, because receivers on other machines do not keep up.',
  },
  {
    id: 19,
    name: 'UNBLOCKED_PUBLICATIONS',
    label: 'Unblocked Publications',
    kind: 'count',
    doc: 'Messages left incomplete by a publisher that crashed or stalled. The driver replaced them with padding.',
  },
  {
    id: 20,
    name: 'UNBLOCKED_COMMANDS',
    label: 'Unblocked Control Commands',
    kind: 'count',
    doc: 'Commands left incomplete by a client that died or was suspended.',
  },
  {
    id: 21,
    name: 'POSSIBLE_TTL_ASYMMETRY',
    label: 'Possible TTL Asymmetry',
    kind: 'count',
    doc: 'Multicast connection attempts (SETUP frames) whose responses do not seem to reach the sender. Check the TTL on both sides.',
  },
  {
    id: 22,
    name: 'CONTROLLABLE_IDLE_STRATEGY',
    label: 'ControllableIdleStrategy status',
    kind: 'gauge',
    doc: 'Idle mode of threads with the idle strategy `controllable`: 1 noop, 2 spin, 3 yield, 4 park.',
  },
  {
    id: 23,
    name: 'LOSS_GAP_FILLS',
    label: 'Loss gap fills',
    kind: 'count',
    doc: 'Gaps in unreliable streams that were filled with padding. This data is lost for subscribers.',
  },
  {
    id: 24,
    name: 'CLIENT_TIMEOUTS',
    label: 'Client liveness timeouts',
    kind: 'count',
    doc: 'Clients that exited without closing, or sent no heartbeat in time. The driver freed their resources.',
  },
  {
    id: 25,
    name: 'RESOLUTION_CHANGES',
    label: 'Resolution changes',
    kind: 'count',
    doc: 'How often a host name resolved to a new address.',
  },
  {
    id: 26,
    name: 'CONDUCTOR_MAX_CYCLE_TIME',
    label: 'Conductor max cycle time doing its work in ns',
    kind: 'gauge',
    unit: 'ns',
    doc: 'Duration of the longest duty cycle of the conductor.',
  },
  {
    id: 27,
    name: 'CONDUCTOR_CYCLE_TIME_THRESHOLD_EXCEEDED',
    label: 'Conductor work cycle exceeded threshold count',
    kind: 'count',
    doc: 'Slow duty cycles of the conductor. The label has the threshold.',
  },
  {
    id: 28,
    name: 'SENDER_MAX_CYCLE_TIME',
    label: 'Sender max cycle time doing its work in ns',
    kind: 'gauge',
    unit: 'ns',
    doc: 'Duration of the longest duty cycle of the sender.',
  },
  {
    id: 29,
    name: 'SENDER_CYCLE_TIME_THRESHOLD_EXCEEDED',
    label: 'Sender work cycle exceeded threshold count',
    kind: 'count',
    doc: 'Slow duty cycles of the sender. The label has the threshold.',
  },
  {
    id: 30,
    name: 'RECEIVER_MAX_CYCLE_TIME',
    label: 'Receiver max cycle time doing its work in ns',
    kind: 'gauge',
    unit: 'ns',
    doc: 'Duration of the longest duty cycle of the receiver.',
  },
  {
    id: 31,
    name: 'RECEIVER_CYCLE_TIME_THRESHOLD_EXCEEDED',
    label: 'Receiver work cycle exceeded threshold count',
    kind: 'count',
    doc: 'Slow duty cycles of the receiver. The label has the threshold.',
  },
  {
    id: 32,
    name: 'NAME_RESOLVER_MAX_TIME',
    label: 'NameResolver max time in ns',
    kind: 'gauge',
    unit: 'ns',
    doc: 'Maximum duration of a name resolution.',
  },
  {
    id: 33,
    name: 'NAME_RESOLVER_TIME_THRESHOLD_EXCEEDED',
    label: 'NameResolver exceeded threshold count',
    kind: 'count',
    doc: 'Slow name resolutions. The label has the threshold.',
  },
  {
    id: 34,
    name: 'AERON_VERSION',
    label: 'Aeron software: ',
    kind: 'gauge',
    doc: 'Version of the driver, with one byte each for major, minor and patch. The label has the version as text.',
  },
  {
    id: 35,
    name: 'BYTES_CURRENTLY_MAPPED',
    label: 'Bytes currently mapped',
    kind: 'gauge',
    unit: 'bytes',
    doc: 'Bytes of all files that the driver has mapped.',
  },
  {
    id: 36,
    name: 'RETRANSMITTED_BYTES',
    label: 'Retransmitted bytes',
    kind: 'count',
    unit: 'bytes',
    doc: 'Bytes that were retransmitted.',
  },
  {
    id: 37,
    name: 'RETRANSMIT_OVERFLOW',
    label: 'Retransmit Pool Overflow count',
    kind: 'count',
    doc: 'NAKs that were ignored because too many retransmissions were active.',
  },
  {
    id: 38,
    name: 'ERROR_FRAMES_RECEIVED',
    label: 'Error Frames received',
    kind: 'count',
    doc: 'Streams rejected by receivers on other machines.',
  },
  {
    id: 39,
    name: 'ERROR_FRAMES_SENT',
    label: 'Error Frames sent',
    kind: 'count',
    doc: 'Streams rejected by receivers on this machine.',
  },
  {
    id: 40,
    name: 'PUBLICATIONS_REVOKED',
    label: 'Publications Revoked',
    kind: 'count',
    doc: 'Revoked publications. Their subscribers dropped the unread messages.',
  },
  {
    id: 41,
    name: 'PUBLICATION_IMAGES_REVOKED',
    label: 'Publication Images Revoked',
    kind: 'count',
    doc: 'Images that ended because the publisher revoked its publication.',
  },
  {
    id: 42,
    name: 'IMAGES_REJECTED',
    label: 'Images rejected',
    kind: 'count',
    doc: 'Images rejected by subscribers.',
  },
  {
    id: 43,
    name: 'CONTROL_PROTOCOL_VERSION',
    label: 'Control protocol version',
    kind: 'gauge',
    doc: 'Version of the control protocol between clients and the driver, with one byte each for major, minor and patch.',
  },
  {
    id: 44,
    name: 'STATUS_MESSAGES_REJECTED',
    label: 'Status Messages rejected',
    kind: 'count',
    doc: 'Status messages with values that are invalid for their stream.',
  },
  {
    id: 45,
    name: 'NATIVE_RESOURCE_AGENT_PROXY_FAILS',
    label: 'Failed offers to NativeResourceAgentProxy',
    kind: 'count',
    doc: 'Commands that overflowed the queue of the native resource agent, the part of the driver that manages files and sockets.',
  },
] as const satisfies readonly SystemCounterRow[]);

type Rows = (typeof SYSTEM_COUNTERS)[number];
/** Name of a system counter. */
export type SystemCounterName = Rows['name'];

/** System counter id by name. */
export const SystemCounterId = Object.fromEntries(SYSTEM_COUNTERS.map(({ name, id }) => [name, id])) as {
  readonly [Row in Rows as Row['name']]: Row['id'];
};

/** Formats `version=… commit=…`, the end of the labels of ERRORS, AERON_VERSION and client heartbeats. */
export function formatVersionInfo(version: string, commit: string): string {
  return `version=${version} commit=${commit}`;
}

// The counters of transport security. Only a driver with keys has them. Java Aeron has no such counters.

export const SECURITY_COUNTER_TYPE_ID = 10_020;

export const SECURITY_COUNTERS = {
  trustedKeys: {
    label: 'Security: trusted keys',
    doc: 'Keys that the driver currently trusts, including its own. The label ends with the AEAD implementation in use: `fast` or `portable`.',
  },
  handshakes: { label: 'Security: handshakes', doc: 'Completed handshakes, including session renewals.' },
  plain: {
    label: 'Security: plaintext datagrams',
    doc: 'Unencrypted datagrams dropped on a secure channel.',
  },
  forged: {
    label: 'Security: forged datagrams',
    doc: 'Datagrams dropped because they were truncated, malformed or failed authentication.',
  },
  replayed: {
    label: 'Security: replayed datagrams',
    doc: 'Datagrams dropped because they were duplicates, or were handshakes that this driver had sent itself.',
  },
  sessionless: {
    label: 'Security: datagrams without session',
    doc: 'Datagrams dropped because their session or handshake is unknown. A few such drops are normal after a restart.',
  },
  otherKey: {
    label: 'Security: handshakes for other keys',
    doc: 'Handshakes dropped because they were for another driver. A few such drops are normal, because a peer tries each key that it trusts.',
  },
  rejected: {
    label: 'Security: rejected handshakes',
    doc: 'Handshakes dropped because the key is not allowed on the channel. The error log gives the reason.',
  },
  throttled: {
    label: 'Security: throttled handshakes',
    doc: 'Handshakes throttled because their rate was too high. Each was dropped, or its sender was first asked to prove its address (a cookie challenge).',
  },
} as const;

export function hasTransportSecurity(counters: CountersReader): boolean {
  for (let id = counters.nextAllocated(0); id >= 0; id = counters.nextAllocated(id + 1)) {
    if (counters.getCounterTypeId(id) === SECURITY_COUNTER_TYPE_ID) {
      return true;
    }
  }
  return false;
}
