// SPDX-License-Identifier: Apache-2.0
/** Reads the names and process ids of a driver's clients. */

import { clientNameInLabel, DRIVER_COUNTERS } from '@aeron/codecs/internal';
import type { CounterTable } from './counter-table.ts';
import type { ClientState } from './driver-state.ts';
import { ifReadable } from './file-copies.ts';
import type { ObserverPlatform } from './read-cnc.ts';

export type Clients = ReadonlyMap<number, ClientState>;

/** Reads the driver's clients. @param previous the result for the previous sample. */
export function readClients(platform: ObserverPlatform, table: CounterTable, previous: Clients): Clients {
  return new Map(
    table.of(DRIVER_COUNTERS.CLIENT_HEARTBEAT).map((counter) => {
      const id = counter.keyInt64(0);
      const name = clientNameInLabel(counter.label);
      return [id, { id, name, pid: previous.get(id)?.pid ?? processOf(platform, counter.referenceId) }];
    }),
  );
}

export function clientOf(clients: Clients, id: number): ClientState {
  return clients.get(id) ?? { id, name: '', pid: null };
}

/** Finds the process of a client's thread. @param thread the thread's id, as encoded by status/client-thread.ts. */
function processOf({ files, host }: ObserverPlatform, thread: bigint): number | null {
  if (thread === 0n || Number(BigInt.asUintN(32, thread >> 32n)) !== host.pidNamespace) {
    return null;
  }
  const status = ifReadable(() => new TextDecoder().decode(files.read(`/proc/${BigInt.asUintN(32, thread)}/status`)));
  const pid = /^Tgid:\s*(\d+)/m.exec(status ?? '')?.[1];
  return pid === undefined ? null : Number(pid);
}
