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

/** A gate whose questions and timers the test ends itself. */
function scriptedGate(isStandby = false) {
  const questions: { signal: AbortSignal; resolve: (version: number) => void }[] = [];
  const timers: (() => void)[] = [];
  const state = { nowMs: 0, loseSession: (): void => undefined };
  const transport = {
    host: { nowMs: () => state.nowMs, after: (_: number, run: () => void) => void timers.push(run) },
    isStandby,
    incarnationId: () => 'first',
    onSessionLost: (loseSession: () => void) => Object.assign(state, { loseSession }),
  };
  const gate = new VersionGate(transport as unknown as CallTransport, (signal) => {
    const { promise, resolve } = Promise.withResolvers<number>();
    questions.push({ signal, resolve });
    return promise;
  });
  const outcomes: string[] = [];
  const settle = () => new Promise(setImmediate);
  return {
    gate,
    state,
    questions,
    outcomes,
    settle,
    call(name: string, version: number, signal?: AbortSignal): void {
      gate.wait({ name, version, signal, timeoutMs: Number.POSITIVE_INFINITY }).then(
        () => outcomes.push(name),
        ({ code, outcome }) => outcomes.push(`${name} ${code} ${outcome}`),
      );
    },
    /** Lets the pause between two questions end, and responds to the latest one. */
    async respond(version: number): Promise<void> {
      timers.pop()?.();
      await settle();
      questions.at(-1)?.resolve(version);
      await settle();
    },
  };
}

it('asks once for all calls, keeps their order, and then lets calls pass without a question', async () => {
  const { gate, call, respond, questions, outcomes, settle } = scriptedGate();
  call('new', 2);
  call('old', 1);
  expect(gate.isOpenFor(1)).toBe(false);
  await respond(2);
  expect([outcomes, gate.isOpenFor(2), gate.isOpenFor(3)]).toEqual([['new', 'old'], true, false]);
  call('known', 2);
  await settle();
  expect([outcomes.at(-1), questions.length]).toEqual(['known', 1]);
});

it('aborts its question only when no call waits for it', async () => {
  const { call, questions, outcomes, settle } = scriptedGate();
  const [first, second] = [new AbortController(), new AbortController()];
  call('early', 2, AbortSignal.abort());
  call('first', 2, first.signal);
  call('second', 2, second.signal);
  first.abort();
  expect(questions.map(({ signal }) => signal.aborted)).toEqual([false]);
  second.abort();
  await settle();
  expect(questions[0]?.signal.aborted).toBe(true);
  expect(outcomes).toEqual(['early', 'first', 'second'].map((name) => `${name} ABORTED not-applied`));
});

it('waits 5 s for each version, and fails no call by a response that is older than the call', async () => {
  const { call, respond, state, outcomes } = scriptedGate();
  call('a', 2);
  await respond(1);
  state.nowMs = 5000;
  await respond(1);
  call('b', 2);
  call('c', 2);
  await respond(1);
  expect(outcomes).toEqual(['a NOT_READY not-applied', 'b NOT_READY not-applied']);
  call('d', 3);
  await respond(2);
  await respond(2);
  await respond(3);
  expect(outcomes.slice(2)).toEqual(['c', 'd']);
});

it.each([true, false])('forgets the version with its session only at a standby: %s', async (isStandby) => {
  const { gate, call, respond, state } = scriptedGate(isStandby);
  call('a', 2);
  await respond(2);
  state.loseSession();
  expect(gate.isActive(2)).toBe(!isStandby);
});
