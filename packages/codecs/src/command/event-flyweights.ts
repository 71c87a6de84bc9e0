// SPDX-License-Identifier: Apache-2.0
/** Flyweights for the events from the driver to its clients, derived from their table. */
import { EVENTS } from './events.ts';

export type EventFlyweights = {
  readonly [Row in (typeof EVENTS)[number] as Row['name']]: InstanceType<Row['layout']['Flyweight']>;
};

/** Creates one flyweight for each event. */
export function eventFlyweights(): EventFlyweights {
  return Object.fromEntries(EVENTS.map(({ name, layout }) => [name, new layout.Flyweight()])) as EventFlyweights;
}
