// SPDX-License-Identifier: Apache-2.0
/** The socket settings of the drivers that a node and a typed client launch. */
import type { Platform } from '@aeron/core/internal';
import { settableLimits } from '@aeron/driver/internal';
import type { NodeSources } from './node-defaults.ts';

/** With a longer window, a member syncs, reports and wakes up no less often. */
const MAX_WINDOW_LENGTH = 1024 ** 2;
/** Several peers can send a whole window at once. */
const MAX_RECEIVE_BUFFER_LENGTH = 4 * MAX_WINDOW_LENGTH;
const DRIVER_WINDOW_LENGTH = 128 * 1024;
/** A setting or a channel parameter by which the user has taken the sockets in hand. */
const OWN_SOCKETS = /so[-_]rcvbuf|rcv[._]initial[._]window/i;

/**
 * The receive buffers and windows of a driver that serves only a cluster: as long as the system allows. See ADR 266.
 *
 * @param given the user's settings and channels. If they have either length, both keep the driver's defaults.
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
