// SPDX-License-Identifier: Apache-2.0
/** Lists the events of all components, and looks them up by type id. */
import { archiveEvents } from './archive-events.ts';
import { clusterEvents } from './cluster-events.ts';
import { driverEvents } from './driver-events.ts';
import { type EventTable, eventIdOf, type LogEventRow, typeCodeOf } from './event-table.ts';

export const EVENT_TABLES: readonly EventTable[] = [driverEvents, archiveEvents, clusterEvents];

/** An event and the component it belongs to. */
export interface EventDefinition {
  readonly table: EventTable;
  readonly name: string;
  readonly row: LogEventRow;
}

/** Events by type id. */
export class EventCatalogue {
  readonly tables: readonly EventTable[];
  readonly #byTypeId = new Map<number, EventDefinition>();

  /** @throws RangeError when two tables have the same type code. */
  constructor(tables: readonly EventTable[] = EVENT_TABLES) {
    this.tables = tables;
    for (const table of tables) {
      const other = tables.find((each) => each !== table && each.typeCode === table.typeCode);
      if (other !== undefined) {
        throw new RangeError(
          `duplicate component type code: typeCode=${table.typeCode} contexts=${other.context}, ${table.context}`,
        );
      }
      for (const [name, row] of Object.entries(table.rows)) {
        this.#byTypeId.set((table.typeCode << 16) | row.id, { table, name, row });
      }
    }
  }

  /**
   * Looks up an event by a record's type id. The upper 16 bits of that id are the component's type code, and the lower
   * 16 bits are the event id. Returns undefined for an unknown event.
   */
  find(typeId: number): EventDefinition | undefined {
    return this.#byTypeId.get((typeCodeOf(typeId) << 16) | eventIdOf(typeId));
  }

  /** Returns the component name for a type code, such as `DRIVER`, or `UNKNOWN(n)` if there is none. */
  contextOf(typeCode: number): string {
    return this.tables.find((table) => table.typeCode === typeCode)?.context ?? `UNKNOWN(${typeCode})`;
  }
}
