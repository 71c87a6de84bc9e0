// SPDX-License-Identifier: Apache-2.0
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { type EgressDependencies, SessionEgress, WAITING_OVERHEAD_LENGTH } from './client-session.ts';

const COUNT = 50_000;
setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

function usedLength(): number {
  collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

it.each([1, 100])('counts at least the memory that a waiting answer of %d bytes takes', (length) => {
  const waitingByOwner = new Map<string, number>();
  const dependencies = {
    state: { leadershipTermId: 0, time: Date.now() },
    claims: { checkNotWriting() {} },
    tap: { onOutput() {} },
    hold: { failedPosition: -1 },
    maxWaitingLength: Number.POSITIVE_INFINITY,
    waitingByOwner,
    busy: new Set(),
    adding: { size: Number.POSITIVE_INFINITY, delete() {} }, // so it never gets its publication
  };
  const facts = {
    clusterSessionId: 1,
    responseStreamId: 1,
    responseChannel: 'aeron:ipc',
    encodedPrincipal: new Uint8Array(0),
  };
  const egress = new SessionEgress(dependencies as unknown as EgressDependencies, facts);
  const message = new Uint8Array(length);
  egress.connect(true);
  const before = usedLength();
  for (let i = 0; i < COUNT; i++) {
    egress.send(message);
  }
  const countedLength = COUNT * (WAITING_OVERHEAD_LENGTH + length);
  expect(usedLength() - before).toBeLessThan(countedLength);
  expect([...waitingByOwner.values()]).toEqual([countedLength]);
  egress.disconnect();
  expect(waitingByOwner.size).toBe(0);
});
