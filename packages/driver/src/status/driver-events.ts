// SPDX-License-Identifier: Apache-2.0
/**
 * The event log of the driver's agents. If the process has loaded @aeron/agent, each thread finds the shared event
 * buffer automatically. Otherwise all events stay disabled.
 */
import {
  createEventSource,
  type DriverEventName,
  driverEvents,
  EventSource,
  LOGGED_MESSAGES,
  TERMINATE_DRIVER_TOKEN_LENGTH_OFFSET,
} from '@aeron/codecs/internal';
import { AtomicBuffer, type Platform, VERSION } from '@aeron/core/internal';

/**
 * The source of the driver's events. All agents of a thread share one source, and each agent calls its `refresh` in
 * every duty cycle to learn which events are enabled.
 */
export type DriverEvents = EventSource<(typeof driverEvents)['rows']>;

/** An event source with all events disabled. */
export const NO_DRIVER_EVENTS: DriverEvents = new EventSource(driverEvents);

type EventPlatform = Pick<Platform, 'clock' | 'host'>;

/** Returns this thread's event source. @throws AeronError INVALID_ARGUMENT for a wrong version of @aeron/agent. */
export function findDriverEvents(platform: EventPlatform): DriverEvents {
  return createEventSource(driverEvents, platform);
}

/** Logs the version of the driver if any event is enabled. */
export function logStart(events: DriverEvents): void {
  if (events.isAnyOn) {
    events.log('START', { version: VERSION });
  }
}

// Logs the messages between clients and driver. Conductor only.

/** One map is enough for all logged messages, because commands and driver events have different ids. */
const EVENT_NAME_BY_TYPE_ID = new Map([...LOGGED_MESSAGES].map(([event, { id }]) => [id, event as DriverEventName]));

export function logClientMessage(
  events: DriverEvents,
  typeId: number,
  buffer: AtomicBuffer,
  offset: number,
  length: number,
): void {
  const event = EVENT_NAME_BY_TYPE_ID.get(typeId);
  if (event === undefined || !events.isOn[event]) {
    return;
  }
  if (event === 'CMD_IN_TERMINATE_DRIVER') {
    const withoutToken = redactToken(buffer, offset, length);
    events.logMessage(event, withoutToken, 0, length);
  } else {
    events.logMessage(event, buffer, offset, length);
  }
}

/** Returns a copy of a terminate command without the token, which is a secret. The copy keeps the token's length. */
function redactToken(buffer: AtomicBuffer, offset: number, length: number): AtomicBuffer {
  const copy = AtomicBuffer.allocate(length);
  const prefixLength = Math.min(length, TERMINATE_DRIVER_TOKEN_LENGTH_OFFSET + 4);
  copy.putBytes(0, buffer, offset, prefixLength);
  return copy;
}
