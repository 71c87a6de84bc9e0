// SPDX-License-Identifier: Apache-2.0
/**
 * Sends messages at full speed between two processes through the shortest code paths. A reader that sees a frame must
 * see all of it. Runs with the memory order of the CPU, where it is sufficient, and with `Atomics` (ADR 0001).
 */
import { join } from 'node:path';
import { PROGRAMS, withFixture } from '../support/system-fixture.ts';
import { variants } from '../support/variants.ts';

jest.setTimeout(120_000);

const COUNT = 500_000;

describe.each(['processor', 'atomics'])('in the memory order of %s', (order) => {
  const kinds = ['offer', 'claim', 'array', 'vectored', 'exclusive offer', 'exclusive claim'];
  it.each(variants(kinds, (kind) => (order === 'processor' ? /offer/ : /^claim/).test(kind)))(
    'a burst by %s arrives whole and in order',
    async (kind) => {
      await withFixture(async (fixture) => {
        const aeronDirectoryName = fixture.newDirectory();
        await fixture.startDriver(aeronDirectoryName);
        const [publisher, subscriber] = ['publish', 'subscribe'].map((role) =>
          fixture.start(
            join(PROGRAMS, 'burst.mjs'),
            [JSON.stringify({ aeronDirectoryName, role, kind, count: COUNT })],
            {
              env: { ...process.env, AERON_MEMORY_ORDER: order },
            },
          ),
        );
        const received = await subscriber?.ended;
        expect({ ...received, stdout: JSON.parse(received?.stdout || '{}') }).toMatchObject({
          code: 0,
          stderr: '',
          stdout: { received: COUNT, problem: null },
        });
        expect(await publisher?.ended).toMatchObject({ code: 0, stderr: '' });
      });
    },
  );
});
