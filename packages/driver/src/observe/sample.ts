// SPDX-License-Identifier: Apache-2.0
/**
 * One sample of a driver's counters, clients and mark files. It is the input of the functions that read the state of
 * streams, archives and cluster members.
 */
import type { CounterTable } from './counter-table.ts';
import type { Clients } from './read-clients.ts';
import type { MarkFileInfo } from './read-mark-files.ts';
import type { Trends } from './trends.ts';

/**
 * The maximum number of archives to read from one driver, and the maximum number of members. Reading each one scans
 * other counters, so the limit protects against a corrupt CnC file that lists thousands.
 */
export const MAX_SERVERS_PER_DRIVER = 32;

export interface DriverSample {
  readonly table: CounterTable;
  /** When the counters were read, as epoch time. */
  readonly timeMs: number;
  readonly trends: Trends;
  readonly clients: Clients;
  /** The mark files of the servers that use this driver. */
  readonly markFiles: readonly MarkFileInfo[];
}
