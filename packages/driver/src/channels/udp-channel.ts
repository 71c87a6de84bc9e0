// SPDX-License-Identifier: Apache-2.0
/** A UDP channel with its parameters and resolved addresses. Plain data, which agents can exchange. */
import type { SocketAddress } from '@aeron/core/internal';

/**
 * Time without a frame from the other side after which a name is resolved again, and a dynamic destination is removed.
 */
export const DESTINATION_TIMEOUT_NS = 5_000_000_000;

/** How often a subscription renews its paths. A NAT forgets a silent one after 30 s or more, or when it restarts. */
export const PATH_PROBE_INTERVAL_NS = 1_000_000_000;

/** How the endpoint gets its destinations. @source aeron-driver/ControlMode */
export type ControlMode = 'none' | 'manual' | 'dynamic' | 'response';

/** The parameter `security`. */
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
  /** The `endpoint` and `control` parameters, which can be resolved again. */
  readonly endpointText: string | undefined;
  readonly controlText: string | undefined;
  /** Undefined: not in the URI. */
  readonly security?: ChannelSecurity | undefined;
  /** Name of the key of the client that has asked for the publication. */
  readonly ownerKeyName?: string | undefined;
  /** The parameter `path-id`, and the name of the only key that may open that path. */
  readonly path?: { readonly id: bigint; readonly keyName: string | undefined };
  readonly acceptsPaths?: boolean;
  /** The first of `tags`. */
  readonly tag: bigint | undefined;
  /** Publications send to this address. Subscriptions bind to it. */
  readonly remoteData: SocketAddress;
  readonly localData: SocketAddress;
  /** Address for control frames. */
  readonly remoteControl: SocketAddress;
  readonly localControl: SocketAddress;
  readonly interfaceAddress: string | undefined;
  readonly interfaceName: string | undefined;
  /** 0: default of the operating system. Also for channels without multicast. */
  readonly multicastTtl: number;
  /** Bytes; 0: not in the URI. */
  readonly socketReceiveBufferLength: number;
  readonly socketSendBufferLength: number;
  readonly receiverWindowLength: number;
  readonly groupTag: bigint | undefined;
  /** Undefined: not in the URI. */
  readonly nakDelayNs: number | undefined;
  /** Byte offset in the payload; -8: the reserved value field; undefined: no timestamps. */
  readonly sendTimestampOffset: number | undefined;
  readonly receiveTimestampOffset: number | undefined;
}

export function canonicalForm(localText: string, remoteText: string): string {
  return `UDP-${localText}-${remoteText}`;
}

/** The number by which the probe of a path tells the address to which it was sent. */
export function routeIdOf({ address, port }: SocketAddress): number {
  let hash = 0;
  for (let i = 0; i < address.length; i++) {
    hash = (Math.imul(hash, 31) + address.charCodeAt(i)) | 0;
  }
  return (Math.imul(hash, 65_599) + port) | 0;
}

/** Whether the destinations are added later, by clients or by receivers. */
export function isMultiDestination({ controlMode }: Pick<UdpChannel, 'controlMode'>): boolean {
  return controlMode === 'manual' || controlMode === 'dynamic';
}

/** Whether there can be several receivers. */
export function hasGroupSemantics(channel: Pick<UdpChannel, 'controlMode' | 'isMulticast'>): boolean {
  return channel.isMulticast || isMultiDestination(channel);
}
