// SPDX-License-Identifier: Apache-2.0
/** Checks that an MTU fits into the socket's send buffer, and a receiver window into its receive buffer. */

import { AeronError, type MessageText, type SocketBufferLimits, withFields } from '@aeron/core/internal';
import { throwInvalidUri } from '../channels/control-protocol-error.ts';
import type { UdpChannel } from '../channels/udp-channel.ts';
import type { SocketBufferLengths } from '../shared/agent-commands.ts';

/** The operating system's default buffer sizes in bytes. 0 means unknown, which disables the checks. */
type DefaultSocketBuffers = Pick<SocketBufferLimits, 'defaultSend' | 'defaultReceive'>;

export interface ChannelPair {
  readonly channel: UdpChannel;
  /** The channel of the existing endpoint, if there is one. */
  readonly existing: UdpChannel | undefined;
}

/**
 * @throws AeronError AERON if a datagram does not fit into the send buffer.
 * @source aeron-driver/PublicationParams (validateMtuForSndbuf)
 */
export function checkMtuFitsSendBuffer(
  mtuLength: number,
  { socketSendBufferLength }: SocketBufferLengths,
  { defaultSend }: DefaultSocketBuffers,
  channels: ChannelPair,
): void {
  const limit = socketSendBufferLength || defaultSend;
  if (limit > 0 && mtuLength > limit) {
    const osDefaultSuffix = socketSendBufferLength === 0 ? ' (OS default)' : '';
    throwConflict(
      withFields`MTU greater than SO_SNDBUF for channel: mtu=${mtuLength} so-sndbuf=${limit}${osDefaultSuffix}`,
      'reduce the mtu, or increase so-sndbuf (aeron.socket.so_sndbuf) and the OS limit (net.core.wmem_max)',
      channels,
    );
  }
}

/**
 * @throws AeronError AERON if a receiver window does not fit into the receive buffer.
 * @source aeron-driver/SubscriptionParams (validateInitialWindowForRcvBuf)
 */
export function checkWindowFitsReceiveBuffer(
  windowLength: number,
  { socketReceiveBufferLength }: SocketBufferLengths,
  { defaultReceive }: DefaultSocketBuffers,
  channels: ChannelPair,
): void {
  const limit = socketReceiveBufferLength || defaultReceive;
  if (limit > 0 && windowLength > limit) {
    const osDefaultSuffix = socketReceiveBufferLength === 0 ? ' (OS default)' : '';
    throwConflict(
      withFields`Initial window greater than SO_RCVBUF for channel: rcv-wnd=${windowLength} so-rcvbuf=${limit}${osDefaultSuffix}`,
      'reduce rcv-wnd, or increase so-rcvbuf (aeron.socket.so_rcvbuf) and the OS limit (net.core.rmem_max)',
      channels,
    );
  }
}

/** Throws INVALID_URI if a channel requests socket options that differ from those of the endpoint it shares. */
export function checkSameSocketOptions(channel: UdpChannel, existing: UdpChannel, lengths: SocketBufferLengths): void {
  // A length of 0 means the default of the operating system.
  const options: readonly [name: string, requested: number | undefined, existing: number | undefined][] = [
    ['so-rcvbuf', channel.socketReceiveBufferLength || undefined, lengths.socketReceiveBufferLength || undefined],
    ['so-sndbuf', channel.socketSendBufferLength || undefined, lengths.socketSendBufferLength || undefined],
    ['so-tos', channel.requestedTos, existing.tos],
  ];
  const mismatch = options.find(([, requested, value]) => requested !== undefined && requested !== value);
  if (mismatch !== undefined) {
    const [name, requested, value] = mismatch;
    throwInvalidUri(
      channel.uri,
      withFields`${name}=${requested} does not match existing value of ${value ?? 'OS default'}, which the socket shared with another channel already uses: existingChannel=${existing.uri}`,
    );
  }
}

function throwConflict(problem: MessageText, advice: string, { channel, existing }: ChannelPair): never {
  const existingText = existing === undefined ? '' : withFields` existingChannel=${existing.uri}`;
  throw new AeronError('AERON', withFields`${problem}${existingText} channel=${channel.uri}: ${advice}`);
}
