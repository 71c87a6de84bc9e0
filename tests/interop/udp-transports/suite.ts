// SPDX-License-Identifier: Apache-2.0
/**
 * Each datagram transport and threading mode of our driver on the main UDP paths, to and from the Java driver,
 * also with losses in our driver. The other tests use `SHARED` with the best transport of the machine.
 */
import { variants } from '../../support/variants.ts';
import type { InteropClient } from '../support/clients.ts';
import { systemCounter } from '../support/driver-counters.ts';
import { InteropFixture } from '../support/fixture.ts';
import { ALL_VERSIONS_VARIABLE, JAVA_AERON_VERSIONS } from '../support/java-versions.ts';
import { LOSSES } from '../support/losses.ts';
import { MAIN_UDP_CELLS, transfer, UNICAST } from '../support/main-udp-cells.ts';

const SECONDS = 1000;
const MULTICAST = 'multicast';
// An ended image is kept for five timer intervals.
const SETTINGS = { 'aeron.rcv.status.message.timeout': '50ms' };

const MODES: readonly [name: string, settings: Readonly<Record<string, string>>, transport: string | undefined][] = [
  ['over dgram', { 'aeron.driver.datagram.transport': 'dgram' }, 'dgram'],
  ['over batch', { 'aeron.driver.datagram.transport': 'batch' }, 'batch'],
  ['over offload', { 'aeron.driver.datagram.transport': 'offload' }, 'offload'],
  ['in DEDICATED mode', { 'aeron.threading.mode': 'DEDICATED' }, undefined],
  ['in SHARED_NETWORK mode', { 'aeron.threading.mode': 'SHARED_NETWORK' }, undefined],
  [
    'in DEDICATED mode over dgram',
    { 'aeron.threading.mode': 'DEDICATED', 'aeron.driver.datagram.transport': 'dgram' },
    'dgram',
  ],
];
/** Each transport and each threading mode once. `--all-versions` runs all combinations. */
const CHOSEN_VARIANTS = MODES.filter(
  ([name]) =>
    process.env[ALL_VERSIONS_VARIABLE] === 'true' ||
    ['over batch', 'in SHARED_NETWORK mode', 'in DEDICATED mode over dgram'].includes(name),
);
/**
 * Full datagrams, the largest ones, and multicast: there the transports differ. `udp/suite.ts` has all kinds of
 * channel.
 */
const CELLS = variants(MAIN_UDP_CELLS, ({ name }) => /1344 bytes|MTU|^multicast/.test(name));
const ON_LINUX_ONLY = ['batch', 'offload'];

const [version = ''] = JAVA_AERON_VERSIONS;
const setting = new InteropFixture(version);
let theirs: InteropClient;
let streamId = 7000;

beforeAll(async () => {
  theirs = await setting.client('node', await setting.driver('java', SETTINGS));
}, 60 * SECONDS);
afterAll(() => setting.close(), 60 * SECONDS);

/** @param prefix of the names of the variants. */
export function describeVariants(prefix: string): void {
  describe.each(CHOSEN_VARIANTS.filter(([name]) => name.startsWith(prefix)))(
    'our driver %s',
    (name, settings, transport) => {
      if (ON_LINUX_ONLY.includes(transport ?? '') && process.platform !== 'linux') {
        it.skip(`${name}: only on Linux`, () => {});
        return;
      }
      const own = new InteropFixture(version);
      let ours: InteropClient;
      let losing: InteropClient;

      beforeAll(async () => {
        ours = await own.client('node', await own.driver('aeronmd', { ...SETTINGS, ...settings }));
        losing = await own.client('node', await own.driver('aeronmd', { ...SETTINGS, ...settings, ...LOSSES }));
      }, 60 * SECONDS);
      afterAll(() => own.close(), 60 * SECONDS);
      beforeEach(() => {
        streamId++;
      });

      it('uses the configured transport and mode', async () => {
        const labels = [...(await ours.counters()).values()].map(({ label }) => label);
        expect(labels).toContainEqual(
          transport === undefined ? expect.stringMatching(/^Datagram transport: /) : `Datagram transport: ${transport}`,
        );
        const mode = settings['aeron.threading.mode'] ?? 'SHARED';
        expect(labels).toContainEqual(expect.stringMatching(`^Conductor max cycle time doing its work in ns: ${mode}`));
      });

      it.each(CELLS)('sends to Java Aeron: $name', (cell) => transfer(cell, ours, theirs, streamId), 60 * SECONDS);
      it.each(CELLS)('receives from Java Aeron: $name', (cell) => transfer(cell, theirs, ours, streamId), 60 * SECONDS);

      const withLosses = variants(
        [UNICAST, ...MAIN_UDP_CELLS.filter((cell) => cell.name === MULTICAST)],
        (cell) => cell === UNICAST,
      );
      it.each(withLosses)(
        'delivers everything although it loses sent datagrams: $name',
        async (cell) => {
          const before = await systemCounter(losing, 'NAK_MESSAGES_RECEIVED');
          await transfer(cell, losing, theirs, streamId);
          expect(await systemCounter(losing, 'NAK_MESSAGES_RECEIVED')).toBeGreaterThan(before);
        },
        90 * SECONDS,
      );
      it.each(withLosses)(
        'gets everything although it loses received datagrams: $name',
        async (cell) => {
          const before = await systemCounter(losing, 'NAK_MESSAGES_SENT');
          await transfer(cell, theirs, losing, streamId);
          expect(await systemCounter(losing, 'NAK_MESSAGES_SENT')).toBeGreaterThan(before);
        },
        90 * SECONDS,
      );
    },
  );
}
