// SPDX-License-Identifier: Apache-2.0
/** Logs events defined by the user, from any thread of the process. */

import { createEventSource, type EventRows, type EventSource, type EventTable } from '@aeron/codecs/internal';
import { nodePlatform } from '@aeron/core/internal';

/**
 * Opens the events of a component for logging from the calling thread. All events are off in a process without event
 * logging. Check `isOn` before logging an event. Call `refresh` regularly, for example once per duty cycle, to pick up
 * changes to the set of enabled events.
 */
export function openEvents<R extends EventRows>(table: EventTable<R>): EventSource<R> {
  return createEventSource(table, nodePlatform());
}
