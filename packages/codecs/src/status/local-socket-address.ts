// SPDX-License-Identifier: Apache-2.0
/** Finds the local addresses of a channel in the driver's counters. */
import { type CountersReader, checkArgument, Expect, ExpectObject, readCounters } from '@aeron/core/internal';
import { readLocalSocketAddressKey } from './counter-keys.ts';
import { ChannelEndpointStatus, DRIVER_COUNTERS } from './driver-counters.ts';

const SOCKET_ADDRESS_TYPE_ID = DRIVER_COUNTERS.SEND_LOCAL_SOCKET_ADDRESS.typeId;

/** The maximum length of an `address:port` string. */
const MAX_BOUND_ADDRESS_LENGTH = 53;

/** The offset in the counter's key at which the driver writes the length-prefixed address of a bound channel. */
export const BOUND_ADDRESS_LENGTH_KEY_OFFSET = 4;

/** @throws RangeError when the address does not fit into the key. */
export function checkBoundAddress(addressAndPort: string): void {
  if (addressAndPort.length > MAX_BOUND_ADDRESS_LENGTH) {
    throw new RangeError(
      `local address is too long: address=${addressAndPort} length=${addressAndPort.length} max=${MAX_BOUND_ADDRESS_LENGTH}`,
    );
  }
}

/**
 * The local addresses of a channel, in the order of their counters. Empty unless the channel is active.
 *
 * @source aeron-client/LocalSocketAddressStatus
 */
export function findLocalSocketAddresses(
  counters: CountersReader,
  channelStatus: number,
  channelStatusId: number,
): string[] {
  return boundAddresses(counters, channelStatus, channelStatusId).filter((address) => address !== '');
}

/** The first local address of a channel; undefined unless the channel is active. */
export function findLocalSocketAddress(
  counters: CountersReader,
  channelStatus: number,
  channelStatusId: number,
): string | undefined {
  return boundAddresses(counters, channelStatus, channelStatusId)[0] || undefined;
}

function boundAddresses(counters: CountersReader, channelStatus: number, channelStatusId: number): string[] {
  checkArgument('counters', counters, ExpectObject.countersReader);
  checkArgument('channelStatus', channelStatus, Expect.safeInteger);
  checkArgument('channelStatusId', channelStatusId, Expect.int32);
  if (channelStatus !== ChannelEndpointStatus.ACTIVE) {
    return [];
  }
  return readCounters(counters, SOCKET_ADDRESS_TYPE_ID, (id) => {
    const isBound = counters.getRoundedCounterValue(id) === ChannelEndpointStatus.ACTIVE;
    const key = isBound ? readLocalSocketAddressKey(counters.getCounterKey(id)) : undefined;
    return key?.channelStatusId === channelStatusId ? key.localSocketAddress : undefined;
  });
}
