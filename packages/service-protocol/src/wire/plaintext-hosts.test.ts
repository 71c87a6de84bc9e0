// SPDX-License-Identifier: Apache-2.0
import { allowsPlaintext } from './plaintext-hosts.ts';

it('accepts localhost and loopback addresses, but no name that only looks like one', () => {
  const local = ['localhost', 'LOCALHOST', '[::1]', '127.0.0.1', '127.255.249.199'];
  const others = [
    'localhost.example',
    'a.localhost',
    '127.0.0.1.example',
    '127.0.0.256',
    '127.0.0.09',
    '128.0.0.1',
    '::1',
    '[::ffff:127.0.0.1]',
    '[0:0:0:0:0:0:0:1]',
  ];
  expect([...local, ...others].filter(allowsPlaintext)).toEqual(local);
});
