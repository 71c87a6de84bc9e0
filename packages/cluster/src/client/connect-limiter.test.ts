// SPDX-License-Identifier: Apache-2.0
import { ConnectLimiter, type ConnectPermit } from './connect-limiter.ts';

async function crowdOf(count: number, isOverdue = false, signal?: AbortSignal) {
  const limiter = new ConnectLimiter();
  const begun: ConnectPermit[] = [];
  const errors: unknown[] = [];
  for (let i = 0; i < count; i++) {
    Promise.resolve(limiter.acquire('a', () => isOverdue, signal)).then(
      (permit) => begun.push(permit),
      (error) => errors.push(error),
    );
  }
  const end = async (index: number, leaderEndpoint?: string): Promise<number> => {
    begun[index]?.end(leaderEndpoint);
    await Promise.resolve();
    return begun.length;
  };
  await Promise.resolve();
  return { limiter, begun, errors, end };
}

it('lets two clients connect first, and gives the next clients the leader until an attempt fails', async () => {
  const { limiter, begun, end } = await crowdOf(40);
  expect(limiter.acquire('b', () => false)).not.toBeInstanceOf(Promise);
  expect([begun.length, await end(0, 'b:9002'), await end(0, 'b:9002'), await end(1)]).toEqual([2, 4, 4, 5]);
  expect(begun.slice(1).map(({ leaderEndpoint }) => leaderEndpoint)).toEqual([
    undefined,
    'b:9002',
    'b:9002',
    undefined,
  ]);
});

it('lets at most 16 connect at a time', async () => {
  const { begun, end } = await crowdOf(60);
  for (let i = 0; i < 30; i++) {
    await end(i, 'b:9002');
  }
  expect(begun.length).toBe(30 + 16);
});

it('keeps overdue clients waiting only while others succeed', async () => {
  const { end } = await crowdOf(40, true);
  expect([await end(0, 'b:9002'), await end(1), await end(4)]).toEqual([4, 5, 40]);
});

it('keeps the permit of an attempt that times out only while others succeed', async () => {
  const { begun, end } = await crowdOf(40);
  const timeOut = async (): Promise<number> => {
    begun[0]?.onTimeout();
    await Promise.resolve();
    return begun.length;
  };
  expect([await end(1, 'b:9002'), await timeOut(), await timeOut()]).toEqual([4, 4, 5]);
  expect([await timeOut(), await end(0, 'b:9002')]).toEqual([5, 5]);
});

it('ends the wait with the reason of the signal', async () => {
  const abort = new AbortController();
  const { errors, end } = await crowdOf(3, false, abort.signal);
  abort.abort('stop');
  expect([await end(0, 'b:9002'), errors]).toEqual([2, ['stop']]);
});
