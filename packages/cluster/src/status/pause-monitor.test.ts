// SPDX-License-Identifier: Apache-2.0
import { NS_PER_MS } from '@aeron/core/internal';
import { SimulatedWorld, testLogger } from '@aeron/core/internal-testing';
import { describePauseCauses, PauseMonitor } from './pause-monitor.ts';

interface InfoInMs {
  readonly collecting?: number;
  readonly syncing?: number;
  readonly running?: number;
  readonly runnable?: number;
  readonly handler?: number;
}

it.each<[InfoInMs, string]>([
  [{ collecting: 190, running: 195, handler: 198 }, 'garbage collection took 190 ms'],
  [{ running: 199, handler: 198 }, 'a handler took 198 ms'],
  [{ running: 1, handler: 198 }, 'a handler took 198 ms'],
  [{ running: 10, runnable: 185, handler: 198 }, 'it waited for a CPU for 185 ms'],
  [{ running: 195, handler: 1 }, 'other code in its thread ran for 195 ms'],
  [{ running: 5, syncing: 190 }, 'disk syncs blocked it for 190 ms'],
  [{ running: 5 }, 'it was suspended or blocked in a system call for 195 ms'],
  [{ running: 80, collecting: 70, runnable: 120 }, 'it waited for a CPU for 120 ms; garbage collection took 70 ms'],
  [{ collecting: 150 }, 'garbage collection took 150 ms'],
  [{ collecting: 5 }, 'the cause is unknown'],
])('a pause of 200 ms with %j: %s', ({ collecting = 0, syncing = 0, running, runnable = 0, handler }, expected) => {
  const cause = describePauseCauses({
    durationNs: 200 * NS_PER_MS,
    gcNs: collecting * NS_PER_MS,
    syncingNs: syncing * NS_PER_MS,
    scheduler: running === undefined ? undefined : { runningNs: running * NS_PER_MS, runnableNs: runnable * NS_PER_MS },
    work: handler === undefined ? undefined : { name: 'a handler', durationNs: handler * NS_PER_MS },
  });
  expect(cause).toBe(expected);
});

it('counts each pause after the start, and sums up the short ones once a minute', () => {
  const world = new SimulatedWorld(1);
  const platform = world.platform('member');
  const lines: string[] = [];
  let count = 0;
  const counter = { isClosed: false, increment: () => count++ };
  const pauses = new PauseMonitor({
    subject: 'member 0',
    counter,
    platform,
    logger: testLogger((text) => lines.push(text)),
  });
  pauses.onStall(500 * NS_PER_MS);
  for (let i = 0; i < 12; i++) {
    pauses.poll(platform.clock.nanoTime());
    pauses.onStall(150 * NS_PER_MS);
    pauses.onStall(150 * NS_PER_MS); // the same one again
    world.step(200 * NS_PER_MS);
  }
  pauses.poll(platform.clock.nanoTime());
  pauses.report(1000 * NS_PER_MS, 'a grave cause');
  pauses.report(1900 * NS_PER_MS, 'a cause');
  world.step(60e9);
  pauses.poll(platform.clock.nanoTime());
  expect(count).toBe(14);
  expect(lines).toEqual([
    'short pauses in the last minute: count=1 totalMs=150 longestMs=150. During the longest pause, member 0 paused for 150 ms: the cause is unknown [PAUSES]',
    'member 0 paused for 1000 ms: a grave cause (durationMs=1000) [LONG_PAUSE]',
    'short pauses in the last minute: count=12 totalMs=3550 longestMs=1900. During the longest pause, member 0 paused for 1900 ms: a cause [PAUSES]',
  ]);
});

it('names the cause of a stall that came before the poll of the same pass', () => {
  let nowNs = 0;
  const watch = {
    times: () => ({ scheduler: { runningNs: nowNs, runnableNs: 0 }, syncingNs: 0 }),
    gcNs: () => 0,
    close: () => undefined,
  };
  const host = Object.assign(new SimulatedWorld(1).platform('member').host, { watchThread: () => watch });
  const platform = { host, clock: { nanoTime: () => nowNs, epochMs: () => 0 } };
  const lines: string[] = [];
  const counter = { isClosed: false, increment: () => 0 };
  const pauses = new PauseMonitor({
    subject: 'member 0',
    counter,
    platform,
    logger: testLogger((text) => lines.push(text)),
  });
  pauses.poll(nowNs);
  const passNs = 20 * NS_PER_MS;
  nowNs = passNs + 3000 * NS_PER_MS;
  pauses.poll(passNs);
  pauses.onStall(nowNs - passNs);
  nowNs += 100 * NS_PER_MS;
  pauses.poll(nowNs);
  expect(lines).toEqual([
    'member 0 paused for 3000 ms: other code in its thread ran for 3000 ms (durationMs=3000) [LONG_PAUSE]',
  ]);
});

it('includes the time that the clock excludes when the whole process is stopped', () => {
  const { clock, host } = new SimulatedWorld(1).platform('member');
  let [nowNs, excludedNs] = [0, 3e9];
  const platform = { host, clock: { ...clock, nanoTime: () => nowNs, elapsedNs: () => nowNs + excludedNs } };
  const lines: string[] = [];
  const counter = { isClosed: false, increment: () => 0 };
  const pauses = new PauseMonitor({
    subject: 'member 0',
    counter,
    platform,
    logger: testLogger((text) => lines.push(text)),
  });
  pauses.poll(nowNs);
  [nowNs, excludedNs] = [0.9e9, 9e9];
  pauses.onStall(nowNs);
  pauses.poll(2e9);
  expect(lines).toEqual([expect.stringContaining('(durationMs=6900) [LONG_PAUSE]')]);
});
