// SPDX-License-Identifier: Apache-2.0
/** The logic of `DatagramSocket.rejoin`, which all transports share. */

/** The multicast system calls for one socket. Each throws an Error with a `code` on failure. */
export interface MulticastCalls {
  select(): void;
  /** Joins the multicast group. Undefined for a socket that only sends. */
  readonly join: (() => void) | undefined;
  leave(): void;
}

/**
 * Selects the multicast interface again, and tries to join the group. If the socket is still in the group, the OS
 * rejects the join with EADDRINUSE, or with EADDRNOTAVAIL on Windows.
 *
 * @returns whether the socket had to join again.
 */
export function rejoinGroup({ select, join, leave }: MulticastCalls): boolean {
  try {
    select();
  } catch (error) {
    if (join !== undefined) {
      dropMembership(leave);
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

/**
 * Leaves the group, and ignores errors. Old memberships must not pile up: Linux keeps a membership even after its
 * interface was deleted, and allows only 20 per socket.
 */
function dropMembership(leave: () => void): void {
  try {
    leave();
  } catch {
    // An earlier call has left the group already.
  }
}
