// SPDX-License-Identifier: Apache-2.0
/** The socket settings of the drivers that a node and a typed client launch. */
import type { Platform } from '@aeron/core/internal';
import { settableLimits } from '@aeron/driver/internal';
import type { NodeSources } from './node-defaults.ts';

/** The longest receiver window. A longer one would not reduce how often a member syncs, reports and wakes up. */
const MAX_WINDOW_LENGTH = 1024 ** 2;
/** The receive buffer holds several windows, because several peers can each send a whole window at once. */
const MAX_RECEIVE_BUFFER_LENGTH = 4 * MAX_WINDOW_LENGTH;
const DRIVER_WINDOW_LENGTH = 128 * 1024;
/** Matches the settings and channel parameters with which a user sets the receive buffer or the window. */
const OWN_SOCKETS = /so[-_]rcvbuf|rcv[._]initial[._]window/i;

/**
 * The default receive buffer and window of a driver that serves only a cluster. They are as large as the system allows,
 * up to the limits above. See docs/internals/consensus.md#replication.
 *
 * @param given the user's settings and channels. If they set either the buffer or the window, this function changes
 * neither.
 */
export async function socketDefaults(
  { datagrams, host }: Pick<Platform, 'datagrams' | 'host'>,
  given: readonly NodeSources['properties'][],
): Promise<NodeSources['properties']> {
  const { maxReceive } = settableLimits(await datagrams.bufferLimits(), host.operatingSystem);
  const isOwn = given.some((each) => Object.entries(each).some((entry) => OWN_SOCKETS.test(entry.join())));
  return isOwn || maxReceive <= DRIVER_WINDOW_LENGTH
    ? {}
    : {
        'aeron.socket.so_rcvbuf': String(Math.min(maxReceive, MAX_RECEIVE_BUFFER_LENGTH)),
        'aeron.rcv.initial.window.length': String(Math.min(maxReceive, MAX_WINDOW_LENGTH)),
        'aeron.receiver.io.vector.capacity': '16',
      };
}
