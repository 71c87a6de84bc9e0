// SPDX-License-Identifier: Apache-2.0
import { isAddressSpaceLimited } from './arenas.ts';

it.each([
  ['unlimited', 0, false],
  ['8589934592', 0, true],
  ['unlimited', 2, true],
])('with the address limit %s and overcommit mode %d, addresses are scarce: %s', (limit, mode, isScarce) => {
  const limits = `Max stack size  8388608  unlimited  bytes\nMax address space  ${limit}  unlimited  bytes\n`;
  expect(isAddressSpaceLimited((path) => (path.endsWith('limits') ? limits : `${mode}\n`))).toBe(isScarce);
});
