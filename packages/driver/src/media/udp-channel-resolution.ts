// SPDX-License-Identifier: Apache-2.0
/** Converts a UDP channel URI into a UdpChannel by resolving its names. Never blocks; must be polled. Native-resource agent. */
import { uriParameter } from '@aeron/codecs/internal';
import type { NetworkInterface, SocketAddress } from '@aeron/core/internal';
import { refuseChannel } from '../conductor/control-protocol-error.ts';
import { parseChannel } from '../conductor/rules/parse-channel.ts';
import {
  type NameParameter,
  type NameResolution,
  type NameResolver,
  unresolvedProblem,
} from '../naming/name-resolver.ts';
import { AddressResolution } from './address-resolution.ts';
import {
  ANY_INTERFACE,
  addressOfFamily,
  type FoundInterface,
  type InterfaceText,
  namedInterface,
  parseInterfaceText,
  searchInterface,
} from './interface-search.ts';
import { hostAddressText, isMulticastAddress, isWildcardAddress, wildcardAddress } from './ip-addresses.ts';
import { multicastControlAddress } from './multicast-address.ts';
import { canonicalForm, type UdpChannel } from './udp-channel.ts';
import { type UdpChannelParameters, udpChannelParameters } from './udp-channel-parameters.ts';

export interface UdpChannelDependencies {
  /** Resolves `endpoint` and `control`. */
  readonly resolver: NameResolver;
  /** Resolves `interface`, which is always a host name or address of this machine. */
  readonly hostResolver: NameResolver;
  readonly interfaces: () => readonly NetworkInterface[];
  /** For multicast channels without `ttl`. 0: default of the operating system. */
  readonly multicastTtl: number;
  /** Whether the driver has transport security. */
  readonly hasKeys?: boolean;
  /** Distinguishes channels that are equal but must not share an endpoint. */
  readonly nextUniqueNumber: () => number;
}

/** @source aeron-driver/UdpChannel */
export class UdpChannelResolution {
  readonly #dependencies: UdpChannelDependencies;
  readonly #parameters: UdpChannelParameters;
  readonly #isDestination: boolean;
  readonly #endpoint: AddressResolution | undefined;
  readonly #control: AddressResolution | undefined;
  #interface: { readonly text: InterfaceText; readonly host: NameResolution | undefined } | undefined;
  #channel: UdpChannel | undefined;

  /**
   * @param isDestination of a multi-destination subscription.
   * @throws AeronError INVALID_URI for invalid parameters.
   */
  constructor(uri: string, isDestination: boolean, dependencies: UdpChannelDependencies) {
    this.#dependencies = dependencies;
    this.#isDestination = isDestination;
    this.#parameters = udpChannelParameters(uri);
    const { security = 'off' } = this.#parameters;
    if (security !== 'off' && dependencies.hasKeys !== true) {
      refuseChannel(uri, `security=${security} needs a driver with aeron.security.key.file`);
    }
    this.#endpoint = this.#startAddress(this.#parameters.endpointText, 'endpoint');
    this.#control = this.#startAddress(this.#parameters.controlText, 'control');
  }

  /** @throws AeronError INVALID_URI if a name has no address or the interface does not exist. */
  step(): 'pending' | UdpChannel {
    this.#channel ??= this.#tryResolve();
    return this.#channel ?? 'pending';
  }

  #tryResolve(): UdpChannel | undefined {
    const endpoint = this.#stepAddress(this.#endpoint);
    const control = this.#stepAddress(this.#control);
    if (endpoint === 'pending' || control === 'pending') {
      return undefined;
    }
    if (endpoint !== undefined && isMulticastAddress(endpoint.address)) {
      const found = this.#stepInterface(endpoint.family, true);
      return found === undefined ? undefined : this.#multicast(endpoint, found);
    }
    const remote = endpoint ?? anyAddress(control?.family ?? 'IPv4');
    if (control !== undefined) {
      return this.#unicast(remote, control, undefined);
    }
    const found = this.#stepInterface(remote.family, false);
    return found === undefined ? undefined : this.#unicast(remote, this.#localAddress(remote.family, found), found);
  }

  #startAddress(text: string | undefined, parameter: NameParameter): AddressResolution | undefined {
    return text === undefined
      ? undefined
      : new AddressResolution({ text, parameter, isReResolution: false }, this.#dependencies.resolver);
  }

  #stepAddress(resolution: AddressResolution | undefined): 'pending' | SocketAddress | undefined {
    const address = resolution?.step();
    if (resolution !== undefined && address === undefined) {
      const { text, parameter } = resolution.request;
      refuseChannel(this.#parameters.uri, unresolvedProblem(parameter, text, this.#dependencies.resolver));
    }
    return address;
  }

  /** @returns undefined until the host name is resolved. */
  #stepInterface(family: SocketAddress['family'], isMulticast: boolean): FoundInterface | undefined {
    this.#interface ??= this.#startInterface();
    const { text, host } = this.#interface;
    if (text.kind === 'named') {
      return namedInterface(text, family, this.#dependencies.interfaces());
    }
    const resolved = host?.poll();
    if (resolved === 'pending') {
      return undefined;
    }
    if (resolved === undefined) {
      const { interfaceText = '' } = this.#parameters;
      return refuseChannel(
        this.#parameters.uri,
        unresolvedProblem('interface', interfaceText, this.#dependencies.hostResolver),
      );
    }
    const address = { ...resolved, port: text.port };
    const prefixLength = text.prefixLength ?? (resolved.family === 'IPv4' ? 32 : 128);
    return searchInterface({ address, prefixLength }, isMulticast, this.#dependencies.interfaces);
  }

  #startInterface() {
    const { interfaceText } = this.#parameters;
    const text = interfaceText === undefined ? ANY_INTERFACE : parseInterfaceText(interfaceText);
    const host =
      text.kind === 'named' ? undefined : this.#dependencies.hostResolver.resolve(text.host, 'endpoint', false);
    return { text, host };
  }

  #multicast(endpoint: SocketAddress, found: FoundInterface): UdpChannel {
    const ttl = uriParameter(parseChannel(this.#parameters.uri, 'udp'), 'ttl');
    const local = this.#localAddress(endpoint.family, found);
    return this.#build({
      canonicalForm: canonicalForm(`${found.hostText}:${found.address.port}`, this.#hostAndPortText(endpoint)),
      isMulticast: true,
      hasExplicitControl: false,
      remoteData: endpoint,
      localData: local,
      remoteControl: multicastControlAddress(endpoint),
      localControl: local,
      interfaceAddress: local.address,
      interfaceName: found.name,
      multicastTtl: ttl ?? this.#dependencies.multicastTtl,
    });
  }

  /** @param found the interface; undefined if `local` is the explicit control address. */
  #unicast(remote: SocketAddress, local: SocketAddress, found: FoundInterface | undefined): UdpChannel {
    const { controlText = '', endpointText = this.#hostAndPortText(remote) } = this.#parameters;
    const hasExplicitControl = found === undefined;
    const localText = hasExplicitControl ? controlText : `${found.hostText}:${found.address.port}`;
    const suffix = this.#uniqueSuffix(hasExplicitControl ? local : undefined);
    return this.#build({
      canonicalForm: canonicalForm(localText, endpointText) + suffix,
      isMulticast: false,
      hasExplicitControl,
      remoteData: remote,
      localData: local,
      remoteControl: remote,
      localControl: local,
      interfaceAddress: found?.name === undefined ? undefined : local.address,
      interfaceName: found?.name,
      multicastTtl: 0,
    });
  }

  /**
   * The local address must have the family of the endpoint, because a socket has one family. The canonical form contains the address that was
   * found.
   */
  #localAddress(family: SocketAddress['family'], { name, address }: FoundInterface): SocketAddress {
    if (address.family === family) {
      return address;
    }
    if (isWildcardAddress(address.address)) {
      return { family, address: wildcardAddress(family), port: address.port };
    }
    const other = name === undefined ? undefined : addressOfFamily(name, family, this.#dependencies.interfaces());
    return other === undefined ? address : { family, address: other, port: address.port };
  }

  /** As in the reference, a resolved name stays in the text. */
  #hostAndPortText({ address, port }: SocketAddress): string {
    const host = this.#endpoint?.target.host ?? '';
    const isName = host !== '' && !host.includes(':') && !/^[\d.]+$/.test(host);
    return `${isName ? host : hostAddressText(address, undefined)}:${port}`;
  }

  /** Two channels with port 0 get different ports, so they must not share an endpoint, except if they have the same tag. */
  #uniqueSuffix(control: SocketAddress | undefined): string {
    const endpointPort = this.#endpoint?.target.port;
    const isAmbiguous =
      (endpointPort === undefined && control === undefined) || endpointPort === 0 || control?.port === 0;
    if (this.#isDestination || !isAmbiguous) {
      return '';
    }
    const { tag } = this.#parameters;
    return tag === undefined ? `-${this.#dependencies.nextUniqueNumber()}` : `#${tag}`;
  }

  #build(addresses: ResolvedPart): UdpChannel {
    const { interfaceText: _interfaceText, ...parameters } = this.#parameters;
    return { ...parameters, hasExplicitEndpoint: this.#endpoint !== undefined, ...addresses };
  }
}

type ResolvedPart = Omit<UdpChannel, keyof UdpChannelParameters | 'hasExplicitEndpoint'>;

function anyAddress(family: SocketAddress['family']): SocketAddress {
  return { family, address: wildcardAddress(family), port: 0 };
}
