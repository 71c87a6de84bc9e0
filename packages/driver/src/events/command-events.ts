// SPDX-License-Identifier: Apache-2.0
/** Logs the messages between clients and driver. Conductor only. */
import { type DriverEventName, LOGGED_MESSAGES, TERMINATE_DRIVER_TOKEN_LENGTH_OFFSET } from '@aeron/codecs/internal';
import { AtomicBuffer } from '@aeron/core/internal';
import type { DriverEvents } from './driver-events.ts';

/** By type id. Commands and events have different ids. */
const BY_TYPE_ID = new Map([...LOGGED_MESSAGES].map(([event, { id }]) => [id, event as DriverEventName]));

export function logClientMessage(
  events: DriverEvents,
  typeId: number,
  buffer: AtomicBuffer,
  offset: number,
  length: number,
): void {
  const event = BY_TYPE_ID.get(typeId);
  if (event === undefined || !events.isOn[event]) {
    return;
  }
  if (event === 'CMD_IN_TERMINATE_DRIVER') {
    const withoutToken = blankToken(buffer, offset, length);
    events.logMessage(event, withoutToken, 0, length);
  } else {
    events.logMessage(event, buffer, offset, length);
  }
}

/** The token is a secret. The copy contains its length, but not its bytes. */
function blankToken(buffer: AtomicBuffer, offset: number, length: number): AtomicBuffer {
  const copy = AtomicBuffer.allocate(length);
  const kept = Math.min(length, TERMINATE_DRIVER_TOKEN_LENGTH_OFFSET + 4);
  copy.putBytes(0, buffer, offset, kept);
  return copy;
}
