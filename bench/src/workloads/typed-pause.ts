// SPDX-License-Identifier: Apache-2.0
/** How long clients wait while three members of a typed service take snapshots of a million accounts, on a disk. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Program } from '../contenders/program.ts';
import { namedValue, type Workload } from './workload.ts';

/** Each member needs five ports in a row. These are below the range from which the system chooses. */
const PEERS = ['localhost:19310', 'localhost:19320', 'localhost:19330'];

export const typedPause: Workload = {
  group: 'Cluster',
  isOursOnly: true,
  metrics: [
    {
      id: 'cluster.pause',
      name: 'longest typed command during two snapshots of a million accounts',
      unit: 'ms',
      isMoreBetter: false,
      targets: { '': { atMost: 100 } },
    },
  ],
  run: async ({ contender, scale }) => {
    const folder = mkdtempSync(join(tmpdir(), 'aeron-bench-'));
    const data = PEERS.map((_, id) => join(folder, String(id)));
    const peers = PEERS.join();
    const members = PEERS.map(
      (self, id) => new Program(contender.program('typed-member', { self, peers, data: data[id] as string }, {})),
    );
    try {
      const args = { peers, data: data.join(), warmUpMs: scale.warmUpMs };
      const result = await new Program(contender.program('typed-pause', args, {})).result();
      return { 'cluster.pause': namedValue(result, 'pauseMs') };
    } finally {
      await Promise.all(members.map((member) => member.stop()));
      rmSync(folder, { recursive: true, force: true });
    }
  },
};
