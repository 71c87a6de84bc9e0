// SPDX-License-Identifier: Apache-2.0
/** Allocates the counters of streams, clients and channel endpoints. The caller must close them. Conductor only. */
import {
  BOUND_ADDRESS_LENGTH_KEY_OFFSET,
  ChannelEndpointStatus,
  CLIENT_PROGRESS_UNKNOWN,
  type CounterIdentity,
  channelCounter,
  checkBoundAddress,
  DRIVER_COUNTERS,
  type DriverCounterRow,
  heartbeatCounter,
  localSocketAddressCounter,
  putClientProgress,
  type StreamIdentity,
  streamCounter,
} from '@aeron/codecs/internal';
import { AtomicCounter, type CountersManager, type SocketAddress } from '@aeron/core/internal';
import { hostAddressText } from '../channels/ip-addresses.ts';

/**
 * Allocates a counter of a publication or an image.
 *
 * @param ownerId the id of the client that owns the counter, or -1 for none.
 * @throws AeronError INSUFFICIENT_CAPACITY if all counters are in use.
 * @source aeron-driver/StreamCounter
 */
export function newStreamCounter(
  counters: CountersManager,
  row: DriverCounterRow,
  ownerId: number,
  stream: StreamIdentity,
): AtomicCounter {
  return newOwnedCounter(counters, streamCounter(row, stream), ownerId, stream.registrationId);
}

export interface SubscriberIdentity extends StreamIdentity {
  readonly joinPosition: number;
  /** Registration id of the image or publication. */
  readonly referenceId: number;
}

/**
 * Allocates the position counter of a subscriber.
 *
 * @param subscriber identifies the subscriber. Its `registrationId` is the registration id of the subscription.
 * @throws AeronError INSUFFICIENT_CAPACITY if all counters are in use.
 * @source aeron-driver/SubscriberPos
 */
export function newSubscriberPosition(
  counters: CountersManager,
  ownerId: number,
  subscriber: SubscriberIdentity,
  isPlaceholder = false,
): AtomicCounter {
  const { joinPosition, registrationId, referenceId } = subscriber;
  // With a type of its own, a placeholder is hidden from everything that looks at the positions of subscribers.
  const row = isPlaceholder ? DRIVER_COUNTERS.PLACEHOLDER_POSITION : DRIVER_COUNTERS.SUBSCRIBER_POSITION;
  const identity = streamCounter(row, subscriber, joinPosition);
  const counter = newOwnedCounter(counters, identity, ownerId, registrationId);
  counters.setCounterReferenceId(counter.id, referenceId);
  return counter;
}

/**
 * Allocates the heartbeat counter of a client. The client writes its current time to the counter, in epoch ms.
 *
 * @throws AeronError INSUFFICIENT_CAPACITY if all counters are in use.
 * @source aeron-driver/ClientHeartbeatTimestamp
 */
export function newClientHeartbeat(counters: CountersManager, clientId: number, nowMs: number): AtomicCounter {
  const identity = heartbeatCounter(DRIVER_COUNTERS.CLIENT_HEARTBEAT, clientId);
  const counter = newOwnedCounter(counters, identity, clientId, clientId);
  putClientProgress(counters, counter.id, CLIENT_PROGRESS_UNKNOWN);
  counter.set(nowMs);
  return counter;
}

/** Allocates a counter with an owner id. @throws AeronError INSUFFICIENT_CAPACITY if all counters are in use. */
function newOwnedCounter(
  counters: CountersManager,
  { typeId, key, label }: CounterIdentity,
  ownerId: number,
  registrationId: number,
): AtomicCounter {
  const counterId = counters.allocateFromBytes(typeId, key, asciiBytes(label));
  counters.setCounterRegistrationId(counterId, registrationId);
  counters.setCounterOwnerId(counterId, ownerId);
  return new AtomicCounter(counters.valuesBuffer, counterId, counters);
}

/** Encodes a label as ASCII. As in Java Aeron, each non-ASCII character is replaced with `?`. */
function asciiBytes(label: string): Uint8Array {
  return Buffer.from(label.replace(/\P{ASCII}/gu, '?'), 'latin1');
}

// The counters of channel endpoints: status, bound addresses and number of destinations. Conductor only.

/** The owner id of channel counters. Clients share these counters, so no client owns them. */
const SHARED_COUNTER_OWNER_ID = 0;
const BOUND_ADDRESS_KEY_OFFSET = BOUND_ADDRESS_LENGTH_KEY_OFFSET + 4;

type ChannelCounterName =
  | 'SEND_CHANNEL_STATUS'
  | 'RECEIVE_CHANNEL_STATUS'
  | 'MDC_DESTINATIONS'
  | Extract<keyof typeof DRIVER_COUNTERS, `PATH_${string}`>;
type AddressCounterName = 'SEND_LOCAL_SOCKET_ADDRESS' | 'RECEIVE_LOCAL_SOCKET_ADDRESS';

/**
 * Allocates a channel's counter. @throws AeronError INSUFFICIENT_CAPACITY if all counters are in use.
 * @source aeron-driver/SendChannelStatus, aeron-driver/ReceiveChannelStatus, aeron-driver/MdcDestinations
 */
export function newChannelCounter(
  counters: CountersManager,
  name: ChannelCounterName,
  registrationId: number,
  channel: string,
): AtomicCounter {
  return newOwnedCounter(
    counters,
    channelCounter(DRIVER_COUNTERS[name], channel),
    SHARED_COUNTER_OWNER_ID,
    registrationId,
  );
}

/**
 * Allocates the counter for the bound address of one socket. Call `publishBoundAddress` when the socket is bound.
 *
 * @throws AeronError INSUFFICIENT_CAPACITY if all counters are in use.
 * @source aeron-driver/SendLocalSocketAddress, aeron-driver/ReceiveLocalSocketAddress
 */
export function newLocalSocketAddress(
  counters: CountersManager,
  name: AddressCounterName,
  registrationId: number,
  channelStatusId: number,
): AtomicCounter {
  const identity = localSocketAddressCounter(DRIVER_COUNTERS[name], channelStatusId);
  return newOwnedCounter(counters, identity, SHARED_COUNTER_OWNER_ID, registrationId);
}

/**
 * Writes the bound address to the counter's key and label. The value ACTIVE is written last, because readers wait for
 * that value before they read the address.
 *
 * @source aeron-client/LocalSocketAddressStatus
 */
export function publishBoundAddress(counters: CountersManager, counter: AtomicCounter, boundAddress: string): void {
  checkBoundAddress(boundAddress);
  const key = counters.getCounterKey(counter.id);
  key.putUint8Array(BOUND_ADDRESS_KEY_OFFSET, new TextEncoder().encode(boundAddress));
  key.putInt32(BOUND_ADDRESS_LENGTH_KEY_OFFSET, boundAddress.length);
  counter.appendToLabel(boundAddress);
  counter.set(ChannelEndpointStatus.ACTIVE);
}

/** Formats a socket address as Aeron does: `address:port`, with brackets around IPv6 addresses. */
export function formatSocketAddress({ family, address, port }: SocketAddress): string {
  const scope = /%(.*)/s.exec(address)?.[1];
  return family === 'IPv6' ? `[${hostAddressText(address.replace(/%.*/s, ''), scope)}]:${port}` : `${address}:${port}`;
}
