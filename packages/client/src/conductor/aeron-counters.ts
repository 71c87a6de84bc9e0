// SPDX-License-Identifier: Apache-2.0
/**
 * Functions that check or modify a counter, given its id. The counters reader must belong to an open client.
 *
 * @source aeron-client/AeronCounters
 */
import { COUNTER_REFERENCE_ID_OFFSET, ConfigurationError, type CountersReader, counterOffset } from '@aeron/core';
import { checkArgument, Expect, ExpectObject, withFields } from '@aeron/core/internal';
import { appendToLabel } from './counter-label.ts';

/**
 * Checks the type of a counter.
 *
 * @throws ConfigurationError if the counter has another type; AeronError INVALID_ARGUMENT for an id out of range.
 */
export function validateCounterTypeId(counters: CountersReader, counterId: number, expectedTypeId: number): void {
  checkArgument('counters', counters, ExpectObject.countersReader);
  checkArgument('expectedTypeId', expectedTypeId, Expect.int32);
  const typeId = counters.getCounterTypeId(counterId);
  if (typeId !== expectedTypeId) {
    throw new ConfigurationError(
      withFields`counter type mismatch: counterId=${counterId} typeId=${typeId} expected=${expectedTypeId}`,
    );
  }
}

/** Appends to an allocated counter's label, up to 380 characters in total. @returns the number of characters added. */
export function appendToCounterLabel(counters: CountersReader, counterId: number, suffix: string): number {
  checkArgument('counters', counters, ExpectObject.countersReader);
  counters.getCounterState(counterId); // throws for an id out of range
  return appendToLabel(counters.metaDataBuffer, counterId, suffix);
}

/** Sets the reference id of a counter, which the application may use for any purpose. */
export function setCounterReferenceId(counters: CountersReader, counterId: number, referenceId: number | bigint): void {
  checkArgument('counters', counters, ExpectObject.countersReader);
  checkArgument('referenceId', referenceId, Expect.int64);
  counters.getCounterState(counterId);
  const offset = counterOffset(counterId) + COUNTER_REFERENCE_ID_OFFSET;
  counters.valuesBuffer.putBigInt64(offset, BigInt(referenceId));
}
