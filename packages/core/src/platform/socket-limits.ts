// SPDX-License-Identifier: Apache-2.0
/** The lengths that the operating system allows for socket buffers. */
import type { SocketBufferLimits } from './platform.ts';

/**
 * Converts the limits that the operating system reports into lengths that can be set. Linux reports twice the length
 * that was set, because it includes its own overhead.
 */
export function settableLimits(reported: SocketBufferLimits, operatingSystem: string): SocketBufferLimits {
  const divisor = operatingSystem === 'linux' ? 2 : 1;
  const settable = (length: number): number => Math.floor(length / divisor);
  return {
    defaultReceive: settable(reported.defaultReceive),
    maxReceive: settable(reported.maxReceive),
    defaultSend: settable(reported.defaultSend),
    maxSend: settable(reported.maxSend),
  };
}
