// SPDX-License-Identifier: Apache-2.0
/** The default socket receive buffer and receiver window lengths for cluster members and their clients. */
import { type Platform, settableLimits } from '@aeron/core/internal';

type Properties = Readonly<Record<string, string | undefined>>;
type SocketPlatform = Pick<Platform, 'datagrams' | 'host'>;

/** The maximum receiver window. A larger one would not reduce a member's disk syncs, position reports or wake-ups. */
const MAX_WINDOW_LENGTH = 1024 ** 2;
/** The socket buffer holds several receiver windows, because several peers can each send a full window at once. */
const MAX_RECEIVE_BUFFER_LENGTH = 4 * MAX_WINDOW_LENGTH;
const DRIVER_DEFAULT_WINDOW_LENGTH = 128 * 1024;
/** Matches the settings and channel parameters with which a user sets the receive buffer or the window. */
const RECEIVE_SETTING_PATTERN = /so[-_]rcvbuf|rcv[._]initial[._]window/i;

/**
 * Chooses a receive buffer and a window that are as large as the system allows, up to the limits above.
 *
 * @param userSettings the user's settings and channels.
 * @returns undefined if the user has set either length, or if the system allows no more than a driver's defaults.
 */
export async function chooseReceiveBufferSizes(
  { datagrams, host }: SocketPlatform,
  userSettings: readonly Properties[],
): Promise<{ readonly bufferLength: number; readonly windowLength: number } | undefined> {
  const { maxReceive } = settableLimits(await datagrams.bufferLimits(), host.operatingSystem);
  const isUserSet = userSettings.some((each) =>
    Object.entries(each).some((entry) => RECEIVE_SETTING_PATTERN.test(entry.join())),
  );
  return isUserSet || maxReceive <= DRIVER_DEFAULT_WINDOW_LENGTH
    ? undefined
    : {
        bufferLength: Math.min(maxReceive, MAX_RECEIVE_BUFFER_LENGTH),
        windowLength: Math.min(maxReceive, MAX_WINDOW_LENGTH),
      };
}

/** Returns the `chooseReceiveBufferSizes` as properties for a media driver that serves only a cluster. */
export async function socketDefaults(
  platform: SocketPlatform,
  userSettings: readonly Properties[],
): Promise<Properties> {
  const lengths = await chooseReceiveBufferSizes(platform, userSettings);
  return lengths === undefined
    ? {}
    : {
        'aeron.socket.so_rcvbuf': String(lengths.bufferLength),
        'aeron.rcv.initial.window.length': String(lengths.windowLength),
        'aeron.receiver.io.vector.capacity': '16',
      };
}
