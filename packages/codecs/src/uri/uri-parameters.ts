// SPDX-License-Identifier: Apache-2.0
/**
 * The table of all parameters of channel URIs, in the order in which they are written. The typed options, the builder,
 * the validation in client and driver, and the documentation are derived from this table. The table has no default
 * values, because those are settings of the driver.
 */
import { widenStrings } from '@aeron/core/internal';
import { FRAME_ALIGNMENT } from '../logbuffer/frame-descriptor.ts';
import { TERM_MAX_LENGTH, TERM_MIN_LENGTH } from '../logbuffer/log-buffer-descriptor.ts';
import { MAX_UDP_PAYLOAD_LENGTH } from '../protocol/frame-type.ts';
import {
  boolean,
  choice,
  duration,
  idOr,
  inferableBoolean,
  int32,
  int32Or,
  int64,
  type ParameterKind,
  sessionId,
  size,
  text,
} from './parameter-kinds.ts';

/** The table row for one parameter of a channel. */
export interface ParameterRow {
  /** Name in the URI. */
  readonly name: string;
  readonly kind: ParameterKind<unknown, never>;
  /**
   * Letters that say where the parameter has an effect: P for publications, S for subscriptions, D for destinations,
   * and C for clients only.
   */
  readonly sides: string;
  readonly doc: string;
}

/** All parameters of channel URIs, keyed by the name that each has in the options and in the builder. */
export const URI_PARAMETERS = /* @__PURE__ */ widenStrings({
  tags: {
    name: 'tags',
    kind: text(),
    sides: 'PSD',
    doc: 'Tag of the channel and, after a comma, of the publication or subscription. 64-bit numbers except -1.',
  },
  endpoint: {
    name: 'endpoint',
    kind: text(),
    sides: 'PSD',
    doc: 'Address of the receiver, as host:port. For subscriptions, port 0 means any free port.',
  },
  networkInterface: {
    name: 'interface',
    kind: text(),
    sides: 'PSD',
    doc: 'Local network interface, as address[:port][/prefix] or {name}[:port].',
  },
  controlEndpoint: {
    name: 'control',
    kind: text(),
    sides: 'PS',
    doc: 'Address of a multi-destination publication, as host:port.',
  },
  controlMode: {
    name: 'control-mode',
    kind: choice('manual', 'dynamic', 'response'),
    sides: 'PS',
    doc: 'How the publication finds its destinations: the application adds them (manual), or receivers connect to the control address (dynamic).',
  },
  mtu: {
    name: 'mtu',
    kind: size({ min: 2 * FRAME_ALIGNMENT, max: MAX_UDP_PAYLOAD_LENGTH, multipleOf: FRAME_ALIGNMENT }),
    sides: 'P',
    doc: 'Maximum frame length in bytes, including the header.',
  },
  termLength: {
    name: 'term-length',
    kind: size({ min: TERM_MIN_LENGTH, max: TERM_MAX_LENGTH, powerOfTwo: true }),
    sides: 'P',
    doc: 'Length of each of the three terms of the log buffer, in bytes.',
  },
  initialTermId: {
    name: 'init-term-id',
    kind: int32(),
    sides: 'PS',
    doc: 'First term id of the stream. Requires term-id and term-offset.',
  },
  termId: { name: 'term-id', kind: int32(), sides: 'PS', doc: 'Term id at which the publication starts.' },
  termOffset: {
    name: 'term-offset',
    kind: int32({ min: 0, max: TERM_MAX_LENGTH, multipleOf: FRAME_ALIGNMENT }),
    sides: 'PS',
    doc: 'Offset in the starting term at which the publication starts.',
  },
  sessionId: {
    name: 'session-id',
    kind: sessionId(),
    sides: 'PS',
    doc: 'Session id of the publication, or the only session that the subscription reads. Use tag:N for the session id of the publication with tag N.',
  },
  ttl: {
    name: 'ttl',
    kind: int32({ min: 0, max: 255 }),
    sides: 'PS',
    doc: 'Maximum number of hops of multicast datagrams. 0: default of the operating system.',
  },
  reliable: {
    name: 'reliable',
    kind: boolean(),
    sides: 'S',
    doc: 'Whether lost data is retransmitted on request. Otherwise it is skipped.',
  },
  linger: {
    name: 'linger',
    kind: duration(),
    sides: 'P',
    doc: 'Time for which a closed publication can retransmit data after all of it was sent.',
  },
  alias: { name: 'alias', kind: text(), sides: 'PSD', doc: 'Name for users and tools. It has no effect.' },
  congestionControl: { name: 'cc', kind: text(), sides: 'S', doc: 'Congestion control: static or cubic.' },
  flowControl: {
    name: 'fc',
    kind: text(),
    sides: 'P',
    doc: 'Flow control strategy: max, min[,g:/n][,t:duration], tagged[,g:tag[/n]][,t:duration].',
  },
  groupTag: { name: 'gtag', kind: int64(), sides: 'S', doc: 'Group tag of the receiver for tagged flow control.' },
  sparse: {
    name: 'sparse',
    kind: boolean(),
    sides: 'PS',
    doc: 'Whether the log buffer file uses disk space only for written data.',
  },
  eos: { name: 'eos', kind: boolean(), sides: 'P', doc: 'Whether receivers are notified about the end of the stream.' },
  tether: {
    name: 'tether',
    kind: boolean(),
    sides: 'S',
    doc: 'Whether a slow subscription back pressures the stream. If false, the subscription is disconnected from the image after a timeout.',
  },
  group: {
    name: 'group',
    kind: inferableBoolean(),
    sides: 'S',
    doc: 'Whether the receiver is part of a group whose receivers are likely to lose the same packets. This affects the NAK delay.',
  },
  rejoin: {
    name: 'rejoin',
    kind: boolean(),
    sides: 'S',
    doc: 'Whether the subscription gets a new image of a stream after losing one.',
  },
  spiesSimulateConnection: {
    name: 'ssc',
    kind: boolean(),
    sides: 'P',
    doc: 'Whether the publication is connected if it has spies but no receivers.',
  },
  socketSndbufLength: {
    name: 'so-sndbuf',
    kind: size(),
    sides: 'PS',
    doc: 'Length of the socket send buffer in bytes. 0: default of the operating system.',
  },
  socketRcvbufLength: {
    name: 'so-rcvbuf',
    kind: size(),
    sides: 'PS',
    doc: 'Length of the socket receive buffer in bytes. 0: default of the operating system.',
  },
  receiverWindowLength: { name: 'rcv-wnd', kind: size(), sides: 'S', doc: 'Initial receiver window in bytes.' },
  receiverBacklogBytes: {
    name: 'rcv-backlog',
    kind: size(),
    sides: 'S',
    doc: 'Maximum bytes by which the receiver window may grow, to buffer data for subscribers or to cover data in flight on a high-latency path. Window and backlog together are at most half a term. Applies only to static congestion control. Java Aeron ignores it. A cluster sets it for its log.',
  },
  mediaReceiveTimestampOffset: {
    name: 'media-rcv-ts-offset',
    kind: int32Or('reserved'),
    sides: 'S',
    doc: 'Offset in the message at which the driver writes the receive timestamp from the network stack. Only supported by the C driver.',
  },
  channelReceiveTimestampOffset: {
    name: 'channel-rcv-ts-offset',
    kind: int32Or('reserved'),
    sides: 'S',
    doc: 'Offset in the message at which the driver writes the receive timestamp.',
  },
  channelSendTimestampOffset: {
    name: 'channel-snd-ts-offset',
    kind: int32Or('reserved'),
    sides: 'P',
    doc: 'Offset in the message at which the driver writes the send timestamp.',
  },
  responseEndpoint: {
    name: 'response-endpoint',
    kind: text(),
    sides: 'C',
    doc: 'Address for responses, as host:port. Ignored by drivers.',
  },
  responseCorrelationId: {
    name: 'response-correlation-id',
    kind: idOr('prototype', -1),
    sides: 'P',
    doc: 'On a response publication: the correlation id of the image that carries the requests. On a request publication: the registration id of the response subscription. With the value prototype, the publication only keeps its port open.',
  },
  nakDelay: {
    name: 'nak-delay',
    kind: duration(),
    sides: 'S',
    doc: 'Delay before a NAK is sent for lost data.',
  },
  untetheredWindowLimitTimeout: {
    name: 'untethered-window-limit-timeout',
    kind: duration(),
    sides: 'PS',
    doc: 'Time for which a slow untethered subscription can block the stream before it loses the image.',
  },
  untetheredLingerTimeout: {
    name: 'untethered-linger-timeout',
    kind: duration(),
    sides: 'PS',
    doc: 'Time for which an untethered subscription still blocks the stream after it loses the image.',
  },
  untetheredRestingTimeout: {
    name: 'untethered-resting-timeout',
    kind: duration(),
    sides: 'PS',
    doc: 'Time after which an untethered subscription rejoins the stream.',
  },
  maxResend: {
    name: 'max-resend',
    kind: int32({ min: 1, max: 256 }),
    sides: 'P',
    doc: 'Maximum number of concurrent retransmits to a group of receivers.',
  },
  streamId: {
    name: 'stream-id',
    kind: int32(),
    sides: 'P',
    doc: 'Must be equal to the stream id of the publication.',
  },
  publicationWindowLength: {
    name: 'pub-wnd',
    kind: size(),
    sides: 'P',
    doc: 'Maximum bytes by which the publisher can be ahead of the slowest consumer. Between the MTU and half a term.',
  },
  transportSecurity: {
    name: 'ats',
    kind: boolean(),
    sides: 'PS',
    doc: 'Aeron Transport Security (ATS), a commercial feature. Not supported: see `security`.',
  },
  security: {
    name: 'security',
    kind: choice('members', 'replicas', 'clients', 'replies', 'off'),
    sides: 'PSD',
    doc: 'Peers that may use the channel, if the driver has keys. members (default): member keys; replica keys may only receive. replicas: replica keys may also publish. clients: all keys. replies: members and replicas, even if they publish with security=clients. off: any peer, without encryption.',
  },
  owner: {
    name: 'owner',
    kind: text(),
    sides: 'PS',
    doc: "Identity of the peer that requested the channel, such as client:shop. A publication counts towards that peer's limits, and if the driver has keys, only that peer receives it. A UDP subscription receives only that peer's streams. The archive and the cluster set this parameter.",
  },
  peerImages: {
    name: 'peer-images',
    kind: int32({ min: 1 }),
    sides: 'S',
    doc: 'Maximum number of concurrent images per peer in the subscription. Each 16 MiB of term length counts as one image. Further streams are rejected, except those from 127.0.0.1 and ::1. A cluster sets it for its ingress.',
  },
  pathId: {
    name: 'path-id',
    kind: int64(),
    sides: 'PS',
    doc: 'Random id for NAT and firewall traversal. A subscription with this id opens a return path to its senders. A publication with the same id sends over that path, or to its endpoint while no path is open. The subscription listens on all interfaces, unless its endpoint is a loopback address. A cluster client sets it.',
  },
  pathTo: {
    name: 'path-to',
    kind: text(),
    sides: 'S',
    doc: 'Host and port to which the driver keeps a return path open through NAT. Only for a destination of a subscription with path-id.',
  },
  acceptsPaths: {
    name: 'accepts-paths',
    kind: boolean(),
    sides: 'P',
    doc: "Whether the control address accepts return paths (NAT traversal) from subscriptions with path-id, for all of the driver's publications. No subscriber can receive this publication itself. A cluster sets it for its reply endpoint.",
  },
} as const satisfies Record<string, ParameterRow>);

/** Name of a parameter in options and in the builder. */
export type UriParameterKey = keyof typeof URI_PARAMETERS;

type Kind<K extends UriParameterKey> = (typeof URI_PARAMETERS)[K]['kind'];

/** Type of a parsed parameter. */
export type UriParameterValue<K extends UriParameterKey> = Kind<K> extends ParameterKind<infer V, infer _G> ? V : never;

/** Types that applications can pass for a parameter. */
export type UriParameterInput<K extends UriParameterKey> =
  Kind<K> extends ParameterKind<infer V, infer G> ? V | G : never;

/** The keys of `URI_PARAMETERS`, in the order in which parameters are written to a URI. */
export const URI_PARAMETER_KEYS = Object.keys(URI_PARAMETERS) as UriParameterKey[];

/** How a parameter is parsed, checked and written. */
export function parameterKind<K extends UriParameterKey>(
  key: K,
): ParameterKind<UriParameterValue<K>, UriParameterInput<K>> {
  return URI_PARAMETERS[key].kind as unknown as ParameterKind<UriParameterValue<K>, UriParameterInput<K>>;
}
