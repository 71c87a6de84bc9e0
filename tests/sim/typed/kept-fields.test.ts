// SPDX-License-Identifier: Apache-2.0
/** No handler runs without a field that its caller's schema kept, and no other caller is turned away. */
import { SUPPORTED_LEVELS } from '@aeron/cluster/config/feature-levels';
import { defineService, table } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';

/** Its output is not plain data, so the client can't strip the input. */
const range = v.pipe(
  v.object({ from: v.string() }),
  v.transform(({ from }) => new Set(from)),
);

function release(fields: v.ObjectEntries) {
  const schema = v.object({ item: v.string(), range: v.optional(range), to: v.optional(v.object(fields)) });
  return defineService({ version: 1, state: { orders: table<number, number>() } })
    .command('order', schema, ({ state }) => void state.orders.set(state.orders.size, 0))
    .query('find', schema, () => undefined)
    .query('count', v.void(), ({ state }) => state.orders.size);
}

const INPUTS = [
  { item: 'a' },
  { item: 'a', junk: 1, to: { junk: 1 } },
  { item: 'a', junk: 1, range: { from: 'b', junk: 1 } },
  { item: 'a', to: { floor: 1 } },
  { item: 'a', junk: 1, range: { from: 'b' }, to: { floor: 1 } },
];
const outcomeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'ran',
    ({ code, outcome }) => `${code} ${outcome}`,
  );

function run(check: (client: never, newer: never) => Promise<void>): Promise<unknown> {
  return simulateService({ service: release({}), nodes: 1, stepMs: 4 }, async ({ connect, connectAs }) =>
    check((await connect()) as never, (await connectAs(release({ floor: v.optional(v.number()) }))) as never),
  );
}

type Client = Record<'order' | 'find' | 'count', (input?: unknown, options?: object) => Promise<unknown>>;
const REFUSED = 'NOT_READY not-applied';

it("refuses only the calls that need a field which the member's schema lacks", () =>
  run(async (same: Client, newer: Client) => {
    for (const call of [same.order, same.find]) {
      expect(await Promise.all(INPUTS.map((input) => outcomeOf(call(input))))).toEqual(Array(5).fill('ran'));
    }
    const withKey = (input: unknown, index: number) => newer.order(input, { idempotencyKey: `k${index}` });
    for (const call of [(input: unknown) => newer.order(input), (input: unknown) => newer.find(input), withKey]) {
      const outcomes = await Promise.all(INPUTS.map(call).map(outcomeOf));
      expect(outcomes).toEqual(['ran', 'ran', 'ran', REFUSED, REFUSED]);
    }
    expect(await same.count()).toBe(5 + 3 + 3);
    expect(await outcomeOf(withKey(INPUTS[0], 3))).toBe('ran'); // a refusal uses up no key
  }));

it('sends no list with a command before feature level 4', async () => {
  const { newestLevel } = SUPPORTED_LEVELS;
  Object.assign(SUPPORTED_LEVELS, { newestLevel: 3 });
  await run(async (same: Client) => expect(await outcomeOf(same.order(INPUTS[1]))).toBe('ran')).finally(() =>
    Object.assign(SUPPORTED_LEVELS, { newestLevel }),
  );
});
