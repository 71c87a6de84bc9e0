// SPDX-License-Identifier: Apache-2.0
/** A counter that shows how the driver sends and receives datagrams. The reference has no such counter. */
import { type CountersManager, DATAGRAM_TRANSPORTS } from '@aeron/core/internal';
import { NO_OWNER } from './system-counters.ts';

export const DATAGRAM_TRANSPORT_COUNTER = {
  typeId: 10_001,
  label: 'Datagram transport',
  key: 'none',
  doc: 'How the driver sends and receives datagrams: 0 dgram, 1 batch, 2 offload.',
} as const;

/** Slowest first. The index is the value of the counter. */
const BY_SPEED: readonly string[] = [...DATAGRAM_TRANSPORTS].reverse();

export function allocateDatagramTransportCounter(counters: CountersManager, transport: string): void {
  const { typeId, label } = DATAGRAM_TRANSPORT_COUNTER;
  const counter = counters.newCounter(`${label}: ${transport}`, typeId);
  counters.setCounterOwnerId(counter.id, NO_OWNER);
  counter.set(Math.max(0, BY_SPEED.indexOf(transport)));
}
