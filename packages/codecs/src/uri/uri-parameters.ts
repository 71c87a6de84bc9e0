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
  /** Where the parameter has an effect: P for publications, S subscriptions, D destinations, and C clients only. */
  readonly sides: string;
  readonly doc: string;
}

/** All parameters of channel URIs, keyed by the name that each has in the options and in the builder. */
export const URI_PARAMETERS = /* @__PURE__ */ widenStrings({
  tags: {
    name: 'tags',
    kind: text(),
    sides: 'PSD',
    doc: 'Tags by which other URIs can refer to this one. The first tag identifies the channel. An optional second tag, after a comma, identifies the publication or subscription. A tag is any 64-bit number except -1.',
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
    doc: 'Control address of a multi-destination publication, as host:port. Receivers connect to this address.',
  },
  controlMode: {
    name: 'control-mode',
    kind: choice('manual', 'dynamic', 'response'),
    sides: 'PS',
    doc: 'Selects how the publication finds its destinations. With manual, the application adds them. With dynamic, receivers connect to the control address.',
  },
  mtu: {
    name: 'mtu',
    kind: size({ min: 2 * FRAME_ALIGNMENT, max: MAX_UDP_PAYLOAD_LENGTH, multipleOf: FRAME_ALIGNMENT }),
    sides: 'P',
    doc: 'Maximum frame length in bytes, including the header. It also limits the length of datagrams, unless the channel has pmtud=true.',
  },
  pathMtuDiscovery: {
    name: 'pmtud',
    kind: boolean(),
    sides: 'P',
    doc: 'Whether a datagram may hold as many frames as the network path allows. The default is true, unless the channel has an mtu. It has no effect if the driver has the setting aeron.mtu.length, and Java Aeron ignores it.',
  },
  termLength: {
    name: 'term-length',
    kind: size({ min: TERM_MIN_LENGTH, max: TERM_MAX_LENGTH, powerOfTwo: true }),
    sides: 'P',
    doc: 'Length of each of the three terms of the log buffer.',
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
    doc: 'Maximum number of hops of multicast datagrams. 0 selects the system default.',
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
    doc: 'How long a closed publication stays available for retransmissions after it has sent all its data.',
  },
  connectionTimeout: {
    name: 'connection-timeout',
    kind: duration(),
    sides: 'P',
    doc: 'Time without status messages after which a UDP publication counts as disconnected. Needs aeronmd.',
  },
  alias: {
    name: 'alias',
    kind: text(),
    sides: 'PSD',
    doc: 'Name of the channel for users and tools.',
  },
  congestionControl: { name: 'cc', kind: text(), sides: 'S', doc: 'Congestion control: static or cubic.' },
  flowControl: {
    name: 'fc',
    kind: text(),
    sides: 'P',
    doc: 'Which receiver sets the pace: the fastest (max), the slowest (min[,g:/n][,t:duration]), or the slowest with the group tag (tagged[,g:tag[/n]][,t:duration]). Here n is the minimum number of receivers, and duration is the receiver timeout.',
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
    doc: 'Whether a slow subscription back pressures the stream. If false, a slow subscription is disconnected from the stream after a timeout.',
  },
  latest: {
    name: 'latest',
    kind: boolean(),
    sides: 'S',
    doc: 'Whether loops over the subscription get only the newest message of each publisher. Such a subscription never back pressures the stream. Needs aeronmd.',
  },
  placeholder: {
    name: 'placeholder',
    kind: boolean(),
    sides: 'S',
    doc: 'Whether a subscription with latest=true only keeps publications connected, and is never read. No lag, count of subscribers or warning includes it. Needs aeronmd.',
  },
  group: {
    name: 'group',
    kind: inferableBoolean(),
    sides: 'S',
    doc: 'Whether a receiver belongs to a group that tends to lose the same packets. This affects the NAK delay.',
  },
  rejoin: {
    name: 'rejoin',
    kind: boolean(),
    sides: 'S',
    doc: 'Whether the subscription rejoins a stream after a disconnection.',
  },
  spiesSimulateConnection: {
    name: 'ssc',
    kind: boolean(),
    sides: 'P',
    doc: 'Whether the publication counts as connected if its only subscribers are spies.',
  },
  socketSndbufLength: {
    name: 'so-sndbuf',
    kind: size(),
    sides: 'PS',
    doc: 'Length of the socket send buffer in bytes. 0 selects the system default.',
  },
  socketRcvbufLength: {
    name: 'so-rcvbuf',
    kind: size(),
    sides: 'PS',
    doc: 'Length of the socket receive buffer in bytes. 0 selects the system default.',
  },
  socketTos: {
    name: 'so-tos',
    kind: int32({ min: 0, max: 255 }),
    sides: 'PS',
    doc: 'Type of service (IPv4) or traffic class (IPv6) of the datagrams that the socket sends. The dgram transport rejects it.',
  },
  receiverWindowLength: {
    name: 'rcv-wnd',
    kind: size(),
    sides: 'S',
    doc: 'Fixed receiver window in bytes. By default, the window adapts to the traffic.',
  },
  receiverBacklogBytes: {
    name: 'rcv-backlog',
    kind: size(),
    sides: 'S',
    doc: 'How many bytes the receiver window may grow beyond its initial length. The default is 4 MiB, or 0 if you set the window. The window never grows beyond half the term length. This parameter does not apply to cc=cubic, and Java Aeron ignores it.',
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
    doc: 'Links a response stream to its request stream. On a response publication, set it to the correlation id of the incoming request stream (image). On a request publication, set it to the registration id of the response subscription. With the value prototype, the publication only keeps its port open.',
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
    doc: 'How long a slow subscription with tether=false can block the stream before it is disconnected.',
  },
  untetheredLingerTimeout: {
    name: 'untethered-linger-timeout',
    kind: duration(),
    sides: 'PS',
    doc: 'How long a slow subscription with tether=false still blocks the stream after it is disconnected.',
  },
  untetheredRestingTimeout: {
    name: 'untethered-resting-timeout',
    kind: duration(),
    sides: 'PS',
    doc: 'How long a subscription with tether=false stays disconnected for being slow, before it rejoins the stream.',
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
    doc: 'Optional check of the stream id. If set, it must be equal to the stream id of the publication.',
  },
  publicationWindowLength: {
    name: 'pub-wnd',
    kind: size(),
    sides: 'P',
    doc: 'Maximum bytes by which the publisher can be ahead of the slowest consumer. The value must be between the MTU and half the term length.',
  },
  transportSecurity: {
    name: 'ats',
    kind: boolean(),
    sides: 'PS',
    doc: 'Not supported. In commercial Aeron, it enables Aeron Transport Security (ATS). Use `security` instead.',
  },
  security: {
    name: 'security',
    kind: choice('members', 'replicas', 'clients', 'replies', 'off'),
    sides: 'PSD',
    doc: 'Selects which peers may use the channel, if the driver authenticates peers by key. With members (the default), member keys may publish and receive, and replica keys may only receive. With replicas, replica keys may also publish. With clients, all trusted keys are allowed. With replies, members and replicas are allowed, even if they publish with security=clients. With off, any peer is allowed, and traffic is not encrypted.',
  },
  owner: {
    name: 'owner',
    kind: text(),
    sides: 'PS',
    doc: "Identity of the peer that requested the channel, such as client:shop. A publication on the channel counts towards that peer's limits. If the driver authenticates peers by key, only that peer receives the publication. A UDP subscription receives only that peer's streams. The archive and the cluster set this parameter.",
  },
  peerImages: {
    name: 'peer-images',
    kind: int32({ min: 1 }),
    sides: 'S',
    doc: 'Maximum number of streams that one peer may send to the subscription at a time. A stream counts once per 16 MiB of term length. Further streams are rejected, except those from 127.0.0.1 and ::1. A cluster sets it for its ingress.',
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
    doc: 'Host and port to which the driver keeps a return path open through NAT. Valid only in a destination that is added to a subscription with path-id.',
  },
  acceptsPaths: {
    name: 'accepts-paths',
    kind: boolean(),
    sides: 'P',
    doc: "Enables NAT traversal through the control address of this publication. Subscriptions with path-id open return paths to that address, and all of the driver's publications can send over those paths. No subscriber can receive this publication itself. A cluster sets this parameter for the endpoint from which it responds to clients.",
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
