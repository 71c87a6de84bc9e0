// SPDX-License-Identifier: Apache-2.0
/** CPU time of sending and receiving over IPC, alternating in one thread. */
import { namedValue, type Workload } from './workload.ts';

const ROWS = [
  { kind: 'offer', name: 'concurrent offer', isQuick: true },
  { kind: 'exclusive', name: 'exclusive offer', isQuick: false },
  { kind: 'claim', name: 'tryClaim', isQuick: false },
] as const;

export const ipcCosts: readonly Workload[] = ROWS.map(({ kind, name, isQuick }) => ({
  group: 'IPC, CPU time of a message of 32 bytes',
  isQuick,
  metrics: [
    { id: `ipc.cost.${kind}`, name, unit: 'ns', isHigherBetter: false },
    { id: `ipc.cost.${kind}.poll`, name: '  and of its poll', unit: 'ns', isHigherBetter: false },
  ],
  run: (fixture) =>
    fixture.withDriver({}, async (driver) => {
      const place = { channel: 'aeron:ipc', stream: 1001 };
      const args = { ...place, kind, length: 32, count: fixture.scale.costMessages };
      const result = await driver.start('turns', args).result();
      return {
        [`ipc.cost.${kind}`]: namedValue(result, 'sendNs'),
        [`ipc.cost.${kind}.poll`]: namedValue(result, 'receiveNs'),
      };
    }),
}));
