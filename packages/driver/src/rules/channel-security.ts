// SPDX-License-Identifier: Apache-2.0
/** Validation rules that transport security imposes on channels. Pure functions. */
import { FRAME_ALIGNMENT, MAX_UDP_PAYLOAD_LENGTH, uriParameter } from '@aeron/codecs/internal';
import { type SocketAddress, withFields } from '@aeron/core/internal';
import { throwInvalidUri } from '../channels/control-protocol-error.ts';
import { isMulticastAddress } from '../channels/ip-addresses.ts';
import { parseChannel } from '../channels/parse-channel.ts';
import type { ChannelSecurity, UdpChannel } from '../channels/udp-channel.ts';
import type { DriverConfig } from '../config/driver-config.ts';
import { MULTICAST_UNSUPPORTED_TEXT } from '../security/transport-security.ts';
import { SECURITY_OVERHEAD } from '../security/wire.ts';

type Config = Pick<DriverConfig, 'securityKeyFile'>;

/** The security mode of a socket that is opened for the channel. It is always `off` for a driver without a key file. */
export function securityOf({ security }: Pick<UdpChannel, 'security'>, config: Config): ChannelSecurity {
  return config.securityKeyFile === undefined ? 'off' : (security ?? 'members');
}

/**
 * Returns the scope within which session ids must be unique. Channels with `security=clients` have a separate scope. A
 * client can choose the session id of the replies sent to it, and must not occupy an id that cluster members need.
 */
export function sessionScopeOf({ canonicalForm, security }: UdpChannel): string {
  return security === 'clients' ? `${canonicalForm} for clients` : canonicalForm;
}

/** Returns the maximum frame length that still fits into `mtuLength` after encryption. */
export function securedMtuLength(mtuLength: number): number {
  return Math.max(2 * FRAME_ALIGNMENT, mtuLength - SECURITY_OVERHEAD);
}

/** Checks the MTU. @throws AeronError INVALID_URI if encrypted frames of this length would not fit into a datagram. */
export function checkSecuredMtu(channel: UdpChannel, mtuLength: number, config: Config): void {
  const limit = securedMtuLength(MAX_UDP_PAYLOAD_LENGTH);
  if (mtuLength > limit && securityOf(channel, config) !== 'off') {
    throwInvalidUri(channel.uri, withFields`mtu=${mtuLength} must be at most ${limit} with transport security`);
  }
}

/** @throws AeronError INVALID_URI if the channel and the socket that it would share differ in security mode. */
export function checkSameSecurity(channel: UdpChannel, existing: UdpChannel, config: Config): void {
  const hasOnlyTag = channel.tag !== undefined && !channel.hasExplicitEndpoint && !channel.hasExplicitControl;
  const requested = securityOf(channel, config);
  const actual = securityOf(existing, config);
  if (requested !== actual && !(hasOnlyTag && channel.security === undefined)) {
    throwInvalidUri(
      channel.uri,
      withFields`security=${requested} does not match security=${actual} of the existing channel=${existing.uri}`,
    );
  }
}

/**
 * A destination shares its publication's socket, so it needs the same security mode. @throws AeronError INVALID_URI.
 */
export function checkDestinationSecurity(
  { uri, address }: { readonly uri: string; readonly address: SocketAddress | undefined },
  channel: UdpChannel,
  config: Config,
): void {
  const actual = securityOf(channel, config);
  const requested = uriParameter(parseChannel(uri, 'udp'), 'security') ?? actual;
  if (requested !== actual) {
    throwInvalidUri(uri, withFields`security=${requested} does not match security=${actual} of the publication`);
  }
  if (actual !== 'off' && address !== undefined && isMulticastAddress(address.address)) {
    throwInvalidUri(uri, MULTICAST_UNSUPPORTED_TEXT);
  }
}
