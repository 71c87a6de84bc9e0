// SPDX-License-Identifier: Apache-2.0
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { type EgressDependencies, QUEUED_MESSAGE_OVERHEAD, SessionEgress } from './session-egress.ts';

const COUNT = 50_000;
setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

function usedLength(): number {
  collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

function dependenciesOf(more: Partial<EgressDependencies>): EgressDependencies {
  return {
    state: { leadershipTermId: 0, time: Date.now() },
    ioObserver: { onOutput() {} },
    hold: { failedPosition: -1 },
    maxWaitingLength: Number.POSITIVE_INFINITY,
    maxTotalLength: Number.POSITIVE_INFINITY,
    waitingByOwner: new Map(),
    waitingTotal: { length: 0 },
    busy: new Set(),
    adding: { size: Number.POSITIVE_INFINITY, delete() {} }, // so it never gets its publication
    onError() {},
    ...more,
  } as unknown as EgressDependencies;
}

it('many callers that do not read stay within the limit for all, and one with few responses keeps its session', () => {
  const closedIds: number[] = [];
  const maxTotalLength = 8 * 1024 ** 2;
  const dependencies = dependenciesOf({ maxTotalLength, postClose: (id) => void closedIds.push(id) });
  const sessions = Array.from({ length: 100 }, (_, clusterSessionId) => {
    const responseChannel = `aeron:udp?endpoint=host:1|owner=client:${clusterSessionId}`;
    const info = { clusterSessionId, responseStreamId: 1, responseChannel, encodedPrincipal: new Uint8Array(0) };
    return new SessionEgress(dependencies, info);
  });
  const before = usedLength();
  for (const [id, egress] of sessions.entries()) {
    egress.connect(true);
    for (let i = 0; i < (id === 0 ? 10 : 1000); i++) {
      egress.send(new Uint8Array(1));
    }
  }
  expect(usedLength() - before).toBeLessThan(1.5 * maxTotalLength);
  expect([closedIds.includes(0), closedIds.length + dependencies.busy.size]).toEqual([false, sessions.length]);
});

it.each([1, 100])('counts at least the memory that a waiting response of %d bytes takes', (length) => {
  const waitingByOwner = new Map<string, number>();
  const info = {
    clusterSessionId: 1,
    responseStreamId: 1,
    responseChannel: 'aeron:ipc',
    encodedPrincipal: new Uint8Array(0),
  };
  const egress = new SessionEgress(dependenciesOf({ waitingByOwner }), info);
  const message = new Uint8Array(length);
  egress.connect(true);
  const before = usedLength();
  for (let i = 0; i < COUNT; i++) {
    egress.send(message);
  }
  const countedLength = COUNT * (QUEUED_MESSAGE_OVERHEAD + length);
  expect(usedLength() - before).toBeLessThan(countedLength);
  expect([...waitingByOwner.values()]).toEqual([countedLength]);
  egress.disconnect();
  expect(waitingByOwner.size).toBe(0);
});
