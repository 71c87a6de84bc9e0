// SPDX-License-Identifier: Apache-2.0
import { gzipSync } from 'node:zlib';
import { bundleForBrowsers } from '../support/clients/bundles.ts';
import { reportSize } from '../support/sizes.ts';

it('all of @aeron/thin-client stays small in a browser, and needs no globals of Node', () => {
  const code = bundleForBrowsers('@aeron/thin-client');
  expect(code).toContain('aeron.publish');
  expect(code).not.toContain('a signed 32-bit integer'); // from the table `Expect`, which the thin client does not use
  reportSize('the compressed bundle of the thin client', gzipSync(code).length, 55);
  // `setImmediate` may be the name of a property, because the client checks whether it exists.
  expect(code.match(/(?<![\w.])(Buffer\b|setImmediate(?![:"])|process\.(?!getBuiltinModule)\w+)/g)).toBeNull();
});
