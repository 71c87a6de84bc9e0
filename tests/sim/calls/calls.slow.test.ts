// SPDX-License-Identifier: Apache-2.0
import { encode } from '../../../packages/service-protocol/src/wire/encoding.ts';
import { pay } from '../typed/bank.ts';
import { type CallFixture, openFixture } from './call-fixture.ts';
import { CALLS, type Call, type Kind, rowsFor } from './call-table.ts';
import { publicCalls } from './public-calls.ts';

/** Each step of a loop computes for this long. */
const STEP_NS = 200_000;
/** Far more than a time slice of a millisecond allows, and less than any backlog of the table. */
const MAX_STEPS_PER_TURN = 100;

jest.setTimeout(60_000);

const isIterable = (result: unknown): result is AsyncIterable<unknown> => Symbol.asyncIterator in Object(result);

async function prepared(fixture: CallFixture, kind: Kind): Promise<[string, Call][]> {
  const calls = rowsFor(kind).map(async ([name, { prepare }]): Promise<[string, Call]> => {
    if (prepare === undefined) {
      throw new Error(`the row must prepare its call, or say why this kind does not apply: name=${name} kind=${kind}`);
    }
    return [name, await prepare(fixture)];
  });
  return await fixture.archiveFixture.settle(Promise.all(calls));
}

/** Stops the driver, and waits until the application has noticed. */
async function loseDriver({ archiveFixture: fixture, aeron }: CallFixture): Promise<void> {
  fixture.killArchive();
  await fixture.settle(fixture.driver.close());
  await fixture.until(() => aeron.closeReason !== undefined, 1000, 50);
  expect(aeron.closeReason).toMatchObject({ code: 'DRIVER_TIMEOUT' });
}

/**
 * Makes a call, and takes up to `limit` items if it returns something to iterate.
 *
 * @returns whether an iteration has ended normally.
 */
async function use(call: Call, limit = Number.POSITIVE_INFINITY, onItem = (): boolean => true): Promise<boolean> {
  const result = call();
  if (!isIterable(result)) {
    await result;
    return false;
  }
  let count = 0;
  for await (const _ of result) {
    if (++count >= limit || !onItem()) {
      return false;
    }
  }
  return true;
}

/** Runs a loop that ignores errors for a few time slices. @returns whether it has blocked the event loop. */
async function starves(fixture: CallFixture, call: Call, itemLimit: number): Promise<boolean> {
  let stepCount = 0;
  let isOver = false;
  const step = (): boolean => {
    fixture.compute(STEP_NS);
    return ++stepCount <= MAX_STEPS_PER_TURN && !isOver;
  };
  const callInLoop = async (): Promise<void> => {
    while (step()) {
      await use(call, itemLimit, step).catch(() => undefined);
    }
  };
  void callInLoop();
  for (let turn = 0; turn < 3 && stepCount <= MAX_STEPS_PER_TURN; turn++) {
    stepCount = 0;
    await fixture.archiveFixture.tick();
  }
  isOver = true;
  await fixture.archiveFixture.tick();
  return stepCount > MAX_STEPS_PER_TURN;
}

describe('the table of public calls', () => {
  it('has a row for each call that waits, and no other', () => {
    expect(Object.keys(CALLS).sort()).toEqual(publicCalls());
  });

  it('says for each call how its delivery is covered', () => {
    expect(rowsFor('delivers')).toEqual([]);
  });
});

describe('each public call', () => {
  beforeEach(() => {
    jest.spyOn(console, 'error').mockImplementation(() => undefined); // the scripted members lose their driver too
  });
  afterEach(() => jest.restoreAllMocks());

  it.each([
    ['while it works', false],
    ['while it fails at once', true],
  ])('lets the event loop run in a loop, %s', async (_, isDriverLost) => {
    const fixture = await openFixture();
    const calls = await prepared(fixture, 'fair');
    if (isDriverLost) {
      await loseDriver(fixture);
    }
    const starving: string[] = [];
    for (const [name, call] of calls) {
      // First a new iteration for each item, then one for all.
      if ((await starves(fixture, call, 1)) || (await starves(fixture, call, Number.POSITIVE_INFINITY))) {
        starving.push(name);
      }
    }
    expect(starving).toEqual([]);
  });

  it('fails and names the driver when that has gone, whether it waits already or is made later', async () => {
    const fixture = await openFixture();
    const calls = await prepared(fixture, 'ends');
    const outcomes = new Map<string, string>();
    const watch = (name: string, call: Call): void => {
      outcomes.set(name, 'pending');
      use(call).then(
        (hasEnded) => outcomes.set(name, hasEnded ? 'the loop ended normally' : 'resolved'),
        (error) => outcomes.set(name, /MediaDriver .* has been shutdown/.test(error.message) ? 'right' : String(error)),
      );
    };
    const wrong = (): unknown[] => [...outcomes].filter(([, outcome]) => outcome !== 'right');
    const hasResponded = (): boolean => ![...outcomes.values()].includes('pending');
    for (const [name, call] of calls) {
      watch(name, call);
    }
    await fixture.archiveFixture.advance(300);
    for (const [name, outcome] of outcomes) {
      if (outcome !== 'pending') {
        outcomes.delete(name);
      }
    }
    expect(outcomes.size).toBeGreaterThan(20);
    await loseDriver(fixture);
    await fixture.archiveFixture.until(hasResponded, 1500, 50);
    expect(wrong()).toEqual([]);
    for (const [name, call] of calls) {
      watch(name, call);
    }
    await fixture.archiveFixture.until(hasResponded, 1500, 50);
    expect(wrong()).toEqual([]);
  });
});

describe('a loop over a recording', () => {
  const loopsOf = ({ archive, recordingId }: CallFixture): Promise<unknown>[] =>
    [
      () => archive.replay(recordingId, { end: 'never' }),
      () => archive.consume(recordingId, { name: 'a', checkpoints: '/checkpoints' }),
    ].map((call) => use(call).catch((error) => error.code));

  it('fails when its archive stays down', async () => {
    const fixture = await openFixture();
    const loops = Promise.all(loopsOf(fixture));
    await fixture.archiveFixture.advance(300);
    await fixture.archiveFixture.stopArchive();
    await fixture.archiveFixture.advance(40_000, 100); // longer than the time for reconnecting
    expect(await fixture.archiveFixture.settle(loops, 10)).toEqual(['ARCHIVE_DISCONNECTED', 'ARCHIVE_DISCONNECTED']);
  });

  it('ends normally when the application closes its client', async () => {
    const fixture = await openFixture();
    const loops = Promise.all(loopsOf(fixture));
    await fixture.archiveFixture.advance(300);
    await fixture.archiveFixture.settle(fixture.archive.close());
    expect(await fixture.archiveFixture.settle(loops, 100)).toEqual([true, true]);
  });
});

it('a typed command keeps its timeout when one message responds to commands of two messages', async () => {
  const { archiveFixture: fixture, typed, members } = await openFixture();
  const outcomeOf = (id: number) => typed.transfer(pay(id)).catch((error) => error.code);
  const first = [outcomeOf(1), outcomeOf(2)];
  await fixture.tick();
  const second = outcomeOf(3);
  await fixture.until(() => members[1]?.texts.length === 4);
  await members[1]?.message(
    Buffer.from(
      encode([
        [4, null, 'third'],
        [2, null, 'first'],
        [2, null, 'again'],
      ]),
    ),
  );
  await fixture.advance(31_000, 100); // longer than the timeout of the second
  expect(await fixture.settle(Promise.all([...first, second]), 10)).toEqual(['first', 'TIMEOUT', 'third']);
});
