// SPDX-License-Identifier: Apache-2.0
/** Client commands that add and remove counters. All clients are told about them. */
import {
  type AddCounterFlyweight,
  type AddStaticCounterFlyweight,
  ErrorCode,
  type RemoveCounterFlyweight,
} from '@aeron/codecs/internal';
import { MAX_COUNTER_KEY_LENGTH, NULL_COUNTER_ID, STATIC_COUNTER_OWNER_ID } from '@aeron/core/internal';
import type { ConductorDependencies } from '../conductor-dependencies.ts';
import { ControlProtocolError } from '../control-protocol-error.ts';
import { CounterLink } from '../registry/counter-link.ts';

/** The counter is freed when the client removes it or is gone. @source aeron-driver/DriverConductor (onAddCounter) */
export function addCounter(
  { clientId, correlationId, typeId, key, label }: AddCounterFlyweight,
  { clients, clientProxy, counters, counterLinks }: ConductorDependencies,
): void {
  checkKey(key);
  const client = clients.getOrAdd(clientId);
  const counter = counters.newCounter(label, typeId, (target) => target.putUint8Array(0, key));
  counters.setCounterRegistrationId(counter.id, correlationId);
  counters.setCounterOwnerId(counter.id, clientId);
  counterLinks.add(new CounterLink(correlationId, counter, client, clientProxy));
  clientProxy.send('ON_COUNTER_READY', { correlationId, counterId: counter.id });
}

/**
 * Returns the static counter with this type and registration id, or adds it. It belongs to no client and is never freed.
 *
 * @source aeron-driver/DriverConductor (onAddStaticCounter)
 */
export function addStaticCounter(message: AddStaticCounterFlyweight, dependencies: ConductorDependencies): void {
  checkKey(message.key);
  dependencies.clients.getOrAdd(message.clientId);
  const counterId = findStaticCounter(message, dependencies) ?? newStaticCounter(message, dependencies);
  dependencies.clientProxy.send('ON_STATIC_COUNTER', { correlationId: message.correlationId, counterId });
}

/** @source aeron-driver/DriverConductor (onRemoveCounter) */
export function removeCounter(
  { correlationId, registrationId }: RemoveCounterFlyweight,
  { clientProxy, counterLinks }: ConductorDependencies,
): void {
  const link = counterLinks.take((candidate) => candidate.registrationId === registrationId);
  if (link === undefined) {
    throw new ControlProtocolError(ErrorCode.UNKNOWN_COUNTER, `unknown counter: ${registrationId}`);
  }
  clientProxy.send('ON_OPERATION_SUCCESS', { correlationId });
  clientProxy.send('ON_UNAVAILABLE_COUNTER', { correlationId: registrationId, counterId: link.counter.id });
  link.close();
}

function checkKey(key: Uint8Array): void {
  if (key.length > MAX_COUNTER_KEY_LENGTH) {
    throw new ControlProtocolError(
      ErrorCode.GENERIC_ERROR,
      `counter key too long: length=${key.length} max=${MAX_COUNTER_KEY_LENGTH}`,
    );
  }
}

function findStaticCounter(
  { typeId, registrationId }: AddStaticCounterFlyweight,
  { counters }: ConductorDependencies,
): number | undefined {
  const counterId = counters.findByTypeIdAndRegistrationId(typeId, registrationId);
  if (counterId === NULL_COUNTER_ID) {
    return undefined;
  }
  if (counters.getCounterOwnerId(counterId) !== STATIC_COUNTER_OWNER_ID) {
    throw new ControlProtocolError(
      ErrorCode.GENERIC_ERROR,
      `cannot add static counter, because a non-static counter exists (counterId=${counterId}) for ` +
        `typeId=${typeId} and registrationId=${registrationId}`,
    );
  }
  return counterId;
}

function newStaticCounter(
  { typeId, registrationId, key, label }: AddStaticCounterFlyweight,
  { counters }: ConductorDependencies,
): number {
  const counterId = counters.allocate(label, typeId, (target) => target.putUint8Array(0, key));
  counters.setCounterRegistrationId(counterId, registrationId);
  counters.setCounterOwnerId(counterId, STATIC_COUNTER_OWNER_ID);
  return counterId;
}
