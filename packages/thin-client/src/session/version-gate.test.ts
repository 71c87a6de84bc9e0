// SPDX-License-Identifier: Apache-2.0
import type { CallTransport } from './call-transport.ts';
import { VersionGate } from './version-gate.ts';

it('holds a call back again after a restore to a backup with an older active version', async () => {
  let cluster = { incarnationId: 'first', activeVersion: 2 };
  let nowMs = 0;
  const host = {
    nowMs: () => nowMs,
    after: (delayMs: number, run: () => void) => {
      nowMs += delayMs;
      queueMicrotask(run);
    },
  };
  const transport = { host, isStandby: false, incarnationId: () => cluster.incarnationId };
  const gate = new VersionGate(transport as unknown as CallTransport, async () => cluster.activeVersion);
  const call = { name: 'pay', version: 2, timeoutMs: Number.POSITIVE_INFINITY, signal: undefined };
  await gate.wait(call);
  expect(gate.isActive(2)).toBe(true);

  cluster = { incarnationId: 'restored', activeVersion: 1 };
  expect([gate.isActive(1), gate.isActive(2)]).toEqual([true, false]);
  await expect(gate.wait(call)).rejects.toMatchObject({ code: 'NOT_READY', outcome: 'not-applied' });

  cluster.activeVersion = 2;
  await gate.wait(call);
  expect(gate.isActive(2)).toBe(true);
});
