// SPDX-License-Identifier: Apache-2.0
/** The client-driver messages that have a log event. As in Java Aeron, the more recent message types have none. */
import { COMMANDS, type CommandRow } from '../command/commands.ts';
import { EVENTS, type EventRow } from '../command/events.ts';
import { driverEvents } from './driver-events.ts';

/** Maps the name of a log event to the table row of the message that it logs. */
export const LOGGED_MESSAGES: ReadonlyMap<string, CommandRow | EventRow> = new Map(
  Object.keys(driverEvents.rows).flatMap((event) => {
    const messageType = messageName(event);
    const row = [...COMMANDS, ...EVENTS].find(({ name }) => name === messageType);
    return row === undefined ? [] : [[event, row] as const];
  }),
);

/** The log event CMD_IN_X logs the command X. CMD_OUT_X and CMD_OUT_ON_X log the driver's message ON_X. */
function messageName(event: string): string {
  return event === 'CMD_IN_KEEPALIVE_CLIENT'
    ? 'CLIENT_KEEPALIVE'
    : event.replace(/^CMD_IN_/, '').replace(/^CMD_OUT_(ON_)?/, 'ON_');
}
