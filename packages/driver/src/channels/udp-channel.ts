// SPDX-License-Identifier: Apache-2.0
/** A UDP channel with its parameters and resolved addresses. Plain data, which agents can exchange. */
import type { SocketAddress } from '@aeron/core/internal';

/** The inactivity timeout after which a dynamic destination is removed. */
export const DESTINATION_TIMEOUT_NS = 5_000_000_000;
/** The inactivity after which a name is resolved again. A peer that has moved must be found within 5 s. */
export const RE_RESOLUTION_TIMEOUT_NS = 2_000_000_000;

/** The interval between a subscription's NAT keep-alive probes. A NAT mapping can expire after 30 idle seconds. */
export const PATH_PROBE_INTERVAL_NS = 1_000_000_000;

/** How the endpoint gets its destinations. @source aeron-driver/ControlMode */
export type ControlMode = 'none' | 'manual' | 'dynamic' | 'response';

/** The values of the `security` URI parameter. */
export type ChannelSecurity = 'members' | 'replicas' | 'clients' | 'replies' | 'off';

/** The addresses and parameters of a UDP channel, after its names were resolved. @source aeron-driver/UdpChannel */
export interface UdpChannel {
  /** The URI from the client. */
  readonly uri: string;
  /** Channels with the same canonical form share an endpoint. */
  readonly canonicalForm: string;
  readonly controlMode: ControlMode;
  readonly isMulticast: boolean;
  readonly hasExplicitEndpoint: boolean;
  readonly hasExplicitControl: boolean;
  /** The unresolved `endpoint` and `control` parameters, kept for re-resolution. */
  readonly endpointText: string | undefined;
  readonly controlText: string | undefined;
  /** The `security` parameter, or undefined if the URI has none. */
  readonly security?: ChannelSecurity | undefined;
  /** The key name of the remote peer that requested the publication. Only that peer can receive the publication. */
  readonly ownerKeyName?: string | undefined;
  /** `id` is the `path-id` parameter, which identifies a route through NAT. Only the key `keyName` may open it. */
  readonly path?: { readonly id: bigint; readonly keyName: string | undefined };
  readonly acceptsPaths?: boolean;
  /** The tag of the channel, which is the first value of the parameter `tags`. */
  readonly tag: bigint | undefined;
  /** Publications send to this address. Subscriptions bind to it. */
  readonly remoteData: SocketAddress;
  readonly localData: SocketAddress;
  /** Address for control frames. */
  readonly remoteControl: SocketAddress;
  readonly localControl: SocketAddress;
  readonly interfaceAddress: string | undefined;
  readonly interfaceName: string | undefined;
  /** The multicast TTL. 0 means the operating system's default, and is also used for unicast channels. */
  readonly multicastTtl: number;
  /** These three lengths are in bytes. Each is 0 if the URI does not set it. */
  readonly socketReceiveBufferLength: number;
  readonly socketSendBufferLength: number;
  readonly receiverWindowLength: number;
  /** The `so-tos` parameter. */
  readonly requestedTos?: number | undefined;
  /** That parameter, or else the driver's setting. Undefined keeps the default of the operating system. */
  readonly tos?: number | undefined;
  readonly groupTag: bigint | undefined;
  /** The delay before a NAK, or undefined if the URI does not set it. */
  readonly nakDelayNs: number | undefined;
  /** The timestamp's payload offset. -8 means the frame header's reserved value field; undefined means no timestamp. */
  readonly sendTimestampOffset: number | undefined;
  readonly receiveTimestampOffset: number | undefined;
}

export function canonicalForm(localText: string, remoteText: string): string {
  return `UDP-${localText}-${remoteText}`;
}

/** Hashes a socket address to a route id. A NAT probe carries this id, so the sender knows which address was probed. */
export function routeIdOf({ address, port }: SocketAddress): number {
  let hash = 0;
  for (let i = 0; i < address.length; i++) {
    hash = (Math.imul(hash, 31) + address.charCodeAt(i)) | 0;
  }
  return (Math.imul(hash, 65_599) + port) | 0;
}

/** Whether the channel is multi-destination-cast: clients or receivers add its destinations at run time. */
export function isMultiDestination({ controlMode }: Pick<UdpChannel, 'controlMode'>): boolean {
  return controlMode === 'manual' || controlMode === 'dynamic';
}

/** Whether the channel can have several receivers. */
export function hasGroupSemantics(channel: Pick<UdpChannel, 'controlMode' | 'isMulticast'>): boolean {
  return channel.isMulticast || isMultiDestination(channel);
}
