// SPDX-License-Identifier: Apache-2.0
/** The rule of `DatagramSocket.rejoin`, which all transports share. */

/** The system calls for one socket. Each throws an Error with `code`. */
export interface MulticastCalls {
  select(): void;
  /** Undefined for a socket that only sends. */
  readonly join: (() => void) | undefined;
  leave(): void;
}

/**
 * Joining twice is refused, with EADDRINUSE or, on Windows, EADDRNOTAVAIL. That tells whether the membership has
 * survived.
 */
export function rejoinGroup({ select, join, leave }: MulticastCalls): boolean {
  try {
    select();
  } catch (error) {
    if (join !== undefined) {
      forgetMembership(leave);
    }
    throw error;
  }
  try {
    join?.();
    return join !== undefined;
  } catch (error) {
    if (['EADDRINUSE', 'EADDRNOTAVAIL'].includes((error as NodeJS.ErrnoException).code ?? '')) {
      return false;
    }
    throw error;
  }
}

/** Linux keeps the membership on a deleted interface, and allows a socket only 20 of them. */
function forgetMembership(leave: () => void): void {
  try {
    leave();
  } catch {
    // An earlier call has left the group already.
  }
}
