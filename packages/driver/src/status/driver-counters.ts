// SPDX-License-Identifier: Apache-2.0
/** Allocates the counters of publications, images, subscribers and clients. The caller must close them. Conductor only. */
import {
  type CounterIdentity,
  DRIVER_COUNTERS,
  type DriverCounterRow,
  heartbeatCounter,
  type StreamIdentity,
  streamCounter,
} from '@aeron/codecs/internal';
import { AtomicCounter, type CountersManager } from '@aeron/core/internal';

/**
 * Allocates a counter of a publication or an image.
 *
 * @param ownerId client id, or -1.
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
 * Allocates the position of a subscriber.
 *
 * @param subscriber `registrationId` is that of the subscription.
 * @throws AeronError INSUFFICIENT_CAPACITY if all counters are in use.
 * @source aeron-driver/SubscriberPos
 */
export function newSubscriberPosition(
  counters: CountersManager,
  ownerId: number,
  subscriber: SubscriberIdentity,
): AtomicCounter {
  const { joinPosition, registrationId, referenceId } = subscriber;
  const identity = streamCounter(DRIVER_COUNTERS.SUBSCRIBER_POSITION, subscriber, joinPosition);
  const counter = newOwnedCounter(counters, identity, ownerId, registrationId);
  counters.setCounterReferenceId(counter.id, referenceId);
  return counter;
}

/**
 * Allocates the heartbeat counter of a client. The client writes its time to it, epoch ms.
 *
 * @throws AeronError INSUFFICIENT_CAPACITY if all counters are in use.
 * @source aeron-driver/ClientHeartbeatTimestamp
 */
export function newClientHeartbeat(counters: CountersManager, clientId: number, nowMs: number): AtomicCounter {
  const identity = heartbeatCounter(DRIVER_COUNTERS.CLIENT_HEARTBEAT, clientId);
  const counter = newOwnedCounter(counters, identity, clientId, clientId);
  counter.set(nowMs);
  return counter;
}

/** @throws AeronError INSUFFICIENT_CAPACITY if all counters are in use. */
export function newOwnedCounter(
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

/** As in the reference, other characters are replaced with `?`. */
function asciiBytes(label: string): Uint8Array {
  return Buffer.from(label.replace(/\P{ASCII}/gu, '?'), 'latin1');
}
