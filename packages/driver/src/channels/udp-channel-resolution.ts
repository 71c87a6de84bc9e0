// SPDX-License-Identifier: Apache-2.0
/**
 * Converts a UDP channel URI into a UdpChannel by resolving its names. The conversion never blocks, and must be polled.
 * It runs in the native-resource agent.
 */
import {
  type ChannelUri,
  formatIpAddress,
  keyNameOf,
  parseIdentity,
  parseIpAddress,
  unknownParameters,
  uriParameter,
  uriTag,
} from '@aeron/codecs/internal';
import { type NetworkInterface, type SocketAddress, withFields } from '@aeron/core/internal';
import { AddressResolution } from './address-resolution.ts';
import { throwInvalidChannel, throwInvalidUri } from './control-protocol-error.ts';
import {
  ANY_INTERFACE,
  type FoundInterface,
  findNamedInterface,
  type InterfaceSpec,
  parseInterfaceSpec,
  searchInterface,
} from './interface-search.ts';
import { hostAddressText, isMulticastAddress, isWildcardAddress, wildcardAddress } from './ip-addresses.ts';
import { type NameParameter, type NameResolution, type NameResolver, unresolvedNameMessage } from './name-resolver.ts';
import { parseChannel } from './parse-channel.ts';
import { type ControlMode, canonicalForm, type UdpChannel } from './udp-channel.ts';

export interface UdpChannelDependencies {
  /** Resolves the URI parameters `endpoint` and `control`. */
  readonly resolver: NameResolver;
  /** Resolves `interface`, which is always a host name or address of this machine. */
  readonly hostResolver: NameResolver;
  readonly interfaces: () => readonly NetworkInterface[];
  /** The TTL for multicast channels without a `ttl` parameter. 0 means the default of the operating system. */
  readonly multicastTtl: number;
  /** The type of service for channels without a `so-tos` parameter. */
  readonly tos?: number | undefined;
  /** Whether the driver has transport security. */
  readonly hasKeys?: boolean;
  /** The number is appended to a channel's canonical form if the channel must not share an endpoint. */
  readonly nextUniqueNumber: () => number;
}

/** @source aeron-driver/UdpChannel */
export class UdpChannelResolution {
  readonly #dependencies: UdpChannelDependencies;
  readonly #parameters: UdpChannelParameters;
  readonly #isDestination: boolean;
  readonly #endpoint: AddressResolution | undefined;
  readonly #control: AddressResolution | undefined;
  #interface: { readonly text: InterfaceSpec; readonly host: NameResolution | undefined } | undefined;
  #channel: UdpChannel | undefined;

  /**
   * @param isDestination whether the URI is a destination of a multi-destination subscription.
   * @throws AeronError INVALID_URI for invalid parameters.
   */
  constructor(uri: string, isDestination: boolean, dependencies: UdpChannelDependencies) {
    this.#dependencies = dependencies;
    this.#isDestination = isDestination;
    this.#parameters = udpChannelParameters(uri);
    const { security = 'off' } = this.#parameters;
    if (security !== 'off' && dependencies.hasKeys !== true) {
      throwInvalidUri(uri, withFields`security=${security} requires a driver with aeron.security.key.file`);
    }
    this.#endpoint = this.#startAddressResolution(this.#parameters.endpointText, 'endpoint');
    this.#control = this.#startAddressResolution(this.#parameters.controlText, 'control');
  }

  /** Polls the resolution. @throws AeronError INVALID_URI if a name has no address or the interface does not exist. */
  step(): 'pending' | UdpChannel {
    this.#channel ??= this.#tryResolve();
    return this.#channel ?? 'pending';
  }

  #tryResolve(): UdpChannel | undefined {
    const endpoint = this.#pollAddressResolution(this.#endpoint);
    const control = this.#pollAddressResolution(this.#control);
    if (endpoint === 'pending' || control === 'pending') {
      return undefined;
    }
    if (endpoint !== undefined && isMulticastAddress(endpoint.address)) {
      const iface = this.#pollInterfaceResolution(endpoint.family, true);
      return iface === undefined ? undefined : this.#buildMulticastChannel(endpoint, iface);
    }
    const remote = endpoint ?? wildcardSocketAddress(control?.family ?? 'IPv4');
    if (control !== undefined) {
      return this.#buildUnicastChannel(remote, control, undefined);
    }
    const iface = this.#pollInterfaceResolution(remote.family, false);
    return iface === undefined
      ? undefined
      : this.#buildUnicastChannel(remote, this.#localAddress(remote.family, iface), iface);
  }

  #startAddressResolution(text: string | undefined, parameter: NameParameter): AddressResolution | undefined {
    return text === undefined
      ? undefined
      : new AddressResolution({ text, parameter, isReResolution: false }, this.#dependencies.resolver);
  }

  #pollAddressResolution(resolution: AddressResolution | undefined): 'pending' | SocketAddress | undefined {
    const address = resolution?.step();
    if (resolution !== undefined && address === undefined) {
      const { text, parameter } = resolution.request;
      throwInvalidUri(this.#parameters.uri, unresolvedNameMessage(parameter, text, this.#dependencies.resolver));
    }
    return address;
  }

  /** Finds the channel's interface. Returns undefined while its host name is being resolved. */
  #pollInterfaceResolution(family: SocketAddress['family'], isMulticast: boolean): FoundInterface | undefined {
    this.#interface ??= this.#startInterfaceResolution();
    const { text, host } = this.#interface;
    if (text.kind === 'named') {
      return findNamedInterface(text, family, this.#dependencies.interfaces());
    }
    const resolved = host?.poll();
    if (resolved === 'pending') {
      return undefined;
    }
    if (resolved === undefined) {
      const { interfaceText = '' } = this.#parameters;
      return throwInvalidUri(
        this.#parameters.uri,
        unresolvedNameMessage('interface', interfaceText, this.#dependencies.hostResolver),
      );
    }
    const address = { ...resolved, port: text.port };
    const prefixLength = text.prefixLength ?? (resolved.family === 'IPv4' ? 32 : 128);
    return searchInterface({ address, prefixLength }, isMulticast, this.#dependencies.interfaces);
  }

  #startInterfaceResolution() {
    const { interfaceText } = this.#parameters;
    const text = interfaceText === undefined ? ANY_INTERFACE : parseInterfaceSpec(interfaceText);
    const host =
      text.kind === 'named' ? undefined : this.#dependencies.hostResolver.resolve(text.host, 'endpoint', false);
    return { text, host };
  }

  #buildMulticastChannel(endpoint: SocketAddress, iface: FoundInterface): UdpChannel {
    if (this.#parameters.path !== undefined) {
      throwInvalidUri(this.#parameters.uri, 'path-id requires a unicast endpoint');
    }
    const ttl = uriParameter(parseChannel(this.#parameters.uri, 'udp'), 'ttl');
    const local = this.#localAddress(endpoint.family, iface);
    return this.#build({
      canonicalForm: canonicalForm(`${iface.hostText}:${iface.address.port}`, this.#hostAndPortText(endpoint)),
      isMulticast: true,
      hasExplicitControl: false,
      remoteData: endpoint,
      localData: local,
      remoteControl: multicastControlAddress(endpoint),
      localControl: local,
      interfaceAddress: local.address,
      interfaceName: iface.name,
      multicastTtl: ttl ?? this.#dependencies.multicastTtl,
    });
  }

  /** Builds a unicast channel. `iface` is undefined if `local` comes from the URI's `control` parameter. */
  #buildUnicastChannel(remote: SocketAddress, local: SocketAddress, iface: FoundInterface | undefined): UdpChannel {
    const { controlText = '', endpointText = this.#hostAndPortText(remote) } = this.#parameters;
    const hasExplicitControl = iface === undefined;
    const localText = hasExplicitControl ? controlText : `${iface.hostText}:${iface.address.port}`;
    const suffix = this.#uniqueSuffix(hasExplicitControl ? local : undefined);
    const { path } = this.#parameters;
    return this.#build({
      // The path id is part of the canonical form, because receivers behind different NATs can have the same address.
      canonicalForm: canonicalForm(localText, endpointText) + suffix + (path === undefined ? '' : `@${path.id}`),
      isMulticast: false,
      hasExplicitControl,
      remoteData: remote,
      localData: local,
      remoteControl: remote,
      localControl: local,
      interfaceAddress: iface?.name === undefined ? undefined : local.address,
      interfaceName: iface?.name,
      multicastTtl: 0,
    });
  }

  /**
   * Returns the interface's address in the endpoint's address family, because a socket has only one family. The
   * channel's canonical form still contains the address that the interface search found.
   */
  #localAddress(family: SocketAddress['family'], { name, address }: FoundInterface): SocketAddress {
    if (address.family === family) {
      return address;
    }
    if (isWildcardAddress(address.address)) {
      return { family, address: wildcardAddress(family), port: address.port };
    }
    const interfaces = name === undefined ? [] : this.#dependencies.interfaces();
    const match = interfaces.find((candidate) => candidate.name === name && candidate.family === family);
    return match === undefined ? address : { family, address: match.address, port: address.port };
  }

  /** Formats the endpoint as `host:port`. As in Java Aeron, a host name is kept, and not replaced by its address. */
  #hostAndPortText({ address, port }: SocketAddress): string {
    const host = this.#endpoint?.target.host ?? '';
    const isName = host !== '' && !host.includes(':') && !/^[\d.]+$/.test(host);
    return `${isName ? host : hostAddressText(address, undefined)}:${port}`;
  }

  /**
   * Returns the suffix that makes a canonical form unique, or an empty string if none is needed. Two channels with port
   * 0 get different ports, so they must not share an endpoint, unless they have the same tag.
   */
  #uniqueSuffix(control: SocketAddress | undefined): string {
    const endpointPort = this.#endpoint?.target.port;
    const hasEphemeralPort =
      (endpointPort === undefined && control === undefined) || endpointPort === 0 || control?.port === 0;
    if (this.#isDestination || !hasEphemeralPort) {
      return '';
    }
    const { tag } = this.#parameters;
    return tag === undefined ? `-${this.#dependencies.nextUniqueNumber()}` : `#${tag}`;
  }

  #build(addresses: ResolvedChannelFields): UdpChannel {
    const { interfaceText: _interfaceText, ...parameters } = this.#parameters;
    const tos = parameters.requestedTos ?? this.#dependencies.tos;
    return { ...parameters, tos, hasExplicitEndpoint: this.#endpoint !== undefined, ...addresses };
  }
}

type ResolvedChannelFields = Omit<UdpChannel, keyof UdpChannelParameters | 'hasExplicitEndpoint' | 'tos'>;

function wildcardSocketAddress(family: SocketAddress['family']): SocketAddress {
  return { family, address: wildcardAddress(family), port: 0 };
}

/**
 * Returns the multicast control address, which is the data address plus 1.
 *
 * @throws AeronError INVALID_URI if the last byte of the data address is even.
 */
export function multicastControlAddress(data: SocketAddress): SocketAddress {
  const bytes = parseIpAddress(data.address)?.slice() ?? new Uint8Array(1);
  const last = bytes.length - 1;
  if ((bytes[last] ?? 0) % 2 === 0) {
    throwInvalidChannel(
      withFields`multicast data address must be odd: address=${data.address}, because the next higher address is used for control frames`,
    );
  }
  // The last byte wraps from 255 to 0 without a carry, as in Java Aeron.
  bytes[last] = (bytes[last] ?? 0) + 1;
  const scope = /%.*/s.exec(data.address)?.[0] ?? '';
  return { family: data.family, address: formatIpAddress(bytes) + scope, port: data.port };
}

/** The offset of the frame header's reserved value field, relative to the payload. The field can hold a timestamp. */
const RESERVED_VALUE_TIMESTAMP_OFFSET = -8;

/** The parts of a channel that need no name resolution. */
export type UdpChannelParameters = Readonly<ReturnType<typeof udpChannelParameters>>;

/** Parses and validates a UDP channel's parameters. @throws AeronError INVALID_URI that names the parameter. */
function udpChannelParameters(text: string) {
  const uri = parseChannel(text, 'udp');
  checkAtsDisabled(uri);
  const controlMode = controlModeOf(uri.get('control-mode'));
  const endpointText = uri.get('endpoint');
  const controlText = uri.get('control');
  const tag = uriTag(uri, 'channel');
  if (controlMode === 'dynamic' && controlText === undefined) {
    throwInvalidUri(uri, 'explicit control expected with dynamic control mode, for example control=localhost:40456');
  }
  const hasAddressOrTag = endpointText !== undefined || controlText !== undefined || tag !== undefined;
  if (!hasAddressOrTag && controlMode !== 'manual' && controlMode !== 'response') {
    const unknownNames = unknownParameters(text);
    const note = unknownNames.length === 0 ? '' : ` (unknown parameters: ${unknownNames.join(', ')})`;
    throwInvalidUri(
      uri,
      `URIs for UDP must specify an endpoint, control, tags, or control-mode=manual/response${note}`,
    );
  }
  return {
    uri: text,
    controlMode,
    endpointText,
    controlText,
    tag,
    security: uriParameter(uri, 'security'),
    ...ownerKeyName(uri),
    ...pathParameters(uri),
    interfaceText: uri.get('interface'),
    socketReceiveBufferLength: uriParameter(uri, 'socketRcvbufLength') ?? 0,
    socketSendBufferLength: uriParameter(uri, 'socketSndbufLength') ?? 0,
    receiverWindowLength: uriParameter(uri, 'receiverWindowLength') ?? 0,
    requestedTos: uriParameter(uri, 'socketTos'),
    groupTag: uriParameter(uri, 'groupTag'),
    nakDelayNs: uriParameter(uri, 'nakDelay'),
    sendTimestampOffset: timestampOffset(uriParameter(uri, 'channelSendTimestampOffset')),
    receiveTimestampOffset: timestampOffset(uriParameter(uri, 'channelReceiveTimestampOffset')),
  };
}

function ownerKeyName(uri: ChannelUri): { readonly ownerKeyName?: string | undefined } {
  const owner = parseIdentity(uriParameter(uri, 'owner'));
  // If the channel's `owner` is a client or a replica, only the peer with the owner's key can use the channel's
  // sockets. A replica's response channel is the exception, because replicas share that channel's UDP port with the
  // members. The exception is safe, because a response channel sends only to the address that a request came from.
  const isRestrictedToOwner =
    owner?.startsWith('client:') || (owner?.startsWith('replica:') && !uri.hasControlModeResponse);
  return owner !== undefined && isRestrictedToOwner ? { ownerKeyName: keyNameOf(owner) } : {};
}

function pathParameters(uri: ChannelUri): Pick<UdpChannel, 'path' | 'acceptsPaths'> {
  const id = uriParameter(uri, 'pathId');
  const acceptsPaths = uriParameter(uri, 'acceptsPaths');
  if (acceptsPaths && !uri.containsKey('control')) {
    throwInvalidUri(uri, 'accepts-paths=true requires a control address');
  }
  if (id === undefined) {
    return acceptsPaths ? { acceptsPaths } : {};
  }
  const conflictingParameter = ['control', 'control-mode', 'gtag'].find((name) => uri.containsKey(name));
  if (conflictingParameter !== undefined) {
    throwInvalidUri(uri, `path-id cannot be combined with ${conflictingParameter}=${uri.get(conflictingParameter)}`);
  }
  const owner = parseIdentity(uriParameter(uri, 'owner'));
  return { path: { id, keyName: owner && keyNameOf(owner) } };
}

/** Rejects `ats` (Aeron Transport Security), as the C driver does. Ignoring it would silently send plaintext. */
function checkAtsDisabled(uri: ChannelUri): void {
  const text = uri.get('ats') ?? 'false';
  if (text !== 'false') {
    throwInvalidUri(
      uri,
      withFields`ats=${text} (Aeron Transport Security) is not supported by this driver, which has its own transport security: see aeron.security.key.file`,
    );
  }
}

/** Parses `control-mode`. As in Java Aeron, an unknown value means none. */
function controlModeOf(text: string | undefined): ControlMode {
  return text === 'manual' || text === 'dynamic' || text === 'response' ? text : 'none';
}

/** As in Java Aeron, a negative offset turns timestamps off. */
function timestampOffset(offset: number | 'reserved' | undefined): number | undefined {
  if (offset === 'reserved') {
    return RESERVED_VALUE_TIMESTAMP_OFFSET;
  }
  return offset === undefined || (offset < 0 && offset !== RESERVED_VALUE_TIMESTAMP_OFFSET) ? undefined : offset;
}
