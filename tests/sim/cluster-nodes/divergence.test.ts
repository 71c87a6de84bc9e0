// SPDX-License-Identifier: Apache-2.0
/** The check that members run in production. The simulation's own comparison is off where it would fail first. */
import type { ClusteredService } from '@aeron/cluster';
import { type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { createTally } from './tally-service.ts';

jest.setTimeout(240_000); // the results do not depend on real time, but a busy machine needs long

const properties = { 'aeron.cluster.service.divergence.check': 'true' };
const reports = ({ errors }: SimulatedNode): string[] =>
  errors.map(({ message }) => message).filter((text) => text.includes('has diverged'));

it.each([
  [20, 'on the entry at'],
  [500, 'on one of the entries after'],
])('members name the first of %i entries on which one acts differently, also if it is late', async (count, place) => {
  let wrongPosition = 0;
  let starts = 0;
  const service = (): ClusteredService => {
    const isOdd = starts++ === 2;
    let seen = 0;
    return {
      onSessionMessage(session, _time, _buffer, _offset, _length, header) {
        wrongPosition = ++seen === 10 ? header.position : wrongPosition;
        session?.send(isOdd && seen >= 10 ? 'odd' : 'even');
      },
    };
  };
  const options = {
    service,
    checksDeterminism: false,
    properties: { ...properties, 'aeron.cluster.appointed.leader.id': '0' },
  };
  await simulate(options, async (cluster) => {
    const client = await cluster.connect();
    cluster.nodes[2]?.pause('service');
    for (let i = 0; i < count; i++) {
      await client.offerAsync('hello');
    }
    await cluster.until(() => cluster.entryCount > count && cluster.requestSnapshot());
    await cluster.advance(1000);
    await cluster.recover();
    await cluster.advance(2500);
    const between = (ids: string): unknown =>
      expect.stringMatching(`members ${ids}: .*${place}.* logPosition=${wrongPosition}:`);
    expect(cluster.nodes.map((node) => reports(node).sort())).toEqual([
      [between('0 and 2')],
      [between('1 and 2')],
      [between('2 and 0'), between('2 and 1')],
    ]);
  });
});

it('a deterministic service raises no alarm through faults and restarts from snapshots', () =>
  simulate({ service: [createTally, createTally], properties }, async (cluster) => {
    await cluster.runFaults({ durationMs: 5000, faults: ['kill'], message: (_, index) => `${index}` });
    await cluster.advance(1500);
    expect(cluster.nodes.flatMap(reports)).toEqual([]);
  }));
