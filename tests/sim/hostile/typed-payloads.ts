// SPDX-License-Identifier: Apache-2.0
/** Extreme requests in the envelope of typed services. See docs/reference/ENVELOPE.md. */
import type { SeededRandom } from '@aeron/core/internal-testing';
import { decode, encode } from '@msgpack/msgpack';
import type { HostileSession } from './hostile-client.ts';

const SECRET = 7;
const HELLO_ID = 1;
const NUMBERS = [0, 1, -1, 2 ** 31, 2 ** 53 - 1, 2 ** 60, 0.5, Number.NaN];

/** @param names of a command that changes nothing, and of a query. Both take a number. */
export function typedPayloads(random: SeededRandom, names: { command: string; query: string }, maxLength: number) {
  const clientIds = new WeakMap<HostileSession, unknown>();
  let nextId = HELLO_ID + 1;
  const number = (): number => random.pick(NUMBERS);
  const name = (): string => String(random.nextInt32()).padEnd(random.pick([1, 255, 256]), 'n');
  const input = (): unknown =>
    random.pick([
      () => 0,
      number,
      () => 'x'.repeat(maxLength),
      () => Array<number>(maxLength).fill(0),
      () => Array.from({ length: 90 }).reduce((inner) => [inner], 0),
    ])();
  return (session: HostileSession): Uint8Array => {
    const [completedId, , result] = session.response === undefined ? [] : (decode(session.response) as unknown[]);
    if (completedId === HELLO_ID) {
      clientIds.set(session, result);
    }
    const clientId = clientIds.get(session);
    // It never releases a response.
    const command = (key: string | null, value: unknown) => [
      1,
      nextId++,
      clientId,
      SECRET,
      0,
      key,
      names.command,
      value,
    ];
    const list = (length: number, item: () => unknown) => Array.from({ length: Math.floor(maxLength / length) }, item);
    const requests = [
      () => command(null, input()),
      () => command(name(), 0),
      () => list(24, () => command(null, 0)),
      () => list(36, () => command(String(nextId), 0)),
      () => list(1, () => []),
      () => [1, number(), random.nextInt(4), number(), number(), null, names.command, 0],
      () => [0, nextId++, 1, random.nextInt(2 ** 30)],
      () => [2, nextId++, names.query, input()],
      () => [3, nextId++, random.pick([null, number()]), number()],
      () => [4, nextId++, name(), random.pick([0, number()])],
      () => [6, 0, [number()], 1, number(), 'code', number()],
    ];
    return encode(clientId === undefined ? [0, HELLO_ID, 1, SECRET] : random.pick(requests)());
  };
}
