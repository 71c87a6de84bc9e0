// SPDX-License-Identifier: Apache-2.0
/** The events from the driver to its clients, one row each. */
import type { MessageLayout } from '../base/flyweight.ts';
import { ON_AVAILABLE_IMAGE_LAYOUT } from './generated/on-available-image.ts';
import { ON_CLIENT_TIMEOUT_LAYOUT } from './generated/on-client-timeout.ts';
import { ON_COUNTER_LAYOUT } from './generated/on-counter.ts';
import { ON_ERROR_LAYOUT } from './generated/on-error.ts';
import { ON_NEXT_AVAILABLE_SESSION_ID_LAYOUT } from './generated/on-next-available-session-id.ts';
import { ON_OPERATION_SUCCESS_LAYOUT } from './generated/on-operation-success.ts';
import { ON_PUBLICATION_ERROR_LAYOUT } from './generated/on-publication-error.ts';
import { ON_PUBLICATION_READY_LAYOUT } from './generated/on-publication-ready.ts';
import { ON_STATIC_COUNTER_LAYOUT } from './generated/on-static-counter.ts';
import { ON_SUBSCRIPTION_READY_LAYOUT } from './generated/on-subscription-ready.ts';
import { ON_UNAVAILABLE_IMAGE_LAYOUT } from './generated/on-unavailable-image.ts';

/** An event from the driver to its clients. */
export interface EventRow {
  /** Message type id in the broadcast buffer. */
  readonly id: number;
  readonly name: string;
  readonly layout: MessageLayout;
}

/** All events of the control protocol. @source aeron-client/ControlProtocolEvents */
export const EVENTS = [
  { id: 0x0f01, name: 'ON_ERROR', layout: ON_ERROR_LAYOUT },
  { id: 0x0f02, name: 'ON_AVAILABLE_IMAGE', layout: ON_AVAILABLE_IMAGE_LAYOUT },
  { id: 0x0f03, name: 'ON_PUBLICATION_READY', layout: ON_PUBLICATION_READY_LAYOUT },
  { id: 0x0f04, name: 'ON_OPERATION_SUCCESS', layout: ON_OPERATION_SUCCESS_LAYOUT },
  { id: 0x0f05, name: 'ON_UNAVAILABLE_IMAGE', layout: ON_UNAVAILABLE_IMAGE_LAYOUT },
  { id: 0x0f06, name: 'ON_EXCLUSIVE_PUBLICATION_READY', layout: ON_PUBLICATION_READY_LAYOUT },
  { id: 0x0f07, name: 'ON_SUBSCRIPTION_READY', layout: ON_SUBSCRIPTION_READY_LAYOUT },
  { id: 0x0f08, name: 'ON_COUNTER_READY', layout: ON_COUNTER_LAYOUT },
  { id: 0x0f09, name: 'ON_UNAVAILABLE_COUNTER', layout: ON_COUNTER_LAYOUT },
  { id: 0x0f0a, name: 'ON_CLIENT_TIMEOUT', layout: ON_CLIENT_TIMEOUT_LAYOUT },
  { id: 0x0f0b, name: 'ON_STATIC_COUNTER', layout: ON_STATIC_COUNTER_LAYOUT },
  { id: 0x0f0c, name: 'ON_PUBLICATION_ERROR', layout: ON_PUBLICATION_ERROR_LAYOUT },
  { id: 0x0f0d, name: 'ON_NEXT_AVAILABLE_SESSION_ID', layout: ON_NEXT_AVAILABLE_SESSION_ID_LAYOUT },
] as const satisfies readonly EventRow[];

type Rows = (typeof EVENTS)[number];
/** Name of an event. */
export type EventName = Rows['name'];

/** Message type id by event name. */
export const EventId = Object.fromEntries(EVENTS.map(({ name, id }) => [name, id])) as {
  readonly [Row in Rows as Row['name']]: Row['id'];
};

const EVENTS_BY_ID: ReadonlyMap<number, Rows> = new Map(EVENTS.map((row) => [row.id, row]));

/** The event with this message type id; undefined if this version does not know it. */
export function eventById(id: number): Rows | undefined {
  return EVENTS_BY_ID.get(id);
}

// One flyweight for each event from the driver to its clients, by event name.

export type EventFlyweights = {
  readonly [Row in (typeof EVENTS)[number] as Row['name']]: InstanceType<Row['layout']['Flyweight']>;
};

/** Creates one flyweight for each event. */
export function eventFlyweights(): EventFlyweights {
  return Object.fromEntries(EVENTS.map(({ name, layout }) => [name, new layout.Flyweight()])) as EventFlyweights;
}
