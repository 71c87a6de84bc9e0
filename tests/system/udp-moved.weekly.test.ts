// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by the unit tests of driver/sender, in which a socket fails to reconnect.
/**
 * The receiver of a publication moves to an address to which the socket of the publication can't be connected, and
 * comes back.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../support/ports.ts';
import { describeUnless, NOT_LINUX } from '../support/skips.ts';
import { withFixture } from '../support/system-fixture.ts';
import { runTool } from '../support/tools.ts';
import { until } from '../support/until.ts';
import { variants } from '../support/variants.ts';

const STREAM = 1001;
const SEND_CHANNEL_STATUS_TYPE_ID = 6;
const ERRORED = -1;
const ACTIVE = 1;
/** Resolves a name to one address, then once to another, and then to the first again. */
const RESOLVER = `exports.suppliers = {
  nameResolver: (hosts) => {
    const again = ['10.255.0.1'];
    return {
      name: 'moving',
      lookup: (name) => name,
      resolve: (host, parameter, isAgain) =>
        hosts.resolve(host !== 'moving' ? host : (isAgain && again.shift()) || '127.0.0.1', parameter, isAgain),
    };
  },
};`;

// Other systems let a loopback socket connect to any address.
const onLinux = describeUnless(NOT_LINUX);

onLinux('a driver whose receiver moves to an unreachable address', () => {
  const drivers = [
    ['dgram', 'SHARED'],
    ['dgram', 'DEDICATED'],
    ['batch', 'DEDICATED'],
    ['offload', 'SHARED'],
  ] as const;
  it.each(variants(drivers, ([transport]) => transport === 'batch'))(
    'reports the channel as errored with the reason, and later as active again: %s, %s',
    async (transport, mode) => {
      await withFixture(async (fixture) => {
        const suppliers = join(fixture.directory, 'suppliers.cjs');
        writeFileSync(suppliers, RESOLVER);
        const directory = fixture.newDirectory();
        await fixture.startDriver(directory, {
          'aeron.threading.mode': mode,
          'aeron.driver.datagram.transport': transport,
          'aeron.driver.suppliers.module': suppliers,
          'aeron.driver.reresolution.check.interval': '200ms',
        });
        const client = await fixture.startClient(directory);
        const channel = `aeron:udp?endpoint=moving:${await freePort()}|interface=127.0.0.1`; // stays on this machine
        await client.publication(STREAM, { channel });
        const view = fixture.view(directory);
        const status = () => view.counters().find(({ typeId }) => typeId === SEND_CHANNEL_STATUS_TYPE_ID)?.value;
        expect(status()).toBe(ACTIVE);
        await until(() => status() === ERRORED, 'the channel to be errored');
        await until(() => view.system('ERRORS') > 0, 'the error');
        const { stdout } = await runTool('error-stat', directory);
        expect(stdout).toMatch(/re-resolve endpoint channel error - .*: aeron:udp\?endpoint=moving/);
        await until(() => status() === ACTIVE, 'the channel to be active again');
      });
    },
  );
});
