// SPDX-License-Identifier: Apache-2.0
// What the clients and drivers of this process hold.
import { readFileSync } from 'node:fs';

// The report would ask a name server about each socket.
process.report.excludeNetwork = true;

export function usage() {
  const maps = readFileSync('/proc/self/maps', 'utf8');
  return {
    // Each client and each driver maps this file.
    cncFiles: maps.match(/cnc\.dat/g)?.length ?? 0,
    drivers: new Set(maps.match(/\S+cnc\.dat/g)).size,
    logs: new Set(maps.match(/\S+\.logbuffer/g)).size,
    threads: process.report.getReport().workers.length,
    exitListeners: process.listenerCount('exit') + process.listenerCount('beforeExit'),
  };
}
