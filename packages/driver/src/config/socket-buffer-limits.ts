// SPDX-License-Identifier: Apache-2.0
/**
 * Checks the settings against the socket buffer sizes that the operating system allows. The driver refuses to start if
 * the buffers are too small.
 */
import {
  type ComponentLogger,
  ConfigurationError,
  type Datagrams,
  formatSize,
  type Host,
  joinMessages,
  type MessageText,
  type SocketBufferLimits,
  settableLimits,
  withFields,
} from '@aeron/core/internal';
import type { DriverConfig } from './driver-config.ts';

export type SocketBufferConfig = Pick<
  DriverConfig,
  'mtuLength' | 'initialWindowLength' | 'socketReceiveBufferLength' | 'socketSendBufferLength'
>;

/** The bounds of the default receive buffer. The kernel allocates memory only for the datagrams that wait in it. */
const MIN_RECEIVE_BUFFER_LENGTH = 128 * 1024;
const MAX_RECEIVE_BUFFER_LENGTH = 4 * 1024 * 1024;

/** The receive buffer length of a socket whose channel specifies none. 0 selects the operating system's default. */
export function receiveBufferLengthOf(
  config: Pick<DriverConfig, 'socketReceiveBufferLength'>,
  { maxReceive }: Pick<SocketBufferLimits, 'maxReceive'>,
): number {
  return (
    config.socketReceiveBufferLength ??
    Math.min(Math.max(maxReceive, MIN_RECEIVE_BUFFER_LENGTH), MAX_RECEIVE_BUFFER_LENGTH)
  );
}

export interface SocketBufferProbe {
  readonly datagrams: Pick<Datagrams, 'bufferLimits'>;
  readonly host: Pick<Host, 'operatingSystem'>;
  readonly logger: ComponentLogger;
}

/**
 * Queries the operating system for its socket buffer limits, and checks the settings against them.
 *
 * @returns the limits, converted to the values that a setting would specify. An unknown limit is 0.
 * @throws ConfigurationError if the MTU does not fit into the send buffer, or the initial window into the receive
 *   buffer.
 * @source aeron-driver/Configuration (validateSocketBufferLengths)
 */
export async function probeSocketBuffers(
  config: SocketBufferConfig,
  { datagrams, host, logger }: SocketBufferProbe,
): Promise<SocketBufferLimits> {
  const limits = settableLimits(await datagrams.bufferLimits(), host.operatingSystem);
  for (const warning of socketBufferWarnings(config, limits)) {
    logger.log('SETTING_NOT_APPLIED', warning);
  }
  const problems = socketBufferProblems(config, limits);
  if (problems.length > 0) {
    throw new ConfigurationError(joinMessages(problems, '; '));
  }
  return limits;
}

/** Returns a warning for each socket buffer that the operating system caps below its configured size. */
export function socketBufferWarnings(config: SocketBufferConfig, limits: SocketBufferLimits): readonly MessageText[] {
  const requested: readonly [option: string, property: string, asked: number, max: number][] = [
    ['SO_SNDBUF', 'aeron.socket.so_sndbuf', config.socketSendBufferLength, limits.maxSend],
    ['SO_RCVBUF', 'aeron.socket.so_rcvbuf', receiveBufferLengthOf(config, limits), limits.maxReceive],
  ];
  return requested
    .filter(([, , length, max]) => max > 0 && length > max)
    .map(
      ([option, property, length, max]) =>
        withFields`Could not set desired ${option}, adjust OS to allow ${property} attempted=${length}, actual=${max}`,
    );
}

export function socketBufferProblems(config: SocketBufferConfig, limits: SocketBufferLimits): readonly MessageText[] {
  const { mtuLength, initialWindowLength, socketSendBufferLength } = config;
  const sendLength = socketSendBufferLength || limits.defaultSend;
  const receiveLength = receiveBufferLengthOf(config, limits) || limits.defaultReceive;
  const problems: MessageText[] = [];
  if (sendLength > 0 && mtuLength > sendLength) {
    problems.push(
      joinMessages([
        withFields`aeron.mtu.length=${formatSize(mtuLength)} must not exceed SO_SNDBUF=${formatSize(sendLength)}:`,
        'increase aeron.socket.so_sndbuf',
      ]),
    );
  }
  if (receiveLength > 0 && initialWindowLength > receiveLength) {
    problems.push(
      joinMessages([
        withFields`aeron.rcv.initial.window.length=${formatSize(initialWindowLength)} must not exceed`,
        withFields`SO_RCVBUF=${formatSize(receiveLength)}: increase aeron.socket.so_rcvbuf`,
      ]),
    );
  }
  return problems;
}
