// SPDX-License-Identifier: Apache-2.0
import { type ConnectTurn, ConnectTurns } from './connect-turns.ts';

async function crowdOf(count: number, isOverdue = false, signal?: AbortSignal) {
  const turns = new ConnectTurns();
  const begun: ConnectTurn[] = [];
  const errors: unknown[] = [];
  for (let i = 0; i < count; i++) {
    Promise.resolve(turns.take('a', () => isOverdue, signal)).then(
      (turn) => begun.push(turn),
      (error) => errors.push(error),
    );
  }
  const end = async (index: number, leaderEndpoint?: string): Promise<number> => {
    begun[index]?.end(leaderEndpoint);
    await Promise.resolve();
    return begun.length;
  };
  await Promise.resolve();
  return { turns, begun, errors, end };
}

it('lets 16 clients connect at a time, and tells the next ones the leader until an attempt fails', async () => {
  const { turns, begun, end } = await crowdOf(40);
  expect(turns.take('b', () => false)).not.toBeInstanceOf(Promise);
  expect([begun.length, await end(0, 'b:9002'), await end(0, 'b:9002'), await end(1)]).toEqual([16, 17, 17, 18]);
  expect(begun.slice(15).map(({ leaderEndpoint }) => leaderEndpoint)).toEqual([undefined, 'b:9002', undefined]);
});

it('keeps overdue clients waiting only while others succeed', async () => {
  const { end } = await crowdOf(40, true);
  expect([await end(0, 'b:9002'), await end(1), await end(17)]).toEqual([17, 18, 40]);
});

it('ends the wait with the reason of the signal', async () => {
  const abort = new AbortController();
  const { errors, end } = await crowdOf(17, false, abort.signal);
  abort.abort('stop');
  expect([await end(0, 'b:9002'), errors]).toEqual([16, ['stop']]);
});
