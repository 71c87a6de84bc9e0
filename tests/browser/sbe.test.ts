// SPDX-License-Identifier: Apache-2.0
/** Generated SBE code and its built runtime in Chromium. */
import { buildSync } from 'esbuild';
import { chromium } from 'playwright-core';
import { findChromium } from '../../tools/ci/chromium.cjs';

const MAX_RUNTIME_BYTES = 32_000;
const PAGE = `
  import { AtomicBuffer, SbeRouter } from '@aeron/codecs/sbe';
  import { CARS_SCHEMA, CarFlyweight } from '../support/sbe/generated/car/index.ts';

  const car = new CarFlyweight().wrapAndApplyHeader(AtomicBuffer.allocate(256), 0);
  Object.assign(car, { serialNumber: 2n ** 63n + 5n, vehicleCode: 'abc', manufacturer: 'Škoda' });
  const received = AtomicBuffer.allocate(256);
  received.putUint8Array(1, car.buffer.bytes, 0, car.encodedLength);
  const router = new SbeRouter(CARS_SCHEMA, { Car: (message) => ({ ...message.toJSON(), text: String(message) }) });
  globalThis.result = router.route(received, 1, car.encodedLength);`;

function bundle(contents: string): string {
  const { outputFiles } = buildSync({
    stdin: { contents, resolveDir: __dirname },
    bundle: true,
    minify: true,
    platform: 'browser',
    write: false,
    tsconfigRaw: {},
    logLevel: 'error',
  });
  return outputFiles[0]?.text ?? '';
}

it('has a small runtime', () => {
  expect(bundle("import * as all from '@aeron/codecs/sbe'; console.log(all);").length).toBeLessThan(MAX_RUNTIME_BYTES);
});

it('writes, routes and prints a message in a page', async () => {
  const browser = await chromium.launch({ executablePath: findChromium() ?? 'chromium', args: ['--disable-gpu'] });
  try {
    const page = await browser.newPage();
    expect(await page.evaluate(`${bundle(PAGE)}; result`)).toMatchObject({
      serialNumber: '9223372036854775813',
      vehicleCode: 'abc',
      manufacturer: 'Škoda',
      text: expect.stringContaining('manufacturer=Škoda'),
    });
  } finally {
    await browser.close();
  }
});
