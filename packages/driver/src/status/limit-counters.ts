// SPDX-License-Identifier: Apache-2.0
/** The counters of the driver's limits. Their ids are fixed, so that each thread finds them. */
import { LIMIT_COUNTER_TYPE_ID, type LimitOf, limitLabel, limitsOf, SYSTEM_COUNTERS } from '@aeron/codecs/internal';
import { type AtomicBuffer, AtomicCounter, assert, type CountersManager } from '@aeron/core/internal';
import { NO_OWNER } from './system-counters.ts';

const NAMES = limitsOf('driver');
/** They follow the system counters and the counter of the datagram transport. */
const FIRST_ID = SYSTEM_COUNTERS.length + 1;

export type LimitCounters = (name: LimitOf<'driver'>) => { increment(): unknown };

export function allocateLimitCounters(counters: CountersManager): LimitCounters {
  for (const [index, name] of NAMES.entries()) {
    const { id } = counters.newCounter(limitLabel(name), LIMIT_COUNTER_TYPE_ID);
    assert(id === FIRST_ID + index, `the counter of a limit has the wrong id: name=${name} counterId=${id}`);
    counters.setCounterOwnerId(id, NO_OWNER);
  }
  return (name) => limitCounter(counters.valuesBuffer, name);
}

export function limitCounter(values: AtomicBuffer, name: LimitOf<'driver'>): AtomicCounter {
  return new AtomicCounter(values, FIRST_ID + NAMES.indexOf(name));
}
