// SPDX-License-Identifier: Apache-2.0
/** Finds the heartbeat counter of a client. */
import {
  CounterState,
  type CountersReader,
  checkArgument,
  Expect,
  ExpectObject,
  fenceBeforeAcquire,
  NULL_COUNTER_ID,
  readCounters,
} from '@aeron/core/internal';
import { readHeartbeatKey } from './counter-keys.ts';
import { DRIVER_COUNTERS } from './driver-counters.ts';

const HEARTBEAT_TYPE_ID = DRIVER_COUNTERS.CLIENT_HEARTBEAT.typeId;

/**
 * Finds the heartbeat counter of a client by its key. @returns NULL_COUNTER_ID if there is none.
 *
 * @source aeron-client/HeartbeatTimestamp
 */
export function findHeartbeatCounterId(counters: CountersReader, clientId: number): number {
  checkArgument('counters', counters, ExpectObject.countersReader);
  checkArgument('clientId', clientId, Expect.safeInteger);
  const ids = readCounters(counters, HEARTBEAT_TYPE_ID, (id) =>
    readHeartbeatKey(counters.getCounterKey(id)) === clientId ? id : undefined,
  );
  return ids[0] ?? NULL_COUNTER_ID;
}

/** Whether a counter is still the client's heartbeat counter. The driver frees it when it removes the client. */
export function isHeartbeatActive(counters: CountersReader, counterId: number, clientId: number): boolean {
  checkArgument('counters', counters, ExpectObject.countersReader);
  checkArgument('counterId', counterId, Expect.int32);
  checkArgument('clientId', clientId, Expect.safeInteger);
  const belongsToClient =
    counters.getCounterTypeId(counterId) === HEARTBEAT_TYPE_ID &&
    readHeartbeatKey(counters.getCounterKey(counterId)) === clientId;
  fenceBeforeAcquire(); // read the state last, because the zeroed key of a freed counter would match client id 0
  return belongsToClient && counters.getCounterState(counterId) === CounterState.ALLOCATED;
}
